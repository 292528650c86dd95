/** Divides a command such as `MGET` or `DEL` by hash slot, and makes one reply from those of its parts. */
import type { Division } from '../../../../lib/gateway-protocol/command-route.ts';
import { endOfLine, endOfValue, numberAt } from '../reply-scanner.ts';
import { CommandKeys } from './command-keys.ts';
import { LaneRequest, Part } from './lane-request.ts';

const CACHING_YES = '*3\r\n$6\r\nCLIENT\r\n$7\r\nCACHING\r\n$3\r\nYES\r\n';
const TOO_LARGE =
  "-OOM the reply does not fit in the buffers of the gateway: ask for fewer keys at a time, or raise the gateway's memory limit\r\n";

/** The modes of the connection that apply to the whole command. */
export interface CommandModes {
  /** After `CLIENT REPLY OFF` or `SKIP`. */
  readonly isSilent: boolean;
  /** After `CLIENT CACHING YES`, which each part must repeat. */
  readonly isCached: boolean;
}

/** The reply to one part, and how far its values have been read. */
interface PartReply {
  text: string;
  at: number;
}

export class DividedCommand extends LaneRequest {
  readonly parts: Part[] = [];
  readonly #division: Division;
  readonly #isSilent: boolean;
  /** For `MGET`, the hash slot of each key, in whose reply its value is. */
  readonly #slots: Uint16Array | undefined;
  readonly #replies = new Map<number, PartReply>();
  #unanswered: number;
  #sum = 0;
  #failure: string | undefined;
  #mayHaveWritten = false;

  constructor(text: string, division: Division, { isSilent, isCached }: CommandModes) {
    super();
    const keys = new CommandKeys(text, division);
    for (const command of keys.commands())
      this.parts.push(
        new Part(this, command.slot, isCached ? CACHING_YES + command.text : command.text, isCached ? 2 : 1),
      );
    this.#division = division;
    this.#isSilent = isSilent;
    this.#slots = division === 'values' || division === 'valuesAtPath' ? keys.slots : undefined;
    this.#unanswered = this.parts.length;
    this.replyBytes = this.#slots?.byteLength ?? 0;
  }

  get isAnswered(): boolean {
    return this.#unanswered === 0;
  }

  #setsValues(): boolean {
    return this.#division === 'pairs' || this.#division === 'triples';
  }

  receive({ slot }: Part, piece: string, isLast: boolean, mayKeep: (bytes: number) => boolean): void {
    if (isLast) this.#unanswered -= 1;
    if (this.#slots !== undefined) {
      if (this.#failure !== undefined) return;
      this.replyBytes += piece.length;
      if (!mayKeep(this.replyBytes)) return this.#fail(TOO_LARGE);
    }
    const text = (this.#replies.get(slot)?.text ?? '') + piece;
    this.#replies.set(slot, { text, at: 0 });
    if (isLast) this.#review(text);
  }

  takeReply(): Iterable<string> {
    const failure = this.#failure;
    if (this.#isSilent) return [];
    if (failure !== undefined) return [this.#mayHaveWritten ? unknownOutcome(failure) : failure];
    if (this.#slots !== undefined) return this.#values(this.#slots);
    return [this.#setsValues() ? '+OK\r\n' : `:${this.#sum}\r\n`];
  }

  #review(reply: string): void {
    if (reply.startsWith('-')) {
      this.#mayHaveWritten ||= reply.startsWith('-UNKNOWNOUTCOME');
      return this.#fail(reply);
    }
    if (reply.startsWith(':')) this.#sum += numberAt(reply, 0);
    this.#mayHaveWritten ||= this.#setsValues() || (this.#division === 'removal' && this.#sum > 0);
  }

  #fail(error: string): void {
    this.#failure ??= error;
    if (this.#slots === undefined) return;
    this.#replies.clear();
    this.replyBytes = 0;
  }

  *#values(slots: Uint16Array): Generator<string> {
    yield `*${slots.length}\r\n`;
    for (const slot of slots) {
      const reply = this.#replies.get(slot) as PartReply;
      const start = reply.at || endOfLine(reply.text, 0);
      reply.at = endOfValue(reply.text, start);
      yield reply.text.slice(start, reply.at);
    }
    this.#replies.clear();
  }
}

function unknownOutcome(error: string): string {
  return `-UNKNOWNOUTCOME the command was divided by hash slot, and only some of its keys may have been changed. One part failed with: ${error.slice(1)}`;
}
