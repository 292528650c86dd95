/**
 * Buffers the changes of a transaction or a script until it commits, so that a listener never sees one that
 * is rolled back.
 */
import type { ValueType } from '../../heap/value-type.ts';
import {
  type ChangeListener,
  type ChangeSink,
  lasting,
  type PutChange,
  type RemovalReason,
  type ReportedValue,
  reportedBytes,
} from './change-listener.ts';

/** A call of `ChangeSink`. The fields that the call does not have are empty. */
interface Change extends Readonly<PutChange> {
  readonly kind: 'put' | RemovalReason | 'cleared' | 'swapped';
  readonly previous: ReportedValue | undefined;
}

/** The memory of a buffered change without its key and values. */
const CHANGE_BYTES = 160;
/** The memory of a key in a set, without its name. */
const KEY_BYTES = 80;

export class DeferredChanges implements ChangeSink {
  readonly #listener: ChangeListener;
  #changes: Change[] = [];
  /**
   * Once the changes exceed the listener's limit, their values are dropped and only their keys remain, by
   * database. If those exceed it too, `undefined` stands for all keys.
   */
  #keys: Map<number, Set<string | undefined>> | undefined;
  #bytes = 0;
  #keysBytes = 0;
  #revision = 0;

  constructor(listener: ChangeListener) {
    this.#listener = listener;
  }

  get isSkipping(): boolean {
    return this.#keys !== undefined;
  }

  put(change: Readonly<PutChange>): void {
    const { key, value, revision, createRevision, version, expiresAtMs, type, database } = change;
    const previous = lasting(change.previous);
    this.#add({
      kind: 'put',
      key,
      value,
      previous,
      revision,
      createRevision,
      version,
      expiresAtMs,
      type,
      database,
    });
  }

  /** The pieces of a long string stay in the heap until the commit, whether they are reported or not. */
  removed(
    key: string,
    previous: ReportedValue,
    revision: number,
    reason: RemovalReason,
    type: ValueType,
    database: number,
  ): void {
    this.#add(withoutValue(reason, key, previous, revision, type, database));
  }

  cleared(revision: number, database: number): void {
    this.#add(withoutValue('cleared', '', '', revision, 'string', database));
  }

  swapped(revision: number, database: number): void {
    this.#add(withoutValue('swapped', '', '', revision, 'string', database));
  }

  deliver(): void {
    const listener = this.#listener;
    const revision = this.#revision;
    this.#keys?.forEach((keys, database) => listener.skipped(revision, [...keys], database));
    for (const change of this.#changes) {
      const { kind, key, previous, type, database } = change;
      if (kind === 'put') listener.put(change);
      else if (kind === 'cleared' || kind === 'swapped') listener[kind](revision, database);
      else listener.removed(key, previous ?? '', revision, kind, type, database);
    }
  }

  /** All changes of a transaction or a script have the same revision. */
  #add(change: Change): void {
    this.#revision = change.revision;
    this.#bytes += CHANGE_BYTES + change.key.length + reportedBytes(change.value, change.previous);
    this.#changes.push(change);
    if (this.#bytes > this.#listener.revisionBytesMax) this.#dropValues();
  }

  #dropValues(): void {
    const keys = (this.#keys ??= new Map<number, Set<string | undefined>>());
    for (const { kind, key, database } of this.#changes.splice(0)) {
      const known = keys.get(database) ?? new Set();
      if (known.has(undefined)) continue;
      if (!known.has(key)) this.#keysBytes += KEY_BYTES + key.length;
      const isAllKeys =
        kind === 'cleared' || kind === 'swapped' || this.#keysBytes > this.#listener.revisionBytesMax;
      keys.set(database, isAllKeys ? new Set([undefined]) : known.add(key));
    }
  }

  /** Frees the memory of all changes so far. The watches of their databases then end. */
  giveWay(): void {
    this.#bytes = this.#keysBytes = Infinity;
    if (this.#changes.length > 0) this.#dropValues();
    for (const database of this.#keys?.keys() ?? []) this.#keys?.set(database, new Set([undefined]));
  }
}

function withoutValue(
  kind: Change['kind'],
  key: string,
  previous: ReportedValue,
  revision: number,
  type: ValueType,
  database: number,
): Change {
  return {
    kind,
    key,
    value: '',
    previous,
    revision,
    createRevision: 0,
    version: 0,
    expiresAtMs: 0,
    type,
    database,
  };
}
