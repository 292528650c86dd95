import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { commandByName } from '../../kv/execution/registry.ts';
import { KeyedReply, NULL_ARRAY } from '../../../lib/redis/reply.ts';
import { Caller } from '../../kv/testing/caller.ts';
import { ReadGuard } from '../apply/read-guard.ts';
import type { Outcome } from '../replica-api.ts';
import { WaitingReads } from './waiting-reads.ts';

/** A store with one reading client, and the replies that the client has received. */
class Reader extends Caller {
  clockMs = 0;
  readonly guard = new ReadGuard();
  readonly reads = new WaitingReads({
    store: () => this.store,
    nowMs: () => this.clockMs,
    guard: this.guard,
    availability: { isCutOff: false },
    read: () => assert.fail('no read fails here, so none is repeated'),
  });
  outcomes: Outcome[] = [];
  leave: (() => void) | undefined;

  read(line: string): void {
    const [name = '', ...args] = line.split(' ');
    const code = commandByName(name)?.code as number;
    const sink = this.reads.wrapSink(code, args, {
      settle: (_token, outcome) => this.outcomes.push(outcome),
      beginWait: (_token, leave) => {
        this.leave = leave;
      },
    });
    sink.settle(0, this.call(line));
  }

  /** Finishes a turn and returns the replies since the previous call. */
  answers(): Outcome[] {
    this.reads.work({ nowMs: this.nowMs, random: 0 });
    return this.outcomes.splice(0);
  }
}

describe('reads that wait', () => {
  it('are answered with what comes after their beginning', () => {
    const client = new Reader();
    client.call('XADD s 1-1 f old');
    client.read('XREAD BLOCK 0 STREAMS other s $ $');
    assert.deepEqual(client.answers(), []);
    client.call('XADD s 1-2 f new');
    assert.deepEqual(client.answers(), [new KeyedReply([['s', [['1-2', ['f', 'new']]]]])]);
    client.call('XADD s 1-3 f later');
    assert.deepEqual(client.answers(), []);
  });

  it('do not wait when there is something, or when they are not asked to', () => {
    const client = new Reader();
    client.read('XREAD STREAMS s 0');
    client.call('XADD s 1-1 f v');
    client.read('XREAD BLOCK 0 STREAMS s 0');
    assert.deepEqual(client.answers(), [NULL_ARRAY, new KeyedReply([['s', [['1-1', ['f', 'v']]]]])]);
    assert.equal(client.leave, undefined);
  });

  it('are not executed again for the deliveries and acknowledgements of a group', (t) => {
    const client = new Reader();
    client.call('XADD s 1-1 f v');
    client.call('XGROUP CREATE s g 0');
    client.read('XREAD BLOCK 0 STREAMS s $');
    const executions = t.mock.method(client.guard, 'begin').mock;
    client.call('XREADGROUP GROUP g c STREAMS s >');
    client.call('XACK s g 1-1');
    assert.deepEqual([client.answers(), executions.callCount()], [[], 0]);
    client.call('XADD s MAXLEN 1 1-2 f new');
    assert.deepEqual(client.answers(), [new KeyedReply([['s', [['1-2', ['f', 'new']]]]])]);
  });

  it('time out each at its own time', () => {
    const client = new Reader();
    for (const timeoutMs of [300, 100, 0, 200, 100, 250]) client.read(`XREAD BLOCK ${timeoutMs} STREAMS s $`);
    client.leave?.();
    const counts = [100, 200, 250, 300, 9999].map((nowMs) => {
      client.clockMs = nowMs;
      return client.answers().length;
    });
    assert.deepEqual([counts, client.reads.count], [[2, 1, 0, 1, 0], 1]);
  });

  it('end in time, or with their client', () => {
    const client = new Reader();
    client.read('XREAD BLOCK 100 STREAMS s $');
    client.clockMs = 99;
    assert.deepEqual(client.answers(), []);
    client.clockMs = 100;
    assert.deepEqual(client.answers(), [NULL_ARRAY]);
    client.read('XREAD BLOCK 0 STREAMS s $');
    client.leave?.();
    client.call('XADD s 1-1 f v');
    assert.deepEqual(client.answers(), []);
  });
});
