/** Finds the memory cgroup of this process, and the groups above it. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

export interface MemoryCgroup {
  readonly version: 1 | 2;
  /** The nearest group comes first. A container sees its own group at the root, and none above it. */
  readonly directories: readonly string[];
}

/** Returns undefined on a system without cgroups. `root` is the root of the file system. */
export function memoryCgroup(root = '/'): MemoryCgroup | undefined {
  const ownGroups = path.join(root, 'proc/self/cgroup');
  if (!existsSync(ownGroups)) return undefined;
  const groups = readFileSync(ownGroups, 'utf8');
  const first = /^\d+:(?:\w+,)*memory(?:,\w+)*:(.*)$/m.exec(groups)?.[1];
  const names = (first ?? /^0::(.*)$/m.exec(groups)?.[1])?.split('/').filter((name) => name !== '');
  // A process that was moved out of its cgroup namespace cannot see its group.
  if (names === undefined || names.includes('..')) return undefined;
  const mount = path.join(root, 'sys/fs/cgroup', first === undefined ? '' : 'memory');
  const version = first === undefined ? 2 : 1;
  if (!existsSync(path.join(mount, ...names))) return { version, directories: [mount] };
  const below = names.map((_, index) => path.join(mount, ...names.slice(0, index + 1)));
  return { version, directories: [...below.toReversed(), mount] };
}

/** Returns an empty text if the group lacks the file, is hidden from this process, or has been removed. */
export function readCgroupFile(directory: string, name: string): string {
  try {
    return readFileSync(path.join(directory, name), 'latin1');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EACCES' || code === 'ENOENT' || code === 'ENODEV') return '';
    throw error;
  }
}
