/**
 * The operations of the HTTP API on keys. Both `Client` and paxosctl use them, each with its own transport.
 * A missing key or a failed condition is an error of the transport, like any other unsuccessful response.
 */
import { pathInDatabase } from './database.ts';
import { type Bytes, copyBytes, type EntryJson, percentEncode } from './entry.ts';
import { firstSlotOf, rangesOf, slotOf } from './hash-slots.ts';
import { transact, type Transaction, type TransactionResult } from './transaction.ts';
import { type ApiRequest, type ApiResponse, parseJson, type Transport } from './transport.ts';

/** The most keys or elements that a replica returns in one page. */
export const PAGE_ITEMS_MAX = 1_000;

/** A replica accepts 208 KiB for the request line and the headers together. */
const PATH_BYTES_MAX = 200 * 1024;

export interface StoredValue {
  readonly value: Uint8Array;
  readonly revision: number;
  readonly expiresAtMs: number | undefined;
}

export interface WriteOptions {
  /** The write fails unless the key is at this revision. With 0, it fails if the key exists. */
  readonly ifRevision?: number | undefined;
}

export interface PutOptions extends WriteOptions {
  readonly ttlMs?: number | undefined;
  /** The alternative to `ttlMs`, as a Unix time. */
  readonly expiresAtMs?: number | undefined;
}

export interface KeyPage {
  readonly revision: number;
  /** The range of hash slots that the page and its revision belong to, in a listing of several shards. */
  readonly slots?: string;
  readonly items: readonly EntryJson[];
  /** The path of the next page, unless this is the last one. */
  readonly next?: string;
}

export class KeyApi {
  readonly #transport: Transport;
  readonly #database: number;

  constructor(transport: Transport, database = 0) {
    this.#transport = transport;
    this.#database = database;
  }

  async get(key: Bytes): Promise<StoredValue> {
    const response = await this.#transport.read(readRequest(this.#locate(key)));
    const expiresAt = response.header('paxoskv-expires-at');
    const expiresAtMs = expiresAt === undefined ? undefined : Number(expiresAt);
    return { value: response.body, revision: revisionOf(response), expiresAtMs };
  }

  async put(
    key: Bytes,
    value: Bytes,
    { ttlMs, expiresAtMs, ifRevision }: PutOptions = {},
  ): Promise<{ readonly revision: number; readonly created: boolean }> {
    const parameters = [
      ...(ttlMs === undefined ? [] : [`ttl=${ttlMs}ms`]),
      ...(expiresAtMs === undefined ? [] : [`expiresAtMs=${expiresAtMs}`]),
    ];
    const response = await this.#transport.write({
      method: 'PUT',
      ...this.#locate(key, parameters),
      headers: preconditionHeader(ifRevision),
      body: copyBytes(value),
    });
    return { revision: revisionOf(response), created: response.status === 201 };
  }

  /** Returns the revision of the deletion. */
  async delete(key: Bytes, { ifRevision }: WriteOptions = {}): Promise<number> {
    const headers = preconditionHeader(ifRevision);
    return revisionOf(await this.#transport.write({ method: 'DELETE', ...this.#locate(key), headers }));
  }

  /**
   * Yields the keys with a prefix in byte order, and requests each page only when it is needed. With
   * `values`, the items include their values and expiry times. Shards are listed one after another.
   */
  async *pages(prefix: Bytes, { values = false } = {}): AsyncGenerator<KeyPage> {
    const content = values ? '&values=true&deadlines=true' : '';
    const first = `/v1/kv?prefix=${percentEncode(prefix)}&limit=${PAGE_ITEMS_MAX}${content}`;
    yield* this.#pagesFrom(pathInDatabase(first, this.#database), slotOf(prefix, this.#database));
  }

  /** If a split divides the range between two pages, each part continues after the same key. */
  async *#pagesFrom(first: string, slot: number): AsyncGenerator<KeyPage> {
    let path: string | undefined = first;
    while (path !== undefined) {
      let page: KeyPage;
      try {
        page = parseJson(await this.#transport.read(readRequest({ path, slot }))) as KeyPage;
      } catch (error) {
        const ranges = rangesOf(error);
        if (ranges === undefined) throw error;
        for (const range of ranges)
          yield* this.#pagesFrom(`${path.replace(/&slots=[^&]*/, '')}&slots=${range}`, firstSlotOf(range));
        return;
      }
      yield page;
      path = page.next;
    }
  }

  async transaction(transaction: Transaction): Promise<TransactionResult> {
    return await transact(this.#transport, this.#database, transaction);
  }

  #locate(key: Bytes, parameters?: readonly string[]): Pick<ApiRequest, 'path' | 'slot'> {
    const path = pathInDatabase(keyPath(key, parameters), this.#database);
    return { path, slot: slotOf(key, this.#database) };
  }
}

/** Unlike a path, a query passes any proxy unchanged. */
export function keyPath(key: Bytes, parameters: readonly string[] = []): string {
  return [`/v1/kv?key=${percentEncode(key)}`, ...parameters].join('&');
}

/** Moves the query of a `GET /v1/kv` into a body if it is too long for the request line. */
export function readRequest(request: Pick<ApiRequest, 'path' | 'slot'>): ApiRequest {
  const { path, slot } = request;
  if (path.length <= PATH_BYTES_MAX) return request;
  return { method: 'POST', path: '/v1/query', body: path.slice(path.indexOf('?') + 1), slot };
}

function preconditionHeader(revision: number | undefined): Record<string, string> {
  if (revision === undefined) return {};
  return revision === 0 ? { 'If-None-Match': '*' } : { 'If-Match': `"${revision}"` };
}

function revisionOf(response: ApiResponse): number {
  return Number(response.header('paxoskv-revision') ?? 0);
}
