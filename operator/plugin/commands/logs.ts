/** `logs`: the lines of all containers of a cluster, merged by time. */
import { setTimeout as pause } from 'node:timers/promises';
import { EXIT } from '../../../node/lib/cli/exit-code.ts';
import { CommandFailure } from '../../../node/lib/cli/failure.ts';
import { InvalidInput } from '../../../node/lib/errors.ts';
import { possibleShardNames } from '../../src/desired/shard-labels.ts';
import { readCluster } from '../cluster.ts';
import { CLUSTER_NAME, type Command, type Invocation } from '../command.ts';
import { ContainerLog } from '../container-log.ts';
import { asFailure } from '../kubectl.ts';
import { byTime, type LogLine, recordOf, textOf } from '../log-line.ts';
import { allPods, containersOf, type Pod, watchAllPods } from '../pods.ts';
import { chosenShard, noteSingleShard, SHARD_OPTION } from '../sharding/shards.ts';

/** The minimum time that a line is held back, in case earlier lines from other pods arrive. */
const HOLD_MS = 500;
/** The interval at which new containers are picked up and broken connections are retried. */
const RETRY_MS = 1_000;

export const LOGS: Command = {
  name: 'logs',
  operands: [CLUSTER_NAME],
  summary: 'Print the logs of all pods in chronological order',
  notes:
    'Includes all shards, init containers, the archiver, and the previous instance of each restarted container. Exits with 5 if a log could not be read.',
  examples: ['demo --since 1h', 'demo -f --tail 20'],
  options: [
    { name: 'follow', short: 'f', help: 'stream the logs until Ctrl-C, including those of new pods' },
    { name: 'since', value: 'TIME', help: 'print only lines newer than this, such as 30s, 5m or 2h' },
    { name: 'tail', value: 'N', help: 'start with the last N lines of the combined log' },
    SHARD_OPTION,
  ],
  async run(invocation) {
    const { kubectl, name, line, output } = invocation;
    const tail = line.has('tail') ? line.integer('tail', -1, 2 ** 31 - 1) : -1;
    const logs = new ClusterLogs(invocation);
    const cluster = await readCluster(kubectl, name);
    noteSingleShard(invocation, cluster);
    const chosen = chosenShard(invocation, cluster);
    // Splits may add shards while the logs are followed.
    const possible = possibleShardNames(name).slice(0, line.has('follow') ? undefined : cluster.spec.shards);
    const names = chosen === undefined && cluster.spec.shards !== undefined ? possible : [chosen ?? name];
    const pods = await allPods(kubectl, names);
    if (pods.length === 0) output.note(`${chosen ?? name} has no pods`);
    // Read at least one line from each container, to know where to resume.
    const isComplete = await logs.read(pods, `--tail=${tail || 1}`);
    logs.printLast(tail < 0 ? Infinity : tail);
    if (!line.has('follow')) return isComplete ? EXIT.ok : EXIT.unknown;
    return await follow(invocation, logs, names);
  },
};

async function follow(
  { kubectl, name }: Invocation,
  logs: ClusterLogs,
  names: readonly string[],
): Promise<never> {
  setInterval(() => logs.printHeld(), HOLD_MS);
  let listed: Promise<Pod[] | CommandFailure> | undefined;
  watchAllPods(kubectl, names, () => (listed = undefined));
  for (; ; await pause(RETRY_MS)) {
    const pods = await (listed ??= allPods(kubectl, names).catch(asFailure));
    if (pods instanceof CommandFailure) {
      logs.warn(name, pods);
      listed = undefined;
    } else void logs.read(pods, '--follow');
  }
}

class ClusterLogs {
  readonly #invocation: Invocation;
  readonly #since: string | undefined;
  /** Keyed by pod uid and container name. */
  readonly #logs = new Map<string, ContainerLog>();
  readonly #lastWarnings = new Map<string, string>();
  readonly #held: LogLine[] = [];
  /** The newest line that has been held for a whole round. */
  #due: LogLine | undefined;

  constructor(invocation: Invocation) {
    const since = invocation.line.text('since');
    if (since !== undefined && !/^(?:\d+[hms])+$/.test(since))
      throw new InvalidInput('--since', since, 'must be a duration such as 30s, 5m or 2h');
    this.#invocation = invocation;
    this.#since = since === undefined ? undefined : `--since=${since}`;
  }

  /** False if a log could not be read. */
  async read(pods: readonly Pod[], option: string): Promise<boolean> {
    const reads = pods.flatMap((pod) =>
      containersOf(pod).map(async (container) => {
        const key = `${pod.metadata.uid}/${container.name}`;
        const log =
          this.#logs.get(key) ??
          new ContainerLog(this.#invocation.kubectl, pod, this.#since, (line) => void this.#held.push(line));
        this.#logs.set(key, log);
        const failure = await log.read(container, option);
        if (failure === undefined || pod.metadata.deletionTimestamp !== undefined) return true;
        this.warn(`${pod.metadata.name}/${container.name}`, failure);
        return false;
      }),
    );
    return (await Promise.all(reads)).every(Boolean);
  }

  warn(source: string, { message }: CommandFailure): void {
    if (this.#lastWarnings.get(source) !== message)
      this.#invocation.output.printError(`${source}: ${message}\n`);
    this.#lastWarnings.set(source, message);
  }

  printLast(count: number): void {
    const lines = this.#held.splice(0).toSorted(byTime);
    this.#print(lines.slice(Math.max(0, lines.length - count)));
  }

  printHeld(): void {
    this.#held.sort(byTime);
    if (this.#due !== undefined) this.#print(this.#held.splice(0, this.#held.indexOf(this.#due) + 1));
    this.#due = this.#held.at(-1);
  }

  #print(lines: readonly LogLine[]): void {
    for (const line of lines) this.#invocation.output.row(recordOf(line), textOf(line));
  }
}
