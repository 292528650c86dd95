/** Routes the changes of keys to the listener that watches need, directly or through a buffer. */
import type { ChangeListener, ChangeSink } from './change-listener.ts';
import { DeferredChanges } from './deferred-changes.ts';

export class ChangeFeed {
  #listener: ChangeListener | undefined;
  #sink: ChangeSink | undefined;
  #deferred: DeferredChanges | undefined;

  /** Receives each change when it is made. It is undefined while nobody listens. */
  get sink(): ChangeSink | undefined {
    return this.#sink;
  }

  /** False if the values of the current change would be dropped, so that they need not be read. */
  get keepsValues(): boolean {
    return this.#sink !== undefined && this.#deferred?.isSkipping !== true;
  }

  /** See `ChangeListener.forgottenThrough`. */
  get forgottenThrough(): number {
    return this.#listener?.forgottenThrough ?? Number.POSITIVE_INFINITY;
  }

  /** See `ChangeListener.beforeFlush`. */
  beforeFlush(database: number): void {
    this.#listener?.beforeFlush(database);
  }

  /** See `ChangeListener.reset`. */
  reset(revision: number): void {
    this.#listener?.reset?.(revision);
  }

  /** See `ChangeListener.advance`. */
  advance(revision: number): void {
    this.#listener?.advance?.(revision);
  }

  /** Replaces the listener, which receives all changes from now on. */
  setListener(listener: ChangeListener): void {
    this.#sink = this.#listener = listener;
  }

  /** Buffers changes until `resume`. The caller delivers or drops the buffer. */
  defer(): DeferredChanges | undefined {
    const deferred = this.#listener === undefined ? undefined : new DeferredChanges(this.#listener);
    this.#sink = this.#deferred = deferred;
    return deferred;
  }

  /** See `DeferredChanges.giveWay`. */
  giveWay(): void {
    this.#deferred?.giveWay();
  }

  resume(): void {
    this.#sink = this.#listener;
    this.#deferred = undefined;
  }
}
