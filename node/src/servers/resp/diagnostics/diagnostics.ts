/**
 * Collects statistics about the commands of Redis clients on all ports, for INFO, SLOWLOG, LATENCY and
 * MONITOR.
 */
import type { DisconnectReason, ReplicaEvent } from '../../../events/replica-events.ts';
import { ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import { settingOf } from '../../../kv/state/settings.ts';
import { Failure, type ReplicaApi } from '../../../replica/replica-api.ts';
import type { ClientReply } from '../wire/client-reply.ts';
import type { Client } from '../client/client.ts';
import { type Call, shownWords } from './call.ts';
import { CommandStatistics } from './command-statistics.ts';
import { DenialLog } from './denial-log.ts';
import { LatencyHistory } from './latency-history.ts';
import { Monitors } from './monitors.ts';
import { SlowLog } from './slow-log.ts';
import { Traffic } from './traffic.ts';

/** Scripts can produce arbitrary error codes, so the number of distinct codes is limited. */
const ERROR_CODES_MAX = 128;

export class Diagnostics {
  readonly commands = new Map<string, CommandStatistics>();
  /** Error counts, by the first word of the error. */
  readonly errors = new Map<string, number>();
  readonly slowLog = new SlowLog();
  readonly monitors: Monitors;
  readonly denials = new DenialLog();
  /** Latency spikes, by event name. */
  readonly spikes = new Map<string, LatencyHistory>();
  errorReplies = 0;
  /** `hits` counts the reads that returned a value, and `misses` those that returned nil. */
  hits = 0;
  misses = 0;
  input: Traffic;
  output: Traffic;
  peerInput: Traffic;
  peerOutput: Traffic;
  /** Clients that were disconnected because all clients together used too much memory. */
  evictedClients = 0;
  /** Clients that were disconnected because they left too many replies or messages unread. */
  slowReaders = 0;
  /** Wall clock. */
  readonly #clock: () => number;
  /**
   * The thresholds of the slow log and the latency monitor. Each is infinite while its feature is disabled.
   */
  #slowMicroseconds = 0;
  #spikeMs = 0;
  #secondEndMs = 0;
  #callsOfSecond = 0;
  #callsOfLastSecond = 0;
  /** A run of equal commands looks up its statistics once. */
  #lastCommand: string | undefined;
  #lastStatistics = new CommandStatistics();

  constructor(replica: ReplicaApi, clock: () => number) {
    this.#clock = clock;
    this.input = new Traffic(clock);
    this.output = new Traffic(clock);
    this.peerInput = new Traffic(clock);
    this.peerOutput = new Traffic(clock);
    this.monitors = new Monitors(replica, clock);
    const setting = (name: string): number => Number(settingOf(replica.definitions, name));
    const configure = (): void => {
      const slow = setting('slowlog-log-slower-than');
      const spike = setting('latency-monitor-threshold');
      this.#slowMicroseconds = slow < 0 ? Number.POSITIVE_INFINITY : slow;
      this.#spikeMs = spike === 0 ? Number.POSITIVE_INFINITY : spike;
      this.slowLog.limit(setting('slowlog-max-len'));
    };
    configure();
    replica.definitions.onChange('setting', configure);
  }

  /** Records a command whose reply became known `durationMs` after its request arrived. */
  executed(client: Client, call: Call, reply: ClientReply, durationMs: number): void {
    const microseconds = Math.ceil(durationMs * 1000);
    this.#count(client, call, reply, microseconds);
    if (this.monitors.size > 0 && !(reply instanceof Failure)) {
      this.monitors.show(client, call);
      this.monitors.showCallsOfScript(call);
    }
    this.#noteSpike('command', durationMs);
    if (microseconds < this.#slowMicroseconds) return;
    const second = Math.floor(client.lastRequestAtMs / 1000);
    if (!this.slowLog.wants(second, microseconds)) return;
    this.slowLog.add(second, microseconds, shownWords(call), client);
  }

  /** The number of commands in the last full second. */
  get callsPerSecond(): number {
    this.#advanceTo(this.#clock());
    return this.#callsOfLastSecond;
  }

  countRead(reply: ClientReply): void {
    if (reply === null) this.misses += 1;
    else this.hits += 1;
  }

  /** Records a command of a transaction. Its duration is attributed to EXEC. */
  executedWithin(client: Client, call: Call, reply: ClientReply): void {
    this.#count(client, call, reply, 0);
    if (this.monitors.size > 0) this.monitors.show(client, call);
  }

  #count(client: Client, call: Call, reply: ClientReply, microseconds: number): void {
    this.#advanceTo(client.lastRequestAtMs);
    this.#callsOfSecond += 1;
    if (call.command !== this.#lastCommand) {
      this.#lastCommand = call.command;
      this.#lastStatistics = this.#statisticsOf(call.command);
    }
    const statistics = this.#lastStatistics;
    statistics.add(microseconds);
    if (typeof reply !== 'object' || reply === OK) return;
    if (!(reply instanceof ErrorReply || reply instanceof Failure)) return;
    statistics.failed += 1;
    this.#countError(reply);
  }

  /** `command` is undefined if the request names an unknown command. */
  rejected(command: string | undefined, error: ErrorReply): void {
    if (command !== undefined) this.#statisticsOf(command).rejected += 1;
    this.#countError(error);
  }

  countDisconnect(reason: DisconnectReason): void {
    if (reason === 'memory') this.evictedClients += 1;
    else if (reason === 'unread-answers' || reason === 'slow-subscriber') this.slowReaders += 1;
  }

  /** Records the traffic between replicas, and the events that can make commands slow. */
  observe(event: ReplicaEvent): void {
    if (event.kind === 'sent') this.peerOutput.add(event.bytes);
    else if (event.kind === 'received') this.peerInput.add(event.bytes);
    if (this.#spikeMs === Number.POSITIVE_INFINITY) return;
    if (event.kind === 'logSynced') this.#noteSpike('aof-fsync-always', event.durationMs);
    else if (event.kind === 'applied') this.#noteSpike('apply', event.durationMs);
    else if (event.kind === 'readRoundDone') this.#noteSpike('read-quorum', event.durationMs);
  }

  resetStatistics(): void {
    this.commands.clear();
    this.#lastCommand = undefined;
    this.errors.clear();
    this.errorReplies = 0;
    this.hits = 0;
    this.misses = 0;
    this.input = new Traffic(this.#clock);
    this.output = new Traffic(this.#clock);
    this.peerInput = new Traffic(this.#clock);
    this.peerOutput = new Traffic(this.#clock);
    this.evictedClients = 0;
    this.slowReaders = 0;
  }

  #advanceTo(nowMs: number): void {
    if (nowMs < this.#secondEndMs) return;
    this.#callsOfLastSecond = nowMs < this.#secondEndMs + 1000 ? this.#callsOfSecond : 0;
    this.#callsOfSecond = 0;
    this.#secondEndMs = nowMs - (nowMs % 1000) + 1000;
  }

  #noteSpike(event: string, durationMs: number): void {
    if (durationMs < this.#spikeMs) return;
    const history = this.spikes.get(event) ?? new LatencyHistory();
    this.spikes.set(event, history);
    history.add(Math.floor(this.#clock() / 1000), Math.round(durationMs));
  }

  #statisticsOf(command: string): CommandStatistics {
    let statistics = this.commands.get(command);
    if (statistics === undefined) {
      statistics = new CommandStatistics();
      this.commands.set(command, statistics);
    }
    return statistics;
  }

  #countError(error: ErrorReply | Failure): void {
    this.errorReplies += 1;
    const code = codeOf(error);
    const count = this.errors.get(code) ?? 0;
    if (count > 0 || this.errors.size < ERROR_CODES_MAX) this.errors.set(code, count + 1);
  }
}

function codeOf(error: ErrorReply | Failure): string {
  if (error instanceof Failure) return error.kind === 'notDone' ? 'CLUSTERDOWN' : 'UNKNOWNOUTCOME';
  // A script chooses its own code. As in Redis, the characters that give INFO its structure are replaced.
  return /^[^ ]{1,32}(?= )/.exec(error.message)?.[0].replaceAll(/[#:\r\n]/g, '_') ?? 'ERR';
}
