/**
 * Buffers the changes of a transaction or a script until it commits, so that a listener never sees one that
 * is rolled back.
 */
import { type ChangeListener, type ChangeSink, reportedBytes } from './change-listener.ts';

type Put = Parameters<ChangeListener['put']>;
type Removal = Parameters<ChangeListener['removed']>;
type Change = Put | Removal | readonly [key: undefined, kind: 'cleared' | 'swapped', database: number];

/** The length distinguishes a `Put` from a `Removal`. */
const PUT_LENGTH: Put['length'] = 9;

/** The memory of a buffered change without its key and values. */
const CHANGE_BYTES = 160;

export class DeferredChanges implements ChangeSink {
  readonly #listener: ChangeListener;
  #changes: Change[] = [];
  /**
   * Once the changes exceed the listener's limit, their values are dropped and only their keys remain, by
   * database.
   */
  #keys: Map<number, Set<string | undefined>> | undefined;
  #bytes = 0;
  #revision = 0;

  constructor(listener: ChangeListener) {
    this.#listener = listener;
  }

  get isSkipping(): boolean {
    return this.#keys !== undefined;
  }

  put(...change: Put): void {
    const [key, value, previous, revision] = change;
    this.#add(change, revision, key.length + reportedBytes(value, previous));
  }

  removed(...change: Removal): void {
    const [key, previous, revision] = change;
    // The pieces of a long string stay in the heap until the commit, whether they are reported or not.
    this.#add(change, revision, key.length + reportedBytes('', previous));
  }

  cleared(revision: number, database: number): void {
    this.#add([undefined, 'cleared', database], revision, 0);
  }

  swapped(revision: number, database: number): void {
    this.#add([undefined, 'swapped', database], revision, 0);
  }

  deliver(): void {
    const listener = this.#listener;
    for (const [database, keys] of this.#keys ?? []) listener.skipped(this.#revision, [...keys], database);
    for (const change of this.#changes) {
      if (change[0] === undefined) listener[change[1]](this.#revision, change[2]);
      else if (change.length === PUT_LENGTH) listener.put(...change);
      else listener.removed(...change);
    }
  }

  #add(change: Change, revision: number, bytes: number): void {
    this.#revision = revision;
    this.#bytes += CHANGE_BYTES + bytes;
    this.#changes.push(change);
    if (this.#bytes <= this.#listener.revisionBytesMax) return;
    this.#keys ??= new Map();
    const keys = this.#keys;
    for (const dropped of this.#changes.splice(0)) {
      const database = dropped.at(-1) as number;
      keys.set(database, (keys.get(database) ?? new Set()).add(dropped[0]));
    }
  }
}
