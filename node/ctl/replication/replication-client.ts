/** The requests to `/v1/replication` of one cluster. Failures are `CommandFailure`s. */
import { newestLeader } from '../../lib/admin-api/leader.ts';
import { parseReplicaStatus, type ReplicaStatus } from '../../lib/admin-api/replica-status.ts';
import { parseReplicationStatus, parseStepOutcome } from '../../lib/admin-api/replication-responses.ts';
import type {
  FollowedRun,
  ReplicationStatus,
  SubmittedStep,
  StepOutcome,
} from '../../lib/admin-api/replication.ts';
import { refused } from '../../lib/cli/failure.ts';
import { followableVersion } from '../../lib/upgrade/obstacles.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { versionRequest } from '../cluster/member-requests.ts';
import { CannotFollow } from './cannot-follow.ts';
import { type Answer, type ClusterLink, jsonOf } from './cluster-link.ts';
import { currentAtOf, type TimeReading } from './current-at.ts';
import type { Patience } from './hedging.ts';

/** A run may contain long commands, and each repetition adds it to the standby's log again. */
const RUN_PATIENCE: Patience = { hedgeMs: 3_000, silenceMs: 15_000 };
/** An endpoint that hangs delays the next survey by this much. */
const SURVEY_SILENCE_MS = 2_000;

export interface StatusWanted extends Partial<Patience> {
  /** The endpoints may belong to several clusters. This selects among them by cluster ID. */
  readonly isWanted?: (cluster: string) => boolean;
}

export interface Voters {
  /** The last slot that they are known to have chosen. */
  readonly chosen: number;
  readonly count: number;
  readonly areConnected: boolean;
  readonly hasConnectedLearner: boolean;
}

export class ReplicationClient {
  readonly link: ClusterLink;
  readonly #signal: AbortSignal;
  #latest: ReplicationStatus | undefined;
  #latestAtMs = 0;
  #followableVersion = 0;

  constructor(link: ClusterLink, signal: AbortSignal) {
    this.link = link;
    this.#signal = signal;
  }

  /** The status in the last response. */
  get latest(): ReplicationStatus | undefined {
    return this.#latest;
  }

  /** The highest cluster version that this cluster, its archivers and this program are known to support. */
  get followableVersion(): number {
    return Math.min(VERSION, Math.max(this.#followableVersion, this.#latest?.version ?? 0));
  }

  /** `replicas` are those of this cluster that respond. */
  noteReplicas(replicas: readonly ReplicaStatus[]): void {
    const leader = newestLeader(replicas, (status) => status);
    this.#followableVersion = leader === undefined ? 0 : followableVersion(leader, replicas);
  }

  /** Only the leader accepts this request, so the others pass it on by refusing it. */
  async raiseVersion(version: number): Promise<void> {
    await this.link.ask({
      ...versionRequest(version),
      signal: this.#signal,
      parse: (answer) => jsonOf(answer, () => undefined),
    });
    await this.status();
  }

  async status({ isWanted, ...patience }: StatusWanted = {}): Promise<ReplicationStatus> {
    const parse = (answer: Answer): ReplicationStatus => {
      if (answer.status === 404)
        throw refused(
          `${answer.endpoint} does not support switchovers and promotions`,
          'check that it is an admin port of PaxosKV 0.6.0 or later',
        );
      const status = jsonOf(answer, parseReplicationStatus);
      requireWanted(answer, status.cluster, isWanted);
      return status;
    };
    const status = await this.link.ask({ path: '/v1/replication', signal: this.#signal, parse, ...patience });
    this.#note(status);
    return status;
  }

  /** Asks every endpoint, and passes on each status as soon as it arrives. Failures are ignored. */
  async survey(onStatus: (status: ReplicationStatus) => void): Promise<void> {
    await this.link.askAll({
      path: '/v1/replication',
      signal: this.#signal,
      silenceMs: SURVEY_SILENCE_MS,
      parse: (answer) => onStatus(jsonOf(answer, parseReplicationStatus)),
    });
  }

  async hasAllVoters(wanted: StatusWanted): Promise<boolean> {
    return (await this.voters(wanted)).areConnected;
  }

  async voters({ isWanted }: StatusWanted = {}): Promise<Voters> {
    const { id, members, chosen } = await this.link.ask({
      path: '/v1/status',
      signal: this.#signal,
      parse: (answer) => {
        const status = jsonOf(answer, parseReplicaStatus);
        requireWanted(answer, status.cluster ?? 'none', isWanted);
        return status;
      },
    });
    const isConnected = (member: (typeof members)[number]): boolean => member.connected || member.id === id;
    const voters = members.filter(({ voter }) => voter);
    return {
      chosen,
      count: voters.length,
      areConnected: voters.every(isConnected),
      hasConnectedLearner: members.some((member) => !member.voter && isConnected(member)),
    };
  }

  async submit(cluster: string, step: SubmittedStep): Promise<StepOutcome> {
    return await this.#post('steps', 'application/json', JSON.stringify({ cluster, ...step }));
  }

  /** `reading` relates the primary's log time to the clock of this process. */
  async follow(
    cluster: string,
    { records, ...fields }: Omit<FollowedRun, 'currentAt'>,
    reading: TimeReading,
  ): Promise<StepOutcome> {
    const query = new URLSearchParams({ cluster });
    const latest = this.#latest;
    if (latest !== undefined) {
      const own = { logTimeMs: latest.timeMs, atMs: this.#latestAtMs };
      const { logTimeMs, clockMs } = currentAtOf(fields.completeThroughMs, reading, own);
      query.set('currentLogTimeMs', String(logTimeMs));
      query.set('currentClockMs', String(clockMs));
    }
    for (const [name, value] of Object.entries(fields))
      if (value !== undefined) query.set(name, String(value));
    return await this.#post(`entries?${query.toString()}`, 'application/octet-stream', records, RUN_PATIENCE);
  }

  async #post(
    route: string,
    type: string,
    body: Uint8Array | string,
    patience?: Patience,
  ): Promise<StepOutcome> {
    const outcome = await this.link.ask({
      method: 'POST',
      path: `/v1/replication/${route}`,
      headers: { 'Content-Type': type },
      body,
      signal: this.#signal,
      parse: (answer) => jsonOf(answer, parseStepOutcome),
      ...patience,
    });
    this.#note(outcome.status);
    return outcome;
  }

  #note(status: ReplicationStatus): void {
    this.#latest = status;
    this.#latestAtMs = performance.now();
  }
}

function requireWanted({ endpoint }: Answer, cluster: string, isWanted: StatusWanted['isWanted']): void {
  if (isWanted?.(cluster) === false)
    throw new CannotFollow(
      'cluster',
      `${endpoint} belongs to cluster ${cluster}, which is not the expected one`,
      'check --endpoints',
    );
}
