/** Keys and values, as programs have them and as the HTTP API writes them. */

/** A string stands for its UTF-8. */
export type Bytes = string | Uint8Array;

export type ValueType = 'string' | 'list' | 'set' | 'zset' | 'hash' | 'stream';

export interface Entry {
  /** Decoded as UTF-8; `keyBytes` and `valueBytes` are exact. */
  readonly key: string;
  readonly keyBytes: Uint8Array;
  readonly type: ValueType;
  /** Undefined for a collection, whose elements a Redis client reads. */
  readonly value: string | undefined;
  readonly valueBytes: Uint8Array | undefined;
  /** Of its last change. */
  readonly revision: number;
  readonly expiresAtMs: number | undefined;
}

/** A key in a response. */
export interface EntryJson {
  readonly key: string;
  readonly keyEncoding?: 'base64';
  readonly value?: string | null;
  readonly valueEncoding?: 'base64';
  readonly type?: ValueType | undefined;
  readonly revision: number;
  readonly expiresAtMs?: number | undefined;
}

const DECODER = new TextDecoder('utf-8', { ignoreBOM: true });

export function entryOf(json: EntryJson): Entry {
  const { key, keyEncoding, value, valueEncoding } = json;
  return makeEntry(
    decode(key, keyEncoding),
    typeof value === 'string' ? decode(value, valueEncoding) : undefined,
    json,
  );
}

export function makeEntry(
  keyBytes: Uint8Array,
  valueBytes: Uint8Array | undefined,
  { type = 'string', revision, expiresAtMs }: Pick<EntryJson, 'type' | 'revision' | 'expiresAtMs'>,
): Entry {
  const value = valueBytes === undefined ? undefined : DECODER.decode(valueBytes);
  return { key: DECODER.decode(keyBytes), keyBytes, type, value, valueBytes, revision, expiresAtMs };
}

/** A copy, so that a request that is repeated stays the same. */
export function bytesOf(bytes: Bytes): Uint8Array<ArrayBuffer> {
  if (typeof bytes === 'string') return new TextEncoder().encode(bytes);
  if (bytes instanceof Uint8Array) return new Uint8Array(bytes);
  throw new TypeError(`a key or value must be a string or a Uint8Array: it is ${String(bytes)}`);
}

export function base64Of(bytes: Bytes): string {
  return btoa(byteText(bytes));
}

/** One character per byte. */
export function byteText(bytes: Bytes): string {
  return Array.from(bytesOf(bytes), (byte) => String.fromCharCode(byte)).join('');
}

export function inJson(name: 'key' | 'value', bytes: Bytes): Record<string, string> {
  return typeof bytes === 'string'
    ? { [name]: bytes }
    : { [name]: base64Of(bytes), [`${name}Encoding`]: 'base64' };
}

export function inUrl(bytes: Bytes): string {
  return byteText(bytes).replaceAll(
    /[^\w.~/:-]/g,
    (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
}

function decode(text: string, encoding: 'base64' | undefined): Uint8Array {
  return encoding === undefined ? bytesOf(text) : Uint8Array.from(atob(text), (byte) => byte.charCodeAt(0));
}
