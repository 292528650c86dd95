/** The protocol of `GET /v1/watch`. It tracks the revision of a watch, so that any replica can resume it. */
import { pathInDatabase } from './database.ts';
import { type Bytes, type EntryJson, percentEncode, type ValueType } from './entry.ts';
import { readEvents } from './event-stream.ts';

export type WatchTarget = { readonly key: Bytes } | { readonly prefix: Bytes };

export interface WatchStreamOptions {
  /** The default is 0. */
  readonly database?: number;
  /** The first revision to report. By default, the watch starts with the next change. */
  readonly from?: number | undefined;
  /** Restricts a prefix to this range of hash slots. */
  readonly slots?: string | undefined;
  /** Whether events include the previous value of their key. */
  readonly previous?: boolean;
  /** A connection is given up after this time without any data. */
  readonly idleTimeoutMs: number;
  readonly eventLengthMax?: number;
  readonly signal?: AbortSignal | undefined;
}

/** Sends a GET request and resolves with the body. Throws unless the response is successful. */
export type OpenStream = (path: string, signal: AbortSignal) => Promise<AsyncIterable<Uint8Array>>;

export interface EventJson extends Omit<EntryJson, 'type' | 'revision'> {
  readonly type: 'put' | 'delete' | 'expire' | 'evict' | 'clear';
  readonly valueType?: ValueType;
  readonly version?: number;
  readonly expiresAt?: number;
}

export interface ChangeJson {
  readonly revision: number;
  readonly events: readonly EventJson[];
  /** A client that merges the watches of several shards adds the range that `revision` belongs to. */
  readonly slots?: string;
}

export type WatchMessage =
  | { readonly event: 'created'; readonly data: { readonly from: number } }
  | { readonly event: 'bookmark'; readonly data: { readonly revision: number } }
  | { readonly event: 'change'; readonly data: ChangeJson }
  | { readonly event: 'ended'; readonly data: { readonly code: string; readonly resumeFrom: number } };

export class WatchStream {
  /** The revision at which the next connection starts. A caller may set it to skip compacted changes. */
  from: number | undefined;
  readonly #path: string;
  readonly #options: WatchStreamOptions;

  constructor(target: WatchTarget, options: WatchStreamOptions) {
    const keys =
      'key' in target ? `key=${percentEncode(target.key)}` : `prefix=${percentEncode(target.prefix)}`;
    const range = options.slots === undefined ? '' : `&slots=${options.slots}`;
    const path = `/v1/watch?${keys}${range}${options.previous === true ? '&prev=true' : ''}`;
    this.#path = pathInDatabase(path, options.database ?? 0);
    this.#options = options;
    this.from = options.from;
  }

  /** Yields the messages of one connection. Returns if the replica ends the watch, and throws on failure. */
  async *connect(open: OpenStream): AsyncGenerator<WatchMessage> {
    const { idleTimeoutMs, eventLengthMax, signal } = this.#options;
    signal?.throwIfAborted();
    const connection = new AbortController();
    const abort = (): void => connection.abort();
    signal?.addEventListener('abort', abort, { once: true });
    try {
      const path = this.from === undefined ? this.#path : `${this.#path}&from=${this.from}`;
      const chunks = withIdleTimeout(await open(path, connection.signal), idleTimeoutMs, abort);
      for await (const { event, data } of readEvents(chunks, eventLengthMax)) {
        signal?.throwIfAborted();
        const message = { event, data: JSON.parse(data) as unknown } as WatchMessage;
        if (message.event === 'created') this.from = message.data.from;
        if (message.event === 'bookmark' || message.event === 'change') this.from = message.data.revision + 1;
        // The history of a new shard may begin after the last bookmark.
        if (message.event === 'ended' && message.data.code === 'moved') this.from = message.data.resumeFrom;
        yield message;
        if (message.event === 'ended') return;
      }
    } finally {
      signal?.removeEventListener('abort', abort);
      abort();
    }
  }
}

export class IdleTimeout extends Error {
  override readonly name = 'IdleTimeout';
}

/** Only the wait for a chunk is timed, so a slow consumer causes no timeout. `abort` must fail the stream. */
async function* withIdleTimeout(
  chunks: AsyncIterable<Uint8Array>,
  timeoutMs: number,
  abort: () => void,
): AsyncGenerator<Uint8Array> {
  let timeout: IdleTimeout | undefined;
  const expire = (): void => {
    timeout = new IdleTimeout(`no heartbeat for ${timeoutMs} ms`);
    abort();
  };
  let timer = setTimeout(expire, timeoutMs);
  try {
    for await (const chunk of chunks) {
      clearTimeout(timer);
      yield chunk;
      timer = setTimeout(expire, timeoutMs);
    }
  } catch (error) {
    throw timeout ?? error;
  } finally {
    clearTimeout(timer);
  }
}
