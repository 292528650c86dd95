/** INFO: those of Redis's fields that have a meaning here, and PaxosKV's own under `# PaxosKV`. */
import { totalmem } from 'node:os';
import { ballotText, replicaText } from '../../paxos/ballot.ts';
import type { PeerStatus, ReplicaStatus } from '../../replica/replica-api.ts';
import { type ClientReply, Verbatim } from '../wire/client-reply.ts';
import { nodeId } from '../topology.ts';
import type { ServerContext } from '../server-context.ts';
import { PAXOSKV_VERSION, REDIS_VERSION } from '../../release.ts';
import type { Caller } from './connection-command.ts';
import { connectionCommand } from './connection-command.ts';

type Fields = Record<string, string | number>;
type Section = (server: ServerContext, status: ReplicaStatus) => Fields;

const SECTIONS: Readonly<Record<string, Section>> = {
  Server: serverFields,
  Clients: clientsFields,
  Memory: memoryFields,
  Persistence: persistenceFields,
  Stats: statsFields,
  Replication: replicationFields,
  CPU: processorFields,
  Modules: () => ({}),
  Commandstats: commandFields,
  Errorstats: ({ diagnostics }) =>
    Object.fromEntries(
      Array.from(diagnostics.errors, ([code, count]) => [`errorstat_${code}`, `count=${count}`]),
    ),
  Latencystats: latencyFields,
  Cluster: (server) => ({ cluster_enabled: server.mode === 'cluster' ? 1 : 0 }),
  Keyspace: keyspaceFields,
  PaxosKV: paxoskvFields,
};

/** Sections that `INFO` and `INFO default` leave out. */
const LONG_SECTIONS = ['Commandstats', 'Latencystats'];

export const INFO_COMMAND = connectionCommand({
  syntax: 'INFO [section ...]',
  summary: 'Describe the replica',
  difference: 'Has the fields that apply, and a section named paxoskv',
  group: 'server',
  since: 2,
  flags: ['loading', 'stale'],
  waitsFor: 'writes',
  run: info,
});

function info({ server }: Caller, args: readonly string[]): ClientReply {
  const wanted = new Set(args.map((name) => name.toLowerCase()));
  const all = wanted.has('all') || wanted.has('everything');
  const usual = args.length === 0 || wanted.has('default');
  const status = server.topology.status();
  const parts: string[] = [];
  for (const [name, section] of Object.entries(SECTIONS)) {
    if (!all && !(usual && !LONG_SECTIONS.includes(name)) && !wanted.has(name.toLowerCase())) continue;
    const lines = Object.entries(section(server, status)).map(([field, value]) => `${field}:${value}\r\n`);
    parts.push(`# ${name}\r\n${lines.join('')}`);
  }
  return new Verbatim(parts.join('\r\n'));
}

function serverFields(server: ServerContext, status: ReplicaStatus): Fields {
  const seconds = Math.floor(status.uptimeMs / 1000);
  return {
    redis_version: REDIS_VERSION,
    redis_mode: server.mode === 'cluster' ? 'cluster' : 'standalone',
    paxoskv_version: PAXOSKV_VERSION,
    os: process.platform,
    arch_bits: 64,
    multiplexing_api: 'libuv',
    process_id: process.pid,
    run_id: nodeId(status.id),
    tcp_port: server.port,
    server_time_usec: Math.floor(server.clock() * 1000),
    uptime_in_seconds: seconds,
    uptime_in_days: Math.floor(seconds / 86_400),
  };
}

function clientsFields(server: ServerContext): Fields {
  let subscribers = 0;
  let watchers = 0;
  for (const { client } of server.clients.values()) {
    if (client.subscriber?.isSubscribed === true) subscribers += 1;
    if (client.transaction.watchedKeys > 0) watchers += 1;
  }
  return {
    connected_clients: server.clients.size,
    maxclients: server.clientsMax,
    blocked_clients: server.statistics.blockedClients,
    tracking_clients: server.replica.broker.tracking.clients,
    pubsub_clients: subscribers,
    watching_clients: watchers,
    paused_actions: server.pause.mode ?? 'none',
    paused_timeout_milliseconds: server.pause.remainingMs,
  };
}

function memoryFields(server: ServerContext, status: ReplicaStatus): Fields {
  const usage = process.memoryUsage();
  const { definitions } = server.replica;
  const used = usage.heapUsed + usage.external;
  const scriptBytes = definitions.bytesOf('script') + definitions.bytesOf('evaluated');
  const libraryBytes = definitions.bytesOf('library');
  return {
    used_memory: used,
    used_memory_human: megabytes(used),
    used_memory_rss: usage.rss,
    used_memory_rss_human: megabytes(usage.rss),
    used_memory_peak: usage.heapTotal + usage.external,
    used_memory_peak_human: megabytes(usage.heapTotal + usage.external),
    used_memory_dataset: status.data.bytes,
    used_memory_overhead: Math.max(0, used - status.data.bytes),
    total_system_memory: totalmem(),
    total_system_memory_human: megabytes(totalmem()),
    maxmemory: status.data.quotaBytes,
    maxmemory_human: megabytes(status.data.quotaBytes),
    data_quota_configured: status.data.configuredQuotaBytes,
    data_quota_safe: status.data.safeQuotaBytes,
    mem_fragmentation_ratio: (usage.rss / used).toFixed(2),
    mem_fragmentation_bytes: usage.rss - used,
    mem_clients_normal: server.memory.bytes,
    number_of_cached_scripts: definitions.all('script').size + definitions.all('evaluated').size,
    number_of_libraries: definitions.all('library').size,
    used_memory_scripts: scriptBytes + libraryBytes,
    used_memory_scripts_eval: scriptBytes,
    used_memory_functions: libraryBytes,
    script_memory_budget: status.scriptMemory.budgetBytes,
    script_memory_affordable: status.scriptMemory.affordableBytes,
    // No state of Lua outlives a script.
    used_memory_lua: 0,
    used_memory_vm_eval: 0,
    used_memory_vm_functions: 0,
    used_memory_vm_total: 0,
    maxmemory_policy: 'noeviction',
    mem_allocator: 'v8',
    active_defrag_running: 0,
  };
}

function megabytes(bytes: number): string {
  return `${(bytes / 1024 / 1024).toFixed(2)}M`;
}

function persistenceFields({ saves }: ServerContext, status: ReplicaStatus): Fields {
  return {
    loading: 0,
    async_loading: 0,
    rdb_changes_since_last_save: status.revision - saves.lastRevision,
    rdb_bgsave_in_progress: saves.runningMs === undefined ? 0 : 1,
    rdb_last_save_time: Math.floor(saves.savedAtMs / 1000),
    rdb_last_bgsave_time_sec: secondsOf(saves.lastDurationMs),
    rdb_current_bgsave_time_sec: secondsOf(saves.runningMs),
    rdb_saves: saves.succeeded,
    aof_enabled: 1,
    aof_rewrite_in_progress: 0,
    aof_rewrite_scheduled: 0,
    // No write is acknowledged before its fsync.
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

function statsFields({ statistics, diagnostics, replica }: ServerContext, status: ReplicaStatus): Fields {
  const { subscriptions, tracking } = replica.broker;
  return {
    total_connections_received: statistics.connectionsReceived,
    total_commands_processed: statistics.commandsProcessed,
    instantaneous_ops_per_sec: diagnostics.callsPerSecond,
    total_net_input_bytes: diagnostics.input.bytes,
    total_net_output_bytes: diagnostics.output.bytes,
    instantaneous_input_kbps: diagnostics.input.kibibytesPerSecond().toFixed(2),
    instantaneous_output_kbps: diagnostics.output.kibibytesPerSecond().toFixed(2),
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
    evicted_keys: 0,
    total_eviction_exceeded_time: 0,
    current_eviction_exceeded_time: 0,
    total_forks: 0,
    latest_fork_usec: 0,
    migrate_cached_sockets: 0,
    active_defrag_hits: 0,
    active_defrag_misses: 0,
    active_defrag_key_hits: 0,
    active_defrag_key_misses: 0,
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

/** Every replica accepts writes, so each is a master to clients that choose a server by its role. */
function replicationFields({ topology }: ServerContext): Fields {
  const status = topology.announced();
  const others = status.members.filter((member) => member.id !== status.id && member.connected);
  return {
    role: 'master',
    connected_slaves: others.length,
    ...Object.fromEntries(others.map((member, index) => [`slave${index}`, replicaLine(member, status)])),
    master_failover_state: 'no-failover',
    master_replid: nodeId(status.id),
    master_repl_offset: status.applied,
  };
}

/** Only the leader knows how far a member is behind. Other replicas report their own offset, as ROLE does. */
function replicaLine(
  { addresses, lagSlots = 0, roundTripMs = 0 }: PeerStatus,
  { applied }: ReplicaStatus,
): string {
  const offset = Math.max(0, applied - lagSlots);
  const lag = Math.floor(roundTripMs / 1000);
  return `ip=${addresses.host},port=${addresses.redisPort},state=online,offset=${offset},lag=${lag}`;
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
function keyspaceFields(server: ServerContext, { databases }: ReplicaStatus): Fields {
  return Object.fromEntries(
    databases.map(({ index, keys, expiringKeys, meanDeadlineMs }) => {
      const ttlMs = Math.max(0, Math.round(meanDeadlineMs() - server.clock()));
      return [`db${index}`, `keys=${keys},expires=${expiringKeys},avg_ttl=${ttlMs}`];
    }),
  );
}

function paxoskvFields(_service: ServerContext, status: ReplicaStatus): Fields {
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
  };
}
