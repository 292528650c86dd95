/** Parses the responses of `/v1/shard` and `/v1/shards`. */
import { readSlotRange } from './ownership-responses.ts';
import { readMemberAddresses } from './replica-status.ts';
import { readReplicationStatus } from './replication-responses.ts';
import { ResponseFields } from './response-fields.ts';
import type { ShardMember, ShardReport, ShardsOverview, ShardView } from './shards.ts';

/** Hosts are copied into redirections, which a space or a line break would corrupt. */
const HOST = /^[!-~]+$/;

/** @throws {MalformedResponse} */
export function parseShardReport(response: unknown): ShardReport {
  return readReport(new ResponseFields(response));
}

/** @throws {MalformedResponse} */
export function parseShardsOverview(response: unknown): ShardsOverview {
  return { shards: new ResponseFields(response).objects('shards').map(readView) };
}

function readView(fields: ResponseFields): ShardView {
  return {
    shard: fields.number('shard'),
    slots: readSlotRange(fields.object('slots')),
    endpoints: fields.texts('endpoints'),
    report: fields.objectOrNull('report', readReport),
    isReachable: fields.boolean('isReachable'),
  };
}

function readReport(fields: ResponseFields): ShardReport {
  return {
    replication: readReplicationStatus(fields.object('replication')),
    applied: fields.number('applied'),
    leader: fields.textOrNull('leader') ?? null,
    ballotRound: fields.number('ballotRound'),
    hasQuorum: fields.boolean('hasQuorum'),
    members: fields.objects('members').map(readMember),
    loadBalancer: fields.objectOrNull('loadBalancer', (balancer) => ({
      host: balancer.text('host', HOST),
      clusterPort: balancer.number('clusterPort'),
    })),
    keys: fields.number('keys'),
    dataBytes: fields.number('dataBytes'),
    quotaBytes: fields.number('quotaBytes'),
    revision: fields.number('revision'),
  };
}

function readMember(fields: ResponseFields): ShardMember {
  return {
    id: fields.text('id'),
    isVoter: fields.boolean('isVoter'),
    isHealthy: fields.boolean('isHealthy'),
    ...readMemberAddresses(fields, HOST),
  };
}
