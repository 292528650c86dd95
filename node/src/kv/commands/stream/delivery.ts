/** What the commands have in common that hand entries to a consumer: `XREADGROUP`, `XCLAIM`, `XAUTOCLAIM`. */
import { Stream, type StreamEntry } from '../../collections/stream/stream.ts';
import type { Consumer, PendingEntry, StreamGroup } from '../../collections/stream/stream-group.ts';
import { quotable } from '../../error-replies.ts';
import { addIntegers, type Integer } from '../../../redis/integer.ts';
import { COPIED_BYTES, REPLY_BYTES_MAX, STREAM_ENTRIES_DELIVERED_MAX } from '../../limits.ts';
import { RefusedCommand } from '../../refused-command.ts';
import { ErrorReply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';

export interface OpenGroup {
  readonly stream: Stream;
  readonly group: StreamGroup;
}

/** Ends the command with an error when there is no such group. `where` ends its text. */
export function openGroup(keyspace: Keyspace, key: string, name: string, where = ''): OpenGroup {
  const stream = new Stream(keyspace, key);
  const group = stream.group(name);
  if (group !== undefined) return { stream, group };
  throw new RefusedCommand(
    new ErrorReply(`NOGROUP No such key '${quotable(key)}' or consumer group '${quotable(name)}'${where}`),
  );
}

/** A consumer exists from its first request on. */
export function consumerNamed({ stream, group }: OpenGroup, name: string, nowMs: number): Consumer {
  const present = group.consumer(name);
  if (present !== undefined) return present;
  stream.notify('xgroup-createconsumer');
  return group.createConsumer(name, nowMs);
}

/** Notes that the consumer was seen, and saves the stream. `isActive`: it got entries to acknowledge. */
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

/** What one command may still deliver. When it is used up the command answers with what it has, and the next one gets the rest. */
export class DeliveryBudget {
  readonly #keyspace: Keyspace;
  #entries = STREAM_ENTRIES_DELIVERED_MAX;
  /** The other half is for the entry that exceeds it: what is delivered must fit into the reply. */
  #bytes = REPLY_BYTES_MAX / 2;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  get entriesLeft(): number {
    return this.#bytes > 0 ? this.#entries : 0;
  }

  /** Without an entry for one whose id alone is in the reply. */
  spend(entry?: StreamEntry): void {
    const bytes = entry?.fields.reduce((sum, text) => sum + text.length + FIELD_BYTES, 0) ?? 0;
    this.#entries -= 1;
    this.#bytes -= bytes;
    this.#keyspace.chargeWork(2 + bytes / COPIED_BYTES);
  }
}

/** What a field or a value takes in a reply besides its bytes. */
const FIELD_BYTES = 16;
