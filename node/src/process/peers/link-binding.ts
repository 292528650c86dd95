/**
 * Connects the links to the parts that receive their events. The replica is assembled around its links, so
 * the links come first, and the receivers are attached before the peer port opens.
 */
import type { PeerListener } from '../../link/peer-link.ts';
import { systemTransport } from '../../link/system-transport.ts';
import { WebSocketLinks, type WebSocketLinksOptions } from '../../link/websocket-links.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import { VERSION } from '../../paxos/cluster-version.ts';
import type { AssembledReplica } from '../../replica/assemble.ts';
import type { Recovered } from '../../storage/write-ahead-log.ts';
import type { Bootstrap } from '../bootstrap/bootstrap.ts';
import type { MemberAddresses } from '../bootstrap/member-addresses.ts';
import type { Volume } from '../../replica/members/memory-updates.ts';
import type { Setup } from '../setup/setup.ts';
import type { IdentityGuard } from './identity-guard.ts';

type Needs = Pick<Setup, 'options' | 'events' | 'memory' | 'access' | 'liveness'>;

interface Receivers extends Pick<AssembledReplica, 'router' | 'peerRegistry' | 'core' | 'forkGuard'> {
  readonly bootstrap: Bootstrap;
  readonly memberAddresses: MemberAddresses;
}

export class LinkBinding {
  readonly #setup: Needs;
  readonly #volume: Volume;
  #links: WebSocketLinks | undefined;
  #receivers: Receivers | undefined;
  #guard: IdentityGuard | undefined;

  constructor(setup: Needs, volume: Volume) {
    this.#volume = volume;
    this.#setup = setup;
  }

  /** The value for `StartOptions.makeLinks`. */
  readonly makeLinks = ({ replica: self }: Recovered): WebSocketLinks => {
    const { options, events, memory, access, liveness } = this.#setup;
    this.#links = new WebSocketLinks(
      {
        identity: () => this.#identity(self),
        listenHost: options.listenHost,
        listenPort: options.listenPorts.peerPort,
        addresses: options.addresses,
        announces: options.announces,
        observer: events.observe,
        random: Math.random,
        secrets: access.clusterSecrets,
        isSecretOptional: options.access.isSecretOptional,
        tls: access.tls,
        transport: systemTransport(access.tls, access.descriptors.unauthenticated),
        logBytes: memory.budget.shares.logBytes,
        pulseDialler: liveness,
      },
      this.#listener(),
    );
    return this.#links;
  };

  get links(): WebSocketLinks {
    if (this.#links === undefined) throw new Error('no links before the log is replayed');
    return this.#links;
  }

  get guard(): IdentityGuard | undefined {
    return this.#guard;
  }

  attach(receivers: Receivers): void {
    this.#receivers = receivers;
  }

  /** The guard is attached last, because it is made from a hello, which needs the other receivers. */
  attachGuard(guard: IdentityGuard): void {
    this.#guard = guard;
  }

  #identity(self: ReplicaId): ReturnType<WebSocketLinksOptions['identity']> {
    if (this.#receivers === undefined) throw new Error('no link before the replica runs');
    const { peerRegistry, core, forkGuard, bootstrap } = this.#receivers;
    const { options, memory } = this.#setup;
    const { cluster, diskState } = peerRegistry;
    return {
      cluster,
      replica: self,
      bootstrapped: cluster !== undefined && core.role !== 'unjoined',
      intent: cluster === undefined ? bootstrap.intent : undefined,
      diskState,
      history: forkGuard.position,
      supports: VERSION,
      versionMax: options.versionMax,
      scriptMemory: memory.budget.shares.commandBytes,
      dataMemory: memory.budget.shares.dataBytes,
      dataVolume: this.#volume.quotaBytes,
    };
  }

  #listener(): PeerListener {
    return {
      hello: (peer, hello) => {
        this.#receivers?.router.hello(peer, hello);
        this.#receivers?.memberAddresses.note(peer, hello);
      },
      probed: (hello) => this.#receivers?.bootstrap.onProbed(hello),
      checkDisk: (peer, hello) => this.#guard?.check(peer, hello),
      previewDisk: (peer, hello) => this.#guard?.preview(peer, hello),
      forked: (peer, reason) => this.#guard?.onForked(peer, reason),
      mustStop: (kind, reason) => this.#guard?.onRefused(kind, reason),
      up: (peer) => this.#receivers?.router.linkUp(peer),
      down: (peer) => this.#receivers?.router.linkDown(peer),
      pulse: (peer, leader) => this.#receivers?.router.pulse(peer, leader),
      frame: (peer, bytes) => this.#receivers?.router.frame(peer, bytes),
    };
  }
}
