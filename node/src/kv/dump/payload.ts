/**
 * The envelope of the payloads of `DUMP` and `RESTORE`. It is not Redis's RDB format.
 *
 *     "PXKV" · version 1 · content · CRC-32 of all before it 4
 */
import { crc32 } from 'node:zlib';
import { integerText } from '../pages/collection-value.ts';
import { endIn, EntryReader } from '../pages/entry-text.ts';
import { RefusedCommand } from '../refused-command.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';

const HEAD = 'PXKV\u0001';
/** A CRC-32. */
const CHECKSUM_BYTES = 4;
/** The checksum is computed in parts of this size, so that a long payload is not copied as a whole. */
const CHECKED_BYTES = 64 * 1024;

export const BAD_FORMAT = new RefusedCommand(new ErrorReply('ERR Bad data format'));

export function sealPayload(content: string): string {
  const text = HEAD + content;
  return text + checksumOf(text);
}

/** Returns the content, or undefined if the version or the checksum is wrong. */
export function openPayload(payload: string): string | undefined {
  const text = payload.slice(0, -CHECKSUM_BYTES);
  return text.startsWith(HEAD) && payload.endsWith(checksumOf(text)) ? text.slice(HEAD.length) : undefined;
}

/** Reads length-prefixed strings from a client's payload, and refuses the command if a length is invalid. */
export function* checkedTexts(content: string): Generator<string, undefined> {
  const reader = new EntryReader(content);
  for (let at = 0; at < content.length;) {
    const end = endIn(content, at);
    if (end <= at || end > content.length) throw BAD_FORMAT;
    const text = reader.next();
    // Reject a length prefix that is longer than necessary.
    if (content.charCodeAt(end - text.length - 1) >= 0x80) throw BAD_FORMAT;
    yield text;
    at = end;
  }
}

function checksumOf(text: string): string {
  let checksum = 0;
  for (let at = 0; at < text.length; at += CHECKED_BYTES)
    checksum = crc32(Buffer.from(text.slice(at, at + CHECKED_BYTES), 'latin1'), checksum);
  return integerText(checksum, CHECKSUM_BYTES);
}
