/** Puts the entries of a stream into a reply, and limits the size of such replies. */
import type { Reply } from '../../../../lib/redis/reply.ts';
import { idText } from '../../collections/stream/stream-id.ts';
import type { Stream, StreamEntry } from '../../collections/stream/stream.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { COPIED_BYTES } from '../../limits.ts';
import { RefusedCommand } from '../../refused-command.ts';
import { HEAP_BYTES, refuseElements } from '../../work/budgets.ts';
import { refuseBuilt } from '../../work/reply-size.ts';

function checkSize(keyspace: Keyspace, replyBytes: number): void {
  const refusal = refuseBuilt(keyspace, replyBytes, 'entries');
  if (refusal !== undefined) throw new RefusedCommand(refusal);
}

export function entryReply({ id, fields }: StreamEntry): Reply {
  return [idText(id), fields];
}

/** Refuses the command if a reply with `count` entries of `bytes` in all would take too much memory. */
export function checkEntries(keyspace: Keyspace, count: number, bytes: number): void {
  const heldBytes = count <= 1 ? 0 : count * HEAP_BYTES.record + bytes;
  const refusal = refuseElements(keyspace, count, heldBytes, keyspace.rules.fixedLimits.streamEntries);
  if (refusal !== undefined) throw new RefusedCommand(refusal);
}

/** Returns `count` entries from a position on, and refuses the command if they are too many or too long. */
export function entriesFrom(keyspace: Keyspace, stream: Stream, position: number, count: number): Reply[] {
  checkEntries(keyspace, count, count === 0 ? 0 : stream.bytesBetween(position, position + count));
  keyspace.chargeWork(count / 4);
  const entries: Reply[] = [];
  if (count === 0) return entries;
  checkSize(keyspace, stream.bytesBetween(position, position + count));
  for (const entry of stream.from(position, 1)) {
    entries.push(entryReply(entry));
    if (entries.length === count) break;
  }
  return entries;
}

/** Counts the groups, consumers and pending entries in a reply, and refuses the command at a limit. */
export class ListingBudget {
  readonly #keyspace: Keyspace;
  #items = 0;
  #bytes = 0;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  /** Accounts for an item by its name, and returns the name. */
  listed(name: string): string {
    this.#items += 1;
    this.#bytes += name.length;
    this.#keyspace.chargeWork(1 + name.length / COPIED_BYTES);
    checkEntries(this.#keyspace, this.#items, this.#bytes);
    checkSize(this.#keyspace, this.#bytes);
    return name;
  }
}
