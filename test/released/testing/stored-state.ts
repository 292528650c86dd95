/** Reads the snapshot and the log of a data directory separately, without starting a replica. */
import { readdirSync } from 'node:fs';
import { ReadOnlyFiles } from '../../../node/ctl/offline/read-only-files.ts';
import { ReplicaDirectory } from '../../../node/ctl/offline/replica-directory.ts';
import { ReplicaState } from '../../../node/ctl/offline/replica-state.ts';
import { BatchReader } from '../../../node/src/codec/command-batch.ts';
import type { QueuedCommand } from '../../../node/src/kv/wrappers/multi-exec.ts';
import type { Entry } from '../../../node/src/paxos/entry.ts';
import { snapshotName, snapshotSlot } from '../../../node/src/storage/snapshot/file-name.ts';

export function newestSnapshotIn(directory: string): string {
  return snapshotName(Math.max(...readdirSync(directory).map((name) => snapshotSlot(name) ?? 0)));
}

/** Returns the state in the newest snapshot. */
export async function snapshotStateOf(directory: string): Promise<ReplicaState> {
  const state = new ReplicaState();
  await state.takeSnapshot(new ReadOnlyFiles(directory), newestSnapshotIn(directory), directory);
  return state;
}

/** Returns the entries after the newest snapshot, which a replica replays when it starts. */
export async function logTailOf(name: string): Promise<Entry[]> {
  const directory = await ReplicaDirectory.open(name, new ReadOnlyFiles(name));
  const { covered, chosen, accepted } = directory;
  const entries: Entry[] = [];
  while (covered + entries.length < chosen)
    entries.push(...(await directory.read(covered + entries.length + 1, chosen)));
  await directory.close();
  return [...entries, ...accepted];
}

export function* commandsOf(entries: readonly Entry[]): Generator<QueuedCommand> {
  for (const { value } of entries) {
    if (value.kind !== 'commands') continue;
    const batch = new BatchReader(value.bytes);
    while (batch.nextBundle()) while (batch.nextCommand()) yield { code: batch.code, args: batch.args };
  }
}
