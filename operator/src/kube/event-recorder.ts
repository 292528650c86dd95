/**
 * Sends Kubernetes Events, which `kubectl describe` shows. `record()` never fails or waits. Repeated events
 * become one Event with a count, which is sent for the 1st, 2nd, 4th, 8th … time.
 */
import { createHash, randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { type BackoffPolicy, backoffMs } from '../../../node/lib/retry/backoff.ts';
import { EVENT } from './builtin-kinds.ts';
import { ApiError, KubeError, NotFound, Unavailable } from './errors.ts';
import { pause } from './cancellation.ts';
import type { KubeApi } from './kube-api.ts';
import { keyOf, type KubeObject, type Live } from './kube-object.ts';
import { microTime } from './micro-time.ts';
import type { RuntimeObserver } from './runtime-event.ts';
import { TokenBucket } from './token-bucket.ts';

/** Limits of the API server, in bytes of UTF-8. Longer texts are cut. */
const NOTE_BYTES_MAX = 1_024;
const REASON_BYTES_MAX = 128;
const INSTANCE_BYTES_MAX = 128;
/**
 * The limit for the object's name within the Event's name. With a dot and 16 digits, the total stays
 * below 253.
 */
const NAME_CHARACTERS_MAX = 200;
/**
 * More than the usual number of different events within an hour. Beyond this, the oldest series starts again.
 */
const SERIES_MAX = 1_000;
/** The API server deletes an Event an hour after its last change. */
const SERIES_AGE_MS = 50 * 60_000;
/** How many Events wait while the API server is unavailable. */
const UNSENT_MAX = 500;
/** For each object, with a separate limit for warnings, so that normal events do not displace them. */
const BURST = 25;
/**
 * One more Event is allowed after each such interval. For a hundred busy clusters, that is seven requests per
 * second.
 */
const REFILL_MS = 15_000;
const TRIES_MAX = 5;
const BACKOFF: BackoffPolicy = { initialMs: 500, maxMs: 10_000, jitter: 'equal' };

export interface EventDetails {
  readonly regarding: Live;
  readonly type: 'Normal' | 'Warning';
  /** In CamelCase, such as `QuorumLost`. */
  readonly reason: string;
  /** The action that was taken or failed, in CamelCase. */
  readonly action: string;
  /** The human-readable message. */
  readonly note: string;
}

export interface EventRecorderOptions {
  readonly api: KubeApi;
  /** The reporting controller, such as `paxoskv.dev/operator`. */
  readonly controller: string;
  readonly observer: RuntimeObserver;
}

interface EventObject extends KubeObject {
  readonly eventTime: string;
  readonly series?: { readonly count: number; readonly lastObservedTime: string };
}

/** An event with the number of its occurrences. */
interface Series {
  readonly details: EventDetails;
  readonly name: string;
  readonly startedMs: number;
  /** The time of the first occurrence. It never changes. */
  readonly eventTime: string;
  count: number;
  /** The last count that was sent. */
  sent: number;
}

export class EventRecorder {
  readonly #api: KubeApi;
  readonly #controller: string;
  readonly #observer: RuntimeObserver;
  readonly #instance = cutText(hostname(), INSTANCE_BYTES_MAX) || 'unknown';
  /** Oldest first. */
  readonly #series = new Map<string, Series>();
  readonly #buckets = new Map<string, TokenBucket>();
  readonly #unsent = new Set<Series>();
  readonly #stop = new AbortController();
  #sending: Promise<void> | undefined;

  constructor({ api, controller, observer }: EventRecorderOptions) {
    this.#api = api;
    this.#controller = controller;
    this.#observer = observer;
  }

  record(details: EventDetails): void {
    if (this.#stop.signal.aborted) return;
    const key = digestOf(details);
    const series = this.#known(key) ?? this.#begin(key, details);
    if (series === undefined) return;
    series.count += 1;
    if (!isPowerOfTwo(series.count) || this.#unsent.has(series)) return;
    if (this.#unsent.size >= UNSENT_MAX) {
      this.#drop(details, `${UNSENT_MAX} Events are waiting for the API server`);
      return;
    }
    this.#unsent.add(series);
    this.#sending ??= this.#send();
  }

  /** Tries once to send the waiting Events, and accepts no new ones. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#sending;
  }

  #known(key: string): Series | undefined {
    const series = this.#series.get(key);
    if (series === undefined || performance.now() - series.startedMs < SERIES_AGE_MS) return series;
    this.#series.delete(key);
    return undefined;
  }

  #begin(key: string, details: EventDetails): Series | undefined {
    const about = `${details.type} ${details.regarding.metadata.uid}`;
    let bucket = this.#buckets.get(about);
    if (bucket === undefined) {
      bucket = new TokenBucket(BURST, REFILL_MS);
      this.#buckets.set(about, bucket);
      forgetOldest(this.#buckets);
    }
    if (!bucket.take()) {
      this.#drop(details, `more than ${BURST} different Events about one object`);
      return undefined;
    }
    const name = `${nameStem(details.regarding.metadata.name)}.${randomBytes(8).toString('hex')}`;
    const eventTime = microTime(new Date());
    const series: Series = { details, name, startedMs: performance.now(), eventTime, count: 0, sent: 0 };
    this.#series.set(key, series);
    forgetOldest(this.#series);
    return series;
  }

  async #send(): Promise<void> {
    for (const series of this.#unsent) {
      // It may be added again while it is being sent.
      this.#unsent.delete(series);
      const delivered = await this.#deliver(series);
      if (!delivered && this.#stop.signal.aborted) this.#dropRest();
    }
    this.#sending = undefined;
  }

  async #deliver(series: Series): Promise<boolean> {
    for (let failures = 0; ; failures += 1) {
      try {
        await this.#write(series);
        return true;
      } catch (error) {
        if (!(error instanceof KubeError)) throw error;
        const hopeless = error instanceof ApiError && !(error instanceof Unavailable);
        if (hopeless || failures + 1 >= TRIES_MAX || this.#stop.signal.aborted) {
          this.#drop(series.details, error.message);
          return false;
        }
      }
      await pause(backoffMs(failures, BACKOFF), this.#stop.signal);
    }
  }

  async #write(series: Series): Promise<void> {
    const { count } = series;
    if (series.sent > 0) {
      const lastObservedTime = microTime(new Date());
      try {
        await this.#api.patch(EVENT, this.#nameOf(series), { series: { count, lastObservedTime } });
        series.sent = count;
        return;
      } catch (error) {
        // It was deleted or has expired: create it again.
        if (!(error instanceof NotFound)) throw error;
      }
    }
    await this.#api.create(EVENT, this.#object(series));
    series.sent = count;
  }

  #nameOf({ name, details }: Series): { name: string; namespace: string } {
    // Events about cluster-scoped objects are in `default`.
    return { name, namespace: details.regarding.metadata.namespace ?? 'default' };
  }

  #object(series: Series): EventObject {
    const { regarding, type, reason, action, note } = series.details;
    const { name, namespace, uid, resourceVersion } = regarding.metadata;
    const object = {
      apiVersion: EVENT.apiVersion,
      kind: EVENT.kind,
      metadata: this.#nameOf(series),
      eventTime: series.eventTime,
      reportingController: this.#controller,
      reportingInstance: this.#instance,
      regarding: {
        apiVersion: regarding.apiVersion,
        kind: regarding.kind,
        name,
        namespace,
        uid,
        resourceVersion,
      },
      type,
      reason: cutText(reason, REASON_BYTES_MAX),
      action: cutText(action, REASON_BYTES_MAX),
      note: cutText(note, NOTE_BYTES_MAX),
    };
    // The API server rejects a series with a count below two.
    if (series.count < 2) return object;
    return { ...object, series: { count: series.count, lastObservedTime: microTime(new Date()) } };
  }

  /** Called on shutdown if the API server is unavailable. */
  #dropRest(): void {
    for (const { details } of this.#unsent) this.#drop(details, 'the operator is shutting down');
    this.#unsent.clear();
  }

  #drop(details: EventDetails, why: string): void {
    const { kind, metadata } = details.regarding;
    this.#observer({
      kind: 'eventDropped',
      about: `${kind} ${keyOf(metadata)}`,
      reason: details.reason,
      why,
    });
  }
}

function digestOf({ regarding, type, reason, action, note }: EventDetails): string {
  const text = JSON.stringify([regarding.metadata.uid, type, reason, action, note]);
  return createHash('sha256').update(text).digest('base64');
}

/** Truncates the text at a character boundary. */
function cutText(text: string, bytesMax: number): string {
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(bytesMax));
  return text.slice(0, read);
}

/** The beginning of a valid object name. */
function nameStem(name: string): string {
  return name.slice(0, NAME_CHARACTERS_MAX).replace(/[^a-z0-9]+$/, '');
}

function isPowerOfTwo(count: number): boolean {
  return Number.isInteger(Math.log2(count));
}

function forgetOldest(map: Map<string, unknown>): void {
  const oldest = map.keys().next();
  if (map.size > SERIES_MAX && oldest.done !== true) map.delete(oldest.value);
}
