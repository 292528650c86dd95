/** Measures this replica's shard for the `INFO` of a gateway's client, which any shard may answer. */
import { catchUp } from '../../replica-as-user.ts';
import type { Failure } from '../../../replica/replica-api.ts';
import {
  type DatabaseFigures,
  mapAddedFields,
  type ShardFigures,
} from '../../../sharding/survey/shard-figures.ts';
import type { ServerContext } from '../server-context.ts';
import { ownFigures } from './info-command.ts';

/** The figures include all writes that were acknowledged before the call. */
export async function measureShard(server: ServerContext): Promise<ShardFigures | Failure> {
  const failure = await new Promise<Failure | undefined>((resolve) =>
    catchUp(server.replica, 'read', resolve),
  );
  if (failure !== undefined) return failure;
  const { sharding, topology } = server;
  const status = topology.status();
  const fields = ownFigures(server, status);
  const slots = sharding?.replication.ownership?.slots ?? null;
  const served = status.details().countServedKeys();
  const stored = status.databases.find(({ index }) => index === 0);
  const isGiven = stored !== undefined && sharding?.replication.isSplitPending === true;
  return {
    revision: status.revision,
    slots,
    successor: (slots && sharding?.directory.ownerOf(slots.last + 1)?.shard) ?? null,
    databases: status.databases.map((each) => partOf(each, each.index === 0 ? served : each.keys)),
    given: isGiven ? partOf(stored, stored.keys - served) : null,
    fields: mapAddedFields((field) => Number(fields[field])),
  };
}

/** Keys with a TTL are not counted by hash slot, so their share is assumed to be the same everywhere. */
function partOf({ index, keys, expiringKeys, meanExpiryMs }: DatabaseFigures, part: number): DatabaseFigures {
  return { index, keys: part, expiringKeys: Math.round(expiringKeys * (part / keys)), meanExpiryMs };
}
