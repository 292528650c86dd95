/**
 * The commands between MULTI and EXEC. Those of a long transaction are packed as they arrive, in the form in
 * which the log carries them.
 */
import type { Command } from '../../../../kv/declaration/command.ts';
import { DECODED_ARGUMENT_BYTES } from '../../../../kv/limits.ts';
import { INTERNAL } from '../../../../kv/wrappers/internal-codes.ts';
import { CommandPacker, type QueuedCommand as LogEntry, unpack } from '../../../../kv/wrappers/multi-exec.ts';
import type { Run } from '../connection-command.ts';
import { QUEUED_COMMAND_BYTES } from '../../limits.ts';
import { BASIC_COUNT_MAX, BASIC_REQUEST_BYTES_MAX } from '../../../../replica/request-limits.ts';
import { isPublish } from '../../../../kv/commands/pubsub/publish.ts';

/** A command that can be queued: the replica executes `data`, the connection calls `run`. */
export interface QueuedCommand {
  readonly name: string;
  readonly open: boolean;
  readonly subcommands: readonly string[];
  readonly data?: Command | undefined;
  readonly run?: Run | undefined;
}

export interface Queued {
  readonly entry: QueuedCommand;
  readonly args: readonly string[];
}

/** The code of the commands that the connection runs itself. */
const LOCAL = -1;

export class CommandQueue implements Iterable<Queued> {
  /** The size of the commands on the wire. */
  bytes = 0;
  /** Whether the connection runs some of the commands itself. */
  hasLocal = false;
  hasWrite = false;
  hasPublish = false;
  /** The argument of the last `SELECT` that the replica executes. */
  selected: number | undefined;
  readonly #commands: QueuedCommand[] = [];
  readonly #entries: LogEntry[] = [];
  #packer: CommandPacker | undefined;
  #overheadBytes = 0;

  get length(): number {
    return this.#commands.length;
  }

  /** The approximate memory. A packed command and its array slot are about as large as it was on the wire. */
  get memoryBytes(): number {
    return this.bytes + this.#overheadBytes;
  }

  add(command: QueuedCommand, args: readonly string[], bytes: number): void {
    this.#commands.push(command);
    this.bytes += bytes;
    this.hasLocal ||= command.data === undefined;
    this.hasWrite ||= command.data?.access === 'write';
    this.hasPublish ||= isPublish(command.data?.code ?? LOCAL);
    if (command.data?.code === INTERNAL.select) this.selected = Number(args[0]);
    if (command.data !== undefined && this.#isLong() && this.#pack(command.data.code, args)) return;
    this.#endPack();
    this.#entries.push({ code: command.data?.code ?? LOCAL, args });
    this.#overheadBytes += QUEUED_COMMAND_BYTES + DECODED_ARGUMENT_BYTES * args.length;
  }

  /** What the replica executes, for `encodeTransaction`. */
  logEntries(): LogEntry[] {
    this.#endPack();
    return this.#entries.filter(({ code }) => code !== LOCAL);
  }

  *[Symbol.iterator](): Iterator<Queued> {
    const unfinished = this.#packer?.peek();
    let index = 0;
    for (const stored of unfinished === undefined ? this.#entries : [...this.#entries, unfinished]) {
      for (const { args } of unpack(stored)) yield { entry: this.#commands[index++] as QueuedCommand, args };
    }
  }

  /** These bounds must not change, because a session recognizes a retried transaction by its encoding. */
  #isLong(): boolean {
    return this.#commands.length > BASIC_COUNT_MAX || this.bytes > BASIC_REQUEST_BYTES_MAX;
  }

  #pack(code: number, args: readonly string[]): boolean {
    this.#packer ??= new CommandPacker();
    if (this.#packer.add(code, args)) return true;
    this.#endPack();
    return this.#packer.add(code, args);
  }

  #endPack(): void {
    const packed = this.#packer?.peek();
    if (packed === undefined) return;
    this.#packer?.clear();
    this.#entries.push(packed);
    this.#overheadBytes += QUEUED_COMMAND_BYTES;
  }
}
