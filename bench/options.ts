/** The options of `npm run bench`. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { HELP_OPTIONS, CommandLine, type OptionSpec } from '../node/lib/cli/command-line.ts';
import { InvalidInput } from '../node/lib/errors.ts';
import { type Environment, refuseOptionsOfNpm } from '../node/lib/cli/npm-options.ts';
import { KEYS, type Load, LOAD_GROUPS, QUICK_LOADS, RECORDED_LOADS } from './load.ts';
import { type Outage, OUTAGES } from './outage.ts';
import { type Scenario, SCENARIOS } from './overload/scenarios.ts';
import { type Queue, QUEUES } from './queues.ts';
import { SUPERVISOR_FILE } from './systems/paxoskv.ts';

const PEERS = ['etcd', 'valkey', 'redis'] as const;
export type Peer = (typeof PEERS)[number];

export interface BenchOptions {
  /** Contains no duplicates. */
  readonly loads: readonly Load[];
  readonly outages: readonly Outage[];
  readonly scenarios: readonly Scenario[];
  /** How long each load of a scenario lasts. */
  readonly scenarioSeconds: number;
  /** Measures the CPU time of starting an empty replica. */
  readonly start: boolean;
  /** Measures the lag and the cost of a standby cluster. */
  readonly standby: boolean;
  /** The duration of one run with a standby. `--record` does not shorten it, because lags vary widely. */
  readonly standbySeconds: number;
  /** Measures how the throughput grows with the number of shards. */
  readonly shards: boolean;
  /** Measures pipelines through a gateway to shards, in both orders. */
  readonly pipelines: boolean;
  /** Measures clients and servers in three zones. */
  readonly zones: boolean;
  /** The intended duration of one run in the zones. */
  readonly zoneSeconds: number;
  /** The number of jobs in one run of a queue in the zones. */
  readonly zoneJobs: number;
  /** Measures the CPU time of idle clusters. */
  readonly idle: boolean;
  /** How long the idle clusters are observed in each round. */
  readonly idleSeconds: number;
  /** Models job queues with a machine for each replica. */
  readonly model: boolean;
  /** Measures JSON documents and search. */
  readonly search: boolean;
  /** The larger of the two numbers of documents that are compared. */
  readonly searchDocuments: number;
  readonly queues: readonly Queue[];
  /** The number of jobs in one run of a queue. */
  readonly jobs: number;
  /** Measures a backlog that exceeds the memory limit. */
  readonly backlog: boolean;
  readonly backlogJobs: number;
  /** The absolute path of another checkout of PaxosKV. */
  readonly against: string | undefined;
  /** Compares only the throughput with that checkout, in alternating time slices. */
  readonly slices: boolean;
  /** Also measures a cluster whose clients connect through a gateway. */
  readonly gateway: boolean;
  readonly peers: readonly Peer[];
  /** Saves the results as the recorded run, and regenerates the manual's figures from it. */
  readonly record: boolean;
  /** The recording replaces only the figures of the groups that were measured. */
  readonly recordsPart: boolean;
  /** Draws latency against throughput. */
  readonly curve: boolean;
  /** The number of keys that each system stores before the loads start, and that the loads use. */
  readonly keys: number;
  /** The number of keys that each system stores before a restart is measured. */
  readonly restartKeys: number;
  /** Also measures a PaxosKV cluster with few keys, for comparison. */
  readonly besideFewKeys: boolean;
  /** The number of times that each load runs on each system. */
  readonly rounds: number;
  /** The intended duration of one run. */
  readonly runSeconds: number;
  /** Ends the output with the results as one line of JSON. */
  readonly json: boolean;
}

/** The default of `--seconds` with `--quick` and `--record`. */
const SHORT_RUN_SECONDS = 1.5;
/** Several times the request timeout, so that a backlog has time to turn into errors. */
const SCENARIO_SECONDS = 10;
/** The zones have about sixty combinations of load and system, which must fit into a few minutes. */
const ZONE_SECONDS = 0.8;
const ZONE_JOBS = 1_500;
/** Long enough to include the timers that fire only every few seconds. */
const IDLE_SECONDS = 12;
/** Their figures state their own release and machine, so they can be recorded without the others. */
const SEPARATE_GROUPS: readonly string[] = ['zones', 'idle'];
const RUN_SECONDS_MAX = 600;
const RUN_SECONDS_MIN = 0.1;
const RESTART_KEYS = 1_000_000;
const SEARCH_DOCUMENTS = 100_000;
/** With 16 KiB each, they take four times the memory limit. */
const BACKLOG_JOBS = 131_072;
const JOBS_MAX = 1_000_000;
const ROUNDS_MAX = 100;
/** The largest key range that redis-benchmark supports. */
const KEYS_MAX = 1_000_000_000;

type Group =
  | keyof typeof LOAD_GROUPS
  | Outage
  | Scenario
  | Queue
  | 'backlog'
  | 'start'
  | 'zones'
  | 'idle'
  | 'model'
  | 'search'
  | 'standby'
  | 'shards'
  | 'pipelines';

const GROUPS: Readonly<Record<Group, string>> = {
  put: 'writes: 1, 50 and 1,000 clients, and 50 with pipelines of 16',
  get: 'linearizable reads from the leader, with the same clients as put',
  follower: 'linearizable reads from a follower, 50 clients',
  connections: '5,000 connections compared with 50',
  values: 'writes of 16 B, 4 KiB and 1 MiB, 50 clients',
  types: 'HSET, LPUSH, SADD, ZADD and XADD compared with SET; HGET, LRANGE and ZRANGE with GET',
  mixed: 'pipelines of different writes with TTLs, in database 1; needs valkey-benchmark',
  scripts: 'EVALSHA of a rate limiter with five calls',
  curve: 'writes from 1 to 1,000 clients: latency against throughput, as an SVG in data/ (5 minutes)',
  bullmq: 'BullMQ jobs compared with one and three Valkeys: the first and the fourth run on new servers',
  sidekiq: 'the same for Sidekiq',
  backlog: 'fill and drain of a list of 2 GiB, with a memory limit of 512MiB, compared with Valkey in memory',
  start: 'the CPU time that a replica of a new cluster needs to start',
  restart: 'all servers restart with a million keys: time until a write is acknowledged',
  failover: 'the leader is killed: time until a write is acknowledged',
  zones: 'writes, reads, leases and job queues with 2 ms between three zones; needs root (6 minutes)',
  idle: 'the CPU time of the leader and of a follower in a cluster without clients (1 minute)',
  model: 'job queues with a machine for each replica, modelled in virtual time (20 seconds)',
  search: 'JSON and search: CPU time, growth up to 100,000 documents, delays of other clients (2 minutes)',
  standby: 'a standby cluster under BullMQ: lag, outages, CPU time of the leader, switchovers (3 minutes)',
  shards: 'two and four shards compared with one, under equal CPU quotas; needs root (15 minutes)',
  pipelines: 'pipelines through a gateway to shards: unrelated keys compared with a hash tag (2 minutes)',
  overload: 'one, two and ten times the capacity: goodput, errors, elections and memory (5 minutes)',
  fairness: 'the latency of light clients beside pipelines, long scripts and 1 MiB values (4 minutes)',
};
const DEFAULT_ONLY = 'put,get,follower,put_c50_1MiB,bullmq,restart';
/** Options that are shortcuts for a value of `--only`. */
const SHORTCUTS = {
  quick: QUICK_LOADS.map(({ name }) => name),
  types: ['types'],
  record: [
    ...RECORDED_LOADS.map(({ name }) => name),
    ...QUEUES,
    ...OUTAGES,
    ...SEPARATE_GROUPS,
    'standby',
    'shards',
  ],
};

const ABOUT = `Compares PaxosKV with etcd, Valkey and redis-server: npm run bench -- [options]
A default run takes about 20 minutes. --only accepts names of loads, such as put_c50, and these groups:

${Object.entries(GROUPS)
  .map(([name, help]) => `  ${name.padEnd(11)}  ${help}`)
  .join('\n')}`;

const SPECS: readonly OptionSpec[] = [
  { name: 'quick', help: 'only put_c50 and get_c50, in under a minute' },
  { name: 'types', help: 'the same as --only types' },
  { name: 'only', value: 'LIST', help: 'what to measure, separated by commas', fallback: DEFAULT_ONLY },
  {
    name: 'against',
    value: 'DIR',
    help: 'also measure another checkout of PaxosKV, in which npm ci has run',
  },
  { name: 'slices', help: 'compare only the throughput of loads and queues with --against, in time slices' },
  { name: 'gateway', help: 'also measure PaxosKV through a gateway' },
  {
    name: 'peers',
    value: 'LIST',
    help: 'the other stores to measure, or none',
    fallback: PEERS.join(','),
  },
  {
    name: 'rounds',
    value: 'N',
    help: 'repetitions of each load, restart and failover on each system',
    fallback: '3',
  },
  {
    name: 'seconds',
    value: 'N',
    help: `duration of a run; ${SHORT_RUN_SECONDS} with --quick or --record (except in standby), but ${ZONE_SECONDS} in zones, ${IDLE_SECONDS} in idle, and ${SCENARIO_SECONDS} in shards, overload and fairness`,
    fallback: '4',
  },
  {
    name: 'keys',
    value: 'N',
    help: 'number of stored keys; without --peers, PaxosKV with 1,000 keys is also measured',
    fallback: String(KEYS),
  },
  {
    name: 'jobs',
    value: 'N',
    help: `jobs in one run of a queue; ${ZONE_JOBS} in zones, and ${BACKLOG_JOBS} in backlog`,
    fallback: '8000',
  },
  {
    name: 'record',
    help: "measure the manual's loads, save bench/results/recorded.json and update the manual; --only can limit it to zones and idle",
  },
  { name: 'json', help: 'also print the results as one line of JSON' },
  ...HELP_OPTIONS,
];

/** The loads and groups that `--only` or its shortcuts select. */
function selectedNames(line: CommandLine, argv: readonly string[]): readonly string[] {
  const only = line.text('only') ?? '';
  const record = line.has('record');
  const recordsPart = record && line.has('only');
  if (recordsPart && !only.split(',').every((name) => SEPARATE_GROUPS.includes(name)))
    throw new InvalidInput('--only', only, `must be a list of ${SEPARATE_GROUPS.join(', ')} with --record`);
  const shortcuts = Object.entries(SHORTCUTS).filter(
    ([name]) => line.has(name) && !(recordsPart && name === 'record'),
  );
  if (shortcuts[0] !== undefined && line.has('only'))
    throw new InvalidInput('--only', only, `cannot be combined with --${shortcuts[0][0]}`);
  if (record && shortcuts.length > 1)
    throw new InvalidInput(
      '--record',
      argv.join(' '),
      'measures a fixed set of loads, so it excludes --quick and --types',
    );
  return shortcuts.length === 0 ? only.split(',') : shortcuts.flatMap(([, chosen]) => chosen);
}

/** Throws `InvalidInput` for an invalid option. Returns the help text if it was requested. */
export function parseBenchOptions(
  argv: readonly string[],
  environment: Environment = {},
): BenchOptions | string {
  refuseOptionsOfNpm('bench', SPECS, environment);
  const line = new CommandLine(SPECS, argv);
  const answer = line.helpOrVersion('paxoskv', ABOUT);
  if (answer !== undefined) return answer;
  const record = line.has('record');
  const names = selectedNames(line, argv);
  const keys = line.integer('keys', 1, KEYS_MAX);
  const jobs = line.integer('jobs', 1, JOBS_MAX);
  const isShort = (record || line.has('quick')) && !line.has('seconds');
  const runSeconds = isShort ? SHORT_RUN_SECONDS : secondsOf(line.text('seconds'));
  const slices = line.has('slices');
  if (slices && (!line.has('against') || record || line.has('gateway')))
    throw new InvalidInput(
      '--slices',
      argv.join(' '),
      'needs --against, and excludes --record and --gateway',
    );
  return Object.freeze({
    loads: loadsOf(names),
    outages: OUTAGES.filter((outage) => names.includes(outage)),
    scenarios: SCENARIOS.filter((scenario) => names.includes(scenario)),
    scenarioSeconds: line.has('seconds') ? runSeconds : SCENARIO_SECONDS,
    queues: QUEUES.filter((queue) => names.includes(queue)),
    jobs,
    backlog: names.includes('backlog'),
    backlogJobs: line.has('jobs') ? jobs : BACKLOG_JOBS,
    against: checkoutOf(line.text('against'), environment),
    slices,
    gateway: line.has('gateway'),
    peers: peersOf(line.text('peers') ?? ''),
    record,
    recordsPart: record && line.has('only'),
    zones: names.includes('zones'),
    zoneSeconds: line.has('seconds') ? runSeconds : ZONE_SECONDS,
    zoneJobs: line.has('jobs') ? jobs : ZONE_JOBS,
    idle: names.includes('idle'),
    idleSeconds: line.has('seconds') ? runSeconds : IDLE_SECONDS,
    model: names.includes('model'),
    search: names.includes('search'),
    searchDocuments: line.has('keys') ? keys : SEARCH_DOCUMENTS,
    start: names.includes('start'),
    standby: names.includes('standby'),
    standbySeconds: secondsOf(line.text('seconds')),
    shards: names.includes('shards'),
    pipelines: names.includes('pipelines'),
    curve: names.includes('curve'),
    keys,
    restartKeys: line.has('keys') ? keys : RESTART_KEYS,
    besideFewKeys: line.has('keys') && !line.has('peers'),
    rounds: line.integer('rounds', 1, ROUNDS_MAX),
    runSeconds,
    json: line.has('json'),
  });
}

function secondsOf(text: string | undefined): number {
  const seconds = Number(text);
  if (seconds >= RUN_SECONDS_MIN && seconds <= RUN_SECONDS_MAX) return seconds;
  throw new InvalidInput('--seconds', text, `must be a number from ${RUN_SECONDS_MIN} to ${RUN_SECONDS_MAX}`);
}

function checkoutOf(directory: string | undefined, environment: Environment): string | undefined {
  if (directory === undefined) return undefined;
  // npm runs its scripts in the root of the package, and passes the user's directory in this variable.
  const checkout = path.resolve(environment['INIT_CWD'] ?? '', directory);
  if ([SUPERVISOR_FILE, 'node_modules'].every((each) => existsSync(path.join(checkout, each))))
    return checkout;
  throw new InvalidInput('--against', directory, 'must be a checkout of PaxosKV in which npm ci has run');
}

function peersOf(list: string): readonly Peer[] {
  if (list === 'none') return [];
  const names = list.split(',');
  const unknown = names.find((name) => !PEERS.some((peer) => peer === name));
  if (unknown === undefined) return PEERS.filter((peer) => names.includes(peer));
  throw new InvalidInput('--peers', unknown, `must be a list of ${PEERS.join(', ')}, or none`);
}

function loadsOf(names: readonly string[]): readonly Load[] {
  const groups: Readonly<Record<string, readonly Load[]>> = LOAD_GROUPS;
  const all = Object.values(groups).flat();
  const chosen = names.flatMap((name) => {
    if (Object.hasOwn(GROUPS, name)) return groups[name] ?? [];
    const load = all.find((each) => each.name === name);
    if (load === undefined) {
      const rule = `must be a list of ${Object.keys(GROUPS).join(', ')}, or of loads such as put_c50`;
      throw new InvalidInput('--only', name, rule);
    }
    return [load];
  });
  return [...new Map(chosen.map((load) => [load.name, load])).values()];
}
