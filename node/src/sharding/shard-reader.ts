/** The requests with which `owner-search.ts` asks other groups. */
import { parseReplicationStatus } from '../../lib/admin-api/replication-responses.ts';
import { parseShardReport } from '../../lib/admin-api/shards-responses.ts';
import { majorityAmong, type ShardReader, type Sighting } from './owner-search.ts';
import type { ShardClient } from './shard-client.ts';

/** A replica reports from memory. After a start, clients wait this long for a lower shard that hangs. */
const REPORT_TIMEOUT_MS = 2_000;
/** A linearizable read may have to wait for an election. */
const READ_TIMEOUT_MS = 5_000;

export function shardReader(client: Pick<ShardClient, 'send'>): ShardReader {
  const get = async (address: string, path: string, timeoutMs: number): Promise<unknown> =>
    JSON.parse((await client.send(address, { path, timeoutMs })).body.toString('utf8'));
  const sight = async (address: string): Promise<Sighting> => {
    const { replication, hasQuorum } = parseShardReport(await get(address, '/v1/shard', REPORT_TIMEOUT_MS));
    return { address, replication, hasQuorum };
  };
  const survey = (addresses: readonly string[]): Promise<readonly Sighting[]> => {
    const sightings: Sighting[] = [];
    const decided = Promise.withResolvers<void>();
    const requests = addresses.map(async (address) => {
      sightings.push(await sight(address));
      if (majorityAmong(sightings, addresses.length).length > 0) decided.resolve();
    });
    // Some replicas may be down. The guard reports it if none responds, and the poller reports the causes.
    return Promise.race([decided.promise, Promise.allSettled(requests)]).then(() => [...sightings]);
  };
  return {
    survey: (addresses, done) => void survey(addresses).then(done),
    read: (address, done) =>
      void get(address, '/v1/replication', READ_TIMEOUT_MS).then(parseReplicationStatus).then(done, done),
  };
}
