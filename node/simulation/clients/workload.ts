/**
 * The clients of a run. Each is connected to one replica at a time, waits for its replies (some clients
 * pipeline), and moves to another replica when its own is gone.
 */
import { SCRIPT_SUBCOMMANDS } from '../../src/kv/commands/scripting/scripts.ts';
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import { commandByName } from '../../src/kv/execution/registry.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import { encodeTransaction } from '../../src/kv/wrappers/multi-exec.ts';
import { Failure, type Outcome, type ReplySink } from '../../src/replica/replica-api.ts';
import type { History, Operation } from './history.ts';
import { CHANNEL } from './listeners.ts';
import type { Machine } from '../machine/machine.ts';
import { BITS_MAX } from '../model/naive-bits.ts';
import { SCRIPT, SCRIPT_ENDINGS, SCRIPT_SHA } from '../model/naive-scripts.ts';
import type { Random } from '../random.ts';
import { type Call, SessionClient } from './session-client.ts';
import type { Time } from '../runtime/time.ts';
import { uploadCall, type UploadConnection } from './uploaded-call.ts';
import { withoutDatabase } from '../../src/kv/wrappers/in-database.ts';
import { drawEvictionSetting } from './eviction-calls.ts';
import { DatabaseCalls } from './database-calls.ts';
import { DocumentCalls } from './document-calls.ts';
import { drawFilterRead, drawFilterWrite } from './filter-calls.ts';
import {
  drawCollectionRead,
  drawCollectionWrite,
  drawGroupWrite,
  drawPatch,
  drawStringWrite,
} from './collection-calls.ts';

export interface WorkloadOptions {
  readonly clients: number;
  readonly keys: number;
  /** The databases that clients use. */
  readonly databases: readonly number[];
  /** Share of the writes that change a setting of eviction. */
  readonly settingShare: number;
  /** The mean think time between a client's replies and its next calls. */
  readonly thinkMeanMs: number;
  /** The maximum number of calls that a client pipelines. */
  readonly pipelineMax: number;
  readonly readShare: number;
  /** The fraction of reads that are stale reads. */
  readonly staleShare: number;
  /** The fraction of writes that are sent in a session. */
  readonly sessionShare: number;
  /** The fraction of values that are long. */
  readonly largeShare: number;
  /** Share of a client's turns in which it sends one write in pieces. */
  readonly uploadShare: number;
  /** The fraction of calls that use documents and search indexes. */
  readonly documentShare: number;
  /** The same for Bloom filters. */
  readonly filterShare: number;
  /** Clients stop sending after this time, provided that enough operations have completed. */
  readonly endMs: number;
  readonly answersMin: number;
}

export function drawWorkloadOptions(random: Random, endMs: number, answersMin: number): WorkloadOptions {
  return {
    clients: random.integer(2, 6),
    keys: random.integer(2, 8),
    thinkMeanMs: random.pick([20, 50, 150]),
    pipelineMax: random.pick([1, 1, 4]),
    readShare: random.pick([0.2, 0.5]),
    staleShare: random.pick([0, 0.2]),
    sessionShare: random.pick([0, 0.3, 0.8]),
    largeShare: random.pick([0, 0, 0.02]),
    uploadShare: random.pick([0, 0, 0.1, 0.3]),
    databases: random.fork('databases').pick([[0], [0, 1], [0, 1, 15]]),
    settingShare: random.fork('eviction').pick([0, 0.04]),
    documentShare: 0,
    filterShare: random.fork('filters').pick([0, 0, 0, 0, 0, 0.25]),
    endMs,
    answersMin,
  };
}

/** The same workload with documents. Their writes are slower, so its clients send fewer requests. */
export function withDocuments(options: WorkloadOptions): WorkloadOptions {
  const thinkMeanMs = Math.max(options.thinkMeanMs, 25 * options.clients);
  return { ...options, documentShare: 0.7, databases: options.databases.slice(0, 2), thinkMeanMs };
}

/** The same workload for a client that only reads, and therefore never waits for a write. */
export function readingOnly(options: WorkloadOptions): WorkloadOptions {
  return { ...options, readShare: 1, staleShare: 0, uploadShare: 0, thinkMeanMs: 20, pipelineMax: 1 };
}

const codeOf = (name: string): number => {
  const command = commandByName(name);
  if (command === undefined) throw new Error(`no command ${name}`);
  return command.code;
};
const CODES = {
  eval: codeOf('EVAL'),
  evalsha: codeOf('EVALSHA'),
  get: codeOf('GET'),
  set: codeOf('SET'),
  del: codeOf('DEL'),
  bitfield: codeOf('BITFIELD'),
  incrby: codeOf('INCRBY'),
  append: codeOf('APPEND'),
  mget: codeOf('MGET'),
  exists: codeOf('EXISTS'),
  pexpire: codeOf('PEXPIRE'),
  pttl: codeOf('PTTL'),
  flushall: codeOf('FLUSHALL'),
  publish: codeOf('PUBLISH'),
  rpush: codeOf('RPUSH'),
  lpop: codeOf('LPOP'),
  lmove: codeOf('LMOVE'),
  lrange: codeOf('LRANGE'),
  hincrby: codeOf('HINCRBY'),
  hmget: codeOf('HMGET'),
};

/** The probability that a client moves to another replica after a reply, and after an error. */
const LEAVE_SHARE = 0.01;
const LEAVE_SHARE_FAILED = 0.3;

/** Longer than a segment of the log, in some runs. */
const LARGE_VALUE_CHARS_MAX = 10_000;

const DOCUMENT_CALLS = { ttlsMs: [1, 30, 300, 1_500], longBuildShare: 0.025 };

export class Client implements ReplySink {
  readonly #number: number;
  readonly #random: Random;
  readonly #options: WorkloadOptions;
  readonly #time: Time;
  readonly #servers: () => readonly Machine[];
  readonly #history: History;
  /**
   * The number of requests that each process has sent through the log, which mirrors the process's own
   * numbering.
   */
  readonly #requestCounts: Map<number, number>;
  #machine: Machine | undefined;
  #process = 0;
  /** True if the client moves to another replica before its next call. */
  #leaves = false;
  /** True while the client is sending its calls, some of which may complete synchronously. */
  #acts = false;
  #open = new Map<number, Operation>();
  /** Receives the outcomes of the steps of an upload, by token. */
  readonly #uploadSteps = new Map<number, (outcome: Outcome) => void>();
  #token = 0;
  #values = 0;
  readonly #session: SessionClient;
  readonly #databases: DatabaseCalls;
  readonly #documents: DocumentCalls;
  /** The result of the last read of revisions, which a transaction can use as its watched keys. */
  #watched: { key: string; revision: number; database: number; storeRevision: number } | undefined;

  constructor(
    number: number,
    random: Random,
    options: WorkloadOptions,
    time: Time,
    servers: () => readonly Machine[],
    history: History,
    requestCounts: Map<number, number>,
  ) {
    this.#number = number;
    this.#random = random;
    this.#options = options;
    this.#time = time;
    this.#servers = servers;
    this.#history = history;
    this.#requestCounts = requestCounts;
    this.#session = new SessionClient(random.fork('session'));
    this.#databases = new DatabaseCalls(random.fork('databases'), options.databases);
    this.#documents = new DocumentCalls(random.fork('documents'), number, {
      ...DOCUMENT_CALLS,
      databases: options.databases,
    });
  }

  start(): void {
    this.#think();
  }

  settle(token: number, outcome: Outcome): void {
    const operation = this.#open.get(token);
    if (operation === undefined) throw new Error(`AnsweredOnce: request ${token} of client ${this.#number}`);
    this.#open.delete(token);
    operation.outcome = outcome;
    const applier = this.#machine?.replica?.applier;
    operation.slotAtReturn = applier?.applied ?? 0;
    operation.revisionAtReturn = applier?.store.state.revision;
    this.#session.settled(operation, outcome);
    if (outcome instanceof Failure) {
      if (outcome.kind === 'notDone') this.#noteRefused(operation);
      else this.#history.unknown += 1;
      this.#leaves ||= this.#random.chance(LEAVE_SHARE_FAILED);
    } else {
      this.#history.answered += 1;
      this.#history.acknowledge(operation.slotAtReturn);
      this.#remember(operation, outcome);
      this.#leaves ||= this.#random.chance(LEAVE_SHARE);
    }
    this.#uploadSteps.get(token)?.(outcome);
    this.#uploadSteps.delete(token);
    if (this.#open.size === 0 && !this.#acts) this.#think();
  }

  /** A request that never left the process releases its number, and so do the requests after it. */
  #noteRefused({ path, process, request }: Operation): void {
    this.#history.notDone += 1;
    const count = this.#requestCounts.get(process) ?? 0;
    if (path === 'log') this.#requestCounts.set(process, Math.min(count, request - 1));
  }

  #think(): void {
    const { thinkMeanMs, endMs, answersMin } = this.#options;
    const pauses = this.#documents.followUp === undefined;
    this.#time.schedule(pauses ? this.#random.exponential(thinkMeanMs) : 0, () => {
      if (this.#time.now < endMs || this.#history.answered < answersMin) this.#act();
    });
  }

  /** The connection ends with the process, and its pending requests never get a reply. */
  get #isConnected(): boolean {
    return this.#machine?.isUp === true && this.#machine.incarnation === this.#process;
  }

  #connect(): void {
    this.#open.clear();
    this.#leaves = false;
    const servers = this.#servers();
    this.#machine = servers.length === 0 ? undefined : this.#random.pick(servers);
    this.#process = this.#machine?.incarnation ?? 0;
    this.#watched = undefined;
  }

  #act(): void {
    const { followUp } = this.#documents;
    this.#documents.followUp = undefined;
    if (!this.#isConnected || (this.#leaves && this.#open.size === 0)) this.#connect();
    const replica = this.#machine?.replica;
    if (replica === undefined || this.#open.size > 0) return this.#think();
    if (followUp !== undefined) return this.#readEveryWay(followUp);
    this.#databases.beginTurn();
    const { uploadShare } = this.#options;
    if (uploadShare > 0 && this.#random.chance(uploadShare)) return this.#upload();
    const calls = this.#random.integer(1, this.#options.pipelineMax);
    let wrote = false;
    this.#acts = true;
    for (let index = 0; index < calls; index += 1) {
      const reads = this.#random.chance(this.#options.readShare);
      const call = reads ? this.#drawRead(wrote) : this.#drawChange();
      // As in the real servers, a read that follows a write on the same connection goes through the log.
      const path = reads && !wrote ? 'read' : 'log';
      if (path === 'log') wrote = true;
      if (path === 'read' && this.#mayBeStale(call)) this.#readStale(call);
      else this.#call(path, call);
    }
    this.#endActing();
  }

  #readEveryWay(read: Call): void {
    const call = this.#databases.inSelected(read);
    this.#acts = true;
    this.#readStale(call);
    this.#call('read', call);
    this.#call('log', call);
    this.#endActing();
  }

  #upload(): void {
    this.#acts = true;
    const write = this.#drawWrite();
    const connection: UploadConnection = {
      client: this.#number,
      number: this.#token,
      isOpen: () => this.#isConnected,
      send: (call, done) => {
        this.#uploadSteps.set(this.#token + 1, done);
        this.#call('log', call);
      },
      ended: () => {
        this.#history.uploadsInFlight -= 1;
        this.#endActing();
      },
    };
    this.#history.uploadsInFlight += 1;
    uploadCall(write, connection, this.#random, this.#time);
  }

  #endActing(): void {
    this.#acts = false;
    if (this.#open.size === 0) return this.#think();
    // A client eventually notices that its replica has died.
    this.#watchConnection(this.#process);
  }

  #watchConnection(process: number): void {
    this.#time.schedule(500, () => {
      // An upload monitors the connection itself. If this timer also resumed the client, it would act twice.
      if (process !== this.#process || this.#open.size === 0 || this.#acts) return;
      if (this.#isConnected) return this.#watchConnection(process);
      this.#connect();
      this.#think();
    });
  }

  /** Revisions that `EXEC` will compare are never obtained by a stale read. */
  #mayBeStale({ code, args }: Call): boolean {
    return (
      withoutDatabase(code, args).code !== INTERNAL.watch && this.#random.chance(this.#options.staleShare)
    );
  }

  #readStale({ code, args }: Call): void {
    const replica = this.#machine?.replica;
    if (replica === undefined) return;
    const request = { client: this.#number, path: 'stale', code, args, process: this.#process } as const;
    const operation = this.#history.call({ ...request, request: 0, calledAtMs: this.#time.now });
    operation.outcome = replica.clients.readStale(code, args);
    operation.slotAtReturn = replica.clients.staleness.slot;
    operation.revisionAtReturn = replica.applier.store.state.revision;
    if (operation.outcome instanceof Failure) return this.#noteRefused(operation);
    this.#history.answered += 1;
    this.#history.stale += 1;
    this.#history.acknowledge(operation.slotAtReturn);
  }

  #call(path: 'log' | 'read', call: Call): void {
    const replica = this.#machine?.replica;
    if (replica === undefined) return;
    this.#token += 1;
    let request = 0;
    if (path === 'log') {
      request = (this.#requestCounts.get(this.#process) ?? 0) + 1;
      this.#requestCounts.set(this.#process, request);
    }
    const operation = this.#history.call({
      client: this.#number,
      path,
      code: call.code,
      args: call.args,
      process: this.#process,
      request,
      calledAtMs: this.#time.now,
    });
    const token = this.#token;
    this.#open.set(token, operation);
    if (path === 'read') return replica.clients.read(call.code, call.args, this, token);
    replica.clients.write(call.code, call.args, this, token);
    // The server rejected the request because the data may not grow, so it never got a number.
    if (!this.#open.has(token) && operation.outcome instanceof ErrorReply) {
      operation.outcome = new Failure('notDone', operation.outcome.message);
      this.#history.answered -= 1;
      this.#noteRefused(operation);
    }
  }

  #drawRead(byTheLog: boolean): Call {
    return this.#databases.inSelected(this.#drawPlainRead(byTheLog));
  }

  #drawsDocument(): boolean {
    const { documentShare } = this.#options;
    return documentShare > 0 && this.#random.chance(documentShare);
  }

  #drawsFilter(): boolean {
    const { filterShare } = this.#options;
    return filterShare > 0 && this.#random.chance(filterShare);
  }

  #drawPlainRead(byTheLog: boolean): Call {
    if (this.#drawsDocument()) return this.#documents.drawRead();
    const key = this.#key();
    if (this.#drawsFilter()) return drawFilterRead(this.#random, key);
    if (this.#random.chance(0.15)) return drawCollectionRead(this.#random, key);
    const kind = this.#random.integer(0, byTheLog ? 6 : 5);
    if (kind === 0) return { code: CODES.mget, args: [key, this.#key()] };
    if (kind === 1) return { code: CODES.exists, args: [key] };
    if (kind === 2) return { code: INTERNAL.watch, args: [key] };
    if (kind === 4) return { code: CODES.lrange, args: [`l${key}`, '0', '-1'] };
    if (kind === 5) return { code: CODES.hmget, args: [`h${key}`, 'f1', 'f2'] };
    if (kind === 6) return { code: CODES.pttl, args: [key] };
    return { code: CODES.get, args: [key] };
  }

  #drawChange(): Call {
    const { settingShare, databases, documentShare } = this.#options;
    if (settingShare > 0 && this.#random.chance(settingShare))
      return drawEvictionSetting(this.#random, databases, documentShare > 0);
    if (this.#random.chance(0.08)) return { code: CODES.publish, args: [CHANNEL, this.#value()] };
    if (!this.#random.chance(this.#options.sessionShare)) return this.#drawWrite();
    return this.#session.draw(() => (this.#random.chance(0.1) ? this.#drawRead(false) : this.#drawWrite()));
  }

  #drawWrite(): Call {
    if (this.#drawsDocument()) return this.#databases.inSelected(this.#documents.drawWrite());
    const key = this.#key();
    return this.#databases.inSelected(this.#databases.drawWrite(key) ?? this.#drawPlainWrite(key));
  }

  #drawPlainWrite(key: string): Call {
    if (this.#drawsFilter()) return drawFilterWrite(this.#random, key);
    if (this.#drawsPatch()) return drawPatch(this.#random, key, this.#value());
    if (this.#random.chance(0.15)) return drawCollectionWrite(this.#random, key, this.#value());
    if (this.#random.chance(0.05)) return drawGroupWrite(this.#random, this.#value());
    switch (this.#random.integer(0, 14)) {
      case 0:
        return { code: CODES.del, args: [key] };
      case 1:
        return { code: CODES.incrby, args: [`n${key}`, String(this.#random.integer(1, 9))] };
      case 2:
        return { code: CODES.append, args: [`a${key}`, this.#value()] };
      case 3:
        return { code: CODES.set, args: [key, this.#value(), 'PX', String(this.#random.integer(1, 3_000))] };
      case 4:
        return { code: CODES.set, args: [key, this.#value(), this.#random.pick(['NX', 'XX']), 'GET'] };
      case 5:
        return { code: CODES.pexpire, args: [key, String(this.#random.integer(0, 2_000))] };
      case 6:
      case 7:
        return this.#drawTransaction();
      case 8:
        return this.#random.chance(0.1)
          ? { code: CODES.flushall, args: [] }
          : { code: CODES.set, args: [key, this.#value(), 'KEEPTTL'] };
      case 9:
        return { code: CODES.rpush, args: [`l${key}`, this.#value(), this.#value()] };
      case 10:
        return this.#drawPop(key);
      case 11:
        return { code: CODES.hincrby, args: [`h${key}`, `f${this.#random.integer(1, 3)}`, '1'] };
      case 14:
        return this.#drawScript(key);
      default:
        return { code: CODES.set, args: [key, this.#value()] };
    }
  }

  #drawPop(key: string): Call {
    const other = this.#key();
    if (other <= key) return { code: CODES.lpop, args: [`l${key}`] };
    return { code: CODES.lmove, args: [`l${key}`, `l${other}`, 'LEFT', 'RIGHT'] };
  }

  #drawsPatch(): boolean {
    return this.#options.largeShare > 0 && this.#random.chance(0.15);
  }

  #drawScript(key: string): Call {
    if (this.#random.chance(0.03)) return { code: SCRIPT_SUBCOMMANDS.flush.code, args: ['FLUSH'] };
    const args = ['1', key, this.#value(), this.#drawScriptEnding()];
    return this.#random.chance(0.2)
      ? { code: CODES.eval, args: [SCRIPT, ...args] }
      : { code: CODES.evalsha, args: [SCRIPT_SHA, ...args] };
  }

  /**
   * A script that takes long starts the throttling of runaway scripts. That can spread to the scripts that
   * use documents, whose steps the naive store cannot count, so runs with documents never start it.
   */
  #drawScriptEnding(): string {
    const ending = this.#random.pick(SCRIPT_ENDINGS);
    return ending === 'takes long' && this.#options.documentShare > 0 ? 'runs away' : ending;
  }

  #drawTransaction(): Call {
    const watched = this.#watched;
    this.#watched = undefined;
    const key = watched?.key ?? this.#key();
    const commands: Call[] = [
      { code: CODES.incrby, args: [`n${key}`, '1'] },
      { code: CODES.set, args: [key, this.#value()] },
      { code: CODES.get, args: [this.#key()] },
    ];
    if (this.#random.chance(0.4)) commands.splice(0, this.#random.pick([0, 3]), ...this.#drawNearLimits(key));
    const watches = watched === undefined ? [] : [watched];
    const varied = this.#databases.vary(commands, key);
    return { code: INTERNAL.exec, args: encodeTransaction(watches, watched?.storeRevision ?? 0, varied) };
  }

  /**
   * Returns two random changes, followed by a command that may reach a limit. Some of these transactions
   * increase the data size only inside a script.
   */
  #drawNearLimits(key: string): Call[] {
    const change = (): Call =>
      this.#drawsPatch()
        ? drawPatch(this.#random, key, this.#value())
        : this.#random.pick([
            { code: CODES.del, args: [key, `l${key}`] },
            { code: CODES.lpop, args: [`l${key}`] },
            drawStringWrite(this.#random, key),
            drawCollectionWrite(this.#random, key, this.#value()),
            this.#random.chance(0.1) ? { code: CODES.flushall, args: [] } : this.#drawScript(key),
          ]);
    const last = this.#random.chance(0.25)
      ? { code: CODES.bitfield, args: [`b${key}`, 'INCRBY', 'u8', String(BITS_MAX - 1), '1'] }
      : this.#drawScript(key);
    return [change(), change(), last];
  }

  #remember(operation: Operation, outcome: Outcome): void {
    if (operation.code === INTERNAL.once) this.#countOnce(outcome);
    const { code, database, args } = withoutDatabase(operation.code, operation.args);
    const [key] = args;
    if (code !== INTERNAL.watch || !Array.isArray(outcome) || key === undefined) return;
    const [storeRevision, revision] = outcome as unknown[];
    this.#watched = { key, revision: Number(revision), database, storeRevision: Number(storeRevision) };
  }

  #countOnce(outcome: Outcome): void {
    if (Array.isArray(outcome)) this.#history.replayed += Number(outcome[0]);
    else if (outcome instanceof ErrorReply && outcome.message.startsWith('NOSESSION')) {
      this.#history.sessionsGone += 1;
    }
  }

  #key(): string {
    return `k${this.#random.integer(1, this.#options.keys)}`;
  }

  /** Each value is unique, so a reply identifies the write that it observed. */
  #value(): string {
    this.#values += 1;
    const value = `c${this.#number}.${this.#values};`;
    if (!this.#random.chance(this.#options.largeShare)) return value;
    return value.padEnd(this.#random.integer(1, LARGE_VALUE_CHARS_MAX), 'x');
  }
}
