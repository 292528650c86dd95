/**
 * A client's connection to the cluster port of one replica. It sorts the errors into those that a cluster
 * client can handle and those that it must never see, and checks why the connection ends.
 */
import { encodeCommands } from '../../../lib/redis/encode-commands.ts';
import { RespReader } from '../../../lib/redis/resp-reader.ts';
import type { AssembledReplica } from '../../../src/replica/assemble.ts';
import { Failure } from '../../../src/replica/replica-api.ts';
import type { RespPort } from '../../../src/servers/redis-port/port.ts';
import { HOLD_MS_MAX } from '../../../src/servers/resp/cluster/port-shards.ts';
import type { TransportListener } from '../../../src/servers/resp/output/client-transport.ts';
import { type Value, VALUES } from '../../gateway/application-connection.ts';
import { WireEnd } from '../../gateway/wire.ts';
import type { Group } from '../../groups/group.ts';
import type { Random } from '../../random.ts';
import type { RunContext } from '../../run-context.ts';
import { Process } from '../../runtime/process.ts';
import { Violation } from '../../violation.ts';

/** The request was not executed, and belongs to the replica at `host`. */
export class Moved extends Failure {
  readonly slot: number;
  readonly host: string;

  constructor(slot: number, host: string) {
    super('notDone', 'redirected');
    this.slot = slot;
    this.host = host;
  }
}

export type Words = readonly string[];
/** A reply is never an error: each error that a client may get becomes a `Failure`. */
export type Result = Value | Failure;
export type Done = (results: readonly Result[]) => void;

/** One process of a replica, with its cluster port. */
export interface Server {
  readonly group: Group;
  readonly host: string;
  readonly process: Process;
  readonly replica: AssembledReplica;
  readonly port: RespPort;
}

interface Exchange {
  readonly commands: readonly Words[];
  readonly results: Result[];
  readonly done: Done;
}

export const ABORTED = new Failure('notDone', 'a command of the transaction was refused');
const REFUSED = new Failure('notDone', 'refused');
const IN_DOUBT = new Failure('unknown', 'in doubt');

const DELAY_MEANS_MS = [0.1, 0.3, 1];
/** A wait may seem this much shorter than it was, because clocks drift. */
const CLOCK_TOLERANCE = 0.85;

const MOVED = /^-MOVED (\d+) (.+):\d+$/;
const NO_LEADER = /^-CLUSTERDOWN The cluster is down: no leader is known/;
/** The port sends these errors only when it has held a request for as long as it may. */
const AFTER_HOLDING = /^-CLUSTERDOWN .*(?:has not finished|has not taken over|has not reported)/;
const NOT_EXECUTED = /^-CLUSTERDOWN .*(?:but an earlier attempt may have been|connect to another replica)$/;

export class DirectConnection implements TransportListener {
  readonly name: string;
  readonly server: Server;
  /** Whether the replica knew of shards when it accepted the connection. */
  readonly isSharded: boolean;
  isClosed = false;
  wasReset = false;
  readonly #world: RunContext;
  readonly #wire: WireEnd;
  readonly #serverEnd: ServerEnd;
  readonly #reader = new RespReader(VALUES);
  readonly #exchanges: Exchange[] = [];
  /** The requests that are written when the current pause ends. */
  #delayed: string | undefined;
  /** When the connection last had no open request. A held request may share the deadline of earlier ones. */
  #idleAtMs = 0;
  #hasLeft = false;

  constructor(name: string, server: Server, random: Random, world: RunContext) {
    const { time } = world;
    const { process, port, host, replica } = server;
    const options = { time, random, delayMeanMs: random.pick(DELAY_MEANS_MS) };
    this.name = `${name}@${host}`;
    this.server = server;
    this.isSharded = replica.replication.ownership !== null;
    this.#world = world;
    this.#serverEnd = new ServerEnd(process, new Process(time), options);
    this.#wire = this.#serverEnd.peer;
    this.#wire.start(this);
    process.run(() => port.accept(this.#serverEnd, name, host));
  }

  get isIdle(): boolean {
    return this.#exchanges.length === 0;
  }

  /** Describes what the connection is waiting for, if anything. */
  get fault(): string | undefined {
    const [exchange] = this.#exchanges;
    const awaited = exchange?.commands[exchange.results.length]?.join(' ');
    if (this.isClosed || (awaited === undefined && !this.#hasLeft)) return undefined;
    return `Liveness: ${this.name} still waits for ${awaited ?? 'the end of its connection'}`;
  }

  /** Pipelines the commands. `done` gets one result for each, even if the connection closes. */
  send(commands: readonly Words[], done: Done): void {
    if (this.isIdle) this.#idleAtMs = this.#world.time.now;
    this.#exchanges.push({ commands, results: [], done });
    const text = encodeCommands(commands);
    if (this.#delayed === undefined) this.#wire.write(text);
    else this.#delayed += text;
  }

  /** Delays the requests that are sent from now on, as if their packets were late. */
  pause(durationMs: number): void {
    if (this.#delayed !== undefined) return;
    this.#delayed = '';
    this.#world.time.schedule(durationMs, () => {
      this.#wire.write(this.#delayed ?? '');
      this.#delayed = undefined;
    });
  }

  /**
   * A server cannot tell a client that has closed its socket from one that has only ended its output. The
   * second kind still reads, and so shows what the first would have lost.
   */
  leave(way: 'end' | 'reset'): void {
    this.#hasLeft = true;
    this.wasReset ||= way === 'reset';
    if (way === 'end') this.#wire.endOutput();
    else this.#wire.destroy();
  }

  /** Calls `listener` just before the port learns that the client has left. It replaces an earlier one. */
  beforeLeaveArrives(listener: () => void): void {
    this.#serverEnd.beforeEnd = listener;
  }

  /** Closes the connection if its replica has crashed. */
  review(): void {
    if (this.server.process.ended) this.#wire.cut(0, 0);
  }

  received(buffer: Buffer): void {
    const cursor = { buffer, at: 0 };
    for (let reply = this.#reader.read(cursor); reply !== undefined; reply = this.#reader.read(cursor))
      this.#note(reply);
  }

  inputEnded(): void {
    this.#wire.destroy();
  }

  drained(): void {
    // The client buffers its requests without a limit.
  }

  closed(): void {
    if (!this.#hasLeft && !this.server.process.ended)
      throw new Violation(`ConnectionSurvives: the replica has closed ${this.name} without a reason`);
    this.isClosed = true;
    if (!this.isIdle) this.#world.count(`direct requests cut off (${this.#hasLeft ? 'client' : 'crash'})`);
    for (const { commands, results, done } of this.#exchanges.splice(0))
      done([...results, ...commands.slice(results.length).map(() => IN_DOUBT)]);
  }

  #note(reply: Value): void {
    const [exchange] = this.#exchanges;
    const request = exchange?.commands[exchange.results.length]?.join(' ') ?? 'no request';
    const text = `${this.name} got ${JSON.stringify(reply)} for ${request}`;
    if (exchange === undefined) throw new Violation(`AnsweredOnce: ${text}`);
    this.#world.trace.event(text);
    const isError = typeof reply === 'string' && reply.startsWith('-');
    if (exchange.results.push(isError ? this.#failureOf(reply, text) : reply) < exchange.commands.length)
      return;
    this.#exchanges.shift();
    exchange.done(exchange.results);
  }

  #failureOf(error: string, text: string): Failure {
    const { time, count } = this.#world;
    const [, slot, host] = MOVED.exec(error) ?? [];
    if (host !== undefined) {
      const place = host.startsWith(`${this.server.group.name}-`) ? 'within its shard' : 'to another shard';
      count(`direct request redirected ${place}`);
      return new Moved(Number(slot), host);
    }
    if (error.startsWith('-EXECABORT Transaction discarded because of previous errors')) return ABORTED;
    if (error.startsWith('-UNKNOWNOUTCOME')) return IN_DOUBT;
    if (NOT_EXECUTED.test(error) || (NO_LEADER.test(error) && !this.isSharded)) return REFUSED;
    const wasHeld = time.now - this.#idleAtMs >= CLOCK_TOLERANCE * HOLD_MS_MAX;
    if (!wasHeld || !(AFTER_HOLDING.test(error) || NO_LEADER.test(error)))
      throw new Violation(`RefusalsAreHidden: ${text}`);
    count('direct request held in vain');
    return REFUSED;
  }
}

/** The replica's end of the wire. It shows the moment at which the port learns that the client has left. */
class ServerEnd extends WireEnd {
  beforeEnd: (() => void) | undefined;

  override start(listener: TransportListener): void {
    super.start({
      received: (chunk) => listener.received(chunk),
      drained: () => listener.drained(),
      inputEnded: () => {
        this.#announceEnd();
        listener.inputEnded();
      },
      closed: () => {
        this.#announceEnd();
        listener.closed();
      },
    });
  }

  #announceEnd(): void {
    this.beforeEnd?.();
    this.beforeEnd = undefined;
  }
}
