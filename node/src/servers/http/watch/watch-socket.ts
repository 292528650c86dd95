/**
 * Serves many watches on one WebSocket. The client creates and cancels them, and gets changes as JSON
 * messages.
 */
import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';
import type { ClientLogin } from '../../../auth/passwords.ts';
import { InvalidInput } from '../../../../lib/errors.ts';
import type { ChangeEvent } from '../../../watch/change-event.ts';
import { tooMany } from '../../../watch/end-reasons.ts';
import { WATCHES_PER_CONNECTION_MAX } from '../../../watch/limits.ts';
import { type Subscriber, Watch, type WatchEnd, type WatchRequest } from '../../../watch/watch.ts';
import type { Scope } from '../sharding/scope.ts';
import type { WatchConnection } from './watch-connections.ts';
import {
  HEARTBEAT_MS,
  CLOSE_TIMEOUT_MS,
  MESSAGES_PER_TURN_MAX,
  STALLED_HEARTBEATS_MAX,
  UNSENT_BYTES_MAX,
} from './watch-limits.ts';
import {
  type ClientMessage,
  type CreateMessage,
  parseClientMessage,
  watchNumberIn,
} from './watch-message.ts';
import type { WatchContext } from './watch-context.ts';
import type { BatchedWriter } from './watch-batching.ts';

/** A message of changes is sent once it reaches this length. Further changes go into the next message. */
const MESSAGE_CHARS = 64 * 1024;

/** The close codes of RFC 6455 for "going away" and "policy violation". */
const CLOSE_GOING_AWAY = 1001;
const CLOSE_POLICY = 1008;

export interface WatchSocketOptions extends WatchContext {
  /** See `WatchConnection`. */
  readonly login: ClientLogin;
  /** Starts a watch, either immediately or once its start revision is known. See `WatchRoute`. */
  readonly begin: (
    request: WatchRequest & Scope,
    subscriber: Subscriber,
    done: (outcome: Watch | WatchEnd | Refusal) => void,
  ) => void;
}

/** The reason why a request was refused, in the same terms as an HTTP problem. */
export interface Refusal {
  readonly code: string;
  readonly detail: string;
}

export class WatchSocket implements Subscriber, WatchConnection, BatchedWriter {
  readonly login: ClientLogin;
  readonly #options: WatchSocketOptions;
  readonly #webSocket: WebSocket;
  readonly #socket: Socket;
  /** The watches by the client's numbers. An entry is `beginning` until its start revision is known. */
  readonly #watches = new Map<number, Watch | 'beginning'>();
  /** The buffered changes, as the contents of a JSON array. */
  #changes = '';
  #notedBytes = 0;
  #unanswered = 0;
  /** The number of messages received in this turn. */
  #messages = 0;
  #wantsBookmarks = false;
  #isTurnPending = false;
  readonly #heartbeat: NodeJS.Timeout;

  constructor(webSocket: WebSocket, socket: Socket, options: WatchSocketOptions) {
    this.login = options.login;
    this.#options = options;
    this.#webSocket = webSocket;
    this.#socket = socket;
    options.connections.add(this);
    webSocket.on('message', (data: Buffer, isBinary) => this.#take(data, isBinary));
    webSocket.on('pong', () => {
      this.#unanswered = 0;
    });
    webSocket.once('close', () => this.#onClosed());
    // The client has violated the WebSocket protocol, so the connection can only be closed.
    webSocket.on('error', () => webSocket.terminate());
    socket.on('drain', () => {
      this.#note(0);
      this.wake();
    });
    this.#heartbeat = setInterval(() => this.#onHeartbeat(), HEARTBEAT_MS).unref();
  }

  // --- What the hub calls -----------------------------------------------------------------------

  get isReady(): boolean {
    return (
      this.#webSocket.bufferedAmount + this.#changes.length < UNSENT_BYTES_MAX &&
      this.#options.connections.hasRoom
    );
  }

  change(watch: Watch, revision: number, events: readonly ChangeEvent[]): void {
    const members = this.#options.texts.change(revision, events, watch.previous);
    this.#changes += `${this.#changes === '' ? '' : ','}{"watch":${watch.tag},${members}}`;
    if (this.#changes.length >= MESSAGE_CHARS) this.write();
  }

  ended(watch: Watch, end: WatchEnd): void {
    this.#watches.delete(watch.tag);
    this.#sendMessage({ type: 'ended', watch: watch.tag, ...end });
  }

  flush(): void {
    if (this.#changes !== '') this.#options.batching.take(this);
  }

  write(): void {
    if (this.#changes === '') return;
    const text = `{"type":"changes","changes":[${this.#changes}]}`;
    this.#changes = '';
    this.#send(text);
  }

  // --- What the server calls ----------------------------------------------------------------------

  wake(): void {
    if (!this.isReady) return;
    if (this.#webSocket.isPaused) this.#webSocket.resume();
    for (const watch of this.#watches.values()) if (watch !== 'beginning') this.#options.hub.wake(watch);
  }

  close(reason: string): void {
    this.#close(CLOSE_GOING_AWAY, reason);
  }

  get watches(): Watch[] {
    return [...this.#watches.values()].filter((watch) => watch !== 'beginning');
  }

  revoke(): void {
    this.#cancelAll();
    this.#changes = '';
    this.#close(CLOSE_POLICY, 'the password or a permission of this connection has been revoked');
  }

  #close(code: number, reason: string): void {
    this.#webSocket.close(code, reason);
    const disconnectTimer = setTimeout(() => this.#webSocket.terminate(), CLOSE_TIMEOUT_MS);
    this.#webSocket.once('close', () => clearTimeout(disconnectTimer));
  }

  // --- Messages from the client -----------------------------------------------------------------

  #take(data: Buffer, isBinary: boolean): void {
    // The client may keep sending after the close frame.
    if (this.#webSocket.readyState !== this.#webSocket.OPEN) return;
    const text = isBinary ? '' : data.toString('utf8');
    try {
      if (isBinary) throw new InvalidInput('the message', 'binary', 'must be text');
      this.#handle(parseClientMessage(text));
    } catch (error) {
      if (!(error instanceof InvalidInput)) throw error;
      this.#refuse(watchNumberIn(text), { code: 'invalid-input', detail: error.message });
    }
    this.#messages += 1;
    this.#endTurn();
    // A client that does not read its responses gets no further requests served.
    if (!this.isReady || this.#messages >= MESSAGES_PER_TURN_MAX) this.#webSocket.pause();
  }

  /** Schedules the end-of-turn work, so that several progress requests in one turn are answered once. */
  #endTurn(): void {
    if (this.#isTurnPending) return;
    this.#isTurnPending = true;
    setImmediate(() => {
      this.#isTurnPending = false;
      this.#messages = 0;
      if (this.#wantsBookmarks) this.#sendBookmarks();
      this.#wantsBookmarks = false;
      if (this.isReady && this.#webSocket.isPaused) this.#webSocket.resume();
    });
  }

  #handle(message: ClientMessage): void {
    switch (message.type) {
      case 'create':
        this.#create(message);
        return;
      case 'cancel':
        this.#cancel(message.watch);
        return;
      case 'progress':
        this.#wantsBookmarks = true;
    }
  }

  #create(message: CreateMessage): void {
    const { watch: tag, database, key, isPrefix, from, previous, shard, slots } = message;
    if (this.#watches.has(tag)) {
      throw new InvalidInput('watch', tag, 'must be unique among the watches of this connection');
    }
    if (this.#watches.size >= WATCHES_PER_CONNECTION_MAX) {
      const limit = `a connection has at most ${WATCHES_PER_CONNECTION_MAX} watches`;
      this.#refuse(tag, tooMany(limit, from ?? this.#options.hub.revision + 1));
      return;
    }
    this.#watches.set(tag, 'beginning');
    this.#options.begin({ database, key, isPrefix, from, previous, tag, shard, slots }, this, (outcome) => {
      if (outcome instanceof Watch) {
        if (this.#watches.get(tag) !== 'beginning') {
          // The watch was cancelled in the meantime, or the client has disconnected.
          this.#options.hub.cancel(outcome);
          return;
        }
        this.#watches.set(tag, outcome);
        this.#sendMessage({
          type: 'created',
          watch: tag,
          from: outcome.from,
          revision: this.#options.hub.revision,
        });
      } else if (this.#watches.delete(tag)) this.#refuse(tag, outcome);
    });
  }

  #cancel(tag: number): void {
    const watch = this.#watches.get(tag);
    if (watch === undefined) {
      throw new InvalidInput('watch', tag, 'must identify an open watch of this connection');
    }
    this.#watches.delete(tag);
    if (watch !== 'beginning') this.#options.hub.cancel(watch);
    this.#sendMessage({ type: 'cancelled', watch: tag });
  }

  // --- Messages to the client -------------------------------------------------------------------

  #refuse(watch: number | undefined, refusal: Refusal | WatchEnd): void {
    this.#sendMessage({ type: 'refused', ...(watch === undefined ? {} : { watch }), ...refusal });
  }

  /** Sends one bookmark for each group of watches at the same revision. Typically there is only one group. */
  #sendBookmarks(): void {
    const byRevision = new Map<number, number[]>();
    for (const watch of this.#watches.values()) {
      const through = watch === 'beginning' ? undefined : this.#options.hub.sentThrough(watch);
      if (watch === 'beginning' || through === undefined) continue;
      const level = byRevision.get(through);
      if (level === undefined) byRevision.set(through, [watch.tag]);
      else level.push(watch.tag);
    }
    for (const [revision, watches] of byRevision) this.#sendMessage({ type: 'bookmark', revision, watches });
  }

  /** Sends a message after the changes that are already buffered. */
  #sendMessage(message: Readonly<Record<string, unknown>>): void {
    this.write();
    this.#send(JSON.stringify(message));
  }

  #send(text: string): void {
    if (this.#webSocket.readyState !== this.#webSocket.OPEN) return;
    this.#webSocket.send(text);
    this.#note(this.#socket.writableNeedDrain ? this.#webSocket.bufferedAmount : 0);
  }

  #note(unsentBytes: number): void {
    if (unsentBytes === this.#notedBytes) return;
    this.#notedBytes = unsentBytes;
    this.#options.connections.note(this, unsentBytes);
  }

  #onHeartbeat(): void {
    if (this.#unanswered >= STALLED_HEARTBEATS_MAX) {
      this.#webSocket.terminate();
      return;
    }
    this.#unanswered += 1;
    this.#webSocket.ping();
    if (this.isReady) this.#sendBookmarks();
  }

  #onClosed(): void {
    clearInterval(this.#heartbeat);
    this.#options.connections.remove(this);
    this.#cancelAll();
  }

  #cancelAll(): void {
    for (const watch of this.#watches.values()) if (watch !== 'beginning') this.#options.hub.cancel(watch);
    this.#watches.clear();
  }
}
