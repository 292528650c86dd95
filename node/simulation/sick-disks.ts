/**
 * The last phase of a run. The nemesis ends all of its faults before it expects progress, so it cannot find a
 * cluster that stops for as long as one disk is sick. Here the disks stay sick while the cluster must serve
 * (invariant SickMinorityIsTolerated). Each run gets one case, which keeps it short.
 */
import assert from 'node:assert/strict';
import { commandByName } from '../src/kv/execution/registry.ts';
import type { AdminAnswer } from '../src/replica/admin-api.ts';
import type { AssembledReplica } from '../src/replica/assemble.ts';
import type { Outcome } from '../src/replica/replica-api.ts';
import { Violation } from './violation.ts';
import type { Cluster } from './cluster/cluster.ts';
import type { Machine } from './machine/machine.ts';
import type { Time } from './runtime/time.ts';
import type { Network } from './network/network.ts';
import type { Random } from './random.ts';

const SICK_DISK_CASES = [
  'hungFollower',
  'hungLeader',
  'fullLeader',
  'slowLeader',
  'slowSurvivor',
  'allSlow',
] as const;

const STEP_MS = 50;
/** The time in which a sick disk must be noticed, which includes the wait for a probe in an idle cluster. */
const NOTICED_MS_MAX = 15_000;
/** This allows for several attempts, and for the many syncs that the tiny segments of a simulation need. */
const SLOW_RECOVERY_MS_MAX = 60_000;
/**
 * A leader that was slow earlier in the run waits for a minute or two before it transfers leadership again.
 */
const REPLACED_MS_MAX = 150_000;

interface World {
  readonly cluster: Cluster;
  readonly network: Network;
  readonly time: Time;
}

/** Does nothing unless the cluster can tolerate a fault. */
export function checkSickDisks(world: World, random: Random): void {
  const { cluster } = world;
  const { members = [] } = cluster.chosen.configurations.newest ?? {};
  const { length } = votersOf(cluster);
  if (length < 3 || length < members.filter(({ voter }) => voter).length) return;
  new SickDisks(world, random)[random.pick(SICK_DISK_CASES)]();
}

class SickDisks {
  readonly #world: World;
  readonly #random: Random;
  readonly #leader: Machine;
  /** The other voters, in random order. */
  readonly #followers: readonly Machine[];
  /** The size of the largest minority. */
  readonly #tolerated: number;
  /** A follower that is never in the sick minority, through which the writes are sent. */
  readonly #witness: Machine;

  constructor(world: World, random: Random) {
    this.#world = world;
    this.#random = random;
    this.#leader = world.cluster.leader ?? assert.fail('Liveness: no leader');
    this.#followers = random.shuffle(votersOf(world.cluster).filter((voter) => voter !== this.#leader));
    this.#tolerated = Math.floor(this.#followers.length / 2);
    this.#witness = this.#followers.at(-1) ?? assert.fail('there is no follower');
  }

  hungFollower(): void {
    const sick = this.#followers.slice(0, this.#tolerated);
    const leader = replicaOf(this.#leader);
    for (const { disk } of sick) disk.hang();
    const isIdle = this.#random.chance(0.5);
    // With an even number of voters, a removal would leave a healthy quorum.
    if (!isIdle && this.#followers.length % 2 === 0) this.#requireRefusedRemoval();
    if (!isIdle) this.#awaitWrite(NOTICED_MS_MAX);
    for (const machine of sick) {
      const { clients, core } = replicaOf(machine);
      this.#await('a replica with a hung disk is ready', NOTICED_MS_MAX, () => !clients.status().ready);
      const member = leader.clients.status().members.find(({ id }) => id === machine.id);
      check(member?.caughtUp === false, 'a member with a hung disk counts as caught up');
      if (isIdle) continue;
      check(member?.lagSlots !== 0, 'a member with a hung disk has no lag');
      check(core.durableThrough < leader.core.chosen, 'a slot counts as durable on a hung disk');
    }
    this.#awaitWrite(NOTICED_MS_MAX);
  }

  hungLeader(): void {
    this.#replaceSickLeader('hung', ({ disk }) => disk.hang());
  }

  slowLeader(): void {
    this.#replaceSickLeader('slow', ({ disk }) => {
      disk.syncDelayMs = this.#random.between(1_000, 1_800);
    });
  }

  fullLeader(): void {
    const overwrites = this.#random.pick([undefined, undefined, 'write', 'sync'] as const);
    this.#replaceSickLeader('full', ({ disk, log }) => {
      disk.capacityBytes = 0;
      disk.overwritesTakeSpace = overwrites;
      const key = 'k'.repeat(this.#world.cluster.options.segmentBytes / 8);
      this.#await('a log does not notice its full disk', SLOW_RECOVERY_MS_MAX, () => {
        this.#write(key);
        return log?.full === true;
      });
    });
    check(!replicaOf(this.#witness).clients.status().data.diskFull, 'a full minority stops writes');
  }

  /** The leader and other voters are lost, so that every quorum needs the slow disk. */
  slowSurvivor(): void {
    const [slow = this.#witness, ...others] = this.#followers;
    slow.disk.syncDelayMs = this.#random.between(1_300, 2_500);
    for (const machine of [this.#leader, ...others.slice(0, this.#tolerated - 1)]) this.#isolate(machine);
    this.#awaitWrite(SLOW_RECOVERY_MS_MAX);
  }

  allSlow(): void {
    const delayMs = this.#random.between(700, 2_000);
    for (const { disk } of this.#world.cluster.machines) disk.syncDelayMs = delayMs;
    this.#awaitWrite(SLOW_RECOVERY_MS_MAX);
    this.#isolate(this.#leader);
    this.#awaitWrite(SLOW_RECOVERY_MS_MAX);
  }

  #replaceSickLeader(fault: string, inject: (machine: Machine) => void): void {
    const { cluster } = this.#world;
    const sick = [...this.#followers.slice(0, this.#tolerated - 1), this.#leader];
    for (const machine of sick) inject(machine);
    const isIdle = this.#random.chance(0.5);
    this.#await(`a leader with a ${fault} disk is not replaced`, REPLACED_MS_MAX, () => {
      if (!isIdle && this.#random.chance(0.2)) this.#write();
      return cluster.leader !== undefined && !sick.includes(cluster.leader);
    });
    this.#awaitWrite(NOTICED_MS_MAX);
    this.#awaitWrite(NOTICED_MS_MAX);
    check(
      sick.every((machine) => machine !== cluster.leader),
      `leadership returns to a ${fault} disk`,
    );
  }

  #requireRefusedRemoval(): void {
    const answers: AdminAnswer[] = [];
    replicaOf(this.#leader).admin.remove(this.#witness.id ?? 0, (answer) => answers.push(answer));
    this.#await('a removal gets no answer', NOTICED_MS_MAX, () => answers.length > 0);
    const [answer] = answers;
    // The owner may be finishing an upgrade at this moment.
    if (answer?.kind === 'refused' && answer.code === 'change-under-way') {
      const isOver = (): boolean => replicaOf(this.#leader).core.leadership?.changeUnderWay === false;
      this.#await('a change of the configuration does not end', NOTICED_MS_MAX, isOver);
      return this.#requireRefusedRemoval();
    }
    const isRefused = answer?.kind === 'refused' && answer.code === 'quorum-at-risk';
    check(isRefused, 'a healthy voter may be removed, although a hung disk is then needed');
  }

  #isolate({ place }: Machine): void {
    const { cluster, network } = this.#world;
    for (const other of cluster.machines) {
      if (other.place === place) continue;
      network.cut(place, other.place);
      network.cut(other.place, place);
      network.reset(place, other.place, 'soon');
    }
  }

  /** Deletes a key that does not exist, which no quota refuses. Returns whether that succeeded. */
  #write(key = 'absent'): boolean {
    const outcomes: Outcome[] = [];
    const { code } = commandByName('DEL') ?? assert.fail('no such command');
    const sink = { settle: (_token: number, outcome: Outcome) => void outcomes.push(outcome) };
    replicaOf(this.#witness).clients.write(code, [key], sink, 0);
    this.#await('a write gets no reply', SLOW_RECOVERY_MS_MAX, () => outcomes.length > 0);
    return outcomes[0] === 0;
  }

  #awaitWrite(limitMs: number): void {
    this.#await('no write succeeds', limitMs, () => this.#write());
  }

  #await(failure: string, limitMs: number, isDone: () => boolean): void {
    const { time } = this.#world;
    const untilMs = time.now + limitMs;
    while (!isDone()) {
      check(time.now < untilMs, failure);
      time.runUntil(time.now + STEP_MS);
    }
  }
}

function votersOf(cluster: Cluster): Machine[] {
  const members = cluster.chosen.configurations.newest?.members ?? [];
  return cluster.members.filter((machine) => members.some(({ id, voter }) => voter && id === machine.id));
}

function replicaOf({ replica, place }: Machine): AssembledReplica {
  return replica ?? assert.fail(`Liveness: replica ${place} is not running`);
}

function check(condition: boolean, failure: string): void {
  if (!condition) throw new Violation(`SickMinorityIsTolerated: ${failure}`);
}
