/**
 * Decides whether a membership change is allowed, and computes the new configuration. It is a pure function
 * of what the leader knows. Only one change runs at a time, a learner is promoted only when it has caught up,
 * and after every change the voters that have caught up must form a quorum.
 */
import { type ReplicaId, replicaText } from '../../paxos/ballot.ts';
import {
  type Addresses,
  type Configuration,
  isQuorum,
  type Member,
  MEMBERS_MAX,
  REMOVED_MAX,
} from '../../paxos/configuration.ts';
import { hostAndPort } from '../../../lib/addresses.ts';

export type Change =
  | { readonly kind: 'addLearner'; readonly id: ReplicaId; readonly addresses: Addresses }
  | { readonly kind: 'promote'; readonly id: ReplicaId }
  /** Changes the addresses of a member. Its role stays the same. */
  | { readonly kind: 'move'; readonly id: ReplicaId; readonly addresses: Addresses }
  | { readonly kind: 'remove'; readonly id: ReplicaId };

/** What the leader knows. */
export interface MembershipView {
  /** The newest chosen configuration. */
  readonly configuration: Configuration;
  /** True if another change is proposed, or is chosen but not complete. */
  readonly changeUnderWay: boolean;
  /** See `MemberHealth.caughtUp`. */
  readonly caughtUp: ReadonlySet<ReplicaId>;
  /** Returns the highest version that a replica is known to support. See `paxos/cluster-version.ts`. */
  readonly supports: (id: ReplicaId) => number;
}

export type RefusalCode =
  | 'address-differs'
  | 'change-under-way'
  | 'members-max'
  | 'not-caught-up'
  | 'older-release'
  | 'quorum-at-risk'
  | 'removed-before'
  | 'unknown-id';

export type Decision =
  | { readonly kind: 'propose'; readonly configuration: Configuration }
  /** The configuration is already as requested. */
  | { readonly kind: 'already'; readonly reason: string }
  | { readonly kind: 'refuse'; readonly code: RefusalCode; readonly reason: string };

export function decide(change: Change, view: MembershipView): Decision {
  const already = alreadyDoneReason(change, view.configuration);
  if (already !== undefined) return { kind: 'already', reason: already };
  if (view.changeUnderWay) {
    return refuse(
      'change-under-way',
      'another membership change is in progress: try again when it is complete',
    );
  }
  switch (change.kind) {
    case 'addLearner':
      return addLearner(change.id, change.addresses, view);
    case 'promote':
      return promote(change.id, view);
    case 'remove':
      return remove(change.id, view);
    case 'move':
      return move(change.id, change.addresses, view);
  }
}

/** A repeated request is reported as done: the first answer may have been lost. */
function alreadyDoneReason(change: Change, configuration: Configuration): string | undefined {
  const name = replicaText(change.id);
  const member = memberOf(configuration, change.id);
  switch (change.kind) {
    case 'addLearner':
      if (member === undefined || !sameAddresses(member.addresses, change.addresses)) return undefined;
      return `${name} is already a ${member.voter ? 'voter' : 'learner'}`;
    case 'move':
      if (member === undefined || !sameAddresses(member.addresses, change.addresses)) return undefined;
      return `${name} already has these addresses`;
    case 'promote':
      return member?.voter === true ? `${name} is already a voter` : undefined;
    case 'remove':
      return configuration.removed.includes(change.id) ? `${name} is already removed` : undefined;
  }
}

function addLearner(id: ReplicaId, addresses: Addresses, { configuration }: MembershipView): Decision {
  const name = replicaText(id);
  if (configuration.removed.includes(id)) {
    return refuse(
      'removed-before',
      `${name} was removed, and ids are never reused: start the replica with an empty data directory, which gives it a new id`,
    );
  }
  const member = memberOf(configuration, id);
  if (member !== undefined) {
    const { host, peerPort } = member.addresses;
    return refuse(
      'address-differs',
      `${name} is already a member, with other addresses (${hostAndPort(host, peerPort)}): the leader updates them when the replica moves`,
    );
  }
  if (configuration.members.length >= MEMBERS_MAX) {
    return refuse('members-max', `a cluster has at most ${MEMBERS_MAX} members`);
  }
  return propose(configuration, [...configuration.members, { id, voter: false, addresses }]);
}

function promote(id: ReplicaId, view: MembershipView): Decision {
  const { configuration, caughtUp, supports } = view;
  if (memberOf(configuration, id) === undefined) return unknown(id, configuration);
  if (!caughtUp.has(id)) {
    return refuse(
      'not-caught-up',
      `${replicaText(id)} has not caught up with the leader yet: try again later`,
    );
  }
  if (supports(id) < configuration.version) return refuse('older-release', tooOld(id, view));
  const members = configuration.members.map((member) =>
    member.id === id ? { ...member, voter: true } : member,
  );
  return proposeIfSafe(propose(configuration, members), view);
}

function remove(id: ReplicaId, view: MembershipView): Decision {
  const { configuration } = view;
  const member = memberOf(configuration, id);
  if (member === undefined) return unknown(id, configuration);
  const members = configuration.members.filter((each) => each !== member);
  const removed = [...configuration.removed, id].slice(-REMOVED_MAX);
  const change = propose({ ...configuration, removed }, members);
  return member.voter ? proposeIfSafe(change, view) : change;
}

function move(id: ReplicaId, addresses: Addresses, { configuration }: MembershipView): Decision {
  if (memberOf(configuration, id) === undefined) return unknown(id, configuration);
  const members = configuration.members.map((member) =>
    member.id === id ? { ...member, addresses } : member,
  );
  return propose(configuration, members);
}

/** A voter that has not caught up votes late or never, so the others must be a quorum without it. */
function proposeIfSafe(
  change: { readonly kind: 'propose'; readonly configuration: Configuration },
  { caughtUp }: MembershipView,
): Decision {
  const { configuration } = change;
  if (isQuorum(configuration, caughtUp)) return change;
  const voters = configuration.members.filter((member) => member.voter);
  const ready = voters.filter((member) => caughtUp.has(member.id)).length;
  return refuse(
    'quorum-at-risk',
    `after this change only ${ready} of ${voters.length} voters would be connected and caught up, which is less than a quorum`,
  );
}

function propose(
  configuration: Configuration,
  members: readonly Member[],
): { readonly kind: 'propose'; readonly configuration: Configuration } {
  return { kind: 'propose', configuration: { ...configuration, members } };
}

function tooOld(id: ReplicaId, { configuration, supports }: MembershipView): string {
  return (
    `the cluster uses version ${configuration.version}, but ${replicaText(id)} supports versions up to ` +
    `${supports(id)}: upgrade it first`
  );
}

function refuse(code: RefusalCode, reason: string): Decision {
  return { kind: 'refuse', code, reason };
}

function unknown(id: ReplicaId, configuration: Configuration): Decision {
  const name = replicaText(id);
  return configuration.removed.includes(id)
    ? refuse('removed-before', `${name} was removed, and ids are never reused`)
    : refuse('unknown-id', `${name} is not a member of this cluster`);
}

function memberOf(configuration: Configuration, id: ReplicaId): Member | undefined {
  return configuration.members.find((member) => member.id === id);
}

function sameAddresses(one: Addresses, other: Addresses): boolean {
  return (
    one.host === other.host &&
    one.peerPort === other.peerPort &&
    one.redisPort === other.redisPort &&
    one.clusterPort === other.clusterPort &&
    one.httpPort === other.httpPort &&
    one.adminPort === other.adminPort
  );
}
