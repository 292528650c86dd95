/** Divides a command such as `MGET` or `DEL` by hash slot, and makes one reply from those of its parts. */
import type { Division } from '../../../../lib/gateway-protocol/command-route.ts';
import { endOfLine, endOfValue, numberAt } from '../reply-scanner.ts';
import { CommandKeys, wordsPerKey } from './command-keys.ts';
import { LaneRequest, Part } from './lane-request.ts';

const CACHING_YES = '*3\r\n$6\r\nCLIENT\r\n$7\r\nCACHING\r\n$3\r\nYES\r\n';
const TOO_LARGE =
  "-OOM the reply does not fit in the buffers of the gateway: ask for fewer keys at a time, or raise the gateway's memory limit\r\n";

/** The memory of a value in the list of values, without its text. */
const VALUE_OVERHEAD_BYTES = 40;

/** The modes of the connection that apply to the whole command. */
export interface CommandModes {
  /** After `CLIENT REPLY OFF` or `SKIP`. */
  readonly isSilent: boolean;
  /** After `CLIENT CACHING YES`, which each part must repeat. */
  readonly isCached: boolean;
}

interface SlotKeys {
  /** The places of the keys in the command. */
  readonly indexes: number[];
  /** The reply so far. */
  reply: string;
}

export class DividedCommand extends LaneRequest {
  readonly #division: Division;
  readonly #isSilent: boolean;
  readonly #unanswered = new Map<Part, SlotKeys>();
  #values: string[] = [];
  #sum = 0;
  #failure: string | undefined;
  #mayHaveWritten = false;

  constructor(text: string, division: Division, { isSilent, isCached }: CommandModes) {
    super();
    this.#division = division;
    this.#isSilent = isSilent;
    const keys = new CommandKeys(text, division);
    const bySlot = new Map<number, { indexes: number[]; words: string[] }>();
    let count = 0;
    for (; keys.next(); count += 1) {
      const group = bySlot.get(keys.slot) ?? { indexes: [], words: [] };
      if (group.words.length === 0) bySlot.set(keys.slot, group);
      group.words.push(keys.words);
      if (division === 'values') group.indexes.push(count);
    }
    if (division === 'values') this.#values = Array.from<string>({ length: count });
    for (const [slot, { indexes, words }] of bySlot) {
      const header = `${isCached ? CACHING_YES : ''}*${1 + words.length * wordsPerKey(division)}\r\n`;
      const part = new Part(this, slot, [header, keys.name, ...words].join(''), isCached ? 2 : 1);
      this.#unanswered.set(part, { indexes, reply: '' });
    }
  }

  get unansweredParts(): Iterable<Part> {
    return this.#unanswered.keys();
  }

  get isAnswered(): boolean {
    return this.#unanswered.size === 0;
  }

  receive(part: Part, piece: string, isLast: boolean, mayKeep: (bytes: number) => boolean): void {
    const keys = this.#unanswered.get(part) as SlotKeys;
    if (isLast) this.#unanswered.delete(part);
    if (this.#division === 'values') {
      if (this.#failure !== undefined) return;
      this.replyBytes += piece.length + (isLast ? VALUE_OVERHEAD_BYTES * keys.indexes.length : 0);
      if (!mayKeep(this.replyBytes)) return this.#fail(TOO_LARGE);
    }
    keys.reply += piece;
    if (isLast) this.#addReply(keys);
  }

  takeReply(): readonly string[] {
    if (!this.isAnswered) return [];
    const reply = this.#isSilent ? [] : this.#merged();
    this.#values = [];
    this.replyBytes = 0;
    return reply;
  }

  #addReply({ indexes, reply }: SlotKeys): void {
    if (reply.startsWith('-')) {
      this.#mayHaveWritten ||= reply.startsWith('-UNKNOWNOUTCOME');
      return this.#fail(reply);
    }
    if (reply.startsWith(':')) this.#sum += numberAt(reply, 0);
    this.#mayHaveWritten ||= this.#division === 'pairs' || (this.#division === 'removal' && this.#sum > 0);
    let start = endOfLine(reply, 0);
    for (const index of indexes) this.#values[index] = reply.slice(start, (start = endOfValue(reply, start)));
  }

  #fail(error: string): void {
    this.#failure ??= error;
    if (this.#values.length === 0) return;
    this.#values = [];
    this.replyBytes = 0;
    for (const keys of this.#unanswered.values()) keys.reply = '';
  }

  #merged(): readonly string[] {
    const failure = this.#failure;
    if (failure !== undefined) return [this.#mayHaveWritten ? unknownOutcome(failure) : failure];
    if (this.#division === 'values') return [`*${this.#values.length}\r\n`].concat(this.#values);
    return [this.#division === 'pairs' ? '+OK\r\n' : `:${this.#sum}\r\n`];
  }
}

function unknownOutcome(error: string): string {
  return `-UNKNOWNOUTCOME the command was divided by hash slot, and only some of its keys may have been changed. One part failed with: ${error.slice(1)}`;
}
