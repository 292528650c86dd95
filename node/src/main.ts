/** The program that runs one replica: it parses the options and connects the parts. */
import { randomBytes, randomInt } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { openCredentials } from './process/options/credentials.ts';
import { RecentEvents } from './servers/admin/console/recent-events.ts';
import type { Capacity } from '../lib/admin-api/capacity.ts';
import { LogFeed } from './servers/admin/log-feed.ts';
import { AdminServer } from './servers/admin/server.ts';
import { ShardRoutes } from './servers/admin/shard-routes.ts';
import { SharedRetention } from './servers/admin/shared-retention.ts';
import { ApplyTrail, TRAIL_NAME, TrailFile } from './process/apply-trail.ts';
import { Bootstrap } from './process/bootstrap/bootstrap.ts';
import { optionsOrExit } from '../lib/cli/command-line.ts';
import { CapacityCheck } from './process/setup/capacity-check.ts';
import { capacityReport } from './process/serving/capacity-report.ts';
import { CopyCheck } from './process/recovery/copy-check.ts';
import { IdentityGuard } from './process/peers/identity-guard.ts';
import { directoryFailure } from './process/recovery/directory-failure.ts';
import { ConnectionLimiter } from '../lib/net/connection-limits.ts';
import { descriptorsMax } from '../lib/net/descriptor-limit.ts';
import { shareDescriptors } from './process/setup/descriptors.ts';
import { InvalidInput, NewerData } from '../lib/errors.ts';
import { haltedEvent, interruptedEvent, readFailedEvent } from './process/recovery/halt-log.ts';
import { HttpApiServer } from './servers/http/server.ts';
import { processLogger } from '../lib/logging/process-logger.ts';
import { LogThrottle } from '../lib/logging/log-throttle.ts';
import { WebSocketLinks } from './link/websocket-links.ts';
import { LivenessThread } from './link/liveness/liveness-thread.ts';
import { DigestCheckpoints } from './observe/digest-checkpoints.ts';
import { DiskSpace } from './observe/disk-space.ts';
import type { NoticeName, ReplicaEvent } from './events/replica-events.ts';
import { logLines } from './observe/log-lines.ts';
import { ReplicaMetrics } from './observe/metrics.ts';
import { registerPlaintextMetrics } from './observe/plaintext-metrics.ts';
import { heapLimitBytes } from './observe/process-gauges.ts';
import { registerRetentionMetric } from './observe/retention-metric.ts';
import { WriteTimer } from './observe/write-timer.ts';
import { MemberAddresses, REVIEW_INTERVAL_MS } from './process/bootstrap/member-addresses.ts';
import { parseOptions } from './process/options/options.ts';
import { ballotText, type ReplicaId, replicaText } from './paxos/ballot.ts';
import { TIMING } from './paxos/timing.ts';
import { VERSION } from './paxos/cluster-version.ts';
import { type StartTimer, timersOn } from '../lib/net/pausable-timer.ts';
import { acceptsConnections } from '../lib/net/port-trial.ts';
import { PROCESS_DIED } from '../lib/admin-api/halt.ts';
import type { ApplyFailure } from './replica/apply/apply-failure.ts';
import { TICK_MS } from './replica/limits.ts';
import type { ReplicaApi, ReplicaStatus } from './replica/replica-api.ts';
import type { AssembledReplica } from './replica/assemble.ts';
import { LiveBudget } from './flow/guard/live-budget.ts';
import { MemoryGuard } from './flow/guard/guard.ts';
import { ProcessMemory } from './flow/guard/process-memory.ts';
import { type Started, type StartOptions, startReplica } from './replica/start.ts';
import { BackgroundThrottle } from './flow/background-throttle.ts';
import { ClientPause } from './servers/resp/client/client-pause.ts';
import { ClusterClients } from './servers/resp/client/cluster-clients.ts';
import { ClientMemory } from './flow/memory/client-memory.ts';
import { CLIENTS_MAX } from './servers/resp/limits.ts';
import { Diagnostics } from './servers/resp/diagnostics/diagnostics.ts';
import { RdbTransfers } from './servers/resp/rdb-transfers.ts';
import { Saves } from './servers/resp/saves.ts';
import { RespServer } from './servers/redis-port/server.ts';
import { REVIEW_INTERVAL_MS as MASTER_REVIEW_INTERVAL_MS } from './servers/sentinel/limits.ts';
import { MasterAgreement } from './servers/sentinel/master-agreement.ts';
import { SentinelServer } from './servers/sentinel/server.ts';
import { PollingDirectory } from './sharding/polling-directory.ts';
import { relayMessages } from './sharding/shard-relay.ts';
import { finishSplits } from './sharding/split-finisher.ts';
import { PAXOSKV_VERSION } from '../lib/release.ts';
import { memoryLowNotices, memoryResizedText } from './process/setup/memory-notices.ts';
import { RefusalLog } from './process/serving/refusal-log.ts';
import { logPlaintextConnections, plaintextWarning } from './process/setup/plaintext-notices.ts';
import { guardStartup } from './process/setup/startup-memory.ts';
import { setV8Flags } from './process/v8-flags.ts';
import { Shutdown } from './process/shutdown.ts';
import { DIRECTORY_MODE, DiskFiles } from './storage/files/disk-files.ts';
import {
  copyOnWriteFileSystem,
  copyOnWriteWarning,
  supportsPreallocation,
} from './storage/files/file-system.ts';
import { lockDirectory } from './storage/files/lock.ts';
import { preallocationWarning, Preallocator } from './storage/files/preallocator.ts';
import type { WriteAheadLog } from './storage/write-ahead-log.ts';
import { LogPrinter } from './storage/log-printer.ts';
import { requireKnownVersionAtStart } from './process/stored-version.ts';
import { PORT_NAMES } from '../lib/tls/plaintext-connections.ts';
import { missingPackagesText } from './observe/trace/missing-packages.ts';
import { openTracing, type TracingParts } from './observe/trace/open-tracing.ts';
import type { TracesChoice } from './process/options/traces-options.ts';
import { WatchHub } from './watch/watch-hub.ts';
import { watchLimitsFor } from './watch/limits.ts';
import { heldVersionText } from './process/serving/held-version.ts';
import { REAL_LOOP } from './flow/event-loop.ts';

/** The size of one log segment, which holds a second or two of writes at full speed. */
const SEGMENT_BYTES = 32 * 1024 * 1024;
/**
 * How often the replica measures the disk, reads its memory limit and checks whether writes are being
 * refused.
 */
const CAPACITY_REVIEW_MS = 1_000;
const CLUSTER_ID_BYTES = 16;
/** The data directory is damaged or in use: a restart does not help. */
const EXIT_REFUSED = 3;
/** A write failed, or the data directory can't be used now: supervisors restart the replica. */
const EXIT_TRY_AGAIN = 1;
const EXIT_USAGE = 2;
/** The replica has left its cluster permanently, so a restart does not help either. */
const EXIT_RETIRED = { removed: 4, forgot: 5, superseded: 5, outdated: 6 } as const;

const options = optionsOrExit(() => parseOptions(process.argv.slice(2), process));
const logger = processLogger(options.log);
const budget = new LiveBudget(options.memoryLimitBytes, heapLimitBytes());
const memory = budget.shares;

const digests = new DigestCheckpoints(options.falsifiesDigests, () => replica?.contentChecks.latest);
let replica: AssembledReplica | undefined;
let links: WebSocketLinks | undefined;
let bootstrap: Bootstrap | undefined;
let memberAddresses: MemberAddresses | undefined;
let identityGuard: IdentityGuard | undefined;
let diagnostics: Diagnostics | undefined;
let log: WriteAheadLog | undefined;
let feed: LogFeed | undefined;
const writes = new WriteTimer(() => performance.now());
const hub = new WatchHub({
  defer: setImmediate,
  limits: watchLimitsFor(memory.historyBytes, memory.commandBytes),
});

const diskSpace = new DiskSpace(options.directory);
const metrics = new ReplicaMetrics({
  version: PAXOSKV_VERSION,
  status: () => {
    if (replica === undefined) throw new Error('no metrics before the replica runs');
    return replica.clients.status();
  },
  logBytes: () => log?.bytes ?? 0,
  unwrittenBytes: () => log?.unwrittenBytes ?? 0,
  writeUnderWayMs: () => writes.underWayMs,
  queueDepths: () => replica?.flowMonitor.queueDepths ?? {},
  writeRateLimit: () => replica?.flowMonitor.writeRateLimit ?? 0,
  watchCounts: () => hub.counts,
  broker: () => replica?.clients.broker,
  digests,
  diskSpace,
  memoryLimitBytes: options.memoryLimitBytes,
  certificateEndMs: () => access.tls?.certificateEndMs,
});
registerRetentionMetric(metrics.registry, () => replica?.snapshots.retention.bytes ?? 0);
const recentEvents = new RecentEvents(Date.now);
const writeLine = logLines(logger);
const observe = (event: ReplicaEvent): void => {
  metrics.observe(event);
  writeLine(event);
  recentEvents.observe(event);
  diagnostics?.observe(event);
  if (event.kind === 'applied') feed?.noteApplied();
  else if (event.kind === 'retired') leave(EXIT_RETIRED[event.why]);
};
/** Replaced by an orderly shutdown once the replica runs. */
let leave = (code: number): void => process.exit(code);
/** Closes everything but the admin port; set once the replica runs. */
let stopServing: (() => void) | undefined;
let trail: ApplyTrail | undefined;
/** Undefined if tracing is disabled. Its packages are not loaded in that case. */
const tracing = options.traces === undefined ? undefined : await traces(options.traces);
const processMemory = new ProcessMemory();
const capacity = new CapacityCheck(memory, processMemory, (text) =>
  end(EXIT_USAGE, 'memory-too-small', text),
);
const memoryGuard = new MemoryGuard(memory, {
  memory: processMemory,
  nowMs: () => performance.now(),
  onChange: memoryLowNotices(memory, (text) => notice('memory-low', text)),
});
budget.onResize(() => {
  memoryGuard.resize(memory);
  hub.resize(watchLimitsFor(memory.historyBytes, memory.commandBytes));
  notice('memory-resized', memoryResizedText(memory));
});
const incarnation = randomInt(1, 2 ** 48 - 1);

// Opened after the observer, which gets a message when a file changes, and before all other parts, since an
// invalid file is an invalid option.
const access = validOrEnd(() =>
  openCredentials(
    options.access,
    (text, isValid) => notice(isValid ? 'file-read-again' : 'file-refused', text),
    options.sentinel?.passwordFile,
  ),
);
if (access.tls?.plaintext !== undefined) {
  registerPlaintextMetrics(metrics.registry, PORT_NAMES, access.tls.plaintext);
  logPlaintextConnections(access.tls.plaintext, (text) => notice('tls', text));
}
const descriptors = validOrEnd(() => shareDescriptors(descriptorsMax()));
const liveness = new LivenessThread(({ message }) =>
  end(
    EXIT_TRY_AGAIN,
    'liveness-failed',
    `the liveness thread failed, so this replica is stopping: ${message}`,
  ),
);
void liveness.started.then(setV8Flags);
const endStartupGuard = guardStartup(memoryGuard, memory, liveness.started);

function validOrEnd<T>(make: () => T): T {
  try {
    return make();
  } catch (error) {
    if (!(error instanceof InvalidInput)) throw error;
    end(EXIT_USAGE, 'bad-option', error.message);
  }
}

/** `event`: see `docs/reference/logs.md`. */
function end(code: number, event: string, text: string): never {
  logger.log('error', event, text);
  process.exit(code);
}

function refuseDirectory(error: Error): never {
  if (error instanceof NewerData) {
    observe({
      kind: 'retired',
      why: 'outdated',
      reason: `cannot use ${options.directory}: ${error.message}`,
    });
    process.exit(EXIT_RETIRED.outdated);
  }
  const { isTemporary, text } = directoryFailure(options.directory, error);
  if (isTemporary) end(EXIT_TRY_AGAIN, 'directory-unavailable', text);
  end(EXIT_REFUSED, 'refused-directory', text);
}

function makeLinks(self: ReplicaId): WebSocketLinks {
  return new WebSocketLinks(
    {
      identity: () => {
        if (replica === undefined) throw new Error('no link before the replica runs');
        const { cluster, diskState } = replica.peerRegistry;
        const bootstrapped = cluster !== undefined && replica.core.role !== 'unjoined';
        const intent = cluster === undefined ? bootstrap?.intent : undefined;
        const figures = { scriptMemory: memory.commandBytes, dataMemory: memory.dataBytes };
        const versions = { supports: VERSION, versionMax: options.versionMax };
        return { cluster, replica: self, bootstrapped, intent, diskState, ...versions, ...figures };
      },
      listenHost: options.listenHost,
      listenPort: options.listenPorts.peerPort,
      addresses: options.addresses,
      announces: options.announces,
      observer: observe,
      random: Math.random,
      secrets: access.clusterSecrets,
      tls: access.tls,
      pendingMax: descriptors.unauthenticated,
      logBytes: memory.logBytes,
      pulseDialler: liveness,
    },
    {
      hello: (peer, hello) => {
        replica?.router.hello(peer, hello);
        memberAddresses?.note(peer, hello);
      },
      probed: (hello) => bootstrap?.onProbed(hello),
      checkDisk: (peer, hello) => identityGuard?.check(peer, hello),
      previewDisk: (peer, hello) => identityGuard?.preview(peer, hello),
      mustStop: (kind, reason) => identityGuard?.onRefused(kind, reason),
      up: (peer) => replica?.router.linkUp(peer),
      down: (peer) => replica?.router.linkDown(peer),
      pulse: (peer, leader) => replica?.router.pulse(peer, leader),
      frame: (peer, bytes) => replica?.router.frame(peer, bytes),
    },
  );
}

function traces(choice: TracesChoice): Promise<TracingParts> {
  return openTracing({
    ...choice,
    release: PAXOSKV_VERSION,
    random: Math.random,
    lost: (text) => notice('traces-lost', text),
  }).catch((error: unknown) => {
    const text = missingPackagesText(error);
    if (text === undefined) throw error;
    return end(EXIT_USAGE, 'bad-option', text);
  });
}

function notice(name: NoticeName, text: string): void {
  observe({ kind: 'notice', name, text });
}

const descriptorReports = new LogThrottle();

function reportNoDescriptor({ message }: Error): void {
  if (!descriptorReports.admits()) return;
  notice('no-space', `cannot open a log file, retrying: ${message}. Raise the open file limit`);
}

/** Call this only while the directory is locked. */
function openTrail(): ApplyTrail {
  const file = new TrailFile(path.join(options.directory, TRAIL_NAME), ({ message }) =>
    notice('apply-interrupted', `cannot record the progress of log replay: ${message}`),
  );
  const opened = new ApplyTrail(file);
  if (opened.previous !== undefined) observe(interruptedEvent(opened.previous, memory.limitBytes));
  trail = opened;
  process.on('exit', () => trail?.remove());
  return opened;
}

function halt(failure: ApplyFailure): void {
  // The record of a command that ends the process stays for the next start.
  if (failure.halt.error !== PROCESS_DIED) trail?.remove();
  trail = undefined;
  observe(haltedEvent(failure));
  // Watches may have queued part of the failed command. A jump in the revision ends them all, and discards
  // their queues.
  hub.reset((replica?.clients.status().revision ?? 0) + 1);
  stopServing?.();
}

function start(): void {
  let copyCheck: CopyCheck;
  try {
    mkdirSync(options.directory, { recursive: true, mode: DIRECTORY_MODE });
    lockDirectory(options.directory);
    requireKnownVersionAtStart(options.directory);
    copyCheck = new CopyCheck({ ...options, notice });
  } catch (error) {
    refuseDirectory(error as Error);
  }
  if (copyCheck.refusal !== undefined)
    return observe({ kind: 'retired', why: 'superseded', reason: copyCheck.refusal });
  const applyTrail = openTrail();
  startReplica(
    {
      files: new DiskFiles(options.directory, reportNoDescriptor),
      logOptions: logOptions(),
      copied: copyCheck.copied,
      incarnation,
      addresses: options.addresses,
      digests,
      hashSeed: randomInt(2 ** 32),
      clock: { nowMs: () => performance.now(), clockMs: Date.now },
      random: Math.random,
      defer: setImmediate,
      after: (delayMs, callback) => REAL_LOOP.after(delayMs, callback),
      throttle: new BackgroundThrottle().take,
      observe,
      timing: TIMING,
      storeListener: hub,
      makeGate: (through) => capacity.around(applyTrail.begin(through)),
      onLoading: capacity.reviewLoading,
      halted: halt,
      noteLeader: liveness.noteLeader,
      readFailed: (command, details) => observe(readFailedEvent(command, details)),
      traceHook: tracing?.traceHook,
      versionMax: options.versionMax,
      lease: options.lease,
      quorumLossTimeoutMs: options.quorumLossTimeoutMs,
      verifyIntervalMs: options.verifyIntervalMs,
      dataQuotaBytes: options.dataQuotaBytes,
      memory,
      memoryPressure: memoryGuard,
      reviewMemory: memoryGuard.review,
      makeLinks: ({ replica: self }) => {
        links = makeLinks(self);
        return links;
      },
    },
    (error, started) => {
      if (error !== undefined) refuseDirectory(error);
      run(started, copyCheck);
    },
  );
}

function logOptions(): StartOptions['logOptions'] {
  const copying = copyOnWriteFileSystem(options.directory);
  if (copying !== undefined) notice('no-space', copyOnWriteWarning(options.directory, copying));
  const preallocator = supportsPreallocation(options.directory)
    ? new Preallocator(options.directory, (reason) =>
        notice('preallocation-failed', preallocationWarning(reason)),
      )
    : undefined;
  return {
    segmentBytes: SEGMENT_BYTES,
    overwritesTakeSpace: copying !== undefined,
    preallocate: preallocator?.preallocate,
    generateReplicaId: () => randomInt(1, 2 ** 48 - 1),
    fatal: (error) =>
      end(EXIT_TRY_AGAIN, 'disk-failed', `the disk failed, so this replica is stopping: ${error.message}`),
    onWrite: () => writes.begin(),
    onSynced: (bytes, records) => {
      observe({ kind: 'logSynced', durationMs: writes.end(), bytes, records });
    },
  };
}

function makeBootstrap({ replica: running, recovered }: Started): Bootstrap {
  return new Bootstrap({
    self: recovered.replica,
    addresses: options.addresses,
    peers: options.peers,
    versionMax: options.versionMax,
    isEmpty: () => running.peerRegistry.isEmpty,
    probe: (host, port, done) => links?.probe(host, port, done),
    generateClusterId: () => randomBytes(CLUSTER_ID_BYTES).toString('hex'),
    bootstrap: (cluster, configuration) => running.admin.createCluster(cluster, configuration),
    observe,
    clock: { nowMs: () => performance.now(), clockMs: Date.now },
    after: (delayMs, act) => void setTimeout(act, delayMs),
  });
}

function makeMemberAddresses({ replica: running, recovered }: Started, by: WebSocketLinks): MemberAddresses {
  return new MemberAddresses({
    self: recovered.replica,
    peers: options.peers,
    cluster: () => running.peerRegistry.cluster,
    configuration: () => running.core.configurations.latest,
    mayConfigure: () => running.core.leadership?.mayConfigure === true,
    isUp: (peer) => by.isUp(peer),
    hello: () => by.myHello('probe', undefined),
    probe: (host, port, done) => by.probe(host, port, done),
    acceptsConnections,
    redirect: (peer, target) => by.redirect(peer, target),
    // The next review sees the result.
    move: (id, addresses) => running.admin.move(id, addresses, () => {}),
    observe,
    clock: { nowMs: () => performance.now(), clockMs: Date.now },
  });
}

function listening(error: Error | undefined): void {
  if (error !== undefined) end(EXIT_USAGE, 'cannot-listen', `cannot listen: ${error.message}`);
}

function capacityOf(status: ReplicaStatus): Capacity {
  const memoryUsage = { memoryBytes: processMemory.residentBytes(), memoryLimitBytes: memory.limitBytes };
  return capacityReport(status, { ...memoryUsage, ...diskSpace.usage });
}

/** The disk is measured in the background, so that the status never waits for it. */
function watchCapacity({ clients, memoryUpdates, snapshots }: AssembledReplica): void {
  const refusals = new RefusalLog(notice);
  const reviewDisk = async (): Promise<void> => {
    await diskSpace.ask();
    const { diskTotalBytes, diskUsedBytes } = diskSpace.usage;
    snapshots.reviewRetention(options.standbyRetentionBytes, diskTotalBytes - diskUsedBytes);
  };
  void reviewDisk();
  setInterval(() => {
    void reviewDisk();
    budget.review();
    memoryUpdates.review();
    refusals.review(capacityOf(clients.status()).writesRefused, performance.now());
  }, CAPACITY_REVIEW_MS).unref();
}

/**
 * The drain time lets a load balancer drop this replica first, so that the clients reconnect to another one.
 */
async function disconnectClients(clientServers: readonly Closable[]): Promise<number> {
  await delay(options.drainMs);
  const servers = clientServers.filter((server) => server instanceof RespServer);
  const counts = await Promise.all(servers.map((server) => server.disconnectClients()));
  const closed = counts.reduce((sum, count) => sum + count, 0);
  notice('clients-closed', `closed connections of Redis clients at the request of the admin port: ${closed}`);
  return closed;
}

function makeDirectory({ clients, replication, servingGate }: AssembledReplica): PollingDirectory {
  const directory = new PollingDirectory({
    replica: clients,
    replication,
    routing: clients.availability,
    gate: servingGate,
    loadBalancer: options.loadBalancer,
    secrets: access.clusterSecrets,
    tls: access.tls,
    observe,
  });
  relayMessages(clients, directory, observe);
  finishSplits({ directory, replication, delayMs: options.handoverDelayMs, observe });
  return directory;
}

function makeAdminServer(
  started: Started,
  directory: PollingDirectory,
  clientServers: readonly Closable[],
): AdminServer {
  feed = new LogFeed(started.replica);
  return new AdminServer({
    replica: { status: () => (identityGuard ?? started.replica.clients).status() },
    admin: started.replica.admin,
    replication: started.replica.replication,
    shardRoutes: new ShardRoutes({ directory, replica: started.replica.clients }),
    pacer: started.replica.pacer,
    host: options.addresses.host,
    listenHost: options.listenHost,
    listenPort: options.listenPorts.adminPort,
    secrets: access.clusterSecrets,
    standbySecrets: access.standbySecrets,
    tls: access.tls,
    observer: observe,
    limiter: limiterFor(descriptors.admin),
    liveness,
    metrics,
    log: started.log,
    feed,
    retention: new SharedRetention(started.replica.snapshots.retention, started.replica.peerQueries),
    digests,
    backups: started.replica.backups,
    contentChecks: started.replica.contentChecks,
    disconnectClients: () => disconnectClients(clientServers),
    takeSnapshot: (done) => started.replica.snapshots.request(done),
    release: PAXOSKV_VERSION,
    capacityOf,
    console: {
      replica: started.replica.clients,
      latencies: () => metrics.latencies,
      writeUnderWayMs: () => writes.underWayMs,
      recentEvents,
      directory,
      passwords: access.passwords,
      clientsShowCertificates: options.access.tls?.clientAuthority !== undefined,
      writes: options.consoleWrites,
    },
    logger,
  });
}

/** The memory guard joins the ticks, because with one timer an idle process wakes up half as often. */
function startTicks({ loop }: AssembledReplica): NodeJS.Timeout {
  endStartupGuard();
  return setInterval(() => {
    memoryGuard.review();
    loop.tick();
  }, TICK_MS);
}

function run(started: Started, copyCheck: CopyCheck): void {
  ({ replica, log } = started);
  const running = started.replica;
  const served = tracing?.around(running.clients, started.recovered.replica) ?? running.clients;
  running.clients.sessions.requests = served;
  const own = replicaText(started.recovered.replica);
  logger.context = () => {
    const { promised } = running.core;
    const ballot = promised.round === 0 ? undefined : ballotText(promised);
    return { cluster: running.peerRegistry.cluster, replica: own, ballot };
  };
  logStart(own, started.recovered.cutBytes);
  copyCheck.record();
  watchCapacity(running);
  const shards = makeDirectory(running);
  // A part is removed from its list when it is closed, because a halt closes these long before the shutdown.
  const clientServers = started.failure === undefined ? makeClientServers(served, started, shards) : [];
  const peerLinks = started.failure === undefined && links !== undefined ? [links] : [];
  const adminServer = makeAdminServer(started, shards, clientServers);
  for (const each of [...clientServers, adminServer]) each.listen(listening);
  const heart = startTicks(running);
  bootstrap = makeBootstrap(started);
  memberAddresses = links && makeMemberAddresses(started, links);
  identityGuard =
    links && new IdentityGuard({ replica: running, links, copyCheck, peers: options.peers, notice });
  const addressReview = setInterval(() => memberAddresses?.review(), REVIEW_INTERVAL_MS);
  running.peerRegistry.waitsFor = () => bootstrap?.waitsFor;
  peerLinks[0]?.listen((error) => {
    listening(error);
    identityGuard?.begin();
    bootstrap?.begin();
  });

  let isStopped = false;
  const startTimer = timersOn(() => (isStopped ? undefined : running.core.pausableMs));
  const stop = (): void => {
    isStopped = true;
    clearInterval(heart);
    clearInterval(addressReview);
    shards.close();
    running.loop.close();
  };
  const shutdown = new Shutdown({
    drainMs: options.drainMs,
    leave: (done) => running.drain.begin(done),
    isCancellingWaits: () => running.clients.isCancellingWaits,
    startTimer,
    closeServers: (done) => closeAll(clientServers.splice(0), done, startTimer),
    stop,
    closeRest: (done) => {
      const rest = [adminServer, ...peerLinks.splice(0), tracing, copyCheck].filter(
        (part) => part !== undefined,
      );
      closeAll(rest, () => started.log.close(done));
    },
    notice: (text) => notice('shutting-down', text),
    exit: (code) => process.exit(code),
  });
  stopServing = () => {
    stop();
    closeAll([...clientServers.splice(0), ...peerLinks.splice(0)], () => {});
    shutdown.noteHalt();
  };
  if (started.failure !== undefined) halt(started.failure);
  leave = (code) => shutdown.end(code);
  const requestShutdown = (): void => shutdown.request();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, requestShutdown);
  if (options.exitWithParent) process.stdin.on('close', requestShutdown).resume();
}

function startMasterAgreement(
  served: ReplicaApi,
  { clients, peerQueries }: AssembledReplica,
): MasterAgreement {
  const agreement = new MasterAgreement({
    replica: served,
    availability: clients.availability,
    queries: peerQueries,
    sentinel: options.sentinel,
    clock: () => performance.now(),
  });
  setInterval(() => agreement.review(), MASTER_REVIEW_INTERVAL_MS).unref();
  return agreement;
}

function makeClientServers(
  served: ReplicaApi,
  started: Started,
  directory: PollingDirectory,
): (RespServer | HttpApiServer | SentinelServer)[] {
  const { listenHost, listenPorts, sentinel } = options;
  const limiter = limiterFor(descriptors.clients);
  const { availability } = started.replica.clients;
  const shared = {
    replica: served,
    availability,
    replication: started.replica.replication,
    sharding: { replication: started.replica.replication, directory },
    listenHost,
    observer: observe,
    tls: access.tls,
    limiter,
  };
  diagnostics = new Diagnostics(served, Date.now);
  const redis = {
    ...shared,
    diagnostics,
    pause: new ClientPause(),
    clusterClients: new ClusterClients(Date.now, started.replica.peerQueries),
    rdbTransfers: new RdbTransfers(started.replica.backups, observe),
    saves: new Saves(served, (done) => started.replica.snapshots.request(done), Date.now),
    passwords: access.passwords,
    memory: new ClientMemory(memory.clientsBytes, REAL_LOOP),
    loadBalancer: options.loadBalancer,
    clock: Date.now,
  };
  const agreement = startMasterAgreement(served, started.replica);
  const sentinelServer =
    sentinel &&
    new SentinelServer({
      ...shared,
      masterName: sentinel.masterName,
      agreement,
      portOffset: sentinel.announcedPort - options.addresses.redisPort,
      sentinels: sentinel.addresses,
      listenPort: sentinel.port,
      passwords: access.sentinelPasswords,
    });
  const httpServer = new HttpApiServer({
    ...shared,
    hub,
    memory: redis.memory,
    traced: tracing !== undefined,
    passwords: access.passwords,
    listenPort: listenPorts.httpPort,
    crashEnabled: options.crashRoute,
    printLog: new LogPrinter(new DiskFiles(options.directory)),
  });
  budget.onResize(() => {
    redis.memory.resize(memory.clientsBytes);
    httpServer.resize(memory.clientsBytes);
  });
  return [
    ...(sentinelServer === undefined ? [] : [sentinelServer]),
    new RespServer({
      ...redis,
      mode: 'plain',
      arrange: agreement.arrange,
      gateways: { sessions: started.replica.sessions, routing: availability },
      listenPort: listenPorts.redisPort,
    }),
    new RespServer({ ...redis, mode: 'cluster', listenPort: listenPorts.clusterPort }),
    httpServer,
  ];
}

function limiterFor(connections: number): ConnectionLimiter {
  return new ConnectionLimiter(connections, (text) => notice('accept-failed', text));
}

function logStart(own: string, cutBytes: number): void {
  const limited = descriptors.clients < CLIENTS_MAX ? `; ${descriptors.text}` : '';
  notice('started', `starting PaxosKV ${PAXOSKV_VERSION} as replica ${own}${limited}`);
  if (access.tls !== undefined) notice('tls', `using TLS: ${access.tls.text}`);
  if (access.tls?.plaintext !== undefined)
    notice('plaintext-allowed', plaintextWarning(options.access.tls?.clientAuthority !== undefined));
  const held = heldVersionText(options.versionMax, replica?.core.configurations.latest?.version);
  if (held !== undefined) notice('version-held', held);
  if (options.tracesNotice !== undefined) notice('traces-variable-refused', options.tracesNotice);
  if (cutBytes > 0) {
    const text = `removed ${cutBytes} incomplete bytes from the end of the log, which were never synced`;
    notice('log-cut', text);
  }
}

interface Closable {
  close(done: () => void, startTimer?: StartTimer): void;
}

function closeAll(parts: readonly Closable[], done: () => void, startTimer?: StartTimer): void {
  if (parts.length === 0) return done();
  let open = parts.length;
  const closed = (): void => {
    open -= 1;
    if (open === 0) done();
  };
  for (const part of parts) part.close(closed, startTimer);
}

start();
