/** The kernel does not kill a gateway that runs as in the image, with the smallest memory limit. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { connect } from 'node:net';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { inTime } from '../../node/lib/testing/eventually.ts';
import { MemoryCgroup, reasonToSkip } from '../memory/testing/cgroup.ts';
import { buildProgram } from '../memory/testing/limited-cluster.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const MIB = 1024 * 1024;
const JOB = Buffer.from(`$${10 * MIB}\r\n${'j'.repeat(10 * MIB)}\r\n`);
const skip = reasonToSkip();

async function pushAndPop(port: number): Promise<void> {
  const socket = connect({ port, host: '127.0.0.1' });
  socket.write('*3\r\n$5\r\nRPUSH\r\n$4\r\njobs\r\n');
  socket.write(JOB);
  // A client that ends its input has given up a slow pop, so this one asks the server to close.
  socket.write('LPOP jobs\r\nQUIT\r\n');
  const output = await buffer(socket);
  assert.ok(
    output.subarray(output.indexOf('\n') + 1, -'+OK\r\n'.length).equals(JOB),
    `OutputOnce: ${output.length} bytes arrived: ${output.subarray(0, 200).toString()}`,
  );
}

test('a cgroup of 128 MiB holds 1,000 connections and 20 concurrent jobs of 10 MiB', { skip }, async (t) => {
  const directory = buildProgram();
  t.after(() => rmSync(directory, { recursive: true }));
  const cluster = await RealCluster.start(t, 1);
  const group = new MemoryCgroup(`paxoskv-gateway-${process.pid}`, 128 * MIB);
  const program = group.enclose([process.execPath, path.join(directory, 'node/bin/paxoskv-gateway.mjs')]);
  let peakBytes = 0;
  const sampler = setInterval(() => (peakBytes = Math.max(peakBytes, group.anonymousBytes)), 20);
  let gateway: RealGateway | undefined;
  try {
    gateway = await RealGateway.start(cluster, { t, program });
    const { port } = gateway;
    const clients = await Promise.all(Array.from({ length: 1_000 }, () => RespConnection.open(port)));
    const count = async (expected: number): Promise<void> => {
      const replies = Promise.all(clients.map((client, index) => client.ask('INCR', `n${index}`)));
      assert.deepEqual(new Set(await inTime('all have counted', replies)), new Set([`:${expected}\r\n`]));
    };
    await count(1);
    await inTime('all jobs have returned', Promise.all(Array.from({ length: 20 }, () => pushAndPop(port))));
    await count(2);
    assert.equal(group.kills, 0, 'BuffersAreCounted: the gateway stays within its limit');
  } finally {
    clearInterval(sampler);
    t.diagnostic(`peak anonymous memory: ${Math.ceil(peakBytes / MIB)} MiB; kills: ${group.kills}`);
    await gateway?.close();
    group.remove();
  }
});
