/** An open file on a simulated disk. Its operations complete in order, each after a random latency. */
import assert from 'node:assert/strict';
import { bytesOf } from '../../src/codec/bytes.ts';
import type { Done, File } from '../../src/storage/files/files.ts';
import type { Inode } from './inode.ts';
import type { DiskMoment, Trigger } from '../runtime/crash-points.ts';

/** What a file needs from the disk that stores it. */
interface FileDisk {
  readonly trigger: Trigger | undefined;
  readonly snapshotSlowness: number;
  write(inode: Inode, offset: number, chunks: readonly Uint8Array[]): Error | undefined;
  sync(inode: Inode): Error | undefined;
}

/** What a file needs from the mount through which a process opened it. */
interface FileMount {
  readonly ended: boolean;
  perform(kind: Operation['kind'], bytes: number, effect: () => void, factor: number): void;
  complete(call: () => void): void;
  closed(file: SimulatedFile): void;
}

interface Operation {
  readonly kind: 'access' | 'sync';
  readonly bytes: number;
  readonly moment?: DiskMoment;
  readonly write?: { readonly offset: number; readonly chunks: readonly Uint8Array[] };
  /** Performs the operation, and returns the function that reports its completion. */
  readonly effect: () => () => void;
}

/** A real file may overwrite this many following bytes with zeros. */
const PADDING_BYTES_MAX = 4096;

/** A queue of operations, of which the first is in progress. */
export class SimulatedFile implements File {
  readonly name: string;
  readonly inode: Inode;
  readonly #disk: FileDisk;
  readonly #mount: FileMount;
  readonly #queue: Operation[] = [];

  constructor(disk: FileDisk, mount: FileMount, name: string, inode: Inode) {
    this.#disk = disk;
    this.#mount = mount;
    this.name = name;
    this.inode = inode;
  }

  get writeUnderWay(): Operation['write'] {
    return this.#queue[0]?.write;
  }

  size(done: Done<number>): void {
    this.#look(0, () => this.inode.size, done);
  }

  read(offset: number, length: number, done: Done<Uint8Array>): void {
    this.#look(length, () => this.inode.read(offset, length), done);
  }

  readInto(offset: number, target: Uint8Array, done: Done<number>): void {
    const fill = (): number => {
      const bytes = this.inode.read(offset, target.length);
      target.set(bytes);
      return bytes.length;
    };
    this.#look(target.length, fill, done);
  }

  write(offset: number, chunks: readonly Uint8Array[], done: Done): void {
    const effect = () => {
      const error = this.#disk.write(this.inode, offset, chunks);
      return () => done(error);
    };
    const write = { offset, chunks };
    this.#ask({ kind: 'access', bytes: bytesOf(chunks), effect, moment: 'written', write });
  }

  append(offset: number, chunks: readonly Uint8Array[], done: Done): void {
    const isEnd = this.inode.holdsZeros(offset + bytesOf(chunks), PADDING_BYTES_MAX);
    assert(isEnd, `${this.name} holds data after the bytes appended at ${offset}`);
    this.write(offset, chunks, done);
  }

  sync(done: Done): void {
    const effect = () => {
      const error = this.#disk.sync(this.inode);
      return () => done(error);
    };
    this.#ask({ kind: 'sync', bytes: 0, effect, moment: 'synced' });
  }

  close(done: Done): void {
    const effect = () => {
      this.#mount.closed(this);
      return () => done(undefined);
    };
    this.#ask({ kind: 'access', bytes: 0, effect });
  }

  #look<T>(bytes: number, look: () => T, done: Done<T>): void {
    const effect = () => {
      const value = look();
      return () => done(undefined, value);
    };
    this.#ask({ kind: 'access', bytes, effect });
  }

  #ask(operation: Operation): void {
    if (this.#mount.ended) return;
    this.#queue.push(operation);
    if (this.#queue.length === 1) this.#begin();
  }

  #begin(): void {
    const operation = this.#queue[0];
    if (operation === undefined) return;
    const effect = (): void => {
      const completed = operation.effect();
      this.#queue.shift();
      if (operation.moment !== undefined) this.#disk.trigger?.note(operation.moment);
      this.#begin();
      this.#mount.complete(completed);
    };
    const isSlow = operation.kind === 'sync' && this.name.startsWith('snapshot');
    this.#mount.perform(operation.kind, operation.bytes, effect, isSlow ? this.#disk.snapshotSlowness : 1);
  }
}
