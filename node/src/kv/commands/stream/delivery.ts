/** What `XREADGROUP`, `XCLAIM` and `XAUTOCLAIM` need to deliver entries to a consumer. */
import { addIntegers, type Integer } from '../../../../lib/redis/integer.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import type { Consumer, PendingEntry, StreamGroup } from '../../collections/stream/stream-group.ts';
import { Stream, type StreamEntry } from '../../collections/stream/stream.ts';
import { refuse } from '../../declaration/argument-reader.ts';
import { quotable } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { COPIED_BYTES, REPLY_BYTES_MAX } from '../../limits.ts';
import { freeBytes, HEAP_BYTES } from '../../work/budgets.ts';

export interface OpenGroup {
  readonly stream: Stream;
  readonly group: StreamGroup;
}

/** Refuses the command if there is no such group. `suffix` is appended to the error. */
export function openGroup(keyspace: Keyspace, key: string, name: string, suffix = ''): OpenGroup {
  const stream = new Stream(keyspace, key);
  const group = stream.group(name);
  if (group !== undefined) return { stream, group };
  return refuse(
    new ErrorReply(`NOGROUP No such key '${quotable(key)}' or consumer group '${quotable(name)}'${suffix}`),
  );
}

/** Creates the consumer if this is its first request. */
export function consumerNamed({ stream, group }: OpenGroup, name: string, nowMs: number): Consumer {
  const existing = group.consumer(name);
  if (existing !== undefined) return existing;
  stream.notify('xgroup-createconsumer');
  return group.createConsumer(name, nowMs);
}

/**
 * Marks the consumer as seen, and saves the stream. `isActive` means that the consumer received entries to
 * acknowledge.
 */
export function endDelivery(
  { stream, group }: OpenGroup,
  consumer: Consumer,
  nowMs: number,
  isActive: boolean,
): void {
  group.updateConsumer({ ...consumer, seenMs: nowMs, activeMs: isActive ? nowMs : consumer.activeMs });
  stream.save();
}

export function oneMoreDelivery({ deliveries }: Pick<PendingEntry, 'deliveries'>): Integer {
  return addIntegers(deliveries, 1) ?? deliveries;
}

/** A read's clock may be slightly behind the log's time. */
export function idleMs(sinceMs: number, nowMs: number): number {
  return Math.max(0, nowMs - sinceMs);
}

/** The bytes that a field or a value takes in a reply in addition to its content. */
const FIELD_BYTES = 16;

/** The entries may take half of the free memory. `DeliveryBudget` leaves the other half to their fields. */
export function deliveredEntriesMax(keyspace: Keyspace): number {
  return Math.max(1, Math.floor(freeBytes(keyspace) / 2 / HEAP_BYTES.record));
}

/** Everything that is delivered must fit into the reply. The other half is for the last entry. */
export function deliveredBytesMax(keyspace: Keyspace): number {
  return Math.max(1, Math.min(REPLY_BYTES_MAX / 2, freeBytes(keyspace) / 2));
}

/**
 * Limits what one command delivers. At the limit, the command returns the entries so far, and the next
 * command gets the rest.
 */
export class DeliveryBudget {
  readonly #keyspace: Keyspace;
  #entries: number;
  #bytes: number;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
    this.#entries = keyspace.rules.deliveredEntriesMax(keyspace);
    this.#bytes = keyspace.rules.deliveredBytesMax(keyspace);
  }

  get entriesLeft(): number {
    return this.#bytes > 0 ? this.#entries : 0;
  }

  /** `entry` is omitted if the reply contains only its ID. */
  spend(entry?: StreamEntry): void {
    const bytes = entry?.fields.reduce((sum, text) => sum + text.length + FIELD_BYTES, 0) ?? 0;
    this.#entries -= 1;
    this.#bytes -= bytes;
    this.#keyspace.chargeWork(2 + bytes / COPIED_BYTES);
  }
}
