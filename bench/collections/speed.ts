/**
 * Compares the CPU time of each type's most common commands with `SET` and `GET`, without disk or network.
 */
import { Store } from '../../node/src/kv/store.ts';
import { codeOf, CONTEXT, scattered } from './execute.ts';
import { threadMs } from './thread-time.ts';

type Arguments = (key: string, number: number) => string[];

const VALUE = 'sixteen bytes...';
const ROUNDS = 3;
const BATCH = 2_000;

/** Pairs of a write and the read that follows it. */
const COMMANDS: readonly Readonly<Record<string, Arguments>>[] = [
  { SET: (key, number) => [key + number, VALUE], GET: (key, number) => [key + number] },
  { HSET: (key, number) => [key, `field:${number}`, VALUE], HGET: (key, number) => [key, `field:${number}`] },
  { LPUSH: (key) => [key, VALUE], LRANGE: (key) => [key, '0', '9'] },
  { SADD: (key, number) => [key, `member:${number}`] },
  { ZADD: (key, number) => [key, String(number), `member:${number}`], ZRANGE: (key) => [key, '0', '9'] },
  { XADD: (key) => [key, '*', 'field', VALUE] },
];

/** Each write adds an element, and each `SET` a key. */
export function measureSpeed(elements: number): void {
  const rows: Record<string, Record<string, number>> = {};
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const length of [10, 100, elements]) {
      for (const commands of COMMANDS) {
        const store = new Store();
        for (const [name, argumentsOf] of Object.entries(commands)) {
          const us = microsecondsOf(store, name, elements, (index) =>
            argumentsOf(`key:${index % (elements / length)}:`, scattered(index)),
          );
          const row = (rows[name] ??= {});
          const column = `µs, up to ${length} elements`;
          row[column] = Math.min(row[column] ?? us, us);
        }
      }
    }
  }
  console.table(rows);
}

function microsecondsOf(
  store: Store,
  name: string,
  count: number,
  argumentsOf: (index: number) => string[],
): number {
  const code = codeOf(name);
  let totalUs = 0;
  for (let first = 0; first < count; first += BATCH) {
    // Cloning produces flat strings, like those from the parser.
    const batch = structuredClone(Array.from({ length: BATCH }, (_, index) => argumentsOf(first + index)));
    const beforeMs = threadMs();
    for (const args of batch) store.executor.execute(code, args, CONTEXT);
    totalUs += (threadMs() - beforeMs) * 1_000;
  }
  return Number((totalUs / count).toFixed(2));
}
