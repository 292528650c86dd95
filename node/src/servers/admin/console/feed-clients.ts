/** The open consoles. All get the same messages, as server-sent events; a slow one misses some. */
import type { ServerResponse } from 'node:http';

/** Each stream receives one message per second, of up to 100 KB in a large cluster. */
export const STREAMS_MAX = 16;
/**
 * Room for two messages of a large cluster. A console with more unread data misses messages, which is
 * harmless because each message contains the whole state.
 */
const UNSENT_BYTES_MAX = 256 * 1024;
/** Messages, one a second, that a console may miss before it is disconnected. */
const MISSED_FRAMES_MAX = 30;

/**
 * A new console cannot displace one that has been connected for less than this. Pages reconnect
 * automatically, and would otherwise displace each other forever.
 */
const STAY_MS_MIN = 60_000;
/** The time that a browser has to read the remaining data before its connection is destroyed. */
const END_MS_MAX = 2_000;

const HEADERS = {
  'Content-Type': 'text/event-stream',
  'Cache-Control': 'no-store',
  'X-Accel-Buffering': 'no',
  'X-Content-Type-Options': 'nosniff',
};

interface Stream {
  readonly response: ServerResponse;
  /** Whether the credentials of the console are still valid. */
  readonly isAllowed: () => boolean;
  readonly sinceMs: number;
  missed: number;
}

export interface FeedClientsOptions {
  /** Called when the last console has disconnected. */
  readonly onEmpty: () => void;
  /** A clock such as `performance.now`. */
  readonly nowMs: () => number;
}

export class FeedClients {
  /** In connection order. Streams that are closing are not included. */
  readonly #streams = new Set<Stream>();
  readonly #options: FeedClientsOptions;

  constructor(options: FeedClientsOptions) {
    this.#options = options;
  }

  get count(): number {
    return this.#streams.size;
  }

  /** The response to a HEAD request. */
  static sendHeaders(response: ServerResponse): void {
    response.writeHead(200, HEADERS).end();
  }

  /** Whether one more console can connect. May disconnect another one. */
  makeRoom(): boolean {
    if (this.#streams.size < STREAMS_MAX) return true;
    const stalest = this.#stalest();
    if (stalest === undefined) return false;
    this.#end(stalest);
    return true;
  }

  /** Starts the response. */
  add(response: ServerResponse, isAllowed: () => boolean): void {
    const stream = { response, isAllowed, sinceMs: this.#options.nowMs(), missed: 0 };
    response.writeHead(200, HEADERS);
    response.flushHeaders();
    this.#streams.add(stream);
    response.once('close', () => this.#remove(stream));
    response.on('error', () => response.destroy());
  }

  /** `text` is a complete event. */
  send(text: string): void {
    for (const stream of this.#streams) {
      const { response } = stream;
      if (response.writableEnded || response.destroyed) continue;
      if (!stream.isAllowed()) this.#end(stream);
      else if (response.writableLength < UNSENT_BYTES_MAX) {
        stream.missed = 0;
        response.write(text);
      } else {
        stream.missed += 1;
        if (stream.missed > MISSED_FRAMES_MAX) response.destroy();
      }
    }
  }

  close(): void {
    for (const stream of this.#streams) this.#end(stream);
  }

  /** The console with the most unread data, or else the oldest. */
  #stalest(): Stream | undefined {
    const behind = [...this.#streams].toSorted((a, b) => unsentBytes(b) - unsentBytes(a))[0];
    if (behind === undefined || unsentBytes(behind) > 0) return behind;
    // If no stream has unsent bytes, this is the oldest one.
    return this.#options.nowMs() - behind.sinceMs < STAY_MS_MIN ? undefined : behind;
  }

  /** Removed first, since writing after the end is an error. */
  #end(stream: Stream): void {
    const { response } = stream;
    this.#remove(stream);
    const disconnectTimer = setTimeout(() => response.destroy(), END_MS_MAX);
    response.once('close', () => clearTimeout(disconnectTimer));
    response.end();
  }

  #remove(stream: Stream): void {
    if (this.#streams.delete(stream) && this.#streams.size === 0) this.#options.onEmpty();
  }
}

function unsentBytes({ response }: Stream): number {
  return response.writableLength;
}
