/**
 * The clients of a run, and the checks of their replies. A request goes to any replica of any group, but
 * usually to the primary. Clients do not wait for each other, so requests are in flight at every step.
 */
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import { encodeTransaction } from '../../src/kv/wrappers/multi-exec.ts';
import { encodeOnce } from '../../src/kv/wrappers/session-command.ts';
import { keySlot } from '../../lib/redis/key-slot.ts';
import { ErrorReply, OK, type Reply } from '../../lib/redis/reply.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import { Failure, type Outcome } from '../../src/replica/replica-api.ts';
import { Uploader } from '../../src/replica/writes/uploader.ts';
import { Violation } from '../violation.ts';
import { call } from '../clients/collection-calls.ts';
import type { Call } from '../clients/session-client.ts';
import type { Machine } from '../machine/machine.ts';
import type { Random } from '../random.ts';
import type { Connection } from './connection.ts';
import type { Group } from './group.ts';
import { Ledger, type Lengths } from './ledger.ts';
import { WaitingConnections } from './waiting-connections.ts';
import type { World } from './world.ts';

const LOCK_MS = 250;
/**
 * A handover may advance log time by this much, plus twice the uncertainty with which a replicator compares
 * clocks.
 */
const HANDOVER_SKEW_MS = 100;
/** A leader knows the clocks of its peers only with the delay of their messages. */
const CLOCK_REPORT_MS = 10;
const UPLOAD_TURN_MS = 4;

/** Keys that always move together: those of a whole store, or those of one hash slot. */
export interface KeyScope {
  readonly prefix: string;
  readonly burstGapMeanMs: number;
  readonly running: readonly Group[];
  /** The group that serves the keys now. */
  readonly primary: Group | undefined;
  /** The number of handovers that may have moved the keys. */
  readonly handovers: number;
  connect(group: Group, machine: Machine, replica: AssembledReplica): Connection;
  /** Returns a request with the effect and the reply of `RPUSH`. */
  append(key: string, token: string): Call;
  drawNoise(random: Random, value: string): Call;
}

interface Session {
  readonly id: string;
  readonly branch: number;
  sequence: number;
  /** The write that is sent until the client has its reply. */
  open: { readonly token: string; readonly before: Lengths } | undefined;
}

export class Workload {
  readonly ledger = new Ledger();
  readonly #random: Random;
  readonly #world: World;
  readonly #scope: KeyScope;
  readonly #connections = new WaitingConnections();
  #isStopped = false;
  #isAudited = false;
  #tokens = 0;
  #session: Session | undefined;
  /** The latest log time and the highest revision that clients have seen, by branch. */
  readonly #timesMs: number[] = [];
  readonly #revisions: number[] = [];
  #lock: { readonly branch: number; readonly sentAtMs: number; readonly handovers: number } | undefined;
  /** The jobs whose push was acknowledged, and those that were popped, each prefixed with its branch. */
  readonly #pushed: string[] = [];
  readonly #popped = new Map<string, Connection>();
  /** The pops with an unknown outcome in a version that may drop their jobs. */
  #unprotectedPops = 0;

  constructor(random: Random, world: World, scope: KeyScope) {
    this.#random = random;
    this.#world = world;
    this.#scope = scope;
  }

  start(): void {
    if (this.#isStopped) return;
    const { running, primary } = this.#scope;
    this.burst(primary !== undefined && this.#random.chance(0.8) ? primary : this.#random.pick(running));
    this.#world.time.schedule(this.#random.exponential(this.#scope.burstGapMeanMs), () => this.start());
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Sends a few requests to one replica of the group. */
  burst(group: Group): void {
    if (this.#isStopped) return;
    const connection = this.#connect(group);
    if (connection === undefined) return;
    for (let left = this.#random.integer(1, 4); left > 0; left -= 1)
      this.#random.pick(this.#requests)(connection, this.#newToken());
  }

  tryLock(group: Group): void {
    const connection = this.#isStopped ? undefined : this.#connect(group);
    if (connection !== undefined) this.#takeLock(connection);
  }

  /** Writes at one group, and after the reply reads at every replica of another one. */
  writeThenRead(writer: Group, reader: Group): void {
    const connection = this.#isStopped ? undefined : this.#connect(writer);
    if (connection === undefined) return;
    const token = this.#newToken();
    const settle = this.#expectAppend(connection, token, 'write');
    const readAll = (): void => {
      for (const machine of this.#isStopped ? [] : reader.machines) {
        const other = this.#connect(reader, machine);
        if (other !== undefined) this.#read(other);
      }
    };
    connection.send('write', this.#scope.append(this.#key('ledger'), token), (outcome) => {
      settle(outcome);
      this.#world.time.schedule(0, readAll);
    });
  }

  get fault(): string | undefined {
    return this.#connections.fault;
  }

  /** Like `fault`, but first pushes a job if clients are still blocked at the primary. */
  drain(): string | undefined {
    const { fault } = this;
    const blocked = this.#connections.firstAt(this.#scope.primary);
    if (blocked?.names.every((name) => name === 'BLPOP') === true) this.#push(blocked, this.#newToken());
    return fault;
  }

  /** Checks the primary's final data in a last write. Call it until it no longer returns a fault. */
  audit(): string | undefined {
    if (this.#isAudited) return undefined;
    const { primary } = this.#scope;
    const connection = primary !== undefined && this.fault === undefined ? this.#connect(primary) : undefined;
    const before = this.ledger.lengths;
    const request = transaction(
      this.#readList('ledger'),
      this.#readList('jobs'),
      call('DEL', this.#key('lock')),
    );
    connection?.send('write', request, (outcome) => {
      if (!isReply(outcome)) return;
      const [tokens, jobs] = outcome as [string[], string[]];
      const { branch } = connection;
      this.ledger.read(branch, tokens, before);
      for (const job of jobs) this.#notePopped(connection, job);
      const { deliveries } = connection.replica.applier.store.state;
      const undecided = deliveries.all().flatMap(({ elements }) => elements.map((job) => `${branch}:${job}`));
      const lost = this.#pushed.filter(
        (job) => job.startsWith(`${branch}:`) && !this.#popped.has(job) && !undecided.includes(job),
      );
      if (lost.length > this.#unprotectedPops)
        throw new Violation(`NoJobIsLost: ${lost.join(', ')} vanished`);
      this.#isAudited = true;
    });
    return 'Liveness: the primary does not accept writes';
  }

  /** Opens the session in advance. Call it until it no longer returns a fault. */
  prepareSession(group: Group): string | undefined {
    if (this.#session !== undefined) return undefined;
    const connection = this.fault === undefined ? this.#connect(group) : undefined;
    this.#tokens += 1;
    if (connection !== undefined) this.#openSession(connection);
    return 'Liveness: no session can be opened';
  }

  /** Stops repeating the open write of the session. */
  abandonSessionWrite(): void {
    if (this.#session !== undefined) this.#session.open = undefined;
  }

  #key(name: string): string {
    return this.#scope.prefix + name;
  }

  #newToken(): string {
    return this.#key(`t${(this.#tokens += 1)}`);
  }

  #readList(name: string): Call {
    return call('LRANGE', this.#key(name), '0', '-1');
  }

  #connect(group: Group, machine = this.#random.pick(group.machines)): Connection | undefined {
    if (machine.replica?.peerRegistry.cluster === undefined) return undefined;
    const connection = this.#scope.connect(group, machine, machine.replica);
    this.#connections.add(connection);
    return connection;
  }

  readonly #requests: readonly ((connection: Connection, token: string) => void)[] = [
    (connection, token) => this.#append(connection, token),
    (connection, token) => this.#append(connection, token),
    (connection, token) => this.#appendInSession(connection, token),
    (connection, token) => this.#put(connection, token),
    (connection, token) =>
      connection.send('write', this.#scope.drawNoise(this.#random, token), () => undefined),
    (connection, token) =>
      connection.send('write', this.#scope.drawNoise(this.#random, token), () => undefined),
    (connection, token) =>
      this.#random.chance(0.45) ? this.#push(connection, token) : this.#pop(connection),
    (connection, token) =>
      this.#random.chance(0.2) ? this.#upload(connection, token) : this.#readStale(connection),
    (connection) => this.#read(connection),
    (connection) => this.#takeLock(connection),
  ];

  #append(connection: Connection, token: string): void {
    const settle = this.#expectAppend(connection, token, 'write');
    const timesMs = [...this.#timesMs];
    connection.send(
      'write',
      transaction(this.#scope.append(this.#key('ledger'), token), call('TIME')),
      (outcome) => {
        if (!isReply(outcome)) return settle(outcome);
        const [position, [seconds, microseconds]] = outcome as [number, string[]];
        settle(position);
        const { branch } = connection;
        const timeMs = Number(seconds) * 1_000 + Number(microseconds) / 1_000;
        if (timeMs < (timesMs[branch] ?? 0))
          throw new Violation(
            `TimeCarriesOver: ${token} ran at ${timeMs}, after a write at ${timesMs[branch]}`,
          );
        this.#timesMs[branch] = Math.max(timeMs, this.#timesMs[branch] ?? 0);
      },
    );
  }

  #expectAppend(connection: Connection, token: string, kind: string): (outcome: Outcome) => void {
    const { count, clocks, trace } = this.#world;
    const before = this.ledger.lengths;
    return (outcome) => {
      trace.line(() => `${kind} ${token} at ${connection.group.name}: ${JSON.stringify(outcome)}`);
      count(`${kind} ${resultOf(outcome)}`);
      if (isReply(outcome))
        this.ledger.acknowledge(connection.branch, token, Number(outcome), before, clocks.latestMs);
      else if (outcome.kind === 'notDone') this.ledger.refuse(token);
    };
  }

  /** The client runs the `Uploader` itself, so that the pieces can be tiny. */
  #upload(connection: Connection, token: string): void {
    const { time } = this.#world;
    const uploader = new Uploader({
      self: 1 + keySlot(this.#scope.prefix),
      incarnation: this.#tokens,
      pieceBytes: 8,
      write: (code, args, sink, step) =>
        connection.send('write', { code, args }, (outcome) => sink.settle(step, outcome)),
    });
    const settle = this.#expectAppend(connection, token, 'upload');
    const { code, args } = this.#scope.append(this.#key('ledger'), token);
    uploader.add(code, args, { settle: (_, outcome) => settle(outcome) }, 0);
    const turn = (): void => {
      if (!connection.isOpen || uploader.isIdle || this.#isStopped) return;
      uploader.work(time.now);
      time.schedule(UPLOAD_TURN_MS, turn);
    };
    turn();
  }

  #appendInSession(connection: Connection, newToken: string): void {
    const session = this.#session;
    if (session === undefined) return this.#openSession(connection);
    if (session.open === undefined) session.sequence += 1;
    const open = (session.open ??= { token: newToken, before: this.ledger.lengths });
    const { code, args } = this.#scope.append(this.#key('ledger'), open.token);
    const once = encodeOnce({ session: session.id, sequence: session.sequence }, open.token, code, args);
    connection.send('write', { code: INTERNAL.once, args: once }, (outcome) => {
      const { branch } = connection;
      if (session.open !== open) return;
      // The session may be among the writes that a forced promotion has lost.
      if (outcome instanceof ErrorReply && branch !== session.branch) return void (this.#session = undefined);
      if (!isReply(outcome)) return;
      const [isRepeated, position] = outcome as [number, number];
      this.#world.count(isRepeated === 1 ? 'session reply repeated' : 'session write answered');
      this.ledger.acknowledge(branch, open.token, position, open.before, this.#world.clocks.latestMs);
      // The other replies are lost on their way to the client.
      if (this.#random.chance(0.5)) session.open = undefined;
    });
  }

  #openSession(connection: Connection): void {
    const id = this.#key(String(this.#tokens)).padStart(16, '0');
    connection.send('write', { code: INTERNAL.openSession, args: [id] }, (outcome) => {
      if (isReply(outcome)) this.#session ??= { id, branch: connection.branch, sequence: 0, open: undefined };
    });
  }

  #read(connection: Connection): void {
    const before = this.ledger.lengths;
    connection.send(this.#random.chance(0.8) ? 'read' : 'write', this.#readList('ledger'), (outcome) => {
      this.#world.count(`read ${resultOf(outcome)}`);
      if (isReply(outcome)) this.ledger.read(connection.branch, outcome as string[], before);
    });
  }

  #readStale(connection: Connection): void {
    const outcome = connection.readStale(this.#readList('ledger'));
    if (!isReply(outcome)) return;
    this.#world.count('stale read');
    this.ledger.read(connection.branch, outcome as string[]);
  }

  /** A revision is a fencing token, so it must also exceed those that a forced promotion has lost. */
  #put(connection: Connection, token: string): void {
    const revisions = Array.from(this.#revisions, (revision) => revision ?? 0);
    connection.send(
      'write',
      { code: INTERNAL.put, args: [this.#key('fence'), token, '', '', ''] },
      (outcome) => {
        if (!isReply(outcome)) return;
        const { branch } = connection;
        const revision = Number((outcome as number[])[1]);
        const highest = Math.max(0, ...revisions.slice(0, branch + 1));
        if (!(revision > highest))
          throw new Violation(`RevisionsAreNotReused: ${token} got revision ${revision} after ${highest}`);
        this.#revisions[branch] = Math.max(revision, this.#revisions[branch] ?? 0);
      },
    );
  }

  #takeLock(connection: Connection): void {
    const { time, clocks, count } = this.#world;
    const sent = { sentAtMs: time.now, handovers: this.#scope.handovers };
    const held = this.#lock;
    connection.send('write', call('SET', this.#key('lock'), '', 'NX', 'PX', String(LOCK_MS)), (outcome) => {
      if (!isReply(outcome) || outcome !== OK) return;
      this.#lock = { ...sent, branch: connection.branch };
      if (held?.branch !== connection.branch) return;
      const handovers = this.#scope.handovers - held.handovers;
      const skewMs = Math.min(
        this.#world.options.skewMs,
        handovers * (HANDOVER_SKEW_MS + 2 * this.#world.uncertaintyMs),
      );
      const earlyMsMax = skewMs + clocks.steppedMs + CLOCK_REPORT_MS;
      // With a larger tolerance, even a lock that ended at once would pass.
      if (handovers > 0 && earlyMsMax < LOCK_MS) count('lock held across a handover');
      const earlyMs = Math.floor(held.sentAtMs + LOCK_MS - time.now);
      if (earlyMs > earlyMsMax)
        throw new Violation(
          `LockLastsItsTime: a lock ended ${earlyMs} ms early, after ${handovers} handovers`,
        );
    });
  }

  #push(connection: Connection, job: string): void {
    connection.send('write', call('RPUSH', this.#key('jobs'), job), (outcome) => {
      if (isReply(outcome)) this.#pushed.push(`${connection.branch}:${job}`);
    });
  }

  /** A wait without a timeout must end when its group stops serving. */
  #pop(connection: Connection): void {
    const timeout = this.#random.chance(0.5) ? '0.03' : '0';
    const { protectsAllPops } = connection.replica.applier.store.rules;
    connection.send('write', call('BLPOP', this.#key('jobs'), timeout), (outcome) => {
      this.#world.count(`blocking pop ${resultOf(outcome)}`);
      if (!isReply(outcome)) this.#unprotectedPops += Number(outcome.kind === 'unknown' && !protectsAllPops);
      else if (Array.isArray(outcome)) this.#notePopped(connection, outcome[1] as string);
    });
  }

  /** A job returns if the process that has delivered it ends before it has said so. */
  #notePopped(connection: Connection, text: string): void {
    const job = `${connection.branch}:${text}`;
    if (this.#popped.get(job)?.isOpen === true)
      throw new Violation(`ExactlyOnce: job ${job} was delivered twice`);
    this.#popped.set(job, connection);
  }
}

export function transaction(...commands: Call[]): Call {
  return { code: INTERNAL.exec, args: encodeTransaction([], 0, commands) };
}

/** None of the checked requests has a reason to get an error reply. */
export function isReply(outcome: Outcome): outcome is Reply {
  if (outcome instanceof ErrorReply) throw new Violation(`Replies: a client got ${outcome.message}`);
  return !(outcome instanceof Failure);
}

export function resultOf(outcome: Outcome): string {
  if (!(outcome instanceof Failure)) return 'answered';
  return outcome.kind === 'notDone' ? 'refused' : 'unknown';
}
