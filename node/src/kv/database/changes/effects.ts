/**
 * What a command means for clients other than its own. Messages, keyspace notifications and invalidations are
 * derived from these effects, which are not part of the state. They are collected until the outermost command
 * has been answered, so that those of a script or transaction that is rolled back can be dropped.
 */
import type { Reply } from '../../../../lib/redis/reply.ts';
import type { ValueType } from '../../heap/value-type.ts';
import type { ChannelMessage } from '../../keyspace/channel-message.ts';
import type { EffectSink } from '../../keyspace/keyspace.ts';
import type { ClusterState } from '../../state/cluster-state.ts';

export interface KeyChange {
  /** `fieldsExpired` means that a hash was deleted because its last fields have expired. */
  readonly kind: 'created' | 'changed' | 'removed' | 'expired' | 'fieldsExpired' | 'evicted';
  readonly database: number;
  readonly key: string;
  readonly type: ValueType;
}

/** This effect comes after the changes that the command has made. */
export interface ExecutedCommand {
  readonly kind: 'command';
  readonly database: number;
  readonly code: number;
  /** The name as a script has written it. It is undefined outside of scripts. */
  readonly spelling: string | undefined;
  readonly args: readonly string[];
  /** It is null for a read and for a script. */
  readonly reply: Reply;
}

export type Effect =
  | KeyChange
  | ExecutedCommand
  // A database was flushed, or two were swapped.
  | { readonly kind: 'cleared' }
  // The command has more effects than fit into memory. Only its messages follow.
  | { readonly kind: 'overflow' }
  | { readonly kind: 'streamEvent'; readonly name: string; readonly database: number; readonly key: string }
  | { readonly kind: 'hashEvent'; readonly name: string; readonly database: number; readonly key: string }
  | { readonly kind: 'message'; readonly message: ChannelMessage };

/** A `FLUSHALL` or `FLUSHDB` has deleted the keys of this database. */
export interface Flush {
  readonly database: number;
  readonly keys: number;
}

/** The memory of an effect, without the texts that only it keeps. */
const EFFECT_BYTES = 96;
/** The effects of one command may always take this much, so that most need not look up their limit. */
const EFFECTS_BYTES_MIN = 16 * 1024 * 1024;

const GIVING_WAY_BYTES_MIN = 1024 * 1024;

const OVERFLOW: Effect = { kind: 'overflow' };

export class Effects {
  /** It is undefined while the log is replayed at startup, and no effect is kept then. */
  listener: ((effects: readonly Effect[]) => void) | undefined;
  /**
   * Whether commands and changes of keys are recorded. It is set while a client of this replica needs them.
   */
  recordsKeys = false;
  /**
   * The committed flushes of the current command, which its caller removes. Unlike other effects, they are
   * always recorded.
   */
  readonly flushes: Flush[] = [];
  #gathered: Effect[] = [];
  /** The number of effects that belong to a write that has finished and is being replied to. */
  #kept = 0;
  /** The memory of the current command's effects. Messages count against its memory budget instead. */
  #bytes = 0;
  #hasOverflowed = false;
  readonly #bytesMax: () => number;
  readonly #state: Pick<ClusterState, 'shard'>;

  /** Only some replicas record keys, so these effects need a limit that cannot change a command's result. */
  constructor(state: Pick<ClusterState, 'shard'>, bytesMax: () => number) {
    this.#state = state;
    this.#bytesMax = bytesMax;
  }

  /** The effects of the current command so far. */
  get gathered(): readonly Effect[] {
    return this.#gathered;
  }

  /** `textBytes` is the size of the texts that only this effect keeps in memory. */
  add(effect: Effect, textBytes = 0): void {
    if (this.listener === undefined || this.#hasOverflowed) return;
    const { shard } = this.#state;
    // A key that expires here may live on in another shard (invariant ForeignKeysAreHidden).
    if (shard !== undefined && 'key' in effect && shard.mayBeForeign(effect.database, effect.key)) return;
    this.#bytes += EFFECT_BYTES + textBytes;
    this.#hasOverflowed = this.#bytes > EFFECTS_BYTES_MIN && this.#bytes > this.#bytesMax();
    this.#gathered.push(this.#hasOverflowed ? OVERFLOW : effect);
  }

  /** Frees the memory of the current command's effects if they take much, as if they had overflowed. */
  giveWay(): void {
    if (this.#bytes <= GIVING_WAY_BYTES_MIN) return;
    const gathered = this.#gathered;
    for (let index = this.#kept; index < gathered.length; index += 1)
      if (gathered[index]?.kind !== 'message') gathered[index] = OVERFLOW;
    this.#bytes = 0;
    this.#hasOverflowed = true;
  }

  /** Returns the sink for the commands of one database, whose number may change. */
  sinkFor(database: { readonly index: number }): EffectSink {
    const addEvent = (kind: 'streamEvent' | 'hashEvent', name: string, key: string): void => {
      if (this.recordsKeys) this.add({ kind, name, database: database.index, key });
    };
    return {
      addMessage: (message) => {
        if (this.listener !== undefined) this.#gathered.push({ kind: 'message', message });
      },
      addStreamEvent: (name, key) => addEvent('streamEvent', name, key),
      addHashEvent: (name, key) => addEvent('hashEvent', name, key),
    };
  }

  /** Returns a position for `dropFrom`. */
  mark(): number {
    return this.#gathered.length;
  }

  /** Drops the effects since the mark, whose changes have been rolled back. */
  dropFrom(mark: number): void {
    this.#gathered.length = mark;
    this.#restartCount();
  }

  /**
   * Keeps the effects of a finished write until `release`, even if the receiver of its reply reads the store.
   */
  keep(): void {
    this.#kept = this.#gathered.length;
  }

  /** Drops the effects of reads, which nobody releases. */
  dropReads(): void {
    this.dropFrom(this.#kept);
  }

  /** Passes the effects to the listener. It is called once the client of a logged command has its reply. */
  release(): void {
    if (this.#gathered.length === 0) return;
    const effects = this.#gathered;
    this.#gathered = [];
    this.#kept = 0;
    this.#restartCount();
    this.listener?.(effects);
  }

  #restartCount(): void {
    this.#bytes = 0;
    this.#hasOverflowed = false;
  }
}
