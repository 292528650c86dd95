/**
 * What a replica answers at `/v1/status` of its admin port. `paxosctl`, the console, `npm start` and the operator read it with the
 * parser below. The replica may run an older or a newer release than its reader.
 */
import { AnswerFields } from './answer-fields.ts';
import { type Halt, parseHalt } from './halt.ts';

/** A `stranger` has not joined a cluster yet. */
export type Role = 'stranger' | 'follower' | 'candidate' | 'leader';

export interface MemberAddresses {
  readonly host: string;
  readonly peerPort: number;
  readonly redisPort: number;
  readonly clusterPort: number;
  readonly httpPort: number;
  readonly adminPort: number;
}

/** A member of the cluster, as the replica that answers sees it. */
export interface MemberStatus {
  /** Twelve hexadecimal digits, like all ids of replicas. */
  readonly id: string;
  /** False: a learner. */
  readonly voter: boolean;
  readonly addresses: MemberAddresses;
  readonly connected: boolean;
  /** Slots behind the leader; only the leader knows it. */
  readonly lagSlots: number | undefined;
  readonly roundTripMs: number | undefined;
}

export interface ReplicaStatus {
  readonly release: string;
  /** The feature level that the cluster has agreed on; undefined while the replica knows no configuration. */
  readonly version: number | undefined;
  readonly id: string;
  /** Undefined while the replica belongs to no cluster. */
  readonly cluster: string | undefined;
  readonly role: Role;
  /** The leader that the replica knows. */
  readonly leader: string | undefined;
  /** In which the replica leads or follows: `7.3f9a00c1d2e4`, round and replica. */
  readonly ballot: string;
  /** The highest ballot that the replica has promised. */
  readonly promised: string;
  readonly chosen: number;
  readonly applied: number;
  /** The highest slot that the replica has accepted in the present ballot and has on disk, or knows to be chosen. */
  readonly durable: number;
  readonly revision: number;
  readonly keys: number;
  readonly digest: { readonly slot: number; readonly value: string };
  /** Its votes are limited because its data directory is a copy. Releases before 0.3.0 do not report this. */
  readonly quarantined?: boolean;
  /** The digest of the newest content check. Absent before the first check, and in releases before 0.3.0. */
  readonly contents?: ReplicaStatus['digest'];
  /** Set if the replica has stopped because it cannot apply an entry. */
  readonly halt?: Halt;
  readonly ready: boolean;
  readonly unreadyReasons: readonly string[];
  readonly uptimeMs: number;
  /** Of the newest configuration that the replica knows. */
  readonly members: readonly MemberStatus[];
  /** Ids of members that were removed. */
  readonly removed: readonly string[];
  /** A change of the members is not complete; only the leader knows it. */
  readonly changeUnderWay: boolean | undefined;
}

const ROLE = /^(?:stranger|follower|candidate|leader)$/;
const REPLICA_ID = /^[0-9a-f]{12}$/;
const CLUSTER_ID = /^[0-9a-f]{32}$/;
const BALLOT = /^\d+\.[0-9a-f]{12}$/;

/**
 * Requires all fields that release 0.1.0 sends: the operator must not act on half an answer. Read a field that is added later only if
 * the answer `has` it.
 *
 * @throws {MalformedAnswer}
 */
export function parseReplicaStatus(answer: unknown): ReplicaStatus {
  const fields = new AnswerFields(answer);
  return {
    release: fields.text('release'),
    version: fields.numberOrNull('version'),
    id: fields.text('id', REPLICA_ID),
    cluster: fields.textOrNull('cluster', CLUSTER_ID),
    role: fields.text('role', ROLE) as Role,
    leader: fields.textOrNull('leader', REPLICA_ID),
    ballot: fields.text('ballot', BALLOT),
    promised: fields.text('promised', BALLOT),
    chosen: fields.number('chosen'),
    applied: fields.number('applied'),
    durable: fields.number('durable'),
    revision: fields.number('revision'),
    keys: fields.number('keys'),
    ...(fields.has('quarantined') ? { quarantined: fields.boolean('quarantined') } : {}),
    digest: parseDigest(fields.object('digest')),
    ...(fields.has('contents') ? { contents: parseDigest(fields.object('contents')) } : {}),
    ...(fields.has('halt') ? { halt: parseHalt(fields.object('halt')) } : {}),
    ready: fields.boolean('ready'),
    unreadyReasons: fields.texts('unreadyReasons'),
    uptimeMs: fields.number('uptimeMs'),
    members: fields.objects('members').map(parseMember),
    removed: fields.texts('removed', REPLICA_ID),
    changeUnderWay: fields.booleanOrNull('changeUnderWay'),
  };
}

function parseDigest(fields: AnswerFields): ReplicaStatus['digest'] {
  return { slot: fields.number('slot'), value: fields.text('value') };
}

function parseMember(fields: AnswerFields): MemberStatus {
  const addresses = fields.object('addresses');
  return {
    id: fields.text('id', REPLICA_ID),
    voter: fields.boolean('voter'),
    addresses: {
      host: addresses.text('host'),
      peerPort: addresses.number('peerPort'),
      redisPort: addresses.number('redisPort'),
      clusterPort: addresses.number('clusterPort'),
      httpPort: addresses.number('httpPort'),
      adminPort: addresses.number('adminPort'),
    },
    connected: fields.boolean('connected'),
    lagSlots: fields.numberOrNull('lagSlots'),
    roundTripMs: fields.numberOrNull('roundTripMs'),
  };
}

/** Negative when `left` is the lower ballot. */
export function compareBallotTexts(left: string, right: string): number {
  const [leftRound = '', leftReplica = ''] = left.split('.');
  const [rightRound = '', rightReplica = ''] = right.split('.');
  if (leftRound !== rightRound) return Number(leftRound) - Number(rightRound);
  return leftReplica < rightReplica ? -1 : leftReplica > rightReplica ? 1 : 0;
}
