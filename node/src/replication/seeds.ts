/** The replication states with which new clusters begin. */
import { isInProgress, isSharded } from '../../lib/admin-api/replication.ts';
import { InvalidInput } from '../../lib/errors.ts';
import {
  type Following,
  initialState,
  type LogPosition,
  type ReplicationState,
  type SavedReplication,
  sharedPart,
} from './state.ts';
import { isPermanent, RECOVERED_TARGET } from './problems.ts';

/** The snapshot from which a standby is seeded. */
export interface SeedSource {
  readonly cluster: string;
  readonly position: LogPosition;
  readonly version: number;
  readonly digest: string;
  readonly replication: SavedReplication | undefined;
}

export interface NewStandby {
  readonly version: number;
  readonly peerEndpoints: readonly string[];
  /** The source has every write that was acknowledged before this time. It counts only for a primary. */
  readonly completeThroughMs?: number | undefined;
  /** The same moment by a wall clock, if that is known. */
  readonly clockMs?: number | undefined;
  /** The shard that it is to become. It must be given exactly if the source is sharded. */
  readonly shard?: number | undefined;
}

/**
 * The copy of a standby follows the same primary. Throws `InvalidInput` if the source is fenced, or if
 * `standby.shard` does not name its open split.
 */
export function standbyState(source: SeedSource, standby: NewStandby): SavedReplication {
  const { cluster, position, version, digest, replication } = source;
  const state = replication ?? initialState(cluster);
  const { role } = state;
  if (role === 'fenced')
    throw new InvalidInput(
      'the source cluster',
      cluster,
      'must not be fenced: seed from the cluster that has replaced it',
    );
  const data = replication?.data ?? { historySlot: position.applied, version, timeMs: position.stampMs };
  const following: Following | null =
    role === 'standby'
      ? state.following
      : {
          primary: cluster,
          position,
          role,
          version,
          peerEndpoints: state.peerEndpoints,
          checksum: null,
          digest,
          verifiedSlot: 0,
          primarySlot: position.applied,
          completeThroughMs: Math.max(data.timeMs, role === 'primary' ? (standby.completeThroughMs ?? 0) : 0),
        };
  const clockMs = role === 'primary' ? standby.clockMs : state.currentAt?.clockMs;
  return {
    ...initialState(cluster),
    ...sharedPart(state),
    // If the log time of the snapshot is ahead, the lag is too high by that much until the first run.
    ...(clockMs !== undefined && { currentAt: { logTimeMs: clockMs, clockMs } }),
    role: 'standby',
    peerEndpoints: standby.peerEndpoints,
    following,
    target: splitTarget(cluster, state, standby.shard),
    problem: isPermanent(state.problem) ? state.problem : null,
    ownVersion: standby.version,
    data,
  };
}

function splitTarget(
  cluster: string,
  state: ReplicationState,
  shard: number | undefined,
): ReplicationState['target'] {
  const invalid = (rule: string): InvalidInput => new InvalidInput('the source cluster', cluster, rule);
  if (shard === undefined) {
    if (isSharded(state))
      throw invalid('must not be sharded, because a sharded cluster cannot have a standby');
    return null;
  }
  const { role, ownership, handover } = state;
  if (role !== 'primary' || ownership === null || ownership.needsJoin)
    throw invalid('must be a shard that serves its hash slots');
  if (handover?.phase !== 'open' || handover.split?.shard !== shard)
    throw invalid(
      `must have an open split for shard ${shard} in its backup: run paxosctl shards split first`,
    );
  return { ...handover.split, number: handover.number };
}

/**
 * Returns the state of a cluster that is restored under a new ID, or undefined if it becomes an independent
 * primary. A shard forgets all addresses, because the original cluster may still be running there.
 */
export function restoredState(state: SavedReplication | undefined): SavedReplication | undefined {
  if (state === undefined || !isSharded(state)) return undefined;
  const { ownership, target, handover } = state;
  return awaitingJoin({
    ...state,
    peerEndpoints: [],
    ownership: ownership && { ...ownership, shards: ownership.shards.map(withoutEndpoints) },
    target: target && withoutEndpoints(target),
    handover: handover && { ...handover, split: handover.split && withoutEndpoints(handover.split) },
  });
}

function withoutEndpoints<Shard extends { readonly endpoints: readonly string[] }>(shard: Shard): Shard {
  return { ...shard, endpoints: [] };
}

/** A shard may have forgotten steps, so it serves nothing until `join`. A target has declined. */
function awaitingJoin(state: SavedReplication): SavedReplication {
  const { ownership, target, declined } = state;
  const unjoined = { ...state, ownership: ownership && { ...ownership, needsJoin: true } };
  if (target === null) return unjoined;
  return { ...unjoined, declined: Math.max(declined, target.number), problem: RECOVERED_TARGET };
}

/**
 * Returns the state of a cluster that is recovered by force under a new ID. A primary becomes independent.
 * One that had frozen its store stays frozen, because its successor may be serving.
 */
export function recoveredState(state: SavedReplication | undefined): SavedReplication | undefined {
  if (state !== undefined && isSharded(state)) return awaitingJoin(state);
  if (state === undefined || state.role === 'primary') return undefined;
  if (state.role !== 'standby') return { ...state, role: 'fenced' };
  const inProgress = isInProgress(state.handover) ? state.handover.number : 0;
  return { ...state, declined: Math.max(state.declined, inProgress) };
}
