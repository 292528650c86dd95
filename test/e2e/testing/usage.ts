/** Measures the memory, file descriptors and disk space of long-lived containers, to detect leaks. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { medianOf } from '../../../bench/ratios.ts';
import type { Namespace } from './kube.ts';

const SAMPLE_EVERY_MS = 20_000;
/** Each script prints one number. The main process of a container has the id 1. */
const SCRIPTS = {
  startTicks: `sed 's/.*) //' /proc/1/stat | cut -d ' ' -f 20`,
  memoryMiB: `awk '/^VmRSS/ { print int($2 / 1024) }' /proc/1/status`,
  descriptors: 'ls /proc/1/fd | wc -l',
  diskMiB: 'if [ -d /data ]; then du -sm /data | cut -f 1; else echo 0; fi',
} as const;
/**
 * The growth of a median that is not a leak. Memory varies with garbage collection, and the log grows and
 * shrinks by segments of 32 MiB. One leaked descriptor for each fault exceeds the limit, and so does a tenth
 * of the data that passes through a process.
 */
const GROWTH_MAX = [
  ['memoryMiB', 24],
  ['descriptors', 3],
  ['diskMiB', 40],
] as const;

type Sample = Readonly<Record<keyof typeof SCRIPTS, number>>;
/** The medians over a period, by pod. */
export type Usage = ReadonlyMap<string, Sample>;

export interface Container {
  readonly pod: string;
  readonly name: string;
}

export async function usageDuring(
  namespace: Namespace,
  containers: readonly Container[],
  work: Promise<void>,
): Promise<Usage> {
  const ended = Promise.allSettled([work]).then(() => true);
  const watch = async (container: Container): Promise<[string, Sample]> => {
    const rows: number[][] = [];
    do rows.push(await measure(namespace, container));
    while (!(await Promise.race([ended, pause(SAMPLE_EVERY_MS, false)])));
    assert.equal(new Set(rows.map(([start]) => start)).size, 1, `${container.pod} does not restart`);
    const medians = Object.keys(SCRIPTS).map((name, column) => [
      name,
      medianOf(rows.map((row) => row[column])),
    ]);
    return [container.pod, Object.fromEntries(medians) as Sample];
  };
  const watched = Promise.all(containers.map(watch));
  // Even if a measurement fails, the faults must be over before the story restores the nodes.
  await Promise.allSettled([watched, work]);
  await work;
  return new Map(await watched);
}

async function measure(namespace: Namespace, { pod, name }: Container): Promise<number[]> {
  const script = Object.values(SCRIPTS).join('; ');
  const output = await namespace.must('exec', pod, `--container=${name}`, '--', 'sh', '-ec', script);
  assert.match(output, /^(?:[1-9]\d*\n){3}\d+\n$/);
  return output.trim().split('\n').map(Number);
}

export function assertLevel(earlier: Usage, later: Usage): void {
  const grown = [...earlier].flatMap(([pod, before]) => {
    const after = later.get(pod);
    assert.ok(after?.startTicks === before.startTicks, `${pod} does not restart`);
    return GROWTH_MAX.filter(([name, limit]) => after[name] - before[name] > limit).map(
      ([name]) => `${name} of ${pod} grew from ${before[name]} to ${after[name]}`,
    );
  });
  assert.deepEqual(grown, [], 'the use of resources levels off');
}
