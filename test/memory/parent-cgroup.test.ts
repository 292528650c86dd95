/** A process whose own cgroup has no limit keeps to the limit of the group above it. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { freePortBase } from '../../node/local/free-ports.ts';
import { addressesOf } from '../../node/local/options.ts';
import { poll } from '../testing/poll.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { replicaArguments, WatchedReplica } from '../testing/watched-replica.ts';
import { MemoryCgroup, reasonToSkip } from './testing/cgroup.ts';
import { buildProgram } from './testing/limited-cluster.ts';

const MIB = 1024 * 1024;
const LAUNCHER = path.join(import.meta.dirname, 'testing/plain-launcher.ts');

test('a replica and a gateway follow the limit of a parent cgroup', { skip: reasonToSkip() }, async () => {
  const directory = buildProgram();
  const group = new MemoryCgroup(`paxoskv-parent-${process.pid}`, 512 * MIB);
  const below = (file: string, ...args: string[]): string[] =>
    group.encloseBelow([process.execPath, path.join(directory, 'node/bin', file), ...args]);
  const addresses = addressesOf(await freePortBase(1), 0);
  const args = replicaArguments(path.join(directory, 'data'), addresses);
  const replica = new WatchedReplica();
  let gateway: RealGateway | undefined;
  try {
    replica.start([LAUNCHER, ...below('container.mjs', ...args, `--peers=127.0.0.1:${addresses.peerPort}`)]);
    gateway = await RealGateway.start([addresses.redisPort], { program: below('paxoskv-gateway.mjs') });
    assert.equal(await gateway.metric('buffer_limit_bytes'), 224 * MIB);
    const metrics = await (await fetch(`http://127.0.0.1:${addresses.adminPort}/metrics`)).text();
    assert.ok(Number(/^paxoskv_heap_limit_bytes (\d+)$/m.exec(metrics)?.[1]) <= 512 * MIB);

    const client = await RespConnection.open(addresses.redisPort);
    const reaches = (mebibytes: number): Promise<unknown> =>
      poll(`the safe quota is ${mebibytes} MiB`, async () =>
        (await client.ask('INFO', 'memory'))?.includes(`data_quota_safe:${mebibytes * MIB}\r`),
      );
    await reaches(229);
    group.resize(1024 * MIB);
    await reaches(616);
  } finally {
    await gateway?.close();
    await replica.kill();
    await eventually('all processes have exited', () => group.isEmpty);
    group.remove();
    rmSync(directory, { recursive: true });
  }
});
