/** Combines the status of the replica with measurements of its machine, for the admin port and the log. */
import type { Capacity, WritesRefused } from '../../../lib/admin-api/capacity.ts';
import { memberName } from '../../../lib/admin-api/member-name.ts';
import { bytesText } from '../../../lib/cli/output.ts';
import { type ReplicaId, replicaText } from '../../paxos/ballot.ts';
import type { DataStatus, FullDatabase, ReplicaStatus } from '../../replica/replica-api.ts';
import type { SnapshotHistory } from '../../storage/snapshot/taker.ts';

export interface MachineUsage {
  readonly memoryBytes: number;
  readonly memoryLimitBytes: number;
  readonly diskUsedBytes: number;
  readonly diskTotalBytes: number;
}

type Status = Pick<ReplicaStatus, 'id' | 'members' | 'data' | 'refusal'> & {
  readonly details: () => { readonly snapshots: Pick<SnapshotHistory, 'peakDataBytes'> };
};

/** A message names at most this many databases, so that it fits into a condition or a line of the log. */
const NAMED_DATABASES_MAX = 3;
const REFUSED = 'Writes that add data are refused';

export function capacityReport(status: Status, machine: MachineUsage): Capacity {
  const { bytes: dataBytes, safeQuotaBytes, configuredQuotaBytes, isBudgetEnforced } = status.data;
  const { peakDataBytes } = status.details().snapshots;
  const usage = {
    dataBytes,
    ...(peakDataBytes === undefined ? {} : { peakDataBytes }),
    neededBytes: status.data.neededBytes,
    coldBytes: status.data.cold.liveBytes,
    residentBytes: status.data.residentBytes,
    coldWaitedMs: Math.round(status.data.cold.waitedMs),
    safeQuotaBytes,
    volumeQuotaBytes: status.data.volumeQuotaBytes,
    configuredQuotaBytes,
    budgetEnforced: isBudgetEnforced,
    ...machine,
  };
  const writesRefused = describeRefusal(status, machine);
  const { importedDatabases } = status.data;
  return {
    usage,
    ...(writesRefused && { writesRefused }),
    ...(importedDatabases && { unfinishedMigration: migrationMessage(importedDatabases) }),
  };
}

function migrationMessage(databases: 'all' | readonly number[]): string {
  const place =
    databases === 'all'
      ? 'all databases'
      : `database${databases.length > 1 ? 's' : ''} ${listText(databases.map(String))}`;
  return `A live migration from Redis is unfinished, so writes to ${place} are refused with READONLY.`;
}

function describeRefusal(status: Status, machine: MachineUsage): WritesRefused | undefined {
  const { refusal } = status;
  switch (refusal?.cause) {
    case undefined:
      return undefined;
    case 'disk':
      return { cause: 'disk', message: diskMessage(status, refusal.members, machine) };
    case 'quota':
      return { cause: 'quota', message: quotaMessage(status.data) };
    case 'databaseQuota':
      return { cause: 'quota', message: databasesMessage(refusal.databases) };
    case 'memory': {
      const used = `${bytesText(machine.memoryBytes)} of its memory limit of ${bytesText(machine.memoryLimitBytes)}`;
      return {
        cause: 'memory',
        message: `${REFUSED} by ${nameOf(status, status.id)}, because it uses ${used}.`,
      };
    }
  }
}

/** A replica knows the usage of its own disk only. */
function diskMessage(status: Status, members: readonly ReplicaId[], machine: MachineUsage): string {
  const { diskUsedBytes, diskTotalBytes } = machine;
  const names = members.map((id) =>
    id === status.id && diskTotalBytes > 0
      ? `${nameOf(status, id)} (${bytesText(diskUsedBytes)} of ${bytesText(diskTotalBytes)} used)`
      : nameOf(status, id),
  );
  const owners = names.length === 0 ? 'the leader, or of too many followers,' : listText(names);
  const subject = names.length > 1 ? `the disks of ${owners} have` : `the disk of ${owners} has`;
  return `${REFUSED}, because ${subject} no room for more log entries beyond the space that is reserved for a snapshot of ${bytesText(status.data.bytes)} of data.`;
}

function quotaMessage({ bytes, quotaBytes, configuredQuotaBytes, volumeQuotaBytes }: DataStatus): string {
  const limit =
    quotaBytes === volumeQuotaBytes ? 'the smallest volume' : 'the memory limit of the smallest member';
  const quota =
    quotaBytes === configuredQuotaBytes
      ? `the configured quota of ${bytesText(quotaBytes)}`
      : `the quota of ${bytesText(quotaBytes)} that ${limit} allows`;
  return `${REFUSED}, because the data (${bytesText(bytes)}) has reached ${quota}, and no key can be evicted.`;
}

function databasesMessage(databases: readonly FullDatabase[]): string {
  const names = databases
    .slice(0, NAMED_DATABASES_MAX)
    .map(({ index, bytes, quotaBytes }) => `${index} (${bytesText(bytes)} of ${bytesText(quotaBytes)})`);
  if (databases.length > names.length) names.push(`${databases.length - names.length} more`);
  return databases.length === 1
    ? `${REFUSED} in database ${listText(names)}, because it has reached its own quota, and no key can be evicted.`
    : `${REFUSED} in databases ${listText(names)}, because they have reached their own quotas, and no key can be evicted.`;
}

function nameOf({ members }: Status, id: ReplicaId): string {
  const member = members.find((each) => each.id === id);
  return member === undefined ? `replica ${replicaText(id)}` : memberName(member.addresses);
}

/** The format is created on demand, because loading its locale data would slow the start of a replica. */
function listText(names: readonly string[]): string {
  return new Intl.ListFormat('en-GB').format(names);
}
