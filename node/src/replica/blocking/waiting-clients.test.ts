import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { commandByName } from '../../kv/execution/registry.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { NULL_ARRAY } from '../../../lib/redis/reply.ts';
import { OFFER_MS_MAX, WAIT_RETRY_MS } from '../limits.ts';
import { Failure, NotPrimary } from '../replica-api.ts';
import { Waiting, type Written } from './testing/waiting.ts';

describe('the clients of a replica that wait', () => {
  it('are answered when an element is there, or when their time is over', () => {
    const replica = new Waiting();
    replica.wait('BLPOP l 0');
    replica.wait('BLPOP l 0.1');
    replica.apply();
    replica.call('RPUSH l 1');
    replica.apply();
    assert.deepEqual(replica.answers, [['l', '1']]);
    replica.clockMs = 100;
    replica.clients.work(replica.clockMs, true);
    assert.deepEqual(replica.answers.at(-1), NULL_ARRAY);
    replica.apply();
    assert.equal(replica.store.state.waits.size, 0);
  });

  it('are refused when the cluster stops serving, unless their first command may still take an element', () => {
    const replica = new Waiting();
    const refusal = new NotPrimary('giving');
    replica.wait('BLPOP l 0');
    replica.apply();
    replica.wait('BLPOP l 0');
    replica.clients.refuseForRole(refusal);
    assert.deepEqual(replica.answers, [refusal]);
    replica.log.shift()?.sink.settle(0, refusal);
    assert.deepEqual(replica.answers, [refusal, refusal]);
  });

  it('take nothing with them when they go', () => {
    const replica = new Waiting();
    replica.wait('BLPOP l 0');
    replica.apply();
    replica.call('RPUSH l 1');
    replica.leave?.();
    replica.apply();
    assert.deepEqual(replica.answers, []);
    assert.equal(replica.call('LLEN l'), 1);
    assert.equal(replica.store.state.waits.size, 0);
  });

  it('are not told that their time is over while an element may be on its way', () => {
    const replica = new Waiting();
    replica.wait('BLPOP l 0.1');
    replica.apply();
    replica.call('RPUSH l 1');
    replica.clients.work(0, true);
    const take = replica.log.shift() as Written;
    assert.equal(take.code, INTERNAL.takeForWait);
    replica.clockMs = 200;
    replica.clients.work(replica.clockMs, true);
    assert.deepEqual(replica.answers, []);
    replica.log.unshift(take);
    replica.apply();
    assert.deepEqual(replica.answers, [['l', '1']]);
  });

  it('get their element although a leader is lost, once', () => {
    const replica = new Waiting();
    replica.wait('BLPOP l 0');
    replica.apply();
    replica.call('RPUSH l 1 2');
    replica.clients.work(0, true);
    const take = replica.log.shift() as Written;
    take.sink.settle(0, new Failure('unknown', 'no quorum'));
    // The command is still applied later.
    replica.clockMs = WAIT_RETRY_MS;
    replica.clients.work(replica.clockMs, true);
    replica.store.executor.execute(take.code, take.args, { nowMs: 0, random: 0 });
    replica.apply();
    assert.deepEqual(replica.answers, [['l', '1']]);
    assert.equal(replica.call('LLEN l'), 1);
  });

  it('keep waiting when the others took their replica for dead', () => {
    const replica = new Waiting();
    replica.wait('BLPOP l 0');
    replica.apply();
    replica.store.executor.execute(INTERNAL.endWaitsOf, ['1-2'], { nowMs: 0, random: 0 });
    assert.equal(replica.store.state.waits.size, 0);
    replica.apply();
    replica.call('RPUSH l 1');
    replica.apply();
    assert.deepEqual(replica.answers, [['l', '1']]);
  });

  it('are told at a shutdown that a request on its way to the log may be done', () => {
    const replica = new Waiting();
    replica.wait('BLPOP empty 0');
    replica.apply();
    replica.wait('BLPOP l 0');
    replica.clients.refuseAll('shutting down');
    assert.deepEqual(
      replica.answers.map((answer) => (answer as Failure).kind),
      ['notDone', 'unknown'],
    );
  });

  it('do not wait behind those of a process that has ended', () => {
    const replica = new Waiting();
    const code = String(commandByName('BLPOP')?.code);
    for (const process of ['1-1', '7-1'])
      replica.store.executor.execute(INTERNAL.beginWait, [process, '1', '0', code, 'l', '0'], {
        nowMs: 0,
        random: 0,
      });
    replica.wait('BLPOP l 0');
    replica.apply();
    // The wait of this replica's earlier process ended immediately. The other replica does not respond.
    assert.equal(replica.store.state.waits.size, 2);
    replica.call('RPUSH l 1');
    replica.apply();
    assert.deepEqual(replica.answers, []);
    replica.clockMs = OFFER_MS_MAX + 1;
    replica.apply();
    assert.deepEqual(replica.answers, [['l', '1']]);
  });
});
