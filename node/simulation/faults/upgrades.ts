/**
 * Upgrades a cluster of the previous release: each machine restarts with the current release at a random time. Most
 * owners also finish the upgrade, often too early. The others stay at the version of the previous release.
 */
import { VERSION, VERSION_SERVED_MIN } from '../../src/paxos/cluster-version.ts';
import type { CrashKind } from '../disk/disk.ts';
import type { Machine } from '../machine/machine.ts';
import type { Random } from '../random.ts';
import type { Time } from '../runtime/time.ts';

const UPGRADE_MS_MAX = 20_000;
/** How long an upgrade is postponed if the cluster has not formed yet. */
const PATIENCE_MS = 1_000;

const FINISHED_SHARE = 0.75;
const FINISH_RETRY_MS = 300;

interface Upgradable {
  isFinishRequested: boolean;
  readonly machines: readonly Machine[];
  readonly isFormed: boolean;
  crash(place: number, kind: CrashKind): void;
  restart(place: number): void;
}

export function planUpgrades(cluster: Upgradable, random: Random, time: Time): void {
  for (const machine of cluster.machines) {
    machine.supports = VERSION_SERVED_MIN;
    const upgrade = (): void => {
      if (!cluster.isFormed) {
        time.schedule(PATIENCE_MS, upgrade);
        return;
      }
      machine.supports = VERSION;
      cluster.crash(machine.place, 'kill');
      // The cluster has just been bootstrapped and has no checkers yet.
      time.schedule(PATIENCE_MS, () => {
        if (!machine.isUp) cluster.restart(machine.place);
      });
    };
    time.schedule(random.integer(PATIENCE_MS, UPGRADE_MS_MAX), upgrade);
  }
  if (!random.chance(FINISHED_SHARE)) return;
  const finish = (): void => {
    cluster.isFinishRequested = true;
    requestVersion(random.pick(cluster.machines), VERSION);
    if (!cluster.machines.every(({ replica }) => replica?.core.configurations.version === VERSION))
      time.schedule(FINISH_RETRY_MS, finish);
  };
  time.schedule(random.integer(PATIENCE_MS, UPGRADE_MS_MAX), finish);
}

/** A release that lacks the version also lacks the request. */
export function requestVersion({ process, replica, supports }: Machine, version: number): void {
  if (supports >= version) process?.run(() => replica?.admin.raiseVersion(version, () => undefined));
}
