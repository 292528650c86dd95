/** The memory budget of scripts on real replicas with the heaps of small pods. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { snapshotSlot } from '../../node/src/storage/snapshot/file-name.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealOperator } from '../testing/operator.ts';
import { addressesFor, paxosctl, paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const MIB = 2 ** 20;
const ENDLESS_TABLES = 'local t = {} while true do t[#t + 1] = {} end';
/** About 175 MiB. */
const MANY_TABLES = 'local t = {} for i = 1, 1200000 do t[i] = {} end return #t';

/** The smallest heap with which a replica has the budget of such a pod. */
function heapOfPod(mebibytes: number): string {
  return `--max-old-space-size=${(mebibytes * 3) / 4}`;
}

/** Repeats the request after an election, which a long script can cause on a busy machine. */
function ask(cluster: RealCluster, index: number, ...words: string[]): Promise<string> {
  return eventually(`replica ${index} answers ${words[0]}`, async () => {
    const connection = await RespConnection.open(cluster.address(index).redisPort);
    const reply = await connection.ask(...words).finally(() => connection.close());
    return /^-(CLUSTERDOWN|UNKNOWNOUTCOME|BUSY)/.test(reply ?? '') ? undefined : reply;
  });
}

async function budgetMiB(cluster: RealCluster, index: number): Promise<number> {
  const info = await ask(cluster, index, 'INFO', 'memory');
  return Number(/script_memory_budget:(\d+)/.exec(info)?.[1]) / MIB;
}

async function budgetBecomes(cluster: RealCluster, mebibytes: number): Promise<void> {
  for (const index of cluster.indexes) {
    await eventually(
      `replica ${index} allows scripts ${mebibytes} MiB`,
      async () => (await budgetMiB(cluster, index)) === mebibytes,
    );
  }
}

/** This machine has memory to spare, so a script may take four budgets, up to 1 GiB. */
function overBudget(mebibytes: number): RegExp {
  return new RegExp(
    `^-ERR the script ran out of its budget of ${Math.min(4 * mebibytes, 1024) * MIB} bytes: it has changed nothing`,
  );
}

test('a new cluster of small replicas does not warn about the budget that it is about to lower', async (t) => {
  const cluster = await RealCluster.startUnjoined(t, 3, { environment: { NODE_OPTIONS: heapOfPod(256) } });
  const operator = new RealOperator(cluster);
  const members = await Promise.all(
    cluster.indexes.map(async (index) => ({
      id: (await operator.status(index)).id,
      ...cluster.address(index),
    })),
  );
  // A cluster that the operator bootstraps in this way begins at the oldest version.
  await operator.ask(0, 'POST', '/v1/bootstrap', { cluster: 'c1'.repeat(16), members });
  await cluster.allReady();
  await budgetBecomes(cluster, 32);
  assert.doesNotMatch(cluster.story(), /scripts may use/);
});

test('three replicas with the heap of a 256Mi pod survive runaway scripts, and replay them', async (t) => {
  const cluster = await RealCluster.start(t, 3, { environment: { NODE_OPTIONS: heapOfPod(256) } });
  await ask(cluster, 0, 'SET', 'kept', 'yes');
  for (const script of [
    ENDLESS_TABLES,
    "local t = {} while true do t[#t + 1] = cjson.decode('[[1],[2],[3]]') end",
    "local t = {} while true do t[#t + 1] = loadstring(('a=a '):rep(3000) .. 'return ' .. #t) end",
    "while true do redis.call('SET', 'a', 1) redis.call('FLUSHALL') end",
  ]) {
    assert.match(await ask(cluster, 0, 'EVAL', `redis.call('DEL', 'kept') ${script}`, '0'), overBudget(32));
  }
  assert.match(await ask(cluster, 1, 'EVAL', 'x=x '.repeat(80_000), '0'), /^-ERR the script is too large/);
  assert.match(await ask(cluster, 2, 'EVALSHA_RO', await load(cluster, ENDLESS_TABLES), '0'), overBudget(32));
  await cluster.assertSameState();

  await cluster.kill(...cluster.indexes);
  for (const index of cluster.indexes) cluster.restart(index);
  await cluster.allReady();
  assert.equal(await ask(cluster, 1, 'GET', 'kept'), '$3\r\nyes\r\n');
  await cluster.assertSameState();
  const { host, adminPort } = cluster.address(0);
  const metrics = await (await fetch(`http://${host}:${adminPort}/metrics`)).text();
  assert.match(metrics, /^paxoskv_script_memory_budget_bytes 33554432$/m);
});

async function load(cluster: RealCluster, script: string): Promise<string> {
  await ask(cluster, 0, 'SCRIPT', 'LOAD', script);
  return hash('sha1', script);
}

test('the budget follows the smallest member', async (t) => {
  // A replica reads this at each start.
  const environment = { NODE_OPTIONS: heapOfPod(4096) };
  const cluster = await RealCluster.start(t, 3, { environment });
  const startAs = async (index: number, podMiB: number): Promise<void> => {
    environment.NODE_OPTIONS = heapOfPod(podMiB);
    cluster.restart(index);
    await cluster.ready(index);
  };
  await budgetBecomes(cluster, 435);
  const small = ((await cluster.leader()) + 1) % 3;
  const other = (small + 1) % 3;

  await t.test('a member that comes back smaller skips the large scripts that it has missed', async () => {
    // It warns about the budget that it starts with, so the budget must be on its disk as chosen.
    succeeded(await paxosctlAt(cluster, [small], ['snapshot']));
    await cluster.kill(small);
    // Too quick to cause an election, so the leader still has it in memory for the absent member.
    assert.equal(await ask(cluster, other, 'EVAL', "return #string.rep('x', 5e7)", '0'), ':50000000\r\n');
    await startAs(small, 256);
    await budgetBecomes(cluster, 32);
    assert.match(await ask(cluster, other, 'EVAL', MANY_TABLES, '0'), overBudget(32));
    await cluster.assertSameState();
    const lines = cluster.lines(small).join('\n');
    assert.match(lines, /scripts may use 435 MiB, but this replica can afford only 32 MiB/);
    assert.doesNotMatch(lines, /a script in slot/);
  });

  await t.test(
    'it stays low while that member is down, also under a leader that has never seen it',
    async () => {
      await cluster.kill(...cluster.indexes);
      environment.NODE_OPTIONS = heapOfPod(4096);
      const large = cluster.indexes.filter((index) => index !== small);
      for (const index of large) cluster.restart(index);
      await cluster.ready(...large);
      assert.match(await ask(cluster, other, 'EVAL', MANY_TABLES, '0'), overBudget(32));
    },
  );

  await t.test('it rises when the member returns with more memory', async () => {
    await startAs(small, 2048);
    await budgetBecomes(cluster, 202);
    await cluster.assertSameState();
  });

  await t.test('a member that has applied a large script can be restarted with less memory', async () => {
    const before = (await cluster.status(small))?.applied ?? 0;
    assert.equal(await ask(cluster, other, 'EVAL', MANY_TABLES, '0'), ':1200000\r\n');
    await eventually('it has a snapshot that covers the script', () =>
      readdirSync(cluster.directoryOf(small)).some((name) => (snapshotSlot(name) ?? 0) > before),
    );
    await cluster.kill(small);
    const seen = cluster.lines(small).length;
    await startAs(small, 256);
    await budgetBecomes(cluster, 32);
    await cluster.assertSameState();
    assert.doesNotMatch(cluster.lines(small).slice(seen).join('\n'), /a script in slot/);
  });
});

test('a small replica can join a large one, and can start from its backup', async (t) => {
  const environment = { NODE_OPTIONS: heapOfPod(4096) };
  const cluster = await RealCluster.startUnjoined(t, 2, { environment });
  const operator = new RealOperator(cluster);
  await operator.found(0);
  assert.match(await ask(cluster, 0, 'EVAL', ENDLESS_TABLES, '0'), overBudget(await budgetMiB(cluster, 0)));
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-restored-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const backup = path.join(directory, 'backup');
  succeeded(await paxosctlAt(cluster, [0], ['backup', backup]));

  await cluster.kill(1);
  environment.NODE_OPTIONS = heapOfPod(256);
  cluster.restart(1);
  await operator.add(1);
  await budgetBecomes(cluster, 32);
  await cluster.assertSameState();
  assert.doesNotMatch(cluster.lines(1).join('\n'), /a script in slot/);

  const portBase = await freePortBase(1);
  const target = path.join(directory, 'replica-0');
  succeeded(await paxosctl(['restore', backup, '--dir', target, ...addressesFor(portBase, 1)]));
  const restored = await RealCluster.start(t, 1, { directory, portBase, environment });
  assert.match(await ask(restored, 0, 'EVAL', ENDLESS_TABLES, '0'), overBudget(32));
});
