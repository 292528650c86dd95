/**
 * Combines the machines of a run into a cluster. It tracks the members and what each has applied, and gives
 * the nemesis its targets.
 */
import assert, { AssertionError } from 'node:assert/strict';
import { Corruption } from '../../lib/errors.ts';
import type { Observer } from '../../src/events/replica-events.ts';
import type { ReplicaId, Slot } from '../../src/paxos/ballot.ts';
import type { Member } from '../../src/paxos/configuration.ts';
import type { Entry } from '../../src/paxos/entry.ts';
import type { CopiedDirectory } from '../../src/replica/health/quarantine-monitor.ts';
import { contentDigestOf } from '../../src/storage/snapshot/format/content-digest.ts';
import type { SnapshotSizes } from '../../src/storage/snapshot/keeper.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { ChosenLog } from '../checkers/agreement-checker.ts';
import { checkVersionIsSupported } from '../checkers/supported-version.ts';
import { Violation } from '../violation.ts';
import { Placement, type RetirementKind } from '../faults/placement.ts';
import { type RequestTimeouts, stopCleanly } from '../faults/clean-stop.ts';
import { Clock } from '../runtime/clock.ts';
import { type ClusterOptions, drawClusterOptions, drawSnapshotSizes } from '../machine/cluster-options.ts';
import { CopiedDirectories } from '../faults/copied-directories.ts';
import { type CrashKind, Disk, type DiskOptions } from '../disk/disk.ts';
import { DiskLosses } from '../faults/disk-losses.ts';
import { entriesOnDisk } from '../checkers/entries-on-disk.ts';
import type { FaultTargets } from '../faults/fault-targets.ts';
import { checkHeldByQuorum } from '../checkers/quorum-durability.ts';
import { Machine, type MachineOwner, newestLeader } from '../machine/machine.ts';
import type { Moment } from '../runtime/crash-points.ts';
import type { Network } from '../network/network.ts';
import type { Surroundings } from '../faults/membership-changer.ts';
import type { Random } from '../random.ts';
import { VoteChecker } from '../checkers/vote-checker.ts';
import { SlowSlots } from '../faults/slow-slots.ts';
import type { Time } from '../runtime/time.ts';
import type { Trace } from '../trace.ts';
import { planUpgrades } from '../faults/upgrades.ts';

/**
 * After a disk is lost, the membership is not changed for this long, because its replica may still count as
 * caught up.
 */
const MOURNING_MS = 6_000;
/**
 * A content digest is as expensive as applying many slots, so it is computed only for slots that are
 * multiples of this number.
 */
const CONTENTS_EVERY_SLOTS = 32;

export class Cluster implements FaultTargets, MachineOwner, Surroundings {
  readonly machines: Machine[] = [];
  /** Whether anybody has asked to finish the upgrade. */
  isFinishRequested = false;
  readonly chosen = new ChosenLog();
  readonly #voteChecker = new VoteChecker(this.chosen);
  readonly #time: Time;
  readonly #random: Random;
  readonly #trace: Trace;
  readonly placement = new Placement();
  /** True while the operator has requested a change and does not know its outcome. */
  changeIsOpen = false;
  readonly #founders: number;
  #wasFormed = false;
  readonly #losses: DiskLosses;
  readonly #slowSlots: SlowSlots;
  readonly copies: CopiedDirectories;
  leaderChanges = 0;
  deaths = 0;
  readonly #clusterId: string;
  readonly options: ClusterOptions;
  /** Indexed by place. */
  readonly #snapshotSizes: SnapshotSizes[] = [];
  snapshotsTaken = 0;
  snapshotsInstalled = 0;
  indexesRecovered = 0;
  readonly #appliedBy = new Map<number, Slot>();
  /** Called when a replica has recovered, before its first step. */
  onStart: ((machine: Machine, cluster: Cluster) => void) | undefined;

  constructor(
    machineCount: number,
    founders: number,
    time: Time,
    random: Random,
    network: Network,
    diskOptions: DiskOptions,
    trace: Trace,
    fixed: Partial<ClusterOptions> = {},
  ) {
    this.#time = time;
    this.#random = random;
    this.#trace = trace;
    this.#clusterId = random
      .integer(0, 2 ** 32 - 1)
      .toString(16)
      .padStart(32, '0');
    this.options = { ...drawClusterOptions(random), ...fixed };
    this.#founders = founders;
    this.#slowSlots = new SlowSlots(random.fork('slow slots'));
    this.#losses = new DiskLosses(this.machines, this.placement, this.chosen, this.#voteChecker, time);
    this.copies = new CopiedDirectories({
      placement: this.placement,
      chosen: this.chosen,
      voteChecker: this.#voteChecker,
      time,
      trace,
      oldCopy: (place, id) => this.#losses.oldCopy(place, id),
    });
    for (let place = 0; place < machineCount; place += 1) {
      const own = random.fork(`machine ${place}`);
      const disk = new Disk(time, own.fork('disk'), diskOptions, trace);
      const sizes = drawSnapshotSizes(own.fork('snapshots'), this.options);
      this.#snapshotSizes.push(fixed.snapshotSizes ?? sizes);
      const clock = new Clock(time, own.fork('clock'), this.options.lease);
      this.machines.push(new Machine(place, disk, clock, time, own, network, this));
    }
  }

  get replicaCount(): number {
    return this.machines.length;
  }

  /** A sync that began on a slow disk can last for a minute, long after the fault has ended. */
  get diskBusyMs(): number {
    return Math.max(...this.machines.map(({ disk }) => disk.busyMs));
  }

  /** Starts every machine and, once all have an id, bootstraps the cluster with the first of them. */
  begin(): void {
    for (const machine of this.machines) machine.start();
    this.#bootstrapWhenAllAreEmpty();
    const { version } = this.options;
    if (version < VERSION) planUpgrades(this, this.#random.fork('upgrades'), this.#time);
    this.#losses.begin(this.#random.fork('copies'));
  }

  /**
   * True once every initial member has had the cluster on disk. Faults may begin from then on, and they do
   * not make it false again.
   */
  get isFormed(): boolean {
    this.#wasFormed ||= this.machines.slice(0, this.#founders).every((machine) => {
      const status = machine.replica?.clients.status();
      return status?.cluster !== undefined && status.role !== 'stranger';
    });
    return this.#wasFormed;
  }

  /** The replica with the highest ballot among those that believe they lead. */
  get leader(): Machine | undefined {
    return newestLeader(this.machines);
  }

  get leaderPlace(): number | undefined {
    return this.leader?.place;
  }

  /** The members of the last chosen configuration, except those whose disk is lost. */
  get members(): Machine[] {
    const members = this.chosen.configurations.newest?.members ?? [];
    const places = members
      .filter(({ id }) => !this.placement.isLost(id))
      .map(({ id }) => this.placement.placeOf(id));
    return this.machines.filter(({ place }) => places.includes(place));
  }

  /**
   * The running members, which clients can use. A removed replica does not count, even if no peer has been
   * able to inform it.
   */
  get servers(): Machine[] {
    const { removed } = this;
    return this.machines.filter(
      ({ id, replica }) =>
        replica?.peerRegistry.membership === 'member' && id !== undefined && !removed.includes(id),
    );
  }

  /**
   * The replicas whose removal is complete: a slot has been chosen that could only be proposed by a leader
   * that knew the new configuration applies.
   */
  get removed(): readonly ReplicaId[] {
    const { configurations, last } = this.chosen;
    const alpha = configurations.newest?.alpha ?? 0;
    return configurations.at(Math.max(1, last - alpha) + 1)?.removed ?? [];
  }

  /** Removed replicas that are still running, although they can reach a member that would inform them. */
  get lingering(): Machine[] {
    const { removed } = this;
    const left = this.machines.filter(({ id }) => id !== undefined && removed.includes(id));
    const hosts = this.members.map(({ addresses }) => addresses.host);
    return left.filter(
      (machine) => machine.replica !== undefined && hosts.some((host) => machine.dials(host)),
    );
  }

  #bootstrapWhenAllAreEmpty(): void {
    const founders = this.machines.slice(0, this.#founders);
    if (founders.some((machine) => machine.id === undefined)) {
      this.#time.schedule(5, () => this.#bootstrapWhenAllAreEmpty());
      return;
    }
    const members = founders.map((machine) => ({ ...this.#asMember(machine), voter: true }));
    const { version, alpha } = this.options;
    const configuration = { version, alpha, members, removed: [] };
    founders[0]?.replica?.admin.createCluster(this.#clusterId, configuration);
  }

  #asMember(machine: Machine): Member {
    return { id: machine.id ?? 0, voter: false, addresses: machine.addresses };
  }

  // --- What the operator sees -------------------------------------------------------------------

  ask(): ReturnType<Surroundings['ask']> {
    if (this.#time.now - this.#losses.lastAtMs < MOURNING_MS) return undefined;
    const machine = this.#random.chance(0.9) ? this.leader : this.#random.pick(this.machines);
    const known = machine?.replica?.core.configurations.latest;
    if (machine?.replica === undefined || known === undefined) return undefined;
    return { place: machine.place, admin: machine.replica.admin, known };
  }

  strangers(): Member[] {
    const fresh = this.machines.filter((machine) => machine.replica?.peerRegistry.isEmpty === true);
    return fresh.map((machine) => this.#asMember(machine));
  }

  isLost(id: ReplicaId): boolean {
    return this.placement.isLost(id);
  }

  // --- What machines ask of their owner ---------------------------------------------------------

  copied(machine: Machine): CopiedDirectory | undefined {
    return this.copies.find(machine);
  }

  started(machine: Machine): void {
    const { id, replica } = machine;
    assert(id !== undefined && replica !== undefined);
    this.onStart?.(machine, this);
    this.copies.namePeers(machine, this.machines);
    this.#countIndexes(machine);
    const status = replica.clients.status();
    this.#trace.event(`replica ${machine.place} runs, applied ${status.applied}`);
    this.#appliedBy.set(machine.place, status.applied);
    // The replica that applied these slots may have crashed before it was observed. This replica's log proves
    // that they are chosen.
    for (const entry of entriesOnDisk(machine.disk, this.chosen.last + 1, status.applied)) {
      this.chosen.note(machine.place, entry);
    }
    if (status.applied > 0) this.chosen.noteDigest(machine.place, status.applied, status.digest.value);
    this.placement.settled(machine.place, id);
    // An older copy of a disk is expected to have forgotten votes. What matters then is whether a peer
    // detects it.
    if (!this.placement.lost.has(id) && !this.copies.hasForgotten(id))
      this.#voteChecker.checkMemory(id, replica.core);
    this.checkHeld(status.applied + 1);
  }

  /** Checks that a quorum holds every slot from `from` on that any replica has applied. */
  checkHeld(from: Slot): void {
    const holders = this.machines.map(({ place, replica }) => {
      const id = this.placement.idAt(place);
      // An old copy counts like a replica that is down: no quorum relies on it while it is quarantined.
      return { id, replica: this.copies.hasForgotten(id) ? undefined : replica };
    });
    checkHeldByQuorum(holders, this.placement.lost, from, this.chosen);
  }

  sends(replica: ReplicaId, frame: Uint8Array, chosen: Slot): void {
    this.#voteChecker.hear(replica, frame, chosen);
  }

  /**
   * Mirrors the handshake of real links: a replica that knows the other one dials it, and both check each
   * other's hello.
   */
  mayLink(machine: Machine, other: Machine): boolean {
    const { replica, id } = machine;
    const peer = other.id;
    if (replica === undefined || other.replica === undefined || id === undefined || peer === undefined)
      return false;
    const dialled = other.dials(machine.addresses.host);
    if (!machine.knows(peer) && !other.knows(id) && !dialled) return false;
    const verdict = replica.peerRegistry.judge(peer, other.replica.peerRegistry.diskState);
    const objection = verdict?.kind !== 'removed' && this.copies.wasOld(peer) ? undefined : verdict;
    if (objection !== undefined) other.told(objection);
    return objection === undefined && (machine.knows(peer) || other.knows(id));
  }

  /** Cuts the link to a removed member after it has had time to learn of its removal. */
  part(machine: Machine, peer: ReplicaId): void {
    const other = this.machines.find(({ id }) => id === peer);
    machine.unlink(peer);
    if (machine.id !== undefined) other?.unlink(machine.id);
    machine.reviewLinks();
    other?.reviewLinks();
  }

  snapshotSizesOf({ place }: Machine): SnapshotSizes {
    const sizes = this.#snapshotSizes[place];
    assert(sizes !== undefined);
    return sizes;
  }

  died(machine: Machine, error: Error): void {
    // A replica that rejects its directory although the disk was not corrupted has a bug.
    if ((error instanceof Corruption && !machine.disk.hasRotted) || error instanceof AssertionError)
      throw error;
    this.#trace.event(`replica ${machine.place} ends: ${error.message}`);
    this.deaths += 1;
    this.#losses.giveUpOlderDisks();
    if (machine.isUp) machine.crash('kill');
  }

  #retired(machine: Machine, why: RetirementKind): void {
    this.#noteUnapplied();
    const { removed } = this;
    this.placement.retire(machine.place, why, removed.includes(machine.id ?? 0));
    this.#trace.event(`replica ${machine.place} exits permanently: ${why}`);
    const { process } = machine;
    // Let the current turn finish, so that the replica's clients get their replies.
    this.#time.schedule(0, () => {
      if (machine.process === process) machine.crash('kill');
    });
  }

  /**
   * A removal is complete when its last slot is chosen, which a replica can know before any replica has
   * applied that slot. Such slots are checked against the votes like applied ones.
   */
  #noteUnapplied(): void {
    for (const { place, replica } of this.machines) {
      if (replica === undefined) continue;
      for (const entry of replica.core.window.from(this.chosen.last + 1)) {
        if (entry.slot !== this.chosen.last + 1 || entry.slot > replica.core.chosen) break;
        this.#noteChosen(place, entry);
      }
    }
  }

  #noteChosen(place: number, entry: Entry): void {
    const configuration = this.chosen.configurations.newest;
    if (!this.chosen.note(place, entry)) return;
    if (entry.value.kind === 'configuration')
      checkVersionIsSupported(configuration, entry.value.configuration, this);
    // The first configuration comes from the bootstrap, not from a vote.
    if (entry.ballot.round > 0) this.#voteChecker.checkChosen(entry);
  }

  observe(machine: Machine): Observer {
    return (event) => {
      switch (event.kind) {
        case 'applied':
          return this.#noteApplied(machine, event.slot);
        case 'sent':
          return this.#trace.line(() => `${machine.place} → ${this.nameOf(event.peer)} ${event.text()}`);
        case 'leaderChanged':
          if (event.leader === machine.id) {
            this.leaderChanges += 1;
            this.copies.noteLeader(event.ballot.replica);
            this.#voteChecker.checkLeads(event.ballot, machine.replica?.core.chosen ?? 0);
          }
          return this.#trace.event(
            `${machine.place} follows ${event.leader === undefined ? 'nobody' : this.nameOf(event.leader)} in round ${event.ballot.round}`,
          );
        case 'snapshotTaken':
          this.snapshotsTaken += 1;
          return this.#trace.event(`${machine.place} has a snapshot of slot ${event.slot}`);
        case 'snapshotInstalled':
          this.snapshotsInstalled += 1;
          this.#countIndexes(machine);
          this.#trace.event(`${machine.place} has installed a snapshot of slot ${event.slot}`);
          return this.#noteState(machine, event.slot);
        case 'retired':
          return this.#retired(machine, event.why);
        case 'notice':
          if (event.name === 'file-damaged' && !machine.disk.hasRotted)
            throw new Violation(
              `DamageIsRepaired: replica ${machine.place} has no damage, but says: ${event.text}`,
            );
          return this.#trace.event(`${machine.place}: ${event.text}`);
        default:
          return undefined;
      }
    };
  }

  #countIndexes({ replica }: Machine): void {
    if (replica?.applier.store.databases.hasIndexes === true) this.indexesRecovered += 1;
  }

  nameOf(id: ReplicaId): string {
    return String(this.placement.placeOf(id) ?? '?');
  }

  #noteApplied(machine: Machine, through: Slot): void {
    const replica = machine.replica;
    if (replica === undefined) throw new Violation('a replica applied a slot before it had started');
    for (let slot = (this.#appliedBy.get(machine.place) ?? 0) + 1; slot <= through; slot += 1) {
      const entry: Entry | undefined = replica.core.window.get(slot);
      assert(entry !== undefined, 'the entry that was just applied must be in memory');
      this.#noteChosen(machine.place, entry);
      const busyMs = this.#slowSlots.drawMs(slot, this.#time.now);
      if (busyMs > 0) machine.liveness?.block(busyMs, true);
    }
    this.#noteState(machine, through);
  }

  /** The replica has the state of that slot, either by applying it or by installing a snapshot. */
  #noteState(machine: Machine, through: Slot): void {
    const { replica } = machine;
    if (replica === undefined) throw new Violation('a replica reported a state before it had started');
    this.#appliedBy.set(machine.place, through);
    const { digest } = replica.applier;
    this.chosen.noteDigest(machine.place, through, digest);
    this.#trace.number(through);
    this.#trace.text(digest);
    if (through % CONTENTS_EVERY_SLOTS === 0) this.#noteContents(machine);
  }

  /** Compares the data of each running replica with that of the others at the same slot. */
  checkContents(): void {
    for (const machine of this.machines) this.#noteContents(machine);
  }

  #noteContents({ place, replica }: Machine): void {
    const snapshot =
      replica?.backups.mustWait === false ? replica.backups.openBackup(() => undefined) : undefined;
    if (snapshot === undefined) return;
    const digest = contentDigestOf(snapshot);
    snapshot.close();
    this.chosen.noteContents(place, snapshot.slot, digest);
  }

  // --- What the nemesis may do ------------------------------------------------------------------

  isUp(place: number): boolean {
    return this.#machine(place).isUp;
  }

  crash(place: number, kind: CrashKind): void {
    this.#losses.giveUpOlderDisks();
    // The machine may just have been shut down.
    if (this.isUp(place)) this.#machine(place).crash(kind);
  }

  stop(place: number, patience: RequestTimeouts, ended: () => void): boolean {
    const machine = this.#machine(place);
    const { process, replica } = machine;
    if (process === undefined || replica === undefined) return false;
    return stopCleanly(process, replica, patience, () => {
      // Let the turn that replied to the replica's clients finish.
      this.#time.schedule(0, () => {
        if (machine.process !== process) return;
        this.crash(place, 'kill');
        ended();
      });
    });
  }

  crashAt(place: number, moment: Moment, crash: () => void): void {
    this.#machine(place).crashAt(moment, crash);
  }

  restart(place: number): void {
    const machine = this.#machine(place);
    if (this.placement.wipesBeforeStart(place)) {
      machine.disk.wipe();
      this.copies.wiped(place);
    } else this.copies.perhapsCopy(machine);
    machine.start();
  }

  pause(place: number): void {
    this.#machine(place).process?.pause();
  }

  resume(place: number): void {
    this.#machine(place).process?.resume();
  }

  slowDownNextSlot(durationMs: number, untilMs: number): void {
    this.#slowSlots.add(this.chosen.last + 1, durationMs, untilMs);
  }

  hang(place: number, durationMs: number): void {
    this.#machine(place).liveness?.block(durationMs, false);
  }

  mayWipe(place: number): boolean {
    return (
      this.isFormed && !this.changeIsOpen && !this.copies.hasQuarantinedMember && this.#losses.mayWipe(place)
    );
  }

  wipe(place: number): void {
    this.#losses.wipe(place);
    this.copies.wiped(place);
  }

  mayRollBack(place: number): boolean {
    return !this.copies.wasOld(this.placement.idAt(place)) && this.#losses.mayRollBack(place);
  }

  rollBack(place: number): void {
    this.#losses.rollBack(place);
  }

  #machine(place: number): Machine {
    const machine = this.machines[place];
    assert(machine !== undefined, `no machine at place ${place}`);
    return machine;
  }
}
