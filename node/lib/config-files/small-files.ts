/** Reads small files that people edit: secrets, certificates, lists. */
import { readFileSync, statSync } from 'node:fs';
import { InvalidInput } from '../errors.ts';
import { decodeText, ENCODINGS, REPLACEMENT_CHARACTER } from './decode-text.ts';

export const LINE_END = /\r\n|\r|\n/;

/**
 * Throws `InvalidInput` that names the option unless the file is a regular file of at most `bytesMax` bytes.
 */
export function readSmallFile(option: string, name: string, bytesMax: number): Buffer {
  try {
    const status = statSync(name);
    // Reading a device or a pipe could block or never end.
    if (!status.isFile() || status.size > bytesMax) {
      throw new InvalidInput(option, name, `must be a file of at most ${bytesMax} bytes`);
    }
    return readFileSync(name);
  } catch (cause) {
    if (cause instanceof InvalidInput) throw cause;
    throw unreadable(option, name, cause);
  }
}

export function unreadable(option: string, name: string, cause: unknown): InvalidInput {
  return new InvalidInput(option, name, `must be a readable file (${errorCode(cause)})`, { cause });
}

/** Throws `InvalidInput`, which never quotes the content. */
export function readTextFile(option: string, name: string, bytesMax: number): string {
  return requireText(option, name, readSmallFile(option, name, bytesMax));
}

/** Throws `InvalidInput` with the line and `remedy` if the text would be misread. */
export function requireText(
  option: string,
  name: string,
  bytes: Buffer,
  remedy = 'save it again as UTF-8',
): string {
  const refusal = (cause: string) =>
    new InvalidInput(option, name, `must be text in ${ENCODINGS}, but ${cause}: ${remedy}`);
  let text: string;
  try {
    text = decodeText(bytes, { fatal: true });
  } catch {
    const lines = decodeText(bytes).split(LINE_END);
    const number = 1 + lines.findIndex((line) => line.includes(REPLACEMENT_CHARACTER));
    throw refusal(`line ${number} has another encoding`);
  }
  if (text.includes('\0')) throw refusal('it contains zero bytes, as UTF-16 without the mark does');
  return text;
}

/** Returns the system's error code, such as `ENOENT`. */
export function errorCode(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : String(error);
}
