/**
 * The first chunk of a snapshot: its cluster, its slot, and the small state that applying the log depends on.
 *
 *     magic 8 bytes "PaxosKVS" · format version 2 · cluster id 16 · slot 6 · epoch, round 6 · replica 6 ·
 *     batch number 6 · stamp ms 6 · revision 6 · create sequence 6 · digest 4 · 4 ·
 *     revision at which all keys were last deleted together 6 · data quota 6 ·
 *     the leader's disk is full 1 · number of keys 6 · number of configurations 4 ·
 *     configurations, each: from slot 6 · length 4 · configuration, as in an entry ·
 *     the replication state as JSON, if the cluster has one
 *
 * No field but the format version is specific to a replica, so replicas that have applied the same slots write the same bytes.
 */
import { Corruption, NewerData } from '../../../../lib/errors.ts';
import type { StoreHeader } from '../../../kv/database/store-view.ts';
import type { ActiveConfiguration } from '../../../paxos/configuration.ts';
import type { LogPosition, SavedReplication } from '../../../replication/state.ts';
import {
  readUint16,
  readUint32,
  readUint48,
  writeUint16,
  writeUint32,
  writeUint48,
} from '../../../codec/bytes.ts';
import { decodeConfiguration, encodeConfiguration } from '../../../codec/configuration.ts';
import { CHUNK_HEADER_BYTES, type ChunkBuffer } from './chunk.ts';

/** The version covers both the byte format and how the contents are used when the log is applied. */
export const SNAPSHOT_VERSION = 1;
/** The version of a snapshot that refers to the runs in its directory: see `local-section.ts`. */
export const LOCAL_SNAPSHOT_VERSION = 2;
export const KIND_HEADER = 1;

const MAGIC = Buffer.from('PaxosKVS', 'latin1');
/** The sum of the fields above. */
const FIXED_BYTES = 99;
/** The sum of the fields above. */
const CONFIGURATION_FIXED_BYTES = 10;

export interface ApplierState extends LogPosition {
  /** Undefined if the cluster has never taken part in replication. */
  readonly replication?: SavedReplication | undefined;
}

export interface SnapshotHeader {
  /** 32 hexadecimal digits. */
  readonly cluster: string;
  /** `applied` is the snapshot's slot. */
  readonly applier: ApplierState;
  /** Every configuration that applies to a slot above the snapshot's, up to alpha above it. */
  readonly configurations: readonly ActiveConfiguration[];
  readonly store: StoreHeader;
  /** Set if the snapshot is of no use without the runs in its directory. Other snapshots are *portable*. */
  readonly isLocal?: boolean;
}

/** The form of a snapshot shows in this many of its first bytes. */
export const FORM_BYTES = CHUNK_HEADER_BYTES + MAGIC.length + 2;

export function isPortable(firstBytes: Uint8Array): boolean {
  return readUint16(firstBytes, FORM_BYTES - 2) === SNAPSHOT_VERSION;
}

export function encodeHeader(header: SnapshotHeader, buffer: ChunkBuffer): Buffer {
  const configurations = header.configurations.map(({ from, configuration }) => ({
    from,
    configuration: encodeConfiguration(configuration),
  }));
  const configurationsBytes = configurations.reduce(
    (sum, each) => sum + CONFIGURATION_FIXED_BYTES + each.configuration.length,
    0,
  );
  const { cluster, applier, store } = header;
  const replication = Buffer.from(
    applier.replication === undefined ? '' : JSON.stringify(applier.replication),
  );
  const chunk = buffer.begin(KIND_HEADER, FIXED_BYTES + configurationsBytes + replication.length);
  const target = chunk.subarray(CHUNK_HEADER_BYTES);
  target.set(MAGIC, 0);
  writeUint16(target, 8, header.isLocal === true ? LOCAL_SNAPSHOT_VERSION : SNAPSHOT_VERSION);
  target.set(Buffer.from(cluster, 'hex'), 10);
  writeUint48(target, 26, applier.applied);
  writeUint48(target, 32, applier.epoch.round);
  writeUint48(target, 38, applier.epoch.replica);
  writeUint48(target, 44, applier.batchNumber);
  writeUint48(target, 50, applier.stampMs);
  writeUint48(target, 56, store.revision);
  writeUint48(target, 62, store.createSequence);
  writeUint32(target, 68, store.digest[0]);
  writeUint32(target, 72, store.digest[1]);
  writeUint48(target, 76, store.deletedAllAt);
  writeUint48(target, 82, store.growth.quotaBytes);
  target[88] = store.growth.diskFull ? 1 : 0;
  writeUint48(target, 89, store.keys);
  writeUint32(target, 95, configurations.length);
  let offset = FIXED_BYTES;
  for (const { from, configuration } of configurations) {
    writeUint48(target, offset, from);
    writeUint32(target, offset + 6, configuration.length);
    target.set(configuration, offset + CONFIGURATION_FIXED_BYTES);
    offset += CONFIGURATION_FIXED_BYTES + configuration.length;
  }
  target.set(replication, offset);
  return chunk;
}

/** Throws `Corruption` if the fields are not a valid header, and `NewerData` if they have a later version. */
export function decodeHeader(fields: Buffer): SnapshotHeader {
  if (MAGIC.compare(fields, 0, 8) !== 0) throw new Corruption('it does not begin with "PaxosKVS"');
  const version = readUint16(fields, 8);
  if (version !== SNAPSHOT_VERSION && version !== LOCAL_SNAPSHOT_VERSION) {
    throw new NewerData(
      `a snapshot has format version ${version}; this program supports versions up to ${LOCAL_SNAPSHOT_VERSION}`,
    );
  }
  if (fields.length < FIXED_BYTES) throw new Corruption('the header is too short');
  const { configurations, rest } = decodeConfigurations(fields);
  return {
    cluster: fields.toString('hex', 10, 26),
    applier: {
      applied: readUint48(fields, 26),
      epoch: { round: readUint48(fields, 32), replica: readUint48(fields, 38) },
      batchNumber: readUint48(fields, 44),
      stampMs: readUint48(fields, 50),
      ...(rest.length > 0 && { replication: decodeReplication(rest) }),
    },
    configurations,
    ...(version === LOCAL_SNAPSHOT_VERSION && { isLocal: true }),
    store: {
      revision: readUint48(fields, 56),
      createSequence: readUint48(fields, 62),
      digest: [readUint32(fields, 68) | 0, readUint32(fields, 72) | 0],
      deletedAllAt: readUint48(fields, 76),
      growth: { quotaBytes: readUint48(fields, 82), diskFull: readFlag(fields, 88) },
      keys: readUint48(fields, 89),
    },
  };
}

function readFlag(fields: Buffer, offset: number): boolean {
  const flag = fields[offset];
  if (flag !== 0 && flag !== 1) throw new Corruption(`the header holds ${flag} where 0 or 1 is expected`);
  return flag === 1;
}

function decodeReplication(bytes: Buffer): SavedReplication {
  try {
    return JSON.parse(bytes.toString()) as SavedReplication;
  } catch (cause) {
    throw new Corruption('the replication state in the header is not valid JSON', { cause });
  }
}

function decodeConfigurations(fields: Buffer): { configurations: ActiveConfiguration[]; rest: Buffer } {
  const count = readUint32(fields, 95);
  const configurations: ActiveConfiguration[] = [];
  let offset = FIXED_BYTES;
  while (configurations.length < count && offset + CONFIGURATION_FIXED_BYTES <= fields.length) {
    const end = offset + CONFIGURATION_FIXED_BYTES + readUint32(fields, offset + 6);
    if (end > fields.length) break;
    const configuration = decodeConfiguration(fields.subarray(offset + CONFIGURATION_FIXED_BYTES, end));
    configurations.push({ from: readUint48(fields, offset), configuration });
    offset = end;
  }
  const rest = fields.subarray(offset);
  if (configurations.length !== count || (rest.length > 0 && rest.toString('latin1', 0, 1) !== '{')) {
    throw new Corruption(`the header does not hold exactly ${count} configurations`);
  }
  return { configurations, rest };
}
