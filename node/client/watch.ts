/** The watch of `Client`. When a connection fails, it resumes at the next endpoint without a gap. */
import type { Endpoints } from './endpoints.ts';
import { type Entry, parseEntry } from './entry.ts';
import { PaxosKVError } from './error.ts';
import { streamWithFailover } from './failover.ts';
import { firstSlotOf, rangesOf, slotOf } from './hash-slots.ts';
import { merge } from './merge.ts';
import { type ChangeJson, type EventJson, WatchStream, type WatchTarget } from './watch-stream.ts';

/** The next revision. Shards count their own, so a prefix across shards has one for each range of slots. */
export type Position = number | Readonly<Record<string, number>>;

export type WatchOptions = WatchTarget & {
  /** The first revision to report. By default, the watch starts with the next change. */
  readonly from?: Position;
  /** Ends the iteration. */
  readonly signal?: AbortSignal | undefined;
};

/** `clear` means that the database was flushed. `created` is true for a `put` of a key that did not exist. */
export type KeyEvent =
  | (Entry & { readonly kind: 'put' | 'delete' | 'expire' | 'evict'; readonly created: boolean })
  | { readonly kind: 'clear' };

/** All changes that one revision made to the watched keys. */
export interface Change {
  readonly revision: number;
  readonly events: readonly KeyEvent[];
  /** For a prefix across shards: the hash slots to which `revision` and a `clear` apply. */
  readonly slots?: string;
  /** For a prefix across shards: where another watch would continue after this change. */
  readonly position?: Position;
}

/** What all parts of a watch have in common. */
interface Watching {
  readonly endpoints: Endpoints;
  readonly database: number;
  readonly target: WatchTarget;
  /** The next revision that the application has not received, by range. */
  readonly positions: Map<string, number>;
}

/** The part of a watch that one shard serves. */
interface Part {
  readonly slots: string | undefined;
  readonly from: number | undefined;
}

interface Progress {
  readonly hasStarted: boolean;
  readonly signal: AbortSignal | undefined;
}

/** A replica sends a heartbeat every 10 s. */
const IDLE_TIMEOUT_MS = 25_000;

/** Resolves when the watch has started. */
export async function watch(
  endpoints: Endpoints,
  database: number,
  options: WatchOptions,
): Promise<AsyncIterableIterator<Change>> {
  const changes = follow({ endpoints, database, target: options, positions: new Map() }, options);
  await changes.next();
  return changes as AsyncGenerator<Change>;
}

/** Yields undefined once, when the watch has started. From then on, it retries without a time limit. */
async function* follow(
  watching: Watching,
  { from, signal }: WatchOptions,
): AsyncGenerator<Change | undefined> {
  const { positions } = watching;
  const parts =
    typeof from === 'object'
      ? Object.entries(from).map(([slots, next]) => ({ slots, from: next }))
      : [{ slots: undefined, from }];
  if (parts.length === 0) throw new TypeError('from must be a revision or a position: it is an empty object');
  for await (const change of followParts(watching, parts, { hasStarted: false, signal })) {
    if (change?.slots === undefined) yield change;
    else yield { ...change, position: Object.fromEntries(positions.set(change.slots, change.revision + 1)) };
  }
}

async function* followParts(
  watching: Watching,
  parts: readonly Part[],
  { hasStarted, signal: outer }: Progress,
): AsyncGenerator<Change | undefined> {
  for (const { slots, from } of parts)
    if (slots !== undefined && from !== undefined) watching.positions.set(slots, from);
  const ended = new AbortController();
  const sources = parts.map((part) => {
    const signal = AbortSignal.any(outer === undefined ? [ended.signal] : [ended.signal, outer]);
    return followPart(watching, part, { hasStarted, signal });
  });
  try {
    if (!hasStarted) {
      await Promise.all(sources.map((source) => source.next()));
      yield undefined;
    }
    yield* merge(sources);
  } finally {
    ended.abort();
  }
}

async function* followPart(
  watching: Watching,
  { slots, from }: Part,
  progress: Progress,
): AsyncGenerator<Change | undefined> {
  const { endpoints, database, target, positions } = watching;
  const { signal } = progress;
  const stream = new WatchStream(target, { database, from, slots, signal, idleTimeoutMs: IDLE_TIMEOUT_MS });
  const key = 'key' in target ? target.key : target.prefix;
  const slot = slots === undefined ? slotOf(key, database) : firstSlotOf(slots);
  const deadlineMs = performance.now() + endpoints.timeoutMs;
  let { hasStarted } = progress;
  /** The endpoints that no longer have the next change. */
  const compacted = new Set<string>();
  const policy = endpoints.roundRobin(
    slot,
    (failure, url) => {
      signal?.throwIfAborted();
      // When an endpoint reports this a second time, all others have been tried in between.
      if (failure.code === 'compacted' && !compacted.has(url)) compacted.add(url);
      else if (failure.code !== 'unavailable' || (!hasStarted && performance.now() > deadlineMs))
        throw failure;
    },
    signal,
  );
  async function* followAt(url: string): AsyncGenerator<Change | undefined> {
    for await (const { event, data } of stream.connect((path, abort) => endpoints.stream(url, path, abort))) {
      if (event === 'ended') break;
      compacted.clear();
      if (slots !== undefined && event !== 'change') positions.set(slots, stream.from as number);
      if (!hasStarted) yield undefined;
      hasStarted = true;
      if (event === 'change') yield { ...parseChange(data), ...(slots === undefined ? {} : { slots }) };
      // A replica that is partitioned from the others keeps sending bookmarks.
      if (event === 'bookmark' && !(await hasLeader(endpoints, url))) break;
    }
    throw new PaxosKVError('unavailable', `${url} ended the watch`);
  }
  try {
    yield* streamWithFailover(policy, followAt);
  } catch (error) {
    if (signal?.aborted === true) return;
    const ranges = rangesOf(error);
    if (ranges === undefined) throw error;
    if (!hasStarted && slots === undefined && from !== undefined && ranges.length > 1) {
      const message = `each shard counts its own revisions, so from must be the position of a listing or a change: it is ${from}`;
      throw new PaxosKVError('range-required', message);
    }
    if (slots !== undefined) positions.delete(slots);
    const parts = ranges.map((range) => ({ slots: range, from: stream.from }));
    yield* followParts(watching, parts, { hasStarted, signal });
  }
}

async function hasLeader(endpoints: Endpoints, url: string): Promise<boolean> {
  const status = await endpoints.status(url);
  return 'leader' in status && status.leader !== null;
}

function parseChange({ revision, events }: ChangeJson): Change {
  const parseEvent = ({
    type: kind,
    valueType: type,
    expiresAt: expiresAtMs,
    version,
    ...json
  }: EventJson): KeyEvent =>
    kind === 'clear'
      ? { kind }
      : { kind, created: version === 1, ...parseEntry({ ...json, type, revision, expiresAtMs }) };
  return { revision, events: events.map(parseEvent) };
}
