/**
 * The end of a run. A replica crashes, its log loses an end that has been on disk for a while, and the
 * replica must refuse to start (invariant LostTailIsRefused). Every other restart of the run checks that it
 * never refuses an undamaged log.
 */
import assert from 'node:assert/strict';
import { LogCorruption } from '../src/storage/failures.ts';
import { segmentNumber } from '../src/storage/segments/segment.ts';
import type { Cluster } from './cluster/cluster.ts';
import type { Disk } from './disk/disk.ts';
import type { Random } from './random.ts';
import { within } from './run-context.ts';
import type { Time } from './runtime/time.ts';

const TAIL_LOSSES = ['truncated', 'emptied', 'zeroed', 'deleted'] as const;

/** The manual states a window of about one second. The rest allows for a slow disk and a slow clock. */
const WINDOW_MS = 2_000;
const START_MS_MAX = 60_000;

/** Returns false if the replica has trimmed that part of its log in the meantime. */
export function checkLostTail({ cluster, time }: { cluster: Cluster; time: Time }, random: Random): boolean {
  const machine = random.pick(cluster.members.filter(({ replica }) => replica !== undefined));
  const { disk } = machine;
  disk.calm();
  time.runUntil(time.now + disk.busyMs);
  const { name, offset } = lastWritten(disk);
  time.runUntil(time.now + WINDOW_MS);
  if (!machine.isUp || !disk.directory.names.has(name)) return false;
  cluster.crash(machine.place, random.pick(['kill', 'power']));
  const loss = random.pick(TAIL_LOSSES);
  const { names } = disk.directory;
  const later = [...names.keys()].filter((other) => isSegment(other) && other > name);
  if (loss === 'deleted') for (const other of [name, ...later]) disk.directory.lose(other);
  else {
    names
      .get(name)
      ?.loseEnd(loss === 'emptied' ? 0 : random.integer(0, offset), loss === 'zeroed' ? 'zeros' : 'nothing');
    for (const other of later) names.get(other)?.loseEnd(0, 'zeros');
  }
  machine.start();
  try {
    within(time, START_MS_MAX, 20, () =>
      machine.replica === undefined ? 'Liveness: a start never ends' : undefined,
    );
  } catch (error) {
    if (error instanceof LogCorruption) return true;
    throw error;
  }
  assert.fail(`LostTailIsRefused: replica ${machine.place} has started although ${name} was ${loss}`);
}

function isSegment(name: string): boolean {
  return segmentNumber(name) !== undefined;
}

/** Returns the position of the last byte of the log that is not zero. */
function lastWritten({ directory }: Disk): { name: string; offset: number } {
  for (const name of [...directory.names.keys()].filter(isSegment).toSorted().toReversed()) {
    const offset = directory.names.get(name)?.read(0, Infinity).findLastIndex(Boolean) ?? -1;
    if (offset >= 0) return { name, offset };
  }
  return assert.fail('a running replica has a log');
}
