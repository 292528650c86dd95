/**
 * Handles everything that the links report: hellos, links that come up or go down, and frames. Consensus
 * messages go to the inbox of the loop. Every other message goes straight to the part that it is meant for.
 */
import { decodeMessage } from '../codec/message.ts';
import type { PeerMessage } from '../codec/peer-message.ts';
import { isPubSubMessage } from '../codec/pubsub-message.ts';
import { isSnapshotMessage } from '../codec/snapshot-message.ts';
import { Corruption, NewerData } from '../../lib/errors.ts';
import type { Observer } from '../events/replica-events.ts';
import type { ReplicaId, Slot } from '../paxos/ballot.ts';
import type { Paxos } from '../paxos/paxos.ts';
import type { SnapshotKeeper } from '../storage/snapshot/keeper.ts';
import type { Applier } from './apply/applier.ts';
import type { ApplyLoop } from './apply/apply-loop.ts';
import type { DigestComparison } from './digests/digest-comparison.ts';
import type { UsageExchange } from './eviction/usage-exchange.ts';
import type { FlowMonitor } from './flow-monitor.ts';
import type { DiskMonitor } from './health/disk-monitor.ts';
import type { ReadonlyLifecycle } from './health/lifecycle.ts';
import type { ClusterVersionUpgrade } from './members/cluster-version-upgrade.ts';
import type { MessageRelay } from './pubsub/message-relay.ts';
import type { StaleReads } from './reads/stale-reads.ts';
import type { Replica } from './replica.ts';
import type { HistoryPosition } from '../paxos/rollback-detector.ts';
import type { TimeKeeper } from './time/time-keeper.ts';
import type { LargeScripts } from './members/large-scripts.ts';
import type { Proposer } from './proposals/proposer.ts';
import type { MemoryFigures, MemoryAgreement } from './members/memory-agreement.ts';
import type { CatchUpServer } from './peers/catch-up-server.ts';
import type { ForkGuard } from './peers/fork-guard.ts';
import { messageText } from './peers/message-text.ts';
import type { PeerQueries } from './peers/peer-queries.ts';
import type { PeerRegistry } from './peers/peer-registry.ts';

/** The fields of a peer's hello that the replica uses. */
export interface PeerHello extends MemoryFigures {
  readonly history: HistoryPosition;
  readonly cluster: string | undefined;
  /** The highest cluster version that the peer supports. */
  readonly supports: number;
  /** The value of `--max-cluster-version`, if it is given. */
  readonly versionMax?: number | undefined;
}

export interface PeerRouterOptions {
  readonly observe: Observer;
  /** The peers whose link is up. The router maintains this set, and other parts read it. */
  readonly connected: Set<ReplicaId>;
  readonly core: Pick<Paxos, 'applied'>;
  readonly applier: Pick<Applier, 'applied'>;
  readonly lifecycle: ReadonlyLifecycle;
  readonly applyLoop: Pick<ApplyLoop, 'isBlocked'>;
  readonly peerRegistry: PeerRegistry;
  readonly versionUpgrade: ClusterVersionUpgrade;
  readonly memoryAgreement: MemoryAgreement;
  readonly largeScripts: LargeScripts;
  readonly proposer: Proposer;
  readonly catchUpServer: CatchUpServer;
  readonly snapshots: SnapshotKeeper;
  readonly relay: MessageRelay;
  readonly peerQueries: PeerQueries;
  readonly digestComparison: DigestComparison;
  readonly forkGuard: ForkGuard;
  readonly disk: DiskMonitor;
  readonly timeKeeper: TimeKeeper;
  readonly flowMonitor: FlowMonitor;
  readonly staleReads: StaleReads;
  readonly usageExchange: UsageExchange;
}

type Loop = Pick<Replica, 'receive' | 'wake' | 'retire' | 'chosenDurable'>;

export class PeerRouter {
  readonly #loop: Loop;
  readonly #options: PeerRouterOptions;

  constructor(loop: Loop, options: PeerRouterOptions) {
    this.#loop = loop;
    this.#options = options;
  }

  /** Records an accepted hello, before `linkUp`. An unjoined replica joins the cluster of the peer. */
  hello(peer: ReplicaId, hello: PeerHello): void {
    const { peerRegistry, versionUpgrade, memoryAgreement, forkGuard } = this.#options;
    if (hello.cluster !== undefined) peerRegistry.join(hello.cluster);
    forkGuard.noteHello(peer, hello.history);
    versionUpgrade.note(peer, hello.supports, hello.versionMax);
    memoryAgreement.note(peer, hello);
  }

  linkUp(peer: ReplicaId): void {
    const { connected, core, applier, relay, timeKeeper, proposer, digestComparison } = this.#options;
    connected.add(peer);
    // Otherwise a leader would stream from memory the scripts that the peer must skip: see `#serveCatchUp`.
    core.applied(applier.applied, this.#lastSlotTooLargeFor(peer));
    relay.linkUp(peer);
    this.#loop.receive({ kind: 'linkUp', peer });
    this.#loop.wake();
    timeKeeper.linkUp(peer);
    proposer.resend();
    digestComparison.linkUp();
  }

  linkDown(peer: ReplicaId): void {
    const { connected, relay, peerQueries, forkGuard } = this.#options;
    connected.delete(peer);
    forkGuard.linkDown(peer);
    relay.linkDown(peer);
    peerQueries.linkDown(peer);
    this.#loop.receive({ kind: 'linkDown', peer });
    this.#loop.wake();
  }

  pulse(peer: ReplicaId, leader: ReplicaId | undefined): void {
    this.#loop.receive({ kind: 'pulse', from: peer, leader });
  }

  frame(peer: ReplicaId, bytes: Uint8Array): void {
    const { lifecycle, applyLoop, disk, observe } = this.#options;
    if (lifecycle.isHalted) return;
    try {
      const message = decodeMessage(bytes);
      observe({ kind: 'received', peer, bytes: bytes.length, text: () => messageText(message) });
      if (disk.mustDrop(message)) observe({ kind: 'droppedForDisk', peer });
      // The leader sends a dropped entry again, or this replica fetches it.
      else if (message.kind !== 'accept' || !applyLoop.isBlocked) this.#route(peer, message);
    } catch (error) {
      if (error instanceof NewerData) return this.#loop.retire({ kind: 'outdated', reason: error.message });
      if (!(error instanceof Corruption)) throw error;
      const text = `dropped an invalid frame from a peer: ${error.message}`;
      observe({ kind: 'notice', name: 'frame-dropped', text });
    }
  }

  #route(peer: ReplicaId, message: PeerMessage): void {
    const parts = this.#options;
    if (message.kind === 'forward') {
      parts.proposer.offer(message);
      this.#loop.wake();
    } else if (message.kind === 'fetch') {
      this.#serveCatchUp(peer, message.from);
    } else if (message.kind === 'snapshotOffer') {
      parts.digestComparison.considerSnapshot(peer, () => {
        if (parts.connected.has(peer) && !parts.lifecycle.isClosed) parts.snapshots.receive(peer, message);
      });
    } else if (isSnapshotMessage(message)) {
      parts.snapshots.receive(peer, message);
    } else if (isPubSubMessage(message)) {
      parts.relay.receive(peer, message);
      this.#loop.wake();
    } else if ('words' in message) {
      parts.peerQueries.receive(peer, message);
    } else if (message.kind === 'full') {
      parts.disk.notePeerFull(peer);
    } else if (message.kind === 'behind') {
      parts.flowMonitor.noteBehind(peer, message.applied);
    } else if (message.kind === 'usage') {
      parts.usageExchange.receive(message.hints);
    } else if (message.kind === 'logTime') {
      parts.timeKeeper.receiveTime(peer, message.timeMs);
    } else {
      if (message.kind === 'accept' && message.entries.length === 0) parts.disk.probe();
      parts.peerRegistry.noteMessage(peer, message);
      const event = { kind: 'message', from: peer, message } as const;
      parts.staleReads.noteMessage(peer);
      this.#loop.receive(event);
    }
  }

  /**
   * A peer that cannot afford a script in the requested range gets a snapshot, which skips that script. The
   * peer repeats its request while the snapshot is being taken.
   */
  #serveCatchUp(peer: ReplicaId, from: Slot): void {
    const { snapshots, largeScripts, catchUpServer } = this.#options;
    snapshots.noteFetch(peer, from);
    const tooLarge = this.#lastSlotTooLargeFor(peer);
    if (
      from <= tooLarge &&
      (catchUpServer.offerSnapshot(peer, tooLarge) || largeScripts.prepareSnapshot(snapshots))
    )
      return;
    catchUpServer.serve(peer, from, this.#loop.chosenDurable);
  }

  #lastSlotTooLargeFor(peer: ReplicaId): Slot {
    const { largeScripts, memoryAgreement } = this.#options;
    return largeScripts.lastSlotOver(memoryAgreement.affordableBy(peer));
  }
}
