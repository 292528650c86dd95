/** Divides a command such as `MGET` or `DEL` by hash slot, and makes one reply from those of its parts. */
import { type Division, setsValues } from '../../../../lib/gateway-protocol/command-route.ts';
import { endOfLine, endOfValue, numberAt } from '../reply-scanner.ts';
import { CommandKeys } from './command-keys.ts';
import { LaneRequest, Part } from './lane-request.ts';
import { type Query, ReadConfirmation } from './read-confirmation.ts';

const CACHING_YES = '*3\r\n$6\r\nCLIENT\r\n$7\r\nCACHING\r\n$3\r\nYES\r\n';
const TOO_LARGE =
  "-OOM the reply does not fit in the buffers of the gateway: ask for fewer keys at a time, or raise the gateway's memory limit\r\n";
const KEEPS_CHANGING =
  '-TRYAGAIN keys in several hash slots kept changing while they were read: give them one hash tag, read them separately, or set cross-slot-commands to divide\r\n';

/** The modes of the connection that apply to the whole command. */
export interface CommandModes {
  /** After `CLIENT REPLY OFF` or `SKIP`. */
  readonly isSilent: boolean;
  /** After `CLIENT CACHING YES`, which each part must repeat. */
  readonly isCached: boolean;
  readonly confirmsReads: boolean;
}

/** The reply to one part, and how far its values have been read. */
interface PartReply {
  text: string;
  at: number;
}

/** It asks for the revision of a hash slot, and adds nothing to the reply. */
class RevisionPart extends Part {
  reply = '';
}

export class DividedCommand extends LaneRequest {
  readonly #division: Division;
  readonly #modes: CommandModes;
  /** For `MGET`, the hash slot of each key, in whose reply its value is. */
  readonly #slots: Uint16Array | undefined;
  readonly #replies = new Map<number, PartReply>();
  readonly #confirmation: ReadConfirmation | undefined;
  #due: Part[] = [];
  #unanswered = 0;
  #failure: string | undefined;
  /** It is reported only if the reads have not failed, whose errors name the application's command. */
  #revisionError: string | undefined;
  #mayHaveWritten = false;

  constructor(text: string, division: Division, modes: CommandModes) {
    super();
    const keys = new CommandKeys(text, division);
    const commands = [...keys.commands()];
    this.#division = division;
    this.#modes = modes;
    this.#slots = division === 'values' || division === 'valuesAtPath' ? keys.slots : undefined;
    this.replyBytes = this.#slots?.byteLength ?? 0;
    if (modes.confirmsReads && !modes.isSilent && !setsValues(division) && division !== 'removal') {
      this.#confirmation = new ReadConfirmation(commands);
      // It keeps the commands, to send them again.
      this.replyBytes += commands.reduce((bytes, command) => bytes + command.text.length, 0);
    }
    this.#ask(this.#confirmation?.first() ?? commands.map((command) => ({ ...command, isRead: true })));
  }

  get isAnswered(): boolean {
    return this.#unanswered === 0;
  }

  /** Whether it may send further parts, which no later request of the connection may overtake. */
  get mayRepeat(): boolean {
    return this.#confirmation !== undefined && !this.isAnswered;
  }

  /** Returns the parts that are to be sent now. */
  override takeParts(): Part[] {
    return this.#due.splice(0);
  }

  receive(part: Part, piece: string, isLast: boolean, mayKeep: (bytes: number) => boolean): void {
    if (part instanceof RevisionPart) this.#receiveRevision(part, piece, isLast);
    else this.#receiveReply(part, piece, isLast, mayKeep);
    if (isLast) this.#unanswered -= 1;
    if (!this.isAnswered || this.#confirmation === undefined || this.#failure !== undefined) return;
    const queries = this.#revisionError === undefined ? this.#confirmation.next() : undefined;
    if (queries === undefined) this.#fail(this.#revisionError ?? KEEPS_CHANGING);
    else this.#ask(queries);
  }

  takeReply(): Iterable<string> {
    const failure = this.#failure;
    if (this.#modes.isSilent) return [];
    if (failure !== undefined) return [this.#mayHaveWritten ? unknownOutcome(failure) : failure];
    if (this.#slots !== undefined) return this.#values(this.#slots);
    if (setsValues(this.#division)) return ['+OK\r\n'];
    return [`:${this.#replies.values().reduce((sum, { text }) => sum + numberAt(text, 0), 0)}\r\n`];
  }

  #ask(queries: readonly Query[]): void {
    const { isCached } = this.#modes;
    this.#unanswered = queries.length;
    this.#due = queries.map(({ slot, text, isRead }) => {
      if (!isRead) return new RevisionPart(this, slot, text);
      if (this.#slots !== undefined) this.replyBytes -= this.#replies.get(slot)?.text.length ?? 0;
      this.#replies.delete(slot);
      return new Part(this, slot, isCached ? CACHING_YES + text : text, isCached ? 2 : 1);
    });
  }

  #receiveRevision(part: RevisionPart, piece: string, isLast: boolean): void {
    part.reply += piece;
    if (!isLast) return;
    if (!part.reply.startsWith('-')) this.#confirmation?.note(part.slot, part.reply);
    else this.#revisionError ??= part.reply;
  }

  #receiveReply({ slot }: Part, piece: string, isLast: boolean, mayKeep: (bytes: number) => boolean): void {
    if (this.#slots !== undefined) {
      if (this.#failure !== undefined) return;
      this.replyBytes += piece.length;
      if (!mayKeep(this.replyBytes)) return this.#fail(TOO_LARGE);
    }
    const text = (this.#replies.get(slot)?.text ?? '') + piece;
    this.#replies.set(slot, { text, at: 0 });
    if (isLast) this.#review(text);
  }

  #review(reply: string): void {
    if (reply.startsWith('-')) {
      this.#mayHaveWritten ||= reply.startsWith('-UNKNOWNOUTCOME');
      return this.#fail(reply);
    }
    this.#mayHaveWritten ||=
      setsValues(this.#division) || (this.#division === 'removal' && numberAt(reply, 0) > 0);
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
