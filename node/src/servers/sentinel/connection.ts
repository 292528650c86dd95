/** One socket of the Sentinel port: it parses requests, and writes replies and events with backpressure. */
import type { Socket } from 'node:net';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { isHttp } from '../resp/commands/command-refusal.ts';
import { CLOSE_TIMEOUT_MS, UNAUTHENTICATED_ARGUMENTS_MAX, UNAUTHENTICATED_MS_MAX } from '../resp/limits.ts';
import type { ClientReply } from '../resp/wire/client-reply.ts';
import { encodePush, encodeReply } from '../resp/wire/encoder.ts';
import { RequestParser } from '../resp/wire/parser.ts';
import {
  FAILOVER_DETECTOR_DELAY_MS,
  REQUEST_BYTES_MAX,
  REQUESTS_PER_TURN,
  UNSENT_BYTES_MAX,
} from './limits.ts';
import type { SentinelEvent } from './named-master.ts';
import type { Session } from './session.ts';

const REQUEST_LIMIT = { max: REQUEST_BYTES_MAX, text: String(REQUEST_BYTES_MAX) };
const TOO_LARGE = new ErrorReply(
  `ERR request is too large: the Sentinel port accepts ${UNAUTHENTICATED_ARGUMENTS_MAX} arguments and ${REQUEST_BYTES_MAX} bytes`,
);

export class SentinelConnection {
  /** The monotonic time at which the client connected. */
  readonly openedMs = performance.now();
  readonly session: Session;
  readonly #socket: Socket;
  readonly #parser = new RequestParser(() => ({ argumentBytes: REQUEST_LIMIT, requestBytes: REQUEST_LIMIT }));
  /** Closes a connection that has not authenticated, or whose client does not finish closing it. */
  #timer: NodeJS.Timeout;
  /** True while the parser holds requests that have not been answered. */
  #isWorking = false;

  constructor(socket: Socket, session: Session) {
    this.#socket = socket;
    this.session = session;
    // No request of this port needs more than the parser's limits for unauthenticated clients.
    this.#parser.unauthenticated = true;
    this.#timer = setTimeout(() => {
      if (!session.isAuthenticated) this.destroy();
    }, UNAUTHENTICATED_MS_MAX);
    socket.on('data', (chunk: Buffer) => {
      if (socket.writableEnded) return;
      this.#parser.feed(chunk);
      this.#work();
    });
    socket.on('end', () => {
      if (!this.#isWorking) this.#end();
    });
    // A reset by the client is routine, and 'close' follows.
    socket.on('error', () => this.destroy());
    socket.on('close', () => clearTimeout(this.#timer));
  }

  /**
   * ioredis closes permanently if its failover detector receives a switch while it is asking for the address,
   * which it does repeatedly once its master has died. With the delay, it finds the new master first and
   * closes this connection. A client whose master hangs is not asking, and still gets the message.
   */
  publish(event: SentinelEvent): void {
    if (!this.session.isFailoverDetector) this.#push(event);
    else setTimeout(() => this.#push(event), FAILOVER_DETECTOR_DELAY_MS).unref();
  }

  destroy(): void {
    this.#socket.destroy();
  }

  #push(event: SentinelEvent): void {
    if (!this.#socket.writable) return;
    for (const push of this.session.subscriptions.pushesFor(event))
      this.#socket.write(encodePush(push, this.session.protocol), 'latin1');
    if (this.#socket.writableLength > UNSENT_BYTES_MAX) this.destroy();
  }

  readonly #work = (): void => {
    const socket = this.#socket;
    this.#isWorking = true;
    for (let count = 0; count < REQUESTS_PER_TURN && !socket.writableNeedDrain; count += 1) {
      if (!socket.writable || !this.#answerNext()) return;
    }
    socket.pause();
    if (socket.writableNeedDrain) socket.once('drain', this.#work);
    else setImmediate(this.#work);
  };

  /** Returns false if there is no complete request, or the connection is closing. */
  #answerNext(): boolean {
    const parser = this.#parser;
    const parsed = parser.next();
    const bytes = parsed === 'more' ? parser.heldBytes : parser.bytes;
    if (parsed === 'error') this.#end(new ErrorReply(`ERR Protocol error: ${parser.error}`));
    else if (parser.excess !== '' || bytes > REQUEST_BYTES_MAX) this.#end(TOO_LARGE);
    else if (parsed === 'request' && isHttp(parser.name)) this.destroy();
    else if (parsed === 'request') {
      this.#send(this.session.execute(parser.name, parser.args));
      if (!this.session.hasQuit) return true;
      this.#end();
    } else if (this.#socket.readableEnded) this.#end();
    else {
      this.#isWorking = false;
      this.#socket.resume();
    }
    return false;
  }

  #send(reply: ClientReply): void {
    this.#socket.write(encodeReply(reply, this.session.protocol), 'latin1');
  }

  /** Further input is read and dropped. Unread input would reset the connection before the last reply. */
  #end(error?: ErrorReply): void {
    if (!this.#socket.writable) return;
    if (error !== undefined) this.#send(error);
    this.#parser.close();
    this.#socket.end().resume();
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.destroy(), CLOSE_TIMEOUT_MS);
  }
}
