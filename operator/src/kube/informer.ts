/**
 * Keeps a cache of the objects of one kind in sync with the API server, and reports each change.
 *
 *     list ──► watch ──► ended, broken, silent, server busy ──► watch again from the last version
 *      ▲         └─────► 410, 500, any other error ─┐
 *      └──────────────── list again ◄───────────────┘  reports the missed changes, also deletions
 *
 * A single loop does this, so there are never two watches.
 */
import { type BackoffPolicy, backoffMs, jittered } from '../../../node/lib/retry/backoff.ts';
import { ApiError, Forbidden, KubeError } from './errors.ts';
import { LinkedAbortController, pause } from './cancellation.ts';
import type { Kind } from './kind.ts';
import type { KubeApi, Selection } from './kube-api.ts';
import { keyOf, type KubeObject, type Live } from './kube-object.ts';
import { ObjectCache, type ObjectView } from './object-cache.ts';
import type { RuntimeObserver } from './runtime-event.ts';
import { watchEvent } from './watch-event.ts';

export type Change<T extends KubeObject> =
  | { readonly type: 'added'; readonly object: Live<T> }
  | { readonly type: 'modified'; readonly object: Live<T>; readonly previous: Live<T> }
  /** `object` is the last known version. */
  | { readonly type: 'deleted'; readonly object: Live<T> };

export interface InformerTiming {
  /** The length of a watch, plus or minus a third, so that not all watches end together. */
  readonly watchMs: number;
  /**
   * After this time without data, the connection may be half-open, so the watch is reopened. Servers usually
   * send a bookmark every minute, but are not required to, so silence is not an error.
   */
  readonly silenceMs: number;
  /** After this time, all objects are listed again when a watch ends. */
  readonly relistMs: number;
  readonly backoff: BackoffPolicy;
}

export const INFORMER_TIMING: InformerTiming = {
  watchMs: 330_000,
  silenceMs: 150_000,
  relistMs: 600_000,
  backoff: { initialMs: 200, maxMs: 30_000, jitter: 'equal' },
};

/**
 * HTTP statuses after which the watch continues from the last version. A new list would only add load to the
 * server.
 */
const NOT_ABOUT_VERSION: readonly number[] = [401, 403, 429, 502, 503];

export interface InformerOptions<T extends KubeObject> {
  readonly api: KubeApi;
  readonly kind: Kind;
  /** By default, all objects of the kind. */
  readonly selection?: Selection;
  /** Drops the fields that the cache does not need. */
  readonly trim?: (object: Live<T>) => Live<T>;
  /** Called after each change of the cache. Must not throw. */
  readonly onChange: (change: Change<T>) => void;
  readonly observer: RuntimeObserver;
  /** If set, a missing permission is reported only once. The caller follows it through `isForbidden`. */
  readonly isOptional?: boolean;
  readonly timing?: InformerTiming;
}

export class Informer<T extends KubeObject = KubeObject> {
  readonly #api: KubeApi;
  readonly #kind: Kind;
  readonly #selection: Selection;
  readonly #trim: (object: Live<T>) => Live<T>;
  readonly #onChange: (change: Change<T>) => void;
  readonly #observer: RuntimeObserver;
  readonly #isOptional: boolean;
  readonly #timing: InformerTiming;

  readonly #cache = new ObjectCache<T>();
  readonly #stop = new AbortController();
  #running: Promise<void> | undefined;
  readonly #synced = Promise.withResolvers<void>();
  #hasSynced = false;
  #wasForbidden = false;
  /** Where the next watch continues; `undefined` if a new list is needed. */
  #resourceVersion: string | undefined;
  #listedMs = -Infinity;
  #lastAnswerMs = -Infinity;
  #failures = 0;

  constructor(options: InformerOptions<T>) {
    this.#api = options.api;
    this.#kind = options.kind;
    this.#selection = options.selection ?? {};
    this.#trim = options.trim ?? ((object) => object);
    this.#onChange = options.onChange;
    this.#observer = options.observer;
    this.#isOptional = options.isOptional ?? false;
    this.#timing = options.timing ?? INFORMER_TIMING;
  }

  get cache(): ObjectView<T> {
    return this.#cache;
  }

  get resource(): string {
    return this.#kind.plural;
  }

  /** Whether the first list is complete. */
  get hasSynced(): boolean {
    return this.#hasSynced;
  }

  /** The watched namespace, or undefined for all. */
  get namespace(): string | undefined {
    return this.#selection.namespace;
  }

  /** Whether the first list is still missing for lack of permission. */
  get isForbidden(): boolean {
    return this.#wasForbidden && !this.#hasSynced;
  }

  /** Resolves after the first list. */
  async synced(): Promise<void> {
    await this.#synced.promise;
  }

  /** Time since the last answer of the server. Infinite before the first list. */
  ageMs(): number {
    return performance.now() - this.#lastAnswerMs;
  }

  start(): void {
    this.#running ??= this.#run();
  }

  /** Resolves when the loop has ended. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      try {
        if (this.#mustList()) await this.#list();
        await this.#watch();
      } catch (error) {
        // Only external failures are retried. A bug terminates the process.
        if (signal.aborted) return;
        if (!(error instanceof KubeError)) throw error;
        await this.#recover(error);
      }
    }
  }

  #mustList(): boolean {
    return this.#resourceVersion === undefined || performance.now() - this.#listedMs >= this.#timing.relistMs;
  }

  /** Waits before the next try. The delay grows until a watch delivers an event. */
  async #recover(error: KubeError): Promise<void> {
    // A server may never accept this version again, for example after it was restored from a backup. A broken
    // connection does not invalidate the version.
    if (error instanceof ApiError && !NOT_ABOUT_VERSION.includes(error.status))
      this.#resourceVersion = undefined;
    const asked = error instanceof ApiError ? (error.retryAfterMs ?? 0) : 0;
    const retryInMs = Math.max(backoffMs(this.#failures, this.#timing.backoff), asked);
    this.#failures += 1;
    const isKnown = this.#isOptional && this.isForbidden && error instanceof Forbidden;
    this.#wasForbidden ||= error instanceof Forbidden;
    if (!isKnown) this.#observer({ kind: 'informerFailed', resource: this.resource, error, retryInMs });
    await pause(retryInMs, this.#stop.signal);
  }

  async #list(): Promise<void> {
    const recovering = this.#resourceVersion === undefined;
    const startedMs = performance.now();
    const { signal } = this.#stop;
    const { items, resourceVersion } = await this.#api.list(this.#kind, this.#selection, signal, this.#trim);
    this.#lastAnswerMs = startedMs;
    this.#listedMs = startedMs;
    this.#resourceVersion = resourceVersion;

    const gone = new Set(this.#cache.keys());
    for (const object of items) {
      gone.delete(keyOf(object.metadata));
      this.#present(object);
    }
    for (const key of gone) {
      const object = this.#cache.at(key);
      if (object !== undefined) this.#deleted(object);
    }
    const why = !this.#hasSynced ? 'first' : recovering ? 'recovery' : 'periodic';
    this.#hasSynced = true;
    this.#synced.resolve();
    this.#observer({ kind: 'listed', resource: this.resource, objects: items.length, why });
  }

  /** Returns when the server ends the watch or is silent for too long. */
  async #watch(): Promise<void> {
    const controller = new LinkedAbortController(this.#stop.signal);
    const startedMs = performance.now();
    let hasDelivered = false;
    const silence = new Error(`watch ${this.resource}: no data for ${this.#timing.silenceMs} ms`);
    const listen = (): void => controller.abortAfter(this.#timing.silenceMs, () => silence);
    try {
      const lines = await this.#api.watch(this.#kind, this.#selection, {
        resourceVersion: this.#resourceVersion ?? '',
        timeoutSeconds: Math.ceil(jittered(this.#timing.watchMs, 1 / 3) / 1_000),
        signal: controller.signal,
      });
      this.#lastAnswerMs = performance.now();
      listen();
      for await (const line of lines) {
        this.#lastAnswerMs = performance.now();
        listen();
        this.#take(line);
        hasDelivered = true;
        this.#failures = 0;
      }
    } catch (error) {
      // The next watch shows whether the server is available.
      if (error !== silence) throw error;
    } finally {
      controller.release();
    }
    if (hasDelivered || this.#stop.signal.aborted) return;
    // Some proxies end each watch at once. Without a delay this would cause many requests.
    const livedMs = performance.now() - startedMs;
    if (livedMs >= 1_000) this.#failures = 0;
    else await pause(backoffMs(this.#failures++, this.#timing.backoff), this.#stop.signal);
  }

  #take(line: string): void {
    const event = watchEvent<T>(this.#kind, line);
    this.#resourceVersion = event.resourceVersion;
    if (event.type === 'present') this.#present(this.#trim(event.object));
    else if (event.type === 'deleted') this.#deleted(event.object);
  }

  #present(object: Live<T>): void {
    const known = this.#cache.get(object.metadata);
    if (known?.metadata.resourceVersion === object.metadata.resourceVersion) return;
    // The object was deleted and created again meanwhile: report both.
    if (known !== undefined && known.metadata.uid !== object.metadata.uid) this.#deleted(known);
    const previous = this.#cache.set(object);
    this.#onChange(
      previous === undefined ? { type: 'added', object } : { type: 'modified', object, previous },
    );
  }

  #deleted(object: Live<T>): void {
    if (this.#cache.remove(object.metadata) !== undefined) this.#onChange({ type: 'deleted', object });
  }
}
