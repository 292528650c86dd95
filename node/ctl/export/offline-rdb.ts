/** Encodes a backup or a moment of an archive as an RDB file. */
import { createReadStream } from 'node:fs';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { Corruption } from '../../lib/errors.ts';
import { qualifiedKey } from '../../src/kv/keyspace/qualified-key.ts';
import { itemsOfView } from '../../src/kv/rdb-items.ts';
import { type FileItem, FileSurvey, FileWriter } from '../../src/redis/rdb/encoder/file.ts';
import type { RdbTarget } from '../../src/redis/rdb/versions.ts';
import type { PastState } from '../archive/point-in-time.ts';
import { backupItems } from './backup-items.ts';

type Batches = AsyncIterable<Iterable<FileItem>> | Iterable<Iterable<FileItem>>;

/** The whole backup is verified before the first byte is yielded. Throws `CommandFailure`. */
export async function* rdbOfBackup(file: string, target: RdbTarget): AsyncGenerator<Buffer> {
  try {
    yield* encodeFile(() => backupItems(createReadStream(file)), target);
  } catch (cause) {
    if (!(cause instanceof Corruption)) throw cause;
    const message = `${file} is damaged or is not a backup: ${cause.message}`;
    throw new CommandFailure(EXIT.no, message, 'copy it again, or use another backup', { cause });
  }
}

export function rdbOfArchive(
  { state: { applier }, omissions: { omittedKeys } }: PastState,
  target: RdbTarget,
): AsyncGenerator<Buffer> {
  const isOmitted = (item: FileItem): boolean =>
    item !== undefined && 'key' in item && omittedKeys.has(qualifiedKey(item.database, item.key));
  return encodeFile(function* () {
    const view = applier.store.openView();
    yield itemsOfView(view, applier.state.replication?.data.timeMs ?? applier.stampMs).filter(
      (item) => !isOmitted(item),
    );
    view.close();
  }, target);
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
