/** The watch of `Client`. When a connection fails, it resumes at the next endpoint without a gap. */
import type { Endpoints } from './endpoints.ts';
import { type Entry, parseEntry } from './entry.ts';
import { PaxosKVError } from './error.ts';
import { streamWithFailover } from './failover.ts';
import { type ChangeJson, type EventJson, WatchStream, type WatchTarget } from './watch-stream.ts';

export type WatchOptions = WatchTarget & {
  /** The first revision to report. By default, the watch starts with the next change. */
  readonly from?: number;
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
}

/** A replica sends a heartbeat every 10 s. */
const IDLE_TIMEOUT_MS = 25_000;

/** Resolves when the watch has started. */
export async function watch(
  endpoints: Endpoints,
  database: number,
  options: WatchOptions,
): Promise<AsyncIterableIterator<Change>> {
  const changes = follow(endpoints, database, options);
  await changes.next();
  return changes as AsyncGenerator<Change>;
}

/** Yields undefined once, when the watch has started. From then on, it retries without a time limit. */
async function* follow(
  endpoints: Endpoints,
  database: number,
  options: WatchOptions,
): AsyncGenerator<Change | undefined> {
  const { from, signal } = options;
  const stream = new WatchStream(options, { database, from, signal, idleTimeoutMs: IDLE_TIMEOUT_MS });
  const deadlineMs = performance.now() + endpoints.timeoutMs;
  let hasStarted = false;
  /** The endpoints that no longer have the next change. */
  const compacted = new Set<string>();
  const policy = endpoints.roundRobin((failure, url) => {
    signal?.throwIfAborted();
    // When an endpoint reports this a second time, all others have been tried in between.
    if (failure.code === 'compacted' && !compacted.has(url)) compacted.add(url);
    else if (failure.code !== 'unavailable' || (!hasStarted && performance.now() > deadlineMs)) throw failure;
  }, signal);
  async function* followAt(url: string): AsyncGenerator<Change | undefined> {
    for await (const { event, data } of stream.connect((path, abort) => endpoints.stream(url, path, abort))) {
      if (event === 'ended') break;
      compacted.clear();
      if (!hasStarted) yield undefined;
      hasStarted = true;
      if (event === 'change') yield parseChange(data);
      // A replica that is partitioned from the others keeps sending bookmarks.
      if (event === 'bookmark' && !(await hasLeader(endpoints, url))) break;
    }
    throw new PaxosKVError('unavailable', `${url} ended the watch`);
  }
  try {
    yield* streamWithFailover(policy, followAt);
  } catch (error) {
    if (signal?.aborted !== true) throw error;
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
