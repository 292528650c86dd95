/** Validates the traces of the current code, and shows that those of its mutants are rejected. */
import { Checkout } from '../../node/simulation/mutants/checkout.ts';
import type { Mutant } from '../../node/simulation/mutants/mutant.ts';
import type { RecordedRun } from '../../node/simulation/spec-trace/record-runs.ts';
import type { RecordingRequest } from '../../node/simulation/spec-trace/worker.ts';
import { RecordingThread } from './recording-thread.ts';
import { firstRejection, type NamedTrace } from './validate-traces.ts';

export interface TraceOptions {
  readonly jar: string;
  readonly firstSeed: number;
  readonly seeds: number;
  readonly threads: number;
}

/** A larger batch spreads the start of TLC over more seeds, but TLC parses it as a whole. */
const BATCH_SEEDS_MAX = 10;
/** Nearly every seed shows a mutant that changes ordinary steps. */
export const MUTANT_FIRST_SEEDS = 2;

/** The actions that are counted in the summary, to show what the runs have covered. */
const COUNTED = {
  elections: /^<<"BecomeLeader"/,
  crashes: /^<<"MaySync"/,
  'starts from a copy': /^<<"StartFromCopy"/,
  'proposals of a configuration': /^<<"Propose".*\{/,
  reads: /^<<"AnswerRead"/,
};

/** Returns true if the scenarios and all seeds are behaviours of the specification. */
export async function validateRuns(options: TraceOptions): Promise<boolean> {
  const size = Math.min(BATCH_SEEDS_MAX, Math.ceil(options.seeds / options.threads));
  const waiting = batchesOf(options, size);
  const lines: string[][] = [];
  let isValid = true;
  await inParallel(options.threads, async () => {
    await using thread = new RecordingThread();
    for (let batch = waiting.shift(); batch !== undefined; batch = waiting.shift()) {
      const runs = await thread.record(batch);
      const problem = await problemOf(options.jar, runs);
      console.log(problem ?? `${runs[0]?.name} to ${runs.at(-1)?.name}: accepted`);
      isValid &&= problem === undefined;
      for (const { trace } of tracesOf(runs)) lines.push(trace.lines.map(countedAs));
    }
  });
  const all = lines.flat();
  const counts = Object.keys(COUNTED).map((name) => `${all.filter((each) => each === name).length} ${name}`);
  console.log(`${lines.length} traces with ${all.length} actions: ${counts.join(', ')}`);
  return isValid;
}

function countedAs(line: string): string {
  return Object.entries(COUNTED).find(([, pattern]) => pattern.test(line))?.[0] ?? '';
}

async function problemOf(jar: string, runs: readonly RecordedRun[]): Promise<string | undefined> {
  const rejection = await firstRejection(jar, tracesOf(runs));
  if (rejection !== undefined)
    return `FAILED: the specification does not allow the last line of ${rejection.name}:\n${rejection.excerpt}`;
  const failed = runs.find(({ trace, failure }) => trace === undefined || failure !== undefined);
  return failed && `FAILED: ${failed.name} is incomplete: ${failed.failure ?? 'nothing was recorded'}`;
}

/** Returns true if TLC rejects a trace of each mutant. A failed check of the simulator does not count. */
export async function catchMutants(mutants: readonly Mutant[], options: TraceOptions): Promise<boolean> {
  const waiting = [...mutants];
  let survivors = 0;
  await inParallel(options.threads, async () => {
    for (let mutant = waiting.shift(); mutant !== undefined; mutant = waiting.shift()) {
      const witness = await witnessOf(mutant, options);
      if (witness === undefined) survivors += 1;
      console.log(`${mutant.name.padEnd(62)} ${witness ?? 'NOT CAUGHT'}`);
    }
  });
  console.log(
    `Trace validation has caught ${mutants.length - survivors} of these ${mutants.length} mutants.`,
  );
  return survivors === 0;
}

async function witnessOf(mutant: Mutant, options: TraceOptions): Promise<string | undefined> {
  using copy = new Checkout();
  copy.apply(mutant);
  await using thread = new RecordingThread(copy.recorder);
  for await (const runs of suspectRuns(thread, options)) {
    const rejection = await firstRejection(options.jar, tracesOf(runs));
    if (rejection !== undefined) return `${rejection.action} in ${rejection.name}`;
  }
  return undefined;
}

/**
 * TLC is much slower than the simulator, so it gets a later seed only if the simulator sees something wrong.
 */
async function* suspectRuns(thread: RecordingThread, options: TraceOptions): AsyncGenerator<RecordedRun[]> {
  const [scenarios = [], ...seeds] = batchesOf(options, 1);
  yield await thread.record(scenarios);
  yield await thread.record(seeds.slice(0, MUTANT_FIRST_SEEDS).flat());
  for (const seed of seeds.slice(MUTANT_FIRST_SEEDS)) {
    const runs = await thread.record(seed);
    yield runs.filter(({ failure }) => failure !== undefined);
  }
}

/** The scenarios come first, because they are short and reach rare situations. */
function batchesOf({ firstSeed, seeds }: TraceOptions, size: number): RecordingRequest[][] {
  const batches: RecordingRequest[][] = [['scenarios']];
  for (let done = 0; done < seeds; done += size) {
    const length = Math.min(size, seeds - done);
    batches.push(Array.from({ length }, (_, index) => ({ seed: firstSeed + done + index })));
  }
  return batches;
}

function tracesOf(runs: readonly RecordedRun[]): NamedTrace[] {
  return runs.flatMap(({ name, trace }) => (trace === undefined ? [] : [{ name, trace }]));
}

async function inParallel(threads: number, work: () => Promise<void>): Promise<void> {
  await Promise.all(Array.from({ length: threads }, work));
}
