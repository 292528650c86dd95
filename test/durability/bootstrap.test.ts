/** Bootstraps real replicas with the kinds of peer lists that users write. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { SingleReplica } from '../testing/single-replica.ts';

async function oneCluster(replicas: readonly SingleReplica[]): Promise<string> {
  return await eventually(
    () => replicas.flatMap(({ lines }) => ['---', ...lines]).join('\n'),
    async () => {
      const statuses = await Promise.all(replicas.map((replica) => replica.status()));
      const clusters = new Set(statuses.map((status) => status?.cluster));
      const [cluster] = clusters;
      return clusters.size === 1 && statuses.every((status) => status?.ready === true)
        ? (cluster ?? undefined)
        : undefined;
    },
  );
}

test('three replicas whose lists differ in order and spelling bootstrap one cluster', async (t) => {
  const replicas = await SingleReplica.several(t, 3);
  const [one, two, three] = replicas;
  assert(one && two && three);
  const [a, b, c] = replicas.map(({ peerPort }) => peerPort);
  one.start(`--peers=127.0.0.1:${a},127.0.0.1:${b},127.0.0.1:${c}`);
  two.start(`--peers=LOCALHOST:${b},localhost:${c},127.0.0.1:${a}`);
  // This list omits the replica itself and names one peer twice.
  three.start(`--peers=127.0.0.1:${b},localhost:${b},127.0.0.1:${a}`);
  await oneCluster(replicas);
  const bootstraps = replicas.flatMap(({ lines }) =>
    lines.filter((line) => /bootstrapping cluster/.test(line)),
  );
  assert.equal(bootstraps.length, 1);
  assert.match(bootstraps[0] ?? '', / with 3 members: /);
});

test('a replica says which peer it waits for, then whose list differs, and bootstraps when all is well', async (t) => {
  const replicas = await SingleReplica.several(t, 2);
  const [one, two] = replicas;
  assert(one && two);
  const peers = `--peers=127.0.0.1:${one.peerPort},127.0.0.1:${two.peerPort}`;
  const place = `127\\.0\\.0\\.1:${two.peerPort}`;
  one.start(peers);
  const silent = new RegExp(`${place} has been unreachable since \\d{4}-[-\\dT:]+Z: connect ECONNREFUSED`);
  await eventually('it says who is not there, why and since when', () => one.says(silent));
  assert.match(
    (await one.status())?.unreadyReasons.join() ?? '',
    new RegExp(`^it has not joined a cluster: waiting for ${place}, which cannot be reached$`),
  );

  two.start(`${peers},127.0.0.1:${two.addresses.redisPort}`);
  await eventually('it says that it is there', () =>
    one.says(new RegExp(`${place} is reachable again after \\d+ s`)),
  );
  const differ = /waiting for .* to reach all replicas in its --peers/;
  await eventually('it says what is wrong', () => one.says(differ));
  await two.kill();
  two.start(peers);
  await oneCluster(replicas);
});
