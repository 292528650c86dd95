/** Serves one watch as server-sent events, which `curl` and a browser's EventSource understand. */
import type { ServerResponse } from 'node:http';
import type { ClientLogin } from '../../../auth/passwords.ts';
import type { ChangeEvent } from '../../../watch/change-event.ts';
import type { WatchHub } from '../../../watch/watch-hub.ts';
import { type Revoked, revoked } from '../../../watch/end-reasons.ts';
import type { Subscriber, Watch, WatchEnd } from '../../../watch/watch.ts';
import type { WatchConnection, WatchConnections } from './watch-connections.ts';
import type { WatchContext } from './watch-context.ts';
import {
  HEARTBEAT_MS,
  CLOSE_TIMEOUT_MS,
  NOT_READY_RETRY_MS,
  RETRY_MS,
  STALLED_HEARTBEATS_MAX,
  UNSENT_BYTES_MAX,
} from './watch-limits.ts';
import type { BatchedWriter, WatchBatching } from './watch-batching.ts';
import type { WatchJson } from './watch-json.ts';

/** The reason why a stream cannot start now, or cannot start at the requested revision. */
export interface StreamRefusal {
  readonly code: string;
  readonly detail: string;
  /** The revision at which to resume. If undefined, it is the requested revision. */
  readonly resumeFrom?: number;
}

export class WatchStream implements Subscriber, WatchConnection, BatchedWriter {
  readonly login: ClientLogin;
  readonly #hub: WatchHub;
  readonly #connections: WatchConnections;
  readonly #texts: WatchJson;
  readonly #batching: WatchBatching;
  readonly #response: ServerResponse;
  readonly #isEventSource: boolean;
  #watch: Watch | undefined;
  /** The buffered output. */
  #text = '';
  #heartbeat: NodeJS.Timeout | undefined;
  #wasSilent = true;
  /** The revision in the newest `id`. */
  #lastEventId = 0;
  #notedBytes = 0;
  #takenBytes = 0;
  #stalledBeats = 0;

  /**
   * `isEventSource` marks a client that reconnects by itself after the last `id`, provided that the status is
   * 200.
   */
  constructor(
    { hub, connections, texts, batching }: WatchContext,
    response: ServerResponse,
    login: ClientLogin,
    isEventSource: boolean,
  ) {
    this.login = login;
    this.#hub = hub;
    this.#connections = connections;
    this.#texts = texts;
    this.#batching = batching;
    this.#response = response;
    this.#isEventSource = isEventSource;
  }

  /** Starts the response. Nothing has been sent yet, and no change has arrived. */
  begin(watch: Watch): void {
    const response = this.#response;
    this.#watch = watch;
    this.#writeHead();
    this.#connections.add(this);
    response.on('drain', () => {
      this.#note(0);
      this.wake();
    });
    response.once('close', () => this.#onClosed());
    this.#heartbeat = setInterval(() => this.#onHeartbeat(), HEARTBEAT_MS).unref();
    this.#lastEventId = watch.from - 1;
    const data = JSON.stringify({ from: watch.from, revision: this.#hub.revision });
    this.#text = `retry: ${RETRY_MS}\nid: ${this.#lastEventId}\nevent: created\ndata: ${data}\n\n`;
    this.write();
  }

  /**
   * Refuses an `EventSource` with an event, because it would not reconnect after an error status. `from` is
   * the first revision that it requested.
   */
  refuse(refusal: StreamRefusal, from: number | undefined): void {
    this.#writeHead();
    this.#text = `retry: ${NOT_READY_RETRY_MS}\n${this.#ending(refusal, from)}`;
    this.write();
    this.close();
  }

  #writeHead(): void {
    // The stream ends with the connection. Chunked framing would cost more than the events themselves.
    this.#response.useChunkedEncodingByDefault = false;
    this.#response.writeHead(200, {
      'Content-Type': 'text/event-stream',
      'Cache-Control': 'no-store',
      'X-Accel-Buffering': 'no',
      'X-Content-Type-Options': 'nosniff',
    });
  }

  /**
   * After compaction, an `EventSource` is told which revisions it misses, and its next request skips them.
   */
  #ending({ code, detail, resumeFrom }: StreamRefusal, from: number | undefined): string {
    if (!this.#isEventSource || code !== 'compacted' || resumeFrom === undefined) {
      return `event: ended\ndata: ${JSON.stringify({ code, detail, resumeFrom: resumeFrom ?? from })}\n\n`;
    }
    return `id: ${resumeFrom - 1}\nevent: ended\ndata: ${JSON.stringify({ code, detail, from, resumeFrom })}\n\n`;
  }

  get isReady(): boolean {
    return (
      this.#response.writableLength + this.#text.length < UNSENT_BYTES_MAX &&
      this.#connections.hasRoom &&
      !this.#response.destroyed
    );
  }

  change(watch: Watch, revision: number, events: readonly ChangeEvent[]): void {
    this.#lastEventId = revision;
    this.#text += `id: ${revision}\nevent: change\ndata: {${this.#texts.change(revision, events, watch.previous)}}\n\n`;
    // Report a large buffer now, because other connections check the shared limit before the turn ends.
    if (this.#text.length >= UNSENT_BYTES_MAX) this.#note(this.#response.writableLength + this.#text.length);
  }

  ended(_watch: Watch, end: WatchEnd | Revoked): void {
    this.#text += this.#ending(end, this.#lastEventId + 1);
    this.#watch = undefined;
    this.write();
    this.close();
  }

  flush(): void {
    if (this.#text !== '') this.#batching.take(this);
  }

  write(): void {
    if (this.#text === '') return;
    const text = this.#text;
    this.#text = '';
    this.#wasSilent = false;
    const response = this.#response;
    this.#note(response.write(text) ? 0 : response.writableLength);
  }

  wake(): void {
    if (this.#watch !== undefined) this.#hub.wake(this.#watch);
  }

  close(): void {
    if (this.#response.writableEnded) return;
    this.#cancel();
    this.#response.end();
    const disconnectTimer = setTimeout(() => this.#response.destroy(), CLOSE_TIMEOUT_MS);
    this.#response.once('close', () => clearTimeout(disconnectTimer));
  }

  get watches(): Watch[] {
    return this.#watch === undefined ? [] : [this.#watch];
  }

  revoke(): void {
    const watch = this.#watch;
    if (watch === undefined) return;
    this.#hub.cancel(watch);
    this.ended(watch, revoked(this.#lastEventId + 1));
  }

  #note(unsentBytes: number): void {
    if (unsentBytes === this.#notedBytes) return;
    this.#notedBytes = unsentBytes;
    this.#connections.note(this, unsentBytes);
  }

  /**
   * Keeps an idle stream alive for proxies by sending a bookmark, or a comment if the revision has not
   * advanced.
   */
  #onHeartbeat(): void {
    const response = this.#response;
    const taken = (response.socket?.bytesWritten ?? 0) - response.writableLength;
    this.#stalledBeats =
      response.writableLength > 0 && taken === this.#takenBytes ? this.#stalledBeats + 1 : 0;
    this.#takenBytes = taken;
    if (this.#stalledBeats >= STALLED_HEARTBEATS_MAX) {
      response.destroy();
      return;
    }
    if (this.#wasSilent && this.#watch !== undefined && response.writableLength === 0) {
      const through = this.#hub.sentThrough(this.#watch);
      if (through === undefined || through <= this.#lastEventId) this.#text += ': alive\n\n';
      else {
        this.#lastEventId = through;
        this.#text += `id: ${through}\nevent: bookmark\ndata: {"revision":${through}}\n\n`;
      }
      this.write();
    }
    this.#wasSilent = true;
  }

  #onClosed(): void {
    clearInterval(this.#heartbeat);
    this.#connections.remove(this);
    this.#cancel();
  }

  #cancel(): void {
    if (this.#watch !== undefined) this.#hub.cancel(this.#watch);
    this.#watch = undefined;
    this.#text = '';
  }
}
