import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryBudget } from '../../../lib/memory/budget.ts';
import { ErrorReply, OK, type Reply } from '../../../lib/redis/reply.ts';
import { tinyTier } from '../heap/cold/testing/memory-runs.ts';
import { Store } from '../store.ts';
import { Caller } from '../testing/caller.ts';
import { queued } from '../testing/commands.arbitrary.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { encodeTransaction } from '../wrappers/multi-exec.ts';
import { setSafeQuota } from './safe-quota.ts';
import { setScriptMemory } from './script-memory.ts';

const MIB = 2 ** 20;
const RUNAWAY = "local t = {} while true do t[#t + 1] = ('x'):rep(1e4) end";

class AccountCaller extends Caller {
  #waits = 0;

  constructor(
    dataBytes: number,
    budgetBytes: number,
    { volumeBytes = 100 * dataBytes, clientBytes = 0, store = new Store() } = {},
  ) {
    super(store);
    setScriptMemory(this.store.state, budgetBytes);
    setSafeQuota(this.store.state, [dataBytes, 1, volumeBytes, clientBytes].map(String));
  }

  run(text: string): Reply {
    return this.words('EVAL', text, '0');
  }

  internal(code: number, ...args: readonly (string | number)[]): Reply {
    return this.store.executor.execute(code, args.map(String), this);
  }

  block(): Reply {
    const { code, args } = queued(['BLPOP', `queue:${(this.#waits += 1)}`, '0']);
    return this.internal(INTERNAL.beginWait, 'p', this.#waits, 0, code, ...args);
  }

  /** The limit at which a runaway script ends. A new text is not throttled. */
  requestBytes(): number {
    this.nowMs += 1_000_000;
    return Number(/budget of (\d+) bytes/.exec(messageOf(this.words('EVAL_RO', RUNAWAY, '0')))?.[1]);
  }
}

function messageOf(reply: Reply): string {
  assert.ok(reply instanceof ErrorReply, 'the request is refused');
  return reply.message;
}

/** Repeats a request until it is refused, and returns the error. */
function exhaust(request: (at: number) => Reply): string {
  for (let at = 0; ; at += 1) {
    const reply = request(at);
    if (reply instanceof ErrorReply && !reply.message.includes('WAITING')) return reply.message;
  }
}

/** All of such a key stays in memory. */
const setSmall = (caller: Caller, at: number): Reply => caller.words('SET', `k:${at}`, '1', 'EX', '99999999');

const textOf = (at: number): string => String(at).padEnd(4_000, 'x');
const countingTo = (lines: number): string => `local a = 0 ${'a = a + 1 '.repeat(lines)} return a`;

const assertNear = (bytes: number, expected: number): void =>
  assert.ok(Math.abs(bytes - expected) < 0.03 * expected, `${bytes} is near ${expected}`);

test('a request may use what the data leaves free, up to four budgets', () => {
  const caller = new AccountCaller(8 * MIB, 2 * MIB);
  assert.equal(caller.requestBytes(), 8 * MIB);
  exhaust((at) => (caller.store.quota.usedBytes < 5 * MIB ? setSmall(caller, at) : new ErrorReply('ERR')));
  assertNear(caller.requestBytes(), 5 * MIB);
  assert.match(
    exhaust((at) => setSmall(caller, at)),
    /^OOM/,
  );
  assertNear(caller.requestBytes(), 2 * MIB);
});

test('values leave the memory to a request, unless the disk has no room for them', () => {
  const caller = new AccountCaller(8 * MIB, 4 * MIB);
  for (let at = 0; at < 200; at += 1) caller.words('SET', `k:${at}`, 'v'.repeat(100_000));
  // The cache of blocks and one run take 15% of the safe quota.
  assertNear(caller.requestBytes(), (12 - 0.15 * 8) * MIB);
  caller.store.state.growth = { quotaBytes: 0, diskFull: true };
  assert.equal(caller.requestBytes(), 4 * MIB);
});

test('the connections of the busiest member are deducted', () => {
  assertNear(new AccountCaller(8 * MIB, 4 * MIB, { clientBytes: 5 * MIB }).requestBytes(), 7 * MIB);
});

test('cluster version 7 gives every request one budget', () => {
  const caller = new AccountCaller(8 * MIB, 2 * MIB);
  caller.store.state.agreedVersion = 7;
  assert.equal(caller.requestBytes(), 2 * MIB);
});

for (const limit of [256, 384, 512, 1024, 2048, 4096, 8192, 65_536])
  test(`at ${limit} MiB, data at its ceiling, other state and a request together fit the account`, () => {
    const shares = memoryBudget({ memoryBytes: limit * MIB });
    // The limits are proportional, so a smaller store shows the same.
    const scale = (4 * MIB) / shares.dataBytes;
    const [dataBytes, budgetBytes] = [4 * MIB, Math.floor(scale * shares.commandBytes)];
    for (const isStateFirst of [false, true]) {
      const caller = new AccountCaller(dataBytes, budgetBytes);
      const { state, quota, units } = caller.store;
      const fillState = (): void => {
        assert.match(
          exhaust(() => caller.block()),
          /^OOM this command cannot block/,
        );
        for (let at = 0; at < 5_000; at += 1) caller.internal(INTERNAL.openSession, `${isStateFirst}:${at}`);
      };
      caller.call('RPUSH jobs 1');
      if (isStateFirst) fillState();
      exhaust((at) => setSmall(caller, at));
      const work = (at: number): Reply => {
        const commands = [
          queued(['RPOPLPUSH', 'jobs', 'jobs']),
          queued(['RENAME', `k:${at}`, `${at}`.padEnd(500)]),
        ];
        return caller.internal(INTERNAL.exec, ...encodeTransaction([], 0, commands));
      };
      assert.match(exhaust(work), /^OOM/);
      fillState();
      const stateBytes = state.waits.bytes + state.sessions.bytes;
      assert.ok(units.requestBytesMax >= budgetBytes / 4);
      // A name of 500 bytes stays in memory, but the data size overstates such keys by a few bytes.
      const takenBytes = Math.min(quota.usedBytes, caller.store.databases.residentBytes + 0.15 * dataBytes);
      assert.ok(
        takenBytes + stateBytes + units.requestBytesMax <= dataBytes + budgetBytes,
        `${isStateFirst}`,
      );
    }
  });

test('writes that clients leave no room for say so', () => {
  const caller = new AccountCaller(4 * MIB, 2 * MIB, { clientBytes: 2 * MIB });
  assert.match(
    exhaust((at) => setSmall(caller, at)),
    /^OOM .* close connections/,
  );
  assertNear(caller.store.quota.usedBytes, 2.5 * MIB);
});

test('one script can delete all keys of a full store, or be rolled back after that', () => {
  const caller = new AccountCaller(4 * MIB, 2 * MIB);
  exhaust((at) => setSmall(caller, at));
  const keys = caller.call('DBSIZE') as number;
  const removeAll = `for i = 0, ${keys - 1} do redis.call('DEL', 'k:' .. i) end`;
  const { usedBytes } = caller.store.databases;
  assert.match(messageOf(caller.run(`${removeAll} ${RUNAWAY}`)), /has changed nothing/);
  assert.deepEqual(
    [caller.call('DBSIZE'), caller.store.databases.usedBytes, caller.call('GET k:7'), caller.call('TTL k:7')],
    [keys, usedBytes, '1', 99_999_999],
  );
  assert.equal(caller.run(removeAll), null);
  assert.equal(caller.call('DBSIZE'), 0);
  assert.equal(caller.store.storage.records.heap.count, 0);
  assert.equal(setSmall(caller, 0), OK);
});

test('the copies for a rollback go to disk, so a script can overwrite or pop more than the memory holds', () => {
  const caller = new AccountCaller(2 * MIB, 2 * MIB, { store: new Store(undefined, 0, tinyTier(2 * MIB)) });
  const { store } = caller;
  for (let at = 0; at < 3_000; at += 1) {
    caller.words('SET', `k:${at}`, textOf(at));
    caller.words('RPUSH', 'list', textOf(at));
  }
  let highestBytes = 0;
  store.scripts.onLog = () => (highestBytes = store.reclaimer.takenBytes);
  const script =
    "for i = 0, 2999 do redis.call('SET', 'k:' .. i, 'done') redis.call('LPOP', 'list') end redis.log(2, '')";
  assert.match(messageOf(caller.run(`${script} ${RUNAWAY}`)), /has changed nothing/);
  assert.ok(highestBytes > 0 && highestBytes < 4 * MIB, `${highestBytes}`);
  assert.deepEqual(
    [caller.call('GET k:2999'), caller.call('LINDEX list 2000')],
    [textOf(2_999), textOf(2_000)],
  );

  store.state.growth = { quotaBytes: 0, diskFull: true };
  assert.match(messageOf(caller.run(`redis.call('DEL', 'none') ${script}`)), /budget of \d+ bytes/);
  store.state.growth = { quotaBytes: 0, diskFull: false };
  caller.nowMs += 1_000_000;
  assert.equal(caller.run(script), null);
  while (store.reclaimer.reclaim());
  assert.equal(store.storage.records.heap.count, 3_000);
});

test('a script that has been loaded can be called however full the store becomes', () => {
  const caller = new AccountCaller(4 * MIB, 2 * MIB);
  let lines = 100;
  while (caller.run(countingTo(lines + 100)) === lines + 100) lines += 100;
  exhaust((at) => setSmall(caller, at));
  assert.equal(caller.run(countingTo(lines)), lines);
});

test('deleting existing keys extends the work budget, and deleting new ones does not', () => {
  const caller = new AccountCaller(64 * MIB, 16 * MIB);
  for (let at = 0; at < 20_000; at += 1) setSmall(caller, at);
  // The budget is 2 s of the script's clock, and the extension a tenth of that.
  const spend = (deletes: string): Reply =>
    caller.setWorkBudget(200_000_000).run(`for i = 0, 19999 do ${deletes} end while os.clock() < 2.1 do end`);
  assert.equal(spend("redis.call('DEL', 'k:' .. i)"), null);
  assert.match(messageOf(spend("redis.call('SET', 'new', 1) redis.call('DEL', 'new')")), /200000000 steps/);
});

test('a large request needs room for its pieces and for its arguments', () => {
  const caller = new AccountCaller(8 * MIB, 4 * MIB);
  const begin = (id: string, mebibytes: number): Reply =>
    caller.internal(INTERNAL.beginUpload, id, mebibytes * MIB, mebibytes * MIB);
  assert.match(messageOf(begin('1-1-1', 7)), /needs 14680064 bytes .* only 12582912/);
  assert.deepEqual([begin('1-1-2', 5), begin('1-1-3', 2)], [1, 0]);
});
