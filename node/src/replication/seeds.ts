/** The replication states with which new clusters begin. */
import { isInProgress } from '../../lib/admin-api/replication.ts';
import { InvalidInput } from '../../lib/errors.ts';
import {
  type Following,
  initialState,
  type LogPosition,
  type SavedReplication,
  sharedPart,
} from './state.ts';
import { isPermanent } from './problems.ts';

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
}

/** The copy of a standby follows the same primary. Throws `InvalidInput` if the source is fenced. */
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
  return {
    ...initialState(cluster),
    ...sharedPart(state),
    role: 'standby',
    peerEndpoints: standby.peerEndpoints,
    following,
    problem: isPermanent(state.problem) ? state.problem : null,
    ownVersion: standby.version,
    data,
  };
}

/**
 * Returns the state of a cluster that is recovered by force under a new ID. A primary becomes independent.
 * One that had frozen its store stays frozen, because its successor may be serving.
 */
export function recoveredState(state: SavedReplication | undefined): SavedReplication | undefined {
  if (state === undefined || state.role === 'primary') return undefined;
  if (state.role !== 'standby') return { ...state, role: 'fenced' };
  const inProgress = isInProgress(state.handover) ? state.handover.number : 0;
  return { ...state, declined: Math.max(state.declined, inProgress) };
}
