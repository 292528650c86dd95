import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Store } from '../store.ts';
import { SCRIPT_CODES } from '../wrappers/internal-codes.ts';

function callFound(store: Store, script: string, ...args: string[]): string | undefined {
  store.executor.execute(SCRIPT_CODES.eval, [script, '1', '{a}', ...args], { nowMs: 1, random: 0 });
  return store.rehearsal.takeFinding()?.call;
}

test('without shards, the first call of a script that a shard would refuse is found', () => {
  const cases: [calls: string, found: string | undefined][] = [
    ['get {a}1;keys {a}*;scan 0 match {a}*;sort {a} by {a}*;spublish {a} m;publish b m', undefined],
    ['get {a}1;incr b;get c', 'INCR'],
    ['select 1;get {a}', 'GET'],
    ['dbsize', 'DBSIZE'],
    ['keys *', 'KEYS'],
    ['scan 0', 'SCAN'],
    ['flushdb', 'FLUSHDB'],
    ['flushall', 'FLUSHALL'],
    ['sort {a} by w*', 'SORT'],
    ['spublish b m', 'SPUBLISH'],
  ];
  for (const [calls, found] of cases) {
    const script = calls.replaceAll(/[^;]+/g, (call) => `redis.call('${call.replaceAll(' ', "','")}')`);
    assert.equal(callFound(new Store(), script), found, calls);
  }
});

test('a hot script is sampled until its first finding, and is then examined in every run', () => {
  const store = new Store();
  const run = (key: string): string | undefined => callFound(store, "redis.call('get', ARGV[1])", key);
  for (let index = 0; index < 500; index += 1) assert.equal(run('{a}1'), undefined);
  const found = Array.from({ length: 100 }, () => run('b') ?? '-').join('');
  assert.match(found, /^-{1,20}(GET)+$/);
});
