/**
 * The eviction settings, and which keys they allow to be evicted. The real store chooses among those keys.
 */
import { OK, type Reply } from '../../src/redis/reply.ts';

/** The overhead of a setting in addition to its name and value. */
const SETTING_BYTES = 96;

export class NaiveEviction {
  readonly #settings = new Map<string, string>();

  get bytes(): number {
    return [...this.#settings].reduce(
      (sum, [name, text]) => sum + SETTING_BYTES + name.length + text.length,
      0,
    );
  }

  /** With the arguments of `CONFIG`, for one setting. */
  configure([, name = '', text = '']: readonly string[]): Reply {
    this.#settings.set(name, text);
    return OK;
  }

  policyOf(database: number): string {
    const own = this.#settings.get(`db${database}-maxmemory-policy`);
    return own ?? this.#settings.get('maxmemory-policy') ?? 'noeviction';
  }

  quotaOf(database: number): number {
    return Number(this.#settings.get(`db${database}-maxmemory`) ?? 0) || Infinity;
  }

  allows(database: number, hasDeadline: boolean): boolean {
    const policy = this.policyOf(database);
    return policy.startsWith('allkeys-') || (policy.startsWith('volatile-') && hasDeadline);
  }
}
