/** What the source of a split does for a target that does not follow yet. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { PACE_ROUTE } from '../../node/lib/admin-api/split-pace.ts';
import { freePort } from '../../node/lib/net/free-port.ts';
import { splittingStep } from '../../node/src/replication/plan/next-split-step.ts';
import { paxosctl, succeeded } from '../testing/paxosctl.ts';
import { growLog, MIB, untilRetained } from '../testing/retained-log.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';

for (const end of ['finish', 'cancel'] as const)
  test(`a source keeps its log beyond --standby-retention until replicators ${end} the split`, async (t) => {
    const environment = { PAXOSKV_STANDBY_RETENTION: '1MiB' };
    const split = await (await ShardedCluster.start(t, { shards: 1, environment })).seedSplit(2);
    await growLog(split.source.cluster, 110);
    await untilRetained(split.source.cluster, (bytes) => bytes >= 32 * MIB);
    if (end === 'finish') split.follow();
    await split[end]();
    await untilRetained(split.source.cluster, (bytes) => bytes === 0);
  });

test('each repetition of an aborted backup slows the source further', async (t) => {
  const source = (await ShardedCluster.start(t, { shards: 1 })).shard(0);
  await growLog(source.cluster, 1);
  const start = { shard: 1, firstSlot: 8_192 };
  await source.step(splittingStep(await source.replication(), start, [`127.0.0.1:${await freePort()}`]));
  const { host, adminPort: port } = source.cluster.address(0);
  const paces = new Set<string>();
  // Like a source under heavy writes, this proxy cuts off every backup until the pace is low enough.
  const proxy = createServer(({ method, url: path = '', headers }, response) => {
    const isCut = path === '/v1/backup' && paces.size < 3;
    forward({ host, port, method, path, headers }, (answer) => {
      response.writeHead(answer.statusCode ?? 0, answer.headers).flushHeaders();
      if (path.startsWith(PACE_ROUTE))
        answer.once('data', (body) => paces.add(`${path} ${String(body).trim()}`));
      if (isCut) answer.resume().once('end', () => response.destroy());
      else answer.pipe(response);
    })
      .on('error', (error) => response.destroy(error))
      .end();
  });
  await once(proxy.listen(0, host), 'listening');
  t.after(() => proxy.close());
  const primary = `--primary=${host}:${(proxy.address() as AddressInfo).port}`;
  const { out, error } = succeeded(
    await paxosctl(['seed', '--shard=1', primary, '--dir', scratchDirectory()]),
  );
  assert.deepEqual(
    [...paces],
    [25, 6, 2].map((percent) => `${PACE_ROUTE}?percent=${percent} {"isPaced":true}`),
  );
  assert.match(error + out, /did not arrive completely.*will become shard 1\..* with 1 key /s);
});
