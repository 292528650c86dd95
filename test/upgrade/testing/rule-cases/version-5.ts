/** The features and limits that cluster version 5 added. */
import assert from 'node:assert/strict';
import { beginWait, commandsIn, configure, inDatabase, multi, script, type Words } from '../log-commands.ts';
import type { StateMachines } from '../state-machines.ts';
import { assertChange, assertSome, inEachUnit, range, type RuleCase } from './rule-case.ts';

export const SMALL_MEMORY = ['kv.scriptmemory', String(16 << 20)];
const CLUSTER = 'c'.repeat(32);
export const OTHER = 'd'.repeat(32);

export const step = (name: string, fields: object = {}): Words => [
  'kv.replicate',
  JSON.stringify({ step: name, ...fields, cluster: CLUSTER }),
];

function sessions(machines: StateMachines): void {
  machines.apply(SMALL_MEMORY, ['SETRANGE', 'long', String(6 << 20), 'x']);
  const [id = ''] = machines.apply(['kv.gateway.open', 'g', '1', '1', 'default', '9', '30000']);
  const send = (handle: string, position: number, words: Words): string => {
    const reply = machines.applyTagged(
      { handle: Number(handle), position, previous: position - 1, confirmed: 0 },
      words,
    );
    machines.restart();
    return reply;
  };
  assert.match(send(id, 1, ['GETDEL', 'long']), /rolled back/);
  machines.apply(['DEL', 'long']);
  // The repeated request and the one after a gap must not run.
  for (const position of [2, 2, 4]) send(id, position, ['INCR', 'counter']);
  send(id, 3, ['GET', 'counter']);
  send(
    id,
    4,
    multi(['HSET', 'hash', 'f', 'v'], ['HGETALL', 'hash'], ['INCR', 'hash'], ['ZINCRBY', 'z', '0.5', 'm']),
  );
  send(id, 5, beginWait('1', ['BLPOP', 'jobs', '0']));
  const [handle = ''] = machines.apply(['kv.gateway.resume', 'g', '1', '2', 'default', id, '2']);
  send(id, 5, ['INCR', 'counter']);
  send(handle, 5, beginWait('2', ['BLPOP', 'jobs', '0']));
  machines.apply(['RPUSH', 'jobs', 'resumed']);
  assert.match(send(handle, 5, ['kv.wait.take', '7', '2']), /resumed/);
  assert.deepEqual(machines.apply(['INCR', 'counter']), ['2']);
  for (const command of commandsIn(`kv.gateway.confirm ${handle} 4, kv.gateway.resume g 1 2 default ${id} 0,
    kv.gateway.resume g 1 3 wide ${id} 0, kv.gateway.open g 2 1 wide 10 30000, kv.gateway.end g 1 ${id} 0,
    kv.gateway.end g 1 ${handle} 1, kv.gateway.open g 1 4 default 9 30000, kv.gateway.renew g 2 2 2,
    kv.gateway.drop g 1, kv.gateway.drop g 0`)) {
    machines.apply(command);
    machines.restart();
  }
  assertSome(
    machines.apply(
      ...range(130).map((gateway) => ['kv.gateway.open', gateway, '1', '1', 'default', '9', '1000']),
    ),
    /ErrorReply/,
  );
}

function messagesAndSettings(machines: StateMachines): void {
  machines.apply(...commandsIn('kv.logmessages 1, kv.publish 0 news a, kv.publish 1 news b, PUBLISH news c'));
  machines.restart();
  machines.apply(
    ['kv.logmessages', '0'],
    ...commandsIn('HSET a f v, HPEXPIRE a 9000 FIELDS 1 f, XADD b 1 f v'),
  );
  for (const format of ['valkey', 'paxoskv', 'redis'])
    assertSome(machines.apply(configure(`dump-format ${format}`), ['DUMP', 'a'], ['DUMP', 'b']), /OK/);
  machines.apply(configure('track-idle-time yes'), configure('replication-topology none'));
}

/** Applies each step twice, and probes what is then served. Only `{a}` is in the upper hash slots. */
export function takeSteps(machines: StateMachines, steps: readonly Words[]): void {
  const probes = commandsIn('INCR {a}, INCR {b}, MSET {a} 1 {b} 1, DBSIZE, MOVE {b} 1').flatMap(inEachUnit);
  for (const each of steps) {
    assert.match(machines.apply(each, each)[0] ?? '', /OK/, each[1]);
    machines.apply(...probes, inDatabase(1, ['INCR', '{a}']));
    machines.restart();
  }
}

function failedHandovers(kind: 'open' | 'split', fields: object): Words[] {
  const endpoints = ['http://other:9379'];
  return [
    step(kind, { number: 1, endpoints, ...fields }),
    step('abort', { number: 1, reason: 'it was cancelled' }),
    step(kind, { number: 2, endpoints, ...fields }),
    step('give', { number: 2, to: OTHER }),
    step('reclaim', { number: 2, to: OTHER, reason: 'it was declined' }),
  ];
}

function failedSwitchovers(machines: StateMachines): void {
  takeSteps(machines, [
    ...failedHandovers('open', { to: OTHER }),
    step('fence', { lineage: CLUSTER, promotions: 1 }),
  ]);
}

function failedSplits(machines: StateMachines): void {
  takeSteps(machines, [
    step('enable', { endpoints: ['http://own:9379'] }),
    ...failedHandovers('split', { shard: 1, firstSlot: 8192 }),
    step('disable'),
  ]);
}

function ceilings(machines: StateMachines): void {
  machines.apply(...range(300).map((id) => ['XADD', 'stream', `1-${id}`, 'f', 'v']), [
    'XGROUP',
    'CREATE',
    'stream',
    'g',
    '0',
  ]);
  machines.apply(['RPUSH', 'list', ...range(100)], ['kv.safequota', '100000', '1']);
  const grow = script("#!lua flags=allow-oom\nreturn redis.call('APPEND', 'a', ARGV[1])", 'x'.repeat(500));
  const replies = machines.apply(...range(230).map(() => grow));
  assert.match(replies.at(-1) ?? '', machines.version < 5 ? /^115000$/ : /OOM/);
  machines.apply(['XREADGROUP', 'GROUP', 'g', 'consumer', 'STREAMS', 'stream', '>']);
  assertSome(machines.apply(...range(100).map((key) => ['RPOPLPUSH', 'list', key])), /OOM/);
}

function blockedClients(machines: StateMachines): void {
  machines.apply(SMALL_MEMORY);
  const waits = range(8).map((client) =>
    beginWait(client, ['BLPOP', ...range(300).map((key) => `${client}:${key}`.padEnd(1000)), '0']),
  );
  machines.apply(...waits.slice(0, -1));
  assertChange(machines, waits.slice(-1), 5, /WAITING/, /OOM/);
}

export const VERSION_5_CASES: readonly RuleCase[] = [
  { name: 'the sessions of gateways', since: 5, run: sessions },
  { name: 'logged messages and the settings of version 5', since: 5, run: messagesAndSettings },
  { name: 'switchovers that fail', since: 5, run: failedSwitchovers },
  { name: 'splits that fail', since: 5, run: failedSplits },
  { name: 'the ceilings above the quota', since: 4, run: ceilings },
  { name: 'the memory of blocked clients', since: 4, run: blockedClients },
];
