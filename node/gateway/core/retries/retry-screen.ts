/**
 * Examines the input of a connection before it is sent. A write that equals an abandoned one waits until that
 * is decided. It then runs if the abandoned write has not, and is otherwise replaced by a refusal.
 */
import { refusedRetry } from '../../../lib/gateway-protocol/refused-retry.ts';
import { SUSPECT_TICKS } from '../limits.ts';
import type { RequestHead } from '../sharding/request-scanner.ts';
import type { AbandonedWrites } from './abandoned-writes.ts';
import { type Piece, type Write, WriteFinder } from './write-finder.ts';

export interface ScreenedConnection {
  readonly hasUnanswered: boolean;
  /** The user and the database after the answered requests. Undefined if the client gets no replies. */
  readonly caller: string | undefined;
  noteRefusedRetry(): void;
}

export class RetryScreen {
  readonly #connection: ScreenedConnection;
  readonly #abandoned: AbandonedWrites;
  readonly #finder: WriteFinder;
  /** The first piece that has not passed. */
  #waiting: Piece | undefined;
  /** Whether every write waits at first, because the end of its first attempt may not have been read yet. */
  readonly #suspectsAll: boolean;
  #waitedTicks = 0;
  /** The last request, if it was refused. Its further parts are dropped. */
  #refused: RequestHead | undefined;

  constructor(
    connection: ScreenedConnection,
    abandoned: AbandonedWrites,
    host: string,
    suspectsAll: boolean,
  ) {
    this.#connection = connection;
    this.#abandoned = abandoned;
    this.#finder = new WriteFinder(host, 0);
    this.#suspectsAll = suspectsAll;
  }

  get heldBytes(): number {
    return (this.#waiting?.bytes.length ?? 0) + this.#finder.heldBytes;
  }

  get isWaiting(): boolean {
    return this.#waiting !== undefined;
  }

  /** Whether the waiting write equals an abandoned one, and may have waited long before it was read. */
  get holdsOldRetry(): boolean {
    return this.#suspectsAll && this.#abandoned.hasDigest(this.#waiting?.write?.digest ?? '');
  }

  /** Whether all further input could bypass the screen. */
  get isClear(): boolean {
    return this.heldBytes === 0 && this.#refused?.isComplete !== false;
  }

  /** These three return the input that has passed. */
  add(bytes: string): string {
    this.#finder.add(bytes);
    return this.isWaiting ? '' : this.#pass(false);
  }

  tick(): string {
    if (!this.isWaiting) return '';
    this.#waitedTicks += 1;
    return this.#pass(false);
  }

  /** Lets everything pass, because the client does not wait for replies, as it would in a retry. */
  open(): string {
    return this.#pass(true) + this.#finder.takeRest();
  }

  #pass(isOpen: boolean): string {
    const passed: string[] = [];
    let piece = this.#waiting ?? this.#finder.next();
    for (; piece !== undefined; piece = this.#finder.next()) {
      const { bytes, head, write } = piece;
      const verdict = write === undefined || isOpen ? 'run' : this.#judge(write, passed.length > 0);
      if (verdict === 'wait') break;
      if (head !== undefined) this.#refused = verdict === 'refuse' ? head : undefined;
      if (this.#refused === undefined) passed.push(bytes);
      else if (write !== undefined) passed.push(refusedRetry(write.digest, write.kind === 'transaction'));
    }
    this.#waiting = piece;
    return passed.join('');
  }

  #judge({ digest, kind }: Write, followsOthers: boolean): 'run' | 'wait' | 'refuse' {
    const connection = this.#connection;
    if (kind === 'refusal') return 'run';
    const isKnown = this.#abandoned.hasDigest(digest);
    // A client that sends and leaves shows that within this time.
    if ((isKnown || this.#suspectsAll) && this.#waitedTicks < SUSPECT_TICKS) return 'wait';
    if (!isKnown) return 'run';
    if (this.#finder.hasChangedCaller && (followsOthers || connection.hasUnanswered)) return 'wait';
    this.#finder.hasChangedCaller = false;
    const { caller } = connection;
    const earlier = caller === undefined ? undefined : this.#abandoned.find(digest, caller);
    if (earlier === undefined) return 'run';
    if (!earlier.isDecided) return 'wait';
    this.#abandoned.remove(earlier);
    connection.noteRefusedRetry();
    return 'refuse';
  }
}
