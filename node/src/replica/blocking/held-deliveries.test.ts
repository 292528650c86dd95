import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { commandByName } from '../../kv/execution/registry.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { forgetProcesses } from '../apply/resume-store.ts';
import { Failure, type PopReceipt } from '../replica-api.ts';
import { Waiting } from './testing/waiting.ts';

function withJobs(): Waiting {
  const replica = new Waiting();
  replica.call('RPUSH jobs a b c');
  return replica;
}

/** Pops a job whose reply has not been written yet. */
function popUndecided(replica: Waiting): PopReceipt {
  let receipt: PopReceipt | undefined;
  replica.wait('BLPOP jobs 0', (_token, given) => (receipt = given) !== undefined);
  replica.apply();
  return receipt ?? assert.fail('the pop has a delivery');
}

const undecided = (replica: Waiting): number => replica.store.state.deliveries.size;

describe('the verdict on a direct pop', () => {
  it('rides with a pop after 20 ms, or goes alone after 250 ms, if its database drops pops in doubt', () => {
    const replica = withJobs();
    replica.store.state.definitions.set('setting', 'db0-unconfirmed-pops', 'drop');
    popUndecided(replica).settle(true);
    replica.apply();
    assert.equal(undecided(replica), 1);
    replica.clockMs = 20;
    replica.wait('BLPOP jobs 0');
    assert.deepEqual(
      replica.log.map(({ code }) => code),
      [INTERNAL.settleDeliveries, INTERNAL.beginWait],
    );
    replica.apply();
    assert.ok(replica.clients.isEndingWaits, 'a planned exit waits for the last verdict');
    replica.clockMs = 270;
    replica.apply();
    assert.deepEqual([undecided(replica), replica.clients.isEndingWaits], [0, false]);
  });

  it('is logged at once if a crash would repeat the job', () => {
    const replica = withJobs();
    popUndecided(replica).settle(true);
    replica.apply();
    assert.equal(undecided(replica), 0);
  });

  it('returns the job once, although its first attempt had an unknown outcome', () => {
    const replica = withJobs();
    popUndecided(replica).settle(false);
    replica.clients.work(0, true);
    const { code, args, sink } = replica.log.shift() ?? assert.fail('the verdict is logged at once');
    sink.settle(0, new Failure('unknown', 'the leader has changed'));
    replica.clockMs = 1_000;
    replica.apply();
    replica.store.executor.execute(code, args, { nowMs: 0, random: 0 });
    assert.deepEqual(replica.call('LRANGE jobs 0 -1'), ['a', 'b', 'c']);
  });

  it('is not needed after a switchover of version 7, which reports only a reply that was not written', () => {
    const replica = withJobs();
    replica.store.state.agreedVersion = 7;
    const [written, abandoned] = [popUndecided(replica), popUndecided(replica)];
    written.settle(true);
    abandoned.settle(false);
    forgetProcesses(replica.store);
    replica.apply();
    assert.equal(undecided(replica), 0);
    assert.deepEqual(replica.notices, [
      // The digest is that of `printf %s jobs | sha256sum`.
      '1 element popped from the key sha256:5d9a17cb70b9733a in database 0 may have been lost, because the client gave up during a switchover',
    ]);
  });
});

it('a pop that never blocks returns its job if it is applied after it has timed out', () => {
  const replica = withJobs();
  const sink = { settle: () => undefined, takeReceipt: () => false };
  for (let count = 0; count < 2; count += 1)
    replica.clients.pop(commandByName('LPOP')?.code ?? assert.fail(), ['jobs'], sink, 0);
  const late = replica.log.pop() ?? assert.fail('the pop is logged');
  late.sink.settle(0, new Failure('unknown', 'timed out'));
  replica.log.push({ ...late, sink });
  replica.apply();
  assert.deepEqual([replica.call('LRANGE jobs 0 -1'), undecided(replica)], [['b', 'c'], 0]);
});

it('an earlier process of the replica expires again if its pop follows its expiry in the log', () => {
  const replica = withJobs();
  const pop = [String(commandByName('BLPOP')?.code), 'jobs', '0'];
  for (const number of ['1', '2']) {
    replica.store.executor.execute(INTERNAL.beginWait, ['1-1', number, '0', ...pop], { nowMs: 0, random: 0 });
    assert.equal(undecided(replica), 1);
    replica.apply();
    assert.equal(undecided(replica), 0);
  }
  assert.equal(replica.store.tallies.poppedElements.requeued, 2);
});
