/**
 * The replication state says whose log changes the store. It depends only on the cluster's own log, and is
 * saved in snapshots, outside of both digests. A cluster that has never taken part in replication has none.
 * Snapshots store it as JSON, so the names of its fields must not change, and none may be undefined.
 */
import type { ClusterRole, CurrentAt, ReplicationStatus } from '../../lib/admin-api/replication.ts';
import type { Ballot, Slot } from '../paxos/ballot.ts';

/** How far a log has been applied, and the state that determines which batch is valid next. */
export interface LogPosition {
  readonly applied: Slot;
  /** The newest leadership that has opened, and the number of its last applied batch. */
  readonly epoch: Ballot;
  readonly batchNumber: number;
  /** The timestamp of the newest batch. */
  readonly stampMs: number;
}

/** What a standby knows about its primary. `FollowingStatus` describes the fields that it shares. */
export interface Following {
  readonly primary: string;
  readonly position: LogPosition;
  /** The role, the cluster version and the peer that the primary had at that position. */
  readonly role: Exclude<ClusterRole, 'standby'>;
  readonly version: number;
  readonly peerEndpoints: readonly string[];
  readonly checksum: number | null;
  readonly digest: string;
  readonly verifiedSlot: Slot;
  readonly primarySlot: Slot;
  /** A log time of the primary. It must not be compared with the standby's: see `lag.ts`. */
  readonly completeThroughMs: number;
}

/** The part that belongs to the history of the data. A standby derives it from its primary's steps. */
export interface SharedState extends Pick<ReplicationStatus, 'lineage' | 'term' | 'handover' | 'ownership'> {
  /** The number of promotions that the last `fence` has named, or 0. */
  readonly fencedBy: number;
  /** Where the source of the last split has logged `give`. Both numbers are 0 until then. */
  readonly givenAt: { readonly slot: Slot; readonly stampMs: number };
  /** The creation sequence number of the last key that the current sweep has visited, or 0. */
  readonly sweepCursor: number;
}

export interface ReplicationState
  extends
    SharedState,
    Pick<
      ReplicationStatus,
      'role' | 'peerEndpoints' | 'problem' | 'declined' | 'taken' | 'promotion' | 'target' | 'standbys'
    > {
  /** Null unless the role is `standby`. */
  readonly following: Following | null;
  /**
   * When this cluster last had every write, unless it is a primary. Older data may lack it.
   */
  readonly currentAt?: CurrentAt;
}

/** The state in a snapshot, with the figures that other clusters derive from the rest of the header. */
export interface SavedReplication extends ReplicationState {
  /** The cluster version of this cluster's own members. */
  readonly ownVersion: number;
  readonly data: { readonly historySlot: number; readonly version: number; readonly timeMs: number };
}

/** The state of a cluster that has never taken part in replication. */
export function initialState(cluster: string): ReplicationState {
  return {
    role: 'primary',
    lineage: cluster,
    term: { promotions: 0, handover: 0 },
    handover: null,
    fencedBy: 0,
    givenAt: { slot: 0, stampMs: 0 },
    sweepCursor: 0,
    peerEndpoints: [],
    following: null,
    problem: null,
    declined: 0,
    taken: null,
    promotion: null,
    ownership: null,
    target: null,
  };
}

export function withoutFigures({
  ownVersion: _version,
  data: _data,
  ...state
}: SavedReplication): ReplicationState {
  return state;
}

export function sharedPart(state: SharedState): SharedState {
  const { lineage, term, handover, ownership, fencedBy, givenAt, sweepCursor } = state;
  return { lineage, term, handover, ownership, fencedBy, givenAt, sweepCursor };
}

/** The target of a split only replays the ownership of its source, and has none of its own. */
export function servedOwnership(state: ReplicationState | undefined): ReplicationState['ownership'] {
  return state?.target === null ? state.ownership : null;
}

/** Returns as much of the primary's state as its standby needs to apply the primary's steps. */
export function stateOfPrimary(standby: ReplicationState): ReplicationState {
  const { primary, role, peerEndpoints } = standby.following as Following;
  return { ...initialState(primary), ...sharedPart(standby), role, peerEndpoints };
}

/** The inverse of `stateOfPrimary`. If the primary has become a standby, both follow its successor. */
export function withStateOfPrimary(standby: ReplicationState, primary: ReplicationState): ReplicationState {
  const { role, peerEndpoints, following, problem } = primary;
  const state = { ...standby, ...sharedPart(primary), ...currentAtAfterFence(standby, primary) };
  return role === 'standby'
    ? { ...state, peerEndpoints, following, problem }
    : withFollowing(state, { role, peerEndpoints });
}

/** A standby lacks the same writes as its primary, which was overtaken some time before it was fenced. */
function currentAtAfterFence(
  { currentAt: own }: ReplicationState,
  { role, currentAt }: ReplicationState,
): Pick<ReplicationState, 'currentAt'> {
  if (role !== 'fenced' || currentAt === undefined) return {};
  const { logTimeMs, clockMs } = own ?? currentAt;
  return { currentAt: { logTimeMs, clockMs: Math.min(clockMs, currentAt.clockMs) } };
}

export function withFollowing(standby: ReplicationState, changes: Partial<Following>): ReplicationState {
  return { ...standby, following: { ...(standby.following as Following), ...changes } };
}
