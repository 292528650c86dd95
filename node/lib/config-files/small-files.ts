/**
 * Reads small files that people edit: secrets, certificates, lists. A byte order mark and the line ends of
 * any system are not part of the content. Text that is not UTF-8 is refused, since it would be misread.
 */
import { isUtf8 } from 'node:buffer';
import { readFileSync, statSync } from 'node:fs';
import { InvalidInput } from '../errors.ts';

/** U+FEFF in UTF-8, one character per byte. */
export const BYTE_ORDER_MARK = '\u00ef\u00bb\u00bf';
export const LINE_END = /\r\n|\r|\n/;

const SAVE_AGAIN = 'save it again as UTF-8';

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

/** Returns the text without a byte order mark. Throws `InvalidInput`, which never quotes the content. */
export function readTextFile(option: string, name: string, bytesMax: number): string {
  const bytes = readSmallFile(option, name, bytesMax);
  requireUtf8(option, name, bytes);
  return bytes.toString('utf8').replace(/^\uFEFF/, '');
}

/** Throws `InvalidInput` with the line and `remedy` unless the bytes are text in UTF-8. */
export function requireUtf8(option: string, name: string, bytes: Buffer, remedy = SAVE_AGAIN): void {
  refuseUtf16(option, name, bytes);
  if (isUtf8(bytes)) return;
  const line = bytes
    .toString('latin1')
    .split(LINE_END)
    .findIndex((text) => !isUtf8(Buffer.from(text, 'latin1')));
  throw new InvalidInput(
    option,
    name,
    `must be text in UTF-8, but line ${line + 1} has another encoding (Windows-1252?): ${remedy}`,
  );
}

/** Rejects UTF-16, which some editors call "Unicode". */
export function refuseUtf16(option: string, name: string, bytes: Buffer): void {
  const isMarked = bytes.length >= 2 && [0xfffe, 0xfeff].includes(bytes.readUInt16BE(0));
  // In UTF-16, every other byte of ASCII text is zero.
  const zeros = bytes.reduce((count, byte) => count + (byte === 0 ? 1 : 0), 0);
  if (isMarked || (zeros > 0 && zeros >= Math.floor(bytes.length / 2) - 1)) {
    throw new InvalidInput(option, name, `must be text in UTF-8, not UTF-16: ${SAVE_AGAIN}`);
  }
}

/** Returns the system's error code, such as `ENOENT`. */
export function errorCode(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : String(error);
}
