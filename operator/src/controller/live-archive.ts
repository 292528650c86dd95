/** Reads the archiver and the restore of one cluster, and asks for backups. */
import { ARCHIVER_PORT, DESTINATION_ANNOTATION } from '../desired/archive/archiver.ts';
import { archiverName } from '../desired/names.ts';
import type { Observed } from '../plan/observed.ts';
import {
  type ReplicaClient,
  type ReplicaEndpoint,
  ReplicaFailure,
} from '../replica-client/replica-client.ts';
import { BACKUP_ANNOTATION } from '../resource/annotations.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import { archivePodsOf, readRestorePod, troubleOf } from './archive-pods.ts';
import type { ClusterObjects, LooseObject } from './cluster-objects.ts';
import { isReady, podAddress, statusOf } from './read-objects.ts';
import type { SharedSecrets } from './shared-secrets.ts';

interface ArchiveTools {
  readonly replicas: ReplicaClient;
  readonly secrets: SharedSecrets;
  readonly clockMs: () => number;
}

export class LiveArchive {
  readonly #tools: ArchiveTools;
  readonly #cluster: PaxosCluster;
  readonly #objects: ClusterObjects;
  readonly #archiverPod: LooseObject | undefined;

  constructor(tools: ArchiveTools, cluster: PaxosCluster, objects: ClusterObjects) {
    this.#tools = tools;
    this.#cluster = cluster;
    this.#objects = objects;
    const { paused, backup } = cluster.spec;
    // Evicted pods remain beside their successor.
    this.#archiverPod = archivePodsOf(objects, 'archiver').find(
      (pod) =>
        (paused ||
          pod.metadata.annotations?.[DESTINATION_ANNOTATION] === JSON.stringify(backup?.destination)) &&
        pod.metadata.deletionTimestamp === undefined &&
        !['Failed', 'Succeeded'].includes(statusOf(pod).phase ?? ''),
    );
  }

  async observe(): Promise<Pick<Observed, 'archiver' | 'backupRequest' | 'restorePod'>> {
    return {
      archiver: await this.#archiver(),
      backupRequest: this.#cluster.metadata.annotations[BACKUP_ANNOTATION],
      restorePod: await this.#restorePod(),
    };
  }

  /** Returns why the archiver refuses. The next reconcile asks again. */
  async requestBackup(id: string): Promise<string | undefined> {
    const endpoint = await this.#endpoint();
    try {
      if (endpoint !== undefined) await this.#tools.replicas.requestBackup(endpoint, id);
      return undefined;
    } catch (error) {
      if (error instanceof ReplicaFailure) return error.message;
      throw error;
    }
  }

  async #archiver(): Promise<Observed['archiver']> {
    const { replicas, secrets, clockMs } = this.#tools;
    const { metadata, spec, status } = this.#cluster;
    if (spec.backup === undefined) return undefined;
    const endpoint = await this.#endpoint();
    if (endpoint !== undefined) {
      const until = status.backup?.restorableUntil;
      const recordedUntilMs = until === undefined ? 0 : Date.parse(until);
      return { report: await replicas.archiveStatus(endpoint), recordedUntilMs, trouble: undefined };
    }
    const lacking = await secrets.lackingFor(metadata.namespace, spec.backup.destination);
    return {
      report: undefined,
      trouble: lacking ?? (this.#archiverPod && troubleOf(this.#archiverPod, clockMs())),
    };
  }

  async #restorePod(): Promise<Observed['restorePod']> {
    const { metadata, spec } = this.#cluster;
    const pod = readRestorePod(this.#objects, this.#tools.clockMs());
    if (pod === undefined) return undefined;
    const lacking = await this.#tools.secrets.lackingFor(metadata.namespace, spec.bootstrap?.recovery.source);
    return { ...pod, trouble: lacking ?? pod.trouble };
  }

  /** Also generates the token, without which the pod cannot start. */
  async #endpoint(): Promise<ReplicaEndpoint | undefined> {
    const secret = await this.#tools.secrets.archiverToken(this.#cluster);
    const pod = this.#archiverPod;
    const address = pod !== undefined && isReady(pod) ? podAddress(pod) : undefined;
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
