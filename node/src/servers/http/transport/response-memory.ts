/**
 * Accounts for the responses that clients have not read yet. A client may request megabytes and read nothing,
 * and ten thousand such clients would exhaust the memory. The HTTP port shares one limit with the Redis ports
 * (see `ReplyMemory`). If responses exceed it nevertheless, requests are refused.
 */
import type { ServerResponse } from 'node:http';
import { SocketProgress } from '../../../../lib/net/transfer-progress.ts';
import type { DisconnectReason, Observer } from '../../../events/replica-events.ts';
import { ClientMemory } from '../../../flow/memory/client-memory.ts';
import { TIMEOUTS } from '../../../flow/memory/limits.ts';
import type { Timeout, Timeouts } from '../../../flow/memory/timeouts.ts';
import type { ReplyHolder, ReplyMemory } from '../../../flow/memory/reply-memory.ts';
import { busy, sendProblem } from './problem.ts';
import { remoteHostOf } from '../../../../lib/addresses.ts';
import { REAL_LOOP } from '../../../flow/event-loop.ts';

/** The limit for a port that does not share its `ClientMemory` with other ports. */
const UNREAD_BYTES_DEFAULT = 256 * 1024 * 1024;

/** A response with no more unsent bytes than this is not tracked. */
const SMALL_BYTES = 4096;

/** A streamed response yields to other clients after this many bytes. */
const TURN_BYTES_MAX = 256 * 1024;

/** Returns the next piece of a body, or undefined after the last. An error ends the connection. */
export type NextPiece = () => string | undefined | { readonly message: string };

export class ResponseMemory {
  readonly timeouts: Timeouts;
  readonly #memory: ReplyMemory;
  readonly #observer: Observer | undefined;
  /** Represents all future responses. It holds no memory, so it is never disconnected. */
  readonly #coming: ReplyHolder = {
    memoryBytes: 0,
    transport: undefined,
    resume: () => this.#resumeWaiting(),
    disconnect: () => undefined,
  };
  /** The writes that wait until there is memory for their responses, in order. */
  readonly #waiting: (() => void)[] = [];

  constructor(observer: Observer | undefined, memory = new ClientMemory(UNREAD_BYTES_DEFAULT, REAL_LOOP)) {
    this.#observer = observer;
    this.#memory = memory.replies;
    this.timeouts = memory.timeouts;
    memory.replies.add(this.#coming);
  }

  /**
   * Returns true if a write may enter the log. Otherwise `resume` is called when it may. While memory is
   * exhausted, a write that returns values would stall the log, so it waits here. Later writes must not
   * overtake it.
   */
  admitsWrite(returnsValues: boolean, resume: () => void): boolean {
    const isFirst = this.#waiting.length === 0;
    if (isFirst && (!returnsValues || this.#memory.admits(this.#coming, { bytes: 0, isInLog: true })))
      return true;
    this.#waiting.push(resume);
    return false;
  }

  #resumeWaiting(): void {
    for (const resume of this.#waiting.splice(0)) resume();
  }

  /** See `ReplySink.lacksRoom`. */
  lacksRoom(isInLog: boolean): boolean {
    return this.#memory.mustWait(this.#coming, isInLog);
  }

  /**
   * Returns true if the request may be handled, and then tracks its unread response. Otherwise refuses it.
   */
  admit(response: ServerResponse): boolean {
    if (this.#memory.isOverLimit) {
      this.#observer?.({ kind: 'refusedForLimit', limit: 'unread-answers' });
      sendProblem(
        response,
        busy('unread responses are using all the memory that this replica reserves for them'),
      );
      return false;
    }
    response.once('prefinish', () => {
      if (response.writableLength > SMALL_BYTES && !response.destroyed) this.#hold(response).awaitReading();
    });
    return true;
  }

  /** Sends the body as fast as the client reads it, and ends the response. Each character is one byte. */
  stream(response: ServerResponse, next: NextPiece): void {
    if (response.destroyed) return;
    const unread = this.#hold(response);
    const send = (): void => {
      if (response.destroyed) return;
      for (let bytes = 0; bytes < TURN_BYTES_MAX;) {
        const piece = next();
        if (typeof piece === 'object') return unread.disconnect('unread-answers', piece.message);
        if (piece === undefined) {
          unread.release();
          return void response.end();
        }
        bytes += piece.length;
        if (response.write(piece, 'latin1')) continue;
        response.once('drain', () => setImmediate(send));
        return unread.awaitReading();
      }
      setImmediate(send);
    };
    unread.resume = () => {
      if (this.#memory.beginStream(unread)) send();
    };
    unread.resume();
  }

  #hold(response: ServerResponse): UnreadResponse {
    return new UnreadResponse(response, this.#memory, this.timeouts, this.#observer);
  }
}

class UnreadResponse implements ReplyHolder {
  memoryBytes = 0;
  resume = (): void => undefined;
  readonly #response: ServerResponse;
  readonly #memory: ReplyMemory;
  readonly #observer: Observer | undefined;
  readonly #timeouts: Timeouts;
  #timeout: Timeout | undefined;

  constructor(
    response: ServerResponse,
    memory: ReplyMemory,
    timeouts: Timeouts,
    observer: Observer | undefined,
  ) {
    this.#timeouts = timeouts;
    this.#response = response;
    this.#memory = memory;
    this.#observer = observer;
    memory.add(this);
    response.once('close', () => this.release());
  }

  get transport(): SocketProgress | undefined {
    const { socket } = this.#response;
    return socket === null ? undefined : new SocketProgress(socket);
  }

  /** Counts what has not been sent, and gives the client time to read it. */
  awaitReading(): void {
    this.#timeout?.stop();
    this.#timeout = this.#timeouts.start(TIMEOUTS.unreadResponse, {
      overdue: ({ rule }) =>
        this.disconnect('unread-answers', `it has not read its response within ${rule.limitMs} ms`),
    });
    const change = this.#response.writableLength - this.memoryBytes;
    this.memoryBytes += change;
    this.#memory.changed(change);
  }

  disconnect(reason: DisconnectReason, why: string): void {
    const text = `closed the connection of HTTP client ${remoteHostOf(this.#response.socket ?? {})}: ${why}`;
    this.#observer?.({ kind: 'notice', name: 'closing-client', text });
    this.#observer?.({ kind: 'clientCut', reason });
    this.release();
    this.#response.destroy();
  }

  release(): void {
    this.#timeout?.stop();
    this.#memory.remove(this);
  }
}
