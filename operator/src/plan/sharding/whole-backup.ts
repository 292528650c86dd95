/** `status.backup` of a sharded cluster, which can be restored only as far as all its shards can. */
import type { BackupStatus } from '../../resource/status/backup.ts';
import { statusMessage } from '../../resource/status/message.ts';
import type { ShardStatus } from '../../resource/status/shards.ts';

export type ShardBackup = BackupStatus & Pick<ShardStatus, 'name' | 'splitAt'>;

const WORST_FIRST = ['Failed', 'Running', 'Pending'] as const;

/** `own` is the status of shard 0, which is also in `all`. Times have one format, and so sort as text. */
export function wholeBackup(
  own: BackupStatus,
  all: readonly ShardBackup[],
  before: BackupStatus = {},
): BackupStatus {
  const { destination, nextBackupAt } = own;
  const running = all.find((each) => each.running !== undefined)?.running;
  const request = requestOf(own, all, before);
  return {
    ...(destination !== undefined && { destination }),
    ...(nextBackupAt !== undefined && { nextBackupAt }),
    ...backupsOf(own, all),
    ...periodOf(all),
    ...(running && { running }),
    ...(request && { request }),
  };
}

function backupsOf({ lastBackup }: BackupStatus, all: readonly ShardBackup[]): BackupStatus {
  const newest = all.flatMap((each) => each.lastBackup ?? []);
  if (lastBackup === undefined || newest.length < all.length) return {};
  const [time = lastBackup.time] = newest.map((each) => each.time).toSorted();
  return {
    backups: Math.min(...all.map(({ backups = 0 }) => backups)),
    lastBackup: { name: lastBackup.name, time, bytes: newest.reduce((sum, { bytes }) => sum + bytes, 0) },
  };
}

function periodOf(all: readonly ShardBackup[]): BackupStatus {
  const [until = ''] = all.map(({ restorableUntil = '' }) => restorableUntil).toSorted();
  // Before its split, the keys of a shard are in the archive of its source.
  const starts = all.map(({ restorableFrom = '', splitAt = '' }) =>
    restorableFrom > splitAt ? restorableFrom : '',
  );
  const from = starts.toSorted().at(-1) ?? '';
  if (until === '' || from > until) return {};
  return {
    restorableFrom: from,
    restorableUntil: until,
    gaps: all.reduce((sum, { gaps = 0 }) => sum + gaps, 0),
  };
}

function requestOf(
  { request }: BackupStatus,
  all: readonly ShardBackup[],
  before: BackupStatus,
): BackupStatus['request'] {
  if (request?.phase !== 'Completed') return request;
  const { id } = request;
  // A shard that is created later does not reopen the request.
  if (before.request?.id === id && before.request.phase === 'Completed') return request;
  const open = all.map(({ name, request: its }) => ({
    name,
    ...(its?.id === id ? its : { phase: 'Pending' as const, message: undefined }),
  }));
  const [worst] = WORST_FIRST.flatMap((phase) => open.filter((each) => each.phase === phase));
  if (worst === undefined) return request;
  const { name, phase, message = 'its backup is not complete yet' } = worst;
  return { id, phase, message: statusMessage(`${name}: ${message}`) };
}
