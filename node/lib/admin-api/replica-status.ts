/**
 * The response to `GET /v1/status` on the admin port. paxosctl, the console, `npm start` and the operator all
 * use this parser. The replica may run an older or a newer release than they do.
 */
import {
  boolean,
  listOf,
  nullAsUndefined,
  number,
  object,
  type ObjectOf,
  oneOf,
  optional,
  type Parsed,
  parseResponse,
  type Place,
  text,
  textMatching,
  texts,
  textsMatching,
} from './response-fields.ts';
import { CAPACITY_FIELDS } from './capacity.ts';
import { DIVERGENCE } from './divergence.ts';
import { HALT } from './halt.ts';
import { LOG_READER } from './log-readers.ts';
import { CLUSTER_ID, REPLICATION_STATUS } from './replication.ts';
import { UPGRADE_PROGRESS } from './upgrade-progress.ts';

const REPLICA_ID = /^[0-9a-f]{12}$/;
const BALLOT = textMatching(/^\d+\.[0-9a-f]{12}$/);

/** A `stranger` has not joined a cluster yet. */
const ROLES = ['stranger', 'follower', 'candidate', 'leader'] as const;
export type Role = (typeof ROLES)[number];

export const ADDRESS_FIELDS = {
  host: text,
  peerPort: number,
  redisPort: number,
  clusterPort: number,
  httpPort: number,
  adminPort: number,
};
export type MemberAddresses = ObjectOf<typeof ADDRESS_FIELDS>;

const MEMBER = object({
  /** A replica ID has twelve hexadecimal digits. */
  id: textMatching(REPLICA_ID),
  /** This is false for a learner. */
  voter: boolean,
  addresses: object(ADDRESS_FIELDS),
  connected: boolean,
  /** How many slots the member is behind the leader. Only the leader reports this. */
  lagSlots: nullAsUndefined(number),
  /** Whether the member responds and its disk keeps up. Only a leader after release 0.3.0 reports this. */
  caughtUp: optional(boolean),
  roundTripMs: nullAsUndefined(number),
  /** As in the status of the member, according to its last hello. Releases before 0.6.0 do not report these. */
  supports: optional(number),
  versionMax: optional(number),
});

/** A member of the cluster, as the responding replica sees it. */
export type MemberStatus = Parsed<typeof MEMBER>;

const SEARCH_INDEX = object({
  db: number,
  /** The beginning of the name, read as UTF-8. */
  name: text,
  /** `hash` or `json`. */
  keyType: text,
  /** It is `ready`, `building`, or `paused` while a build waits for space. */
  state: text,
  documents: number,
  /** The keys that are stored but not indexed, because a field has the wrong type or they are too large. */
  failedDocuments: number,
  /** The size of the index, as the quota counts it. */
  bytes: number,
});
export type SearchIndexStatus = Parsed<typeof SEARCH_INDEX>;

const DATABASE_SIZE = object({
  db: number,
  keys: number,
  /** The size of its keys and values, as the quota counts it. */
  bytes: number,
});
export type DatabaseSize = Parsed<typeof DATABASE_SIZE>;

export const DIGEST = object({ slot: number, value: text });
const SETTINGS = listOf(object({ name: text, value: text }));

function settingsByName(list: unknown, place: Place): Readonly<Record<string, string>> {
  return Object.fromEntries(SETTINGS(list, place).map(({ name, value }) => [name, value]));
}

const REPLICA_STATUS = object({
  release: text,
  /** The feature level that the cluster has agreed on, or undefined until the replica has a configuration. */
  version: nullAsUndefined(number),
  /** The highest cluster version of the replica's release. Releases before 0.6.0 do not report this. */
  supports: optional(number),
  /** The value of `--max-cluster-version`, if it is given. Releases before 0.6.0 do not report this. */
  versionMax: optional(number),
  id: textMatching(REPLICA_ID),
  /** Only a leader reports this, while its upgrade is unfinished. Release 0.6.0 does not. */
  upgrade: optional(UPGRADE_PROGRESS),
  /** The cluster ID, or undefined while the replica belongs to no cluster. */
  cluster: nullAsUndefined(textMatching(CLUSTER_ID)),
  role: oneOf(ROLES),
  /** The ID of the leader, if the replica knows one. */
  leader: nullAsUndefined(textMatching(REPLICA_ID)),
  /** The ballot in which the replica leads or follows, as round and replica ID: `7.3f9a00c1d2e4`. */
  ballot: BALLOT,
  /** The highest ballot that the replica has promised. */
  promised: BALLOT,
  chosen: number,
  applied: number,
  /**
   * The highest slot that the replica either knows to be chosen, or has accepted in the current ballot and
   * written to disk.
   */
  durable: number,
  revision: number,
  keys: number,
  /** The databases that have keys, in ascending order. Releases before 0.3.0 do not report this. */
  databases: optional(listOf(DATABASE_SIZE)),
  /**
   * The number of search indexes, and the first of them. Releases up to 0.4.0 do not report this,
   * and 0.5.0 has no default dialect.
   */
  search: optional(
    object({ defaultDialect: optional(number), count: number, indexes: listOf(SEARCH_INDEX) }),
  ),
  /** The number of function libraries. Releases before 0.7.0 do not report this. */
  libraries: optional(number),
  /** The data quota in effect, or 0 if there is none. Releases before 0.3.0 do not report this. */
  dataQuotaBytes: optional(number),
  ...CAPACITY_FIELDS,
  /** The settings that the operator manages, by name. They are absent before cluster version 4. */
  managedSettings: optional(settingsByName),
  /**
   * The gateways that have told this replica in the last 15 s that `pipeline-order` slows pipelines down.
   * Releases before 0.5.0 do not report this.
   */
  slowedGateways: optional(texts),
  /** Some of the gateways of an earlier release that use this replica. It is absent before release 0.6.0. */
  olderGateways: optional(texts),
  /** The readers of this replica's log in the last five minutes. It is absent before release 0.6.0. */
  logReaders: optional(listOf(LOG_READER)),
  /**
   * True if the replica's votes are limited because its data directory is a copy. Releases before 0.3.0 do
   * not report this.
   */
  quarantined: optional(boolean),
  digest: DIGEST,
  /**
   * The digest of the newest content check. It is absent before the first check, and before release 0.3.0.
   */
  contents: optional(DIGEST),
  /** Set if the replica has stopped because it cannot apply an entry. */
  halt: optional(HALT),
  /** Set if the replica has stopped because a quorum has other data. */
  divergence: optional(DIVERGENCE),
  /** A sentence for each peer with other data or another history. It is absent before release 0.6.0. */
  differences: optional(texts),
  /**
   * The role of the cluster, as far as this replica has applied the log. It is absent while the replica
   * belongs to no cluster, and up to release 0.3.0.
   */
  replication: optional(REPLICATION_STATUS),
  ready: boolean,
  unreadyReasons: texts,
  uptimeMs: number,
  /** The members in the newest configuration that the replica knows. */
  members: listOf(MEMBER),
  /** The IDs of the members that were removed. */
  removed: textsMatching(REPLICA_ID),
  /** Whether a membership change is in progress. Only the leader reports this. */
  changeUnderWay: nullAsUndefined(boolean),
});
export type ReplicaStatus = Parsed<typeof REPLICA_STATUS>;

/**
 * Requires all fields that release 0.1.0 sends, because the operator must not act on a partial response.
 *
 * @throws {MalformedResponse}
 */
export function parseReplicaStatus(response: unknown): ReplicaStatus {
  return parseResponse(REPLICA_STATUS, response);
}

/** The result is negative if `left` is the lower ballot. */
export function compareBallotTexts(left: string, right: string): number {
  const [leftRound = '', leftReplica = ''] = left.split('.');
  const [rightRound = '', rightReplica = ''] = right.split('.');
  if (leftRound !== rightRound) return Number(leftRound) - Number(rightRound);
  return leftReplica < rightReplica ? -1 : leftReplica > rightReplica ? 1 : 0;
}
