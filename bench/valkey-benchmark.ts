/**
 * Sends writes that count only after `WAITAOF`. This needs Valkey's successor of redis-benchmark, which can
 * send a sequence of commands and can run for a given time.
 */
import type { Load } from './load.ts';
import { runTool } from './processes.ts';
import { generatorOptions, parseRedisBenchmark, VALKEY_BENCHMARK } from './redis-benchmark.ts';
import type { LoadResult } from './system.ts';

/** The primary and one replica have synced the write, which is a majority of three. There is no timeout. */
const WAIT_FOR_MAJORITY = ['WAITAOF', '1', '1', '0'];
/** A numbered placeholder has one value in a whole sequence, so each copy of a write needs its own. */
const ORDINALS = ['1st', '2nd', '3rd', '4th', '5th', '6th', '7th', '8th', '9th'];

/**
 * A pipeline ends with one `WAITAOF`, which covers all of its writes. The result has no latencies, because
 * the generator takes the time of the first reply of a pipeline.
 */
export async function runAwaitedWrites(
  port: number,
  load: Load,
  seconds: number,
  keys: number,
): Promise<LoadResult> {
  const write = load.command?.words('__data__') ?? ['SET', 'key:__rand_int__', '__data__'];
  const length = load.pipeline / (load.command?.sequenceLength ?? 1);
  const copies = Array.from({ length }, (_, index) =>
    write.map((word) => word.replace('__rand_1st__', `__rand_${ORDINALS[index % ORDINALS.length]}__`)),
  );
  const sequence = [...copies.flatMap((copy) => [...copy, ';']), ...WAIT_FOR_MAJORITY];
  const args = [...generatorOptions(port, load, keys, { '--duration': seconds }), '--', ...sequence];
  const commandsPerSecond = parseRedisBenchmark(await runTool(VALKEY_BENCHMARK, args)).operationsPerSecond;
  return { operationsPerSecond: (commandsPerSecond * load.pipeline) / (load.pipeline + 1) };
}
