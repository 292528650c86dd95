/** The entries of the log. Each holds the value of one slot, accepted in a ballot. */
import type { Ballot, Slot } from './ballot.ts';
import type { Configuration } from './configuration.ts';

/**
 * The value of a slot. `commands` is a batch for the state machine, and is opaque to Paxos. A `noop` fills a
 * hole that a new leader has found.
 */
export type Value =
  | { readonly kind: 'noop' }
  | CommandsValue
  | { readonly kind: 'configuration'; readonly configuration: Configuration };

export interface CommandsValue {
  readonly kind: 'commands';
  readonly bytes: Uint8Array;
  /**
   * Spare memory around `bytes`, in which the codec builds the record of this value's first entry without a
   * copy.
   */
  room?: Uint8Array | undefined;
}

export interface Entry {
  readonly slot: Slot;
  /** The ballot in which this replica accepted the value; a re-proposal is a new entry. */
  readonly ballot: Ballot;
  /**
   * The codec replaces the value with an equal one that points into `record`, so that the bytes are held
   * once.
   */
  value: Value;
  /**
   * The entry encoded as a log record. The codec creates it once, and the same bytes go to the leader's log,
   * the network and the follower's log. Paxos never reads it.
   */
  record?: Uint8Array;
}

export const NOOP: Value = { kind: 'noop' };

/** The size of a record without a value, which is also the memory overhead of an entry. */
const NOOP_BYTES = 64;
/** The JSON size of a member: a host name of 253 characters, five ports, an id, and the field names. */
const MEMBER_BYTES_MAX = 512;
/** Fifteen digits and a comma. */
const REMOVED_BYTES_MAX = 16;

/**
 * Returns the size that a value is charged against window and frame limits, roughly the size of its record.
 */
export function valueBytes(value: Value): number {
  if (value.kind === 'commands') return value.bytes.length;
  if (value.kind === 'noop') return NOOP_BYTES;
  const { members, removed } = value.configuration;
  return NOOP_BYTES + members.length * MEMBER_BYTES_MAX + removed.length * REMOVED_BYTES_MAX;
}
