/** A client for the console's key routes. Keys have one byte per character, so binary keys are preserved. */
import { problemText } from './live.js';
import { authorization } from './session.js';

/** @import {KeyTerms} from '../src/servers/admin/console/key-access.ts' */
/** @import {CollectionPage} from '../src/servers/http/keys/collection-page.ts' */
/** @typedef {{key: string, revision: number, type?: CollectionPage['type']}} ListedKey */
/** @typedef {{keys: ListedKey[], next: string | undefined, revision: number}} KeyPage */
/**
 * @typedef {{bytes: Uint8Array<ArrayBuffer>, isCut: boolean, revision: string, expiresAtMs: number |
 *   undefined}} Value
 */

const PAGE_KEYS = 20;
const PAGE_ELEMENTS = 20;
/** Only this much of a value is fetched and shown. */
const VALUE_BYTES_SHOWN_MAX = 64 * 1024;

/** The secret is missing or wrong. */
export class Unauthorized extends Error {}

export class KeyStore {
  /** @type {KeyTerms['wants']} */
  wants = null;
  /** The database of all requests. */
  database = 0;

  /**
   * Returns a page of the keys that begin with `prefix` and sort after the key `after`.
   * @param {string} prefix @param {string} after @param {boolean} stale
   * @returns {Promise<KeyPage>}
   */
  async page(prefix, after, stale) {
    const query = `prefix=${encoded(prefix)}&after=${encoded(after)}&limit=${PAGE_KEYS}${stale ? '&consistency=stale' : ''}`;
    const response = await this.#ask(`keys/?${query}`);
    /** @type {{revision: number, items: ListedKey[], next?: string}} */
    const { items, next, revision } = await response.json();
    const keys = items.map((item) => ({ ...item, key: bytesIn(item, 'key') }));
    return { keys, next: next === undefined ? undefined : keys.at(-1)?.key, revision };
  }

  /**
   * A string, or the page of a collection at the cursor. Undefined when there is no such key.
   * @param {string} key @param {boolean} stale @param {string} [cursor]
   * @returns {Promise<Value | CollectionPage | undefined>}
   */
  async value(key, stale, cursor = '0') {
    const response = await this.#ask(addressOf(key, stale ? 'consistency=stale' : ''), {}, [404, 409]);
    if (response.status === 404) return undefined;
    if (response.status === 409) {
      const query = `elements=true&limit=${PAGE_ELEMENTS}&cursor=${cursor}${stale ? '&consistency=stale' : ''}`;
      return await (await this.#ask(addressOf(key, query))).json();
    }
    const { bytes, isCut } = await beginningOf(response);
    const expiry = response.headers.get('PaxosKV-Expires-At');
    return {
      bytes,
      isCut,
      revision: response.headers.get('PaxosKV-Revision') ?? '',
      expiresAtMs: expiry === null ? undefined : Number(expiry),
    };
  }

  /**
   * Fails if the key has changed since `revision`. An empty revision means that the key must not exist. The
   * key keeps its expiry time.
   * @param {string} key
   * @param {Uint8Array<ArrayBuffer>} bytes
   * @param {Pick<Value, 'revision' | 'expiresAtMs'>} before
   */
  async put(key, bytes, { revision, expiresAtMs }) {
    const headers = { ...condition(revision), 'Content-Type': 'application/octet-stream' };
    await this.#ask(addressOf(key, expiresAtMs === undefined ? '' : `expiresAtMs=${expiresAtMs}`), {
      method: 'PUT',
      body: bytes,
      headers,
    });
  }

  /** @param {string} key @param {string} revision */
  async delete(key, revision) {
    await this.#ask(addressOf(key, ''), { method: 'DELETE', headers: condition(revision) });
  }

  /**
   * @param {string} address @param {RequestInit & {headers?: Record<string, string>}} [request]
   * @param {readonly number[]} [alsoGood]
   */
  async #ask(address, request = {}, alsoGood = []) {
    const headers = Object.assign(authorization(this.wants), request.headers);
    const suffix = this.database === 0 ? '' : `${address.includes('?') ? '&' : '?'}db=${this.database}`;
    const response = await fetch(address + suffix, { ...request, headers, cache: 'no-store' });
    if (response.ok || alsoGood.includes(response.status)) return response;
    const text = await problemText(response);
    throw response.status === 401 ? new Unauthorized(text) : new Error(text);
  }
}

/** @param {Response} response */
async function beginningOf(response) {
  /** @type {Uint8Array[]} */
  const chunks = [];
  let length = 0;
  for await (const chunk of response.body ?? []) {
    chunks.push(chunk);
    length += chunk.length;
    // Leaving the loop cancels the rest of the response.
    if (length > VALUE_BYTES_SHOWN_MAX) break;
  }
  const all = new Uint8Array(await new Blob(/** @type {BlobPart[]} */ (chunks)).arrayBuffer());
  return { bytes: all.slice(0, VALUE_BYTES_SHOWN_MAX), isCut: length > VALUE_BYTES_SHOWN_MAX };
}

/** @param {string} revision */
function condition(revision) {
  /** @type {Record<string, string>} */
  const headers = revision === '' ? { 'If-None-Match': '*' } : { 'If-Match': `"${revision}"` };
  return headers;
}

/**
 * Browsers remove `.` and `..` from paths, and the path of the empty key is that of the listing. These
 * keys are therefore sent as a query parameter.
 * @param {string} key @param {string} parameter an additional query parameter, or ''
 */
function addressOf(key, parameter) {
  if (['', '.', '..'].includes(key)) return `keys/?key=${key}${parameter === '' ? '' : `&${parameter}`}`;
  return `keys/${encoded(key)}${parameter === '' ? '' : `?${parameter}`}`;
}

/** @param {string} bytes one per character */
function encoded(bytes) {
  return bytes.replaceAll(
    /[^A-Za-z0-9._~-]/g,
    (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, '0').toUpperCase()}`,
  );
}

/**
 * Returns the bytes of a field of a response, one per character.
 * @param {Readonly<Record<string, unknown>>} record
 * @param {string} name
 */
export function bytesIn(record, name) {
  const text = String(record[name]);
  return record[`${name}Encoding`] === 'base64' ? atob(text) : bytesOf(text);
}

/** The bytes of a text, one per character. @param {string} text */
export function bytesOf(text) {
  return Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('');
}

/** @param {string} bytes one per character */
export function arrayOf(bytes) {
  return Uint8Array.from(bytes, (byte) => byte.charCodeAt(0));
}
