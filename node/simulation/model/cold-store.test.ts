/** A store that keeps its values on disk must be indistinguishable from one that keeps them in memory. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { localSnapshotOf, snapshotOf } from '../../src/storage/snapshot/format/testing/store-snapshots.ts';
import { SnapshotRestore } from '../../src/storage/snapshot/restore.ts';
import { Store } from '../../src/kv/store.ts';
import { Caller } from '../../src/kv/testing/caller.ts';
import { fetchColdKeys } from '../../src/kv/execution/cold-keys.ts';
import { commandByName } from '../../src/kv/execution/registry.ts';
import { BLOCK_IS_MISSING } from '../../src/kv/heap/cold/block-reader.ts';
import { ColdTier } from '../../src/kv/heap/cold/cold-tier.ts';
import { Arrival } from '../../src/kv/heap/cold/fetch-queue.ts';
import { HeldRuns } from '../../src/kv/heap/cold/held-runs.ts';
import { MemoryRuns, tinyTier } from '../../src/kv/heap/cold/testing/memory-runs.ts';
import { Random } from '../random.ts';

const MIB = 1024 * 1024;
const OPERATIONS = Number(process.env['PAXOSKV_TEST_OPERATIONS'] ?? 6_000);
const SEED = Number(process.env['PAXOSKV_TEST_SEED'] ?? 1);

function randomCommand(random: Random): string[] {
  const below = (limit: number): string => String(random.integer(0, limit - 1));
  const text = (): string => `${below(1e6)}.`.repeat(random.pick([1, 1, 8, 8, 60, 200, 900]));
  const long = (): string => `${below(1e6)},`.repeat(random.pick([2_400, 4_000, 20_000]));
  const [few, member] = [below(3), `m${below(1_000)}`];
  const [string, hash] = [random.chance(0.01) ? '' : `s${below(300)}`, `h${below(300)}`];
  const any = random.pick([string, hash, `j${below(50)}`, `L${few}`]);
  const writes = `redis.call('RPOP', 'l${few}') redis.call('APPEND', ARGV[1], 'z') redis.call('DEL', ARGV[2])`;
  const flush = `redis.call('FLUSHDB') for i = 1, 50 do redis.call('SET', i, ARGV[1]) end while true do end`;
  return random.pick([
    () => ['SET', string, text()],
    () => ['SET', string, random.chance(0.1) ? long() : text(), 'PX', `1${below(1_000)}`],
    () => ['GET', string],
    () => ['APPEND', string, text()],
    () => ['SETRANGE', string, below(12_000), 'patch'],
    () => ['GETRANGE', string, '5', '90'],
    () => ['PEXPIRE', any, below(3_000)],
    () => ['RENAME', string, `s${below(300)}`],
    () => ['COPY', any, `copy${below(9)}`, 'DB', below(2), 'REPLACE'],
    () => ['DEL', any],
    () => ['DUMP', any],
    () => ['HSET', hash, `f${below(6)}`, random.chance(0.02) ? long() : text()],
    () => ['HSET', hash, `f${below(6)}`, 'y'.repeat(Number(below(60)))],
    () => ['HGETALL', hash],
    () => ['HPEXPIRE', hash, below(3_000), 'FIELDS', '1', `f${below(6)}`],
    () => ['LPUSH', `l${few}`, text(), text()],
    () => ['RPUSH', `L${few}`, random.chance(0.3) ? long() : text()],
    () => ['RPOPLPUSH', random.pick([`l${few}`, `L${few}`]), `l${below(3)}`],
    () => ['LSET', `l${few}`, below(100), text()],
    () => ['LRANGE', `l${few}`, below(100), below(20)],
    () => ['LTRIM', `l${few}`, below(3), '-2'],
    () => ['ZADD', `z${few}`, below(500), member + text().slice(0, 200)],
    () => ['ZRANGEBYSCORE', `z${few}`, below(500), '+inf', 'LIMIT', '0', '3'],
    () => ['ZREMRANGEBYRANK', `z${few}`, below(300), below(9)],
    () => [random.pick(['SADD', 'SADD', 'SREM']), `t${few}`, member.repeat(20)],
    () => ['SUNIONSTORE', 't3', `t${few}`, 't0'],
    () => ['XADD', `x${few}`, 'MAXLEN', '100', '*', 'f', text()],
    () => ['XRANGE', `x${few}`, '-', '+', 'COUNT', '2'],
    () => ['JSON.SET', `j${below(50)}`, '$', JSON.stringify({ a: text(), n: 1 })],
    () => ['JSON.NUMINCRBY', `j${below(50)}`, '$.n', '1'],
    () => ['FT.SEARCH', 'index', `@f0:{${'y'.repeat(1 + Number(below(60)))}}`],
    () => ['BF.ADD', `b${below(9)}`, member],
    // Some scripts exceed their budget, and are rolled back.
    () => ['EVAL', `${writes} while ARGV[3] == '0' do end`, '0', string, hash, below(8)],
    () => (random.chance(0.1) ? ['EVAL', flush, '0', text()] : ['DBSIZE']),
  ])();
}

function settle({ reclaimer }: Store): void {
  while (reclaimer.reclaim());
}

/** Fetches the keys of a write, and begins a read that is abandoned at its first miss. */
function attempt(caller: Caller, name: string, args: readonly string[]): void {
  const { databases, mover } = caller.store;
  const command = commandByName(name);
  assert(command !== undefined && mover !== undefined);
  if (command.access === 'write')
    return fetchColdKeys(databases, { code: command.code, args }, new Arrival());
  mover.tier.reader.interrupting = new Arrival();
  try {
    caller.words(name, ...args);
  } catch (error) {
    assert.equal(error, BLOCK_IS_MISSING);
  }
  mover.tier.reader.interrupting = undefined;
}

function reloaded({ store, nowMs }: Caller): Caller {
  const restore = new SnapshotRestore(store.createEmpty());
  assert.equal(restore.add(snapshotOf(store)) ?? restore.finish(), undefined);
  store.release();
  return Object.assign(new Caller(restore.store), { nowMs });
}

/** Loads a local snapshot as a new process would. */
function restarted(snapshot: Buffer, tier: ColdTier, nowMs: number) {
  const held = new HeldRuns();
  const restore = new SnapshotRestore(new Store(undefined, 7, tier), { files: tier.files, held });
  assert.equal(restore.add(snapshot) ?? restore.finish(), undefined);
  return { held, caller: Object.assign(new Caller(restore.store), { nowMs }) };
}

for (const [index, shareBytes] of [0, 2 * MIB].entries()) {
  test(`replies, charges and snapshots do not depend on what is cold, with ${shareBytes} bytes of memory`, () => {
    const random = new Random(2 * SEED + index);
    let runs = new MemoryRuns();
    runs.admits = () => !random.chance(0.002);
    let tier = tinyTier(shareBytes, runs);
    const plain = new Caller(new Store()).setWorkBudget(20_000);
    let cold = new Caller(new Store(undefined, 7, tier)).setWorkBudget(20_000);
    tier.reader.onFetched = () => undefined;
    for (const caller of [plain, cold]) caller.call('FT.CREATE index PREFIX 1 h1 SCHEMA f0 TAG f1 TEXT');
    const step = (command = randomCommand(random)): void => {
      const [name = '', ...args] = command;
      runs.pendingReads.splice(random.integer(0, 3), 1)[0]?.();
      if (random.chance(0.5)) attempt(cold, name, args);
      const [expected, actual] = [plain, cold].map((caller) => {
        const { work, quota, databases, reclaimer } = caller.store;
        caller.nowMs += 1;
        work.restartCount();
        const reply = caller.words(name, ...args);
        if (random.chance(0.7)) reclaimer.reclaim();
        return { reply, work: work.counted, bytes: quota.usedBytes, residentBytes: databases.residentBytes };
      });
      assert.deepEqual(actual, expected, `${name} ${args.join(' ').slice(0, 80)}`);
    };
    /** Restarts from a snapshot during which commands have run, and replays those. */
    const restart = (): void => {
      const expected = snapshotOf(plain.store);
      const [{ nowMs }, later, written] = [cold, [] as string[][], new HeldRuns()];
      const snapshot = localSnapshotOf(cold.store, written, () => {
        for (let count = 0; count < 20; count += 1) {
          const [name = '', ...args] = later[later.push(randomCommand(random)) - 1] ?? [];
          cold.nowMs += 1;
          cold.words(name, ...args);
          cold.store.reclaimer.reclaim();
        }
      });
      runs = runs.copy(written);
      tier = tinyTier(shareBytes, runs);
      const { held, caller } = restarted(snapshot, tier, nowMs);
      cold = caller;
      tier.reader.onFetched = () => undefined;
      assert(snapshotOf(cold.store).equals(expected));
      for (const command of later) step(command);
      held.release();
    };
    for (let round = 0; round < 4; round += 1) {
      for (let count = 0; count < OPERATIONS / 4; count += 1) step();
      const expected = snapshotOf(plain.store);
      assert(snapshotOf(cold.store, () => Array.from({ length: 5 }).forEach(() => step())).equals(expected));
      if (round % 2 === 0) restart();
      else cold = reloaded(cold);
    }
    assert(tier.figures.reads > OPERATIONS / 40, 'the commands have met cold values');
    cold.call('FLUSHALL');
    runs.completeReads();
    settle(cold.store);
    assert.deepEqual([runs.files.size, tier.figures.fileBytes, tier.figures.liveBytes], [0, 0, 0]);
  });
}

/** A store with the sizes of a real replica, whose memory for data is 40 MiB. */
function realSized() {
  const runs = new MemoryRuns();
  const tier = new ColdTier(runs, { dataBytes: 40 * MIB });
  const caller = new Caller(new Store(undefined, 0, tier));
  const readsOf = (work: () => void): number => {
    const { reads } = tier.figures;
    work();
    return tier.figures.reads - reads;
  };
  return { runs, figures: tier.figures, caller, store: caller.store, readsOf };
}

const jobOf = (number: number, bytes: number): string => `${number}:`.padEnd(bytes, 'j');

function fillList(caller: Caller, jobs: number, bytes = 1_000): void {
  for (let number = 0; number < jobs; number += 1) caller.words('LPUSH', 'jobs', jobOf(number, bytes));
}

test('nothing goes to disk while the data fits in memory', () => {
  const { caller, store, runs } = realSized();
  runs.admits = () => assert.fail('a value has been written');
  fillList(caller, 36_000);
  settle(store);
  assert.equal(runs.files.size, 0);
});

for (const bytes of [1_000, 16_384, 3 * MIB]) {
  test(`a queue of jobs of ${bytes} bytes stays within its memory without a turn, and is read about once`, () => {
    const { caller, store, figures, readsOf } = realSized();
    const jobs = Math.floor((160 * MIB) / bytes);
    fillList(caller, jobs, bytes);
    assert(store.reclaimer.takenBytes < 44 * MIB, `it takes ${store.reclaimer.takenBytes} bytes`);
    const reads = readsOf(() => {
      for (let number = 0; number < jobs; number += 1) {
        assert(caller.call('RPOP jobs') === jobOf(number, bytes));
        if (number % 20 === 0) store.reclaimer.reclaim();
      }
    });
    assert(reads < (160 * MIB) / (25 * 1024), `it took ${reads} reads`);
    settle(store);
    assert.equal(figures.fileBytes, 0);
  });
}

for (const pop of ['RPOP', 'LPOP']) {
  test(`a drain with ${pop} waits for the disk only at the start of each run`, () => {
    const { caller, store, runs, figures } = realSized();
    fillList(caller, 5_000, 16_384);
    settle(store);
    (store.mover ?? assert.fail('it has a tier')).tier.reader.onFetched = () => undefined;
    const runCount = figures.runs;
    runs.blockingReads = 0;
    for (let number = 0; number < 5_000; number += 1) {
      caller.call(`${pop} jobs`);
      if (number % 4 === 0) runs.completeReads();
    }
    assert(
      runs.blockingReads <= 2 * runCount,
      `${runs.blockingReads} reads have blocked in ${runCount} runs`,
    );
  });
}

test('a snapshot of random keys reads each block about once, and brings no value back', () => {
  const { caller, store, figures, readsOf } = realSized();
  const random = new Random(SEED);
  for (let number = 0; number < 40_000; number += 1)
    caller.words('HSET', `job:${random.next()}`, 'data', jobOf(number, number % 2 === 0 ? 1_000 : 3_000));
  settle(store);
  const { liveBytes } = figures;
  const reads = readsOf(() => snapshotOf(store, () => store.reclaimer.reclaim()));
  assert(reads < liveBytes / (25 * 1024), `it took ${reads} reads for ${liveBytes} bytes`);
  assert.equal(figures.liveBytes, liveBytes);
});

test('a local snapshot and its load read nothing, and keep the runs that the data has left', () => {
  const { caller, store, runs, figures, readsOf } = realSized();
  fillList(caller, 3_000, 16_384);
  for (let number = 0; number < 30_000; number += 1) {
    caller.words(
      'HSET',
      `job:${number}`,
      'name',
      'mail',
      'data',
      jobOf(number, 1_000 + 2_000 * (number % 3)),
    );
    if (number % 300 === 0) caller.call(`HPEXPIRE job:${number} 5000 FIELDS 1 name`);
  }
  settle(store);
  const held = new HeldRuns();
  let snapshot: Buffer = Buffer.alloc(0);
  assert.equal(
    readsOf(() => (snapshot = localSnapshotOf(store, held))),
    0,
  );
  assert(snapshot.length < 40 * MIB, `it has ${snapshot.length} bytes`);
  assert.match(String(new SnapshotRestore(new Store()).add(snapshot)), /it is not a backup/);

  const expected = snapshotOf(store);
  const { residentBytes } = store.databases;
  caller.call('FLUSHALL');
  settle(store);
  assert(figures.obsoleteBytes > 90 * MIB);
  const next = restarted(
    snapshot,
    new ColdTier(runs.copy(held), { dataBytes: 40 * MIB }),
    caller.nowMs,
  ).caller;
  assert.equal(next.store.mover?.tier.figures.reads, 0);
  assert(snapshotOf(next.store).equals(expected));
  assert.equal(next.store.databases.residentBytes, residentBytes);
  assert.equal(next.store.storage.records.firstDueMs, caller.nowMs + 5_000);
  held.release();
  assert.deepEqual([runs.files.size, figures.fileBytes, figures.obsoleteBytes], [0, 0, 0]);
});

test('runs have no name before version 8, so a later local snapshot holds their values', () => {
  const { caller, store, runs } = realSized();
  store.state.agreedVersion = 7;
  fillList(caller, 3_000, 16_384);
  const held = new HeldRuns();
  store.state.agreedVersion = 8;
  const snapshot = localSnapshotOf(store, held);
  assert(runs.files.size > 0);
  assert.deepEqual([...held], []);
  assert.equal(restarted(snapshot, tinyTier(2 ** 30), 0).caller.call('LINDEX jobs -1'), jobOf(0, 16_384));
});

test('a snapshot of a large hash, whose leaves lie in no order, rarely waits for the disk', () => {
  const { caller, store, runs } = realSized();
  for (let number = 0; number < 20_000; number += 1)
    caller.words('HSET', 'hash', `${number}`, jobOf(number, 3_000));
  settle(store);
  const { reader, figures } = (store.mover ?? assert.fail('it has a tier')).tier;
  reader.onFetched = () => undefined;
  runs.blockingReads = figures.reads = 0;
  snapshotOf(store, () => runs.completeReads());
  assert(
    runs.blockingReads < figures.reads / 20,
    `${runs.blockingReads} of ${figures.reads} reads have blocked`,
  );
});

test('values in use stay in memory while a backlog passes through it', () => {
  const { caller, readsOf } = realSized();
  const keys = Array.from({ length: 2_000 }, (_, number) => `hot:${number}`);
  for (const key of keys) caller.words('SET', key, jobOf(0, 1_000));
  const reads = Array.from({ length: 60 }, () => {
    fillList(caller, 2_000);
    return readsOf(() => {
      for (const key of keys) {
        caller.words('GET', key);
        caller.store.reclaimer.reclaim();
      }
    });
  });
  assert.deepEqual(reads.slice(45), Array.from({ length: 15 }).fill(0));
});

test('overwriting, deleting and trimming read hardly anything, and their space returns', () => {
  const { caller, store, figures, readsOf } = realSized();
  for (let number = 0; number < 60_000; number += 1) caller.words('SET', `k${number}`, jobOf(number, 1_000));
  fillList(caller, 60_000);
  const changes = (): void => {
    for (let number = 0; number < 60_000; number += 1)
      if (number % 10 > 0) caller.call(number % 2 === 0 ? `DEL k${number}` : `SET k${number} short`);
  };
  assert.equal(readsOf(changes), 0);
  assert(readsOf(() => caller.call('LTRIM jobs 0 9')) < 200);
  settle(store);
  assert(figures.fileBytes < 9 * MIB, `the runs take ${figures.fileBytes} bytes`);
  assert.equal(caller.call('GET k10'), jobOf(10, 1_000));
});

test('one command that changes every cold page stays within the memory', () => {
  const { caller, store } = realSized();
  for (let number = 0; number < 30_000; number += 1) caller.words('RPUSH', 'jobs', jobOf(number, 3_000), 'x');
  assert.equal(caller.call('LREM jobs 0 x'), 30_000);
  assert.equal(caller.call('COPY jobs copy'), 1);
  assert(store.reclaimer.takenBytes < 44 * MIB, `it takes ${store.reclaimer.takenBytes} bytes`);
  assert.equal(caller.call('LINDEX copy 12345'), jobOf(12_345, 3_000));
});

test('a snapshot reads the values of a database that is flushed meanwhile, whose runs go afterwards', () => {
  const { caller, store, runs } = realSized();
  fillList(caller, 60_000);
  const expected = snapshotOf(store);
  const flush = (): void => {
    caller.call('FLUSHALL');
    store.reclaimer.reclaim();
  };
  assert(snapshotOf(store, flush).equals(expected));
  settle(store);
  assert.equal(runs.files.size, 0);
});

test('a replay, which has no turns, frees the runs of a flush', () => {
  const { caller, runs } = realSized();
  fillList(caller, 60_000);
  caller.call('FLUSHALL');
  fillList(caller, 1_000);
  assert.equal(runs.files.size, 0);
});

test('values stay in memory while the disk is full, and go there when the data grows again', () => {
  const { caller, store, runs } = realSized();
  runs.admits = () => false;
  fillList(caller, 50_000);
  settle(store);
  assert.equal(runs.files.size, 0);
  runs.admits = () => true;
  fillList(caller, 3_000);
  settle(store);
  assert(store.reclaimer.takenBytes < 40 * MIB);
  assert.equal(caller.call('LINDEX jobs -7'), jobOf(6, 1_000));
});

test('a flipped bit in a run is reported instead of being returned', () => {
  const { caller, runs } = realSized();
  fillList(caller, 60_000);
  for (const piece of [...runs.files.values()].flat()) piece[100] = (piece[100] as number) ^ 1;
  assert.throws(() => caller.call('LPOS jobs none'), /does not match its checksum/);
});
