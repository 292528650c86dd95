/**
 * Marks a command of the log as a request of a resumable connection. It is a binary prefix instead of a
 * wrapper command, because it accompanies every write of a gateway.
 *
 *     tag   255 (1) · handle 6 · position 6 · previous 6 · confirmed 6
 *
 * The highest bit of the handle marks a final request.
 */
import { readUint48, writeUint48 } from './bytes.ts';
import type { SessionTag } from '../kv/wrappers/session-tag.ts';

/** No command begins with this byte. */
export const SESSION_TAG_MARK = 255;
/** The sum of the fields above. */
export const SESSION_TAG_BYTES = 25;

const FINAL = 2 ** 47;

export function writeSessionTag(target: Buffer, offset: number, tag: SessionTag): void {
  target[offset] = SESSION_TAG_MARK;
  writeUint48(target, offset + 1, tag.isFinal === true ? FINAL + tag.handle : tag.handle);
  writeUint48(target, offset + 7, tag.position);
  writeUint48(target, offset + 13, tag.previous);
  writeUint48(target, offset + 19, tag.confirmed);
}

export function readSessionTag(source: Uint8Array, offset: number): SessionTag {
  const handle = readUint48(source, offset + 1);
  const tag = {
    handle,
    position: readUint48(source, offset + 7),
    previous: readUint48(source, offset + 13),
    confirmed: readUint48(source, offset + 19),
  };
  return handle < FINAL ? tag : { ...tag, handle: handle - FINAL, isFinal: true };
}
