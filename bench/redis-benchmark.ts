/** Drives a server that speaks RESP with Redis's own load generator. */
import path from 'node:path';
import { type Load, VALUE_BYTES } from './load.ts';
import { runTool } from './processes.ts';
import type { LoadResult } from './system.ts';

export const REDIS_BENCHMARK = 'redis-benchmark';
/** The tests take the server from the same variable. Its load generator is installed beside it. */
export const VALKEY_SERVER = process.env['PAXOSKV_TEST_VALKEY'] || 'valkey-server';
export const VALKEY_BENCHMARK = path.join(path.dirname(VALKEY_SERVER), 'valkey-benchmark');

export async function runRedisBenchmark(
  port: number,
  load: Load,
  operations: number,
  keys: number,
): Promise<LoadResult> {
  const sequenceLength = load.command?.sequenceLength ?? 1;
  // Only Valkey's successor of the generator can send a sequence of commands.
  const program = sequenceLength === 1 ? REDIS_BENCHMARK : VALKEY_BENCHMARK;
  const values = { '-n': operations, '-P': load.pipeline / sequenceLength, '--precision': 3 };
  const command = load.command?.words('x'.repeat(VALUE_BYTES)) ?? [
    '-t',
    load.operation === 'put' ? 'set' : 'get',
  ];
  return parseRedisBenchmark(
    await runTool(program, [...generatorOptions(port, load, keys, values), ...command]),
  );
}

/** The options that the load generators of Redis and Valkey share, followed by `more`. */
export function generatorOptions(
  port: number,
  load: Load,
  keys: number,
  more: Readonly<Record<string, number>>,
): string[] {
  const values = {
    '-p': port,
    '-d': load.valueBytes ?? VALUE_BYTES,
    '-r': keys,
    '-c': load.clients,
    '--dbnum': load.database ?? 0,
    ...more,
  };
  return ['--csv', ...Object.entries(values).flat().map(String)];
}

/** Throws if the output is not in the format of `--csv`. */
export function parseRedisBenchmark(output: string): LoadResult {
  const rows = output
    .split('\n')
    .filter((line) => line.startsWith('"'))
    .map((line) => line.split('","').map((cell) => cell.replaceAll('"', '')));
  const [names, values] = rows;
  const value = (name: string): number => {
    const number = Number(values?.[names?.indexOf(name) ?? -1]);
    if (!(number >= 0)) throw new Error(`redis-benchmark printed no ${name}:\n${output}`);
    return number;
  };
  return {
    operationsPerSecond: value('rps'),
    p50Ms: value('p50_latency_ms'),
    p99Ms: value('p99_latency_ms'),
    maxMs: value('max_latency_ms'),
  };
}
