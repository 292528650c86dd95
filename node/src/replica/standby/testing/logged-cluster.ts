/** A cluster without consensus: the test decides what each slot holds. */
import assert from 'node:assert/strict';
import type { FollowedRun, SubmittedStep } from '../../../../lib/admin-api/replication.ts';
import { type BatchHeader, encodeBatch } from '../../../codec/command-batch.ts';
import { entryRecord } from '../../../codec/wal-record.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import type { QueuedCommand } from '../../../kv/wrappers/multi-exec.ts';
import { VERSION } from '../../../paxos/cluster-version.ts';
import type { Configuration } from '../../../paxos/configuration.ts';
import type { Entry, Value } from '../../../paxos/entry.ts';
import { ErrorReply, OK, type Reply } from '../../../../lib/redis/reply.ts';
import { initialState, type ReplicationState } from '../../../replication/state.ts';
import { type Capacity, encodeRun, encodeStep } from '../../../replication/step-command.ts';
import { contentDigestOf } from '../../../storage/snapshot/format/content-digest.ts';
import { SnapshotReader, SnapshotWriter } from '../../../storage/snapshot/format/snapshot.ts';
import { SnapshotRewriter, standbyHeader } from '../../../storage/snapshot/format/standby-seed.ts';
import { Applier } from '../../apply/applier.ts';
import { request } from '../../eviction/testing/cache.ts';
import type { Outcome } from '../../replica-api.ts';
import { PendingWrites } from '../../bundles/pending-writes.ts';

export const START_MS = 1_800_000_000_000;
/** All clusters use the same number, so that a replayed bundle looks like one of the standby's own. */
const PROCESS = 7;
const ADDRESSES = { host: 'localhost', peerPort: 1, redisPort: 2, clusterPort: 3, httpPort: 4, adminPort: 5 };

type Request = string | QueuedCommand | SubmittedStep;
type Chunks = Pick<SnapshotWriter, 'next'>;

export function configurationOf(version: number): Configuration {
  return { version, alpha: 64, members: [{ id: 1, voter: true, addresses: ADDRESSES }], removed: [] };
}

export class LoggedCluster {
  readonly id: string;
  readonly pending = new PendingWrites(PROCESS);
  /** It pauses wherever it can. */
  readonly applier = new Applier(PROCESS, (first) => this.pending.take(first), { hashSeed: 1 });
  readonly entries: Entry[] = [];
  nowMs = START_MS;
  onPause: (() => void) | undefined;
  #version = VERSION;
  #round = 1;
  #batches = 0;

  /** `digit` is repeated to form the ID. `origin` is the version of a primary, or the source of a standby. */
  constructor(digit: string, origin: number | LoggedCluster = VERSION) {
    this.id = digit.repeat(32);
    if (typeof origin === 'number') this.configure(origin);
    else {
      const shard = origin.state.handover?.phase === 'open' ? origin.state.handover.split?.shard : undefined;
      const seed = {
        shard,
        cluster: this.id,
        configuration: configurationOf(VERSION),
        peerEndpoints: [origin.id],
      };
      const rewriter = new SnapshotRewriter((header) => standbyHeader(header, seed));
      rewriter.push(origin.snapshot());
      load(this.applier, bytesOf(rewriter));
      this.#round = origin.#round + 1;
    }
    this.write();
  }

  get state(): ReplicationState {
    return this.applier.replication ?? initialState(this.id);
  }

  /** Everything that must be equal in a primary and its standby. */
  get data(): object {
    const { digest, historySlot, store } = this.applier;
    const { timeMs, agreedVersion } = store.state;
    return { digest, historySlot, timeMs, agreedVersion, contents: this.contentDigest };
  }

  get contentDigest(): string {
    return this.#withWriter(this.applier, contentDigestOf);
  }

  snapshot(applier: Applier = this.applier): Buffer {
    return this.#withWriter(applier, bytesOf);
  }

  configure(version: number): void {
    this.append({ kind: 'configuration', configuration: configurationOf(version) });
  }

  /** Applies one batch, which also holds the requests that are in `pending`, and returns the outcomes. */
  write(...requests: readonly Request[]): Outcome[] {
    const outcomes: Outcome[] = [];
    const sink = { settle: (_token: number, outcome: Outcome) => void outcomes.push(outcome) };
    for (const { code, args } of requests.map((each) => this.#commandOf(each)))
      this.pending.add(code, args, sink, 0, 0);
    this.#batches += 1;
    const tag = { round: this.#round, replica: 1 };
    const header: BatchHeader = { tag, stampMs: this.nowMs, number: this.#batches, expire: true };
    this.append(
      encodeBatch(
        header,
        this.pending.submit(tag, Infinity, 0).map(({ bytes }) => bytes),
      ),
    );
    return outcomes;
  }

  /** Also checks that a replica that restarts before the entry, and never pauses, gets the same state. */
  append(value: Value): void {
    const { applier } = this;
    const restarted = new Applier(0, () => undefined, { hashSeed: 2 });
    if (applier.applied > 0) load(restarted, this.snapshot());
    const entry: Entry = { slot: applier.applied + 1, ballot: { round: 9, replica: 9 }, value };
    this.entries.push(entry);
    if (value.kind === 'configuration') this.#version = value.configuration.version;
    while (applier.applyStep(entry, () => true) === undefined) this.onPause?.();
    restarted.apply(entry);
    assert.deepEqual(restarted.state, applier.state, 'SameState');
    assert.ok(this.snapshot(restarted).equals(this.snapshot()), 'SameState: the snapshots are identical');
  }

  accepts(step: Request): void {
    assert.deepEqual(this.write(step), [OK]);
  }

  /** Checks that the step is refused for this reason, and leaves the replication state as it was. */
  refuses(step: Request, reason: RegExp): void {
    const before = this.applier.replication;
    assert.match(refusalOf(this.write(step)[0]), reason);
    assert.deepEqual(this.applier.replication, before, 'OnePrimary: a refused step has no effect');
  }

  /** The entries from a slot to the end of the log. */
  runFrom(slot: number): FollowedRun {
    const { applied, digest } = this.applier;
    const records = Buffer.concat(this.entries.filter((entry) => entry.slot >= slot).map(entryRecord));
    return {
      primary: this.id,
      records,
      through: applied,
      digest,
      completeThroughMs: this.nowMs,
      primarySlot: applied,
    };
  }

  /** The step that brings this standby up to date. */
  following(primary: LoggedCluster, changes: Partial<FollowedRun> = {}, capacity?: Capacity): QueuedCommand {
    const run = { ...primary.runFrom((this.state.following?.position.applied ?? 0) + 1), ...changes };
    return { code: INTERNAL.replicate, args: encodeRun(this.id, run, capacity) };
  }

  follow(primary: LoggedCluster): void {
    this.accepts(this.following(primary));
    assert.deepEqual(this.data, primary.data, 'StandbyEqualsPrimary');
  }

  /** Opens the next handover and gives it. Returns its number. */
  giveTo({ id: to }: LoggedCluster): number {
    const number = (this.state.handover?.number ?? 0) + 1;
    this.accepts({ step: 'open', number, to, endpoints: [to] });
    this.accepts({ step: 'give', number, to });
    return number;
  }

  switchTo(standby: LoggedCluster): void {
    const number = this.giveTo(standby);
    standby.follow(this);
    standby.accepts({ step: 'take', number });
    this.accepts({ step: 'drop', number, to: standby.id, receipt: standby.receipt });
    assert.deepEqual(this.data, standby.data, 'StandbyEqualsPrimary');
  }

  get receipt(): string {
    return this.state.taken?.receipt ?? assert.fail('nothing was taken');
  }

  read(line: string): Reply {
    const { code, args } = request(line);
    return this.applier.store.executor.execute(code, args, { nowMs: this.nowMs, random: 0 });
  }

  #commandOf(each: Request): QueuedCommand {
    if (typeof each === 'string') return request(each);
    return 'step' in each ? { code: INTERNAL.replicate, args: encodeStep(this.id, each) } : each;
  }

  #withWriter<Result>(applier: Applier, use: (writer: Chunks) => Result): Result {
    const view = applier.store.openView();
    const configurations = [{ from: 1, configuration: configurationOf(this.#version) }];
    const header = { cluster: this.id, applier: applier.state, configurations, store: view.header };
    const result = use(new SnapshotWriter(header, view));
    view.close();
    return result;
  }
}

export function primaryAndStandby(version: number = VERSION): [LoggedCluster, LoggedCluster] {
  const primary = new LoggedCluster('a', version);
  return [primary, new LoggedCluster('b', primary)];
}

export function refusalOf(outcome: Outcome | undefined): string {
  return outcome instanceof ErrorReply ? outcome.message : assert.fail('the request was not refused');
}

export function load(applier: Applier, snapshot: Buffer): void {
  const store = applier.store.createEmpty();
  const reader = new SnapshotReader(store);
  reader.push(snapshot);
  while (reader.step());
  applier.takeOver(reader.finish().header.applier, store);
}

function bytesOf(source: Chunks): Buffer {
  const chunks: Buffer[] = [];
  for (let chunk = source.next(); chunk !== undefined; chunk = source.next()) chunks.push(Buffer.from(chunk));
  return Buffer.concat(chunks);
}
