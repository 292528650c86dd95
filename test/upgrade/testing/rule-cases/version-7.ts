/** The features and limits that cluster version 7 added. */
import assert from 'node:assert/strict';
import { VERSION_7_PROGRAM } from '../../../released/testing/version-7-program.ts';
import {
  beginWait,
  commandsIn,
  configure,
  growth,
  isKnown,
  multi,
  script,
  watching,
  type Words,
} from '../log-commands.ts';
import type { StateMachines } from '../state-machines.ts';
import { assertSome, inEachUnit, range, type RuleCase, SMALL_BUDGETS } from './rule-case.ts';

function everyOption(machines: StateMachines): void {
  const program = VERSION_7_PROGRAM.map((line) => line.split(' ')).filter((words) => isKnown(words, 7));
  program.push('XREADGROUP GROUP g d CLAIM 0 STREAMS s >'.split(' '));
  const replies = program.flatMap((command) => machines.apply(...inEachUnit(command), ['kv.buildindex']));
  for (const pattern of [/RUNNING,DOGS|"DOG"/, /4102444800000-2/, /Number of filters/])
    assertSome(replies, pattern);
}

const opening = (steps: string): Words =>
  `FT.AGGREGATE idx * ${steps} WITHCURSOR COUNT 70 MAXIDLE 100`.split(' ');

/** At this version, cursors count as data, and so make keys be evicted. */
function cursors(machines: StateMachines): void {
  machines.apply(
    'FT.CREATE idx SCHEMA n NUMERIC'.split(' '),
    ...range(300).map((n) => ['HSET', `d${n}`, 'n', n, 'body', 'x'.repeat(500)]),
  );
  const sorted = opening('LOAD * SORTBY 2 @n DESC MAX 300');
  for (const request of [opening('LOAD 1 n'), opening('GROUPBY 1 @n'), sorted]) {
    const id = /(\d+)\]$/.exec(machines.apply(request).join(''))?.[1] ?? assert.fail('there is no cursor');
    machines.apply(['FT.CURSOR', 'READ', 'idx', id], multi(['FT.CURSOR', 'READ', 'idx', id, 'COUNT', '1']));
    machines.restart();
    assertSome(machines.apply(['FT.CURSOR', 'DEL', 'idx', id], request), /OK/);
  }
  assertSome(machines.apply(growth(1), sorted, growth(0)), /OOM/);
  machines.wait(100);
  machines.apply(
    ...range(4).map(() => ['kv.expirecursor']),
    configure('maxmemory 400000 maxmemory-policy allkeys-random'),
  );
  assertSome(machines.apply(sorted, ['DBSIZE']), /^\[[12]?\d?\d\]$/);
}

function negations(machines: StateMachines): void {
  machines.apply(...commandsIn('FT.CREATE idx SCHEMA t TEXT n NUMERIC SORTABLE NOINDEX, HSET d t word n 1'));
  for (const query of ['-@absent:{x}', '@absent:(-word)', '-@n:[1 1]'])
    assertSome(machines.apply(...inEachUnit(['FT.SEARCH', 'idx', query])), /"d"/);
}

/** A polygon above a parabola. */
function cup(vertices: number, inset: number): string {
  const xs = range(vertices - 2 * inset).map((at) => Number(at) + inset);
  return `POLYGON((${xs.map((x) => `${x} ${x * x + inset}`).join(',')}))`;
}

/** At this version, a condition pays for all pairs of edges, so the larger polygons exceed the work budget. */
function polygons(machines: StateMachines): void {
  machines.apply('FT.CREATE idx SCHEMA s GEOSHAPE FLAT'.split(' '), ...SMALL_BUDGETS);
  const replies = [20, 60, 70, 80, 90, 100, 150].flatMap((vertices) => {
    const search = [
      ...'FT.SEARCH idx'.split(' '),
      '@s:[WITHIN $p]',
      ...'NOCONTENT DIALECT 2 PARAMS 2 p'.split(' '),
    ];
    return machines.apply(['HSET', 'd', 's', cup(vertices, 1)], multi([...search, cup(vertices, 0)]));
  });
  assertSome(replies, /"d"/);
  assertSome(replies.slice(-1), machines.version < 8 ? /work exceeds the budget/ : /"d"/);
}

function deliveries(machines: StateMachines): void {
  machines.apply(configure('db0-unconfirmed-pops return'), ['RPUSH', 'queue', ...range(6)]);
  machines.apply(...range(5).map((client) => beginWait(client, ['BLPOP', 'queue', '0'])));
  machines.restart();
  machines.apply(['kv.delivery.settle', '7', '1', '0', '1']);
  assertSome(machines.apply(['LRANGE', 'queue', '0', '-1']), /^\[\["1","5"\]\]$/);
  machines.restart();
  assertSome(machines.apply(['kv.delivery.expire', '7', '0'], ['LLEN', 'queue']), /^\[5\]$/);
}

/** Version 8 changes the outcome of each of these returns. */
function unprotectedPops(machines: StateMachines): void {
  machines.apply(...commandsIn('RPUSH queue a b c d, ZADD sorted 1 a 2 b'));
  machines.apply(...range(3).map((client) => beginWait(client, ['BLPOP', 'queue', '0'])));
  machines.apply(beginWait('3', ['BZPOPMIN', 'sorted', '0']), ['DEL', 'queue']);
  machines.restart();
  for (const number of ['0', '1', '3']) machines.apply(['kv.delivery.settle', '7', '0', number]);
  machines.apply(['kv.delivery.expire', '7', '0']);
  assertSome(machines.apply(['LRANGE', 'queue', '0', '-1']), /^\[\["b","a"\]\]$/);
  assertSome(machines.apply(['ZCARD', 'sorted']), /^\[1\]$/);
}

function exactWatches(machines: StateMachines): void {
  machines.apply(...commandsIn('SET a 1, SET b 1, DEL a'));
  machines.restart();
  const replies = ['a', 'c'].flatMap((key) => machines.apply(watching(key, '0@0', ['INCR', 'b'])));
  assert.notEqual(replies[0], replies[1]);
}

function filterLimits(machines: StateMachines): void {
  machines.apply(['BF.RESERVE', 'long', '0.001', '500000'], ['BF.MADD', 'long', ...range(2_000)]);
  machines.restart();
  machines.apply(...SMALL_BUDGETS, ['kv.safequota', '5000000', '1']);
  assertSome(machines.apply(...inEachUnit(['BF.RESERVE', 'huge', '0.0001', '100000000'])), /ErrorReply/);
}

const removal = (count: number): Words =>
  script(`for i = 1, ${count} do redis.call('DEL', i) end return 'gone'`);

/** At this version, a request has one budget however much is free, and pays for deletions and overwritten values. */
function fixedBudget(machines: StateMachines): void {
  machines.apply(
    ['kv.scriptmemory', String(2 << 20)],
    ['kv.safequota', '100000000', '1'],
    script("for i = 1, 6000 do redis.call('SET', i, i) end"),
    ['SET', 'long', 'x'.repeat(1_500_000)],
  );
  const overwrites = script("local last for i = 1, 30 do last = ('x'):rep(1e5):sub(2):upper() end");
  for (const request of [removal(6_000), overwrites])
    assertSome(machines.apply(request), /budget of 2097152 bytes: it has changed nothing, do the work/);
  assertSome(machines.apply(removal(5_000), multi(['GET', 'long'])), /gone/);
}

export const VERSION_7_CASES: readonly RuleCase[] = [
  { name: 'every option of Bloom filters, aggregations and the newer streams', since: 7, run: everyOption },
  { name: 'cursors', since: 7, run: cursors },
  { name: 'negated conditions that the index cannot test', since: 7, run: negations },
  { name: 'conditions on polygons', since: 7, run: polygons },
  { name: 'deliveries of blocking pops', since: 7, run: deliveries },
  { name: 'pops that are not protected', since: 7, run: unprotectedPops },
  { name: 'watches of absent keys', since: 7, run: exactWatches },
  { name: 'the fixed memory budget', since: 7, run: fixedBudget },
  { name: 'the limits of Bloom filters', since: 7, run: filterLimits },
];
