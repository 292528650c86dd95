/** Runs one simulation. The seed determines the cluster, the faults and the workload. */
import { UPLOAD_IDLE_MS_MAX } from '../src/kv/limits.ts';
import type { Cluster } from './cluster/cluster.ts';
import { type ClusterWorld, drawClusterWorld, form, startNemesis, startOperator } from './cluster-world.ts';
import type { CopyCounts } from './faults/copied-directories.ts';
import { endlessKey } from './expiries.ts';
import type { FaultCounts } from './faults/fault-options.ts';
import { FileRot } from './faults/file-rot.ts';
import { checkLostTail } from './lost-tail.ts';
import { checkSickDisks } from './sick-disks.ts';
import { History } from './clients/history.ts';
import { hasEvictionSettings } from './clients/eviction-calls.ts';
import { ChangingSubscribers } from './clients/changing-subscribers.ts';
import { Listeners } from './clients/listeners.ts';
import { LivenessChecker } from './checkers/liveness-checker.ts';
import type { NetworkCounts } from './network/network-options.ts';
import type { OperatorCounts } from './faults/membership-changer.ts';
import type { ClusterOptions } from './machine/cluster-options.ts';
import { Random } from './random.ts';
import { checkOnce } from './checkers/once-checker.ts';
import { ReplyChecker } from './checkers/reply-checker.ts';
import type { Time } from './runtime/time.ts';
import { CatchUpChecker } from './catch-up.ts';
import { beginRun, within } from './run-context.ts';
import { WatchChecker } from './checkers/watch-checker.ts';
import { Watchers, type WatchCounts } from './clients/watchers.ts';
import { isRolledBack } from './checkers/whole-or-nothing.ts';
import {
  Client,
  drawWorkloadOptions,
  readingOnly,
  withDocuments,
  type WorkloadOptions,
} from './clients/workload.ts';
import type { SearchCounts } from './model/naive-indexes.ts';
import { Violation } from './violation.ts';

/** In the other runs, the replicas behave as if they were in one zone. */
const MEASURED_SHARE = 0.3;

/**
 * Runs with leases have clients that only read. A client that writes to an isolated leader waits for the
 * reply, and so could not detect a stale read.
 */
const LEASE_READERS = 3;

/** The fraction of the runs without a data quota that use documents. No index fits the simulated quotas. */
const DOCUMENT_RUNS_SHARE = 0.35;

/** When the faults end, in virtual time. The workload continues a little longer. */
const CALM_MS = 30_000;
const LOAD_END_MS = CALM_MS + 3_000;
/**
 * If the faults allowed little progress, the workload continues in the calm phase until this many operations
 * have completed.
 */
export const ANSWERS_MIN = 300;
/**
 * The cluster needs a few seconds to recover after the faults end. Taking this long means that it does not
 * recover.
 */
const LOAD_LONGER_MS_MAX = 60_000;
/**
 * The time allowed for recovery, which covers several elections and every timeout. The longest timeout is for
 * an upload whose sender has died, which blocks other uploads until then.
 */
const RECOVERY_MS_MAX = UPLOAD_IDLE_MS_MAX + 5_000;
/** The cluster must then stay stable for long enough to reveal a latent conflict between candidates. */
const STEADY_MS = 3_000;
/** A key expires on the leader first, and the followers learn of it with the next heartbeat. */
const SPREAD_MS_MAX = 300;
/** The time limit for the final writes, which allows many round trips on the slowest network. */
const LAST_WRITES_MS_MAX = 5_000;
/** No client sets a TTL above 3 s, but clocks may be slow and an election may intervene. */
const EXPIRIES_MS_MAX = 6_000;
/** The time in which damage must be repaired, which covers two passes over many tiny segments. */
const REPAIR_MS_MAX = 180_000;
/** The time in which a watcher must receive all changes once the faults have ended. */
const LEVEL_MS_MAX = 5_000;

export interface RunResult {
  readonly seed: number;
  readonly hash: string;
  /** The number of initial members. */
  readonly replicas: number;
  readonly machines: number;
  readonly lease: boolean;
  readonly faults: FaultCounts;
  readonly operator: OperatorCounts;
  readonly copies: CopyCounts;
  /** The files that were damaged, by the kind of damage. */
  readonly damage: Readonly<Record<string, number>>;
  /** Replicas that exited permanently because they were removed or refused. */
  readonly retirements: number;
  readonly network: NetworkCounts;
  readonly leaderChanges: number;
  /** Processes that exited on their own, as they must after a disk error. */
  readonly deaths: number;
  readonly snapshotsTaken: number;
  /** Snapshots that lagging replicas installed from a peer. */
  readonly snapshotsInstalled: number;
  readonly operations: number;
  readonly answered: number;
  readonly notDone: number;
  readonly unknown: number;
  readonly stale: number;
  readonly rolledBack: number;
  readonly replayed: number;
  readonly sessionsGone: number;
  readonly checked: number;
  readonly evictions: number;
  readonly searches: SearchCounts;
  /** Replicas that started, or installed a snapshot, and then had a search index. */
  readonly indexesRecovered: number;
  readonly watched: WatchCounts;
  /** Pub/sub messages, counted once for each subscriber. */
  readonly deliveries: number;
  readonly slots: number;
  readonly virtualMs: number;
}

/** What the recording of a trace changes in a run. */
export interface Variation {
  readonly onStart?: Cluster['onStart'];
  readonly cluster?: Partial<ClusterOptions>;
  readonly workload?: Partial<WorkloadOptions>;
  readonly loadLongerMsMax?: number;
}

/** Throws if a checker or an assertion fails. `readable` receives the trace, line by line. */
export function runSeed(
  seed: number,
  readable?: (line: string) => void,
  variation: Variation = {},
): RunResult {
  const random = new Random(seed);
  const measuresRoundTrips = random.fork('round trips').chance(MEASURED_SHARE);
  const world = drawClusterWorld(random, beginRun(readable), { measuresRoundTrips, ...variation.cluster });
  const { time, trace, network, cluster, founders } = world;
  cluster.onStart = variation.onStart;
  const history = new History();
  form(world);
  const startMs = time.now;
  const nemesis = startNemesis(random, world, startMs + CALM_MS);
  const operator = startOperator(random, world, startMs + LOAD_END_MS);
  const rot = new FileRot(world, random.fork('rot'), startMs + CALM_MS);
  const requestCounts = new Map<number, number>();
  cluster.copies.begin({ random: random.fork('copies'), untilMs: startMs + CALM_MS, history, requestCounts });
  startClients(random, world, history, requestCounts, startMs + LOAD_END_MS, variation);
  const watchers = new Watchers(random.fork('watchers'), () => cluster.servers, time, history, trace);
  watchers.start();
  const requestLog = { history, requestCounts, time };
  const listeners = new Listeners(random.fork('listeners'), () => cluster.servers, requestLog);
  listeners.runUntil(startMs + LOAD_END_MS);
  const subscribers = new ChangingSubscribers(random.fork('subscribers'), () => cluster.servers, time);
  subscribers.runUntil(startMs + LOAD_END_MS);
  runLoad(time, history, startMs + LOAD_END_MS, variation.loadLongerMsMax);
  within(time, REPAIR_MS_MAX, 500, () => rot.fault);
  awaitRecovery(cluster, time, history);
  subscribers.publishLast(cluster.members, history, requestCounts);
  within(time, LAST_WRITES_MS_MAX, 50, () => subscribers.fault);
  checkLiveness(world, history, requestCounts);
  awaitDeliveries(time, watchers, listeners);
  const checker = checkOutcome(cluster, history, watchers);
  checkSickDisks(world, random.fork('sick disks'));
  const hasLostTail = checkLostTail(world, random.fork('lost tail'));
  return {
    seed,
    hash: trace.hash,
    replicas: founders,
    machines: cluster.machines.length,
    lease: cluster.options.lease,
    faults: nemesis.counts,
    operator: operator.counts,
    copies: cluster.copies.counts,
    damage: { ...rot.counts, 'end of a log lost': Number(hasLostTail) },
    retirements: cluster.placement.retirements,
    network: network.counts,
    leaderChanges: cluster.leaderChanges,
    deaths: cluster.deaths,
    snapshotsTaken: cluster.snapshotsTaken,
    snapshotsInstalled: cluster.snapshotsInstalled,
    operations: history.operations.length,
    answered: history.answered,
    notDone: history.notDone,
    unknown: history.unknown,
    stale: history.stale,
    rolledBack: history.operations.filter(isRolledBack).length,
    replayed: history.replayed,
    sessionsGone: history.sessionsGone,
    checked: checker.checked,
    evictions: checker.eviction?.evictions ?? 0,
    searches: checker.searches,
    indexesRecovered: cluster.indexesRecovered,
    watched: watchers.counts,
    deliveries: listeners.deliveries,
    slots: cluster.chosen.last,
    virtualMs: time.now - startMs,
  };
}

function awaitDeliveries(time: Time, watchers: Watchers, listeners: Listeners): void {
  watchers.calmDown();
  listeners.publishLast();
  within(time, LEVEL_MS_MAX, 50, () => watchers.fault ?? listeners.fault);
  listeners.check();
}

function awaitRecovery(cluster: Cluster, time: Time, history: History): void {
  const { configurations } = cluster.chosen;
  let version: number | undefined;
  // Once the last old member has left, the version may rise although the cluster looks idle.
  do {
    within(time, cluster.diskBusyMs + RECOVERY_MS_MAX, 500, () => notRecovered(cluster, history));
    version = configurations.newest?.version;
    time.runUntil(time.now + STEADY_MS);
  } while (configurations.newest?.version !== version);
  within(time, SPREAD_MS_MAX, 20, () => notRecovered(cluster, history));
  cluster.checkHeld(1);
}

/** Checks the data of the replicas and everything that clients have seen. */
function checkOutcome(cluster: Cluster, history: History, watchers: Watchers): ReplyChecker {
  cluster.checkContents();
  const checker = new ReplyChecker(cluster.chosen, history, cluster.options);
  checker.check();
  checkOnce(history);
  new WatchChecker(checker).check(watchers.stories);
  return checker;
}

function runLoad(time: Time, history: History, endMs: number, longerMsMax = LOAD_LONGER_MS_MAX): void {
  time.runUntil(endMs);
  while (history.answered < ANSWERS_MIN) {
    if (time.now > endMs + longerMsMax) {
      throw new Violation(`Liveness: only ${history.answered} operations have completed`);
    }
    time.runUntil(time.now + 100);
  }
}

function startClients(
  random: Random,
  { cluster, time }: { readonly cluster: Cluster; readonly time: Time },
  history: History,
  requestCounts: Map<number, number>,
  endMs: number,
  { workload }: Variation,
): void {
  const drawn = drawWorkloadOptions(random.fork('workload'), endMs, ANSWERS_MIN);
  history.hasDocuments =
    cluster.options.dataQuotaBytes === undefined && random.fork('documents').chance(DOCUMENT_RUNS_SHARE);
  const options = history.hasDocuments ? withDocuments(drawn) : drawn;
  const readers = cluster.options.lease ? LEASE_READERS : 0;
  for (let number = 1; number <= options.clients + readers; number += 1) {
    const own = random.fork(`client ${number}`);
    const load = { ...(number <= options.clients ? options : readingOnly(options)), ...workload };
    new Client(number, own, load, time, () => cluster.servers, history, requestCounts).start();
  }
}

/**
 * After the faults, there must be one leader, all replicas must be caught up, and no request may be pending.
 * Returns a description of the first unmet condition.
 */
function notRecovered(cluster: Cluster, history: History): string | undefined {
  if (cluster.leader === undefined) return 'Liveness: no leader after the faults have ended';
  const { last } = cluster.chosen;
  const { dataQuotaBytes } = cluster.options;
  const smallest = Math.min(...cluster.members.map((machine) => machine.affordableScriptBytes));
  const leastData = Math.min(...cluster.members.map((machine) => machine.dataBytes));
  // The budget does not rise while a member is absent, because that member may be small.
  const hasLostMember = cluster.members.length < (cluster.chosen.configurations.newest?.members.length ?? 0);
  for (const { place, replica } of cluster.members) {
    if (replica === undefined) return `Liveness: replica ${place} is not running after the faults have ended`;
    const { applied, ready, unreadyReasons, data, scriptMemory } = replica.clients.status();
    if (applied !== last) return `Liveness: replica ${place} has applied ${applied} of ${last} slots`;
    if (!ready) return `Liveness: replica ${place} is not ready: ${unreadyReasons.join(', ')}`;
    if (dataQuotaBytes !== undefined && data.configuredQuotaBytes !== dataQuotaBytes) {
      return `Liveness: replica ${place} does not know the quota of ${dataQuotaBytes} bytes`;
    }
    const { budgetBytes } = scriptMemory;
    if (hasLostMember ? budgetBytes > smallest : budgetBytes !== smallest) {
      return `ScriptsFitEveryMember: replica ${place} allows scripts ${budgetBytes} bytes, and the smallest member can afford ${smallest}`;
    }
    if (hasLostMember ? data.safeQuotaBytes > leastData : data.safeQuotaBytes !== leastData) {
      return `DataFitsEveryMember: replica ${place} has a safe quota of ${data.safeQuotaBytes} bytes, and the smallest member can hold ${leastData}`;
    }
  }
  const [lingering] = cluster.lingering;
  if (lingering !== undefined)
    return `Liveness: replica ${lingering.place} was removed, and its process still runs`;
  if (history.acknowledged > last)
    return 'AcknowledgedIsKept: the log ends before the last acknowledged slot';
  if (history.uploadsInFlight > 0) return 'Liveness: an upload has not ended';
  const late = history.operations.findLast(
    (operation) => operation.outcome === undefined && isAlive(cluster, operation.process),
  );
  return late === undefined ? undefined : `Liveness: a request of client ${late.client} never got a reply`;
}

function isAlive(cluster: Cluster, process: number): boolean {
  return cluster.machines.some((machine) => machine.isUp && machine.incarnation === process);
}

/** After the faults, writes are answered, expired keys disappear, and every replica serves its log. */
function checkLiveness(
  { time, cluster }: ClusterWorld,
  history: History,
  requestCounts: Map<number, number>,
): void {
  const isUnbounded = cluster.options.dataQuotaBytes === undefined && !hasEvictionSettings(history);
  const lastWrites = new LivenessChecker(cluster.members, time, history, requestCounts, isUnbounded);
  within(time, LAST_WRITES_MS_MAX, 50, () => lastWrites.fault);
  within(time, EXPIRIES_MS_MAX, 50, () => endlessKey(cluster.members));
  const servedLogs = new CatchUpChecker(cluster.members, cluster.chosen);
  within(time, LAST_WRITES_MS_MAX, 50, () => servedLogs.fault);
}
