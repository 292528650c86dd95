/** A file system of a fixed size, as in a pod. It lies in a sparse file, and mounting it needs root. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, statfsSync, truncateSync, writeFileSync } from 'node:fs';

export class Volume {
  readonly directory: string;

  constructor(directory: string, bytes: number) {
    this.directory = directory;
    const image = `${directory}.image`;
    writeFileSync(image, '');
    truncateSync(image, bytes);
    execFileSync('mkfs.ext4', ['-q', '-m', '0', image]);
    mkdirSync(directory);
    // Without direct I/O, the pages of the image would be cached a second time.
    const device = execFileSync('losetup', ['--find', '--show', '--direct-io=on', image], {
      encoding: 'utf8',
    }).trim();
    try {
      execFileSync('mount', [device, directory]);
    } finally {
      // The device stays until it is unmounted.
      execFileSync('losetup', ['--detach', device]);
    }
  }

  get usedBytes(): number {
    const { blocks, bfree, bsize } = statfsSync(this.directory);
    return (blocks - bfree) * bsize;
  }

  unmount(): void {
    execFileSync('umount', ['--lazy', this.directory]);
  }
}
