/** Chooses the operations of the cluster clients. */
import type { Random } from '../../random.ts';
import type { RunContext } from '../../run-context.ts';
import { HASH_TAGS } from '../hash-tags.ts';
import type { Operation } from './cluster-client.ts';
import { type DatabaseCommand, DatabaseOperations } from './database-operations.ts';
import { JobOperations } from './job-operations.ts';
import { ListOperations } from './list-operations.ts';

/** A flush would delete the lists and the jobs, so a run has either flushes or those. */
const FLUSHING_SHARE = 0.25;
const PIPELINE_LENGTHS = [1, 1, 2, 4];
/** The time between `WATCH` and its transaction. A declined range usually returns within the longer one. */
const WATCH_MEAN_MS = 5;
const LONG_WATCH_MS = 40;
const LISTINGS: readonly DatabaseCommand[] = ['KEYS', 'DBSIZE', 'KEYS in MULTI'];
const FLUSHES: readonly DatabaseCommand[] = ['FLUSHDB', 'FLUSHDB in MULTI'];

export class DirectWorkload {
  readonly #random: Random;
  readonly #flushes: boolean;
  readonly #database: DatabaseOperations;
  readonly #lists: ReadonlyMap<string, ListOperations>;
  readonly #jobs: ReadonlyMap<string, JobOperations>;

  constructor(random: Random, world: RunContext) {
    this.#random = random;
    this.#flushes = random.chance(FLUSHING_SHARE);
    this.#database = new DatabaseOperations(world);
    this.#lists = new Map(HASH_TAGS.map((tag) => [tag, new ListOperations(tag, world)]));
    this.#jobs = new Map(HASH_TAGS.map((tag) => [tag, new JobOperations(tag, random, world)]));
  }

  /** Most operations of a pipeline use the same hash tag, so that their order can be checked. */
  drawPipeline(tags: readonly string[]): Operation[] {
    const random = this.#random;
    const usual = random.pick(tags);
    return Array.from({ length: random.pick(PIPELINE_LENGTHS) }, () =>
      this.#draw(random.chance(0.8) ? usual : random.pick(HASH_TAGS)),
    );
  }

  /** Draws an operation for a client that will leave while it waits. */
  drawWait(tags: readonly string[]): Operation {
    const tag = this.#random.pick(tags);
    return this.#flushes ? this.#drawCommand(LISTINGS, tag) : (this.#jobs.get(tag) as JobOperations).pop();
  }

  /** Draws an operation that is likely to span the end of a split. */
  drawSlowOperation(tags: readonly string[]): Operation {
    const tag = this.#random.pick(tags);
    if (this.#flushes) return this.#drawCommand(FLUSHES, tag);
    return (this.#lists.get(tag) as ListOperations).watchedTransaction(LONG_WATCH_MS);
  }

  /** Returns the operations that check the final data. Each must succeed once. */
  audits(): Operation[] {
    return [
      ...HASH_TAGS.map((tag) => this.#database.command('KEYS', tag, false)),
      ...this.#lists.values().map((list) => list.read()),
      ...this.#jobs.values().map((jobs) => jobs.audit()),
    ];
  }

  #draw(tag: string): Operation {
    const random = this.#random;
    if (this.#flushes) {
      if (random.chance(0.4)) return this.#database.write(tag);
      return this.#drawCommand(random.chance(0.3) ? FLUSHES : LISTINGS, tag);
    }
    const [list, jobs] = [this.#lists.get(tag) as ListOperations, this.#jobs.get(tag) as JobOperations];
    return random.pick<() => Operation>([
      () => list.append(),
      () => list.append(),
      () => list.read(),
      () => list.read(),
      () => list.transaction(),
      () => list.watchedTransaction(0),
      () => list.watchedTransaction(random.exponential(WATCH_MEAN_MS)),
      () => jobs.push(),
      () => jobs.push(),
      () => jobs.pop(),
      () => this.#drawCommand(LISTINGS, tag),
      () => this.#drawCommand(LISTINGS, tag),
    ])();
  }

  #drawCommand(names: readonly DatabaseCommand[], tag: string): Operation {
    return this.#database.command(this.#random.pick(names), tag, this.#random.chance(0.4));
  }
}
