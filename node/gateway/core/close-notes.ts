/**
 * The notes of closed connections for one shard, from which it learns which popped elements have reached no
 * client. They are repeated until a replica reports that they have taken effect.
 */
import type { CloseNote } from '../../lib/gateway-protocol/frames.ts';
import { NOTES_MAX } from '../../lib/gateway-protocol/limits.ts';
import { NOTES_REPEAT_MS } from './limits.ts';
import type { Link } from './link.ts';

export class CloseNotes {
  readonly #notes = new Map<number, CloseNote>();
  /** The connections that have closed while a replica may have had an unanswered request of theirs. */
  readonly #interrupted = new Set<number>();
  #sendAtMs = 0;

  get isEmpty(): boolean {
    return this.#notes.size === 0;
  }

  /** Whether an element may be waiting for one of the notes. */
  get mayReturnElements(): boolean {
    return this.#interrupted.size > 0;
  }

  /** A renewal must list them as open, because all replies of any other connection count as written. */
  get connections(): Iterable<number> {
    return this.#notes.keys();
  }

  add(note: CloseNote, isInterrupted: boolean): void {
    this.#notes.set(note.connection, note);
    if (isInterrupted) this.#interrupted.add(note.connection);
  }

  /** Called when a replica has applied the notes on these connections. */
  remove(connections: Iterable<number>): void {
    for (const connection of connections) {
      this.#notes.delete(connection);
      this.#interrupted.delete(connection);
    }
    this.sendSoon();
  }

  sendSoon(): void {
    this.#sendAtMs = 0;
  }

  sendIfDue(link: Link, nowMs: number): void {
    if (this.isEmpty || nowMs < this.#sendAtMs) return;
    this.#sendAtMs = nowMs + NOTES_REPEAT_MS;
    this.send(link);
  }

  send(link: Link): void {
    if (!this.isEmpty) link.socket.frames.notes(this.#notes.values().take(NOTES_MAX).toArray());
  }
}
