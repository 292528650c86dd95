/**
 * Random commands on a store that is larger than the buffers, samples and steps of the state machine, and that
 * stays at its quota. Small stores never reach the code for these sizes.
 */
import assert from 'node:assert/strict';
import * as fc from '../../../node/lib/testing/fast-check.ts';
import { commandsIn, configure, growth, inDatabase, multi, script, type Words } from './log-commands.ts';
import { familiesAt, logCommands, numbered, PREPARATION } from './logs.arbitrary.ts';
import { assertSome, range, scored } from './rule-cases/rule-case.ts';
import type { StateMachines } from './state-machines.ts';

/** Keys are prefetched from 20,000 on. The 6,000 that expire take several steps. */
const KEYS = 24_000;
/** A sequence with more than 64 × 128 entries has three levels. */
const ELEMENTS = 9_000;
/** More than a prefetch or a step of eviction takes. */
const MANY = 700;
const COMMANDS_PER_FAMILY = 40;
const LIFETIME_MS = 3_600_000;

/** This database never evicts, and holds a large value of each type under the name of the type. */
const TEMPLATES = 5;
const TYPES = ['string', 'list', 'set', 'zset', 'hash', 'stream', 'json', 'bloom'] as const;

/** The type that each family of commands works on. The others get keys of several types. */
const FAMILY_TYPES: readonly (readonly [RegExp, (typeof TYPES)[number]])[] = [
  [/sorted|geo|place/i, 'zset'],
  [/stream/i, 'stream'],
  [/list/i, 'list'],
  [/set/i, 'set'],
  [/hash|field/i, 'hash'],
  [/JSON/, 'json'],
  [/bit/i, 'string'],
];

function storeTemplates(machines: StateMachines): void {
  const stream = `for n = 1, ${ELEMENTS} do redis.call('XADD', 'stream', '0-' .. n, 'f', n) end`;
  const commands: Words[] = [
    ['SET', 'string', 'x'.repeat(1_100_000)],
    ['RPUSH', 'list', ...range(ELEMENTS), 'x'.repeat(300_000)],
    ['SADD', 'set', ...range(ELEMENTS)],
    ['ZADD', 'zset', ...scored(ELEMENTS)],
    ['HSET', 'hash', ...scored(ELEMENTS), 'f', 'x'.repeat(300_000)],
    ['HPEXPIRE', 'hash', String(LIFETIME_MS), 'FIELDS', String(MANY), ...range(MANY)],
    script(stream),
    ...commandsIn('XGROUP CREATE stream g 0, XREADGROUP GROUP g c COUNT 5000 STREAMS stream >'),
    ['JSON.SET', 'json', '$', JSON.stringify({ a: range(ELEMENTS), b: 1, c: 'b' })],
    ['BF.RESERVE', 'bloom', '0.01', '700000'],
  ];
  machines.apply(configure(`db${TEMPLATES}-maxmemory-policy noeviction`));
  machines.apply(...commands.map((command) => inDatabase(TEMPLATES, command)));
}

const pairsOf = (names: readonly string[]): string[] => names.flatMap((name) => [name, name]);

/** One key in four has a TTL. */
function fill(machines: StateMachines): void {
  const keys = range(KEYS).map((n) => `k${n}`);
  const expiring = keys.filter((_, index) => index % 4 === 0);
  machines.apply(
    ['MSET', ...pairsOf(keys)],
    ['MSETEX', String(expiring.length), ...pairsOf(expiring), 'PX', String(LIFETIME_MS)],
  );
}

/** Writes that need hundreds of victims, whether or not their arguments are long, and long batches. */
function surge(machines: StateMachines): string[] {
  const many = range(MANY);
  return [
    machines.apply(['SET', 'page', 'x'.repeat(50_000), 'PX', String(LIFETIME_MS)]),
    machines.apply(['BF.RESERVE', 'seen', '0.01', '300000'], ['SETRANGE', 'sparse', '400000', 'x']),
    machines.apply(['SET', 'k'.repeat(20_000), 'long key']),
    machines.apply(...many.map((n) => ['APPEND', `k${n}`, 'x'.repeat(100)])),
    machines.apply(multi(['MGET', ...many.map((n) => `k${n}`)], ...many.map((n) => ['INCR', `new${n}`]))),
    machines.apply(script(`for n = 1, ${MANY} do redis.call('SET', 'undone' .. n, n) end error('stop')`)),
    machines.apply(...commandsIn('KEYS k1*, SCAN 0 COUNT 20000, RANDOMKEY, kv.evict 0 ')),
    machines.apply(['DEL', 'page', 'seen', 'sparse', ...many.map((n) => `new${n}`)]),
  ].flat();
}

const sizeOf = (machines: StateMachines, database = 0): number =>
  Number(
    machines
      .apply(inDatabase(database, multi(['DBSIZE'])))
      .join('')
      .slice(1, -1),
  );

/** Undoes what random commands have done to the store and its limits, and leaves no room below the quota. */
function reset(machines: StateMachines, policy: string, types: readonly string[]): void {
  machines.apply(
    growth(0),
    configure('maxmemory 0'),
    ['kv.safequota', '1000000000', '1'],
    ['DEL', 'a', 'b', 'c', 'd'],
  );
  if (sizeOf(machines, TEMPLATES) === 0) storeTemplates(machines);
  if (sizeOf(machines) < KEYS * 0.9) fill(machines);
  for (const [index, type] of types.entries())
    machines.apply(inDatabase(TEMPLATES, ['COPY', type, 'abcd'[index] as string, 'DB', '0']));
  machines.apply(configure(`maxmemory-policy ${policy} maxmemory ${machines.usedBytes}`));
}

export async function useLargeStore(machines: StateMachines, policy: string, seed: number): Promise<void> {
  machines.apply(...PREPARATION);
  reset(machines, policy, []);
  const replies = surge(machines);
  const lost = KEYS - sizeOf(machines);
  if (policy === 'noeviction') assertSome(replies, /OOM/);
  assert.ok(policy === 'noeviction' ? lost <= 0 : lost > MANY, `${policy} has evicted ${lost} keys`);
  assert.equal(sizeOf(machines, TEMPLATES), TYPES.length);
  if (policy.startsWith('volatile')) {
    const permanent = range(KEYS).flatMap((n) => (Number(n) % 4 === 0 ? [] : `k${n}`));
    assert.deepEqual(machines.apply(['EXISTS', ...permanent]), [`[${permanent.length}]`]);
  }
  // From now on, the machines differ in their record ids and in the layout of their pages.
  machines.restartPresent();

  for (const [index, [name, family]] of Object.entries(familiesAt(machines.version)).entries()) {
    const type = FAMILY_TYPES.find(([pattern]) => pattern.test(name))?.[1];
    const mixed = [0, 3].map((offset) => TYPES[(seed + index + offset) % TYPES.length] as string);
    reset(machines, policy, type === undefined ? mixed : [type, type]);
    const arbitrary = fc.noBias(logCommands(family.requests, machines.version));
    const commands = numbered(
      await fc.sample(arbitrary, { seed: seed + index, numRuns: COMMANDS_PER_FAMILY }),
    );
    for (const command of commands) machines.apply(command);
  }

  reset(machines, policy, []);
  machines.apply('FT.CREATE all ON HASH SCHEMA n NUMERIC'.split(' '), ['kv.buildindex']);
  surge(machines);
  machines.wait(LIFETIME_MS);
  surge(machines);
  machines.restart();
}
