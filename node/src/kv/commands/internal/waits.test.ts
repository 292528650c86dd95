import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { commandByName } from '../../execution/registry.ts';
import { WRONG_TYPE } from '../../error-replies.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { Double, ErrorReply, KeyedReply, NULL_ARRAY, OK } from '../../../../lib/redis/reply.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import { Caller } from '../../testing/caller.ts';
import { type Wait, WAITING } from '../../state/waits.ts';

function nameOf({ process, number }: Wait): string {
  return process + number;
}

/** A store that records the notifications about blocked clients, such as `offer a1` and `end a1`. */
class Waiters extends Caller {
  heard: string[] = [];

  constructor() {
    super();
    this.store.state.waits.listener = {
      began: () => undefined,
      offered: (wait) => this.heard.push(`offer ${nameOf(wait)}`),
      ended: (wait) => this.heard.push(`end ${nameOf(wait)}`),
    };
  }

  /** `client` is a letter, which identifies its process, followed by a digit. */
  begin(client: string, line: string, ticket = '0'): Reply {
    const [name = '', ...args] = line.split(' ');
    const code = commandByName(name)?.code;
    return this.#execute(INTERNAL.beginWait, ...Array.from(client), ticket, String(code), ...args);
  }

  take(client: string): Reply {
    return this.#execute(INTERNAL.takeForWait, ...Array.from(client));
  }

  end(client: string): Reply {
    return this.#execute(INTERNAL.endWait, ...Array.from(client));
  }

  endAllOf(process: string): Reply {
    return this.#execute(INTERNAL.endWaitsOf, process);
  }

  /** The notifications since the last call. */
  news(): string[] {
    return this.heard.splice(0);
  }

  #execute(code: number, ...args: string[]): Reply {
    return this.store.executor.execute(code, args, { nowMs: this.nowMs, random: 0 });
  }
}

describe('clients that wait', () => {
  it('do not wait when there is an element', () => {
    const store = new Waiters();
    store.call('RPUSH l 1 2');
    assert.deepEqual(store.begin('a1', 'BLPOP nothing l 0'), ['l', '1']);
    assert.deepEqual(store.begin('a2', 'BRPOP l 0'), ['l', '2']);
    assert.equal(store.store.state.waits.size, 0);
  });

  it('are offered elements in the order in which they came, whichever process they belong to', () => {
    const store = new Waiters();
    for (const client of ['a1', 'b1', 'a2']) assert.equal(store.begin(client, 'BLPOP l 0'), WAITING);
    store.call('RPUSH l 1 2');
    assert.deepEqual(store.news(), ['offer a1', 'offer b1']);
    // The second client takes its element first, but still gets the second element.
    assert.deepEqual(store.take('b1'), ['l', '2']);
    assert.deepEqual(store.take('a1'), ['l', '1']);
    assert.equal(store.call('EXISTS l'), 0);
    store.call('LPUSH l 3');
    assert.deepEqual(store.news(), ['end b1', 'end a1', 'offer a2']);
  });

  it('come before clients that come later', () => {
    const store = new Waiters();
    store.begin('a1', 'BLPOP l 0');
    store.call('RPUSH l 1');
    assert.equal(store.begin('b1', 'BLPOP l 0'), WAITING);
    assert.deepEqual(store.take('a1'), ['l', '1']);
  });

  it('leave the element in its place when they are gone, for whoever is next', () => {
    const store = new Waiters();
    for (const client of ['a1', 'a2', 'b1']) store.begin(client, 'BLPOP l 0');
    store.call('RPUSH l 1');
    assert.equal(store.end('a1'), 1);
    assert.deepEqual(store.news(), ['offer a1', 'end a1', 'offer a2']);
    assert.equal(store.endAllOf('a'), 1);
    assert.deepEqual(store.news(), ['end a2', 'offer b1']);
    assert.deepEqual(store.call('LRANGE l 0 -1'), ['1']);
    assert.deepEqual(store.take('b1'), ['l', '1']);
    assert.equal(store.take('b1'), 0);
  });

  it('keep waiting when another client was faster, in their old place', () => {
    const store = new Waiters();
    store.begin('a1', 'BLPOP l 0');
    store.begin('b1', 'BLPOP l 0');
    store.call('RPUSH l 1');
    assert.equal(store.call('LPOP l'), '1');
    assert.equal(store.take('a1'), WAITING);
    store.call('RPUSH l 2');
    assert.deepEqual(store.news(), ['offer a1', 'offer a1']);
  });

  it('keep their place when they come again', () => {
    const store = new Waiters();
    store.begin('a1', 'BLPOP l 0');
    const ticket = [...store.store.state.waits.all()][0]?.ticket;
    store.begin('b1', 'BLPOP l 0');
    store.endAllOf('a');
    for (const time of ['first', 'second'])
      assert.equal(store.begin('a1', 'BLPOP l 0', String(ticket)), WAITING, time);
    store.news();
    store.call('RPUSH l 1');
    assert.deepEqual(store.news(), ['offer a1']);
    store.end('a1');
    assert.deepEqual(store.news(), ['end a1', 'offer b1']);
  });

  it('hear of lists that are made by other commands, and of what is left after a transaction', () => {
    const store = new Waiters();
    store.begin('a1', 'BLPOP l 0');
    store.call('RPUSH other 1');
    store.call('RENAME other l');
    assert.deepEqual(store.news(), ['offer a1']);
    assert.deepEqual(store.take('a1'), ['l', '1']);
    store.begin('a2', 'BLMPOP 0 2 x l RIGHT COUNT 5');
    store.call('RPUSH other 3 1 2');
    store.call('SORT other STORE l');
    assert.deepEqual(store.take('a2'), ['l', ['3', '2', '1']]);
  });

  it('move elements, from one to the next', () => {
    const store = new Waiters();
    store.begin('a1', 'BLMOVE l m LEFT RIGHT 0');
    store.begin('b1', 'BRPOPLPUSH m n 0');
    store.call('RPUSH l 1');
    assert.equal(store.take('a1'), '1');
    assert.equal(store.take('b1'), '1');
    assert.deepEqual(store.call('LRANGE n 0 -1'), ['1']);
    store.begin('a2', 'BLMOVE l s LEFT LEFT 0');
    assert.deepEqual(store.call('SET s text'), OK);
    store.call('RPUSH l 2');
    assert.deepEqual(store.take('a2'), WRONG_TYPE);
    assert.deepEqual(store.call('LRANGE l 0 -1'), ['2']);
  });

  it('get members of sorted sets in their order, too', () => {
    const store = new Waiters();
    store.begin('a1', 'BZPOPMIN z 0');
    store.begin('b1', 'BZMPOP 0 1 z MIN COUNT 2');
    store.begin('b2', 'BZPOPMAX z 0');
    store.call('RPUSH z 1');
    store.call('DEL z');
    store.call('ZADD z 4 d 1 a 3 c 2 b');
    assert.deepEqual(store.news(), ['offer a1', 'offer b1', 'offer b2']);
    assert.deepEqual(store.take('b1'), [
      'z',
      [
        ['b', new Double(2)],
        ['c', new Double(3)],
      ],
    ]);
    assert.deepEqual(store.take('b2'), ['z', 'd', new Double(4)]);
    assert.deepEqual(store.take('a1'), ['z', 'a', new Double(1)]);
  });

  it('are refused for wrong arguments and other types, and do not wait in a transaction', () => {
    const store = new Waiters();
    store.call('SET s text');
    assert.deepEqual(store.begin('a1', 'BLPOP s 0'), WRONG_TYPE);
    assert.deepEqual(store.begin('a1', 'BLPOP l -1'), new ErrorReply('ERR timeout is negative'));
    assert.equal(store.call('BLPOP l 0'), NULL_ARRAY);
    assert.equal(store.call('BLMOVE l m LEFT LEFT 0'), null);
    assert.equal(store.store.state.waits.size, 0);
  });
});

/** a1 and a2 wait in the group `g`, b1 in `h`. */
function waitingConsumers(): Waiters {
  const waiters = new Waiters();
  for (const [client, group] of Object.entries({ a1: 'g', a2: 'g', b1: 'h' })) {
    waiters.call(`XGROUP CREATE s ${group} $ MKSTREAM`);
    assert.equal(waiters.begin(client, `XREADGROUP GROUP ${group} ${client} BLOCK 0 STREAMS s >`), WAITING);
  }
  return waiters;
}

describe('consumers that wait for an entry', () => {
  it('get it once in each group, the longest waiting first', () => {
    const waiters = waitingConsumers();
    waiters.call('XADD s 1-1 f v');
    assert.deepEqual(waiters.news(), ['offer a1', 'offer b1']);
    assert.equal(waiters.begin('c1', 'XREADGROUP GROUP g c1 BLOCK 0 STREAMS s >'), WAITING);
    waiters.end('a1');
    assert.deepEqual(waiters.news(), ['end a1', 'offer a2']);
    for (const client of ['b1', 'a2'])
      assert.deepEqual(waiters.take(client), new KeyedReply([['s', [['1-1', ['f', 'v']]]]]));
    assert.deepEqual(waiters.news(), ['end b1', 'end a2']);
    assert.deepEqual(waiters.call('XPENDING s g'), [1, '1-1', '1-1', [['a2', '1']]]);
  });

  for (const line of ['DEL s', 'RENAME s t', 'FLUSHALL', 'XGROUP DESTROY s g', 'PEXPIRE s 1', 'SET s text']) {
    it(`get an error after ${line}`, () => {
      const waiters = waitingConsumers();
      waiters.call(line);
      waiters.store.expiry.expireDue(waiters.nowMs + 1, 10);
      assert.deepEqual(waiters.news().slice(0, 2), ['offer a1', 'offer a2']);
      assert.match(
        (waiters.take('a2') as ErrorReply).message,
        line.startsWith('SET') ? /^WRONGTYPE/ : /^NOGROUP/,
      );
    });
  }
});
