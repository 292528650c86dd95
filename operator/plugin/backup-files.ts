/** Finds and verifies the files of `restore --file`: one backup, or one for each shard. */
import { createReadStream, statSync } from 'node:fs';
import { refused } from '../../node/lib/cli/failure.ts';
import type { Output } from '../../node/lib/cli/output.ts';
import { counted } from '../../node/lib/counted.ts';
import { InvalidInput } from '../../node/lib/errors.ts';
import { reachableCounts } from '../../node/lib/sharding/layout.ts';
import { checkBackup } from './backup-check.ts';

export interface BackupFiles {
  /** The first is shard 0, and each of the others is known to one before it. */
  readonly files: readonly { readonly path: string; readonly shard?: number }[];
  /** The possible values of `spec.shards`, lowest first. It is empty if the data is not sharded. */
  readonly counts: readonly number[];
}

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** Throws `InvalidInput` and `CommandFailure`. */
export async function backupFiles(file: string, output: Output): Promise<BackupFiles> {
  if (!isFile(file)) return await shardFiles(file, output);
  if (((await stateIn(file, output))?.ownership ?? null) !== null)
    throw refused(
      `${file} is the backup of one shard, and all shards are restored together`,
      'name their files F.shard-0, F.shard-1 and so on, and give --file F',
    );
  return { files: [{ path: file }], counts: [] };
}

/** The target of an unfinished split is left out, because the file of its source has all its keys. */
async function shardFiles(file: string, output: Output): Promise<BackupFiles> {
  // Imported lazily, so that other commands start faster.
  const { shardFile } = await import('../../node/ctl/backup/shard-backups.ts');
  if (!isFile(shardFile(file, 0))) throw new InvalidInput('--file', file, 'must be an existing file');
  const starts = new Map([[0, { shard: 0, firstSlot: 0 }]]);
  let lineage: string | undefined;
  for (const shard of starts.keys()) {
    const path = shardFile(file, shard);
    if (!isFile(path)) throw refused(`${path} is missing, and all shards are restored together`);
    const state = await stateIn(path, output);
    lineage ??= state?.lineage;
    if ((state?.target ?? state?.ownership)?.shard !== shard || state?.lineage !== lineage)
      throw refused(
        `${path} is not a backup of shard ${shard} of this cluster`,
        'use the files of one backup',
      );
    for (const known of state?.ownership?.shards ?? []) starts.set(known.shard, known);
  }
  return {
    files: Array.from(starts.keys(), (shard) => ({ path: shardFile(file, shard), shard })),
    counts: reachableCounts([...starts.values()]),
  };
}

async function stateIn(path: string, output: Output) {
  const { header } = await checkBackup(path, createReadStream(path), output);
  output.note(`${path}: ${counted(header.store.keys, 'key')} at revision ${header.store.revision}`);
  return header.applier.replication;
}
