/** Reads Redis's protocol from a file or a socket. Texts are bytes, one per character. */
import { ErrorReply } from '../../src/redis/reply.ts';
import type { ByteInput, Cursor } from './byte-input.ts';
import { EXIT } from '../../src/cli/exit-code.ts';
import { CommandFailure } from '../../src/cli/failure.ts';
import { STRING_BYTES_READ_MAX } from '../rdb/encodings.ts';

/** Statuses and integers are texts, too. */
export type TextReply = string | null | ErrorReply | readonly TextReply[];

/** With its name in upper case. Throws `CommandFailure`. */
export async function readCommand(input: ByteInput): Promise<string[]> {
  const count = await input.read((cursor) => countIn(cursor.line(), '*'));
  const words = await input.list(count, (cursor) => bulk(cursor.line(), cursor));
  words[0] = (words[0] ?? '').toUpperCase();
  return words;
}

export function readReply(cursor: Cursor): TextReply {
  const line = cursor.line();
  if (line.startsWith('+') || line.startsWith(':')) return line.slice(1);
  if (line.startsWith('-')) return new ErrorReply(line.slice(1));
  if (line === '$-1' || line === '*-1') return null;
  if (!line.startsWith('*')) return bulk(line, cursor);
  const elements: TextReply[] = [];
  for (let left = countIn(line, '*'); left > 0; left -= 1) elements.push(readReply(cursor));
  return elements;
}

function bulk(header: string, cursor: Cursor): string {
  const text = cursor.text(countIn(header, '$'));
  if (cursor.line() === '') return text;
  throw new CommandFailure(EXIT.no, `a value does not end after the ${text.length} bytes that it announces`);
}

function countIn(line: string, kind: string): number {
  const count = Number(line.slice(1));
  if (line.startsWith(kind) && /^.\d+$/.test(line) && count <= STRING_BYTES_READ_MAX) return count;
  throw new CommandFailure(
    EXIT.no,
    `Redis's protocol needs ${kind} and a length here, not ${JSON.stringify(line.slice(0, 40))}`,
  );
}
