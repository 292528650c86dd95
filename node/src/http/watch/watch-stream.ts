/** One watch as server-sent events: what `curl` and a browser's EventSource understand. */
import type { ServerResponse } from 'node:http';
import type { ClientLogin } from '../../auth/passwords.ts';
import type { ChangeEvent } from '../../watch/change-event.ts';
import type { WatchHub } from '../../watch/watch-hub.ts';
import { type Revoked, revoked } from '../../watch/end-reasons.ts';
import type { Subscriber } from '../../watch/subscriber.ts';
import type { Watch, WatchEnd } from '../../watch/watch.ts';
import type { WatchConnection, WatchConnections } from './watch-connections.ts';
import type { WatchContext } from './watch-context.ts';
import {
  BEAT_MS,
  FAREWELL_MS,
  NOT_READY_RETRY_MS,
  RETRY_MS,
  STALLED_BEATS_MAX,
  UNSENT_BYTES_MAX,
} from './watch-limits.ts';
import type { Paced, WatchBatching } from './watch-batching.ts';
import type { WatchJson } from './watch-json.ts';

/** Why there is no stream now, or not from where it was asked for. */
export interface StreamRefusal {
  readonly code: string;
  readonly detail: string;
  /** From where it goes on; undefined: from where it was asked for. */
  readonly resumeFrom?: number;
}

export class WatchStream implements Subscriber, WatchConnection, Paced {
  readonly login: ClientLogin;
  readonly #hub: WatchHub;
  readonly #connections: WatchConnections;
  readonly #texts: WatchJson;
  readonly #pace: WatchBatching;
  readonly #response: ServerResponse;
  readonly #isEventSource: boolean;
  #watch: Watch | undefined;
  /** Waits until it may be written. */
  #text = '';
  #heartbeat: NodeJS.Timeout | undefined;
  #wasSilent = true;
  /** The revision in the newest `id`. */
  #marked = 0;
  #notedBytes = 0;
  #takenBytes = 0;
  #stalledBeats = 0;

  /** `isEventSource`: it comes back by itself, behind the last `id`, as long as it hears nothing but status 200. */
  constructor(
    { hub, connections, texts, pace }: WatchContext,
    response: ServerResponse,
    login: ClientLogin,
    isEventSource: boolean,
  ) {
    this.login = login;
    this.#hub = hub;
    this.#connections = connections;
    this.#texts = texts;
    this.#pace = pace;
    this.#response = response;
    this.#isEventSource = isEventSource;
  }

  /** The response begins: nothing has been sent yet, and no change has come. */
  begin(watch: Watch): void {
    const response = this.#response;
    this.#watch = watch;
    this.#writeHead();
    this.#connections.add(this);
    response.on('drain', () => {
      this.#note(0);
      this.wake();
    });
    response.once('close', () => this.#gone());
    this.#heartbeat = setInterval(() => this.#beat(), BEAT_MS).unref();
    this.#marked = watch.from - 1;
    const data = JSON.stringify({ from: watch.from, revision: this.#hub.revision });
    this.#text = `retry: ${RETRY_MS}\nid: ${this.#marked}\nevent: created\ndata: ${data}\n\n`;
    this.write();
  }

  /** For an `EventSource`: any other status would be its end. `from`: the first revision that it wanted. */
  refuse(refusal: StreamRefusal, from: number | undefined): void {
    this.#writeHead();
    this.#text = `retry: ${NOT_READY_RETRY_MS}\n${this.#ending(refusal, from)}`;
    this.write();
    this.close();
  }

  #writeHead(): void {
    // The stream ends when the connection does; chunks around each piece would cost more than the pieces.
    this.#response.useChunkedEncodingByDefault = false;
    this.#response.writeHead(200, {
      'Content-Type': 'text/event-stream',
      'Cache-Control': 'no-store',
      'X-Accel-Buffering': 'no',
      'X-Content-Type-Options': 'nosniff',
    });
  }

  /** An `EventSource` is told which revisions it misses, and its next request begins behind them. */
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
    this.#marked = revision;
    this.#text += `id: ${revision}\nevent: change\ndata: {${this.#texts.change(revision, events, watch.previous)}}\n\n`;
    // Before the turn ends others look whether there is room for as much again.
    if (this.#text.length >= UNSENT_BYTES_MAX) this.#note(this.#response.writableLength + this.#text.length);
  }

  ended(_watch: Watch, end: WatchEnd | Revoked): void {
    this.#text += this.#ending(end, this.#marked + 1);
    this.#watch = undefined;
    this.write();
    this.close();
  }

  flush(): void {
    if (this.#text !== '') this.#pace.take(this);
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
    this.#response.end();
    const cut = setTimeout(() => this.#response.destroy(), FAREWELL_MS);
    this.#response.once('close', () => clearTimeout(cut));
  }

  get watches(): Watch[] {
    return this.#watch === undefined ? [] : [this.#watch];
  }

  revoke(): void {
    const watch = this.#watch;
    if (watch === undefined) return;
    this.#hub.cancel(watch);
    this.ended(watch, revoked(this.#marked + 1));
  }

  #note(unsentBytes: number): void {
    if (unsentBytes === this.#notedBytes) return;
    this.#notedBytes = unsentBytes;
    this.#connections.note(this, unsentBytes);
  }

  /** A stream that was silent gets a bookmark, or a comment when there is nothing new to mark: proxies see that it lives. */
  #beat(): void {
    const response = this.#response;
    const taken = (response.socket?.bytesWritten ?? 0) - response.writableLength;
    this.#stalledBeats =
      response.writableLength > 0 && taken === this.#takenBytes ? this.#stalledBeats + 1 : 0;
    this.#takenBytes = taken;
    if (this.#stalledBeats >= STALLED_BEATS_MAX) {
      response.destroy();
      return;
    }
    if (this.#wasSilent && this.#watch !== undefined && response.writableLength === 0) {
      const through = this.#hub.sentThrough(this.#watch);
      if (through === undefined || through <= this.#marked) this.#text += ': alive\n\n';
      else {
        this.#marked = through;
        this.#text += `id: ${through}\nevent: bookmark\ndata: {"revision":${through}}\n\n`;
      }
      this.write();
    }
    this.#wasSilent = true;
  }

  #gone(): void {
    clearInterval(this.#heartbeat);
    this.#connections.remove(this);
    if (this.#watch !== undefined) this.#hub.cancel(this.#watch);
    this.#watch = undefined;
    this.#text = '';
  }
}
