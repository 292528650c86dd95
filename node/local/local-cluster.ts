/**
 * `npm start`: starts the replicas, prints what happens to them, kills some on request, and stops all of
 * them.
 */
import { AdminClient } from './admin-client.ts';
import { allReady, type ClusterStatus, leaderOf, watchCluster } from './cluster-watch.ts';
import { gatewayCommand } from './local-gateway.ts';
import { describeCluster, describeEvent } from './messages.ts';
import type { LocalOptions } from './options.ts';
import { Pairing } from './pairing.ts';
import { ReplicaProcess } from './replica-process.ts';
import { Supervisor } from './supervisor.ts';

/** If the cluster is not ready after this time, the reason is printed, and repeated at this interval. */
const UNREADY_REPORT_MS = 10_000;

/**
 * Runs until the signal aborts or no replica is left to restart. Resolves with the exit code once all
 * processes have exited. Throws `InvalidInput` if a password or TLS file is invalid.
 */
export async function runLocalCluster(
  options: LocalOptions & { readonly program: string },
  print: (line: string) => void,
  signal: AbortSignal,
): Promise<0 | 1> {
  const client = new AdminClient(options.access);
  const allGivenUp = new AbortController();
  let givenUp = 0;
  const supervisor = new Supervisor(options, (event) => {
    const line = describeEvent(event);
    if (line !== undefined) print(line);
    if (event.kind === 'givenUp') givenUp += 1;
    if (givenUp === options.replicas) allGivenUp.abort();
  });
  const reporter = new StatusReporter(supervisor, options, print);
  const crashes = new Crashes(supervisor, options.crashEveryMs, print);
  const pairing = new Pairing(supervisor.addresses, options, print);
  supervisor.start();
  const gateway = startGateway(supervisor, options, print);
  await watchCluster(
    supervisor.addresses,
    client,
    (status) => {
      reporter.observe(status);
      pairing.observe(status);
      crashes.observe(status);
    },
    AbortSignal.any([signal, allGivenUp.signal]),
  );
  print(allGivenUp.signal.aborted ? 'All replicas have exited.' : 'Stopping the cluster ...');
  await Promise.all([pairing.stop(), gateway?.stop()]);
  await supervisor.stop();
  return allGivenUp.signal.aborted ? 1 : 0;
}

function startGateway(
  { addresses }: Supervisor,
  options: LocalOptions,
  print: (line: string) => void,
): ReplicaProcess | undefined {
  const { gatewayPort, restart } = options;
  if (gatewayPort === undefined) return undefined;
  const command = gatewayCommand(gatewayPort, addresses, options);
  const gateway = new ReplicaProcess({ index: 0, command, restart }, (event) => {
    const line = describeEvent(event, 'gateway');
    if (line !== undefined) print(line);
  });
  gateway.start();
  return gateway;
}

/** Prints when the cluster is ready, why it is not, and when the leader changes. */
class StatusReporter {
  readonly #supervisor: Supervisor;
  readonly #options: LocalOptions;
  readonly #print: (line: string) => void;
  #wasReady = false;
  #leader: number | undefined;
  #saidAt = performance.now();

  constructor(supervisor: Supervisor, options: LocalOptions, print: (line: string) => void) {
    this.#supervisor = supervisor;
    this.#options = options;
    this.#print = print;
  }

  observe(status: ClusterStatus): void {
    const leader = leaderOf(status);
    if (!this.#wasReady) {
      if (leader !== undefined && allReady(status)) {
        this.#wasReady = true;
        this.#leader = leader;
        const { access, sentinel, gatewayPort } = this.#options;
        this.#print(describeCluster(this.#supervisor.addresses, leader, access, sentinel, gatewayPort));
      } else if (performance.now() - this.#saidAt > UNREADY_REPORT_MS) {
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
