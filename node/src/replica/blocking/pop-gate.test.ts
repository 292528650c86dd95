import assert from 'node:assert/strict';
import { test } from 'node:test';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { Waiting } from './testing/waiting.ts';

test('large pops enter the log only as far as there is memory for their deliveries, and all get a job', () => {
  const replica = new Waiting();
  const budgetBytes = replica.store.units.memoryBudgetBytes;
  const job = 'j'.repeat(budgetBytes / 16);
  for (let count = 0; count < 20; count += 1) replica.words('RPUSH', 'large', job);
  replica.call('RPUSH small job');
  for (let count = 0; count < 20; count += 1) replica.wait('BLPOP large 0');
  replica.wait('BLPOP small 0');
  assert.deepEqual(
    replica.log.map(({ args }) => args.at(-2)),
    ['large', 'large', 'large', 'large', 'large', 'small'],
  );
  replica.apply();
  assert.deepEqual([replica.answers.length, replica.store.tallies.poppedElements.written], [21, 21]);
});

test('an unconfirmed job above the memory budget holds up only the pops of other huge jobs', () => {
  const replica = new Waiting();
  const huge = 'j'.repeat(replica.store.units.memoryBudgetBytes + 1);
  const popped = { database: 0, key: 'huge', source: 'LEFT', elements: [huge], expiresAtMs: 0 } as const;
  replica.store.state.deliveries.add('dead 1', 1, popped);
  replica.words('RPUSH', 'large', 'j'.repeat(100_000));
  replica.words('RPUSH', 'huge', 'j'.repeat(5_000_000));
  replica.wait('BLPOP huge 0');
  replica.wait('BLPOP large 0');
  replica.apply();
  assert.equal(replica.answers.length, 1);
  assert.equal(replica.call('LLEN huge'), 1);
});

test('a pop that is held back never enters the log once its client has left', () => {
  const replica = new Waiting();
  replica.store.state.deliveries.refusedGives = 1;
  replica.clients.work(0, true);
  replica.wait('BLPOP jobs 0');
  replica.leave?.();
  replica.clients.work(1_000, true);
  assert.deepEqual([replica.log, replica.clients.count], [[], 0]);
});

test('pops wait while a handover waits for deliveries, but not after it has been given up', () => {
  const replica = new Waiting();
  replica.store.state.deliveries.refusedGives = 1;
  replica.clients.work(0, true);
  replica.wait('BLPOP jobs 0');
  replica.clients.work(100, true);
  assert.equal(replica.log.length, 0);
  replica.clients.work(1_000, true);
  assert.equal(replica.log[0]?.code, INTERNAL.beginWait);
});
