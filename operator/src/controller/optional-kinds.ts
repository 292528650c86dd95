/**
 * Kinds that other operators define: monitors and certificates. They may appear and disappear while the
 * operator runs. It polls the API server for them, since a watch of CustomResourceDefinitions would need a
 * cluster-wide permission.
 */
import type { ServedKinds } from '../desired/desired-state-input.ts';
import { KubeError } from '../kube/errors.ts';
import type { Informer } from '../kube/informer.ts';
import { pause } from '../kube/cancellation.ts';
import type { Kind } from '../kube/kind.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import type { RuntimeObserver } from '../kube/runtime-event.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import { CERTIFICATE, OPTIONAL_KINDS, POD_MONITOR, SERVICE_MONITOR } from './cluster-objects.ts';

/** A message if the spec asks for a monitor whose kind does not exist. */
export function missingMonitor({ spec }: PaxosCluster, served: ServedKinds): string | undefined {
  const { monitor } = spec.monitoring;
  const isServed =
    monitor === 'None' || (monitor === 'ServiceMonitor' ? served.serviceMonitor : served.podMonitor);
  return isServed
    ? undefined
    : `the kind ${monitor} does not exist: install the Prometheus operator, or set spec.monitoring.monitor to None`;
}

/** How soon the operator uses a kind that was just installed. */
const POLL_MS = 60_000;
/** The operator starts without these kinds if their objects cannot be listed within this time. */
const FIRST_LIST_MS = 10_000;

export interface OptionalKindsOptions {
  readonly api: KubeApi;
  /** Receives the informers of each kind that exists. */
  readonly informers: Map<Kind, readonly Informer[]>;
  readonly informersOf: (kind: Kind) => readonly Informer[];
  readonly observer: RuntimeObserver;
  readonly pollMs?: number | undefined;
}

export class OptionalKinds {
  readonly #options: OptionalKindsOptions;
  readonly #pollMs: number;
  readonly #stop = new AbortController();
  #running: Promise<void> | undefined;

  constructor(options: OptionalKindsOptions) {
    this.#options = options;
    this.#pollMs = options.pollMs ?? POLL_MS;
  }

  /** The kinds that exist and whose objects have been listed. */
  get served(): ServedKinds {
    const isServed = (kind: Kind): boolean =>
      this.#options.informers.get(kind)?.every(({ hasSynced }) => hasSynced) ?? false;
    return {
      certificate: isServed(CERTIFICATE),
      serviceMonitor: isServed(SERVICE_MONITOR),
      podMonitor: isServed(POD_MONITOR),
    };
  }

  /** Resolves when the objects of the existing kinds have been listed, or after a timeout. */
  async start(): Promise<void> {
    await this.#poll();
    const timeout = new AbortController();
    await Promise.race([
      Promise.all(this.#informers().map(async (informer) => await informer.synced())),
      pause(FIRST_LIST_MS, timeout.signal),
    ]);
    timeout.abort();
    this.#running = this.#run();
  }

  /** Resolves when the informers have stopped. */
  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
    await Promise.all(this.#informers().map(async (informer) => await informer.stop()));
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    for (;;) {
      await pause(this.#pollMs, signal);
      if (signal.aborted) return;
      await this.#poll();
    }
  }

  async #poll(): Promise<void> {
    for (const kind of OPTIONAL_KINDS) await this.#check(kind);
  }

  async #check(kind: Kind): Promise<void> {
    const { api, informers, informersOf, observer } = this.#options;
    let exists: boolean;
    try {
      exists = await api.serves(kind);
    } catch (error) {
      // Keeps the last known state.
      if (!(error instanceof KubeError)) throw error;
      observer({ kind: 'informerFailed', resource: kind.plural, error, retryInMs: this.#pollMs });
      return;
    }
    const known = informers.get(kind);
    if (exists && known === undefined) {
      const started = informersOf(kind);
      informers.set(kind, started);
      for (const informer of started) informer.start();
    } else if (!exists && known !== undefined) {
      informers.delete(kind);
      await Promise.all(known.map(async (informer) => await informer.stop()));
    }
  }

  #informers(): Informer[] {
    return OPTIONAL_KINDS.flatMap((kind) => this.#options.informers.get(kind) ?? []);
  }
}
