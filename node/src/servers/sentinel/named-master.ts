/**
 * Decides which address the Sentinel port names as the master. This file is pure.
 *
 * Every replica accepts every request, so any healthy one is a correct answer. A switch makes clients close
 * their connections, so the named replica is kept for as long as it is healthy, even if another one leads.
 */
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { PeerStatus, ReplicaStatus } from '../../replica/replica-api.ts';
import { DOWN_AFTER_MS, SETTLE_MS } from './limits.ts';
import { hostAndPort } from '../../../lib/addresses.ts';

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export type ClusterView = Pick<ReplicaStatus, 'id' | 'leader' | 'ready' | 'replication'> & {
  readonly members: readonly Pick<PeerStatus, 'id' | 'addresses' | 'connected'>[];
};

export interface NamedMaster extends Endpoint {
  /** Undefined for an address that leads to all replicas. */
  readonly id: ReplicaId | undefined;
  readonly namedAtMs: number;
  /** Undefined while the replica is healthy. */
  readonly unhealthySinceMs: number | undefined;
  /** The replica has been unhealthy for `DOWN_AFTER_MS`, and no healthy leader can replace it. */
  readonly isDown: boolean;
}

export interface SentinelEvent {
  readonly channel: '+switch-master' | '+sdown' | '-sdown' | '+slave';
  readonly message: string;
}

/** The master for an address that leads to all replicas. It is never switched. */
export function fixedMaster({ host, port }: Endpoint): NamedMaster {
  return { host, port, id: undefined, namedAtMs: 0, unhealthySinceMs: undefined, isDown: false };
}

/** Returns the master to name, or undefined until a leader has been seen. `nowMs` is monotonic. */
export function nextMaster(
  named: NamedMaster | undefined,
  view: ClusterView,
  nowMs: number,
): NamedMaster | undefined {
  const leader = healthyMember(view, view.leader, nowMs);
  if (named === undefined) return leader;
  if (named.id === undefined) return named;
  if (leader !== undefined && leader.id !== named.id && nowMs - named.namedAtMs < SETTLE_MS) return leader;
  const same = healthyMember(view, named.id, named.namedAtMs);
  if (same !== undefined) return same;
  const unhealthySinceMs = named.unhealthySinceMs ?? nowMs;
  if (nowMs - unhealthySinceMs < DOWN_AFTER_MS) return { ...named, unhealthySinceMs };
  return leader ?? { ...named, unhealthySinceMs, isDown: true };
}

/**
 * Returns the replica that a peer names, if it is healthy. That choice does not follow a change of leader.
 */
export function adoptedMaster(
  named: NamedMaster | undefined,
  view: ClusterView,
  id: ReplicaId,
): NamedMaster | undefined {
  return healthyMember(view, id, Number.NEGATIVE_INFINITY) ?? named;
}

export interface ListedReplica extends Endpoint {
  readonly id: ReplicaId;
}

/** The healthy members other than the master. */
export function replicasBesides(view: ClusterView, master: NamedMaster): ListedReplica[] {
  return view.members.flatMap(({ id }) => {
    const member = id === master.id ? undefined : healthyMember(view, id, 0);
    return member === undefined ? [] : [{ id, host: member.host, port: member.port }];
  });
}

/** A replica knows whether it is ready itself. Of the others, it knows only whether they are connected. */
function healthyMember(
  view: ClusterView,
  id: ReplicaId | undefined,
  namedAtMs: number,
): NamedMaster | undefined {
  const member = view.members.find((each) => each.id === id);
  if (member === undefined || member.addresses.redisPort === 0) return undefined;
  if (!(id === view.id ? view.ready : member.connected)) return undefined;
  const { host, redisPort } = member.addresses;
  return { host, port: redisPort, id, namedAtMs, unhealthySinceMs: undefined, isDown: false };
}

/** The messages that tell subscribers of a change, in the formats of Redis Sentinel. */
export function eventsBetween(
  name: string,
  before: NamedMaster | undefined,
  after: NamedMaster | undefined,
): SentinelEvent[] {
  if (before === undefined || after === undefined) return [];
  const [from, to] = [`${before.host} ${before.port}`, `${after.host} ${after.port}`];
  const down: SentinelEvent = { channel: '+sdown', message: `master ${name} ${from}` };
  const up: SentinelEvent = { channel: '-sdown', message: `master ${name} ${to}` };
  if (from === to) return before.isDown === after.isDown ? [] : [after.isDown ? down : up];
  // node-redis does not subscribe to `+switch-master`. It asks for the master again after `-sdown`.
  return [
    ...(before.isDown ? [] : [down]),
    { channel: '+switch-master', message: `${name} ${from} ${to}` },
    up,
  ];
}

/** The messages that make clients ask for the list of replicas again. */
export function replicaEventsBetween(
  name: string,
  master: NamedMaster | undefined,
  before: readonly Endpoint[],
  after: readonly Endpoint[],
): SentinelEvent[] {
  if (master === undefined) return [];
  const events = (
    channel: SentinelEvent['channel'],
    replicas: readonly Endpoint[],
    except: readonly Endpoint[],
  ): SentinelEvent[] =>
    replicas
      .filter(({ host, port }) => !except.some((other) => other.host === host && other.port === port))
      .map(({ host, port }) => ({
        channel,
        message: `slave ${hostAndPort(host, port)} ${host} ${port} @ ${name} ${master.host} ${master.port}`,
      }));
  return [...events('+sdown', before, [...after, master]), ...events('+slave', after, before)];
}
