/**
 * The response to `GET /v1/status` on the admin port. paxosctl, the console, `npm start` and the operator all
 * use this parser. The replica may run an older or a newer release than they do.
 */
import { ResponseFields } from './response-fields.ts';
import { type Capacity, parseCapacity } from './capacity.ts';
import { type Halt, parseHalt } from './halt.ts';
import type { ReplicationStatus } from './replication.ts';
import { CLUSTER_ID, readReplicationStatus } from './replication-responses.ts';

/** A `stranger` has not joined a cluster yet. */
const ROLES = ['stranger', 'follower', 'candidate', 'leader'] as const;
export type Role = (typeof ROLES)[number];

export interface MemberAddresses {
  readonly host: string;
  readonly peerPort: number;
  readonly redisPort: number;
  readonly clusterPort: number;
  readonly httpPort: number;
  readonly adminPort: number;
}

/** A member of the cluster, as the responding replica sees it. */
export interface MemberStatus {
  /** A replica ID has twelve hexadecimal digits. */
  readonly id: string;
  /** This is false for a learner. */
  readonly voter: boolean;
  readonly addresses: MemberAddresses;
  readonly connected: boolean;
  /** How many slots the member is behind the leader. Only the leader reports this. */
  readonly lagSlots: number | undefined;
  /** Whether the member responds and its disk keeps up. Only a leader after release 0.3.0 reports this. */
  readonly caughtUp?: boolean;
  readonly roundTripMs: number | undefined;
}

export interface DatabaseSize {
  readonly db: number;
  readonly keys: number;
  /** The size of its keys and values, as the quota counts it. */
  readonly bytes: number;
}

export interface ReplicaStatus extends Capacity {
  readonly release: string;
  /** The feature level that the cluster has agreed on, or undefined until the replica has a configuration. */
  readonly version: number | undefined;
  readonly id: string;
  /** The cluster ID, or undefined while the replica belongs to no cluster. */
  readonly cluster: string | undefined;
  readonly role: Role;
  /** The ID of the leader, if the replica knows one. */
  readonly leader: string | undefined;
  /** The ballot in which the replica leads or follows, as round and replica ID: `7.3f9a00c1d2e4`. */
  readonly ballot: string;
  /** The highest ballot that the replica has promised. */
  readonly promised: string;
  readonly chosen: number;
  readonly applied: number;
  /**
   * The highest slot that the replica either knows to be chosen, or has accepted in the current ballot and
   * written to disk.
   */
  readonly durable: number;
  readonly revision: number;
  readonly keys: number;
  /** The databases that have keys, in ascending order. Releases before 0.3.0 do not report this. */
  readonly databases?: readonly DatabaseSize[];
  /** The data quota in effect, or 0 if there is none. Releases before 0.3.0 do not report this. */
  readonly dataQuotaBytes?: number;
  /** The settings that the operator manages, by name. They are absent before cluster version 4. */
  readonly managedSettings?: Readonly<Record<string, string>>;
  readonly digest: { readonly slot: number; readonly value: string };
  /**
   * True if the replica's votes are limited because its data directory is a copy. Releases before 0.3.0 do
   * not report this.
   */
  readonly quarantined?: boolean;
  /**
   * The digest of the newest content check. It is absent before the first check, and before release 0.3.0.
   */
  readonly contents?: ReplicaStatus['digest'];
  /** Set if the replica has stopped because it cannot apply an entry. */
  readonly halt?: Halt;
  /**
   * The role of the cluster, as far as this replica has applied the log. It is absent while the replica
   * belongs to no cluster, and up to release 0.3.0.
   */
  readonly replication?: ReplicationStatus;
  readonly ready: boolean;
  readonly unreadyReasons: readonly string[];
  readonly uptimeMs: number;
  /** The members in the newest configuration that the replica knows. */
  readonly members: readonly MemberStatus[];
  /** The IDs of the members that were removed. */
  readonly removed: readonly string[];
  /** Whether a membership change is in progress. Only the leader reports this. */
  readonly changeUnderWay: boolean | undefined;
}

const REPLICA_ID = /^[0-9a-f]{12}$/;
const BALLOT = /^\d+\.[0-9a-f]{12}$/;

/**
 * Requires all fields that release 0.1.0 sends, because the operator must not act on a partial response. A
 * field that was added later must be read only if the response `has` it.
 *
 * @throws {MalformedResponse}
 */
export function parseReplicaStatus(response: unknown): ReplicaStatus {
  const fields = new ResponseFields(response);
  return {
    release: fields.text('release'),
    version: fields.numberOrNull('version'),
    id: fields.text('id', REPLICA_ID),
    cluster: fields.textOrNull('cluster', CLUSTER_ID),
    role: fields.oneOf('role', ROLES),
    leader: fields.textOrNull('leader', REPLICA_ID),
    ballot: fields.text('ballot', BALLOT),
    promised: fields.text('promised', BALLOT),
    chosen: fields.number('chosen'),
    applied: fields.number('applied'),
    durable: fields.number('durable'),
    revision: fields.number('revision'),
    keys: fields.number('keys'),
    ...(fields.has('databases') ? { databases: fields.objects('databases').map(parseDatabase) } : {}),
    ...(fields.has('dataQuotaBytes') ? { dataQuotaBytes: fields.number('dataQuotaBytes') } : {}),
    ...parseCapacity(fields),
    ...(fields.has('managedSettings')
      ? { managedSettings: parseSettings(fields.objects('managedSettings')) }
      : {}),
    ...(fields.has('quarantined') ? { quarantined: fields.boolean('quarantined') } : {}),
    digest: parseDigest(fields.object('digest')),
    ...(fields.has('contents') ? { contents: parseDigest(fields.object('contents')) } : {}),
    ...(fields.has('halt') ? { halt: parseHalt(fields.object('halt')) } : {}),
    ...(fields.has('replication')
      ? { replication: readReplicationStatus(fields.object('replication')) }
      : {}),
    ready: fields.boolean('ready'),
    unreadyReasons: fields.texts('unreadyReasons'),
    uptimeMs: fields.number('uptimeMs'),
    members: fields.objects('members').map(parseMember),
    removed: fields.texts('removed', REPLICA_ID),
    changeUnderWay: fields.booleanOrNull('changeUnderWay'),
  };
}

function parseSettings(settings: readonly ResponseFields[]): Record<string, string> {
  return Object.fromEntries(settings.map((each) => [each.text('name'), each.text('value')]));
}

function parseDatabase(fields: ResponseFields): DatabaseSize {
  return { db: fields.number('db'), keys: fields.number('keys'), bytes: fields.number('bytes') };
}

function parseDigest(fields: ResponseFields): ReplicaStatus['digest'] {
  return { slot: fields.number('slot'), value: fields.text('value') };
}

function parseMember(fields: ResponseFields): MemberStatus {
  return {
    id: fields.text('id', REPLICA_ID),
    voter: fields.boolean('voter'),
    addresses: readMemberAddresses(fields.object('addresses')),
    connected: fields.boolean('connected'),
    lagSlots: fields.numberOrNull('lagSlots'),
    ...(fields.has('caughtUp') ? { caughtUp: fields.boolean('caughtUp') } : {}),
    roundTripMs: fields.numberOrNull('roundTripMs'),
  };
}

export function readMemberAddresses(fields: ResponseFields, hostPattern?: RegExp): MemberAddresses {
  return {
    host: fields.text('host', hostPattern),
    peerPort: fields.number('peerPort'),
    redisPort: fields.number('redisPort'),
    clusterPort: fields.number('clusterPort'),
    httpPort: fields.number('httpPort'),
    adminPort: fields.number('adminPort'),
  };
}

/** The result is negative if `left` is the lower ballot. */
export function compareBallotTexts(left: string, right: string): number {
  const [leftRound = '', leftReplica = ''] = left.split('.');
  const [rightRound = '', rightReplica = ''] = right.split('.');
  if (leftRound !== rightRound) return Number(leftRound) - Number(rightRound);
  return leftReplica < rightReplica ? -1 : leftReplica > rightReplica ? 1 : 0;
}
