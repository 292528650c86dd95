/**
 * A transaction as the arguments of one command of the log: what was watched, then the commands.
 *
 *     store revision at WATCH, n, n × (key, its revision), then for each command: code, m, m × argument
 *
 * Since version 4, the revision of a watched key outside of database 0 is followed by `@` and its database.
 * Since version 7, an absent key may have the negated store revision of its own `WATCH` instead of 0.
 *
 * Also since version 4, many commands can be *packed* into one entry, which takes a fraction of their memory:
 *
 *     0, 3, the number of arguments that it replaces, the number of commands, text
 *     text: for each command: code, m, m × (length, bytes), where each number has 7 bits per byte
 *
 * Other numbers are decimal strings. Only PaxosKV servers write this encoding, so a malformed one is a bug.
 */
import assert from 'node:assert/strict';
import { INTERNAL } from './internal-codes.ts';

/** A key and the revision of its last change when it was watched; 0 when it was absent. */
export interface Watch {
  readonly key: string;
  readonly revision: number;
  /** The default is 0. It need not be the database in which the transaction begins. */
  readonly database?: number;
  /** The store's revision when an absent key was watched, if that is later than `storeRevision`. */
  readonly absentAt?: number;
}

export interface QueuedCommand {
  readonly code: number;
  /** Without the command's name. */
  readonly args: readonly string[];
}

/** The commands of a transaction. Packed ones are decoded anew by each iteration, a few at a time. */
export interface Commands extends Iterable<QueuedCommand> {
  readonly length: number;
}

export interface Transaction {
  readonly watches: readonly Watch[];
  /** The store's revision when the first absent key was watched. It is arbitrary if there was none. */
  readonly storeRevision: number;
  readonly commands: Commands;
}

const DATABASE_MARK = '@';
/** No command has this code. */
export const PACKED = 0;
const SEVEN_BITS = 0x7f;
const MORE_BITS = 0x80;
const NUMBER_BYTES_MAX = 5;
/** A packed entry has at most this size. */
const PACKED_BYTES_MAX = 64 * 1024;

/** Packs consecutive commands of a transaction. */
export class CommandPacker {
  readonly #buffer = Buffer.allocUnsafeSlow(PACKED_BYTES_MAX);
  #bytes = 0;
  #argumentCount = 0;
  #commandCount = 0;

  /** Returns false if there is no room for the command. */
  add(code: number, args: readonly string[]): boolean {
    let bytes = NUMBER_BYTES_MAX * (2 + args.length);
    for (const arg of args) bytes += arg.length;
    if (this.#bytes + bytes > PACKED_BYTES_MAX) return false;
    this.#addNumber(code);
    this.#addNumber(args.length);
    for (const arg of args) {
      this.#addNumber(arg.length);
      this.#bytes += this.#buffer.latin1Write(arg, this.#bytes);
    }
    this.#argumentCount += 2 + args.length;
    this.#commandCount += 1;
    return true;
  }

  /** Returns the entry for the commands added since `clear`, or undefined if there are none. */
  peek(): QueuedCommand | undefined {
    if (this.#bytes === 0) return undefined;
    const args = [
      String(this.#argumentCount),
      String(this.#commandCount),
      this.#buffer.latin1Slice(0, this.#bytes),
    ];
    return { code: PACKED, args };
  }

  clear(): void {
    this.#bytes = this.#argumentCount = this.#commandCount = 0;
  }

  #addNumber(number: number): void {
    let rest = number;
    for (; rest > SEVEN_BITS; rest >>>= 7) this.#buffer[this.#bytes++] = (rest & SEVEN_BITS) | MORE_BITS;
    this.#buffer[this.#bytes++] = rest;
  }
}

/** Returns the commands of a packed entry. Any other entry is one command. */
export function unpack(entry: QueuedCommand): QueuedCommand[] {
  if (entry.code !== PACKED) return [entry];
  // Slices of the text would keep all of it in memory.
  const bytes = Buffer.from(entry.args[2] as string, 'latin1');
  const reader = new PackedReader(bytes);
  const commands: QueuedCommand[] = [];
  while (reader.offset < bytes.length) {
    const code = reader.nextNumber();
    // An array that grows by `push` reserves room for 17 elements.
    // oxlint-disable-next-line unicorn/no-new-array
    const args = new Array<string>(reader.nextNumber());
    for (let index = 0; index < args.length; index += 1) {
      const start = reader.passArgument();
      args[index] = bytes.latin1Slice(start, reader.offset);
    }
    commands.push({ code, args });
  }
  return commands;
}

/** Whether `test` holds for the code of a command in the text of a packed entry. */
export function somePackedCode(text: Uint8Array, test: (code: number) => boolean): boolean {
  const reader = new PackedReader(text);
  while (reader.offset < text.length) {
    if (test(reader.nextNumber())) return true;
    for (let left = reader.nextNumber(); left > 0; left -= 1) reader.passArgument();
  }
  return false;
}

class PackedReader {
  offset = 0;
  readonly #text: Uint8Array;

  constructor(text: Uint8Array) {
    this.#text = text;
  }

  nextNumber(): number {
    let number = 0;
    for (let shift = 0; ; shift += 7) {
      const byte = this.#text[this.offset++] as number;
      number |= (byte & SEVEN_BITS) << shift;
      if ((byte & MORE_BITS) === 0) return number;
    }
  }

  /** Moves behind the next argument, and returns the offset of its first byte. */
  passArgument(): number {
    const length = this.nextNumber();
    this.offset += length;
    return this.offset - length;
  }
}

/** Counts the arguments that the packed entries of an encoded transaction replace. */
export function packedArgumentCount(args: readonly string[]): number {
  let count = 0;
  for (let index = 2 + 2 * Number(args[1]); index < args.length; index += 2 + Number(args[index + 1])) {
    if (Number(args[index]) === PACKED) count += Number(args[index + 2]);
  }
  return count;
}

/** `commands` may contain packed entries. */
export function encodeTransaction(
  watches: readonly Watch[],
  storeRevision: number,
  commands: readonly QueuedCommand[],
): string[] {
  const args = [String(storeRevision), String(watches.length)];
  for (const { key, revision, database = 0, absentAt } of watches) {
    const number = absentAt === undefined ? revision : -absentAt;
    args.push(key, database === 0 ? String(number) : `${number}${DATABASE_MARK}${database}`);
  }
  for (const { code, args: own } of commands) {
    assert(code !== INTERNAL.exec, 'transactions-do-not-nest: a transaction holds no transaction');
    args.push(String(code), String(own.length));
    for (const arg of own) args.push(arg);
  }
  return args;
}

export function decodeTransaction(args: readonly string[]): Transaction {
  const watches: Watch[] = [];
  const watchesEnd = 2 + 2 * Number(args[1]);
  for (let index = 2; index < watchesEnd; index += 2) {
    const key = args[index] as string;
    const [revision, database] = (args[index + 1] as string).split(DATABASE_MARK).map(Number) as [
      number,
      number?,
    ];
    const watch = revision < 0 ? { key, revision: 0, absentAt: -revision } : { key, revision };
    watches.push(database === undefined ? watch : { ...watch, database });
  }
  return { watches, storeRevision: Number(args[0]), commands: commandsOf(decodeCommands(args, watchesEnd)) };
}

/** Unpacking everything at once would take several times the memory of the entries. */
function commandsOf(entries: readonly QueuedCommand[]): Commands {
  if (!entries.some(({ code }) => code === PACKED)) return entries;
  return {
    length: entries.reduce((sum, { code, args }) => sum + (code === PACKED ? Number(args[1]) : 1), 0),
    *[Symbol.iterator]() {
      for (const entry of entries) yield* unpack(entry);
    },
  };
}

/** Decodes all arguments from `first` onwards as commands, and leaves packed entries as they are. */
export function decodeCommands(args: readonly string[], first: number): QueuedCommand[] {
  const commands: QueuedCommand[] = [];
  let index = first;
  while (index < args.length) {
    const start = index + 2;
    const end = start + Number(args[index + 1]);
    commands.push({ code: Number(args[index]), args: args.slice(start, end) });
    index = end;
  }
  assert.equal(index, args.length, 'transaction-is-whole: the arguments end where the last command does');
  return commands;
}
