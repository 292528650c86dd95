/**
 * Creates cgroups of version 1 or 2 as close to the group of this process as possible. No existing group is
 * changed.
 */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

const ROOT = '/sys/fs/cgroup';

type Controller = 'memory' | 'cpu';

export interface Cgroup {
  readonly directory: string;
  readonly version: 1 | 2;
}

export class CgroupUnavailable extends Error {}

/** @throws {CgroupUnavailable} */
export function createCgroup(controller: Controller, name: string): Cgroup {
  const { directory: own, version } = ownGroup(controller);
  const parent = version === 1 ? own : nearestDelegating(controller, own, ROOT);
  const directory = path.join(parent, name);
  try {
    mkdirSync(directory);
  } catch (cause) {
    throw new CgroupUnavailable(`cannot create a cgroup: ${(cause as Error).message}`, { cause });
  }
  return { directory, version };
}

/**
 * In version 2, only the root may both contain processes and enable the memory controller for its children.
 * A new group therefore belongs below the nearest ancestor that enables the controller.
 *
 * @throws {CgroupUnavailable}
 */
export function nearestDelegating(controller: Controller, own: string, root: string): string {
  for (let group = path.resolve(own); group.startsWith(root); group = path.dirname(group)) {
    const file = path.join(group, 'cgroup.subtree_control');
    if (existsSync(file) && readFileSync(file, 'utf8').split(/\s/).includes(controller)) return group;
  }
  throw new CgroupUnavailable(`neither ${own} nor a group above it enables the ${controller} controller`);
}

/** Reads one line of a file such as `memory.stat`. */
export function cgroupFigure(file: string, name: string): number {
  return Number(new RegExp(`^${name} (\\d+)$`, 'm').exec(readFileSync(file, 'utf8'))?.[1] ?? 0);
}

function ownGroup(controller: Controller): Cgroup {
  const groups = existsSync('/proc/self/cgroup') ? readFileSync('/proc/self/cgroup', 'utf8') : '';
  const first = new RegExp(`^\\d+:[\\w,]*\\b${controller}\\b[\\w,]*:(.*)$`, 'm').exec(groups)?.[1];
  if (first !== undefined) return { directory: path.join(ROOT, controller, first), version: 1 };
  const second = /^0::(.*)$/m.exec(groups)?.[1];
  if (second !== undefined && existsSync(path.join(ROOT, 'cgroup.controllers')))
    return { directory: path.join(ROOT, second), version: 2 };
  throw new CgroupUnavailable(`this system has no ${controller} cgroups`);
}
