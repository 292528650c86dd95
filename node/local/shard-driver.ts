/**
 * Brings a local cluster to the number of shards in `--shards`. Each action follows from the logs of the
 * shards and from the directories that exist, so it continues after a crash at any point.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { CONNECTION_OPTIONS, Connections } from '../ctl/client/connections.ts';
import { isRefusal } from '../ctl/client/problem.ts';
import { SEED } from '../ctl/commands/seed.ts';
import { attempt } from '../ctl/replication/attempt.ts';
import { failureText } from '../ctl/replication/cannot-follow.ts';
import { seedStandby } from '../ctl/seeding/seed-standby.ts';
import { driveSplit } from '../ctl/sharding/drive-split.ts';
import { advanceJoin } from '../ctl/sharding/join-shards.ts';
import {
  clientOf,
  enableSharding,
  type Group,
  openSplit,
  readGroup,
  readShards,
  type ShardGroup,
} from '../ctl/sharding/shard-groups.ts';
import { CommandLine } from '../lib/cli/command-line.ts';
import { EXIT } from '../lib/cli/exit-code.ts';
import { CommandFailure } from '../lib/cli/failure.ts';
import { Output } from '../lib/cli/output.ts';
import { PROCESS_STREAMS } from '../lib/cli/process-output.ts';
import { type Ownership, rangeText, type SplitTarget } from '../lib/sharding/ownership.ts';
import { nextGrowth } from '../src/replication/plan/growth.ts';
import { mayDiscard, STALL_MS_MAX } from '../src/replication/plan/next-split-step.ts';
import { type LocalOptions, shardAddresses, shardPortBase } from './options.ts';
import {
  adminEndpoints,
  connectionArguments,
  directoryArguments,
  givenArguments,
} from './paxosctl-arguments.ts';
import {
  clearUnfinishedShard,
  discardShard,
  finishShard,
  shardDirectory,
  shardsIn,
  writeShardGoal,
} from './shard-directories.ts';

const RETRY_MS = 250;
/** A shorter wait, such as that for starting replicas, is not explained. */
const EXPLAIN_MS = 10_000;
const JOIN_HINT =
  'If all shards are in --dir, start with their number in --shards. Otherwise, run paxosctl shards join';

export interface ShardProcesses {
  start(shard: number): void;
  stop(shard: number): Promise<void>;
}

/** The shards if nothing is left to do, the reason for waiting, or undefined after an action. */
type Progress = Ownership[] | string | undefined;

export class ShardDriver {
  readonly #options: LocalOptions;
  readonly #processes: ShardProcesses;
  readonly #print: (line: string) => void;
  readonly #signal: AbortSignal;
  readonly #connections: Connections;
  /** It becomes undefined after a failure. The cluster then serves with the shards that it has. */
  #goal: number | undefined;

  constructor(
    options: LocalOptions,
    processes: ShardProcesses,
    print: (line: string) => void,
    signal: AbortSignal,
  ) {
    this.#options = options;
    this.#processes = processes;
    this.#print = print;
    this.#signal = signal;
    this.#goal = options.shards;
    const args = connectionArguments(shardAddresses(options, 0), options.access);
    this.#connections = new Connections(new CommandLine(CONNECTION_OPTIONS, args), {});
  }

  /** Returns the shards, or none if the cluster is not sharded or the signal has aborted. */
  async run(): Promise<Ownership[]> {
    const signal = this.#signal;
    let quietSinceMs = performance.now();
    try {
      for (;;) {
        const progress = await attempt(this.#advance());
        if (signal.aborted) return [];
        if (Array.isArray(progress)) return progress;
        if (progress === undefined) quietSinceMs = performance.now();
        else if (performance.now() - quietSinceMs > EXPLAIN_MS) {
          quietSinceMs = performance.now();
          this.#print(
            `The shards are not ready yet: ${progress instanceof Error ? progress.message : progress}`,
          );
        } else await attempt(pause(RETRY_MS, undefined, { signal }));
      }
    } finally {
      this.#connections.close();
    }
  }

  async #advance(): Promise<Progress> {
    const { directory } = this.#options;
    const first = await readGroup(this.#connections, this.#signal);
    if (first.status.ownership === null) return await this.#enable(first);
    const obstacle = await this.#join();
    if (obstacle !== undefined) return obstacle;
    const shards = await readShards(this.#connections, this.#signal);
    const statuses = [...shards.values()].map(({ status }) => status);
    const growth = nextGrowth(statuses, this.#goal ?? shards.size);
    if (growth.kind === 'continue' && this.#isLocal(growth.split)) {
      await this.#continue(shards.get(growth.source) as ShardGroup, growth.split);
      return undefined;
    }
    for (const shard of shardsIn(directory).filter((each) => !shards.has(each))) {
      const target = await clientOf(this.#connectionsTo(shard), this.#signal).status();
      if (!statuses.some((source) => mayDiscard(source, target)))
        return `${shardDirectory(directory, shard)} holds no shard of this cluster; stop the cluster and move it away`;
      await this.#discard(shard);
    }
    const goal = this.#goal;
    if (growth.kind === 'done' && goal !== undefined) writeShardGoal(directory, undefined);
    if (growth.kind === 'done' || goal === undefined) return statuses.map(({ ownership }) => ownership);
    if (growth.kind === 'sweep') return `shard ${growth.shard} is deleting the keys of other shards`;
    if (growth.kind === 'continue') return `a split to ${growth.split.endpoints.join(',')} is in progress`;
    if (growth.kind === 'unreachable') this.#giveUp(`--shards can only be ${growth.counts.join(', ')}`);
    else {
      writeShardGoal(directory, goal);
      await openSplit(
        shards.get(growth.source) as ShardGroup,
        growth,
        this.#endpoints(growth.shard),
        this.#signal,
      );
    }
    return undefined;
  }

  async #enable(group: Group): Promise<Progress> {
    if (this.#goal === undefined) return [];
    writeShardGoal(this.#options.directory, this.#goal);
    const failure = await attempt(enableSharding(group, this.#endpoints(0), this.#signal));
    if (!(failure instanceof Error)) return undefined;
    const isFinal =
      failure instanceof CommandFailure && failure.exitCode === EXIT.refused && !isRefusal(failure, 503);
    if (!isFinal) throw failure;
    writeShardGoal(this.#options.directory, undefined);
    this.#giveUp(failure.message);
    return [];
  }

  /** Joins shards that were restored or recovered. Returns why the other actions have to wait, if they do. */
  async #join(): Promise<string | undefined> {
    const shards = shardsIn(this.#options.directory);
    const clients = shards.map((shard) => clientOf(this.#connectionsTo(shard), this.#signal));
    // The directories do not prove the number: a shard may have been moved, or added with paxosctl.
    const confirmed = { count: this.#options.shards, isTargetLost: false };
    const outcome = await attempt(advanceJoin(clients, confirmed, this.#signal));
    if (outcome === undefined) return 'restored or recovered shards are joining the others';
    if (outcome instanceof Error) {
      const mustJoin = clients.some(({ latest }) => latest?.ownership?.needsJoin === true);
      return mustJoin ? `${outcome.message}. ${JOIN_HINT}` : undefined;
    }
    for (const index of outcome.discard) await this.#discard(shards[index] as number);
    return undefined;
  }

  async #continue(source: ShardGroup, split: SplitTarget): Promise<void> {
    const { shard, slots, number } = split;
    const { cluster, handover, ownership } = source.status;
    const signal = this.#signal;
    this.#print(
      `Moving the hash slots ${rangeText(slots)} from shard ${ownership.shard} to shard ${shard} ...`,
    );
    if (handover?.phase === 'open' && !shardsIn(this.#options.directory).includes(shard)) {
      const failure = await attempt(this.#seed(source, shard));
      signal.throwIfAborted();
      if (failure instanceof Error) {
        clearUnfinishedShard(this.#options.directory);
        await clientOf(source.connections, signal).submit(cluster, {
          step: 'abort',
          number,
          reason: failureText(failure),
        });
      } else this.#processes.start(shard);
    }
    const print = (line: string): void => this.#print(`[split] ${line}`);
    const { phase, reason } = await driveSplit({ source, split, appearMsMax: STALL_MS_MAX, print, signal });
    if (phase === 'completed') this.#print(`Shard ${shard} serves the hash slots ${rangeText(slots)}.`);
    else this.#giveUp(`the split was given up, because ${reason}. The next start tries again`);
  }

  async #seed(source: Group, shard: number): Promise<void> {
    const { directory, replicas, access } = this.#options;
    const args = givenArguments({
      shard,
      primary: source.connections.endpoints.join(','),
      'primary-secret-file': access.clusterSecret,
      'primary-ca-file': access.tls?.authority,
      'primary-cert-file': access.tls?.certificate,
      'primary-key-file': access.tls?.key,
    });
    args.push(
      ...directoryArguments(clearUnfinishedShard(directory), shardPortBase(this.#options, shard), replicas),
    );
    const line = new CommandLine([...SEED.options, ...CONNECTION_OPTIONS], args);
    await seedStandby({ line, output: new Output(false, PROCESS_STREAMS), signal: this.#signal });
    finishShard(directory, shard);
  }

  async #discard(shard: number): Promise<void> {
    const { directory } = this.#options;
    this.#print(`Deleting ${shardDirectory(directory, shard)}, whose split was given up.`);
    await this.#processes.stop(shard);
    discardShard(directory, shard);
  }

  #giveUp(why: string): void {
    this.#print(`The cluster continues without further shards: ${why}.`);
    this.#goal = undefined;
  }

  /** Any other split was begun with paxosctl, which also finishes it. */
  #isLocal({ shard, endpoints }: SplitTarget): boolean {
    return this.#options.shards !== undefined && endpoints.join() === this.#endpoints(shard).join();
  }

  #endpoints(shard: number): string[] {
    return adminEndpoints(shardAddresses(this.#options, shard)).split(',');
  }

  #connectionsTo(shard: number): Connections {
    return this.#connections.withEndpoints(this.#endpoints(shard));
  }
}
