/**
 * The cluster's data other than keys: scripts, function libraries, users and settings, each a named text.
 * Only logged commands change them. They take no revision, and FLUSHALL does not delete them. The counts of
 * `subscriber-counts.ts` are stored in the same way.
 */
import { TOPIC_KINDS } from '../keyspace/channel-message.ts';
import type { Digest } from './digest.ts';

/**
 * Snapshots store these names, so they must not change. `SCRIPT LOAD` adds a `script`, and `EVAL` an
 * `evaluated`.
 */
export const DEFINITION_KINDS = [
  'script',
  'library',
  'user',
  'setting',
  'evaluated',
  ...TOPIC_KINDS,
] as const;

export type DefinitionKind = (typeof DEFINITION_KINDS)[number];

export type DefinitionImage = readonly [kind: DefinitionKind, name: string, text: string];

/** The read-only part of `Definitions` that servers may use. */
export type ReadonlyDefinitions = Pick<
  Definitions,
  'get' | 'all' | 'bytesOf' | 'derived' | 'onChange' | 'generation'
>;

/** Derives a value solely from the definitions of one kind. */
export type Derive<Value> = (texts: ReadonlyMap<string, string>) => Value;

/** The approximate overhead of a map entry and the headers of its two strings. */
const ENTRY_BYTES = 96;

/**
 * Settings whose names begin like this are limits that the leader proposes. Clients cannot name them, and
 * they do not count as data.
 */
export const LIMIT_PREFIX = 'limit:';

class Table {
  readonly texts = new Map<string, string>();
  readonly derived = new Map<Derive<unknown>, unknown>();
  bytes = 0;
  listeners = new Set<() => void>();

  notify(): void {
    for (const listener of this.listeners) listener();
  }
}

export class Definitions {
  /** Is replaced whenever a definition changes. See `settingsReader`. */
  generation: object = {};
  readonly #tables: Readonly<Record<DefinitionKind, Table>> = {
    script: new Table(),
    library: new Table(),
    user: new Table(),
    setting: new Table(),
    evaluated: new Table(),
    channel: new Table(),
    pattern: new Table(),
    shard: new Table(),
  };
  readonly #digest: Digest;
  #bytes = 0;
  #isInTransaction = false;
  /** The texts of each kind that the present transaction has changed, as they were before. */
  readonly #before = new Map<DefinitionKind, readonly (readonly [name: string, text: string])[]>();

  constructor(digest: Digest) {
    this.#digest = digest;
  }

  /** The approximate memory of all definitions. It is the same on every replica. */
  get bytes(): number {
    return this.#bytes;
  }

  bytesOf(kind: DefinitionKind): number {
    return this.#tables[kind].bytes;
  }

  /** Whether any user is defined. Every write checks this. */
  get hasUsers(): boolean {
    return this.#tables.user.texts.size > 0;
  }

  get(kind: DefinitionKind, name: string): string | undefined {
    return this.#tables[kind].texts.get(name);
  }

  /** In the order in which the names were added, which is the same on every replica. */
  all(kind: DefinitionKind): ReadonlyMap<string, string> {
    return this.#tables[kind].texts;
  }

  /** The name and the text are latin1, and at most 8 MiB each. Setting the same text again has no effect. */
  set(kind: DefinitionKind, name: string, text: string): void {
    if (this.get(kind, name) === text) return;
    this.#keep(kind);
    this.restore([kind, name, text]);
    this.#digest.mixString(text);
    this.#changed(kind);
  }

  /** Returns false if there is no definition with that name. */
  delete(kind: DefinitionKind, name: string): boolean {
    if (this.get(kind, name) === undefined) return false;
    this.#keep(kind);
    this.#remove(kind, name);
    this.#changed(kind);
    return true;
  }

  clear(kind: DefinitionKind): void {
    if (this.all(kind).size === 0) return;
    this.#keep(kind);
    for (const name of this.all(kind).keys()) this.#remove(kind, name);
    this.#changed(kind);
  }

  /** Until `commit` or `rollBack`, changes can be undone and listeners are not called. */
  beginTransaction(): void {
    this.#isInTransaction = true;
  }

  commit(): void {
    this.#isInTransaction = false;
    if (this.#before.size === 0) return;
    for (const kind of this.#before.keys()) this.#tables[kind].notify();
    this.#before.clear();
  }

  rollBack(): void {
    this.#isInTransaction = false;
    for (const [kind, texts] of this.#before) {
      const table = this.#tables[kind];
      this.#grow(kind, -table.bytes);
      table.texts.clear();
      this.#forgetDerived(kind);
      for (const [name, text] of texts) this.restore([kind, name, text]);
    }
    this.#before.clear();
  }

  /**
   * Returns the result of `derive`, cached until a definition of that kind changes. Pass the same function
   * each time.
   */
  derived<Value>(kind: DefinitionKind, derive: Derive<Value>): Value {
    const { derived, texts } = this.#tables[kind];
    const known = derived.get(derive);
    if (known !== undefined) return known as Value;
    if (!derived.has(derive)) derived.set(derive, derive(texts));
    return derived.get(derive) as Value;
  }

  /**
   * Calls the listener after each change of that kind, and when a snapshot has replaced the store. The
   * listener runs in the middle of a command, so it must not execute another one. Returns a function that
   * removes it.
   */
  onChange(kind: DefinitionKind, listener: () => void): () => void {
    const { listeners } = this.#tables[kind];
    listeners.add(listener);
    return () => listeners.delete(listener);
  }

  /** Takes over the listeners of `previous`, which these definitions from a snapshot replace. */
  replace(previous: Definitions): void {
    for (const kind of DEFINITION_KINDS) {
      this.#tables[kind].listeners = previous.#tables[kind].listeners;
      this.#changed(kind);
    }
  }

  image(): DefinitionImage[] {
    return DEFINITION_KINDS.flatMap((kind) =>
      Array.from(this.all(kind), ([name, text]): DefinitionImage => [kind, name, text]),
    );
  }

  /** Restores one definition. Definitions must be restored in the order of `image`. */
  restore([kind, name, text]: DefinitionImage): void {
    this.#grow(kind, bytesOf(kind, name, text) - bytesOf(kind, name, this.get(kind, name)));
    this.#tables[kind].texts.set(name, text);
    this.#forgetDerived(kind);
  }

  #keep(kind: DefinitionKind): void {
    if (this.#isInTransaction && !this.#before.has(kind)) this.#before.set(kind, [...this.all(kind)]);
  }

  #changed(kind: DefinitionKind): void {
    this.#forgetDerived(kind);
    if (!this.#isInTransaction) this.#tables[kind].notify();
  }

  #forgetDerived(kind: DefinitionKind): void {
    this.#tables[kind].derived.clear();
    this.generation = {};
  }

  #grow(kind: DefinitionKind, bytes: number): void {
    this.#bytes += bytes;
    this.#tables[kind].bytes += bytes;
  }

  #remove(kind: DefinitionKind, name: string): void {
    this.#grow(kind, -bytesOf(kind, name, this.get(kind, name)));
    this.#tables[kind].texts.delete(name);
    this.#digest.mixString(name);
  }
}

/** Like `Definitions.derived`, but without a lookup, for the settings that every write reads. */
export function settingsReader<Value>(derive: Derive<Value>): (definitions: ReadonlyDefinitions) => Value {
  let generation: object | undefined;
  let value: Value;
  return (definitions) => {
    if (definitions.generation !== generation) {
      value = definitions.derived('setting', derive);
      ({ generation } = definitions);
    }
    return value;
  };
}

function bytesOf(kind: DefinitionKind, name: string, text: string | undefined): number {
  if (text === undefined || (kind === 'setting' && name.startsWith(LIMIT_PREFIX))) return 0;
  // Subscriptions count towards the memory of clients, and must not use up the data quota.
  if ((TOPIC_KINDS as readonly string[]).includes(kind)) return 0;
  return ENTRY_BYTES + name.length + text.length;
}
