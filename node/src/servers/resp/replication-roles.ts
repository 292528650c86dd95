/**
 * Describes the cluster in the terms of Redis replication, for `INFO`, `ROLE`, `HELLO` and Sentinel. The
 * roles only guide clients: on the Redis port, a replica of a primary cluster serves every request in either
 * role. No replica of a standby cluster presents itself as a master. This file is pure.
 */
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { PeerStatus, ReplicaStatus } from '../../replica/replica-api.ts';

/**
 * - `standalone`: all replicas appear as one server with several addresses, which has no replicas.
 * - `single-master`: one replica is the master of the others. `master` is undefined until one is known.
 * - `multi-master`: each replica claims to be the master of the others, which Redis never does.
 */
export type Arrangement =
  | { readonly kind: 'standalone' | 'multi-master' }
  | { readonly kind: 'single-master'; readonly master: ReplicaId | undefined };

export const STANDALONE: Arrangement = { kind: 'standalone' };

/** A standby that lags this much reports its link as down. It is Redis's default of `repl-timeout`. */
const LINK_DOWN_LAG_MS = 60_000;

export interface ListedServer {
  readonly host: string;
  readonly port: number;
  readonly connected: boolean;
  /** A slot. Only the leader knows how far a member is behind, so other replicas report their own slot. */
  readonly offset: number;
  readonly lagSeconds: number;
}

export interface Roles {
  /** Undefined if this replica presents itself as a master. */
  readonly master: ListedServer | undefined;
  readonly replicas: readonly ListedServer[];
}

/** Whether the replica's cluster serves writes and linearizable reads, unlike a standby. */
export function isInPrimary({ replication }: Pick<ReplicaStatus, 'replication'>): boolean {
  return replication === undefined || replication.role === 'primary';
}

/** A standby does not know the client addresses of its primary. Redis also shows an unknown host as `?`. */
function primaryOf({ replication }: Pick<ReplicaStatus, 'replication'>): ListedServer {
  const { slot = 0, lagMs = Infinity } = replication?.following ?? {};
  const connected = replication?.problem === null && lagMs < LINK_DOWN_LAG_MS;
  return { host: '?', port: 0, connected, offset: slot, lagSeconds: Math.floor(lagMs / 1000) };
}

export function rolesOf(
  arrangement: Arrangement,
  status: Pick<ReplicaStatus, 'id' | 'members' | 'applied' | 'replication'>,
  portName: 'redisPort' | 'clusterPort',
): Roles {
  if (!isInPrimary(status)) return { master: primaryOf(status), replicas: [] };
  const { id, members, applied } = status;
  const listed = ({ addresses, connected, lagSlots = 0, roundTripMs = 0 }: PeerStatus): ListedServer => ({
    host: addresses.host,
    port: addresses[portName],
    connected,
    offset: Math.max(0, applied - lagSlots),
    lagSeconds: Math.floor(roundTripMs / 1000),
  });
  if (arrangement.kind === 'standalone') return { master: undefined, replicas: [] };
  const others = members.filter((member) => member.id !== id && member.addresses[portName] !== 0);
  if (arrangement.kind === 'single-master' && arrangement.master !== id) {
    const master = others.find((member) => member.id === arrangement.master);
    return { master: master && listed(master), replicas: [] };
  }
  return { master: undefined, replicas: others.filter(({ connected }) => connected).map(listed) };
}
