/** A view of the whole cluster, built from the statuses of the serving replica and the other members. */
import { newestLeader } from '../../../../lib/admin-api/leader.ts';
import { adminAddressText, memberName } from '../../../../lib/admin-api/member-name.ts';
import type { MemberStatus } from '../../../../lib/admin-api/replica-status.ts';
import type { ConsoleStatus } from './console-status.ts';
import type { ReplicaView } from './replica-view.ts';
import type { ShownShard } from './shard-meter.ts';
import { waitsFor } from './waiting-reasons.ts';

/** The result of the last poll of a member. */
export type Asked =
  | { readonly kind: 'answer'; readonly status: ConsoleStatus }
  /** No process listens at its address, or it did not answer in time. */
  | { readonly kind: 'silent'; readonly why: string }
  /** It requires a secret that this replica does not have. */
  | { readonly kind: 'refused'; readonly why: string };

export interface OutageDurations {
  readonly leaderlessMs: number;
  /** How long the leader has had proposals on its disk without a quorum accepting any of them. */
  readonly blockedMs: number;
}

export interface ClusterView extends OutageDurations {
  readonly here: ConsoleStatus;
  readonly replicas: readonly ReplicaView[];
  /**
   * The leader with the highest ballot. If no leader responds, this is the leader that the serving replica
   * knows.
   */
  readonly leader: ReplicaView | undefined;
  readonly votersAnswering: number;
  readonly votersAlive: number;
  readonly voters: number;
  readonly quorum: number;
  /** All shards of a sharded cluster. The other fields describe only the shard of `here`. */
  readonly shards?: readonly ShownShard[];
}

/**
 * Returns the statuses of this cluster's members only. An address may now belong to a replica of another
 * cluster, whose member list must be ignored, because those addresses must not receive the cluster secret.
 */
export function memberStatuses(
  here: ConsoleStatus,
  asked: ReadonlyMap<string, Asked>,
): readonly ConsoleStatus[] {
  const others = [...asked].flatMap(([id, answer]) =>
    answer.kind === 'answer' && answer.status.id === id && answer.status.cluster === here.cluster
      ? [answer.status]
      : [],
  );
  return [here, ...others];
}

/** The members, according to the replica that knows the highest chosen slot. */
export function newestMembers(statuses: readonly ConsoleStatus[]): readonly MemberStatus[] {
  const [first, ...others] = statuses.filter(({ members }) => members.length > 0);
  if (first === undefined) return [];
  return others.reduce((newest, each) => (each.chosen > newest.chosen ? each : newest), first).members;
}

export function viewOf(
  here: ConsoleStatus,
  asked: ReadonlyMap<string, Asked>,
): Omit<ClusterView, keyof OutageDurations> {
  const statuses = memberStatuses(here, asked);
  const members = newestMembers(statuses);
  const leading = newestLeader(
    statuses.filter(({ id }) => id === here.id || members.some((each) => each.id === id)),
    (status) => status,
  );
  const replicas = members.map((member) => replicaView(member, here, asked, leading));
  const voters = replicas.filter(({ voter }) => voter);
  return {
    here,
    replicas,
    leader: replicas.find(({ id }) => id === leading?.id) ?? unaskedLeader(here, replicas),
    votersAnswering: voters.filter(({ state }) => state === 'answers').length,
    votersAlive: voters.filter(({ alive }) => alive).length,
    voters: voters.length,
    quorum: Math.floor(voters.length / 2) + 1,
  };
}

/** A member that responds reports its own role, so this applies only to one that does not respond. */
function unaskedLeader({ leader }: ConsoleStatus, replicas: readonly ReplicaView[]): ReplicaView | undefined {
  return replicas.find(({ id, alive, state }) => id === leader && alive && state !== 'answers');
}

function replicaView(
  member: MemberStatus,
  here: ConsoleStatus,
  asked: ReadonlyMap<string, Asked>,
  leading: ConsoleStatus | undefined,
): ReplicaView {
  const isHere = member.id === here.id;
  const answer: Asked = isHere
    ? { kind: 'answer', status: here }
    : (asked.get(member.id) ?? { kind: 'silent', why: 'this replica has not polled it yet' });
  const isElsewhere = answer.kind === 'answer' && isOfAnother(answer.status.cluster, here.cluster);
  const isLost = answer.kind === 'answer' && (isElsewhere || answer.status.id !== member.id);
  const status = answer.kind === 'answer' && !isLost ? answer.status : undefined;
  const state = isLost ? 'lost' : STATES[answer.kind];
  const isLinked = here.members.some(({ id, connected }) => id === member.id && connected);
  const atLeader = leading?.members.find(({ id }) => id === member.id);
  const facts = {
    id: member.id,
    name: memberName(member.addresses),
    address: adminAddressText(member.addresses),
    voter: member.voter,
    isHere,
    state,
    isElsewhere,
    alive: state === 'answers' || state === 'refuses' || isLinked,
    why: isLost ? otherOwner(answer.status, isElsewhere) : answer.kind === 'answer' ? '' : answer.why,
    lagSlots:
      status === undefined || leading === undefined ? undefined : Math.max(0, leading.chosen - status.chosen),
    linked: leading === undefined || leading.id === member.id ? undefined : atLeader?.connected,
    status,
  } as const;
  return { ...facts, waitsFor: waitsFor(facts) };
}

const STATES = { answer: 'answers', silent: 'silent', refused: 'refuses' } as const;

/** An unjoined replica does not belong to another cluster. */
function isOfAnother(theirs: string | undefined, ours: string | undefined): boolean {
  return theirs !== undefined && theirs !== ours;
}

function otherOwner({ id, cluster = '' }: ConsoleStatus, isElsewhere: boolean): string {
  return isElsewhere
    ? `a member of another cluster, ${id} of ${cluster.slice(0, 8)}, answers at its address`
    : `another replica, ${id}, answers at its address`;
}
