/** Parses a file of Redis commands, either in RESP or one per line in the syntax of `redis-cli`. */
import { isUtf8 } from 'node:buffer';
import { ROLLBACK_ON_ERROR, STOP_ON_ERROR } from '../../src/kv/commands/internal/exec.ts';
import { splitInlineCommand } from '../../lib/redis/inline-command.ts';
import { BULK_BYTES_MAX } from '../../src/replica/request-limits.ts';
import { commandEntry } from '../../src/servers/resp/commands/command-table.ts';
import { COPY_APPEND_ONLY, MANIFEST_START } from './append-only-files.ts';
import { ByteInput } from '../redis/byte-input.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { quoted } from '../keys/json-bytes.ts';
import { ExportMarks, markOfCommand } from '../records/export-marks.ts';
import { badLine } from '../records/line-fields.ts';
import type { WarnOfLine } from '../records/line-warnings.ts';
import { commandIn, type DatabaseCommand, namedDatabases } from '../redis/database-commands.ts';
import type { RedisCommand } from '../redis/redis-connection.ts';
import { readCommand } from '../redis/resp-input.ts';
import { typingMistake } from './typing-mistakes.ts';
import { fitsArity } from '../../src/kv/declaration/command.ts';

export interface FileCommand {
  readonly line: number;
  readonly words: DatabaseCommand;
  /** Whether `paxosctl export` has written the command. */
  readonly isExported?: boolean;
}

/** These commands are allowed in addition to the data commands. */
const ALLOWED: ReadonlySet<string> = new Set([
  'MULTI',
  'EXEC',
  'DISCARD',
  'SELECT',
  'FUNCTION',
  'SCRIPT',
  'FT.CONFIG',
  'PING',
  'ECHO',
]);

/**
 * Yields each single command, and the commands between `MULTI` and `EXEC` as a group, with their databases.
 * With a `target`, the file must stay in database 0, which stands for that one. Throws `CommandFailure` at
 * the first invalid command.
 */
export async function* fileTransactions(
  chunks: AsyncIterable<Buffer>,
  warn: WarnOfLine,
  target?: number,
): AsyncGenerator<FileCommand[]> {
  let database = target ?? 0;
  for await (const commands of groupedCommands(chunks, warn)) {
    const placed: FileCommand[] = [];
    for (const command of commands) {
      const { line, words } = command;
      if (target !== undefined && leavesDatabase0(words))
        throw badLine(
          line,
          `${words[0]} affects other databases, so the file cannot be used with --to-database`,
        );
      const isSelect = words[0] === 'SELECT';
      if (isSelect) database = target ?? Number(words[1]);
      placed.push({
        ...command,
        words: commandIn(database, isSelect ? ['SELECT', String(database)] : words),
      });
    }
    yield placed;
  }
}

function leavesDatabase0(words: RedisCommand): boolean {
  return words[0] === 'SELECT'
    ? words[1] !== '0'
    : words[0] === 'FLUSHALL' || namedDatabases(words).length > 0;
}

async function* groupedCommands(
  chunks: AsyncIterable<Buffer>,
  warn: WarnOfLine,
): AsyncGenerator<FileCommand[]> {
  let open: { readonly line: number; readonly commands: FileCommand[] } | undefined;
  for await (const command of fileCommands(chunks, warn)) {
    const {
      line,
      words: [name],
    } = command;
    if (name === 'MULTI') {
      if (open !== undefined) throw badLine(line, `the MULTI of line ${open.line} is still open`);
      open = { line, commands: [] };
    } else if (name === 'EXEC' || name === 'DISCARD') {
      if (open === undefined) throw badLine(line, `${name} has no MULTI`);
      if (name === 'EXEC') yield open.commands;
      open = undefined;
    } else if (open === undefined) yield [command];
    else open.commands.push(command);
  }
  if (open !== undefined) throw badLine(open.line, 'MULTI has no EXEC');
}

async function* fileCommands(chunks: AsyncIterable<Buffer>, warn: WarnOfLine): AsyncGenerator<FileCommand> {
  const input = new ByteInput(withFinalNewline(chunks));
  const marks = new ExportMarks();
  let nextLine = 1;
  input.onParsed = (buffer, start, end) => {
    for (let at = start; at < end; at += 1) if (buffer[at] === 10) nextLine += 1;
  };
  for (let first = await input.peek(1); first !== ''; first = await input.peek(1)) {
    const line = nextLine;
    let words: RedisCommand;
    try {
      words =
        first === '*'
          ? await readCommand(input)
          : typedWords(await input.read((cursor) => cursor.line()), (message) => warn(line, message));
      if (words.length === 0) continue;
      check(words);
    } catch (error) {
      throw error instanceof CommandFailure ? badLine(line, error.message) : error;
    }
    const mark = markOfCommand(words);
    if (mark === undefined) yield { line, words, isExported: marks.isWithinExport };
    else marks.add(line, mark);
  }
  marks.finish();
}

async function* withFinalNewline(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  yield* chunks;
  yield Buffer.from('\n');
}

function typedWords(line: string, warn: (message: string) => void): string[] {
  if (/\r[^\r]/.test(line)) throw invalid('it has a CR within it: end lines with LF or CRLF');
  if (/^[ \t]*#/.test(line)) return [];
  if (!isUtf8(Buffer.from(line, 'latin1')))
    throw invalid(String.raw`it is not valid UTF-8: save it as UTF-8, and write other bytes as "\xHH"`);
  if (MANIFEST_START.test(line))
    throw invalid(`it is the manifest of an append-only directory: ${COPY_APPEND_ONLY}`);
  // This check comes first, because an apostrophe in a comment or between curly quotes looks like an open
  // quote.
  const mistake = typingMistake(line);
  if (mistake?.isRefused === true) throw invalid(mistake.message);
  const words = splitInlineCommand(line);
  if (words === undefined) throw invalid('a quote is not closed, or is not followed by a space');
  if (mistake !== undefined) warn(mistake.message);
  return words.map((word, index) => (index === 0 ? word.toUpperCase() : word));
}

function check([name = '', ...args]: RedisCommand): void {
  const entry = commandEntry(name);
  if (entry === undefined)
    throw invalid(
      `it must be a Redis command that PaxosKV supports, or the file must be JSON lines: it begins with ${quoted(name)}`,
    );
  const isMode = entry.data === STOP_ON_ERROR || entry.data === ROLLBACK_ON_ERROR;
  if (isMode || (entry.data === undefined && !ALLOWED.has(name)))
    throw invalid(`${name} is not a data command`);
  if (!fitsArity(entry.arity, args.length)) throw invalid(`${name} does not take ${args.length} arguments`);
  if (name === 'SELECT' && !/^(?:0|[1-9]\d{0,9})$/.test(args[0] ?? ''))
    throw invalid('SELECT needs the number of a database');
  if (args.some((arg) => arg.length > BULK_BYTES_MAX))
    throw invalid(`an argument is longer than ${BULK_BYTES_MAX} bytes`);
}

function invalid(reason: string): CommandFailure {
  return new CommandFailure(EXIT.no, reason);
}
