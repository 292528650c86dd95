/**
 * The handshake: the first frame in each direction of every connection between replicas. It is JSON in a
 * text frame, so that a person with any WebSocket tool can read it, and so that later versions can add
 * fields. Frames after it are binary. `docs/internals/protocol.md` has the fields one by one.
 */
import type { Ballot, ReplicaId, Slot } from '../paxos/ballot.ts';
import { VERSION_SERVED_MIN } from '../paxos/cluster-version.ts';
import type { Addresses } from '../paxos/configuration.ts';
import type { EpochPosition, HistoryPosition } from '../paxos/rollback-detector.ts';
import { decodeAddresses } from '../codec/configuration.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { ballotText, replicaText } from '../paxos/ballot.ts';

export const PROTOCOL = 'paxoskv-peer';
export const VERSION = 1;

/** A hello has about 500 bytes, plus up to 253 for a host name. The rest is room for future fields. */
export const HELLO_BYTES_MAX = 4_096;
/**
 * All reasons below fit in this length. A longer text from another program is truncated before it is logged.
 */
const REASON_CHARACTERS_MAX = 300;

/**
 * How the sender proves that it belongs to the cluster: not at all, or as described in `secret-challenge.ts`.
 */
const UNPROVEN = 'none';
const BY_SECRET = 'hmac-sha256';

const TWO_CLUSTERS =
  'to merge them, keep the cluster that has a leader, and restart the replicas of the other one with empty directories (docs/operate/operations.md, "Two clusters instead of one")';

/** A `probe` only asks which replica answers at an address: it carries no frames after the hello. */
export type Purpose = 'consensus' | 'bulk' | 'probe';

/** This is at least as many members as a configuration may have. */
const INITIAL_MEMBERS_MAX = 64;

/** The cluster that an unjoined replica would bootstrap. See `bootstrap.ts`. */
export interface Intent {
  /** The initial members, sorted by id. Empty until the replica knows all of them. */
  readonly initialMembers: readonly ReplicaId[];
  /**
   * True if the replica has no `--peers`. It then agrees to the members that others name, and never
   * bootstraps.
   */
  readonly joins: boolean;
}

export interface Hello {
  readonly purpose: Purpose;
  /** Hexadecimal; undefined while the sender belongs to no cluster. */
  readonly cluster: string | undefined;
  readonly sender: ReplicaId;
  /** A random id of 16 hexadecimal digits, generated when the sender's process started. */
  readonly process: string;
  /** The replica that the sender connects to; undefined in a probe. */
  readonly receiver: ReplicaId | undefined;
  readonly bootstrapped: boolean;
  /** Undefined when the sender belongs to a cluster. */
  readonly intent: Intent | undefined;
  /** What the sender's disk held when its process started (see `DiskState`). */
  readonly start: number;
  readonly promised: Ballot;
  readonly held: Slot;
  readonly history: HistoryPosition;
  /** Where the sender can be reached. */
  readonly addresses: Addresses;
  /**
   * True if the address was set by `--announce-…`, in which case it replaces the one in the configuration.
   */
  readonly announces?: true | undefined;
  /** The newest cluster version that the sender supports. See `paxos/cluster-version.ts`. */
  readonly supports: number;
  /** The value of `--max-cluster-version`, if it is given. */
  readonly versionMax?: number | undefined;
  /** The largest memory budget of scripts that the sender can afford, in bytes. */
  readonly scriptMemory: number;
  /** The largest data size that the sender can hold in memory, in bytes. */
  readonly dataMemory: number;
  /** The largest data size that its disk can hold. Release 0.6.0 states none. */
  readonly dataVolume?: number | undefined;
  /** Only in the reply to a probe: why the sender would refuse a link to the probing process. */
  readonly objection?: ObjectionKind | undefined;
  /** 64 random hexadecimal digits, new for each hello. Undefined if the sender has no cluster secret. */
  readonly nonce: string | undefined;
  /** The sender has a cluster secret, but also links to a replica that has none. */
  readonly isSecretOptional?: true | undefined;
}

export function encodeHello(hello: Hello): string {
  // An optional nonce has its own field, which release 0.6.0 ignores instead of refusing the link.
  const [nonce, optionalNonce] = hello.isSecretOptional === true ? [undefined, hello.nonce] : [hello.nonce];
  return JSON.stringify({
    protocol: PROTOCOL,
    version: VERSION,
    authentication: nonce === undefined ? UNPROVEN : BY_SECRET,
    nonce: nonce ?? null,
    optionalNonce,
    purpose: hello.purpose,
    cluster: hello.cluster ?? null,
    sender: replicaText(hello.sender),
    process: hello.process,
    receiver: hello.receiver === undefined ? null : replicaText(hello.receiver),
    bootstrapped: hello.bootstrapped,
    initialMembers: hello.intent?.initialMembers.map(replicaText) ?? null,
    joins: hello.intent?.joins === true,
    start: hello.start,
    promised: ballotText(hello.promised),
    held: hello.held,
    history: {
      ...encodePosition(hello.history),
      forkPoints: hello.history.forkPoints.map(encodePosition),
    },
    supports: hello.supports,
    versionMax: hello.versionMax,
    scriptMemory: hello.scriptMemory,
    dataMemory: hello.dataMemory,
    dataVolume: hello.dataVolume,
    addresses: hello.addresses,
    announces: hello.announces === true,
    objection: hello.objection,
  });
}

/** Throws a `NodeError` that names field, value and rule when `value` is not a hello of our version. */
export function parseHello(value: unknown): Hello {
  if (typeof value !== 'object' || value === null) {
    throw new InvalidInput('hello', value, 'must be a record');
  }
  const fields = value as Record<string, unknown>;
  only(fields, 'protocol', PROTOCOL);
  only(fields, 'version', VERSION);
  const supports = parseSupports(fields['supports']);
  const nonce = parseNonce(fields);
  const bootstrapped = fields['bootstrapped'];
  if (typeof bootstrapped !== 'boolean') {
    throw new InvalidInput('hello.bootstrapped', bootstrapped, 'must be a boolean');
  }
  return {
    purpose: parsePurpose(fields['purpose']),
    cluster:
      fields['cluster'] === null
        ? undefined
        : digits(fields['cluster'], 'cluster', /^[0-9a-f]{32}$/, '32 hexadecimal digits or null'),
    sender: parseReplica(fields['sender'], 'sender'),
    process: digits(fields['process'], 'process', /^[0-9a-f]{16}$/, '16 hexadecimal digits'),
    receiver: fields['receiver'] === null ? undefined : parseReplica(fields['receiver'], 'receiver'),
    bootstrapped,
    intent: parseIntent(fields),
    ...parseDiskState(fields),
    history: parseHistory(fields['history']),
    supports,
    ...(fields['versionMax'] === undefined ? {} : { versionMax: count(fields['versionMax'], 'versionMax') }),
    scriptMemory: count(fields['scriptMemory'], 'scriptMemory'),
    dataMemory: count(fields['dataMemory'], 'dataMemory'),
    ...(fields['dataVolume'] === undefined ? {} : { dataVolume: count(fields['dataVolume'], 'dataVolume') }),
    addresses: decodeAddresses(fields['addresses']),
    ...(fields['announces'] === true ? { announces: true } : {}),
    ...parseObjection(fields['objection']),
    ...nonce,
  };
}

function parseSupports(value: unknown): number {
  if (value !== undefined && count(value, 'supports') >= VERSION_SERVED_MIN) return value as number;
  const rule = `must be at least ${VERSION_SERVED_MIN}: the sender runs a release before 0.6.0, so stop all replicas and start them with the new release, or upgrade to 0.6.0 first (docs/operate/older-data.md)`;
  throw new InvalidInput('hello.supports', value, rule);
}

/** A later release may know more objections. They make the probing process wait. */
function parseObjection(value: unknown): Pick<Hello, 'objection'> {
  if (value === undefined) return {};
  if (typeof value !== 'string') throw new InvalidInput('hello.objection', value, 'must be a string');
  return { objection: isEnds(value) ? value : 'contested' };
}

function parseIntent({ initialMembers: members, joins }: Record<string, unknown>): Intent | undefined {
  if (members === null) return undefined;
  if (!Array.isArray(members) || members.length > INITIAL_MEMBERS_MAX) {
    const rule = `must be null or a list of at most ${INITIAL_MEMBERS_MAX} replicas`;
    throw new InvalidInput('hello.initialMembers', members, rule);
  }
  if (typeof joins !== 'boolean') throw new InvalidInput('hello.joins', joins, 'must be a boolean');
  return { initialMembers: members.map((id: unknown) => parseReplica(id, 'initialMembers')), joins };
}

function parseDiskState(fields: Record<string, unknown>): Pick<Hello, 'start' | 'promised' | 'held'> {
  return {
    start: count(fields['start'], 'start'),
    promised: parseBallot(fields['promised'], 'promised'),
    held: count(fields['held'], 'held'),
  };
}

function encodePosition(position: EpochPosition): object {
  return { ...position, epoch: ballotText(position.epoch) };
}

function parseHistory(value: unknown): HistoryPosition {
  const position = parsePosition(value, 'history');
  const { configuredFrom, isMember, forkPoints } = value as Record<string, unknown>;
  if (typeof isMember !== 'boolean')
    throw new InvalidInput('hello.history.isMember', isMember, 'must be a boolean');
  if (!Array.isArray(forkPoints))
    throw new InvalidInput('hello.history.forkPoints', forkPoints, 'must be a list');
  return {
    ...position,
    configuredFrom: count(configuredFrom, 'history.configuredFrom'),
    isMember,
    forkPoints: forkPoints.map((point: unknown) => parsePosition(point, 'history.forkPoints')),
  };
}

function parsePosition(value: unknown, name: string): EpochPosition {
  if (typeof value !== 'object' || value === null)
    throw new InvalidInput(`hello.${name}`, value, 'must be a record');
  const { applied, epoch } = value as Record<string, unknown>;
  return { applied: count(applied, `${name}.applied`), epoch: parseBallot(epoch, `${name}.epoch`) };
}

/** Whether the two replicas must prove to each other that they know the cluster secret. */
export function needsProofs(mine: Hello, theirs: Hello): boolean {
  return mine.nonce !== undefined && theirs.nonce !== undefined;
}

/** Returns the reason for a refusal if one replica requires a cluster secret, and the other has none. */
export function mismatchOf(mine: Hello, theirs: Hello): string | undefined {
  if ((mine.nonce === undefined) === (theirs.nonce === undefined)) return undefined;
  const [having, lacking] = mine.nonce === undefined ? [theirs, mine] : [mine, theirs];
  if (having.isSecretOptional === true) return undefined;
  return `replica ${replicaText(having.sender)} has a cluster secret, and replica ${replicaText(lacking.sender)} has none: give both the same --cluster-secret-file, with --cluster-secret-optional until all replicas have it`;
}

/**
 * Returns the reason why the two replicas must not be linked, or undefined if they may be. Both sides log the
 * reason. A probe carries nothing but the two hellos, so only their format is checked.
 */
export function refusalOf(mine: Hello, theirs: Hello): string | undefined {
  if (theirs.purpose === 'probe') return undefined;
  if (theirs.sender === mine.sender) {
    return `both sides have the same replica id, ${replicaText(mine.sender)}`;
  }
  if (mine.cluster !== undefined && theirs.cluster !== undefined && mine.cluster !== theirs.cluster) {
    const [one, other] = [replicaText(theirs.sender), replicaText(mine.sender)];
    return `${one} belongs to cluster ${theirs.cluster}, ${other} to cluster ${mine.cluster}: ${TWO_CLUSTERS}`;
  }
  if (theirs.receiver === undefined) return `a ${theirs.purpose} link must name its receiver`;
  if (theirs.receiver !== mine.sender) {
    return wrongReplica(theirs.receiver, mine.sender);
  }
  return undefined;
}

export function wrongReplica(wanted: ReplicaId, answering: ReplicaId): string {
  return `the connection is for replica ${replicaText(wanted)}, but replica ${replicaText(answering)} answers at this address`;
}

/** Why a connection is not accepted. */
export interface Refusal {
  readonly reason: string;
  /** Set when the other replica must stop permanently, rather than just lose this connection. */
  readonly ends?: Ends | undefined;
  /** Set when the two replicas have different histories, which both of them report. */
  readonly forked?: true | undefined;
}

export type Ends = 'removed' | 'forgot' | 'superseded';

/** `contested` is temporary: another process with the same id has a link, but may have died. */
export type ObjectionKind = Ends | 'contested';

function isEnds(value: unknown): value is Ends {
  return value === 'removed' || value === 'forgot' || value === 'superseded';
}

/** The frame that a side sends before it closes a connection that it does not accept. */
export function encodeRefusal({ reason, ends, forked }: Refusal): string {
  return JSON.stringify({ refused: reason.slice(0, REASON_CHARACTERS_MAX), ends, forked });
}

export type FirstFrame =
  | { readonly kind: 'hello'; readonly hello: Hello }
  | ({ readonly kind: 'refused' } & Refusal);

/** Throws a `NodeError` when the text is neither a hello nor a refusal. */
export function parseFirstFrame(text: string): FirstFrame {
  const value = parseJson(text);
  const refusal = refusalIn(value);
  return refusal === undefined
    ? { kind: 'hello', hello: parseHello(value) }
    : { kind: 'refused', ...refusal };
}

export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new InvalidInput('hello', text.slice(0, REASON_CHARACTERS_MAX), 'must be JSON', { cause });
  }
}

/** Returns undefined if the value is not a refusal. */
export function refusalIn(value: unknown): Refusal | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const { refused, ends, forked } = value as Record<string, unknown>;
  if (typeof refused !== 'string') return undefined;
  const reason = refused.slice(0, REASON_CHARACTERS_MAX);
  if (forked === true) return { reason, forked };
  return isEnds(ends) ? { reason, ends } : { reason };
}

function only(fields: Record<string, unknown>, name: string, expected: string | number): void {
  if (fields[name] === expected) return;
  throw new InvalidInput(`hello.${name}`, fields[name], `must be ${JSON.stringify(expected)}`);
}

/** A hello has a nonce if and only if it announces or offers a proof. */
function parseNonce(fields: Record<string, unknown>): Pick<Hello, 'nonce' | 'isSecretOptional'> {
  const { authentication, nonce, optionalNonce } = fields;
  const nonceIn = (name: string): string =>
    digits(fields[name], name, /^[0-9a-f]{64}$/, '64 hexadecimal digits');
  if (authentication === BY_SECRET) return { nonce: nonceIn('nonce') };
  if (authentication !== UNPROVEN) {
    throw new InvalidInput('hello.authentication', authentication, `must be "${UNPROVEN}" or "${BY_SECRET}"`);
  }
  if (nonce !== null && nonce !== undefined)
    throw new InvalidInput('hello.nonce', nonce, `must be null if the authentication is "${UNPROVEN}"`);
  return optionalNonce === undefined
    ? { nonce: undefined }
    : { nonce: nonceIn('optionalNonce'), isSecretOptional: true };
}

function parsePurpose(value: unknown): Purpose {
  if (value === 'consensus' || value === 'bulk' || value === 'probe') return value;
  throw new InvalidInput('hello.purpose', value, 'must be "consensus", "bulk" or "probe"');
}

function parseReplica(value: unknown, name: string): ReplicaId {
  const replica = Number.parseInt(digits(value, name, /^[0-9a-f]{12}$/, '12 hexadecimal digits'), 16);
  if (replica === 0) throw new InvalidInput(`hello.${name}`, value, 'must not be zero');
  return replica;
}

function parseBallot(value: unknown, name: string): Ballot {
  const match = typeof value === 'string' ? /^(\d{1,15})\.([0-9a-f]{12})$/.exec(value) : null;
  const round = Number(match?.[1]);
  if (match === null || round >= 2 ** 48) {
    throw new InvalidInput(`hello.${name}`, value, 'must be a round, a dot and 12 hexadecimal digits');
  }
  return { round, replica: Number.parseInt(match[2] ?? '', 16) };
}

function count(value: unknown, name: string): number {
  if (typeof value === 'number' && Number.isInteger(value) && value >= 0 && value < 2 ** 48) return value;
  throw new InvalidInput(`hello.${name}`, value, 'must be a whole number below 2^48');
}

function digits(value: unknown, name: string, pattern: RegExp, rule: string): string {
  if (typeof value === 'string' && pattern.test(value)) return value;
  throw new InvalidInput(`hello.${name}`, value, `must be ${rule}`);
}
