import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Reply } from '../../../../lib/redis/reply.ts';
import { restored, snapshotOf } from '../../../storage/snapshot/format/testing/store-snapshots.ts';
import { commandByName } from '../../execution/registry.ts';
import { FENCED } from '../../execution/session-request.ts';
import { OwnedSlots } from '../../sharding/owned-slots.ts';
import type { Store } from '../../store.ts';
import { Caller } from '../../testing/caller.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { encodeTransaction } from '../../wrappers/multi-exec.ts';

const codeOf = (name: string): number => (commandByName(name) ?? assert.fail(name)).code;

/** A store with the process `p` and the gateway `g`, which records the fates of popped elements. */
class Queue extends Caller {
  readonly fates: string[] = [];
  #lastPosition = 0;

  constructor(store?: Store) {
    super(store);
    this.store.state.deliveries.listener = {
      added: () => undefined,
      settled: ({ elements }, fate) => this.fates.push(`${elements.join('')} ${fate}`),
    };
  }

  get jobs(): Reply {
    return this.call('LRANGE jobs 0 -1');
  }

  log(code: number, ...args: (string | number)[]): Reply {
    this.store.state.timeMs = this.nowMs;
    return this.store.executor.execute(code, args.map(String), { nowMs: this.nowMs, random: 0 });
  }

  pop(number: number, line = 'BLPOP jobs 0'): Reply {
    const [name = '', ...args] = line.split(' ');
    return this.log(INTERNAL.beginWait, 'p', number, 0, codeOf(name), ...args);
  }

  abandon(...numbers: number[]): void {
    this.log(INTERNAL.settleDeliveries, 'p', 0, ...numbers);
  }

  /** Opens the session of connection 1, whose handle is 1. */
  connect(): this {
    this.log(INTERNAL.openConnection, 'g', 1, 1, 'default', 1, 30_000);
    return this;
  }

  popInSession(position: number, confirmed = 0): unknown {
    const tag = { handle: 1, position, previous: this.#lastPosition, confirmed };
    const args = ['p', String(position), '0', String(codeOf('BLPOP')), 'jobs', '0'];
    this.#lastPosition = position;
    return this.store.executor.beginInSession(tag, INTERNAL.beginWait, args, {
      nowMs: this.nowMs,
      random: 0,
    });
  }
}

function filled(): Queue {
  const queue = new Queue();
  queue.call('RPUSH jobs a b c d e');
  return queue;
}

describe('the pops of a process', () => {
  it('return in their order to their ends of the list, and only once', () => {
    const queue = filled();
    queue.pop(1);
    queue.pop(2, 'BLMPOP 0 1 jobs LEFT COUNT 2');
    queue.pop(3, 'BRPOP jobs 0');
    assert.deepEqual(queue.jobs, ['d']);
    queue.abandon(1, 3, 2);
    queue.abandon(1, 3, 2);
    assert.deepEqual(queue.jobs, ['a', 'b', 'c', 'd', 'e']);
  });

  it('are forgotten once they are written, and not when the waits of the process end', () => {
    const queue = filled();
    queue.pop(1);
    queue.pop(2);
    queue.log(INTERNAL.endWaitsOf, 'p');
    queue.log(INTERNAL.settleDeliveries, 'p', 1, 1, 2);
    assert.deepEqual(queue.fates, ['a written', 'b returned']);
    assert.deepEqual([queue.store.state.deliveries.size, queue.store.state.deliveries.bytes], [0, 0]);
  });

  it('follow the setting of their database when the process has died', () => {
    for (const [version, name, value, fate, length] of [
      [8, 'db1-unconfirmed-pops', 'drop', 'a requeued', 5],
      [8, 'db0-unconfirmed-pops', 'drop', 'a dropped', 4],
      [7, 'db1-unconfirmed-pops', 'return', 'a dropped', 4],
      [7, 'db0-unconfirmed-pops', 'return', 'a requeued', 5],
    ] as const) {
      const queue = filled();
      queue.store.state.agreedVersion = version;
      queue.store.state.definitions.set('setting', name, value);
      queue.pop(1);
      queue.log(INTERNAL.expireDeliveries, 'p', 0);
      assert.deepEqual([queue.fates, queue.call('LLEN jobs')], [[fate], length]);
    }
  });

  it('do not expire after a sign of life', () => {
    const queue = filled();
    queue.pop(1);
    const renewal = queue.store.state.deliveries.holder('p')?.renewal ?? assert.fail();
    queue.abandon();
    queue.log(INTERNAL.expireDeliveries, 'p', renewal);
    assert.deepEqual(queue.fates, []);
  });

  it('leave no delivery before version 7, and none if they only move an element', () => {
    const queue = filled();
    queue.pop(1, 'BLMOVE jobs other LEFT LEFT 0');
    queue.store.state.agreedVersion = 6;
    queue.pop(2);
    assert.equal(queue.store.state.deliveries.size, 0);
  });

  it('succeed, and are counted as dropped, if there is no memory for their deliveries', () => {
    const queue = new Queue();
    const job = 'j'.repeat(queue.store.units.memoryBudgetBytes / 16);
    for (let number = 1; number <= 6; number += 1) {
      queue.words('RPUSH', 'jobs', job);
      assert.ok((queue.pop(number) as string[])[1] === job);
    }
    assert.deepEqual([queue.store.state.deliveries.size, queue.fates.length], [5, 1]);
    assert.ok(queue.fates[0]?.endsWith(' dropped'));
  });
});

describe('the pops of a connection behind a gateway', () => {
  it('return beyond the position of its note, which also fences a later pop', () => {
    const queue = filled().connect();
    queue.popInSession(10);
    queue.popInSession(20, 10);
    queue.popInSession(30, 10);
    queue.log(INTERNAL.closeConnections, 'g', 1, 20, 0);
    assert.equal(queue.popInSession(40), FENCED);
    assert.deepEqual(queue.fates, ['a written', 'b written', 'c returned']);
    assert.deepEqual(queue.jobs, ['c', 'd', 'e']);
  });

  it('outlast the end of the session, until the gateway decides', () => {
    const endings = [
      [[INTERNAL.closeConnections, 'g', 1, 0, 0], 'a returned'],
      [[INTERNAL.closeConnections, 'g', 1, 0, 1], 'a requeued'],
      [[INTERNAL.renewGateway, 'g', 1], 'a written'],
      [[INTERNAL.dropGateway, 'g', 0], 'a requeued'],
    ] as const;
    for (const isKilled of [0, 1]) {
      for (const [[code, ...args], fate] of endings) {
        const queue = filled().connect();
        queue.popInSession(10);
        queue.log(INTERNAL.endConnection, 'g', 1, 1, isKilled);
        assert.deepEqual(queue.fates, []);
        queue.log(code, ...args);
        assert.deepEqual([queue.fates, queue.store.state.gateways.size], [[fate], 0]);
      }
    }
  });
});

it('a session that inherits a delivery from before a restore can end', () => {
  const queue = filled();
  const popped = { database: 0, key: 'jobs', end: 'LEFT', elements: ['z'], expiresAtMs: 0 } as const;
  queue.store.state.deliveries.add('g 1', 10, popped, Number.POSITIVE_INFINITY);
  assert.equal(queue.connect().log(INTERNAL.renewGateway, 'g', 1), 1);
});

describe('a returned element', () => {
  it('recreates its list with the expiry time, unless that has passed', () => {
    for (const [delayMs, ttl, fate] of [
      [400, 600, 'a returned'],
      [1_001, -2, 'a discarded'],
    ] as const) {
      const queue = new Queue();
      queue.call('RPUSH jobs a');
      queue.call('PEXPIRE jobs 1000');
      queue.pop(1);
      queue.nowMs += delayMs;
      queue.abandon(1);
      assert.deepEqual([queue.call('PTTL jobs'), queue.fates], [ttl, [fate]]);
    }
  });

  it('is offered to a waiting client, has a revision, and ignores the quota', () => {
    const queue = new Queue();
    queue.call('RPUSH jobs a');
    queue.call('SET filler 1');
    queue.pop(1);
    queue.pop(2);
    queue.store.state.growth = { quotaBytes: 1, diskFull: false };
    const { revision } = queue.store.state;
    queue.abandon(1);
    assert.equal(queue.store.state.revision, revision + 1);
    assert.equal(queue.store.state.waits.get('p', '2')?.offeredAt, 'jobs');
  });

  it('is discarded by a flush of its empty database, unless the flush is rolled back', () => {
    for (const flush of ['FLUSHDB', 'FLUSHALL']) {
      const queue = new Queue();
      queue.call('RPUSH jobs a');
      queue.pop(1);
      const failing = ['PXKV.ROLLBACKONERROR', flush, 'RENAME absent other'].map((line) => {
        const [name = '', ...args] = line.split(' ');
        return { code: codeOf(name), args };
      });
      queue.log(INTERNAL.exec, ...encodeTransaction([], 0, failing));
      assert.deepEqual(queue.fates, []);
      queue.call(flush);
      queue.abandon(1);
      assert.deepEqual([queue.fates, queue.jobs], [['a discarded'], []]);
    }
  });

  it('follows its list to another database', () => {
    const queue = new Queue();
    queue.call('RPUSH jobs a');
    queue.pop(1);
    queue.call('SWAPDB 0 3');
    queue.abandon(1);
    assert.deepEqual(queue.jobs, []);
    queue.call('SWAPDB 0 3');
    assert.deepEqual(queue.jobs, ['a']);
  });

  it('is dropped and counted if its key has another type, or belongs to another shard', () => {
    const ownership = { shard: 0, slots: { first: 0, last: 0 } } as ConstructorParameters<
      typeof OwnedSlots
    >[0];
    for (const obstruct of [
      (queue: Queue) => queue.call('SET jobs text'),
      (queue: Queue) => (queue.store.state.shard = new OwnedSlots(ownership, false)),
    ]) {
      const queue = filled();
      queue.pop(1);
      obstruct(queue);
      queue.abandon(1);
      assert.deepEqual(queue.fates, ['a dropped']);
    }
  });

  it('survives a snapshot, however long it is', () => {
    const original = new Queue();
    const jobs = ['', 'j'.repeat(600_000), 'k'];
    original.words('RPUSH', 'jobs', ...jobs);
    original.pop(1, 'BLMPOP 0 1 jobs RIGHT COUNT 2');
    original.connect().popInSession(10);
    const queue = new Queue(restored(snapshotOf(original.store)).store);
    assert.deepEqual(snapshotOf(queue.store), snapshotOf(original.store));
    queue.log(INTERNAL.closeConnections, 'g', 1, 0, 0);
    queue.abandon(1);
    assert.deepEqual(queue.jobs, jobs);
  });
});
