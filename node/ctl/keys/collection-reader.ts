/** Reads a collection page by page, and notices when the pages do not add up to it. */
import type { CollectionPage } from '../../src/http/keys/collection-page.ts';
import { keyAddress } from './key-argument.ts';
import { failureOf, problemOf } from '../client/problem.ts';
import { PAGE_ITEMS, type RetryingClient } from '../client/retrying-client.ts';

/** Their pages begin at a position, which a change may give to another element. */
const BY_POSITION: readonly string[] = ['list', 'zset'];

export class CollectionReader {
  /** The key changed meanwhile, in a way that may have hidden elements or repeated them. */
  isTorn = false;
  readonly #client: RetryingClient;
  #address: string | undefined;
  #first: CollectionPage | undefined;

  constructor(client: RetryingClient, key: string, limit = PAGE_ITEMS) {
    this.#client = client;
    this.#address = keyAddress(key, `elements=true&limit=${Math.min(limit, PAGE_ITEMS)}`);
  }

  /** Undefined after the last page, and when the collection is gone. Throws `CommandFailure`. */
  async next(): Promise<CollectionPage | undefined> {
    if (this.#address === undefined) return undefined;
    const { status, endpoint, body } = await this.#client.ask({ path: this.#address });
    if (![200, 404, 409].includes(status)) throw failureOf(endpoint, problemOf(status, body));
    const page = status === 200 ? (JSON.parse(body.toString('utf8')) as CollectionPage) : undefined;
    this.#first ??= page;
    if (page === undefined || page.type !== this.#first?.type) {
      this.isTorn = status !== 404 || this.#first !== undefined;
      this.#address = undefined;
      return undefined;
    }
    this.isTorn ||= BY_POSITION.includes(page.type) && page.revision !== this.#first.revision;
    this.#address = page.next;
    return page;
  }
}
