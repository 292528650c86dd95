/** A watch that outlives its connections: it resumes at the next endpoint, from the revision after the last one that it has seen. */
import { ATTEMPT_MS, type Endpoints, failureAt } from './endpoints.ts';
import { type Bytes, type Entry, type EntryJson, entryOf, inUrl, type ValueType } from './entry.ts';
import { PaxosKVError } from './error.ts';

export type WatchOptions = ({ readonly key: Bytes } | { readonly prefix: Bytes }) & {
  /** The first revision to report; by default the next one. */
  readonly from?: number;
  /** Ends the iteration. */
  readonly signal?: AbortSignal | undefined;
};

/** `clear`: all keys were deleted. `created`: a `put` of a key that did not exist. */
export type KeyEvent =
  | (Entry & { readonly kind: 'put' | 'delete' | 'expire'; readonly created: boolean })
  | { readonly kind: 'clear' };

/** All that one revision did to the watched keys. */
export interface Change {
  readonly revision: number;
  readonly events: readonly KeyEvent[];
}

interface EventJson extends Omit<EntryJson, 'type'> {
  readonly type: KeyEvent['kind'];
  readonly valueType?: ValueType;
  readonly version?: number;
  readonly expiresAt?: number;
}

type Message =
  | { readonly event: 'created'; readonly from: number }
  | { readonly event: 'bookmark'; readonly revision: number }
  | { readonly event: 'change'; readonly revision: number; readonly events: readonly EventJson[] }
  | { readonly event: 'ended' };

/** A replica sends something every 10 s. */
const SILENCE_MS_MAX = 25_000;

/** Resolves when the watch has begun. */
export async function watch(
  endpoints: Endpoints,
  options: WatchOptions,
): Promise<AsyncIterableIterator<Change>> {
  const changes = follow(endpoints, options);
  await changes.next();
  return changes as AsyncGenerator<Change>;
}

/** Yields undefined once, when the watch has begun. From then on it waits for the cluster without a time limit. */
async function* follow(endpoints: Endpoints, options: WatchOptions): AsyncGenerator<Change | undefined> {
  const target = 'key' in options ? `key=${inUrl(options.key)}` : `prefix=${inUrl(options.prefix)}`;
  const isAborted = (): boolean => options.signal?.aborted === true;
  const deadlineMs = performance.now() + endpoints.timeoutMs;
  let { from } = options;
  let hasBegun = false;
  /** Endpoints that no longer have the changes from `from` on. */
  const compacted = new Set<string>();
  for (let url = endpoints.current; !isAborted(); url = await endpoints.after(url)) {
    try {
      const path = `/v1/watch?${target}${from === undefined ? '' : `&from=${from}`}`;
      for await (const message of messagesAt(endpoints, url, path, options.signal)) {
        if (message.event === 'ended' || isAborted()) break;
        from = message.event === 'created' ? message.from : message.revision + 1;
        compacted.clear();
        if (!hasBegun) yield undefined;
        hasBegun = true;
        if (message.event === 'change') yield changeOf(message.revision, message.events);
        // A replica that is cut off from the others goes on sending bookmarks.
        if (message.event === 'bookmark' && !(await hasLeader(endpoints, url))) break;
      }
      throw new PaxosKVError('unavailable', `${url} ended the watch`);
    } catch (error) {
      if (isAborted()) return;
      const failure = failureAt(url, error);
      // When it says so again, all others have been asked in between.
      if (failure.code === 'compacted' && !compacted.has(url)) compacted.add(url);
      else if (failure.code !== 'unavailable' || (!hasBegun && performance.now() > deadlineMs)) throw failure;
    }
  }
}

async function hasLeader(endpoints: Endpoints, url: string): Promise<boolean> {
  const status = await endpoints.status(url);
  return 'leader' in status && status.leader !== null;
}

/** The server-sent events of one connection. */
async function* messagesAt(
  endpoints: Endpoints,
  url: string,
  path: string,
  signal: AbortSignal | undefined,
): AsyncGenerator<Message> {
  const connection = new AbortController();
  const abort = (): void => connection.abort();
  const within = async <Result>(milliseconds: number, promise: Promise<Result>): Promise<Result> => {
    const timer = setTimeout(abort, milliseconds);
    return await promise.finally(() => clearTimeout(timer));
  };
  signal?.addEventListener('abort', abort);
  try {
    const { body } = await within(ATTEMPT_MS, endpoints.open(url, { path }, connection.signal));
    if (body === null) return;
    const reader = body.pipeThrough(new TextDecoderStream()).getReader();
    let [begun, event] = ['', ''];
    for (;;) {
      const { done, value } = await within(SILENCE_MS_MAX, reader.read());
      if (done) return;
      const lines = value.split('\n');
      lines[0] = `${begun}${lines[0]}`;
      begun = lines.pop() ?? '';
      for (const line of lines) {
        if (line.startsWith('event: ')) event = line.slice('event: '.length);
        if (line.startsWith('data: ')) yield { ...JSON.parse(line.slice('data: '.length)), event } as Message;
      }
    }
  } finally {
    signal?.removeEventListener('abort', abort);
    abort();
  }
}

function changeOf(revision: number, events: readonly EventJson[]): Change {
  const eventOf = ({
    type: kind,
    valueType: type,
    expiresAt: expiresAtMs,
    version,
    ...json
  }: EventJson): KeyEvent =>
    kind === 'clear'
      ? { kind }
      : { kind, created: version === 1, ...entryOf({ ...json, type, revision, expiresAtMs }) };
  return { revision, events: events.map(eventOf) };
}
