/** Drives etcd with etcd's own load generator. */
import { type Load, VALUE_BYTES } from './load.ts';
import { runTool } from './processes.ts';
import type { LoadResult } from './system.ts';

export const ETCD_BENCHMARK = 'benchmark';

/** The value that etcd's tuning guide uses for a thousand clients, which then share gRPC connections. */
const CONNECTIONS_MAX = 100;

/**
 * gRPC has no pipelines. The equivalent is the same number of requests in flight on the same number of
 * connections.
 */
export async function runEtcdBenchmark(
  endpoint: string,
  load: Load,
  operations: number,
  keys: number,
  getKey: string,
): Promise<LoadResult> {
  const values = {
    '--endpoints': endpoint,
    '--clients': load.clients * load.pipeline,
    '--conns': Math.min(load.clients, CONNECTIONS_MAX),
    '--total': operations,
    ...(load.operation === 'put'
      ? { '--key-size': 8, '--key-space-size': keys, '--val-size': load.valueBytes ?? VALUE_BYTES }
      : { '--consistency': 'l' }),
  };
  const command = load.operation === 'put' ? ['put'] : ['range', getKey];
  return parseEtcdBenchmark(
    await runTool(ETCD_BENCHMARK, [...command, '--precise', ...Object.entries(values).flat().map(String)]),
  );
}

/**
 * Throws if the output is not the generator's summary, or if it reports errors. The generator prints no 99th
 * percentile for fewer than a hundred requests, in which case the slowest request is used.
 */
export function parseEtcdBenchmark(output: string): LoadResult {
  const value = (pattern: RegExp, name: string): number => {
    const number = Number(pattern.exec(output)?.[1]);
    if (!(number >= 0)) throw new Error(`etcd's benchmark printed no ${name}:\n${output}`);
    return number;
  };
  if (/Error distribution/.test(output)) throw new Error(`etcd's benchmark saw errors:\n${output}`);
  const maxMs = value(/Slowest:\s+([\d.e+-]+) secs/, 'slowest request') * 1_000;
  const p99Seconds = /\b99% in ([\d.e+-]+) secs/.exec(output)?.[1];
  return {
    operationsPerSecond: value(/Requests\/sec:\s+([\d.e+-]+)/, 'requests per second'),
    p50Ms: value(/\b50% in ([\d.e+-]+) secs/, 'median') * 1_000,
    p99Ms: p99Seconds === undefined ? maxMs : Number(p99Seconds) * 1_000,
    maxMs,
  };
}
