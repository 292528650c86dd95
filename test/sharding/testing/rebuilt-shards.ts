/** Starts shards from restored or recovered directories, and checks who serves which keys. */
import assert from 'node:assert/strict';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { freePortBase } from '../../../node/local/free-ports.ts';
import { addressesFor, paxosctl, type Said, succeeded } from '../../testing/paxosctl.ts';
import { type ClusterChoices, RealCluster } from '../../testing/real-cluster.ts';
import { call, connectTo } from '../../testing/redis-contents.ts';
import type { ReplyValue } from '../../testing/resp-connection.ts';
import { scratchDirectory } from '../../testing/scratch-directory.ts';
import { Site } from '../../testing/standby.ts';
import { untilSwept } from '../../testing/stepped-split.ts';

/** Runs `paxosctl restore` or `paxosctl recover`, and starts the one replica that it creates. */
export async function rebuilt(
  t: TestContext,
  ...args: readonly string[]
): Promise<{ site: Site; said: Said }> {
  return await rebuiltAt(t, await freePortBase(1), args);
}

export async function rebuiltAt(
  t: TestContext,
  portBase: number,
  args: readonly string[],
  choices: ClusterChoices = {},
): Promise<{ site: Site; said: Said }> {
  const directory = scratchDirectory();
  const place = [args[0] === 'recover' ? '--into' : '--dir', path.join(directory, 'replica-0')];
  const said = succeeded(await paxosctl([...args, ...place, ...addressesFor(portBase, 1)]));
  return { site: new Site(t, await RealCluster.start(t, 1, { ...choices, directory, portBase })), said };
}

export async function join(sites: readonly Site[], ...options: readonly string[]): Promise<Said> {
  return await paxosctl([
    'shards',
    'join',
    `--shards=${sites.length}`,
    ...sites.map(({ endpoints }) => `--group=${endpoints}`),
    ...options,
  ]);
}

/** Sends a command to the cluster port of a shard with one replica. */
export async function askShard(t: TestContext, { cluster }: Site, ...words: string[]): Promise<ReplyValue> {
  return await call(await connectTo(t, cluster.address(0).clusterPort), ...words);
}

/** Asserts that each hash slot has one owner, and that the shards hold exactly these strings. */
export async function assertOneOwner(
  t: TestContext,
  sites: readonly Site[],
  expected: Readonly<Record<string, string>>,
): Promise<void> {
  const owners = new Uint8Array(16_384);
  const found: string[] = [];
  const lineages = new Set<string>();
  for (const site of sites) {
    const { ownership, target, lineage } = await untilSwept(site);
    assert(ownership?.needsJoin === false && target === null, 'the shard has joined');
    lineages.add(lineage);
    for (let slot = ownership.slots.first; slot <= ownership.slots.last; slot += 1)
      owners[slot] = (owners[slot] ?? 0) + 1;
    const keys = (await askShard(t, site, 'KEYS', '*')) as string[];
    assert.equal(await askShard(t, site, 'DBSIZE'), keys.length);
    for (const key of keys) found.push(`${key}=${(await askShard(t, site, 'GET', key)) as string}`);
  }
  assert.deepEqual([...new Set(owners)], [1], 'OneOwner');
  assert.equal(lineages.size, 1);
  assert.deepEqual(
    found.toSorted(),
    Object.entries(expected)
      .map((pair) => pair.join('='))
      .toSorted(),
  );
}
