/** The requests with which `owner-search.ts` asks other groups. */
import { parseReplicationStatus } from '../../lib/admin-api/replication-responses.ts';
import { parseShardReport } from '../../lib/admin-api/shards-responses.ts';
import type { ShardReader, Sighting } from './owner-search.ts';
import type { ShardClient } from './shard-client.ts';

/** A replica reports from memory. */
const REPORT_TIMEOUT_MS = 1_000;
/** A linearizable read may have to wait for an election. */
const READ_TIMEOUT_MS = 5_000;

export function shardReader(client: Pick<ShardClient, 'send'>): ShardReader {
  const get = async (address: string, path: string, timeoutMs: number): Promise<unknown> =>
    JSON.parse((await client.send(address, { path, timeoutMs })).body.toString('utf8'));
  const sight = async (address: string): Promise<Sighting> => {
    const { replication, hasQuorum } = parseShardReport(await get(address, '/v1/shard', REPORT_TIMEOUT_MS));
    return { address, replication, hasQuorum };
  };
  return {
    // Some replicas may be down. The guard reports it if none responds, and the poller reports the causes.
    survey: (addresses, done) =>
      void Promise.allSettled(addresses.map(sight)).then((results) =>
        done(results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []))),
      ),
    read: (address, done) =>
      void get(address, '/v1/replication', READ_TIMEOUT_MS).then(parseReplicationStatus).then(done, done),
  };
}
