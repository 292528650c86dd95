/** Gauges derived from the replica's status, which is read once per scrape. */
import { Counter, Gauge, type Registry } from 'prom-client';
import { replicaText } from '../paxos/ballot.ts';
import { VERSION } from '../paxos/cluster-version.ts';
import type { PeerStatus, ReplicaStatus } from '../replica/replica-api.ts';
import { hostAndPort } from '../../lib/addresses.ts';
import { ReplicationGauges } from './replication-gauges.ts';
import { SearchGauges } from './search-gauges.ts';
import { TallyCounters } from './tally-counters.ts';

/** Gauges without labels: name, meaning, and where the number comes from. */
const PLAIN: readonly (readonly [string, string, (status: ReplicaStatus) => number])[] = [
  [
    'paxoskv_has_leader',
    '1 when this replica knows a leader',
    (status) => Number(status.leader !== undefined),
  ],
  ['paxoskv_is_leader', '1 when this replica is the leader', (status) => Number(status.role === 'leader')],
  [
    'paxoskv_is_learner',
    '1 when this replica is a learner (a non-voting member)',
    (status) => Number(own(status)?.voter === false),
  ],
  [
    'paxoskv_is_voter',
    '1 when this replica is a voter; a replica that is neither a voter nor a learner is not a member',
    (status) => Number(own(status)?.voter === true),
  ],
  ['paxoskv_is_ready', '1 when /readyz returns 200', (status) => Number(status.ready)],
  [
    'paxoskv_halted_slot',
    'The slot that this replica cannot apply, if it has halted; otherwise 0',
    (status) => status.halt?.slot ?? 0,
  ],
  [
    'paxoskv_is_diverged',
    '1 when this replica has stopped because a quorum of the voters has other data',
    (status) => Number(status.divergence !== undefined),
  ],
  [
    'paxoskv_differing_peers',
    'Peers whose digests or history differed from those of this replica in the last two minutes',
    (status) => status.differences?.length ?? 0,
  ],
  [
    'paxoskv_ballot_round',
    'Round (election number) of the ballot that this replica follows',
    (status) => status.ballot.round,
  ],
  [
    'paxoskv_promised_ballot_round',
    'Round of the highest ballot that this replica has promised',
    (status) => status.promised.round,
  ],
  [
    'paxoskv_chosen_slot',
    'End of the unbroken sequence of slots that this replica knows to be chosen',
    (status) => status.chosen,
  ],
  ['paxoskv_applied_slot', 'Highest slot applied to the store', (status) => status.applied],
  [
    'paxoskv_durable_slot',
    'Highest slot up to which every slot is synced to the disk of this replica',
    (status) => status.durable,
  ],
  [
    'paxoskv_cluster_version',
    'The cluster version that the members have agreed on, or 0 while this replica has not joined',
    (status) => status.version ?? 0,
  ],
  ['paxoskv_supported_cluster_version', 'The highest cluster version of this release', () => VERSION],
  ['paxoskv_revision', 'Revision of the store', (status) => status.revision],
  ['paxoskv_keys', 'Keys in the store', (status) => status.keys],
  ['paxoskv_sessions', 'Open sessions (exactly-once writes)', (status) => status.sessions.open],
  ['paxoskv_gateways', 'Gateways that have sessions in the cluster', (status) => status.gateways.count],
  [
    'paxoskv_resumable_sessions',
    'Sessions of connections through gateways',
    (status) => status.gateways.sessions,
  ],
  [
    'paxoskv_kept_reply_bytes',
    'Memory of the replies that gateways have not confirmed yet',
    (status) => status.gateways.keptBytes,
  ],
  [
    'paxoskv_data_bytes',
    'Data size that counts toward the quota: keys, values and overhead',
    (status) => status.data.bytes,
  ],
  [
    'paxoskv_data_evictable_bytes',
    'Estimated size of the data that the eviction policies could evict',
    (status) => status.data.evictableBytes,
  ],
  [
    'paxoskv_data_quota_bytes',
    'The data quota in effect; 0 if there is none',
    (status) => status.data.quotaBytes,
  ],
  [
    'paxoskv_data_safe_quota_bytes',
    'Data size that the member with the least memory can hold in memory; 0 until the cluster has agreed on it',
    (status) => status.data.safeQuotaBytes,
  ],
  [
    'paxoskv_data_volume_quota_bytes',
    'Data size that the smallest volume can hold; 0 if none is in effect',
    (status) => status.data.volumeQuotaBytes,
  ],
  [
    'paxoskv_data_resident_bytes',
    'Memory that the keys and values take in this replica',
    (status) => status.data.residentBytes,
  ],
  [
    'paxoskv_data_cold_bytes',
    'Size of the values that this replica keeps on disk instead of in memory',
    (status) => status.data.cold.liveBytes,
  ],
  [
    'paxoskv_data_cold_file_bytes',
    'Disk space that those values take, including gaps',
    (status) => status.data.cold.fileBytes,
  ],
  [
    'paxoskv_growth_stopped_by_disk',
    '1 while writes that need space are refused because the leader or too many voters have a full disk',
    (status) => Number(status.data.diskFull),
  ],
  [
    'paxoskv_script_memory_budget_bytes',
    'Cluster-wide memory budget for one script',
    (status) => status.scriptMemory.budgetBytes,
  ],
  [
    'paxoskv_script_memory_affordable_bytes',
    'Largest script memory budget that this replica can support',
    (status) => status.scriptMemory.affordableBytes,
  ],
];

export class StatusGauges {
  readonly #replication: ReplicationGauges;
  readonly #search: SearchGauges;
  readonly #evicted: Counter;
  readonly #evictedKeys: Counter;
  readonly #coldWait: Counter;
  readonly #tallies: TallyCounters;
  readonly #plain: readonly (readonly [Gauge, (status: ReplicaStatus) => number])[];
  readonly #keysByType: Gauge;
  readonly #databaseKeys: Gauge;
  readonly #databaseBytes: Gauge;
  readonly #members: Gauge;
  readonly #memberInfo: Gauge;
  readonly #connected: Gauge;
  readonly #lag: Gauge;
  readonly #caughtUp: Gauge;

  constructor(registry: Registry) {
    const registers = [registry];
    this.#replication = new ReplicationGauges(registry);
    this.#search = new SearchGauges(registry);
    this.#evicted = new Counter({
      name: 'paxoskv_sessions_evicted_total',
      help: 'Sessions evicted because the session limit was reached',
      registers,
    });
    this.#evictedKeys = new Counter({
      name: 'paxoskv_keys_evicted_total',
      help: 'Keys evicted by an eviction policy',
      registers,
    });
    this.#coldWait = new Counter({
      name: 'paxoskv_data_cold_wait_seconds_total',
      help: 'Time for which the replica has waited for values on disk',
      registers,
    });
    this.#tallies = new TallyCounters(registry);
    this.#plain = PLAIN.map(([name, help, numberOf]) => [new Gauge({ name, help, registers }), numberOf]);
    this.#keysByType = new Gauge({
      name: 'paxoskv_keys_by_type',
      help: 'Keys in the store, by type (string, list, set, zset, hash, stream, json, bloom)',
      labelNames: ['type'],
      registers,
    });
    this.#databaseKeys = new Gauge({
      name: 'paxoskv_database_keys',
      help: 'Keys in each database; empty databases other than 0 are omitted',
      labelNames: ['db'],
      registers,
    });
    this.#databaseBytes = new Gauge({
      name: 'paxoskv_database_bytes',
      help: 'The share of paxoskv_data_bytes that this database uses',
      labelNames: ['db'],
      registers,
    });
    this.#members = new Gauge({
      name: 'paxoskv_members',
      help: 'Members of the cluster, by role (voter, learner)',
      labelNames: ['role'],
      registers,
    });
    this.#memberInfo = new Gauge({
      name: 'paxoskv_member_info',
      help: 'Always 1 for each member; the labels contain its peer address and its role (voter, learner)',
      labelNames: ['peer', 'address', 'role'],
      registers,
    });
    this.#connected = new Gauge({
      name: 'paxoskv_peer_connected',
      help: '1 when this peer is connected in both directions',
      labelNames: ['peer'],
      registers,
    });
    this.#caughtUp = new Gauge({
      name: 'paxoskv_peer_caught_up',
      help: '1 when this peer responds and its disk keeps up with the log; leader only',
      labelNames: ['peer'],
      registers,
    });
    this.#lag = new Gauge({
      name: 'paxoskv_peer_lag_slots',
      help: 'Number of slots by which the disk of this peer lags behind the leader; leader only',
      labelNames: ['peer'],
      registers,
    });
  }

  collect(status: ReplicaStatus): void {
    for (const [gauge, numberOf] of this.#plain) gauge.set(numberOf(status));
    for (const [type, keys] of Object.entries(status.keysByType)) this.#keysByType.set({ type }, keys);
    this.#collectDatabases(status);
    this.#replication.collect(status.replication);
    this.#search.collect(status.searchIndexes);
    this.#evicted.reset();
    this.#evicted.inc(status.sessions.evicted);
    this.#evictedKeys.reset();
    this.#evictedKeys.inc(status.evictedKeys);
    this.#coldWait.reset();
    this.#coldWait.inc(status.data.cold.waitedMs / 1000);
    this.#tallies.collect(status);
    const voters = status.members.filter((member) => member.voter).length;
    this.#members.set({ role: 'voter' }, voters);
    this.#members.set({ role: 'learner' }, status.members.length - voters);
    // Remove stale series after a member was removed or this replica lost leadership.
    this.#memberInfo.reset();
    this.#connected.reset();
    this.#lag.reset();
    this.#caughtUp.reset();
    for (const member of status.members) {
      const peer = replicaText(member.id);
      const address = hostAndPort(member.addresses.host, member.addresses.peerPort);
      this.#memberInfo.set({ peer, address, role: member.voter ? 'voter' : 'learner' }, 1);
      if (member.id === status.id) continue;
      this.#connected.set({ peer }, Number(member.connected));
      if (member.lagSlots !== undefined) this.#lag.set({ peer }, member.lagSlots);
      if (member.caughtUp !== undefined) this.#caughtUp.set({ peer }, Number(member.caughtUp));
    }
  }

  /** Database 0 is always reported, so that the metrics exist in an empty cluster. */
  #collectDatabases({ databases }: ReplicaStatus): void {
    for (const gauge of [this.#databaseKeys, this.#databaseBytes]) {
      gauge.reset();
      gauge.set({ db: 0 }, 0);
    }
    for (const { index, keys, bytes } of databases) {
      this.#databaseKeys.set({ db: index }, keys);
      this.#databaseBytes.set({ db: index }, bytes);
    }
  }
}

function own(status: ReplicaStatus): PeerStatus | undefined {
  return status.members.find((member) => member.id === status.id);
}
