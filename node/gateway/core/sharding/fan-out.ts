/** One request on its way through all shards, in the order of their hash slots. It merges their replies. */
import { ALL_SLOTS } from '../../../lib/sharding/ownership.ts';
import type { Merge } from '../../../lib/gateway-protocol/command-route.ts';
import { endOfLine, endOfValue, numberAt } from './reply-scanner.ts';

/** For `confirmations`, each shard confirms its own shard channels, and nothing is merged. */
export type FanOutMerge = Merge | 'confirmations';

export class FanOut {
  /** The position before the request. */
  readonly after: number;
  /** The first hash slot that no reply covers yet, or undefined when the fan-out is over. */
  nextSlot: number | undefined = 0;
  heldBytes = 0;
  readonly merge: FanOutMerge;
  readonly #draw: number;
  readonly #replies: string[] = [];

  /** `draw` chooses among the replies if any of them will do. */
  constructor(after: number, merge: FanOutMerge, draw: number) {
    this.after = after;
    this.merge = merge;
    this.#draw = draw;
  }

  /**
   * Takes the output of one shard, which may have pushes around its reply, and returns what the application
   * gets now. An error ends the fan-out. A cluster that is no longer sharded names no `lastSlot`.
   */
  add(output: string, lastSlot = ALL_SLOTS.last): string {
    const { merge } = this;
    let start = 0;
    // In RESP2, confirmations and messages are arrays.
    const pushType = merge === 'confirmations' ? '*' : '>';
    while (output[start] === '>' || output[start] === pushType) start = endOfValue(output, start);
    const end = endOfValue(output, start);
    const reply = output.slice(start, end);
    const isError = reply.startsWith('-');
    this.nextSlot = isError || lastSlot === ALL_SLOTS.last ? undefined : lastSlot + 1;
    if (merge === 'confirmations') return output;
    this.#replies.push(reply);
    this.heldBytes += output.length;
    if (this.nextSlot !== undefined) return output.slice(0, start) + output.slice(end);
    // The reply is empty after `CLIENT REPLY OFF`.
    if (isError || reply === '') return output;
    return output.slice(0, start) + this.#merged(merge, reply) + output.slice(end);
  }

  #merged(merge: Merge, last: string): string {
    const replies = this.#replies;
    switch (merge) {
      case 'last':
        return last;
      case 'sum':
      case 'concatenation': {
        const total = replies.reduce((sum, reply) => sum + numberAt(reply, 0), 0);
        return `${last[0]}${total}\r\n${replies.map((reply) => reply.slice(endOfLine(reply, 0))).join('')}`;
      }
      case 'conjunction':
        // Lists of zeros and ones have their elements at the same offsets.
        return last.replaceAll(':1', (one, at: number) =>
          replies.every((reply) => reply.startsWith(one, at)) ? one : ':0',
        );
      case 'any': {
        const found = replies.filter((reply) => /^\$\d/.test(reply));
        return found[this.#draw % found.length] ?? last;
      }
    }
  }
}
