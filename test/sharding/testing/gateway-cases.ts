/** Runs cases against a gateway with two shards. Shard 0 has the keys b and c, and shard 1 has a and d. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { RawClient } from '../../../node/src/servers/resp/testing/raw-client.ts';
import { LossyLinks } from '../../gateway/testing/lossy-links.ts';
import { lines } from '../../gateway/testing/resumption-scene.ts';
import { RealGateway } from '../../testing/real-gateway.ts';
import { ShardedCluster } from '../../testing/sharded-cluster.ts';

export const CROSSSLOT = "-CROSSSLOT Keys in request don't hash to the same slot";
export const INVALIDATE_ALL = '>2,$10,invalidate,_';
export const invalidate = (key: string): string => `>2,$10,invalidate,*1,$1,${key}`;

interface Scene {
  readonly cluster: ShardedCluster;
  readonly gateway: RealGateway;
  readonly links: LossyLinks;
  readonly other: RawClient;
}

/** Commas separate the requests, and the lines of the replies. */
export async function ask(client: RawClient, requests: string, replies: string): Promise<void> {
  if (requests !== '') client.send(lines(...requests.split(',')));
  await client.expect(lines(...replies.split(',')));
}

export async function match(client: RawClient, requests: string, pattern: RegExp): Promise<string> {
  client.send(lines(...requests.split(',')));
  return await client.expectMatch(pattern);
}

export async function useResp3(client: RawClient): Promise<void> {
  await match(client, 'HELLO 3', /modules.*args\r\n\*0\r\n$/s);
}

export type Cases = Readonly<Record<string, (client: RawClient, scene: Scene) => Promise<void>>>;

/** Each case begins with an empty database and with gateways that divide all commands, which it may change. */
export async function runCases(t: TestContext, cases: Cases, args: readonly string[] = []): Promise<void> {
  const cluster = await ShardedCluster.start(t);
  const links = await LossyLinks.start(
    t,
    [0, 1].map((shard) => cluster.address(shard).redisPort),
  );
  const gateway = await RealGateway.start(links.ports, { t, args });
  for (const [title, run] of Object.entries(cases)) {
    await t.test(title, async (each) => {
      await gateway.reaches(2, 'replicas', 'serving');
      const [client, other] = await Promise.all([RawClient.open(gateway.port), RawClient.open(gateway.port)]);
      each.after(() => [client, other].forEach((connection) => connection.close()));
      await ask(other, 'FLUSHALL,CONFIG SET pipeline-order connection cross-slot-commands divide', '+OK,+OK');
      await run(client, { cluster, gateway, links, other });
    });
  }
  await gateway.reaches(0, 'buffered_bytes');
  assert.equal(await gateway.stop(), 0);
}
