/** Takes one backup at a time, and reads it only after a delay, during which its source changes. */
import type { OpenBackup } from '../../src/storage/snapshot/backup.ts';
import type { Machine } from '../machine/machine.ts';
import type { Time } from '../runtime/time.ts';
import type { Random } from '../random.ts';

export class SlowBackups {
  readonly #random: Random;
  readonly #time: Time;
  readonly #delayMeanMs: number;
  #isBusy = false;

  constructor(random: Random, time: Time, delayMeanMs: number) {
    this.#random = random;
    this.#time = time;
    this.#delayMeanMs = delayMeanMs;
  }

  get isBusy(): boolean {
    return this.#isBusy;
  }

  /**
   * `read` also gets the role that the source had when the backup began. It is not called if the backup
   * cannot begin now, or if the replica aborts it or crashes.
   */
  take(machine: Machine, read: (backup: OpenBackup, role: string | undefined) => void): void {
    const { replica } = machine;
    if (this.#isBusy || replica?.backups.mustWait !== false) return;
    const role = replica.replication.status()?.role;
    let isAborted = false;
    const backup = replica.backups.openBackup(() => (isAborted = true));
    if (backup === undefined) return;
    this.#isBusy = true;
    this.#time.schedule(this.#random.exponential(this.#delayMeanMs), () => {
      this.#isBusy = false;
      if (!isAborted && machine.replica === replica) read(backup, role);
    });
  }
}
