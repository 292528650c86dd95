/** A replica that gets less memory than its data or its log needs says so, instead of being killed. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealOperator } from '../testing/operator.ts';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const MIB = 2 ** 20;
const SMALL = `--import=data:text/javascript,process.constrainedMemory=()=>${128 * MIB}`;

test('a replica that is too small stops and names its limit', async (t) => {
  const environment = { NODE_OPTIONS: '' };
  const cluster = await RealCluster.startUnjoined(t, 2, { environment });
  const operator = new RealOperator(cluster);
  await operator.found(0);
  await cluster.kill(1);
  await cluster.ready(0);
  const ask = async (...words: string[]): Promise<string | undefined> => {
    const connection = await RespConnection.open(cluster.address(0).redisPort);
    return connection.ask(...words).finally(() => connection.close());
  };
  const start = (index: number, nodeOptions: string): void => {
    environment.NODE_OPTIONS = nodeOptions;
    cluster.restart(index);
  };
  const assertStops = async (index: number, seenLines: number, reason: RegExp): Promise<void> => {
    assert.equal(await cluster.ended(index), 'exit code 2');
    const line = await eventually('it says why', () =>
      cluster
        .lines(index)
        .slice(seenLines)
        .find((each) => each.includes('memory limit of 128 MiB is too low')),
    );
    assert.match(line, reason);
    assert.match(line, /Raise the limit/);
  };
  const assertRestartStops = async (reason: RegExp): Promise<void> => {
    await cluster.kill(0);
    const seenLines = cluster.lines(0).length;
    start(0, SMALL);
    await assertStops(0, seenLines, reason);
    start(0, '');
    await cluster.ready(0);
  };
  const snapshot = async (): Promise<unknown> => succeeded(await paxosctlAt(cluster, [0], ['snapshot']));

  await t.test('for a large request in its log', async () => {
    assert.equal(await ask('SET', 'large', 'x'.repeat(24 * MIB)), '+OK\r\n');
    assert.equal(await ask('DEL', 'large'), ':1\r\n');
    await assertRestartStops(/a request of at least \d+ MiB in slot \d+/);
    await snapshot();
  });

  await t.test('for the keys that its log makes', async () => {
    // Values would move to the disk, but keys stay in memory.
    const script =
      "for n = 1, 32 do redis.call('SET', ARGV[1] .. ':' .. n .. ('k'):rep(32768), 1) end return 1";
    for (let mebibyte = 0; mebibyte < 96; mebibyte += 1)
      assert.equal(await ask('EVAL', script, '0', String(mebibyte)), ':1\r\n');
    await assertRestartStops(/its data of at least \d+ MiB/);
  });

  await t.test('for its snapshot', async () => {
    await snapshot();
    await assertRestartStops(/its data of at least \d+ MiB/);
    assert.equal(await ask('DBSIZE'), ':3072\r\n');
  });

  await t.test('for the snapshot of a peer', async () => {
    start(1, SMALL);
    const { id } = await operator.status(1);
    await operator.tell('POST', '/v1/members', { id, ...cluster.address(1) });
    await assertStops(1, 0, /its data of at least \d+ MiB/);
  });
});
