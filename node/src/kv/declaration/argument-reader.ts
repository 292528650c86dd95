/**
 * Reads the arguments of a command from left to right. A missing or invalid argument ends the command with
 * the given error, by default the one that Redis returns. So a command must read its arguments before it
 * changes anything.
 *
 *     const reader = new ArgumentReader(args, 2);
 *     const { COUNT: count = 10, NOVALUES: withoutValues } = reader.options({ COUNT: readInteger, NOVALUES:
 * flag });
 */
import { parseDouble } from '../../../lib/redis/double.ts';
import { type Integer, parseInteger } from '../../../lib/redis/integer.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { NOT_A_FLOAT, NOT_AN_INTEGER, SYNTAX_ERROR } from '../error-replies.ts';
import { RefusedCommand } from '../refused-command.ts';
import type { Arguments } from './syntax.ts';
import { asKeyword } from './keyword.ts';

/** Maps each keyword, in upper case, to the function that reads what follows it. */
export type OptionReaders = Readonly<Record<string, (reader: ArgumentReader) => unknown>>;

/** The value of each option that was given. If an option is repeated, the last value counts. */
export type Options<Readers extends OptionReaders> = {
  -readonly [Name in keyof Readers]?: ReturnType<Readers[Name]>;
};

export interface OptionRules<Readers extends OptionReaders> {
  /** Of each list, a request may contain only one option. It may repeat that option. */
  readonly exclusive?: readonly (readonly (keyof Readers)[])[];
  /** The error for a word that is not an option. */
  readonly unknown?: (word: string) => ErrorReply;
}

export class ArgumentReader {
  readonly #args: readonly string[];
  #position: number;

  constructor(args: readonly string[], position = 0) {
    this.#args = args;
    this.#position = position;
  }

  /** The index of the next argument. */
  get position(): number {
    return this.#position;
  }

  get remaining(): number {
    return this.#args.length - this.#position;
  }

  /** Returns the next argument without consuming it. */
  peek(): string | undefined {
    // Reading beyond the end would deoptimize the caller.
    return this.remaining > 0 ? this.#args[this.#position] : undefined;
  }

  next(missing: ErrorReply = SYNTAX_ERROR): string {
    const text = this.#args[this.#position] ?? refuse(missing);
    this.#position += 1;
    return text;
  }

  integer(invalid: ErrorReply = NOT_AN_INTEGER): Integer {
    return integerArgument(this.next(), invalid);
  }

  /** See `countArgument`. */
  count(min: number, invalid: ErrorReply): number {
    return countArgument(this.next(), min, invalid);
  }

  double(invalid: ErrorReply = NOT_A_FLOAT): number {
    return doubleArgument(this.next(), invalid);
  }

  /** Reads one of the keywords in any case, and returns it in upper case. */
  keyword<const Keyword extends string>(keywords: readonly Keyword[], invalid = SYNTAX_ERROR): Keyword {
    return keywordArgument(this.next(invalid), keywords, invalid);
  }

  /** Skips the next argument if it is this keyword in any case. */
  accept(keyword: string): boolean {
    const isNext = asKeyword(this.peek()) === keyword;
    if (isNext) this.#position += 1;
    return isNext;
  }

  /** Reads several arguments, and checks that all are present before any of them is parsed. */
  take<Count extends number>(count: Count, missing: ErrorReply = SYNTAX_ERROR): Arguments<Count> {
    if (count > this.remaining) refuse(missing);
    this.#position += count;
    return this.#args.slice(this.#position - count, this.#position) as unknown as Arguments<Count>;
  }

  rest(): readonly string[] {
    return this.take(this.remaining);
  }

  /** Reads the remaining arguments two at a time. */
  pairs(odd: ErrorReply = SYNTAX_ERROR): [string, string][] {
    const pairs: [string, string][] = [];
    while (this.remaining > 0) pairs.push([this.next(), this.next(odd)]);
    return pairs;
  }

  /** Refuses the request if any argument is left. */
  end(excess: ErrorReply = SYNTAX_ERROR): void {
    if (this.remaining > 0) refuse(excess);
  }

  /** Reads options in any order until the arguments end. */
  options<Readers extends OptionReaders>(readers: Readers, rules?: OptionRules<Readers>): Options<Readers> {
    const options = this.leadingOptions(readers, rules);
    if (this.remaining > 0) refuse(rules?.unknown?.(this.next()) ?? SYNTAX_ERROR);
    return options;
  }

  /** Reads options in any order, and stops before the first argument that is not one. */
  leadingOptions<Readers extends OptionReaders>(
    readers: Readers,
    rules?: OptionRules<Readers>,
  ): Options<Readers> {
    const options: Record<string, unknown> = {};
    const start = this.#position;
    while (this.remaining > 0) {
      // No property of Object.prototype is in upper case.
      const keyword = asKeyword(this.peek());
      const read = readers[keyword];
      if (read === undefined) break;
      if (
        this.#position > start &&
        rules?.exclusive !== undefined &&
        conflicts(keyword, options, rules.exclusive)
      )
        refuse(SYNTAX_ERROR);
      this.#position += 1;
      options[keyword] = read(this);
    }
    return options as Options<Readers>;
  }
}

function conflicts(keyword: string, given: object, exclusive: readonly (readonly PropertyKey[])[]): boolean {
  for (const other in given) {
    if (other !== keyword && exclusive.some((rivals) => rivals.includes(keyword) && rivals.includes(other)))
      return true;
  }
  return false;
}

/** An option without a value. */
export function flag(): true {
  return true;
}

export function readText(reader: ArgumentReader): string {
  return reader.next();
}

export function readInteger(reader: ArgumentReader): Integer {
  return reader.integer();
}

/**
 * Returns the argument at a computed index. Unlike a reader this allocates nothing, which suits hot paths.
 */
export function argumentAt(args: readonly string[], index: number): string {
  return args[index] ?? refuse(SYNTAX_ERROR);
}

export function integerArgument(text: string, invalid: ErrorReply = NOT_AN_INTEGER): Integer {
  return parseInteger(text) ?? refuse(invalid);
}

/**
 * Parses an integer of at least `min`, with one error for anything else. The result is rounded above 2^53,
 * which is harmless for a number of elements.
 */
export function countArgument(text: string, min: number, invalid: ErrorReply): number {
  const count = integerArgument(text, invalid);
  return count < min ? refuse(invalid) : Number(count);
}

export function doubleArgument(text: string, invalid: ErrorReply = NOT_A_FLOAT): number {
  return parseDouble(text) ?? refuse(invalid);
}

/** Matches one of the keywords in any case, and returns it in upper case. */
export function keywordArgument<const Keyword extends string>(
  text: string,
  keywords: readonly Keyword[],
  invalid: ErrorReply = SYNTAX_ERROR,
): Keyword {
  const upper = asKeyword(text);
  return keywords.find((keyword) => keyword === upper) ?? refuse(invalid);
}

/** Ends the command with this error. It must not have changed anything yet. */
export function refuse(error: ErrorReply): never {
  throw new RefusedCommand(error);
}

/** Ends the command if the value is an error, and otherwise returns it. */
export function orRefuse<Value>(value: Value | ErrorReply): Value {
  return value instanceof ErrorReply ? refuse(value) : value;
}

/**
 * Returns the error of a refusal instead of throwing it. Code that runs outside of the executor needs this.
 */
export function catchRefusal<Value>(read: () => Value): Value | ErrorReply {
  try {
    return read();
  } catch (error) {
    if (error instanceof RefusedCommand) return error.reply;
    throw error;
  }
}
