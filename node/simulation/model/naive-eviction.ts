/**
 * The eviction settings, and which keys they allow to be evicted. The real store chooses among those keys.
 */
import { OK, type Reply } from '../../lib/redis/reply.ts';

/** The overhead of a setting in addition to its name and value. */
const SETTING_BYTES = 96;

export class NaiveEviction {
  readonly #settings = new Map<string, string>();
  /** The settings of single databases, by database. They are read after every command. */
  readonly #policies = new Map<number, string>();
  readonly #quotas = new Map<number, number>();

  get bytes(): number {
    return [...this.#settings].reduce(
      (sum, [name, text]) => sum + SETTING_BYTES + name.length + text.length,
      0,
    );
  }

  /** With the arguments of `CONFIG`, for one setting. */
  configure([, name = '', text = '']: readonly string[]): Reply {
    this.#settings.set(name, text);
    const [, database, setting] = /^db(\d+)-(.+)$/.exec(name) ?? [];
    if (setting === 'maxmemory-policy') this.#policies.set(Number(database), text);
    if (setting === 'maxmemory') this.#quotas.set(Number(database), Number(text) || Infinity);
    return OK;
  }

  policyOf(database: number): string {
    return this.#policies.get(database) ?? this.#settings.get('maxmemory-policy') ?? 'noeviction';
  }

  quotaOf(database: number): number {
    return this.#quotas.get(database) ?? Infinity;
  }

  allows(database: number, hasExpiry: boolean): boolean {
    const policy = this.policyOf(database);
    return policy.startsWith('allkeys-') || (policy.startsWith('volatile-') && hasExpiry);
  }
}
