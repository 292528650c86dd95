/** INFO reports the Redis fields that apply to PaxosKV, and PaxosKV's own fields under `# PaxosKV`. */
import { totalmem } from 'node:os';
import { countFunctions } from '../../../kv/scripts/libraries.ts';
import {
  databaseQuotaBytes,
  evictionPolicyOf,
  evictionSettingsOf,
} from '../../../kv/state/eviction-settings.ts';
import { ballotText, replicaText } from '../../../paxos/ballot.ts';
import type { ReplicaDetails, ReplicaStatus } from '../../../replica/replica-api.ts';
import type { AddedFields, DatabaseFigures } from '../../../sharding/survey/shard-figures.ts';
import type { SurveyedFigures } from '../../../sharding/survey/shard-survey.ts';
import { type CommandResult, LaterReply, Verbatim } from '../wire/client-reply.ts';
import { mayBeLettuce } from '../client/quirks/lettuce.ts';
import { isInPrimary, type ListedServer } from '../replication-roles.ts';
import { sharedId } from '../topology.ts';
import type { ServerContext } from '../server-context.ts';
import { rangeText } from '../../../../lib/sharding/ownership.ts';
import { PAXOSKV_VERSION, REDIS_VERSION } from '../../../../lib/release.ts';
import type { Caller } from '../client/caller.ts';
import { connectionCommand } from './connection-command.ts';
import { countedSubscriptions } from './counted-subscriptions.ts';
import { processMemory } from './process-memory.ts';
import { reportedModules } from './modules.ts';

/** A field with a list of values is repeated for each. */
type Fields = Record<string, string | number | string[]>;
type Section = (
  server: ServerContext,
  status: ReplicaStatus,
  details: ReplicaDetails,
  client: Asker,
) => Fields;
/** What the fields depend on. */
type Asker = Pick<Caller['client'], 'database' | 'libraryName' | 'protocol' | 'readOnly'>;

/** The memory that is in use when the program has been loaded, before it reads any data. */
const STARTUP_BYTES = processMemory().usedBytes;

const SECTIONS: Readonly<Record<string, Section>> = {
  Server: serverFields,
  Clients: clientsFields,
  Memory: memoryFields,
  Persistence: persistenceFields,
  Stats: statsFields,
  Replication: replicationFields,
  CPU: processorFields,
  Modules: (server, _status, _details, { database }) => ({
    module: reportedModules(server, database).map(
      ({ name, version }) => `name=${name},ver=${version},api=1,filters=0,usedby=[],using=[],options=[]`,
    ),
  }),
  Commandstats: commandFields,
  Errorstats: ({ diagnostics }) =>
    Object.fromEntries(
      Array.from(diagnostics.errors, ([code, count]) => [`errorstat_${code}`, `count=${count}`]),
    ),
  Latencystats: latencyFields,
  Cluster: (server) => ({ cluster_enabled: server.mode === 'cluster' ? 1 : 0 }),
  Keyspace: (server, { databases }) => keyspaceFields(server, databases),
  PaxosKV: paxoskvFields,
};

/** The sections that cover all shards for a client behind a gateway. `own` are this replica's fields. */
const OF_ALL_SHARDS: Readonly<Record<string, (own: Fields, all: SurveyedFigures, caller: Caller) => Fields>> =
  {
    Memory: (own, { fields }, { client }) => addedMemoryFields(own, fields, client.database),
    Stats: (own, { fields }) => withAdded(own, fields),
    Keyspace: (_own, { databases }, { server }) => keyspaceFields(server, databases),
    PaxosKV: (own, { staleShards }) => ({ ...own, stale_shards: staleShards.join(',') }),
  };

/** Sections that `INFO` and `INFO default` leave out. */
const LONG_SECTIONS = ['Commandstats', 'Latencystats'];

export const INFO_COMMAND = connectionCommand({
  syntax: 'INFO [section ...]',
  summary: 'Describe the replica',
  difference:
    'Reports the fields that apply to PaxosKV, and adds a paxoskv section. Behind a gateway, the keys, the memory and the main counters cover all shards',
  group: 'server',
  flags: ['loading', 'stale'],
  tips: ['nondeterministic_output', 'request_policy:all_shards', 'response_policy:special'],
  waitsFor: 'writes',
  run: info,
});

function info(caller: Caller, args: readonly string[]): CommandResult {
  const wanted = new Set(args.map((name) => name.toLowerCase()));
  const all = wanted.has('all') || wanted.has('everything');
  const usual = args.length === 0 || wanted.has('default');
  const sections = Object.entries(SECTIONS).filter(
    ([name]) => all || (usual && !LONG_SECTIONS.includes(name)) || wanted.has(name.toLowerCase()),
  );
  const survey = caller.server.sharding?.surveyFor(caller.client);
  if (survey === undefined || !sections.some(([name]) => name in OF_ALL_SHARDS))
    return render(caller, sections);
  return new LaterReply((resolve) => {
    void survey.figures().then((figures) => resolve(render(caller, sections, figures)));
  });
}

function render(caller: Caller, sections: readonly [string, Section][], figures?: SurveyedFigures): Verbatim {
  const { server, client } = caller;
  const status = server.topology.status();
  const details = status.details();
  const parts = sections.map(([name, section]) => {
    const own = section(server, status, details, client);
    const fields = (figures && OF_ALL_SHARDS[name]?.(own, figures, caller)) ?? own;
    const lines = Object.entries(fields).map(([field, value]) =>
      Array.isArray(value) ? value.map((each) => `${field}:${each}\r\n`).join('') : `${field}:${value}\r\n`,
    );
    return `# ${name}\r\n${lines.join('')}`;
  });
  return new Verbatim(parts.join('\r\n'));
}

/** Returns the sections `memory` and `stats`, as a new connection would get them from this replica alone. */
export function ownFigures(server: ServerContext, status: ReplicaStatus): Readonly<Fields> {
  const asker: Asker = { database: 0, libraryName: '', protocol: 2, readOnly: false };
  const details = status.details();
  return { ...memoryFields(server, status, details, asker), ...statsFields(server, status, details, asker) };
}

function withAdded(own: Fields, added: Partial<AddedFields>): Fields {
  const fields = { ...own };
  for (const [name, value] of Object.entries(added)) {
    if (name in own) fields[name] = value;
    if (`${name}_human` in own) fields[`${name}_human`] = megabytes(value);
  }
  return fields;
}

/** Only database 0 is spread over the shards. */
function addedMemoryFields(own: Fields, added: AddedFields, database: number): Fields {
  const { db_maxmemory: _limit, db_used_memory: _used, ...general } = added;
  const fragmentation = fragmentationFields(added.used_memory_rss, added.used_memory_process);
  return { ...withAdded(own, database === 0 ? added : general), ...fragmentation };
}

function fragmentationFields(residentBytes: number, usedBytes: number): Fields {
  return {
    mem_fragmentation_ratio: (residentBytes / Math.max(1, usedBytes)).toFixed(2),
    mem_fragmentation_bytes: residentBytes - usedBytes,
  };
}

function serverFields(server: ServerContext, status: ReplicaStatus, details: ReplicaDetails): Fields {
  const seconds = Math.floor(status.uptimeMs / 1000);
  return {
    redis_version: REDIS_VERSION,
    redis_mode: server.mode === 'cluster' ? 'cluster' : 'standalone',
    paxoskv_version: PAXOSKV_VERSION,
    os: process.platform,
    arch_bits: 64,
    multiplexing_api: 'libuv',
    process_id: process.pid,
    run_id: server.topology.runId(status),
    tcp_port: server.port,
    server_time_usec: Math.floor(server.clock() * 1000),
    uptime_in_seconds: seconds,
    uptime_in_days: Math.floor(seconds / 86_400),
    hz: details.ticksPerSecond,
    configured_hz: details.ticksPerSecond,
    io_threads_active: 0,
  };
}

function clientsFields(server: ServerContext, _status: ReplicaStatus, details: ReplicaDetails): Fields {
  let subscribers = 0;
  let watchers = 0;
  let watchedKeys = 0;
  let inputMax = 0;
  let outputMax = 0;
  for (const handle of server.clients.values()) {
    const { client } = handle;
    const { input, output } = handle.usage();
    inputMax = Math.max(inputMax, input);
    outputMax = Math.max(outputMax, output);
    if (client.subscriber?.isSubscribed === true) subscribers += 1;
    if (client.transaction.watchedKeys > 0) watchers += 1;
    watchedKeys += client.transaction.watchedKeys;
  }
  return {
    connected_clients: server.clients.size,
    // There is no cluster bus. The links between replicas count as replication.
    cluster_connections: 0,
    maxclients: server.clientsMax,
    client_recent_max_input_buffer: inputMax,
    client_recent_max_output_buffer: outputMax,
    blocked_clients: server.statistics.blockedClients,
    tracking_clients: server.replica.broker.tracking.clients,
    pubsub_clients: subscribers,
    watching_clients: watchers,
    total_watched_keys: watchedKeys,
    clients_in_timeout_table: details.timedWaits,
    paused_actions: server.pause.mode ?? 'none',
    paused_timeout_milliseconds: server.pause.remainingMs,
  };
}

function dataFields(data: ReplicaStatus['data']): Fields {
  return {
    data_quota_configured: data.configuredQuotaBytes,
    data_quota_safe: data.safeQuotaBytes,
    data_quota_volume: data.volumeQuotaBytes,
    data_resident: data.residentBytes,
    data_cold: data.cold.liveBytes,
    data_cold_files: data.cold.fileBytes,
    data_cold_reads: data.cold.reads,
    data_cold_wait_ms: Math.round(data.cold.waitedMs),
  };
}

function memoryFields(
  server: ServerContext,
  status: ReplicaStatus,
  details: ReplicaDetails,
  { database }: Asker,
): Fields {
  const { usedBytes: used, peakBytes, residentBytes } = processMemory();
  const { definitions } = server.replica;
  const peakDataBytes = Math.max(status.data.bytes, details.snapshots.peakDataBytes ?? 0);
  const scriptBytes = definitions.bytesOf('script') + definitions.bytesOf('evaluated');
  const libraryBytes = definitions.bytesOf('library');
  return {
    // Tools divide this by `maxmemory`, so it is the size that the quota limits.
    used_memory: status.data.bytes,
    used_memory_human: megabytes(status.data.bytes),
    used_memory_process: used,
    used_memory_process_human: megabytes(used),
    used_memory_process_peak: peakBytes,
    used_memory_rss: residentBytes,
    used_memory_rss_human: megabytes(residentBytes),
    used_memory_peak: peakDataBytes,
    used_memory_peak_human: megabytes(peakDataBytes),
    used_memory_dataset: status.data.bytes,
    used_memory_overhead: Math.max(0, used - status.data.bytes),
    used_memory_startup: STARTUP_BYTES,
    total_system_memory: totalmem(),
    total_system_memory_human: megabytes(totalmem()),
    maxmemory: status.data.quotaBytes,
    maxmemory_human: megabytes(status.data.quotaBytes),
    ...dataFields(status.data),
    ...fragmentationFields(residentBytes, used),
    // Tools subtract this from `used_memory`, all of which counts towards `maxmemory`.
    mem_not_counted_for_evict: 0,
    mem_blocked_clients: status.data.stateBytes.waits,
    mem_sessions: status.data.stateBytes.sessions,
    mem_gateways: status.gateways.sessionsBytes + status.gateways.keptBytes,
    mem_cursors: status.data.stateBytes.cursors,
    mem_large_requests: status.data.stateBytes.uploads,
    mem_subscriptions: server.replica.broker.subscriptions.bytes,
    mem_total_replication_buffers: details.peerQueueBytes,
    mem_clients_slaves: details.peerQueueBytes,
    mem_clients_normal: server.memory.bytes,
    mem_cluster_links: 0,
    mem_aof_buffer: details.log.unwrittenBytes,
    number_of_cached_scripts: definitions.all('script').size + definitions.all('evaluated').size,
    number_of_functions: countFunctions(definitions),
    number_of_libraries: definitions.all('library').size,
    used_memory_scripts: scriptBytes + libraryBytes,
    used_memory_scripts_eval: scriptBytes,
    used_memory_functions: libraryBytes,
    script_memory_budget: status.scriptMemory.budgetBytes,
    script_memory_available: server.replica.limitInputs().requestBytes,
    script_memory_affordable: status.scriptMemory.affordableBytes,
    // No Lua state outlives a script.
    used_memory_lua: 0,
    used_memory_vm_eval: 0,
    used_memory_vm_functions: 0,
    used_memory_vm_total: 0,
    // Programs check this to learn whether their own keys can be evicted.
    maxmemory_policy: evictionPolicyOf(definitions, database),
    maxmemory_policy_global: evictionSettingsOf(definitions).policy,
    db_maxmemory: databaseQuotaBytes(definitions, database),
    db_used_memory: status.databases.find(({ index }) => index === database)?.bytes ?? 0,
    mem_allocator: 'v8',
    active_defrag_running: 0,
  };
}

function megabytes(bytes: number): string {
  return `${(bytes / 1024 / 1024).toFixed(2)}M`;
}

/**
 * The log and the newest snapshot correspond to the append-only file, and taking a snapshot to its rewrite.
 */
function persistenceFields({ saves }: ServerContext, status: ReplicaStatus, details: ReplicaDetails): Fields {
  const { log, snapshots } = details;
  return {
    loading: 0,
    async_loading: 0,
    rdb_changes_since_last_save: status.revision - saves.lastRevision,
    rdb_bgsave_in_progress: saves.runningMs === undefined ? 0 : 1,
    rdb_last_save_time: Math.floor(saves.savedAtMs / 1000),
    rdb_last_bgsave_time_sec: secondsOf(saves.lastDurationMs),
    rdb_current_bgsave_time_sec: secondsOf(saves.runningMs),
    rdb_saves: saves.succeeded,
    rdb_last_load_keys_loaded: details.loadedKeys,
    // Only an entry of the log deletes expired keys.
    rdb_last_load_keys_expired: 0,
    aof_enabled: 1,
    aof_rewrite_in_progress: snapshots.runningMs === undefined && !saves.isRewriting ? 0 : 1,
    aof_rewrite_scheduled: 0,
    aof_pending_rewrite: 0,
    aof_last_rewrite_time_sec: secondsOf(snapshots.lastDurationMs),
    aof_current_rewrite_time_sec: secondsOf(snapshots.runningMs),
    aof_last_bgrewrite_status: snapshots.failuresInRow === 0 ? 'ok' : 'err',
    aof_rewrites: snapshots.taken,
    aof_rewrites_consecutive_failures: snapshots.failuresInRow,
    aof_current_size: snapshots.newestBytes + log.bytes,
    aof_base_size: snapshots.newestBytes,
    aof_buffer_length: log.unwrittenBytes,
    // No write is acknowledged before its fsync.
    aof_pending_bio_fsync: 0,
    aof_delayed_fsync: 0,
    aof_last_write_status: status.data.diskFull ? 'err' : 'ok',
    rdb_last_bgsave_status: saves.hasLastFailed ? 'err' : 'ok',
    // A replica never forks.
    rdb_last_cow_size: 0,
    aof_last_cow_size: 0,
    module_fork_in_progress: 0,
    module_fork_last_cow_size: 0,
  };
}

/** Redis reports the duration of something that has not happened as -1. */
function secondsOf(durationMs: number | undefined): number {
  return durationMs === undefined ? -1 : Math.floor(durationMs / 1000);
}

function statsFields(
  server: ServerContext,
  status: ReplicaStatus,
  details: ReplicaDetails,
  client: Asker,
): Fields {
  const { statistics, diagnostics } = server;
  const { tracking } = server.replica.broker;
  const subscriptions = countedSubscriptions(server, client);
  return {
    total_connections_received: statistics.connectionsReceived,
    total_commands_processed: statistics.commandsProcessed,
    instantaneous_ops_per_sec: diagnostics.callsPerSecond,
    total_net_input_bytes: diagnostics.input.bytes,
    total_net_output_bytes: diagnostics.output.bytes,
    instantaneous_input_kbps: diagnostics.input.kibibytesPerSecond().toFixed(2),
    instantaneous_output_kbps: diagnostics.output.kibibytesPerSecond().toFixed(2),
    total_net_repl_input_bytes: diagnostics.peerInput.bytes,
    total_net_repl_output_bytes: diagnostics.peerOutput.bytes,
    instantaneous_input_repl_kbps: diagnostics.peerInput.kibibytesPerSecond().toFixed(2),
    instantaneous_output_repl_kbps: diagnostics.peerOutput.kibibytesPerSecond().toFixed(2),
    total_reads_processed: diagnostics.input.transfers,
    total_writes_processed: diagnostics.output.transfers,
    sync_full: details.snapshots.served,
    evicted_clients: diagnostics.evictedClients,
    client_output_buffer_limit_disconnections: diagnostics.slowReaders,
    keyspace_hits: diagnostics.hits,
    keyspace_misses: diagnostics.misses,
    pubsub_channels: subscriptions.nameCount('channel'),
    pubsub_patterns: subscriptions.nameCount('pattern'),
    pubsubshard_channels: subscriptions.nameCount('shard'),
    tracking_total_keys: tracking.keys,
    tracking_total_items: tracking.items,
    tracking_total_prefixes: tracking.prefixes,
    total_error_replies: diagnostics.errorReplies,
    rejected_connections: statistics.connectionsRejected,
    expired_keys: status.expiredKeys,
    acl_access_denied_auth: diagnostics.denials.counts.auth,
    acl_access_denied_cmd: diagnostics.denials.counts.command,
    acl_access_denied_db: diagnostics.denials.counts.database,
    acl_access_denied_key: diagnostics.denials.counts.key,
    acl_access_denied_channel: diagnostics.denials.counts.channel,
    evicted_keys: status.evictedKeys,
    evicted_scripts: status.evictedScripts,
    total_eviction_exceeded_time: 0,
    current_eviction_exceeded_time: 0,
    total_forks: 0,
    latest_fork_usec: 0,
    migrate_cached_sockets: 0,
    active_defrag_hits: 0,
    active_defrag_misses: 0,
    active_defrag_key_hits: 0,
    active_defrag_key_misses: 0,
    slave_expires_tracked_keys: 0,
    unexpected_error_replies: 0,
    io_threaded_reads_processed: 0,
    io_threaded_writes_processed: 0,
    reply_buffer_shrinks: 0,
    reply_buffer_expands: 0,
  };
}

function commandFields({ diagnostics }: ServerContext): Fields {
  const fields: Fields = {};
  for (const [command, { calls, microseconds, rejected, failed }] of diagnostics.commands) {
    const mean = (microseconds / Math.max(1, calls)).toFixed(2);
    fields[`cmdstat_${command}`] =
      `calls=${calls},usec=${microseconds},usec_per_call=${mean},rejected_calls=${rejected},failed_calls=${failed}`;
  }
  return fields;
}

function latencyFields({ diagnostics }: ServerContext): Fields {
  const fields: Fields = {};
  for (const [command, statistics] of diagnostics.commands) {
    if (statistics.calls === 0) continue;
    const percentiles = [50, 99, 99.9].map(
      (percent) => `p${percent}=${statistics.percentile(percent).toFixed(3)}`,
    );
    fields[`latency_percentiles_usec_${command}`] = percentiles.join(',');
  }
  return fields;
}

function replicationFields(
  { topology }: ServerContext,
  status: ReplicaStatus,
  { log, snapshots }: ReplicaDetails,
  client: Asker,
): Fields {
  const { master, replicas } = topology.roles(status, mayBeLettuce(client));
  return {
    ...(master === undefined ? { role: 'master' } : slaveFields(master, status)),
    connected_slaves: replicas.length,
    ...Object.fromEntries(replicas.map((replica, index) => [`slave${index}`, replicaLine(replica)])),
    master_failover_state: 'no-failover',
    master_replid: sharedId(status),
    master_repl_offset: status.applied,
    second_repl_offset: -1,
    // The log is the backlog from which peers catch up. Like all offsets, its bounds are slots.
    repl_backlog_active: 1,
    repl_backlog_size: snapshots.logRetainedBytes,
    repl_backlog_first_byte_offset: log.firstSlot,
    repl_backlog_histlen: log.firstSlot === 0 ? 0 : Math.max(0, status.applied - log.firstSlot + 1),
  };
}

function slaveFields({ host, port, connected, lagSeconds }: ListedServer, status: ReplicaStatus): Fields {
  return {
    role: 'slave',
    master_host: host,
    master_port: port,
    master_link_status: connected ? 'up' : 'down',
    master_last_io_seconds_ago: connected ? lagSeconds : -1,
    master_sync_in_progress: 0,
    slave_read_repl_offset: status.chosen,
    slave_repl_offset: status.applied,
    slave_priority: 100,
    slave_read_only: Number(!isInPrimary(status)),
    replica_announced: 1,
  };
}

function replicaLine({ host, port, offset, lagSeconds }: ListedServer): string {
  return `ip=${host},port=${port},state=online,offset=${offset},lag=${lagSeconds}`;
}

function processorFields(): Fields {
  const usage = process.cpuUsage();
  const mainThread = process.threadCpuUsage();
  return {
    used_cpu_sys: (usage.system / 1e6).toFixed(6),
    used_cpu_user: (usage.user / 1e6).toFixed(6),
    used_cpu_sys_children: '0.000000',
    used_cpu_user_children: '0.000000',
    used_cpu_sys_main_thread: (mainThread.system / 1e6).toFixed(6),
    used_cpu_user_main_thread: (mainThread.user / 1e6).toFixed(6),
  };
}

/** Omits an empty database, as Redis does. `avg_ttl` is in milliseconds, and is an estimate as in Redis. */
function keyspaceFields(server: ServerContext, databases: readonly DatabaseFigures[]): Fields {
  return Object.fromEntries(
    databases.map(({ index, keys, expiringKeys, meanExpiryMs }) => {
      const ttlMs = Math.max(0, Math.round(meanExpiryMs - server.clock()));
      return [`db${index}`, `keys=${keys},expires=${expiringKeys},avg_ttl=${ttlMs}`];
    }),
  );
}

function paxoskvFields(server: ServerContext, status: ReplicaStatus): Fields {
  return {
    replica_id: replicaText(status.id),
    cluster_id: status.cluster ?? '',
    paxos_role: status.role,
    leader_id: status.leader === undefined ? '' : replicaText(status.leader),
    ballot: ballotText(status.ballot),
    chosen_slot: status.chosen,
    applied_slot: status.applied,
    revision: status.revision,
    members: status.members.length,
    ready: status.ready ? 1 : 0,
    ...shardFields(server),
  };
}

/** These fields also tell a direct client that all other figures describe only one shard. */
function shardFields({ sharding }: ServerContext): Fields {
  if (sharding === undefined) return {};
  const { ownership, target } = sharding.replication;
  const shard = (target ?? ownership)?.shard;
  if (shard === undefined) return {};
  return {
    shard,
    shards: sharding.directory.shards.length,
    shard_slots: ownership === null || ownership.needsJoin ? '' : rangeText(ownership.slots),
  };
}
