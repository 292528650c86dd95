/**
 * Content checks. The command `kv.check` names a slot: every replica that applies it opens a view of its
 * store at the end of that slot and computes the content digest of the view in the background. Equal slots
 * must have equal digests (invariant SameContents).
 *
 * The peers compare the digests, and so do `paxosctl verify`, the archiver and the alert rules. A standby
 * also runs the checks in its primary's log, and the replicator compares those.
 */
import type { ContentChecksStatus, ContentCheckStatus } from '../../../lib/admin-api/content-checks.ts';
import type { Observer } from '../../events/replica-events.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { Slot } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { ReplicationState } from '../../replication/state.ts';
import type { BackupSource, OpenBackup } from '../../storage/snapshot/backup.ts';
import { ContentDigest, contentOf } from '../../storage/snapshot/format/content-digest.ts';
import type { Clock } from '../clock.ts';
import { Failure, type ReplicaApi } from '../replica-api.ts';

/** One step hashes this much, which takes one or two milliseconds. A longer value is hashed in one step. */
const STEP_BYTES = 128 * 1024;
/**
 * Each open view keeps a copy of what changes. This is enough for the schedule, the archiver and `paxosctl
 * verify` at once.
 */
const OPEN_CHECKS_MAX = 3;
/** The archiver asks for a digest only after it has written and loaded its backup. */
const RESULTS_MAX = 256;
/**
 * A scheduled check that could not be written to the log is requested again after this time, or after the
 * interval if that is shorter.
 */
const RETRY_MS = 10_000;
/** A check reads all cold data, so it may read this much for each interval that has passed. */
const COLD_BYTES_PER_INTERVAL = 2 ** 30;

/** Gets the slot of the check at the moment at which the store holds exactly that slot. */
export type CheckBegun = (outcome: Slot | Failure) => void;

export interface CheckedReplica extends Pick<ReplicaApi, 'write'> {
  readonly core: Pick<Paxos, 'role' | 'configurations'>;
  readonly backups: BackupSource;
}

export interface ContentCheckOptions {
  readonly applier: { readonly applied: Slot; readonly replication?: ReplicationState | undefined };
  readonly clock: Clock;
  readonly observe: Observer;
  readonly defer: (run: () => void) => void;
  readonly throttle: (resume: () => void) => void;
  /** How often this replica requests a check while it leads. 0 or undefined: never. */
  readonly verifyIntervalMs?: number | undefined;
  /** Undefined if all values stay in memory. */
  readonly cold?: { readonly liveBytes: number } | undefined;
}

interface OpenCheck {
  /** The cluster in whose log a replayed check is. It is undefined for this cluster's own checks. */
  readonly primary: string | undefined;
  readonly snapshot: OpenBackup;
  readonly digest: ContentDigest;
  readonly beganAtMs: number;
  bytes: number;
  longestStepMs: number;
}

export interface CheckResult {
  readonly slot: Slot;
  readonly digest: string;
  readonly bytes: number;
}

export class ContentChecks {
  readonly #replica: CheckedReplica;
  readonly #options: ContentCheckOptions;
  /** Oldest first. Only the first one is being computed. */
  readonly #open: OpenCheck[] = [];
  readonly #results: { readonly primary: OpenCheck['primary']; readonly result: CheckResult }[] = [];
  /** Requests whose command has been applied while its slot is not complete yet. */
  readonly #waiting: CheckBegun[] = [];
  /** When the last check began, or else this process. */
  #begunAtMs: number;
  #retryAtMs = Number.NEGATIVE_INFINITY;
  #isStepQueued = false;

  constructor(replica: CheckedReplica, options: ContentCheckOptions) {
    this.#replica = replica;
    this.#options = options;
    this.#begunAtMs = options.clock.nowMs();
  }

  /** The newest finished check, if it describes the current store. */
  get latest(): CheckResult | undefined {
    return this.#results.findLast(({ primary }) => primary === undefined)?.result;
  }

  /** Returns the digest of the check at `slot`, if it has finished here. */
  digestAt(slot: Slot): string | undefined {
    return this.#results.findLast(({ primary, result }) => primary === undefined && result.slot === slot)
      ?.result.digest;
  }

  status(): ContentChecksStatus {
    const { applied, replication } = this.#options.applier;
    const primary = replication?.following?.primary;
    return {
      applied,
      checks: this.#checksOf(undefined),
      ...(primary !== undefined && { replayed: this.#checksOf(primary) }),
    };
  }

  #checksOf(primary: OpenCheck['primary']): ContentCheckStatus[] {
    const finished = this.#results.filter((check) => check.primary === primary);
    const open = this.#open.filter((check) => check.primary === primary);
    return [
      ...finished.map(({ result }) => ({ ...result, estimatedBytes: result.bytes })),
      ...open.map(({ snapshot: { slot, estimatedBytes }, bytes }) => ({
        slot,
        digest: null,
        bytes,
        estimatedBytes,
      })),
    ];
  }

  /** Asks all replicas for a check. */
  request(begun: CheckBegun): void {
    const settle = (_token: number, outcome: unknown): void => {
      if (outcome instanceof Failure) begun(outcome);
      else this.#waiting.push(begun);
    };
    this.#replica.write(INTERNAL.check, [], { settle }, 0);
  }

  /** Requests the scheduled check when it is due. To be called on every tick. */
  tick(): void {
    const { clock } = this.#options;
    const { core } = this.#replica;
    if (core.role !== 'leader' || this.#open.length > 0) return;
    if (clock.nowMs() < Math.max(this.#begunAtMs + this.#intervalMs(), this.#retryAtMs)) return;
    this.#retryAtMs = clock.nowMs() + Math.min(RETRY_MS, this.#intervalMs());
    // `begin` schedules the next check. After a failure, the time above applies.
    this.request(() => undefined);
  }

  /** A slot that holds `kv.check` has just been applied completely. */
  begin(): void {
    const slot = this.#begin(undefined, (onAbort) => this.#replica.backups.openBackup(onAbort));
    if (slot === undefined) return this.abandon('this replica has not joined a cluster');
    this.#begunAtMs = this.#options.clock.nowMs();
    for (const begun of this.#waiting.splice(0)) begun(slot);
  }

  /** An entry of the primary that holds `kv.check` has just been replayed completely. */
  beginReplayed(primary: string, open: BackupSource['openBackup']): void {
    this.#begin(primary, open);
  }

  #begin(primary: OpenCheck['primary'], open: BackupSource['openBackup']): Slot | undefined {
    const snapshot: OpenBackup | undefined = open(() => {
      const index = this.#open.findIndex((check) => check.snapshot === snapshot);
      this.#open.splice(index, 1);
    });
    if (snapshot === undefined) return undefined;
    // A replica that is catching up meets many checks in a row. Keep the running one and the newest ones.
    if (this.#open.length === OPEN_CHECKS_MAX) this.#open.splice(1, 1)[0]?.snapshot.close();
    const beganAtMs = this.#options.clock.nowMs();
    this.#open.push({
      primary,
      snapshot,
      digest: new ContentDigest(),
      beganAtMs,
      bytes: 0,
      longestStepMs: 0,
    });
    this.#queueStep();
    return snapshot.slot;
  }

  /** The store has been replaced by a snapshot, so the checks so far no longer describe it. */
  abandon(reason: string): void {
    this.#results.length = 0;
    this.close(reason);
  }

  /** Ends the checks in progress. The results remain, as evidence of why the replica may have stopped. */
  close(reason: string): void {
    for (const { snapshot } of this.#open.splice(0)) snapshot.close();
    for (const begun of this.#waiting.splice(0)) begun(new Failure('unknown', reason));
  }

  #intervalMs(): number {
    const { verifyIntervalMs = 0, cold } = this.#options;
    if (verifyIntervalMs === 0) return Number.POSITIVE_INFINITY;
    return verifyIntervalMs * Math.max(1, (cold?.liveBytes ?? 0) / COLD_BYTES_PER_INTERVAL);
  }

  #queueStep(): void {
    if (this.#isStepQueued || this.#open.length === 0) return;
    this.#isStepQueued = true;
    const { defer, throttle } = this.#options;
    throttle(() => defer(this.#step));
  }

  readonly #step = (): void => {
    this.#isStepQueued = false;
    const check = this.#open[0];
    if (check === undefined) return;
    const { clock } = this.#options;
    const startMs = clock.nowMs();
    const isDone = hashNextChunks(check);
    check.longestStepMs = Math.max(check.longestStepMs, clock.nowMs() - startMs);
    if (isDone) this.#finish(check);
    this.#queueStep();
  };

  #finish(check: OpenCheck): void {
    const { clock, observe } = this.#options;
    const { slot, keys } = check.snapshot;
    this.#open.shift();
    check.snapshot.close();
    const digest = check.digest.finish();
    this.#results.push({ primary: check.primary, result: { slot, digest, bytes: check.bytes } });
    if (this.#results.length > RESULTS_MAX) this.#results.shift();
    const durationMs = Math.round(clock.nowMs() - check.beganAtMs);
    const place = check.primary === undefined ? 'slot' : "the primary's slot";
    const text =
      `the content digest at ${place} ${slot} is ${digest}: ${keys} keys in ${durationMs} ms, ` +
      `longest step ${check.longestStepMs.toFixed(1)} ms`;
    observe({ kind: 'notice', name: 'contents-checked', text });
  }
}

/** Returns true when the whole view has been hashed. */
function hashNextChunks(check: OpenCheck): boolean {
  for (const endBytes = check.bytes + STEP_BYTES; check.bytes < endBytes;) {
    const chunk = check.snapshot.next();
    if (chunk === undefined) return true;
    check.digest.add(contentOf(chunk));
    check.bytes += chunk.length;
  }
  return false;
}
