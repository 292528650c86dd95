/** Decides which requests of a connection run in lanes. All others go to one shard at a time. */
import { type Division, setsValues } from '../../../../lib/gateway-protocol/command-route.ts';
import { BLOCKING_COMMANDS, DIVIDED_COMMANDS } from '../../../../lib/gateway-protocol/route-table.ts';
import { WHOLE_REQUEST_BYTES_MAX } from '../../limits.ts';
import { hasSeveralSlotsAmong, type NamedRequest } from '../request-keys.ts';
import type { RequestHead } from '../request-scanner.ts';
import type { RoutingParts } from '../routed-connection.ts';
import { CommandKeys, keyCountOf, trailingWords, wordsPerKey } from './command-keys.ts';

/** These name a key or a channel, but change the state of their connection. */
const STATEFUL: ReadonlySet<string> = new Set(['ssubscribe', 'sunsubscribe', 'watch']);

/** A divided command is held twice for a moment, and must fit in the third of the buffers that a turn has. */
const DIVIDED_SHARE_MAX = 1 / 3;

/** The memory that it takes to sort a key by its hash slot. */
const WORD_BYTES = 10;

/** An `incomplete` request is judged again when the rest of it has arrived. */
export type LaneUse = Division | 'whole' | 'incomplete' | undefined;

/** Whether the request could run beside those for other hash slots, if the order were `slot`. */
export function isConcurrent({ name, key, isWrapped }: NamedRequest): boolean {
  return key !== undefined && !isWrapped && !BLOCKING_COMMANDS.has(name) && !STATEFUL.has(name);
}

export class LaneAdmission {
  readonly #parts: RoutingParts;
  /** The last long command whose keys were read. It may be judged many times while it waits. */
  #examined: { readonly head: RequestHead; readonly isDivisible: boolean } | undefined;

  constructor(parts: RoutingParts) {
    this.#parts = parts;
  }

  /** The request must be outside of a transaction, and its connection must be able to change shards. */
  useOf(head: RequestHead, request: NamedRequest): LaneUse {
    const { connection, buffers, shards, budget } = this.#parts;
    const known = shards.dividesCommands ? DIVIDED_COMMANDS.get(request.name) : undefined;
    const division = shards.keepsAtomicity && setsValues(known) ? undefined : known;
    if ((division === undefined && !shards.ordersBySlot) || !isConcurrent(request)) return undefined;
    const { database = 0, replyMode = 'on', isCachingException = false } = connection.upstream.state.fields;
    const bytes = head.end - head.start + WORD_BYTES * head.wordCount;
    if (database !== 0 || bytes > DIVIDED_SHARE_MAX * budget.limitBytes) return undefined;
    const mayBeDivided = division !== undefined && hasSeveralKeys(head, division);
    const mayBeWhole =
      shards.ordersBySlot &&
      connection.drainMs === undefined &&
      replyMode === 'on' &&
      !isCachingException &&
      bytes <= WHOLE_REQUEST_BYTES_MAX;
    if (!head.isComplete) {
      // Only a request that is being sent can be dropped from memory.
      const mayWait = !connection.hasInputEnded && budget.mayKeep(buffers.input.end - head.start);
      return (mayBeDivided || mayBeWhole) && mayWait ? 'incomplete' : undefined;
    }
    if (mayBeDivided && this.#isDivisible(head, division, DIVIDED_SHARE_MAX * budget.limitBytes - bytes))
      return division;
    return mayBeWhole ? 'whole' : undefined;
  }

  /** Whether the keys have several hash slots, and the words that the parts repeat fit into `roomBytes`. */
  #isDivisible(head: RequestHead, division: Division, roomBytes: number): boolean {
    if (trailingWords(division) === 0) {
      const step = wordsPerKey(division);
      if (hasSeveralSlotsAmong(head.words.filter((_word, at) => at > 0 && (at - 1) % step === 0)))
        return true;
      if (head.words.length === head.wordCount) return false;
    }
    if (this.#examined?.head !== head) {
      const text = this.#parts.buffers.input.between(head.start, head.end);
      const keys = new CommandKeys(text, division);
      this.#examined = { head, isDivisible: keys.haveSeveralSlots && keys.repeatedBytes <= roomBytes };
    }
    return this.#examined.isDivisible;
  }
}

/** A command with a wrong number of arguments stays whole, so that a replica refuses all of it. */
function hasSeveralKeys({ wordCount }: RequestHead, division: Division): boolean {
  const keys = keyCountOf(wordCount, division);
  return keys > 1 && Number.isInteger(keys);
}
