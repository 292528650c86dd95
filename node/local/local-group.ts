/** Runs the replicas of a local cluster or of one shard, prints what happens to them, and kills some. */
import type { AdminClient } from './admin-client.ts';
import { allReady, type ClusterStatus, leaderOf, watchCluster } from './cluster-watch.ts';
import { finishUpgrade } from './finish-upgrade.ts';
import { describeEvent } from './messages.ts';
import { type LocalOptions, shardPortBase } from './options.ts';
import { shardDirectory } from './shard-directories.ts';
import { Supervisor } from './supervisor.ts';

/** If the replicas are not ready after this time, the reason is printed, and repeated at this interval. */
const UNREADY_REPORT_MS = 10_000;

export class LocalGroup {
  /** Resolves when the group is stopped, or no replica is left to restart. */
  readonly watched: Promise<void>;
  readonly #supervisor: Supervisor;
  readonly #print: (line: string) => void;
  readonly #ended = new AbortController();
  #leader: number | undefined;
  #saidAt = performance.now();

  /** Starts the replicas. `observe` gets each new status. */
  constructor(
    shard: number,
    options: LocalOptions & { readonly program: string },
    {
      client,
      print,
      signal,
    }: { readonly client: AdminClient; readonly print: (line: string) => void; readonly signal: AbortSignal },
    observe?: (status: ClusterStatus) => Promise<void>,
  ) {
    this.#print = shard === 0 ? print : (line) => print(`[shard ${shard}] ${line}`);
    const place = {
      directory: shardDirectory(options.directory, shard),
      portBase: shardPortBase(options, shard),
    };
    // Only a split creates a further shard, so its replicas must never bootstrap an empty one.
    const own = shard === 0 ? options : { ...options, ...place, sentinel: undefined, join: true };
    let givenUp = 0;
    this.#supervisor = new Supervisor(own, (event) => {
      const line = describeEvent(event);
      if (line !== undefined) this.#print(line);
      if (event.kind === 'givenUp') givenUp += 1;
      if (givenUp === options.replicas) this.#ended.abort();
    });
    const crashes = new Crashes(this.#supervisor, options.crashEveryMs, this.#print);
    this.#supervisor.start();
    this.watched = watchCluster(
      this.#supervisor.addresses,
      client,
      async (status) => {
        // This comes first, so that the cluster has all features when it is announced as ready.
        const version = await finishUpgrade(status, this.#supervisor.addresses, client);
        if (version !== undefined)
          this.#print(
            `The cluster now uses version ${version}, so earlier releases can no longer open its data.`,
          );
        this.#report(status);
        await observe?.(status);
        crashes.observe(status);
      },
      AbortSignal.any([signal, this.#ended.signal]),
    );
  }

  /** The last known leader. It is undefined until all replicas have been ready. */
  get leader(): number | undefined {
    return this.#leader;
  }

  async stop(): Promise<void> {
    this.#ended.abort();
    await Promise.all([this.watched, this.#supervisor.stop()]);
  }

  #report(status: ClusterStatus): void {
    const leader = leaderOf(status);
    if (this.#leader === undefined) {
      if (allReady(status)) this.#leader = leader;
      else if (performance.now() - this.#saidAt > UNREADY_REPORT_MS) {
        this.#saidAt = performance.now();
        this.#print(`The cluster is not ready yet: ${describeUnready(status)}`);
      }
    } else if (leader !== undefined && leader !== this.#leader) {
      this.#leader = leader;
      this.#print(`replica ${leader} is the new leader`);
    }
  }
}

function describeUnready(status: ClusterStatus): string {
  const reasons = status.flatMap((each, index) => {
    if (each === undefined) return [`replica ${index} does not respond`];
    return each.ready ? [] : [`replica ${index}: ${each.unreadyReasons.join(', ') || 'not ready'}`];
  });
  return reasons.join('; ') || 'there is no leader';
}

/** `--crash-every`: kills a random replica, but only while all are ready. */
class Crashes {
  readonly #supervisor: Supervisor;
  readonly #everyMs: number | undefined;
  readonly #print: (line: string) => void;
  #lastAt = performance.now();

  constructor(supervisor: Supervisor, everyMs: number | undefined, print: (line: string) => void) {
    this.#supervisor = supervisor;
    this.#everyMs = everyMs;
    this.#print = print;
  }

  observe(status: ClusterStatus): void {
    if (this.#everyMs === undefined || performance.now() - this.#lastAt < this.#everyMs) return;
    if (!allReady(status)) return;
    this.#lastAt = performance.now();
    const { processes } = this.#supervisor;
    const victim = processes[Math.floor(Math.random() * processes.length)];
    if (victim?.pid === undefined) return;
    this.#print(`killing replica ${victim.index} (--crash-every)`);
    victim.crash();
  }
}
