/**
 * Runs the three tasks of `paxosctl archive`: log archiving, backups and retention. The tasks are
 * independent, and each is retried after a failure.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { shardOf } from '../../lib/admin-api/shards.ts';
import { counted } from '../../lib/counted.ts';
import { replayMs, snapshotMs } from '../../lib/replay-cost.ts';
import { backoffMs, type BackoffPolicy } from '../../lib/retry/backoff.ts';
import type { ArchiveStatus, ArchiveTask, RunningBackup } from '../../lib/admin-api/archive-status.ts';
import type { Logger } from '../../lib/logging/logger.ts';
import type { Slot } from '../../src/paxos/ballot.ts';
import type { Schedule } from '../../lib/schedule/schedule.ts';
import type { Connections } from '../client/connections.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, isExpected } from '../../lib/cli/failure.ts';
import { bytesText, timeText } from '../../lib/cli/output.ts';
import { BackupSources } from './backup-choice.ts';
import {
  type Catalog,
  INTERIM_REQUEST,
  isInterim,
  type LogSpan,
  openGap,
  type Retention,
  windowsOf,
} from './catalog.ts';
import { ClusterArchive, clustersAt } from './cluster-archive.ts';
import type { Destination, LockedFile } from './destination.ts';
import { LogFollower } from './log-follower.ts';
import { removeUnlocked } from './removal.ts';
import { findReplicas, type ReplicaReader } from './replica-reader.ts';
import { shardFolder } from './shards/shard-folder.ts';
import { takeBackup } from './take-backup.ts';

/** Far shorter than the time in which a busy replica trims its log. */
const POLL_MS = 250;
/**
 * The retry delay doubles up to this limit. A backup is expensive for a replica, while polling its log is
 * cheap.
 */
const RETRY_MS_MAX: Readonly<Record<ArchiveTask, number>> = {
  log: 2_000,
  backup: 120_000,
  retention: 600_000,
};
/** The retention task lists the archive, so it also detects files that have disappeared. */
const PRUNE_MS = 3_600_000;
/** After this time, a backup is published even if the archived log has not reached its slot. */
const HURRY_MS = 5_000;
/** Limits the pending backup requests, because their IDs are stored with the backup. */
const REQUESTS_MAX = 100;
/**
 * An interim backup must save a replay that takes this many times as long as writing it. Each backup makes all
 * replicas read their data, cold values included.
 */
const INTERIM_REPLAY_FACTOR = 16;

export interface ArchiverOptions {
  readonly destination: Destination;
  readonly schedule: Schedule;
  readonly retention: Retention;
  readonly logIntervalMs: number;
  /** An interim backup is due when a restore would replay the log for longer than this. */
  readonly replayMsMax: number;
  /** Returns connections that use the current contents of the secret and certificate files. */
  readonly connect: () => Connections;
  readonly logger: Logger;
  /** Stops all work except writing the final log file. */
  readonly stop: AbortSignal;
  /** Also aborts writing the final log file. */
  readonly abort: AbortSignal;
}

export class Archiver {
  readonly totals = { logBytes: 0, gaps: 0, failures: { backup: 0, log: 0, retention: 0 } };
  readonly #options: ArchiverOptions;
  readonly #errors: Record<ArchiveTask, string | null> = { backup: null, log: null, retention: null };
  readonly #requests = new Set<string>();
  readonly #sources = new BackupSources();
  #follower: LogFollower | undefined;
  /**
   * The archive whose log has been extended successfully, which proves that it matches the cluster's history.
   */
  #continued: ClusterArchive | undefined;
  #otherClusters: readonly string[] = [];
  #running: RunningBackup | null = null;
  /** Measured by the local clock, which may differ from log time. */
  #backupBeganMs: number | undefined;
  /** The time at which an unscheduled backup became necessary. */
  #neededSinceMs: number | undefined;
  /** The `LogFollower.work` when the newest backup began. */
  #backedUpWork = 0;
  #flushAtMs = 0;
  #pruneAtMs = 0;
  #superseded: LogSpan[] = [];
  #lockedFiles = 0;
  #hasWorked = false;

  constructor(options: ArchiverOptions) {
    this.#options = options;
  }

  /** Resolves after `stop`. Throws `CommandFailure` if the archive may lack writes made before the stop. */
  async run(): Promise<void> {
    const [isComplete] = await Promise.all([
      this.#repeat('log', () => this.#followLog()).then(() => this.#attempt('log', () => this.#followLog())),
      this.#repeat('backup', () => this.#backUp()),
      this.#repeat('retention', () => this.#prune()),
    ]);
    if (!isComplete)
      throw new CommandFailure(
        EXIT.no,
        `stopped before the end of the log was archived: ${this.#errors.log}`,
      );
    const catalog = this.#catalog;
    if (catalog.backups.length === 0 || openGap(catalog) !== undefined)
      throw new CommandFailure(
        EXIT.no,
        'stopped before making the backup that is needed to restore the newest writes',
      );
  }

  /**
   * Requests a new backup, unless a backup has already served this request ID. Returns false if too many
   * requests are pending.
   */
  requestBackup(id: string): boolean {
    if (this.#requests.size < REQUESTS_MAX) this.#requests.add(id);
    return this.#requests.has(id);
  }

  /**
   * Whether this process has written and read back a log file in an archive that has a backup, so that it can
   * take over from another archiver. Later failures do not change that.
   */
  hasWorked(): boolean {
    this.#hasWorked ||= this.#follower?.hasReadBack === true && this.#catalog.backups.length > 0;
    return this.#hasWorked;
  }

  status(): ArchiveStatus {
    const archive = this.#follower?.archive;
    const catalog = this.#catalog;
    const end = catalog.log.at(-1);
    const dueMs = this.#backupDueMs();
    return {
      destination: this.#options.destination.url,
      cluster: archive?.cluster ?? null,
      otherClusters: this.#otherClusters,
      backups: catalog.backups,
      running: this.#running,
      nextBackupAt: Number.isFinite(dueMs) ? timeText(dueMs) : null,
      log: end === undefined ? null : { slot: end.last, time: timeText(end.timeMs) },
      logTimeLeadMs: Math.max(0, this.#follower?.leadMs ?? 0),
      windows: windowsOf(catalog),
      lockedFiles: this.#lockedFiles,
      errors: { ...this.#errors },
    };
  }

  get #catalog(): Catalog {
    return this.#follower?.archive.known ?? { backups: [], log: [] };
  }

  async #repeat(task: ArchiveTask, work: () => Promise<void>): Promise<void> {
    const { stop, logIntervalMs } = this.#options;
    const backoff: BackoffPolicy = {
      initialMs: Math.min(POLL_MS, logIntervalMs),
      maxMs: RETRY_MS_MAX[task],
      jitter: 'none',
    };
    let failures = 0;
    while (!stop.aborted) {
      failures = (await this.#attempt(task, work)) ? 0 : failures + 1;
      await Promise.allSettled([pause(backoffMs(failures, backoff), undefined, { signal: stop })]);
    }
  }

  async #attempt(task: ArchiveTask, work: () => Promise<void>): Promise<boolean> {
    const { logger, stop } = this.#options;
    try {
      await work();
      return true;
    } catch (error) {
      if (!isExpected(error)) throw error;
      if (stop.aborted && task !== 'log') return false;
      const hint = error instanceof CommandFailure ? error.hint : undefined;
      const message = hint === undefined ? error.message : `${error.message}; ${hint}`;
      if (message !== this.#errors[task])
        logger.log('error', 'archive-failed', `${task}: ${message}`, { task });
      this.#errors[task] = message;
      this.totals.failures[task] += 1;
      return false;
    }
  }

  #succeeded(task: ArchiveTask): void {
    if (this.#errors[task] !== null)
      this.#options.logger.log('info', 'archive-recovered', `${task}: works again`, { task });
    this.#errors[task] = null;
  }

  async #followLog(): Promise<void> {
    const { logIntervalMs, stop } = this.#options;
    if (this.#follower === undefined) await this.#findLogSources();
    for (let isAtEnd = false; !isAtEnd && this.#follower !== undefined;) {
      const follower = this.#follower;
      if (follower.isFull) await follower.flush();
      isAtEnd = await follower.read(() => this.#findLogSources());
      if (performance.now() < this.#flushAtMs && !stop.aborted) continue;
      const beganMs = performance.now();
      await follower.flush();
      if (this.#continued !== undefined) this.#flushAtMs = beganMs + logIntervalMs;
    }
  }

  /** Returns no replicas if the endpoints belong to a new cluster, which gets its own follower. */
  async #findLogSources(): Promise<readonly ReplicaReader[]> {
    const { connect, abort } = this.#options;
    // The old cluster may be gone permanently.
    await this.#follower?.flush();
    this.#continued = undefined;
    this.#flushAtMs = 0;
    const known = this.#follower?.archive.cluster;
    const replicas = await findReplicas(connect(), known, abort);
    if (replicas[0].cluster === known) return replicas;
    const { replication } = await replicas[0].status();
    await this.#beginCluster(replicas[0].cluster, shardOf(replication) ?? 0);
    return [];
  }

  async #beginCluster(cluster: string, shard: number): Promise<void> {
    const { logger } = this.#options;
    const destination = shardFolder(this.#options.destination, shard);
    this.#otherClusters = (await clustersAt(destination)).filter((other) => other !== cluster);
    const others =
      this.#otherClusters.length === 0
        ? ''
        : `; the archives of ${this.#otherClusters.join(', ')} are left unchanged`;
    logger.log('info', 'archive-started', `archiving cluster ${cluster} to ${destination.url}${others}`, {
      cluster,
    });
    const archive = new ClusterArchive(destination, cluster, (message) =>
      logger.log('warn', 'archive-damaged', message),
    );
    this.#superseded = [];
    this.#backedUpWork = 0;
    this.#follower = new LogFollower(archive, {
      written: (bytes) => {
        this.totals.logBytes += bytes;
        this.#continued = archive;
        this.#succeeded('log');
      },
      gap: (first, last) => {
        this.totals.gaps += 1;
        const message = `the replicas trimmed their log before slot ${first} was archived: archiving continues after slot ${last}, with a new backup`;
        logger.log('warn', 'archive-gap', message, { first, last });
      },
      damaged: (first) => this.requestBackup(`damage-at-slot-${first}`),
      superseded: (span) => this.#superseded.push(span),
      sharded: () => {
        const message = `this archiver covers only shard ${shard}: every shard needs its own, with the same --to`;
        logger.log('info', 'archive-shard', message, { shard });
      },
    });
  }

  #backupDueMs(): number {
    const catalog = this.#catalog;
    for (const id of catalog.backups.flatMap(({ requests }) => requests)) this.#requests.delete(id);
    const newest = catalog.backups.findLast((backup) => !isInterim(backup));
    const isNeeded = newest === undefined || this.#requests.size > 0 || openGap(catalog) !== undefined;
    this.#neededSinceMs = isNeeded ? (this.#neededSinceMs ?? Date.now()) : undefined;
    if (newest !== undefined) this.#backupBeganMs ??= Math.min(Date.now(), Date.parse(newest.time));
    const scheduledMs = this.#options.schedule(this.#backupBeganMs ?? Date.now());
    return Math.min(this.#neededSinceMs ?? Infinity, scheduledMs ?? Infinity);
  }

  #isReplayLong(work: number): boolean {
    const costMs = snapshotMs(this.#catalog.backups.at(-1)?.bytes ?? 0);
    return (
      replayMs(work - this.#backedUpWork) >
      Math.max(this.#options.replayMsMax, INTERIM_REPLAY_FACTOR * costMs)
    );
  }

  async #backUp(): Promise<void> {
    const { connect, stop, logger } = this.#options;
    const archive = this.#continued;
    const work = this.#follower?.work ?? 0;
    const isRegular = this.#backupDueMs() <= Date.now();
    if (!isRegular && !this.#isReplayLong(work)) return this.#succeeded('backup');
    if (archive === undefined) return;
    const beganMs = Date.now();
    const replicas = await findReplicas(connect(), archive.cluster, stop);
    if (replicas[0].cluster !== archive.cluster) return;
    const source = this.#sources.next(replicas);
    try {
      const backup = await takeBackup({
        source,
        replicas,
        archive,
        requests: isRegular ? [...this.#requests] : [INTERIM_REQUEST],
        report: (progress) => {
          this.#running = progress;
        },
        warn: (message) => logger.log('warn', 'backup-unconfirmed', message),
      });
      const { name, slot, keys, bytes, contentDigest, confirmedBy } = backup;
      await this.#hurryLog(archive, slot);
      await archive.publishBackup(backup);
      logger.log(
        'info',
        'backup-verified',
        `backup ${name} is verified: ${counted(keys, 'key')}, ${bytesText(bytes)}`,
        {
          name,
          keys,
          bytes,
          contentDigest,
          confirmedBy,
        },
      );
      if (isRegular) this.#backupBeganMs = beganMs;
      if (archive === this.#follower?.archive) this.#backedUpWork = work;
      this.#sources.succeeded();
      this.#succeeded('backup');
    } finally {
      this.#running = null;
      // Prune after a failure too, because unfinished files may have filled the destination.
      this.#pruneAtMs = 0;
    }
  }

  /** A backup that is ahead of the archived log would look like the end of a gap. */
  async #hurryLog(archive: ClusterArchive, slot: Slot): Promise<void> {
    const deadlineMs = performance.now() + HURRY_MS;
    while ((archive.known.log.at(-1)?.last ?? 0) < slot && performance.now() < deadlineMs) {
      this.#flushAtMs = 0;
      await pause(POLL_MS);
    }
  }

  async #prune(): Promise<void> {
    const { retention, logger } = this.#options;
    const archive = this.#continued;
    if (archive === undefined) return;
    const empty = await removeUnlocked(this.#superseded.splice(0), (span) => archive.removeLog(span));
    this.#countLocked(this.#lockedFiles + empty.locked, empty.refusal);
    if (performance.now() < this.#pruneAtMs && this.#errors.retention === null) return;
    this.#pruneAtMs = performance.now() + PRUNE_MS;
    const { backups, locked, refusal } = await archive.prune(retention);
    this.#countLocked(locked, refusal);
    for (const name of backups) logger.log('info', 'backup-removed', `removed backup ${name}`, { name });
    this.#succeeded('retention');
  }

  #countLocked(files: number, refusal: LockedFile | undefined): void {
    if (this.#lockedFiles === 0 && refusal !== undefined) {
      const message = `the destination has locked files that are no longer needed, so they will be deleted later: ${refusal.message}`;
      this.#options.logger.log('info', 'archive-locked', message);
    }
    this.#lockedFiles = files;
  }
}
