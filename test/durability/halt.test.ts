/**
 * Entries that cannot be applied: what replicas and tools report, and the ways out. The bugs come from
 * `testing/apply-bugs.ts`.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import type { Halt } from '../../node/lib/admin-api/halt.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RunningArchiver } from '../paxosctl/archive/testing/running-archiver.ts';
import { addressesFor, jsonOf, paxosctl, paxosctlAt, type Said, succeeded } from '../testing/paxosctl.ts';
import { RealCluster, REPLICA_SOURCE } from '../testing/real-cluster.ts';
import { RespConnection, valueOf } from '../testing/resp-connection.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';

const BUGS = new URL('../testing/apply-bugs.ts', import.meta.url).href;
const environment = { NODE_OPTIONS: `--import=${BUGS} --max-old-space-size=128` };
const SECRET = 'hunter2-secret';
const STACK_TRACE = /\n\s+at |FATAL ERROR/;

/** Sends the commands as one pipeline. A reply is undefined if the connection closes first. */
async function send(cluster: RealCluster, index: number, ...lines: readonly (string | string[])[]) {
  const connection = await RespConnection.open(cluster.address(index).redisPort);
  const requests = lines.map((line) => (typeof line === 'string' ? line.split(' ') : line));
  const replies = await connection.pipeline(requests).finally(() => connection.close());
  return replies.map((reply) => (reply === undefined ? undefined : valueOf(reply)));
}

/** Repeats the commands while an election makes one of them fail, and returns the last reply. */
async function ask(cluster: RealCluster, index: number, ...lines: readonly (string | string[])[]) {
  const replies = await eventually('the cluster answers', async () => {
    const all = await send(cluster, index, ...lines);
    return !all.some((reply) => reply instanceof Error) && all;
  });
  return replies.at(-1);
}

async function haltOf(cluster: RealCluster, index: number): Promise<Halt | undefined> {
  const status = (await cluster.status(index)) as { readonly halt: Halt | null } | undefined;
  return status?.halt ?? undefined;
}

function halted(cluster: RealCluster, index: number): Promise<Halt> {
  return eventually(`replica ${index} halts`, () => haltOf(cluster, index));
}

async function stop(cluster: RealCluster, ...indexes: readonly number[]): Promise<void> {
  for (const index of indexes) cluster.signal(index, 'SIGTERM');
  for (const index of indexes) assert.equal(await cluster.ended(index), 'exit code 0');
}

/** Runs a command that writes the directory of one replica, and starts that replica with the same bugs. */
async function startNew(t: TestContext, command: (target: string, address: string[]) => Promise<Said>) {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-halt-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const portBase = await freePortBase(1);
  const said = succeeded(await command(path.join(directory, 'replica-0'), addressesFor(portBase, 1)));
  return {
    said,
    cluster: await RealCluster.start(t, 1, { program: REPLICA_SOURCE, directory, portBase, environment }),
  };
}

function recover(t: TestContext, directory: string, id: string, ...options: readonly string[]) {
  return startNew(t, (target, address) =>
    paxosctl(['recover', '--dir', directory, '--into', target, '--force', id, ...address, ...options], {
      environment,
    }),
  );
}

async function clusterId(cluster: RealCluster): Promise<string> {
  return (await cluster.status(0))?.cluster ?? '';
}

test('no replica can apply a transaction: they halt, and one directory founds a new cluster', async (t) => {
  const cluster = await RealCluster.start(t, 3, { program: REPLICA_SOURCE, environment });
  const id = await clusterId(cluster);
  const leader = await cluster.leader();
  // The first script of a replica is admitted alone, but the whole pipeline below must reach the log.
  await ask(cluster, leader, ['EVAL', 'return 1', '0']);
  const session = String(await ask(cluster, leader, 'SET old 1', 'PXKV.SESSION OPEN'));
  const replies = await send(
    cluster,
    leader,
    'SET before 1',
    'MULTI',
    'SET half 1',
    'DEL old',
    `SET bug:throw ${SECRET}`,
    `PXKV.ONCE ${session} 1 EXEC`,
    'SET between 1',
    ['EVAL', "redis.call('SET', 'half', 2) redis.call('SET', 'bug:throw:2', 1)", '0'],
    'SET after 1',
  );
  assert.equal(replies[0], 'OK');
  assert.ok(!Array.isArray(replies[5]));
  const halt = await halted(cluster, leader);
  assert.equal(halt.command, 'PXKV.ONCE(EXEC(SET, DEL))');
  assert.equal(halt.error, 'TypeError');
  const step = `slot ${halt.slot}, command ${halt.position} (PXKV.ONCE(EXEC(SET, DEL)))`;

  await t.test('the status and the log name the slot and the command, but no value', async () => {
    // The last replica may never learn that the slot is chosen.
    await eventually('a majority halts', async () => {
      const halts = await Promise.all(cluster.indexes.map((index) => haltOf(cluster, index)));
      return halts.filter((each) => each?.slot === halt.slot).length >= 2;
    });
    const said = await paxosctlAt(cluster, [leader], ['status']);
    const shown = said.out + said.error;
    assert.equal(said.code, 1);
    assert.match(shown, / halted /);
    assert.ok(shown.includes(step), shown);
    assert.match(shown, /No reachable replica has applied that slot.*paxosctl recover/);
    const log = cluster.lines(leader).join('\n');
    assert.ok(log.includes(`halted: applying ${step} fails with TypeError: injected bug near ***`), log);
    assert.ok(!(log + shown).includes(SECRET));
    assert.equal((await cluster.status(leader))?.applied, halt.slot - 1);
  });

  const assertServesNothing = async (): Promise<void> => {
    const admin = `http://127.0.0.1:${cluster.address(leader).adminPort}`;
    assert.equal((await fetch(`${admin}/livez`)).status, 200);
    assert.equal((await fetch(`${admin}/readyz`)).status, 503);
    assert.equal((await fetch(`${admin}/v1/backup`)).status, 503);
    assert.equal((await fetch(`${admin}/v1/snapshot`, { method: 'POST' })).status, 503);
    const metrics = await (await fetch(`${admin}/metrics`)).text();
    assert.ok(metrics.includes(`\npaxoskv_halted_slot ${halt.slot}\n`));
    await assert.rejects(send(cluster, leader, 'GET half'), { code: 'ECONNREFUSED' });
    assert.ok(!readdirSync(cluster.directoryOf(leader)).some((name) => name.startsWith('snapshot')));
  };
  await t.test('a halted replica neither serves nor takes a snapshot', assertServesNothing);

  await t.test('after a restart it halts during the replay, at the same place', async () => {
    await stop(cluster, 0, 1, 2);
    cluster.restart(leader);
    assert.deepEqual(await halted(cluster, leader), halt);
    await assertServesNothing();
    assert.equal(cluster.lines(leader).filter((line) => line.includes(step)).length, 2);
    await stop(cluster, leader);
  });

  const directory = cluster.directoryOf(leader);
  await t.test('recover names the command and asks for a choice; log and verify work', async () => {
    const said = await paxosctl(['recover', '--dir', directory], { environment });
    assert.equal(said.code, 4);
    assert.ok(said.error.includes(step), said.error);
    assert.match(said.error, /replace the halted replicas.*--on-failure skip.*--on-failure stop/);
    assert.doesNotMatch(said.error, STACK_TRACE);
    succeeded(await paxosctl(['log', '--dir', directory, '--from', `${halt.slot}`], { environment }));
    succeeded(await paxosctl(['verify', '--dir', directory], { environment }));
  });

  const KEYS = 'MGET old before half bug:throw between after';
  await t.test('--on-failure skip drops only the transaction and the script', async (inner) => {
    const made = await recover(inner, directory, id, '--on-failure', 'skip');
    assert.ok(made.said.out.includes(`Dropped: ${step}, which fails with TypeError.`), made.said.out);
    assert.match(made.said.out, /Dropped: slot \d+, command \d+ \(EVAL\)/);
    assert.notEqual(await clusterId(made.cluster), id);
    assert.deepEqual(await ask(made.cluster, 0, 'SET new 1', KEYS), ['1', '1', null, null, '1', '1']);
  });

  await t.test('with all directories, too, no acknowledged write is lost', async (inner) => {
    const others = cluster.indexes.filter((index) => index !== leader);
    const more = others.flatMap((index) => ['--dir', cluster.directoryOf(index)]);
    const made = await recover(inner, directory, id, ...more, '--on-failure', 'skip');
    assert.deepEqual(await ask(made.cluster, 0, KEYS), ['1', '1', null, null, '1', '1']);
  });

  await t.test('--on-failure stop keeps what precedes the transaction', async (inner) => {
    const made = await recover(inner, directory, id, '--on-failure', 'stop', '--output', 'json');
    const { dropped, droppedLater } = jsonOf(made.said) as Record<string, unknown>;
    assert.deepEqual(dropped, [halt]);
    assert.deepEqual(droppedLater, { SET: 2, EVAL: 1 });
    assert.deepEqual(await ask(made.cluster, 0, KEYS), ['1', '1', null, null, null, null]);
  });
});

test('one replica fails in a long write: the others go on, and the tools say to replace it', async (t) => {
  const cluster = await RealCluster.start(t, 3, {
    program: REPLICA_SOURCE,
    environment: { ...environment, APPLY_BUGS_ONLY_IN: 'replica-1' },
  });
  const to = scratchDirectory();
  const archiver = await RunningArchiver.start(t, cluster, ['--to', to], environment);
  await archiver.backUp('first');

  await t.test('an exception in a read fails only that read', async () => {
    const alone = await send(cluster, 1, 'GET bug:read');
    const inLog = await send(cluster, 1, 'SET before 1', 'GET bug:read');
    for (const reply of [alone[0], inLog[1]]) assert.match(String(reply), /ERR this read failed/);
    assert.equal(await ask(cluster, 1, 'GET before'), '1');
    await eventually('it is logged', () => cluster.lines(1).some((line) => line.includes('read GET failed')));
  });

  const members = Array.from({ length: 20_000 }, (_, index) => `${index}`);
  await ask(cluster, 0, ['SADD', 'long', ...members]);
  await ask(cluster, 0, 'SORT long ALPHA STORE bug:throw');
  await ask(cluster, 0, 'SET after 1');
  const halt = await halted(cluster, 1);
  assert.equal(halt.command, 'SORT');
  const said = await paxosctlAt(cluster, [0], ['status']);
  assert.match(said.out + said.error, /has applied that slot\..*replace a replica that halts again/);
  await archiver.caughtUp();

  const restore = (...options: readonly string[]) =>
    paxosctl(['restore', '--from', to, ...options], { environment });
  await t.test('a restore of the archive stops at the entry or passes it, as asked', async (inner) => {
    const target = path.join(cluster.directory, 'refused');
    const refusal = await restore('--dir', target);
    assert.equal(refusal.code, 4);
    assert.ok(refusal.error.includes(`slot ${halt.slot}, command ${halt.position} (SORT)`), refusal.error);
    assert.doesNotMatch(refusal.error, STACK_TRACE);
    assert.ok(!existsSync(target));
    for (const [action, after] of [
      ['stop', null],
      ['skip', '1'],
    ] as const) {
      const made = await startNew(inner, (directory, address) =>
        restore('--dir', directory, ...address, '--on-failure', action),
      );
      assert.match(made.said.out + made.said.error, /Dropped: slot \d+, command \d+ \(SORT\)/);
      assert.deepEqual(await ask(made.cluster, 0, 'MGET before after'), ['1', after]);
      assert.equal(await ask(made.cluster, 0, 'EXISTS long bug:throw'), 1);
    }
  });
});

test('a watch sees no part of the failed command, and --skip drops a command by its number', async (t) => {
  const cluster = await RealCluster.start(t, 1, { program: REPLICA_SOURCE, environment });
  const id = await clusterId(cluster);
  await ask(cluster, 0, 'SET old 1');
  const watch = await fetch(`http://127.0.0.1:${cluster.address(0).httpPort}/v1/watch?prefix=half`);
  await send(cluster, 0, 'MSET half 1 bug:throw 1', 'SET unwanted 1', 'SET after 1');
  const events = await watch.text();
  assert.match(events, /compacted/);
  assert.doesNotMatch(events, /"key":"half"/);
  const { slot, position } = await halted(cluster, 0);
  await stop(cluster, 0);

  const directory = cluster.directoryOf(0);
  const skips = ['--skip', `${slot}:${position}`, '--skip', `${slot}:${position + 1}`];
  const mistyped = await paxosctl(['recover', '--dir', directory, ...skips, '--skip', `${slot}:99`]);
  assert.equal(mistyped.code, 2);
  assert.match(mistyped.error, /--skip must name a write in the log/);
  const made = await recover(t, directory, id, ...skips);
  assert.deepEqual(await ask(made.cluster, 0, 'MGET old half unwanted after'), ['1', null, null, '1']);
});

test('expiry fails: the new cluster does not inherit the expired key', async (t) => {
  const cluster = await RealCluster.start(t, 1, { program: REPLICA_SOURCE, environment });
  const id = await clusterId(cluster);
  await ask(
    cluster,
    0,
    'MULTI',
    'SET lasting 1 EX 10000',
    'HSET hash brief 1 lasting 2',
    'HPEXPIRE hash 200 FIELDS 1 brief',
    'SET bug:expiry 1 PX 200',
    'EXEC',
  );
  const halt = await halted(cluster, 0);
  assert.deepEqual([halt.position, halt.command, halt.error], [0, 'key expiry', 'RangeError']);
  await stop(cluster, 0);
  const made = await recover(t, cluster.directoryOf(0), id, '--on-failure', 'skip');
  assert.match(made.said.out, /Dropped: slot \d+ \(key expiry\)/);
  await ask(made.cluster, 0, 'SET brief 1 PX 1');
  await eventually('expiry runs', async () => (await made.cluster.status(0))?.keys === 2);
  assert.deepEqual(await ask(made.cluster, 0, 'HGETALL hash'), ['lasting', '2']);
  assert.equal(await ask(made.cluster, 0, 'GET lasting'), '1');
});

test('commands exhaust the heap: the replica finds the first, and recover drops only those that are named', async (t) => {
  const cluster = await RealCluster.start(t, 1, { program: REPLICA_SOURCE, environment });
  const id = await clusterId(cluster);
  await ask(cluster, 0, 'SET old 1');
  await send(cluster, 0, 'SET before 1', 'INCR bug:heap', 'SET bug:heap:2 1', 'SET after 1');
  const halt = await eventually(
    'the replica halts',
    () => {
      if (!cluster.isRunning(0)) cluster.restart(0);
      return haltOf(cluster, 0);
    },
    120_000,
  );
  assert.deepEqual([halt.command, halt.error], ['INCR', 'ProcessDied']);
  const step = `slot ${halt.slot}, command ${halt.position} (INCR)`;
  assert.ok(cluster.lines(0).some((line) => line.includes(`previous process died while applying ${step}`)));
  await stop(cluster, 0);

  const directory = cluster.directoryOf(0);
  /** Returns the place that recover blames. */
  const refusal = async (...options: readonly string[]): Promise<string> => {
    // The pods of the operator have no temporary directory.
    const said = await paxosctl(['recover', '--dir', directory, ...options], {
      environment: { ...environment, TMPDIR: path.join(cluster.directory, 'absent') },
    });
    assert.equal(said.code, 4);
    assert.doesNotMatch(said.error, STACK_TRACE);
    assert.doesNotMatch(said.out + said.error, /Dropped|--on-failure/);
    const [, place] = /crashes the process.*more memory.*--skip (\d+:\d+)/s.exec(said.error) ?? [];
    return place ?? assert.fail(said.error);
  };
  const first = await refusal();
  assert.equal(first, `${halt.slot}:${halt.position}`);
  const second = await refusal('--on-failure', 'skip', '--skip', first);
  const KEYS = 'MGET old before bug:heap after';
  const made = await recover(t, directory, id, '--skip', first, '--skip', second);
  assert.deepEqual(await ask(made.cluster, 0, KEYS), ['1', '1', null, '1']);
  const stopped = await recover(t, directory, id, '--stop-at', first);
  assert.deepEqual(await ask(stopped.cluster, 0, KEYS), ['1', '1', null, null]);
});

test('--on-failure does not drop a write for which no memory could be allocated', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  await ask(cluster, 0, 'SET bug:allocate 1');
  await stop(cluster, 0);
  const options = ['--dir', cluster.directoryOf(0), '--on-failure', 'skip'];
  const said = await paxosctl(['recover', ...options], { environment });
  assert.equal(said.code, 4);
  assert.match(said.error, /\(SET\) fails with RangeError.*more memory.*--skip \d+:\d+/s);
});
