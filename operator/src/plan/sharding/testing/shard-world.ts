/** Shards whose logs are the replicas' own transitions, under an operator that remembers only its status. */
import assert from 'node:assert/strict';
import type { ReplicationStatus, ReplicationStep } from '../../../../../node/lib/admin-api/replication.ts';
import { recoveredState, restoredState, standbyState } from '../../../../../node/src/replication/seeds.ts';
import {
  afterBecomingShard,
  afterShardStep,
  afterSweep,
} from '../../../../../node/src/replication/sharding/shard-transitions.ts';
import {
  initialState,
  type LogPosition,
  type ReplicationState,
  type SavedReplication,
  sharedPart,
} from '../../../../../node/src/replication/state.ts';
import { healthy, NOW_MS, volumeExample } from '../../../../testing/observed-example.ts';
import { statusAfter } from '../../../../testing/reconciled-status.ts';
import { possibleShardNames } from '../../../desired/shard-labels.ts';
import type { ShardOrigin } from '../../../resource/spec/shards.ts';
import { decide } from '../../decide.ts';
import { isShardAction, type ShardAction } from '../../decision.ts';
import type { Observed, ObservedShard, RecordedStatus } from '../../observed.ts';

export interface Group {
  readonly cluster: string;
  state: ReplicationState;
}

const HEALTHY = statusAfter(healthy());
const STARTING = { ...HEALTHY, clusterId: undefined, conditions: [] };
export const TIME = '2026-11-21T12:00:00.000Z';
const ROUNDS_MAX = 200;
/** The operator must not compare a log time with its own clock. */
const LOG_TIME_LEAD_MS = 3_600_000;

export class ShardWorld {
  desired: number;
  nowMs = NOW_MS;
  status = HEALTHY;
  /** What the volumes of each shard hold. */
  readonly groups = new Map<number, Group>();
  readonly resources = new Map<number, ShardOrigin>([[0, { shard: 0 }]]);
  /** Replaces the healthy status of a shard. */
  readonly statuses = new Map<number, RecordedStatus>();
  readonly changes = new Map<number, Partial<ObservedShard>>();
  readonly events: string[] = [];
  #clusters = 0;

  constructor(desired: number) {
    this.desired = desired;
    const cluster = this.#newId();
    this.groups.set(0, { cluster, state: initialState(cluster) });
  }

  group(shard: number): Group {
    return this.groups.get(shard) ?? assert.fail(`shard ${shard} has no data`);
  }

  /** Returns the kinds of the executed actions, or the names of their steps. */
  reconcile(changes: Partial<Observed> = {}): string[] {
    const all = possibleShardNames('demo').map((name, shard) => this.#observe(name, shard));
    const { status, nowMs, desired } = this;
    const observed = healthy(3, { status, nowMs, shards: { desired, all, time: TIME }, ...changes });
    const { shards = [], actions, events } = decide(observed);
    this.status = statusAfter(observed);
    this.events.push(...events.map(({ reason }) => reason));
    for (const origin of shards) this.resources.set(origin.shard, origin);
    return actions.filter(isShardAction).map((action) => this.#execute(action));
  }

  /** Lets the operator and the pods work until the cluster is ready. */
  settle(): this {
    for (let round = 0; round < ROUNDS_MAX; round += 1) {
      this.reconcile();
      if (this.status.summary?.reason === 'Serving') return this;
      this.advance();
    }
    return assert.fail(this.status.summary?.message);
  }

  /** Takes one step of the sweeps, the seed pod or the replicators. */
  advance(): void {
    this.nowMs += 10_000;
    for (const group of this.groups.values())
      if (group.state.ownership !== null) group.state = afterSweep(group.state, 0);
    for (const { shard, split } of this.resources.values())
      if (split !== undefined) this.#move(split.source, shard);
  }

  log(shard: number, step: ReplicationStep): void {
    const group = this.group(shard);
    group.state = afterShardStep(
      group.state,
      { ...step, cluster: group.cluster },
      { ...this.#position(), version: 5 },
    );
  }

  /** Returns a copy of a shard with a new cluster ID. */
  copyOf(shard: number, how: 'restored' | 'recovered'): Group {
    const state = (how === 'restored' ? restoredState : recoveredState)(this.#saved(shard));
    return { cluster: this.#newId(), state: state ?? assert.fail('the group is not a shard') };
  }

  #move(from: number, shard: number): void {
    const { cluster, state } = this.group(from);
    if (state.handover?.from !== cluster) return;
    const { number, phase } = state.handover;
    const target = this.groups.get(shard);
    const end = { position: this.#position(), version: 5, digest: '0'.repeat(16), checksum: 0 };
    if (target === undefined) {
      if (phase !== 'open') return;
      const seeded = standbyState(
        { ...end, cluster, replication: this.#saved(from) },
        { version: 5, peerEndpoints: [], shard },
      );
      this.groups.set(shard, { cluster: this.#newId(), state: seeded });
    } else if (phase === 'open') this.log(from, { step: 'give', number, to: target.cluster });
    else if (phase === 'given' && target.state.taken !== null)
      this.log(from, { step: 'drop', to: target.cluster, ...target.state.taken });
    else if (phase === 'given')
      target.state = afterBecomingShard(
        { ...target.state, ...sharedPart(state) },
        { step: 'take', number, cluster: target.cluster },
        end,
      );
  }

  #execute(action: ShardAction): string {
    if (action.kind === 'logShardStep') {
      assert.equal(action.clusterId, this.group(action.shard).cluster);
      this.log(action.shard, action.step);
      return action.step.step;
    }
    if (action.kind === 'createShard') this.resources.set(action.origin.shard, action.origin);
    else {
      const shard = possibleShardNames('demo').indexOf(action.resource.name);
      assert.notEqual(this.groups.get(shard)?.state.target, null, 'an owner is never deleted');
      this.resources.delete(shard);
      if (action.claims.length > 0) this.groups.delete(shard);
    }
    return action.kind;
  }

  #observe(name: string, shard: number): ObservedShard {
    const [origin, group] = [this.resources.get(shard), this.groups.get(shard)];
    const status = this.statuses.get(shard) ?? (group === undefined ? STARTING : HEALTHY);
    const replication =
      group &&
      ({
        ...group.state,
        cluster: group.cluster,
        version: 5,
        timeMs: this.#logTimeMs,
      } as unknown as ReplicationStatus);
    return {
      shard,
      name,
      endpoints: [`${name}:9379`],
      volumes: group === undefined ? [] : [volumeExample(0)],
      isLeaving: false,
      ...(origin && { resource: { ...origin, uid: name, status, isCurrent: true }, replication }),
      ...this.changes.get(shard),
    };
  }

  #saved(shard: number): SavedReplication {
    return { ...this.group(shard).state, ownVersion: 5, data: { historySlot: 1, version: 5, timeMs: 0 } };
  }

  get #logTimeMs(): number {
    return this.nowMs + LOG_TIME_LEAD_MS;
  }

  #position(): LogPosition {
    return { applied: 1, epoch: { round: 1, replica: 1 }, batchNumber: 1, stampMs: this.#logTimeMs };
  }

  #newId(): string {
    this.#clusters += 1;
    return String(this.#clusters).padStart(32, '0');
  }
}
