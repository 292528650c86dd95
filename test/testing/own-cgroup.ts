/** Creates cgroups of version 1 or 2 below the group of this process. No existing group is changed. */
import { existsSync, mkdirSync, readFileSync, rmdirSync } from 'node:fs';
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
  const { directory: parent, version } = ownGroup(controller);
  const directory = path.join(parent, name);
  try {
    mkdirSync(directory);
  } catch (cause) {
    throw new CgroupUnavailable(`cannot create a cgroup: ${(cause as Error).message}`, { cause });
  }
  if (version === 1 || existsSync(path.join(directory, `${controller}.max`))) return { directory, version };
  rmdirSync(directory);
  throw new CgroupUnavailable(`the ${controller} controller is not enabled for the groups below ${parent}`);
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
