/** Encodes a backup or a moment of an archive as an RDB file. */
import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { Corruption } from '../../lib/errors.ts';
import { qualifiedKey } from '../../src/kv/keyspace/qualified-key.ts';
import { itemsOfView } from '../../src/kv/rdb-items.ts';
import { type FileItem, FileSurvey, FileWriter } from '../../lib/redis/rdb/encoder/file.ts';
import type { RdbTarget } from '../../lib/redis/rdb/versions.ts';
import type { PastState } from '../archive/point-in-time.ts';
import { readBackupHeader } from '../backup/backup-stream.ts';
import { backupItems } from './backup-items.ts';
import { type Batches, ownedItems, type Part } from './shard-parts.ts';
import type { IndexCollector } from './index-collector.ts';

/** The keys of one read form a batch, for which `restore-keys` needs a few round trips. */
const READ_BYTES = 1024 * 1024;

/**
 * `files` has the backup of each shard, in ascending order, or a single backup. All of them are verified
 * before the first byte is yielded. Throws `CommandFailure`.
 */
export function rdbOfBackups(
  files: readonly string[],
  target: RdbTarget,
  indexes: IndexCollector,
): AsyncGenerator<Buffer> {
  const parts = files
    .toReversed()
    .map((file) => async () => ({ state: await stateOfBackup(file), batches: itemsOfBackup(file, indexes) }));
  return encodeFile(() => ownedItems(parts), target);
}

/** Each function loads one shard, and is called twice. The shards are in ascending order. */
export function rdbOfArchives(
  shards: readonly (() => Promise<PastState>)[],
  target: RdbTarget,
  indexes: IndexCollector,
): AsyncGenerator<Buffer> {
  const parts = shards.toReversed().map((load) => async () => {
    const past = await load();
    for (const { keyspace } of past.state.applier.store.databases.all)
      indexes.add(keyspace.database, keyspace);
    return { state: past.state.applier.replication, batches: itemsOfState(past) };
  });
  return encodeFile(() => ownedItems(parts), target);
}

/** Reads only the beginning of the file. Throws `CommandFailure`. */
export async function stateOfBackup(file: string): Promise<Part['state']> {
  try {
    return (await readBackupHeader(createReadStream(file))).applier.replication;
  } catch (error) {
    throw explained(file, error);
  }
}

export async function* itemsOfBackup(
  file: string,
  indexes: IndexCollector,
): AsyncGenerator<Iterable<FileItem>> {
  try {
    yield* backupItems(partsOf(file), indexes);
  } catch (error) {
    throw explained(file, error);
  }
}

/** Each part overwrites the previous one, because the garbage of a buffer for each would take much memory. */
async function* partsOf(file: string): AsyncGenerator<Buffer> {
  await using handle = await open(file);
  const buffer = Buffer.allocUnsafe(READ_BYTES);
  for (;;) {
    const { bytesRead } = await handle.read(buffer);
    if (bytesRead === 0) return;
    yield buffer.subarray(0, bytesRead);
  }
}

function explained(file: string, cause: unknown): unknown {
  if (!(cause instanceof Corruption)) return cause;
  const message = `${file} is damaged or is not a backup: ${cause.message}`;
  return new CommandFailure(EXIT.no, message, 'copy it again, or use another backup', { cause });
}

export function* itemsOfState({
  state: { applier },
  omissions: { omittedKeys },
}: PastState): Generator<Iterable<FileItem>> {
  const isOmitted = (item: FileItem): boolean =>
    item !== undefined && 'key' in item && omittedKeys.has(qualifiedKey(item.database, item.key));
  const view = applier.store.openView();
  yield itemsOfView(view, applier.state.replication?.data.timeMs ?? applier.stampMs).filter(
    (item) => !isOmitted(item),
  );
  view.close();
}

/** Yields empty buffers during the survey, so that the caller can stop. */
async function* encodeFile(read: () => Batches, target: RdbTarget): AsyncGenerator<Buffer> {
  const survey = new FileSurvey(target);
  for await (const items of read()) yield* survey.add(items).map(bytesOf);
  const writer = new FileWriter(survey);
  yield bytesOf(writer.begin());
  for await (const items of read()) yield* writer.add(items).map(bytesOf);
  yield bytesOf(writer.end());
}

function bytesOf(text: string): Buffer {
  return Buffer.from(text, 'latin1');
}
