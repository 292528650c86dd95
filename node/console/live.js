/**
 * The live channel. It reads server-sent events with `fetch`, because `EventSource` cannot send the cluster
 * secret, and reconnects indefinitely.
 */
import { adminKind, authorization, forget } from './session.js';

/** @import {FeedMessage} from '../src/servers/admin/console/feed-message.ts' */
/** @import {SecretKind} from './session.js' */
/**
 * @typedef {{kind: 'live'} | {kind: 'away', why: string} |
 *   {kind: 'unauthorized', wants: SecretKind, wasTried: boolean}} Connection
 */

const RETRY_MS_MIN = 500;
const RETRY_MS_MAX = 4_000;
/** A connection that has missed three frames is considered dead, even if its socket is still open. */
const SILENCE_MS_MAX = 3_500;

export class LiveChannel {
  #onFrame;
  #onConnection;
  #onPage;
  #retryMs = RETRY_MS_MIN;
  #abort = new AbortController();
  /** @type {(() => void) | undefined} */
  #wake;

  /**
   * @param {(frame: FeedMessage) => void} onFrame @param {(connection: Connection) => void} onConnection
   * @param {(name: string | null) => void} onPage is called with the version of the page that understands the
   *   messages; null if the
   *   replica does not send it
   */
  constructor(onFrame, onConnection, onPage) {
    this.#onFrame = onFrame;
    this.#onConnection = onConnection;
    this.#onPage = onPage;
  }

  /** Runs for as long as the page is open. */
  async run() {
    for (;;) {
      const outcome = await this.#once();
      this.#onConnection(outcome);
      await this.#pause(outcome.kind === 'unauthorized');
    }
  }

  /** Reconnects immediately. Called after a secret has been entered. */
  hurry() {
    this.#retryMs = RETRY_MS_MIN;
    this.#wake?.();
  }

  /** @returns {Promise<Exclude<Connection, {kind: 'live'}>>} */
  async #once() {
    this.#abort = new AbortController();
    const shown = adminKind();
    const headers = authorization(shown);
    const silence = new Silence(() => this.#abort.abort());
    try {
      const response = await fetch('live', { headers, signal: this.#abort.signal, cache: 'no-store' });
      if (response.status === 401) {
        const wants =
          response.headers.get('PaxosKV-Credential') === 'password' ? 'password' : 'cluster secret';
        forget(shown);
        return { kind: 'unauthorized', wants, wasTried: wants === shown && 'Authorization' in headers };
      }
      if (response.status !== 200 || response.body === null) {
        return { kind: 'away', why: await problemText(response) };
      }
      this.#onPage(response.headers.get('PaxosKV-Page'));
      await this.#read(response.body.pipeThrough(new TextDecoderStream()).getReader(), silence);
      return { kind: 'away', why: 'the connection was closed' };
    } catch (error) {
      const why = this.#abort.signal.aborted ? 'no data for several seconds' : String(error);
      return { kind: 'away', why };
    } finally {
      silence.end();
      this.#abort.abort();
    }
  }

  /** @param {ReadableStreamDefaultReader<string>} reader @param {Silence} silence */
  async #read(reader, silence) {
    let text = '';
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return;
      silence.broken();
      text += value;
      const events = text.split('\n\n');
      text = events.pop() ?? '';
      const latest = events.findLast((event) => event.startsWith('event: frame\n'));
      if (latest === undefined) continue;
      this.#retryMs = RETRY_MS_MIN;
      this.#onConnection({ kind: 'live' });
      this.#onFrame(JSON.parse(latest.slice(latest.indexOf('data: ') + 6)));
    }
  }

  /** @param {boolean} forGood wait until `hurry` is called */
  async #pause(forGood) {
    await new Promise((resolve) => {
      this.#wake = () => resolve(undefined);
      if (!forGood) setTimeout(resolve, this.#retryMs);
    });
    this.#retryMs = Math.min(RETRY_MS_MAX, this.#retryMs * 2);
  }
}

/** A watchdog that fires when no data has arrived for too long. */
class Silence {
  #timer;
  #onTooLong;

  /** @param {() => void} onTooLong */
  constructor(onTooLong) {
    this.#onTooLong = onTooLong;
    this.#timer = setTimeout(onTooLong, SILENCE_MS_MAX);
  }

  broken() {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(this.#onTooLong, SILENCE_MS_MAX);
  }

  end() {
    clearTimeout(this.#timer);
  }
}

/**
 * Returns the reason for an error response.
 * @param {Response} response
 */
export async function problemText(response) {
  const text = await response.text();
  try {
    return String(JSON.parse(text).detail);
  } catch {
    // The body is empty, or is the error page of a proxy.
    return `HTTP status ${response.status}`;
  }
}
