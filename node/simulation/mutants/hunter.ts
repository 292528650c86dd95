/** Finds the seed or the unit test that fails with a mutant, and confirms that it passes without it. */
import { SeedThread } from '../seed-thread.ts';
import type { SeedFailure } from '../seed-pool.ts';
import type { Subject } from '../subjects.ts';
import type { Checkout } from './checkout.ts';
import type { Mutant, UnitTest } from './mutant.ts';
import { passes } from './unit-test.ts';

/** The first line of a violation is cut to this length, so that it fits in a table row. */
const WITNESS_LENGTH_MAX = 110;

export interface Hunt {
  /** The number of seeds that were run. */
  readonly runs: number;
  /** What detected the mutant, or undefined if it survived. */
  readonly witness?: string;
  readonly seed?: number;
}

export class Hunter {
  readonly #range: { readonly first: number; readonly count: number };
  readonly #known: ReadonlyMap<string, number>;
  /** The seeds and the tests that the unchanged sources have passed. */
  readonly #confirmed = new Set<string>();

  constructor(range: { readonly first: number; readonly count: number }, known: ReadonlyMap<string, number>) {
    this.#range = range;
    this.#known = known;
  }

  /** Rejects if the unchanged sources fail too, because any mutant would then seem to be caught. */
  hunt(copy: Checkout, mutant: Mutant): Promise<Hunt> {
    const { seenBy } = mutant;
    return seenBy === undefined ? this.#withSeeds(copy, mutant) : this.#withTest(copy, mutant, seenBy);
  }

  async #withTest(copy: Checkout, mutant: Mutant, test: UnitTest): Promise<Hunt> {
    const key = `the test "${test.name}" in ${test.file}`;
    if (!this.#confirmed.has(key) && !(await passes(copy, test)))
      throw new Error(`the unchanged sources fail ${key}`);
    this.#confirmed.add(key);
    using _applied = copy.apply(mutant);
    return (await passes(copy, test)) ? { runs: 0 } : { runs: 0, witness: `the test in ${test.file}` };
  }

  async #withSeeds(copy: Checkout, mutant: Mutant): Promise<Hunt> {
    const { subject = 'replicas' } = mutant;
    const seeds = this.#seedsFor(mutant);
    const failure = await firstFailure(copy, subject, seeds, mutant);
    if (failure === undefined) return { runs: seeds.length };
    const { seed, text } = failure;
    const key = `seed ${seed} (${subject})`;
    const unrelated = this.#confirmed.has(key) ? undefined : await firstFailure(copy, subject, [seed]);
    if (unrelated !== undefined) throw new Error(`the unchanged sources fail with ${key}: ${unrelated.text}`);
    this.#confirmed.add(key);
    const witness = text.replace(/\n.*/s, '').slice(0, WITNESS_LENGTH_MAX);
    return { runs: seeds.indexOf(seed) + 1, witness, seed };
  }

  #seedsFor({ name }: Mutant): number[] {
    const seeds = Array.from({ length: this.#range.count }, (_, index) => this.#range.first + index);
    return [...new Set([this.#known.get(name) ?? this.#range.first, ...seeds])];
  }
}

async function firstFailure(
  copy: Checkout,
  subject: Subject,
  seeds: readonly number[],
  mutant?: Mutant,
): Promise<SeedFailure | undefined> {
  using _applied = mutant && copy.apply(mutant);
  await using thread = await SeedThread.start({
    subject,
    worker: copy.worker,
    environment: copy.environment,
  });
  for (const seed of seeds) {
    const { failure } = await thread.run(seed);
    if (failure !== undefined) return { seed, text: failure };
  }
  return undefined;
}
