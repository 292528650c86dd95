/**
 * The files of one cluster at a destination. Files are immutable, so any number of processes can use them
 * concurrently.
 */
import { buffer } from 'node:stream/consumers';
import type { ArchivedBackup } from '../../lib/admin-api/archive-status.ts';
import { Corruption } from '../../lib/errors.ts';
import type { Slot } from '../../src/paxos/ballot.ts';
import type { Entry } from '../../src/paxos/entry.ts';
import { type Catalog, expired, isEmpty, joined, type LogSpan, type Retention } from './catalog.ts';
import { type Chunks, type Destination, type LockedFile, MissingFile } from './destination.ts';
import {
  backupNameOf,
  decodeLog,
  decodeManifest,
  encodeLog,
  encodeManifest,
  type LogFile,
  type LogNotes,
  logName,
  logSpanOf,
  slotText,
} from './format.ts';
import { inOrder } from './in-order.ts';
import { refusalOf, removeUnlocked } from './removal.ts';
import { decodeShardRecord, type ShardRecord } from './shards/shard-record.ts';

/** Called for each file that is skipped because it is damaged or missing. */
export type Warn = (message: string) => void;

export interface Pruning {
  /** The names of the published backups that were removed. */
  readonly backups: readonly string[];
  /** The number of backups and log files that a lock has left for a later attempt. */
  readonly locked: number;
  readonly refusal: LockedFile | undefined;
}

type Change = (catalog: Catalog) => Catalog;

export async function clustersAt(destination: Destination): Promise<string[]> {
  return (await destination.list('')).filter((name) => /^[0-9a-f]{32}$/.test(name)).toSorted();
}

export class ClusterArchive {
  readonly cluster: string;
  readonly #destination: Destination;
  readonly #warn: Warn;
  readonly #backups: string;
  readonly #log: string;
  readonly #records: string;
  #known: Catalog = { backups: [], log: [] };
  /** For each listing in progress, the changes that it may have missed. */
  readonly #changedMeanwhile = new Set<Change[]>();

  constructor(destination: Destination, cluster: string, warn: Warn) {
    this.cluster = cluster;
    this.#destination = destination;
    this.#warn = warn;
    this.#backups = `${cluster}/backups/`;
    this.#log = `${cluster}/log/`;
    this.#records = `${cluster}/shard/`;
  }

  /** The last listing plus this process's later changes, with the log spans merged. */
  get known(): Catalog {
    return this.#known;
  }

  /** The result has one span for each log file. */
  async list(): Promise<Catalog> {
    const changes: Change[] = [];
    this.#changedMeanwhile.add(changes);
    try {
      const log = await this.listLog(0);
      const backups = await this.listBackups();
      this.#known = changes.reduce<Catalog>((catalog, change) => change(catalog), {
        backups,
        log: joined(log),
      });
      return { backups, log };
    } finally {
      this.#changedMeanwhile.delete(changes);
    }
  }

  /** Lists the log files that begin at `from` or later, sorted by their first slot. */
  async listLog(from: Slot): Promise<LogSpan[]> {
    const files = await this.#destination.list(this.#log, from === 0 ? undefined : slotText(from));
    return files.toSorted().flatMap((file) => logSpanOf(file) ?? []);
  }

  /** Resolves with the size of the file. */
  async writeLog(span: LogSpan, records: readonly Uint8Array[], notes?: LogNotes): Promise<number> {
    const bytes = encodeLog(this.cluster, span, records, notes);
    await this.#write(this.#log + logName(span), bytes, (stored) => decodeLog(this.cluster, span, stored));
    this.#change(({ backups, log }) => ({ backups, log: joined([...log, span]) }));
    return bytes.length;
  }

  /** Returns undefined if the file is damaged or missing. */
  async readLog(span: LogSpan): Promise<Entry[] | undefined> {
    return (await this.readLogFile(span))?.entries;
  }

  /** Like `readLog`, but also returns the notes in its header. */
  async readLogFile(span: LogSpan): Promise<LogFile | undefined> {
    return await this.#read(this.#log + logName(span), async (chunks) => {
      try {
        return decodeLog(this.cluster, span, await buffer(chunks));
      } catch (error) {
        // An archiver removes an empty file as soon as it has written the next file.
        if (error instanceof MissingFile && isEmpty(span)) return undefined;
        throw error;
      }
    });
  }

  async removeLog(span: LogSpan): Promise<void> {
    await this.#destination.remove(this.#log + logName(span));
  }

  async writeShardRecord(slot: Slot, record: ShardRecord): Promise<void> {
    const bytes = Buffer.from(`${JSON.stringify(record)}\n`);
    await this.#write(`${this.#records}${slotText(slot)}.json`, bytes, decodeShardRecord);
  }

  /** Returns the newest intact record, or undefined if the cluster has never been a shard. */
  async readShardRecord(): Promise<ShardRecord | undefined> {
    for (const file of (await this.#destination.list(this.#records)).toSorted().toReversed()) {
      const record = await this.#read(this.#records + file, async (chunks) =>
        decodeShardRecord(await buffer(chunks)),
      );
      if (record !== undefined) return record;
    }
    return undefined;
  }

  /**
   * The backup becomes part of the archive only after `publishBackup`. The caller must read it back first, which
   * also shows whether a locked file of this name is the result of a request whose response was lost.
   */
  async writeBackup(name: string, chunks: Chunks, estimatedBytes: number): Promise<void> {
    await refusalOf(this.#destination.write(`${this.#backups}${name}.backup`, chunks, estimatedBytes));
  }

  /** Returns undefined if the backup is missing or `take` throws `Corruption`. */
  async readBackup<Result>(
    name: string,
    take: (chunks: AsyncIterable<Buffer>) => Promise<Result>,
  ): Promise<Result | undefined> {
    return await this.#read(`${this.#backups}${name}.backup`, take);
  }

  async publishBackup(backup: ArchivedBackup): Promise<void> {
    await this.#write(`${this.#backups}${backup.name}.json`, encodeManifest(this.cluster, backup), (stored) =>
      decodeManifest(this.cluster, backup.name, stored),
    );
    this.#change(({ backups, log }) => ({
      backups: oldestFirst([...backups.filter(({ name }) => name !== backup.name), backup]),
      log,
    }));
  }

  async removeBackup(name: string): Promise<void> {
    await this.#destination.remove(`${this.#backups}${name}.json`);
    this.#change(({ backups, log }) => ({ backups: backups.filter((backup) => backup.name !== name), log }));
    await this.#destination.remove(`${this.#backups}${name}.backup`);
  }

  /** Removes backups before the log files that they need, so it is safe to interrupt at any point. */
  async prune(retention: Retention): Promise<Pruning> {
    const catalog = await this.list();
    const old = expired(catalog, retention, Date.now());
    const published = old.backups.map(({ name }) => name);
    const names = catalog.backups.map(({ name }) => name).filter((name) => !published.includes(name));
    // This includes backups that were never published. Another archiver may still be verifying a newer one.
    const [oldestKept = ''] = names.toSorted();
    const older = (await this.#destination.list(this.#backups))
      .flatMap((file) => backupNameOf(file) ?? [])
      .filter((name) => name < oldestKept);
    const due = [...new Set([...published, ...older])].toSorted();
    const backups = await removeUnlocked(due, (name) => this.removeBackup(name));
    const log = await removeUnlocked(old.log, (span) => this.removeLog(span));
    // A locked backup may have outlived its log, which shortens the restorable periods.
    if (backups.locked > 0 && log.removed.length > 0) await this.list();
    for (const folder of [this.#backups, this.#log]) await this.#destination.removeUnfinished(folder);
    return {
      backups: published.filter((name) => backups.removed.includes(name)),
      locked: backups.locked + log.locked,
      refusal: backups.refusal ?? log.refusal,
    };
  }

  /**
   * A name is written twice after a lost response or a restart, and by two archivers. It determines what the
   * file means, so a locked file counts as written if `decode` accepts it.
   */
  async #write(file: string, bytes: Buffer, decode: (stored: Buffer) => object): Promise<void> {
    const refusal = await refusalOf(this.#destination.write(file, [bytes]));
    if (refusal === undefined) return;
    if ((await this.#read(file, async (chunks) => decode(await buffer(chunks)))) === undefined) throw refusal;
  }

  #change(change: Change): void {
    this.#known = change(this.#known);
    for (const changes of this.#changedMeanwhile) changes.push(change);
  }

  /** Returns all backups, or those of the given slots, oldest first. */
  async listBackups(slots?: readonly Slot[]): Promise<ArchivedBackup[]> {
    const files = await this.#destination.list(this.#backups);
    const names = files
      .filter((file) => file.endsWith('.json'))
      .flatMap((file) => backupNameOf(file) ?? [])
      .filter((name) => slots?.some((slot) => name.endsWith(`-${slot}`)) ?? true);
    const manifests = inOrder(names, (name) =>
      this.#read(`${this.#backups}${name}.json`, async (chunks) => {
        if (!files.includes(`${name}.backup`))
          throw new MissingFile(this.#destination, `${this.#backups}${name}.backup`);
        return decodeManifest(this.cluster, name, await buffer(chunks));
      }),
    );
    return oldestFirst((await Array.fromAsync(manifests)).filter((backup) => backup !== undefined));
  }

  async #read<Result>(
    file: string,
    take: (chunks: AsyncIterable<Buffer>) => Promise<Result>,
  ): Promise<Result | undefined> {
    try {
      return await take(this.#destination.read(file));
    } catch (error) {
      if (error instanceof MissingFile) this.#warn(error.message);
      else if (error instanceof Corruption)
        this.#warn(`${this.#destination.url}/${file} is damaged: ${error.message}`);
      else throw error;
      return undefined;
    }
  }
}

function oldestFirst(backups: readonly ArchivedBackup[]): ArchivedBackup[] {
  return backups.toSorted((a, b) => a.slot - b.slot || Date.parse(a.time) - Date.parse(b.time));
}
