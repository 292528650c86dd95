/** Runs on a simulated disk. Appends and blocking reads take no time, but only a sync makes a run durable. */
import assert from 'node:assert/strict';
import type { RunFile, RunFiles } from '../../src/kv/heap/cold/run.ts';
import { lastRunSerial, runName } from '../../src/storage/cold/run-name.ts';
import type { Random } from '../random.ts';
import type { DiskMoment } from '../runtime/crash-points.ts';
import type { Process } from '../runtime/process.ts';
import type { Change } from './directory.ts';
import type { Disk } from './disk.ts';
import { Inode } from './inode.ts';

const REFUSAL_CHANCE = 0.02;
/** How long a background read takes. The rare long ones are overtaken by whole rounds. */
const READ_MS_CHOICES = [0, 0.1, 0.1, 1, 1, 1, 3, 20];

export class SimulatedRuns implements RunFiles {
  readonly #disk: Disk;
  readonly #process: Process;
  readonly #random: Random;
  #lastSerial: number;

  constructor(disk: Disk, process: Process, random: Random) {
    this.#disk = disk;
    this.#process = process;
    this.#random = random;
    this.#lastSerial = lastRunSerial(disk.directory.names.keys());
  }

  create(isScratch: boolean): RunFile {
    this.#lastSerial += 1;
    const inode = new Inode();
    if (!isScratch) this.#change({ kind: 'create', name: runName(this.#lastSerial), inode }, 'run created');
    return this.#file(this.#lastSerial, inode, isScratch);
  }

  open(serial: number): RunFile {
    return this.#file(serial, this.#disk.directory.names.get(runName(serial)) ?? new Inode());
  }

  /** Unlike a real one, a sealed run is not synced until a snapshot asks for that. */
  #file(serial: number, inode: Inode, isScratch = false): RunFile {
    const disk = this.#disk;
    let isRemoved = false;
    return {
      serial,
      isScratch,
      append: (bytes) => {
        if (bytes.length > disk.capacityBytes - disk.usedBytes || this.#random.chance(REFUSAL_CHANCE))
          return false;
        inode.write(inode.size, [bytes], Infinity);
        this.#note('run written');
        return true;
      },
      seal: () => undefined,
      sync: (done) => {
        if (inode.unsyncedBytes === 0) return done();
        this.#after('sync', () => {
          inode.sync();
          disk.trigger?.note('run synced');
          this.#process.run(done);
        });
      },
      read: (offset, target) => {
        assert(!isRemoved, 'runs-outlive-readers: a removed run is never read');
        target.set(inode.read(offset, target.length));
      },
      readLater: (offset, target, done) =>
        void this.#process.startTimer(this.#random.pick(READ_MS_CHOICES), () => {
          if (!isRemoved) target.set(inode.read(offset, target.length));
          done(!isRemoved);
        }),
      damaged: (problem) => assert.fail(`runs-precede-snapshots: ${runName(serial)} is damaged: ${problem}`),
      remove: () => {
        assert(!isRemoved, 'runs-outlive-readers: a run is removed once');
        isRemoved = true;
        if (!isScratch)
          this.#after('access', () => this.#change({ kind: 'unlink', name: runName(serial) }, 'run removed'));
      },
    };
  }

  #after(kind: 'access' | 'sync', effect: () => void): void {
    this.#disk.schedule(this.#disk.latencyMs(kind, 0), () => {
      if (!this.#process.ended) effect();
    });
  }

  #change(change: Change, moment: DiskMoment): void {
    if (this.#process.ended) return;
    const { directory } = this.#disk;
    directory.begin(change);
    assert(directory.finish(change) === undefined, 'runs-outlive-readers: each run has a file of its own');
    this.#note(moment);
  }

  /** A crash must not come in the middle of a command, so it follows the turn. */
  #note(moment: DiskMoment): void {
    const disk = this.#disk;
    if (disk.trigger !== undefined) this.#process.after(0, () => disk.trigger?.note(moment));
  }
}
