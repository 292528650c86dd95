/**
 * A simulated machine: a disk, clocks, and a replica that a supervisor keeps restarting. Everything inside
 * the process is production code, including the main loop, consensus, the log, the state machine and the
 * codecs.
 */
import assert from 'node:assert/strict';
import type { Links } from '../../src/link/links.ts';
import { type MemoryBudget, memoryBudget } from '../../lib/memory/budget.ts';
import { NO_PRESSURE } from '../../src/flow/guard/pressure.ts';
import type { Observer } from '../../src/events/replica-events.ts';
import type { ColdTier } from '../../src/kv/heap/cold/cold-tier.ts';
import { SimulatedRuns } from '../disk/simulated-runs.ts';
import { tinyTier } from '../../src/kv/heap/cold/testing/memory-runs.ts';
import {
  type Ballot,
  BALLOT_NONE,
  compareBallots,
  type ReplicaId,
  type Slot,
} from '../../src/paxos/ballot.ts';
import type { Addresses } from '../../src/paxos/configuration.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import type { Neighbours } from '../../src/replica/peers/peer-registry.ts';
import type { CopiedDirectory } from '../../src/replica/health/quarantine-monitor.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import type { SnapshotSizes } from '../../src/storage/snapshot/keeper.ts';
import type { PermanentExit } from '../../src/replica/peers/peer-registry.ts';
import { type Started, startReplica } from '../../src/replica/start.ts';
import type { MemoryFigures } from '../../src/replica/members/memory-agreement.ts';
import { WatchHub } from '../../src/watch/watch-hub.ts';
import type { Clock } from '../runtime/clock.ts';
import type { ClusterOptions } from './cluster-options.ts';
import type { CrashKind, Disk } from '../disk/disk.ts';
import { isOnDisk, type Moment, sentKind, Trigger } from '../runtime/crash-points.ts';
import { joined, type Network } from '../network/network.ts';
import { SimulatedLivenessThread } from './liveness-thread.ts';
import { Process } from '../runtime/process.ts';
import type { Random } from '../random.ts';
import type { Time } from '../runtime/time.ts';

const REPLICA_ID_MAX = 2 ** 48 - 1;

/** The size of the segments in a directory that is seeded from a snapshot. */
export const SEED_SEGMENT_BYTES = 4_096;

/** Each process may have a different size. The workload's large script needs one of the upper two. */
const AFFORDABLE_SCRIPT_MIB_CHOICES = [16, 32, 64, 64, 64, 1024, 1024, 1024];

/** How long a real replica keeps its link to a removed member. See `LinkTiming`. */
const FAREWELL_MS = 2_000;

/** What a process can hold, as a multiple of the configured quota. */
const SAFE_QUOTA_FACTORS = [0.75, 1, 2, 4];
/** With the smaller one, a replica near its quota frees its data before it loads the snapshot of a peer. */
const COPIES_BYTES_CHOICES = [64, 2 ** 28];

/** A process moves values to disk beyond a random share of one of these sizes, whatever the quota is. */
const HOT_BYTES_MAX_CHOICES = [0, 2 ** 12, 2 ** 16, 2 ** 32];

export interface MachineOwner {
  readonly options: ClusterOptions;
  readonly machines: readonly Machine[];
  /** The memory that every process can afford for scripts. By default, each has a random amount. */
  readonly scriptMemoryBytes?: number;
  /** Distinguishes the host names of several clusters. */
  readonly hostPrefix?: string | undefined;
  snapshotSizesOf(machine: Machine): SnapshotSizes;
  /** Given if the machine's directory is marked as a copy. */
  copied(machine: Machine): CopiedDirectory | undefined;
  /** The replica has recovered and is running. */
  started(machine: Machine): void;
  /** Whether the handshake of real links would let these two replicas connect. */
  mayLink(machine: Machine, other: Machine): boolean;
  /** A removed member's link to this machine has been kept long enough. */
  part(machine: Machine, peer: ReplicaId): void;
  /** The replica is sending a frame. */
  sends(replica: ReplicaId, frame: Uint8Array, chosen: Slot): void;
  /**
   * The process has exited on its own, for example after a disk error or because it rejected its directory.
   */
  died(machine: Machine, error: Error): void;
  observe(machine: Machine): Observer;
}

export class Machine {
  readonly place: number;
  /**
   * The newest version that the machine's release supports. It may run the current release or the previous one.
   */
  supports = VERSION;
  affordableScriptBytes = 0;
  /** The data size that the current process can hold. */
  dataBytes = 0;
  readonly disk: Disk;
  readonly clock: Clock;
  readonly #time: Time;
  readonly #random: Random;
  readonly #network: Network;
  readonly #owner: MachineOwner;
  #process: Process | undefined;
  #liveness: SimulatedLivenessThread | undefined;
  #started: Started | undefined;
  #hub: WatchHub | undefined;
  #attached = false;
  #trigger: Trigger | undefined;
  #mute = false;
  /** The number of processes that have run on this machine. Each has its own random streams. */
  #lives = 0;
  /** A random number that distinguishes the requests of this process from those of earlier ones. */
  incarnation = 0;

  constructor(
    place: number,
    disk: Disk,
    clock: Clock,
    time: Time,
    random: Random,
    network: Network,
    owner: MachineOwner,
  ) {
    this.place = place;
    this.disk = disk;
    this.clock = clock;
    this.#time = time;
    this.#random = random;
    this.#network = network;
    this.#owner = owner;
  }

  get addresses(): Addresses {
    return {
      host: `${this.#owner.hostPrefix ?? 'replica'}-${this.place}`,
      peerPort: 7379,
      redisPort: 6379,
      clusterPort: 5379,
      httpPort: 8379,
      adminPort: 9379,
    };
  }

  get isUp(): boolean {
    return this.#process !== undefined;
  }

  get process(): Process | undefined {
    return this.#process;
  }

  /** Undefined whenever `replica` is undefined. */
  get liveness(): SimulatedLivenessThread | undefined {
    return this.#started === undefined ? undefined : this.#liveness;
  }

  /** Undefined while the replica is down or still recovering. */
  get replica(): AssembledReplica | undefined {
    return this.#started?.replica;
  }

  /** The watch hub of the current process. Undefined whenever `replica` is. */
  get hub(): WatchHub | undefined {
    return this.#started === undefined ? undefined : this.#hub;
  }

  /** What the replica says about its history in a hello. */
  get log(): Started['log'] | undefined {
    return this.#started?.log;
  }

  get id(): ReplicaId | undefined {
    return this.#started?.recovered.replica;
  }

  start(): void {
    assert(this.#process === undefined, 'one process per machine');
    this.#lives += 1;
    const random = this.#random.fork(`life ${this.#lives}`);
    const process = new Process(this.#time);
    this.#process = process;
    this.#liveness = new SimulatedLivenessThread(this.#time, this.clock, process, this.#sendPulse);
    this.incarnation = random.integer(1, REPLICA_ID_MAX);
    const memory = this.#chooseMemory(random.fork('memory'));
    const coreRandom = random.fork('core');
    const hub = new WatchHub({
      defer: (turn) => process.after(0, turn),
      limits: this.#owner.options.watchLimits,
    });
    this.#hub = hub;
    const fatal = (error: Error): void => {
      if (!process.ended) this.#owner.died(this, error);
    };
    startReplica(
      {
        files: this.disk.mount(process),
        logOptions: {
          segmentBytes: this.#owner.options.segmentBytes,
          seedSegmentBytes: SEED_SEGMENT_BYTES,
          // The machines have different file systems. A simulated disk reserves the bytes that a write skips.
          preallocate: (_name, _bytes, done) => done(this.place % 2 === 1),
          generateReplicaId: () => random.integer(1, REPLICA_ID_MAX),
          fatal,
        },
        copied: this.#owner.copied(this),
        incarnation: this.incarnation,
        addresses: this.addresses,
        clock: { nowMs: () => this.clock.monotonicMs(), clockMs: () => this.clock.wallMs() },
        random: () => coreRandom.next(),
        defer: deferOnce(process),
        after: process.startTimer,
        throttle: (resume) => resume(),
        observe: this.#owner.observe(this),
        noteLeader: this.#liveness.noteLeader,
        timing: this.#owner.options.timing,
        lease: this.#owner.options.lease,
        batchEagerBytes: this.#owner.options.batchEagerBytes,
        storeListener: hub,
        snapshotSizes: this.#owner.snapshotSizesOf(this),
        sessionLimits: this.#owner.options.sessionLimits,
        expireKeysMax: this.#owner.options.expireKeysMax,
        applyWorkMax: this.#owner.options.applyWorkMax,
        unwrittenBytesMax: this.#owner.options.unwrittenBytesMax,
        dataQuotaBytes: this.#owner.options.dataQuotaBytes,
        standbyNewsMs: this.#owner.options.standbyNewsMs,
        memory,
        coldTier: this.#chooseColdTier(process, random.fork('cold')),
        memoryPressure: NO_PRESSURE,
        makeLinks: (recovered) => this.#attach(process, recovered.replica),
      },
      (error, started) => {
        if (process.ended) return;
        if (error !== undefined) return fatal(error);
        this.#started = started;
        started.replica.versionUpgrade.note(started.recovered.replica, this.supports);
        this.#owner.started(this);
        started.replica.peerRegistry.onNeighbours((neighbours) => this.#meet(neighbours));
        this.#tick(process, started.replica);
        this.reviewLinks();
      },
    );
  }

  #attach(process: Process, self: ReplicaId): Links {
    this.#attached = true;
    const links = this.#network.attach(process, this.place, self, {
      up: (peer) => this.#linkUp(peer),
      down: (peer) => this.#linkDown(peer),
      frame: (peer, bytes) => {
        if (this.#linked.has(peer)) this.replica?.router.frame(peer, bytes);
      },
      pulse: (peer, leader) => {
        if (this.#linked.has(peer)) this.replica?.router.pulse(peer, leader);
      },
    });
    return this.#overheard(self, links);
  }

  readonly #sendPulse = (leader: ReplicaId | undefined): void => {
    this.#network.sendPulse(this.place, leader);
  };

  /**
   * Wraps the replica's links, so that the owner sees every frame and a crash can suppress the rest of a
   * turn's frames.
   */
  #overheard(self: ReplicaId, links: Links): Links {
    const send = (frame: Uint8Array, pass: () => boolean): boolean => {
      // The process crashed in the middle of this turn, although the turn still runs to its end.
      const isSent = !this.#mute && pass();
      const kind = sentKind(frame);
      // A follower counts its own vote even if it cannot send it.
      if (isSent || kind === 'accepted') this.#owner.sends(self, frame, this.replica?.core.chosen ?? 0);
      if (!isSent) return this.#mute;
      if (kind !== undefined) this.#trigger?.note(kind);
      return true;
    };
    return {
      send: (peer, ...parts) => {
        const frame = joined(parts);
        return send(frame, () => links.send(peer, frame));
      },
      sendBulk: (peer, frame, sent) => send(frame, () => links.sendBulk(peer, frame, sent)),
      flush: () => links.flush(),
      disconnect: (_peer, reason) => assert.fail(`ForksNeverMerge: ${reason}`),
      roundTripMs: (peer) =>
        this.#owner.options.measuresRoundTrips === true ? links.shortestRoundTripMs?.(peer) : undefined,
      shortestRoundTripMs: (peer) => links.shortestRoundTripMs?.(peer),
    };
  }

  /** Calls `crash` when the current process reaches that moment. No later frame of the same turn is sent. */
  crashAt(moment: Moment, crash: () => void): void {
    if (isOnDisk(moment)) {
      this.disk.trigger = new Trigger(moment, crash);
      return;
    }
    const process = this.#process;
    this.#trigger = new Trigger(moment, () => {
      this.#mute = true;
      this.#time.schedule(0, () => {
        if (process !== this.#process) return;
        crash();
        this.#mute = false;
      });
    });
  }

  readonly #linked = new Set<ReplicaId>();
  /** Links that came up before the replica existed, or before the handshake would accept them. */
  readonly #waiting = new Set<ReplicaId>();

  /** The peers that this replica dials. */
  #neighbours: ReadonlySet<ReplicaId> = new Set();

  #hosts: ReadonlySet<string> = new Set();

  knows(peer: ReplicaId): boolean {
    return this.#neighbours.has(peer);
  }

  /** Whether the replica dials this address, regardless of which replica runs there now. */
  dials(host: string): boolean {
    return this.#hosts.has(host);
  }

  /** Updates the replica's neighbours. A removed member keeps its link for a while. */
  #meet({ members, removed }: Neighbours): void {
    this.#neighbours = new Set(members.map(({ id }) => id));
    this.#hosts = new Set(members.map(({ addresses }) => addresses.host));
    for (const peer of removed) {
      if (!this.#linked.has(peer) || this.#parting.has(peer)) continue;
      this.#parting.add(peer);
      this.#process?.after(FAREWELL_MS, () => {
        this.#parting.delete(peer);
        if (this.#linked.has(peer)) this.#owner.part(this, peer);
      });
    }
    for (const machine of this.#owner.machines) machine.reviewLinks();
  }

  readonly #parting = new Set<ReplicaId>();

  /** One end closes the link, although the network would let the two reconnect. */
  unlink(peer: ReplicaId): void {
    if (!this.#linked.delete(peer)) return;
    this.#waiting.add(peer);
    this.#process?.run(() => this.replica?.router.linkDown(peer));
  }

  /** A peer has refused this process, which must exit. */
  told(retirement: PermanentExit): void {
    const { replica } = this;
    this.#process?.run(() => replica?.loop.retire(retirement));
  }

  /** Reconsiders the links that the handshake refused, because the membership may have changed. */
  reviewLinks(): void {
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const peer of waiting) this.#linkUp(peer);
  }

  #chooseMemory(random: Random): MemoryBudget {
    this.affordableScriptBytes =
      this.#owner.scriptMemoryBytes ?? random.pick(AFFORDABLE_SCRIPT_MIB_CHOICES) * 2 ** 20;
    // The safe quota is low enough to be reached only if the workload expects a quota.
    const quotaBytes = this.#owner.options.dataQuotaBytes ?? 2 ** 32;
    this.dataBytes = Math.ceil(quotaBytes * random.pick(SAFE_QUOTA_FACTORS));
    return {
      ...memoryBudget({ memoryBytes: 2 ** 33 }),
      commandBytes: this.affordableScriptBytes,
      dataBytes: this.dataBytes,
      copiesBytes: random.pick(COPIES_BYTES_CHOICES),
      logCacheBytes: this.#owner.options.windowBytes,
    };
  }

  #chooseColdTier(process: Process, random: Random): ColdTier {
    return tinyTier(
      Math.floor(random.next() * random.pick(HOT_BYTES_MAX_CHOICES)),
      new SimulatedRuns(this.disk, process, random),
    );
  }

  /** What the replica reports in its hello. */
  get #memoryFigures(): MemoryFigures {
    return { scriptMemory: this.affordableScriptBytes, dataMemory: this.dataBytes };
  }

  #linkUp(peer: ReplicaId): void {
    const replica = this.replica;
    const other = this.#owner.machines.find(({ id }) => id === peer);
    const history = other?.replica?.forkGuard.position;
    if (
      replica === undefined ||
      other === undefined ||
      history === undefined ||
      !this.#owner.mayLink(this, other)
    ) {
      this.#waiting.add(peer);
      return;
    }
    const fork = replica.forkGuard.judge(peer, history);
    assert(fork === undefined, `ForksNeverMerge: ${fork}`);
    this.#linked.add(peer);
    replica.router.hello(peer, {
      cluster: other.replica?.peerRegistry.cluster,
      history,
      supports: other.supports,
      ...other.#memoryFigures,
    });
    replica.router.linkUp(peer);
  }

  #linkDown(peer: ReplicaId): void {
    this.#waiting.delete(peer);
    if (this.#linked.delete(peer)) this.replica?.router.linkDown(peer);
  }

  #tick(process: Process, replica: AssembledReplica): void {
    const { loop } = replica;
    let timers = 0;
    const restart = (): void => {
      timers += 1;
      const timer = timers;
      process.after(this.clock.worldMs(loop.pace.intervalMs), () => {
        if (timer !== timers) return;
        loop.tick();
        if (timer === timers) restart();
      });
    };
    loop.pace.onChange = restart;
    restart();
  }

  /** Kills the process. Only what is on disk or already sent survives. */
  crash(kind: CrashKind): void {
    assert(this.#process !== undefined, 'only a running process can crash');
    this.#process.end();
    this.#process = undefined;
    this.#started = undefined;
    this.#trigger = undefined;
    this.#mute = false;
    this.#linked.clear();
    this.#neighbours = new Set();
    this.#hosts = new Set();
    this.#parting.clear();
    this.#waiting.clear();
    this.disk.crash(kind);
    if (this.#attached) this.#network.detach(this.place, kind === 'kill' ? 'soon' : 'late');
    this.#attached = false;
  }
}

/** The replica with the highest ballot among those that believe they lead. */
export function newestLeader(machines: readonly Machine[]): Machine | undefined {
  const leaders = machines.filter((machine) => machine.replica?.core.role === 'leader');
  return leaders.toSorted((one, other) => compareBallots(ballotOf(other), ballotOf(one)))[0];
}

function ballotOf({ replica }: Machine): Ballot {
  return replica?.core.promised ?? BALLOT_NONE;
}

/**
 * Defers a turn, and asserts that it is not already queued. Several queued turns would run back to back and
 * keep a real event loop from reading its sockets.
 */
function deferOnce(process: Process): (turn: () => void) => void {
  const queued = new Set<() => void>();
  return (turn) => {
    assert(!queued.has(turn), 'OneTurnQueued: a replica queues its next turn only once');
    queued.add(turn);
    process.after(0, () => {
      queued.delete(turn);
      turn();
    });
  };
}
