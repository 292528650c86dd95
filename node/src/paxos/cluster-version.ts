/**
 * The cluster version determines which formats may appear in the log and how entries are applied. It is part
 * of the configuration, so the members agree on it like on any other value of the log. A replica uses no
 * feature of a later version, even if it supports it. Replicas of different releases therefore compute the
 * same result for every slot.
 *
 * A version is closed when it is released. From then on, every change to a reply, an error text, a limit or a
 * work count that is produced while applying an entry needs the next version and a rule in `kv/rules`.
 */

/** The newest version that this program supports. */
export const VERSION = 8;
/**
 * The version of the previous release. Below it, a replica applies entries and serves no client, and its leader
 * proposes nothing but the next version (invariant ServesOneVersion).
 */
export const VERSION_SERVED_MIN = 7;
/** The oldest version whose entries this program can apply. */
export const VERSION_OLDEST = 1;

/**
 * The first version that has each addition to requests, the log, snapshots and peer messages. Compare
 * versions with this table, never with a number. `kv/rules` describes how each version applies an entry.
 */
export const SINCE = {
  changes: 2,
  transfers: 2,
  leases: 2,
  snapshots: 2,
  startCounts: 2,
  fullDisks: 2,
  /** The data quota and the state of the leader's disk are in the log. */
  spaceLimits: 2,
  /** HTTP writes can be conditional on a list of entity tags. */
  tagConditions: 2,

  logTimes: 3,
  ballotsInReads: 3,
  messages: 3,
  settings: 3,
  scripts: 3,

  /** The memory budget of scripts is in the log, and includes the overhead of the host. */
  scriptMemory: 4,
  /** Scripts may call `MEMORY USAGE` and a few other commands of the connection. */
  moreScriptCommands: 4,
  /** Subscriber counts are in the log, so `PUBLISH` and `PUBSUB` in a script can return them. */
  subscriberCounts: 4,
  /** The data size that the smallest member can hold is in the log, and acts as a quota. */
  safeQuota: 4,
  /** `kv.check` makes all replicas compute a digest of their data at its slot. */
  contentChecks: 4,
  /** A large request passes through the log in pieces, and a long transaction packs its commands. */
  largeRequests: 4,
  /** Busy replicas send pulses. Two replicas that support them use them at any cluster version. */
  pulses: 4,
  /** Older commands accept the options that Redis 8 and Valkey 9 added, such as `IFEQ` of `SET`. */
  newerOptions: 4,
  /** A snapshot stores a long element of a collection in pieces. */
  elementPieces: 4,
  /** A follower that is behind tells the leader, which slows writers down. */
  pacing: 4,
  /** `work-budget` is a setting. */
  budgets: 4,
  /** Replicas send each other queries, with which `CLIENT LIST` covers the cluster. */
  peerQueries: 4,
  /** There are numbered databases besides database 0, and commands that name them. */
  databases: 4,
  /** `timeout` is a setting, after which each replica closes its idle Redis clients. */
  idleTimeout: 4,
  /** `maxmemory` and its policy are settings, of the whole store and of each database. */
  evictionSettings: 4,

  /** An `accept` without entries makes an idle replica test its disk. It does so at any cluster version. */
  diskProbes: 5,
  /**
   * Replicas count the subscribers behind gateways, for whom `kv.logmessages` puts all messages in the log.
   */
  messageLogging: 5,
  /** `dump-format` is a setting. */
  dumpFormat: 5,
  /** `track-idle-time` is a setting, as are more of the parameters that only tune Redis. */
  tuningSettings: 5,
  /** `replication-topology` is a setting, and replicas ask each other which of them is the master. */
  topology: 5,
  /** A resized replica tells the peers that support this what it can afford, also at cluster version 4. */
  memoryUpdates: 5,
  /** The log and snapshots hold the sessions of gateways' connections. */
  resumableSessions: 5,
  /** The log holds the steps of replication to a standby cluster, and snapshots hold its state. */
  replication: 5,

  /** A gateway may leave idle connections without a stream, and confirms their replies with its renewals. */
  dormantConnections: 6,
  /**
   * A gateway may keep the shard channels of one connection at several shards, and move them after a split.
   */
  spreadChannels: 6,
  /** `dump-format` can name older releases of Redis and Valkey. */
  olderDumpTargets: 6,
  /** A shard logs `fenceShard` if another one serves its hash slots, and records the origin of its data. */
  shardFences: 6,
  /** A standby records when it was last current by its own clocks, and `take` carries the primary's time. */
  standbyTimes: 6,
  /** A primary records its standbys, and holds writes after a restart until it has news of them. */
  standbyRoster: 6,
  /** `pipeline-order` and `cross-slot-commands` are settings, and gateways report slowed pipelines. */
  gatewaySettings: 6,
  /** A leader sends its own vote to followers, which may then acknowledge a write before the leader can. */
  announcedVotes: 6,
  /** There are JSON documents and search indexes, which snapshots hold too. */
  documents: 6,

  /** Snapshots list the recent deletions, and a transaction says when each absent key was watched. */
  exactWatches: 7,
  /** The state holds the elements of blocking pops until their replies are known to be written. */
  deliveries: 7,
  /** Search has more kinds of fields and queries, aggregations, `FT.ALTER` and a default dialect. */
  extendedSearch: 7,
  /** `XREADGROUP` accepts `CLAIM`, `XADD` can be idempotent, and there is `XNACK`. */
  newerStreams: 7,
  /** There are Bloom filters, which snapshots hold too. */
  bloomFilters: 7,

  /** The log refuses writes that disturb a live import. Replicas that support this refuse them earlier too. */
  importGuards: 8,
  /** Cursors have a share of their own, and their rows are computed outside the log. */
  cursorShare: 8,
  /** The leader ends an exemption from the memory budget by itself. */
  lapsingExemptions: 8,
} as const;

/**
 * The error for a request that needs a later version than the cluster uses. paxosctl matches on this text.
 */
export const OLDER_RELEASE = 'a member runs an older release, which does not support this: upgrade it first';
/** The same for clients, whose request may also fail because the version is held. */
export const VERSION_TOO_LOW = `${OLDER_RELEASE}. If all members are upgraded, remove --max-cluster-version if it is set, and wait until the upgrade finishes by itself, or run paxosctl upgrade finish (on Kubernetes, remove spec.engine.maxClusterVersion, and set spec.clusterVersion)`;

/** Why a replica serves no client beside peers that keep the cluster below `VERSION_SERVED_MIN`. */
export function notServedText(version: number): string {
  return `the cluster uses version ${version}, but this release serves only from version ${VERSION_SERVED_MIN} on: start this replica with release 0.6.0 again and run paxosctl upgrade finish, or stop all replicas and start them with this release (docs/operate/older-data.md)`;
}
