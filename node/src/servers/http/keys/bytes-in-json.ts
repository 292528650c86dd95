/**
 * Represents bytes in JSON: as text if they are valid UTF-8, and otherwise as base64 with an encoding field.
 */
import { isUtf8 } from 'node:buffer';
import { JSON_TEXT_BYTES_MAX } from '../../../kv/limits.ts';

/**
 * Sets `record[name]`, and `record[name + 'Encoding'] = 'base64'` when the bytes are not valid UTF-8 or
 * very long. The encoding field is absent for text, so that the common case reads as people expect.
 */
export function setBytes(record: Record<string, unknown>, name: string, latin1: string): void {
  const bytes = Buffer.from(latin1, 'latin1');
  if (bytes.length <= JSON_TEXT_BYTES_MAX && isUtf8(bytes)) {
    record[name] = bytes.toString('utf8');
    return;
  }
  record[name] = bytes.toString('base64');
  record[`${name}Encoding`] = 'base64';
}

/** Builds an object from these members, encoding each one with `setBytes`. */
export function bytesInJson(members: Readonly<Record<string, string>>): Record<string, unknown> {
  const record: Record<string, unknown> = {};
  for (const [name, latin1] of Object.entries(members)) setBytes(record, name, latin1);
  return record;
}
