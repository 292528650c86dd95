/**
 * Preloaded with `--import` into replicas and paxosctl: the store gets bugs that certain keys trigger. Each
 * strikes after the store has begun to change. If `APPLY_BUGS_ONLY_IN` is set, only the replica whose
 * directory has that name gets them.
 */
import type { RecordImage } from '../../node/src/kv/heap/key-record.ts';
import { Records } from '../../node/src/kv/database/records.ts';
import { Database } from '../../node/src/kv/database/database.ts';

const only = process.env['APPLY_BUGS_ONLY_IN'];

function after<Target extends object>(
  prototype: Target,
  method: keyof Target,
  strike: (...args: never[]) => void,
): void {
  const original = prototype[method] as (...args: unknown[]) => unknown;
  Reflect.set(prototype, method, function (this: Target, ...args: never[]): unknown {
    const result = original.apply(this, args);
    strike(...args);
    return result;
  });
}

function exhaustHeap(): never {
  const hoard: number[][] = [];
  for (;;) hoard.push(hoard[0]?.slice() ?? Array.from({ length: 100_000 }, Math.random));
}

if (only === undefined || process.argv.some((argument) => argument.endsWith(`/${only}`))) {
  after(Records.prototype, 'add', ({ key, type, value }: RecordImage) => {
    if (key.startsWith('bug:throw'))
      throw new TypeError(`injected bug near ${type === 'string' ? value : type}`);
    if (key.startsWith('bug:heap')) exhaustHeap();
    if (key.startsWith('bug:allocate')) throw new RangeError('Array buffer allocation failed');
  });
  after(Records.prototype, 'remove', (_id: number, key: string) => {
    if (key.startsWith('bug:expiry')) throw new RangeError('injected bug');
  });
  after(Database.prototype, 'peekString', (key: string) => {
    if (key === 'bug:read') throw new TypeError('injected bug');
  });
}
