/** Limits the CPU time of a group of replicas, so that one machine can stand in for several. */
import { rmdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { type Cgroup, cgroupFigure, createCgroup } from '../../test/testing/own-cgroup.ts';

/** The period is much shorter than the election timeout. Four such quotas leave 0.8 of two cores free. */
const PERIOD_US = 20_000;
const QUOTA_US = 6_000;

export class CpuQuota {
  readonly #group: Cgroup;

  constructor(name: string) {
    this.#group = createCgroup('cpu', name);
  }

  add(pid: number): void {
    writeFileSync(this.#file('cgroup.procs'), String(pid));
  }

  enforce(isEnforced: boolean): void {
    if (this.#group.version === 2)
      return writeFileSync(this.#file('cpu.max'), `${isEnforced ? QUOTA_US : 'max'} ${PERIOD_US}`);
    writeFileSync(this.#file('cpu.cfs_period_us'), String(PERIOD_US));
    writeFileSync(this.#file('cpu.cfs_quota_us'), String(isEnforced ? QUOTA_US : -1));
  }

  /** The total length of the periods in which the group has used up its quota. */
  get throttledMs(): number {
    return (cgroupFigure(this.#file('cpu.stat'), 'nr_throttled') * PERIOD_US) / 1_000;
  }

  /** All processes in the group must have exited. */
  remove(): void {
    rmdirSync(this.#group.directory);
  }

  #file(name: string): string {
    return path.join(this.#group.directory, name);
  }
}
