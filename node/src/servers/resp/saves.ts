/**
 * The snapshots that clients request on any port of this replica. Those of BGREWRITEAOF and those that the
 * replica takes by itself correspond to rewrites of Redis's append-only file, so they are not saves.
 */
import type { ReplicaApi } from '../../replica/replica-api.ts';

type SnapshotTaking = (done: (error: Error | undefined, slot: number) => void) => void;

export class Saves {
  /** The revision at which the last successful save was requested. */
  lastRevision = 0;
  /** Undefined until a save has ended. */
  lastDurationMs: number | undefined;
  hasLastFailed = false;
  succeeded = 0;
  /** Whether a snapshot that BGREWRITEAOF has requested is pending. */
  isRewriting = false;
  readonly #replica: Pick<ReplicaApi, 'status'>;
  readonly #takeSnapshot: SnapshotTaking;
  readonly #clock: () => number;
  /** The saves in progress, oldest first. */
  readonly #running = new Set<{ readonly startedAtMs: number }>();
  /** When the first save since the last success was requested, on the wall clock. */
  #requestedAtMs = 0;

  constructor(replica: Pick<ReplicaApi, 'status'>, takeSnapshot: SnapshotTaking, clock: () => number) {
    this.#replica = replica;
    this.#takeSnapshot = takeSnapshot;
    this.#clock = clock;
  }

  /** The age of the oldest save in progress, or undefined if there is none. */
  get runningMs(): number | undefined {
    const [oldest] = this.#running;
    return oldest === undefined ? undefined : performance.now() - oldest.startedAtMs;
  }

  /**
   * The time that LASTSAVE reports. Every write is on disk, so this is normally the current time. Tools poll
   * LASTSAVE to learn when their save has succeeded, so the time does not advance until then.
   */
  get savedAtMs(): number {
    return this.#running.size > 0 || this.hasLastFailed ? this.#requestedAtMs : this.#clock();
  }

  /** Like `begin`, for a snapshot that does not count as a save. */
  rewrite(done: (error: Error | undefined) => void): void {
    this.isRewriting = true;
    this.#takeSnapshot((error) => {
      this.isRewriting = false;
      done(error);
    });
  }

  /** Calls `done` when the snapshot is durable or has failed. A refusal comes before this method returns. */
  begin(done: (error: Error | undefined) => void): void {
    const { revision } = this.#replica.status();
    const save = { startedAtMs: performance.now() };
    this.#requestedAtMs = this.savedAtMs;
    this.#running.add(save);
    this.#takeSnapshot((error) => {
      this.#running.delete(save);
      this.lastDurationMs = performance.now() - save.startedAtMs;
      this.hasLastFailed = error !== undefined;
      if (error === undefined) {
        this.lastRevision = revision;
        this.succeeded += 1;
      }
      done(error);
    });
  }
}
