/** Reads the archiver and the restore of one cluster, and asks for backups. */
import { ARCHIVER_PORT } from '../desired/archive/archiver.ts';
import { archiveSecrets } from '../desired/archive/location.ts';
import { SEED_STATUS_PORT } from '../desired/restore-pod.ts';
import { archiverName, restorePodName } from '../desired/names.ts';
import { sourceSecrets } from '../desired/standby/source.ts';
import { DEPLOYMENT } from '../kube/builtin-kinds.ts';
import type { ArchiverReport, Observed } from '../plan/observed.ts';
import {
  type ReplicaClient,
  type ReplicaEndpoint,
  ReplicaFailure,
} from '../replica-client/replica-client.ts';
import { BACKUP_ANNOTATION, RESTORE_SHARD_ANNOTATION } from '../resource/annotations.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import { ownBackupOf } from '../resource/status/shards.ts';
import {
  activePods,
  creationFailureOf,
  isRunning,
  readRestorePod,
  troubleOf,
  writesTo,
} from './archive-pods.ts';
import { scheduleFault, usableSchedule } from './archiver-succession.ts';
import type { CachedObjects, ClusterObjects, LooseObject } from './cluster-objects.ts';
import { seedingSplit, seedSource } from './live-standby.ts';
import { isReady, podAddress } from './read-objects.ts';
import type { SharedSecrets } from './shared-secrets.ts';

interface ArchiveTools {
  readonly cached: CachedObjects;
  readonly replicas: ReplicaClient;
  readonly secrets: SharedSecrets;
  readonly clockMs: () => number;
}

export class LiveArchive {
  readonly #tools: ArchiveTools;
  readonly #cluster: PaxosCluster;
  readonly #objects: ClusterObjects;
  readonly #deployment: LooseObject | undefined;
  /** The pod with the settings of the spec. */
  readonly #archiverPod: LooseObject | undefined;

  constructor(tools: ArchiveTools, cluster: PaxosCluster, objects: ClusterObjects) {
    this.#tools = tools;
    this.#cluster = cluster;
    this.#objects = objects;
    const { paused, backup } = cluster.spec;
    const { name, namespace } = cluster.metadata;
    this.#deployment = tools.cached.find(DEPLOYMENT, { name: archiverName(name), namespace });
    this.#archiverPod =
      creationFailureOf(this.#deployment) === undefined
        ? activePods(objects, 'archiver').find((pod) => paused || writesTo(pod, backup?.destination))
        : undefined;
  }

  async observe(): Promise<
    Pick<Observed, 'archiver' | 'backupRequest' | 'shardRestoreRequest' | 'restorePod'>
  > {
    return {
      archiver: await this.#archiver(),
      backupRequest: this.#cluster.metadata.annotations[BACKUP_ANNOTATION],
      shardRestoreRequest: this.#cluster.metadata.annotations[RESTORE_SHARD_ANNOTATION],
      restorePod: await this.#restorePod(),
    };
  }

  /** Returns the reason if the archiver rejects the request. The next reconcile retries it. */
  async requestBackup(id: string): Promise<string | undefined> {
    const endpoint = await this.#endpoint(this.#archiverPod);
    try {
      if (endpoint !== undefined) await this.#tools.replicas.requestBackup(endpoint, id);
      return undefined;
    } catch (error) {
      if (error instanceof ReplicaFailure) return error.message;
      throw error;
    }
  }

  async #archiver(): Promise<Observed['archiver']> {
    const { spec, status } = this.#cluster;
    if (spec.backup === undefined) return undefined;
    const pod = this.#archiverPod;
    const report = await this.#reportOf(pod);
    const hasTakenOver = pod !== undefined && isReady(pod);
    const ready = hasTakenOver ? undefined : activePods(this.#objects, 'archiver').find(isReady);
    const fault = scheduleFault(spec.backup.schedule);
    const until = ownBackupOf(status)?.restorableUntil;
    return {
      report,
      predecessor: ready && (await this.#reportOf(ready)),
      recordedUntilMs: until === undefined ? 0 : Date.parse(until),
      trouble: report === undefined && !hasTakenOver ? await this.#trouble() : undefined,
      scheduleFault:
        fault && `${fault}; the archiver uses "${usableSchedule(spec.backup, this.#deployment)}" instead`,
    };
  }

  async #reportOf(pod: LooseObject | undefined): Promise<ArchiverReport | undefined> {
    const endpoint = await this.#endpoint(pod);
    return endpoint && (await this.#tools.replicas.archiveStatus(endpoint));
  }

  async #trouble(): Promise<string | undefined> {
    const { secrets, clockMs } = this.#tools;
    const { metadata, spec } = this.#cluster;
    return (
      (await secrets.lackingOf(metadata.namespace, archiveSecrets(spec.backup?.destination))) ??
      creationFailureOf(this.#deployment) ??
      (this.#archiverPod && troubleOf(this.#archiverPod, clockMs()))
    );
  }

  async #restorePod(): Promise<Observed['restorePod']> {
    const { metadata, spec } = this.#cluster;
    const pod = readRestorePod(this.#objects, this.#tools.clockMs());
    if (pod === undefined) return undefined;
    const source = seedSource(this.#cluster);
    const archive = pod.task === undefined ? spec.bootstrap?.recovery.source : spec.backup?.destination;
    const needed = source === undefined ? archiveSecrets(archive) : sourceSecrets(source);
    const lacking = await this.#tools.secrets.lackingOf(metadata.namespace, needed);
    return {
      ...pod,
      trouble: lacking ?? pod.trouble,
      percent: (source ?? seedingSplit(this.#cluster)) && (await this.#seedPercent()),
    };
  }

  async #seedPercent(): Promise<number | undefined> {
    const [address] = activePods(this.#objects, 'restore').filter(isRunning).map(podAddress);
    if (address === undefined) return undefined;
    const host = restorePodName(this.#cluster.metadata.name);
    return await this.#tools.replicas.seedPercent({
      address,
      port: SEED_STATUS_PORT,
      host,
      secret: undefined,
      authority: undefined,
    });
  }

  /** Also generates the token, without which the pod cannot start. */
  async #endpoint(pod: LooseObject | undefined): Promise<ReplicaEndpoint | undefined> {
    const secret = await this.#tools.secrets.archiverToken(this.#cluster);
    // A pod that is not ready yet reports why.
    const address = pod !== undefined && (isReady(pod) || isRunning(pod)) ? podAddress(pod) : undefined;
    if (address === undefined) return undefined;
    return {
      address,
      port: ARCHIVER_PORT,
      host: archiverName(this.#cluster.metadata.name),
      secret,
      authority: undefined,
    };
  }
}
