/**
 * Reconciles every `PaxosCluster` when one of its objects changes, and at the time that the last reconcile
 * asked for.
 */
import { ARCHIVE_LABEL, CLUSTER_LABEL, MANAGED_BY, SHARD_OF_LABEL } from '../desired/labels.ts';
import type { OperatorPods } from '../desired/desired-state-input.ts';
import { ServerSideApplier } from '../kube/server-side-apply.ts';
import { EventRecorder } from '../kube/event-recorder.ts';
import { Conflict, type Forbidden, type Invalid, isRefusal } from '../kube/errors.ts';
import { Informer } from '../kube/informer.ts';
import type { Kind } from '../kube/kind.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import { keyOf, type KubeObject, nameOfKey } from '../kube/kube-object.ts';
import { type Reconciled, ReconcileLoop } from '../kube/reconcile-loop.ts';
import type { RuntimeObserver } from '../kube/runtime-event.ts';
import { changesOnlyMetadata } from '../plan/decision.ts';
import { ReplicaBusy, ReplicaClient } from '../replica-client/replica-client.ts';
import { withDefaultGateways } from '../resource/default-gateways.ts';
import { parsePaxosCluster } from '../resource/paxos-cluster.ts';
import { faultText } from '../resource/schema/parse.ts';
import {
  CachedObjects,
  type LooseObject,
  OWNED_KINDS,
  PAXOS_CLUSTER,
  ServerObjects,
} from './cluster-objects.ts';
import { type ClusterSummary, clusterSummary } from './cluster-summary.ts';
import { GatewayPods } from './gateway-pods.ts';
import { Infrastructure } from './infrastructure.ts';
import { LiveReader } from './live-reader.ts';
import { LiveWriter } from './live-writer.ts';
import type { ClusterDependencies, Observation } from './observation.ts';
import { OptionalKinds } from './optional-kinds.ts';
import { ObjectWriter } from './object-writer.ts';
import { PodRejections } from './pod-rejections.ts';
import { PodUserResolver } from './pod-user-resolver.ts';
import type { ReadTools } from './recent-reads.ts';
import { RefusedChanges } from './refused-changes.ts';
import { RefusingSliceController } from './refusing-slice-controller.ts';
import { SharedSecrets } from './shared-secrets.ts';
import { timeText } from './status-record.ts';
import { reconcileCluster, type ReconcileResult } from './reconcile.ts';
import { type ClusterNetwork, DEFAULT_NETWORK } from '../desired/cluster-network.ts';
import { WatchPeriods } from './watch-periods.ts';

const CONTROLLER_NAME = 'paxoscluster';
/** The cache was stale. It catches up within milliseconds. */
const AFTER_CONFLICT_MS = 200;
/** After a replica or a PodDisruptionBudget refused an action. */
const AFTER_REFUSAL_MS = 1_000;
/** A busy replica is not down. Its report arrives when its current command ends. */
const AFTER_BUSY_MS = 1_000;
/**
 * A reconcile spends most of its time waiting for replicas. When a node dies, every cluster with a replica on
 * it waits for a timeout.
 */
const CONCURRENCY = 32;

export interface ControllerOptions {
  readonly api: KubeApi;
  /** Whether this process is the active operator. Otherwise it sends no changes to replicas. */
  readonly mayAct: () => boolean;
  /** The managed namespaces. An empty list means all namespaces. */
  readonly namespaces: readonly string[];
  /** The operator's own pods; undefined if it runs outside of Kubernetes. */
  readonly operator: OperatorPods | undefined;
  readonly network?: ClusterNetwork;
  readonly observer: RuntimeObserver;
  /** The base URL of `docs/`, without a slash at the end, for links in conditions and events. */
  readonly documentation: string;
  /** For events: `paxoskv.dev/operator`. */
  readonly reporter: string;
  readonly clockMs?: () => number;
  /** How often the operator checks which optional kinds exist. */
  readonly optionalKindsPollMs?: number;
}

export class PaxosClusterController {
  readonly loop: ReconcileLoop;
  readonly refusingSlices: RefusingSliceController;
  readonly #informers: Map<Kind, readonly Informer[]>;
  readonly #optionalKinds: OptionalKinds;
  /** The objects in the informers' caches. */
  readonly cached: CachedObjects;
  readonly #tools: ClusterDependencies;
  readonly #replicas: ReplicaClient;
  readonly #events: EventRecorder;
  /** By the cluster's key, for clusters whose StatefulSet this process has applied. */
  readonly #known = new Map<string, { readonly uid: string; readonly transferFailures: number }>();
  /** The keys seen before `start`. In the queue, they would look like a backlog of the standby process. */
  #deferred: Set<string> | undefined = new Set();

  constructor(options: ControllerOptions) {
    const { api, observer, reporter, network = DEFAULT_NETWORK, clockMs = Date.now } = options;
    const applier = new ServerSideApplier(api);
    const informersOf = (kind: Kind): readonly Informer[] => this.#informersOf(options, kind, applier);
    this.#informers = new Map([PAXOS_CLUSTER, ...OWNED_KINDS].map((kind) => [kind, informersOf(kind)]));
    this.#optionalKinds = new OptionalKinds({
      api,
      informers: this.#informers,
      informersOf,
      observer,
      pollMs: options.optionalKindsPollMs,
    });
    this.cached = new CachedObjects(this.#informers);
    this.#replicas = new ReplicaClient(options.mayAct);
    this.#events = new EventRecorder({ api, controller: reporter, observer });
    this.refusingSlices = new RefusingSliceController(options);
    const readTools: ReadTools = {
      clockMs,
      onFailure: (regarding, note) =>
        this.#events.record({
          regarding,
          type: 'Warning',
          reason: 'InfrastructureUnreadable',
          action: 'Read',
          note,
        }),
    };
    this.#tools = {
      api,
      applier,
      writer: new ObjectWriter({ api, applier, cached: this.cached }),
      refusedChanges: new RefusedChanges(clockMs),
      cached: this.cached,
      server: new ServerObjects(api),
      replicas: this.#replicas,
      secrets: new SharedSecrets(
        { api, cached: this.cached, replicas: this.#replicas },
        (regarding, { type, reason, message }) =>
          this.#events.record({ regarding, type, reason, action: reason, note: message }),
        network.domain,
      ),
      podUsers: new PodUserResolver(api),
      infrastructure: new Infrastructure(api, clockMs),
      gatewayPods: new GatewayPods(api, readTools),
      podRejections: new PodRejections(api, readTools),
      refusingSlices: this.refusingSlices,
      watchPeriods: new WatchPeriods(),
      events: this.#events,
      operator: options.operator,
      network,
      optionalKinds: this.#optionalKinds,
      documentation: options.documentation,
      clockMs,
    };
    this.loop = new ReconcileLoop({
      name: CONTROLLER_NAME,
      concurrency: CONCURRENCY,
      reconcile: async (key) => await this.#reconcile(key),
      observer,
    });
  }

  /** Including those of optional kinds. */
  get informers(): readonly Informer[] {
    return [...this.#informers.values()].flat();
  }

  /** Resolves when the caches have synced. A standby process keeps them current, and changes nothing. */
  async watch(): Promise<void> {
    for (const informer of this.informers) informer.start();
    await Promise.all(this.informers.map(async (informer) => await informer.synced()));
  }

  /** Resolves when the caches have synced and reconciles have started. */
  async start(): Promise<void> {
    await this.watch();
    await this.#optionalKinds.start();
    for (const key of this.#deferred ?? []) this.loop.add(key);
    this.#deferred = undefined;
    this.loop.start();
  }

  /** From the cache; empty before `start`, so that only the active process reports a cluster. */
  clusters(): ClusterSummary[] {
    if (this.#deferred !== undefined) return [];
    return this.cached.all(PAXOS_CLUSTER).map(clusterSummary);
  }

  /** Resolves when all reconciles have ended. */
  async stop(): Promise<void> {
    await this.loop.stop();
    await this.refusingSlices.stop();
    await this.#optionalKinds.stop();
    await Promise.all(this.informers.map(async (informer) => await informer.stop()));
    await this.#events.stop();
    this.#replicas.close();
  }

  #informersOf(
    { api, namespaces, observer }: ControllerOptions,
    kind: Kind,
    applier: ServerSideApplier,
  ): readonly Informer[] {
    const scopes = namespaces.length === 0 ? [undefined] : namespaces;
    const labels = kind === PAXOS_CLUSTER ? {} : MANAGED_BY;
    return scopes.map(
      (namespace) =>
        new Informer({
          api,
          kind,
          selection: { namespace, labels },
          onChange: ({ type, object }) => {
            if (type === 'deleted') applier.forget(kind, object.metadata);
            this.#enqueue(kind, object);
          },
          observer,
        }),
    );
  }

  #enqueue(kind: Kind, { metadata }: KubeObject): void {
    const name =
      kind === PAXOS_CLUSTER
        ? metadata.name
        : (metadata.labels?.[CLUSTER_LABEL] ?? metadata.labels?.[ARCHIVE_LABEL]);
    if (name === undefined || metadata.namespace === undefined) return;
    (this.#deferred ?? this.loop).add(keyOf({ namespace: metadata.namespace, name }));
    // The status of a sharded cluster sums up those of its shards.
    const root = kind === PAXOS_CLUSTER ? metadata.labels?.[SHARD_OF_LABEL] : undefined;
    if (root !== undefined)
      (this.#deferred ?? this.loop).add(keyOf({ namespace: metadata.namespace, name: root }));
  }

  async #reconcile(key: string): Promise<Reconciled> {
    const { namespace = '', name } = nameOfKey(key);
    const resource = this.cached.find(PAXOS_CLUSTER, { namespace, name });
    if (resource === undefined) {
      this.#known.delete(key);
      this.#tools.writer.forget({ namespace, name });
      this.#tools.secrets.forget({ namespace, name });
      this.#tools.watchPeriods.forget({ namespace, name });
      this.#tools.podUsers.forget({ namespace, name });
      await this.#tools.writer.removeArgoCdLabels({ namespace, name });
      return {};
    }
    const parsed = parsePaxosCluster(resource);
    try {
      if (parsed.kind === 'faulty') return await this.#reportErrors(resource, parsed.faults.map(faultText));
      const { metadata, spec } = parsed.cluster;
      // An operator whose clusters have no gateways does not watch the Nodes.
      if (withDefaultGateways(parsed.cluster).spec.gateway !== undefined) this.refusingSlices.start();
      const last = this.#known.get(key);
      const known = last?.uid === metadata.uid ? last : undefined;
      const reader = new LiveReader(this.#tools, parsed.cluster, known?.transferFailures ?? 0);
      const writerFor = (observed: Observation): LiveWriter => new LiveWriter(this.#tools, observed);
      if (known === undefined && !spec.paused && metadata.deletionTimestamp === undefined) {
        const observed = await reader.observe();
        if (observed !== undefined) await writerFor(observed).adoptStatefulSet();
      }
      return this.#remember(
        key,
        metadata.uid,
        known?.transferFailures ?? 0,
        await reconcileCluster(reader, writerFor),
      );
    } catch (error) {
      if (error instanceof Conflict) return { requeueAfterMs: AFTER_CONFLICT_MS };
      if (error instanceof ReplicaBusy) return { requeueAfterMs: AFTER_BUSY_MS };
      if (isRefusal(error)) this.#recordRefusal(resource, error);
      throw error;
    }
  }

  #remember(
    key: string,
    uid: string,
    before: number,
    { requeueAfterMs, refused, done }: ReconcileResult,
  ): Reconciled {
    const failed = refused?.action.kind === 'transfer';
    const acted = done.some((action) => !changesOnlyMetadata(action));
    if (requeueAfterMs === undefined) this.#known.delete(key);
    else this.#known.set(key, { uid, transferFailures: failed ? before + 1 : acted ? 0 : before });
    return { requeueAfterMs: refused === undefined ? requeueAfterMs : AFTER_REFUSAL_MS };
  }

  /**
   * Changes only the reason and three conditions: the other fields must survive a spec of a newer release,
   * which this one cannot read.
   */
  async #reportErrors(resource: LooseObject, faults: readonly string[]): Promise<Reconciled> {
    const status = (resource['status'] ?? {}) as {
      conditions?: readonly { type: string; status: string; lastTransitionTime: string }[];
    };
    const verdicts = { SpecValid: 'False', Ready: 'False', Stalled: 'True' };
    const changed = Object.entries(verdicts).map(([type, verdict]) => {
      const last = status.conditions?.find((each) => each.type === type);
      return {
        type,
        status: verdict,
        reason: 'SpecInvalid',
        message: faults.join('; '),
        observedGeneration: resource.metadata.generation ?? 0,
        lastTransitionTime:
          last?.status === verdict ? last.lastTransitionTime : timeText(this.#tools.clockMs()),
      };
    });
    const others = (status.conditions ?? []).filter(({ type }) => !(type in verdicts));
    await this.#tools.applier.applyStatus(PAXOS_CLUSTER, resource, {
      ...status,
      reason: 'SpecInvalid',
      message: faults.join('; '),
      conditions: [...others, ...changed],
    });
    return {};
  }

  #recordRefusal(resource: LooseObject, error: Invalid | Forbidden): void {
    this.#events.record({
      regarding: resource,
      type: 'Warning',
      reason: 'ApplyRefused',
      action: 'Apply',
      note: error.message,
    });
  }
}
