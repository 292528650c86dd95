import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ErrorReply, Reply } from '../../../../lib/redis/reply.ts';
import * as fc from '../../../../lib/testing/fast-check.ts';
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

  /** Sends a request of the connection, whose position is then the next multiple of 10. */
  send(line: string): Reply {
    const tag = { handle: 1, position: this.#lastPosition + 10, previous: this.#lastPosition, confirmed: 0 };
    const [name = '', ...args] = line.split(' ');
    this.#lastPosition = tag.position;
    const context = { nowMs: this.nowMs, random: 0 };
    return this.store.executor.beginInSession(tag, codeOf(name), args, context) as Reply;
  }

  /** Closes the connection, which has had no reply. */
  close(): void {
    this.log(INTERNAL.closeConnections, 'g', 1, 0, 0);
  }

  /** Runs the lines as one transaction. */
  transact(...lines: string[]): Reply {
    const commands = lines.map((line) => {
      const [name = '', ...args] = line.split(' ');
      return { code: codeOf(name), args };
    });
    return this.log(INTERNAL.exec, ...encodeTransaction([], 0, commands));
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

  it('are counted as dropped in version 7 if there is no memory for their deliveries', () => {
    const queue = new Queue();
    queue.store.state.agreedVersion = 7;
    const job = 'j'.repeat(queue.store.units.memoryBudgetBytes / 16);
    for (let number = 1; number <= 6; number += 1) {
      queue.words('RPUSH', 'jobs', job);
      assert.ok((queue.pop(number) as string[])[1] === job);
    }
    assert.deepEqual([queue.store.state.deliveries.size, queue.fates.length], [5, 1]);
    assert.ok(queue.fates[0]?.endsWith(' dropped'));
  });

  it('are never dropped for lack of memory, but refused in the end', () => {
    const queue = new Queue();
    const job = 'j'.repeat(queue.store.units.memoryBudgetBytes / 16);
    const replies = Array.from({ length: 33 }, (_, number) => {
      queue.words('RPUSH', 'jobs', job);
      return queue.pop(number + 1);
    });
    assert.match((replies.at(-1) as ErrorReply).message, /^OOM .* not executed/);
    queue.log(INTERNAL.expireDeliveries, 'p', 0);
    assert.equal(queue.call('LLEN jobs'), 33);
  });

  it('keep their order, whenever each of them returns', async () => {
    const step = fc.record({ isPop: fc.boolean(), count: fc.integer({ min: 1, max: 3 }), pick: fc.nat() });
    const property = fc.property(fc.constantFrom('LEFT', 'RIGHT'), fc.array(step), (end, steps) => {
      let queue = new Queue();
      const jobs = Array.from({ length: 40 }, (_, index) => `job${index}`);
      queue.words('RPUSH', 'jobs', ...jobs);
      const pending: number[] = [];
      for (const [index, { isPop, count, pick }] of steps.entries()) {
        // One pop cannot return around the elements of another.
        const most = queue.fates.length === 0 ? count : 1;
        if (isPop)
          queue.pop(pending[pending.push(index + 1) - 1] as number, `BLMPOP 0 1 jobs ${end} COUNT ${most}`);
        else if (pending.length > 0) queue.abandon(...pending.splice(pick % pending.length, 1));
      }
      queue = new Queue(restored(snapshotOf(queue.store)).store);
      for (const number of pending) queue.abandon(number);
      assert.deepEqual(queue.jobs, jobs);
    });
    await fc.assert(property, { numRuns: 300 });
  });

  it('keep their order if a later client has taken its element first', () => {
    const queue = new Queue();
    queue.pop(1);
    queue.pop(2);
    queue.call('RPUSH jobs a b c');
    for (const number of [2, 1]) queue.log(INTERNAL.takeForWait, 'p', number);
    queue.abandon(1);
    queue.abandon(2);
    assert.deepEqual(queue.jobs, ['a', 'b', 'c']);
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
  const popped = { database: 0, key: 'jobs', source: 'LEFT', elements: ['z'], expiresAtMs: 0 } as const;
  queue.store.state.deliveries.add('g 1', 10, popped);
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
      queue.transact('PXKV.ROLLBACKONERROR', flush, 'RENAME absent other');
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

  it('is dropped and counted if its key has got another type, or belongs to another shard', () => {
    const ownership = { shard: 0, slots: { first: 0, last: 0 } } as ConstructorParameters<
      typeof OwnedSlots
    >[0];
    for (const obstruct of [
      (queue: Queue) => [queue.call('LTRIM jobs 1 0'), queue.call('SADD jobs member')],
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

function afterPop(version: number, fill: string, line: string): Queue {
  const queue = new Queue().connect();
  queue.store.state.agreedVersion = version;
  queue.call(fill);
  queue.call('PEXPIRE k 5000');
  if (line.startsWith('B')) queue.pop(1, line);
  else queue.send(line);
  return queue;
}

describe('a pop of any kind', () => {
  const KINDS = [
    ['RPUSH k a b c', 'LRANGE k 0 -1', ['LPOP k', 'RPOP k 2', 'LPOP k 9', 'LMPOP 2 x k RIGHT COUNT 2']],
    ['SADD k a b c', 'SMISMEMBER k a b c', ['SPOP k', 'SPOP k 2', 'SPOP k 9']],
    [
      'ZADD k -inf a 0.1 b 1e300 c',
      'ZRANGE k 0 -1 WITHSCORES',
      ['ZPOPMIN k', 'ZPOPMAX k 9', 'ZMPOP 1 k MIN COUNT 2', 'BZPOPMIN k 0', 'BZMPOP 0 1 k MAX COUNT 9'],
    ],
  ] as const;

  for (const [fill, read, lines] of KINDS) {
    for (const line of lines) {
      it(`returns what ${line} has taken, also from a snapshot`, () => {
        const untouched = new Queue();
        untouched.call(fill);
        const queue = new Queue(restored(snapshotOf(afterPop(8, fill, line).store)).store);
        assert.notDeepEqual(queue.call(read), untouched.call(read));
        queue.abandon(1);
        queue.close();
        assert.deepEqual([queue.call(read), queue.call('PTTL k')], [untouched.call(read), 5000]);
        assert.equal(afterPop(7, fill, line).store.state.deliveries.size, 0);
      });
    }
  }

  it('leaves a newer score as it is', () => {
    const queue = afterPop(8, 'ZADD k 1 a 2 b', 'ZPOPMIN k 2');
    queue.call('ZADD k 3 a');
    queue.close();
    assert.deepEqual(queue.call('ZRANGE k 0 -1'), ['b', 'a']);
  });

  it('leaves no delivery if it takes nothing, or runs in a script', () => {
    const queue = filled().connect();
    for (const line of [
      'LPOP jobs 0',
      'LPOP absent',
      'SPOP jobs',
      "EVAL return(redis.call('LPOP','jobs')) 0",
    ])
      queue.send(line);
    assert.deepEqual([queue.store.state.deliveries.size, queue.call('LLEN jobs')], [0, 4]);
  });
});

/** Pops `a`, runs the lines, and lets `a` return. */
function afterReturn(elements: string, change: (queue: Queue) => unknown, version = 8): Queue {
  const queue = new Queue();
  queue.store.state.agreedVersion = version;
  queue.call(`RPUSH jobs ${elements}`);
  queue.call('RPUSH fresh new');
  queue.pop(1);
  change(queue);
  queue.abandon(1);
  return queue;
}

describe('the name of a key', () => {
  const ENDINGS = [
    ['DEL jobs'],
    ['UNLINK other jobs', 'RPUSH jobs token'],
    ['SET jobs text', 'GETDEL jobs'],
    ['SET jobs text PXAT 1'],
    ['RENAME fresh jobs'],
    ['COPY fresh jobs REPLACE'],
    ['SORT fresh ALPHA STORE jobs'],
    ['SORT absent STORE jobs'],
    ['SUNIONSTORE jobs absent'],
    ['ZUNIONSTORE jobs 1 absent'],
    ['ZRANGESTORE jobs absent 0 -1'],
    ['GEOSEARCHSTORE jobs absent FROMLONLAT 0 0 BYRADIUS 1 m'],
    ['BITOP NOT jobs absent'],
    ['PEXPIREAT jobs 0', 'PERSIST jobs', 'RPUSH jobs token'],
  ];
  for (const lines of ENDINGS) {
    it(`takes no element back after ${lines.join(', ')}, even if the pop has emptied it`, () => {
      for (const elements of ['a', 'a b']) {
        const alone = afterReturn(elements, (queue) => lines.map((line) => queue.call(line)));
        const together = afterReturn(elements, (queue) => queue.transact(...lines));
        assert.deepEqual([alone.fates, together.fates], [['a discarded'], ['a discarded']]);
      }
    });
  }

  it('takes it back in version 7, and after a deletion that is rolled back or in another database', () => {
    for (const queue of [
      afterReturn('a', (each) => each.call('DEL jobs'), 7),
      afterReturn('a', (each) => each.transact('PXKV.ROLLBACKONERROR', 'DEL jobs', 'RENAME absent other')),
      afterReturn('a', (each) => each.transact('SWAPDB 0 1', 'DEL jobs', 'SWAPDB 0 1')),
    ])
      assert.deepEqual(queue.jobs, ['a']);
  });

  it('takes it back after other elements have been removed or added', () => {
    for (const line of ['LPOP jobs', 'LMOVE jobs other LEFT LEFT', 'LREM jobs 0 b']) {
      const queue = afterReturn('a b', (each) => [each.call(line), each.call('RPUSH jobs c')]);
      assert.deepEqual(queue.jobs, ['a', 'c']);
    }
  });

  it('applies a later expiry time to the element, even if the pop has emptied it', () => {
    for (const elements of ['a', 'a b']) {
      for (const [lines, fate, ttl] of [
        [['PEXPIRE jobs 1000'], 'a discarded', -2],
        [['PEXPIRE jobs 1000', 'PEXPIRE jobs 3000 GT', 'PEXPIRE jobs 10 NX'], 'a returned', 1000],
        [['PEXPIRE jobs 1000', 'PERSIST jobs'], 'a returned', -1],
      ] as const) {
        const queue = afterReturn(elements, (each) => {
          for (const line of lines) each.call(line);
          each.nowMs += 2000;
        });
        assert.deepEqual([queue.fates, queue.call('PTTL jobs')], [[fate], ttl]);
      }
    }
  });

  it('passes the element on to its new name', () => {
    const renamed = afterReturn('a b', (queue) => queue.call('RENAME jobs fresh'));
    assert.deepEqual([renamed.jobs, renamed.call('LRANGE fresh 0 -1')], [[], ['a', 'b']]);
    const moved = afterReturn('a b', (queue) => queue.call('MOVE jobs 1'));
    moved.call('SWAPDB 0 1');
    assert.deepEqual(moved.jobs, ['a', 'b']);
    const purged = afterReturn('a b', (queue) => queue.transact('RENAME jobs trash', 'DEL trash'));
    assert.deepEqual(purged.fates, ['a discarded']);
  });
});
