/** The keys that a connection watches, each with its revision when it was first watched. */
import { qualifiedKey } from '../../../../kv/keyspace/qualified-key.ts';
import type { Watch } from '../../../../kv/wrappers/multi-exec.ts';

/** The revision of an absent key is 0. Both revisions are unknown until the replica has reported them. */
export type KeyWatch = [key: string, database: number, revision: number, storeRevision: number];

export const UNKNOWN_REVISION = -1;
/** The memory of a watched key beyond its name. */
const WATCH_BYTES = 64;
/** Every change of `saved` is sent to the gateway as a whole, so its size is limited. */
const SAVED_BYTES_MAX = 128 * 1024;
const NONE: readonly KeyWatch[] = [];

export function fitsSavedState(watches: readonly KeyWatch[]): boolean {
  return watches.reduce((sum, [key]) => sum + WATCH_BYTES + key.length, 0) <= SAVED_BYTES_MAX;
}

export class WatchedKeys {
  /** The revisions did not survive a move of the connection, so `EXEC` must act as if a key had changed. */
  areLost = false;
  /**
   * What another replica needs to continue the watches, or undefined if they are too many. It is replaced as
   * soon as a `WATCH` is dispatched, and has all revisions by the time that this `WATCH` is answered.
   */
  saved: readonly KeyWatch[] | undefined = NONE;
  /** The size of the `WATCH` commands on the wire. */
  requestBytes = 0;
  readonly #byKey = new Map<string, KeyWatch>();

  get size(): number {
    return this.#byKey.size;
  }

  get memoryBytes(): number {
    return this.requestBytes + this.size * WATCH_BYTES;
  }

  keys(): Iterable<string> {
    return this.#byKey.values().map(([key]) => key);
  }

  /** Returns the function that takes the store's revision, followed by one revision for each key. */
  begin(database: number, keys: readonly string[], bytes: number): (revisions: readonly number[]) => void {
    const watches = keys.map((key): KeyWatch => [key, database, UNKNOWN_REVISION, UNKNOWN_REVISION]);
    const saved = this.saved?.concat(
      watches.filter(([key]) => !this.#byKey.has(qualifiedKey(database, key))),
    );
    this.saved = saved !== undefined && fitsSavedState(saved) ? saved : undefined;
    return (revisions) => {
      this.requestBytes += bytes;
      for (const [index, watch] of watches.entries()) {
        watch[2] = revisions[index + 1] as number;
        watch[3] = revisions[0] as number;
        this.#add(watch);
      }
    };
  }

  /** The client relies on everything that it has read since it first watched a key. */
  #add(watch: KeyWatch): void {
    const name = qualifiedKey(watch[1], watch[0]);
    if (!this.#byKey.has(name)) this.#byKey.set(name, watch);
  }

  /**
   * Continues the watches of a connection that has moved here. If `isValidHere` rejects one of them, they are
   * lost for this replica, but stay saved.
   */
  restore(saved: readonly KeyWatch[] | undefined, isValidHere: (watch: KeyWatch) => boolean): void {
    this.clear();
    this.saved = saved;
    this.areLost = saved?.every((watch) => watch[2] !== UNKNOWN_REVISION && isValidHere(watch)) !== true;
    if (saved === undefined || this.areLost) return;
    for (const watch of saved) {
      this.#add(watch);
      this.requestBytes += watch[0].length;
    }
  }

  clear(): void {
    this.#byKey.clear();
    this.areLost = false;
    this.saved = NONE;
    this.requestBytes = 0;
  }

  /** An absent key counts as watched from `storeRevision` on, unless it has its own `absentAt`. */
  forExec(): { readonly watches: Watch[]; readonly storeRevision: number } {
    let storeRevision = Number.MAX_SAFE_INTEGER;
    for (const [, , revision, watchedAt] of this.#byKey.values())
      if (revision === 0) storeRevision = Math.min(storeRevision, watchedAt);
    const watches = Array.from(this.#byKey.values(), ([key, database, revision, absentAt]) =>
      revision === 0 && absentAt > storeRevision
        ? { key, revision, database, absentAt }
        : { key, revision, database },
    );
    return { watches, storeRevision };
  }
}
