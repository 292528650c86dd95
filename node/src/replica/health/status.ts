/** What a replica reports about itself. */
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { Applier } from '../apply/applier.ts';
import type { PeerStatus, ReplicaStatus } from '../replica-api.ts';

export interface StatusSources {
  readonly self: ReplicaId;
  readonly cluster: string | undefined;
  readonly core: Paxos;
  readonly applier: Applier;
  readonly connected: ReadonlySet<ReplicaId>;
  readonly roundTripMs: (peer: ReplicaId) => number | undefined;
  readonly contents: ReplicaStatus['contents'];
  readonly unreadyReasons: readonly string[];
  readonly uptimeMs: number;
}

export function statusOf(sources: StatusSources): ReplicaStatus {
  const { core, applier } = sources;
  const { store } = applier;
  const status: ReplicaStatus = {
    id: sources.self,
    cluster: sources.cluster,
    version: core.configurations.latest?.version,
    role: core.role === 'unjoined' ? 'stranger' : core.role,
    leader: core.leader,
    ballot: core.leadership?.ballot ?? core.promised,
    promised: core.promised,
    chosen: core.chosen,
    applied: applier.applied,
    durable: core.durableThrough,
    members: members(sources),
    removed: core.configurations.latest?.removed ?? [],
    changeUnderWay: core.leadership?.changeUnderWay,
    revision: store.revision,
    keys: store.size,
    keysByType: store.keysByType,
    expiredKeys: store.expiredKeys,
    expiringKeys: store.expiring,
    meanDeadlineMs: () => store.meanDeadlineMs,
    data: { bytes: store.bytes, ...store.growth },
    scriptMemory: { budgetBytes: store.scriptMemoryBytes, affordableBytes: store.scriptHost.affordableBytes },
    sessions: { open: store.sessions.size, evicted: store.sessions.evicted },
    digest: { slot: applier.applied, value: applier.digest },
    quarantined: core.quarantine !== undefined,
    contents: sources.contents,
    ready: sources.unreadyReasons.length === 0,
    unreadyReasons: sources.unreadyReasons,
    uptimeMs: sources.uptimeMs,
  };
  const halt = applier.failure?.halt;
  if (halt === undefined) return status;
  // The core has stopped in whatever role it had, but a halted replica neither leads nor follows a leader.
  return { ...status, halt, role: 'follower', leader: undefined, changeUnderWay: undefined };
}

function members(sources: StatusSources): PeerStatus[] {
  const { core, self, connected } = sources;
  const leadership = core.leadership;
  return (core.configurations.latest?.members ?? []).map((member) => {
    const mark = leadership?.progressOf(member.id)?.mark;
    return {
      id: member.id,
      voter: member.voter,
      addresses: member.addresses,
      connected: member.id === self || connected.has(member.id),
      lagSlots: leadership === undefined ? undefined : member.id === self ? 0 : leadership.last - (mark ?? 0),
      roundTripMs: member.id === self ? undefined : sources.roundTripMs(member.id),
    };
  });
}
