/** The applications of a run. Each uses one connection at a time, and opens another when that has closed. */
import type { Random } from '../random.ts';
import { ApplicationConnection, type Request, type Value } from './application-connection.ts';
import type { GatewayFleet } from './gateway-fleet.ts';
import type { SimulatedGateway } from './gateway-process.ts';
import { LAST_MESSAGE, Ledger } from './ledger.ts';
import {
  announcing,
  CHANNEL,
  DATABASES,
  fixed,
  JOB_SET,
  PASSWORD,
  Program,
  QUEUE,
  SORTED_JOBS,
  USERS,
} from './program.ts';
import { RetryingClient } from './retrying-client.ts';
import { SearchProgram } from './search-program.ts';
import { SubscriptionChanges } from './subscription-changes.ts';
import type { GatewayWorld } from './world.ts';

/** Pipelines are cut anywhere, so that transactions stay open between them. */
const PIPELINE_LENGTHS = [1, 1, 2, 4, 8, 20];
const LEAVING_SHARE = 0.1;
const LATE_READING_SHARE = 0.05;
const LATE_READING_MS_MAX = 500;
const RECONNECT_MS = 100;
/** The pipelines that have a timeout, after which the client ends its output. */
const IMPATIENT_SHARE = 0.3;
const TIMEOUTS_MS = [100, 500, 1_500];
/** After this share of its pipelines, a connection stays in a pool, and may never be used again. */
const POOLING_SHARE = 0.02;
const POOLED_MEAN_MS = 10_000;
const SUBSCRIPTION_CHANGE_MEAN_MS = 60;
/** The runs that have a client which sends its requests again. */
const RETRYING_SHARE = 0.5;

export class Applications {
  readonly ledger = new Ledger();
  readonly connections: ApplicationConnection[] = [];
  readonly #programs: Program[] = [];
  readonly #random: Random;
  readonly #world: GatewayWorld;
  readonly #fleet: GatewayFleet;
  #needsPassword = false;
  #endMs = 0;
  readonly #searchPrograms = new Map<Program, SearchProgram>();

  constructor(random: Random, world: GatewayWorld, fleet: GatewayFleet) {
    this.#random = random;
    this.#world = world;
    this.#fleet = fleet;
  }

  /** Describes a connection that still waits for something. */
  get fault(): string | undefined {
    return this.connections.find(({ fault }) => fault !== undefined)?.fault;
  }

  /** The users are restricted, so that their writes are wrapped and checked in the log. */
  createUsers(): ApplicationConnection {
    const connection = this.connect();
    const rules = ['on', `>${PASSWORD}`, '~*', '&*', '+@all', '-flushall'];
    connection.send(USERS.map((user) => fixed(['ACL', 'SETUSER', user, ...rules])));
    if (this.#world.options.dropsUnconfirmedPops === true)
      connection.send(
        DATABASES.map((index) => fixed(['CONFIG', 'SET', `db${index}-unconfirmed-pops`, 'drop'])),
      );
    if (this.#world.options.notifies === true)
      connection.send([fixed(['CONFIG', 'SET', 'notify-keyspace-events', 'Es'])]);
    this.#needsPassword = this.#world.options.needsPassword;
    // A connection cannot resume after it has replaced its own password.
    if (this.#needsPassword)
      connection.send([
        fixed(['AUTH', 'alice', PASSWORD]),
        fixed(['ACL', 'SETUSER', 'default', `>${PASSWORD}`]),
      ]);
    connection.onIdle = () => connection.abort();
    return connection;
  }

  runUntil(endMs: number): void {
    this.#endMs = endMs;
    for (let count = 0; count < this.#world.options.applications; count += 1) this.#startProgram();
    if (this.#random.chance(0.5) || this.#world.options.notifies === true) this.#startSubscriber();
    const random = this.#random.fork('retries');
    const prelude = this.#needsPassword ? [['AUTH', PASSWORD]] : [];
    if (random.chance(RETRYING_SHARE))
      new RetryingClient('retrying', random, this.#world, this.#fleet, { prelude, endMs }).run();
  }

  /** Reads the counters and the jobs, and publishes the last message. No other request may be open. */
  audit(): ApplicationConnection {
    const connection = this.connect();
    const takeAll = (jobs: Value): Value => {
      for (const job of jobs as string[]) this.ledger.take(job);
      return jobs;
    };
    for (const database of DATABASES) {
      connection.send([
        fixed(['SELECT', database]),
        ...this.#programs.flatMap((program) => program.audit(database)),
        ...[
          ['LRANGE', QUEUE, '0', '-1'],
          ['SMEMBERS', JOB_SET],
          ['ZRANGE', SORTED_JOBS, '0', '-1'],
        ].map((words) => ({ words, invariant: 'NoJobIsLost', expect: takeAll })),
      ]);
    }
    const message = this.ledger.addMessage(connection.name, LAST_MESSAGE);
    connection.send([announcing(['PUBLISH', CHANNEL, LAST_MESSAGE], message)]);
    return connection;
  }

  connect(gateway: SimulatedGateway = this.#random.pick(this.#fleet.running)): ApplicationConnection {
    const connection = new ApplicationConnection(`c${this.connections.length}`, gateway, this.#world);
    this.connections.push(connection);
    if (this.#needsPassword) connection.send([fixed(['AUTH', PASSWORD])]);
    return connection;
  }

  #startProgram(): void {
    const connection = this.connect();
    connection.mayFindDiskFull = true;
    const program = new Program(connection, this.#random, this.#world, this.ledger);
    this.#programs.push(program);
    if (
      this.#searchPrograms.size < (this.#world.options.searchingConnections ?? 0) &&
      this.#random.chance(0.5)
    )
      this.#searchPrograms.set(program, new SearchProgram(connection.name, this.#random, this.#world));
    const drawn: Request[] = [];
    const step = (): void => this.#step(connection, program, drawn);
    let isReplaced = false;
    connection.onIdle = () => {
      const isPooled = this.#random.chance(POOLING_SHARE);
      if (!isReplaced && (connection.isClosed || isPooled)) {
        isReplaced = true;
        this.#after(RECONNECT_MS, () => this.#startProgram());
      }
      const meanMs = isReplaced ? POOLED_MEAN_MS : this.#world.options.thinkMeanMs;
      if (!connection.isClosed) this.#after(this.#random.exponential(meanMs), step);
    };
    step();
  }

  #step(connection: ApplicationConnection, program: Program, drawn: Request[]): void {
    const random = this.#random;
    const { wire } = connection.record;
    if (wire.isClosed || connection.isLeaving) return;
    if (drawn.length === 0 && random.chance(LEAVING_SHARE)) return this.#leave(connection, program);
    const length = random.pick(PIPELINE_LENGTHS);
    while (drawn.length < length) drawn.push(...(this.#searchPrograms.get(program) ?? program).draw());
    const pipeline = drawn.splice(0, length);
    connection.send(pipeline);
    if (random.chance(IMPATIENT_SHARE)) this.#limitWait(connection, pipeline.at(-1) as Request);
    if (!random.chance(LATE_READING_SHARE)) return;
    wire.pauseInput();
    wire.process.after(random.between(0, LATE_READING_MS_MAX), () => wire.resumeInput());
  }

  #limitWait(connection: ApplicationConnection, last: Request): void {
    this.#after(this.#random.pick(TIMEOUTS_MS), () => {
      if (!connection.record.wire.isClosed && connection.unanswered.includes(last)) connection.giveUp();
    });
  }

  #leave(connection: ApplicationConnection, program: Program): void {
    connection.isLeaving = true;
    connection.send([program.increment()]);
    const way = this.#random.pick(['quit', 'half-close', 'abort']);
    if (way === 'quit') connection.send([fixed(['QUIT'])]);
    else if (way === 'half-close') connection.record.wire.endOutput();
    else connection.abort();
  }

  #startSubscriber(): void {
    const connection = this.connect();
    const heard = this.ledger.addSubscriber(connection);
    connection.onMessage = (text) => {
      // The notifications of this set tell nothing about their order.
      if (text === JOB_SET) return;
      this.#world.count(text === LAST_MESSAGE ? 'last message delivered' : 'message delivered');
      heard.push(text);
    };
    const changes = this.#world.options.changesSubscriptions && new SubscriptionChanges(this.#random);
    connection.onIdle = () => {
      if (connection.isClosed) this.#after(RECONNECT_MS, () => this.#startSubscriber());
      else if (changes !== false)
        this.#after(this.#random.exponential(SUBSCRIPTION_CHANGE_MEAN_MS), () => {
          if (!connection.record.wire.isClosed) connection.send([changes.draw()]);
        });
    };
    const [command, name] =
      this.#world.options.notifies === true ? ['PSUBSCRIBE', '*'] : ['SUBSCRIBE', CHANNEL];
    connection.send([fixed([command, name], [command.toLowerCase(), name, '1'])]);
  }

  #after(delayMs: number, act: () => void): void {
    const { time } = this.#world;
    if (time.now + delayMs < this.#endMs) time.schedule(delayMs, act);
  }
}
