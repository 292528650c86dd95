/**
 * The response to `GET /v1/status` on the admin port. paxosctl, the console, `npm start` and the operator all
 * use this parser. The replica may run the previous release, or a newer one than they do.
 */
import {
  boolean,
  listOf,
  MalformedResponse,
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
  /** Whether the member responds and its disk keeps up. Only the leader reports this. */
  caughtUp: optional(boolean),
  roundTripMs: nullAsUndefined(number),
  /** As in the status of the member, according to its last hello. */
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
  /** The highest cluster version of the replica's release. */
  supports: number,
  /** The value of `--max-cluster-version`, if it is given. */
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
  /** The databases that have keys, in ascending order. */
  databases: listOf(DATABASE_SIZE),
  /** The number of search indexes, and the first of them. */
  search: object({ defaultDialect: number, count: number, indexes: listOf(SEARCH_INDEX) }),
  /** The number of function libraries. Releases before 0.7.0 do not report this. */
  libraries: optional(number),
  /** The data quota in effect, or 0 if there is none. */
  dataQuotaBytes: number,
  ...CAPACITY_FIELDS,
  /** The settings that the operator manages, by name. Release 0.6.0 omits them below cluster version 4. */
  managedSettings: optional(settingsByName),
  /** The gateways that have told this replica in the last 15 s that `pipeline-order` slows pipelines down. */
  slowedGateways: texts,
  /** The readers of this replica's log in the last five minutes. */
  logReaders: listOf(LOG_READER),
  /** True if the replica's votes are limited because its data directory is a copy. */
  quarantined: boolean,
  digest: DIGEST,
  /** The digest of the newest content check. It is absent before the first check. */
  contents: optional(DIGEST),
  /** Set if the replica has stopped because it cannot apply an entry. */
  halt: optional(HALT),
  /** Set if the replica has stopped because a quorum has other data. */
  divergence: optional(DIVERGENCE),
  /** A sentence for each peer with other data or another history. */
  differences: texts,
  /**
   * The role of the cluster, as far as this replica has applied the log. It is absent while the replica
   * belongs to no cluster.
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

export const EARLIER_RELEASE_REMEDY =
  "use the programs of the cluster's own release, or upgrade the cluster as docs/operate/older-data.md describes";

/** The replica runs a release before 0.6.0, with which this release does not work. */
export class EarlierRelease extends MalformedResponse {
  readonly release: string;

  constructor(release: string) {
    super(`it runs release ${release}, but this program needs 0.6.0 or later`);
    this.release = release;
  }
}

/** These do not say which cluster version they support. */
const EARLIER_RELEASES = /^0\.[1-5]\./;
const SENDER = object({ release: text, supports: optional(number) });

/**
 * Requires all fields that release 0.6.0 sends, because the operator must not act on a partial response.
 *
 * @throws {MalformedResponse}
 */
export function parseReplicaStatus(response: unknown): ReplicaStatus {
  const { release, supports } = parseResponse(SENDER, response);
  if (supports === undefined && EARLIER_RELEASES.test(release)) throw new EarlierRelease(release);
  return parseResponse(REPLICA_STATUS, response);
}

/** The result is negative if `left` is the lower ballot. */
export function compareBallotTexts(left: string, right: string): number {
  const [leftRound = '', leftReplica = ''] = left.split('.');
  const [rightRound = '', rightReplica = ''] = right.split('.');
  if (leftRound !== rightRound) return Number(leftRound) - Number(rightRound);
  return leftReplica < rightReplica ? -1 : leftReplica > rightReplica ? 1 : 0;
}
