/** Reads a collection page by page, and detects changes that make the pages inconsistent. */
import { pathInDatabase } from '../../client/database.ts';
import type { Bytes } from '../../client/entry.ts';
import { keyPath, PAGE_ITEMS_MAX, readRequest } from '../../client/key-api.ts';
import { parseJson, type Transport } from '../../client/transport.ts';
import type { CollectionPage } from '../../src/servers/http/keys/collection-page.ts';
import { isRefusal } from '../client/problem.ts';

/** The pages of these types start at an index, and a concurrent change can shift elements across it. */
const PAGED_BY_INDEX: readonly string[] = ['list', 'zset', 'bloom'];

export class CollectionReader {
  /** True if the key changed during the read in a way that may have skipped or repeated elements. */
  isTorn = false;
  readonly #transport: Transport;
  #path: string | undefined;
  #first: CollectionPage | undefined;

  constructor(transport: Transport, key: Bytes, limit = PAGE_ITEMS_MAX, database = 0) {
    this.#transport = transport;
    const parameters = ['elements=true', `limit=${Math.min(limit, PAGE_ITEMS_MAX)}`];
    this.#path = pathInDatabase(keyPath(key, parameters), database);
  }

  /** Returns undefined after the last page, or if the collection is gone. Throws `CommandFailure`. */
  async next(): Promise<CollectionPage | undefined> {
    const path = this.#path;
    if (path === undefined) return undefined;
    this.#path = undefined;
    let page: CollectionPage;
    try {
      page = parseJson(await this.#transport.read(readRequest({ path }))) as CollectionPage;
    } catch (error) {
      // The key was deleted (404), or it now holds a string (409).
      if (!isRefusal(error, 404, 409)) throw error;
      this.isTorn = error.status === 409 || this.#first !== undefined;
      return undefined;
    }
    this.#first ??= page;
    if (page.type !== this.#first.type) {
      this.isTorn = true;
      return undefined;
    }
    this.isTorn ||= PAGED_BY_INDEX.includes(page.type) && page.revision !== this.#first.revision;
    this.#path = page.next;
    return page;
  }
}
