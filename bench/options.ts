/** The options of `npm run bench`. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { HELP_OPTIONS, CommandLine, type OptionSpec } from '../node/src/cli/command-line.ts';
import { InvalidInput } from '../node/src/errors.ts';
import { type Environment, refuseOptionsOfNpm } from '../node/src/cli/npm-options.ts';
import { KEYS, type Load, LOAD_GROUPS, QUICK_LOADS } from './load.ts';
import { type Outage, OUTAGES } from './outage.ts';
import { type Scenario, SCENARIOS } from './overload/scenarios.ts';
import { SUPERVISOR_FILE } from './systems/paxoskv.ts';

const PEERS = ['etcd', 'valkey', 'redis'] as const;
export type Peer = (typeof PEERS)[number];

export interface BenchOptions {
  /** Each name once. */
  readonly loads: readonly Load[];
  readonly outages: readonly Outage[];
  readonly scenarios: readonly Scenario[];
  /** How long each load of a scenario lasts. */
  readonly scenarioSeconds: number;
  readonly bullmq: boolean;
  /** The number of jobs in one run of BullMQ. */
  readonly jobs: number;
  /** The absolute path of another checkout of PaxosKV. */
  readonly against: string | undefined;
  readonly peers: readonly Peer[];
  /** Keeps the results in `bench/results`. */
  readonly record: boolean;
  /** Draws latency against throughput. */
  readonly curve: boolean;
  /** How many keys each system stores first, and the loads draw from. */
  readonly keys: number;
  /** How many keys the systems store that are restarted. */
  readonly restartKeys: number;
  /** Measures a PaxosKV with few keys, too. */
  readonly besideFewKeys: boolean;
  /** How often each system meets each load. */
  readonly rounds: number;
  /** How long one meeting is meant to take. */
  readonly runSeconds: number;
  /** Ends the output with the results as one line of JSON. */
  readonly json: boolean;
}

const QUICK_RUN_SECONDS = 1.5;
/** Several times the deadline of a request, so that a backlog has time to turn into errors. */
const SCENARIO_SECONDS = 10;
const RUN_SECONDS_MAX = 600;
const RUN_SECONDS_MIN = 0.1;
const RESTART_KEYS = 1_000_000;
const JOBS_MAX = 1_000_000;
const ROUNDS_MAX = 100;
/** What redis-benchmark can draw from. */
const KEYS_MAX = 1_000_000_000;

type Group = keyof typeof LOAD_GROUPS | Outage | Scenario | 'bullmq';

const GROUPS: Readonly<Record<Group, string>> = {
  put: 'writes: 1, 50 and 1,000 clients, and 50 with pipelines of 16',
  get: 'linearizable reads at the leader, the same way',
  follower: 'linearizable reads at a follower, 50 clients',
  connections: '5,000 connections beside 50',
  values: 'writes of 16 B, 4 KiB and 1 MiB, 50 clients',
  types: 'HSET, LPUSH, SADD, ZADD and XADD beside SET; HGET, LRANGE and ZRANGE beside GET',
  scripts: 'EVALSHA of a rate limiter with five calls',
  curve: 'writes of 1 to 1,000 clients: latency against throughput, as an SVG (5 minutes)',
  bullmq: 'jobs of BullMQ beside one Valkey: the first run on a new cluster, and the fourth',
  restart: 'all servers restart with a million keys: time until a write is acknowledged',
  failover: 'the leader is killed: time until a write is acknowledged',
  overload: 'one, two and ten times the capacity: goodput, errors, elections and memory (5 minutes)',
  fairness: 'the latency of light clients beside pipelines, long scripts and 1 MiB values (4 minutes)',
};
const DEFAULT_ONLY = 'put,get,follower,put_c50_1MiB,bullmq,restart';
/** Options that stand for a value of `--only`. */
const SHORTCUTS = { quick: QUICK_LOADS.map(({ name }) => name), types: ['types'] };

const ABOUT = `Measures PaxosKV beside etcd, Valkey and redis-server: npm run bench -- [options]
It takes 20 minutes. --only chooses what to measure, by names of loads such as put_c50 or by these groups:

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
    help: 'another checkout of PaxosKV, with its packages installed, takes part',
  },
  {
    name: 'peers',
    value: 'LIST',
    help: 'the other stores that take part, or none',
    fallback: PEERS.join(','),
  },
  {
    name: 'rounds',
    value: 'N',
    help: 'runs of each load on each system, restarts, failovers',
    fallback: '3',
  },
  {
    name: 'seconds',
    value: 'N',
    help: `duration of a run; in overload and fairness ${SCENARIO_SECONDS} unless given`,
    fallback: '4',
  },
  {
    name: 'keys',
    value: 'N',
    help: 'keys that are stored first; if given without --peers, a PaxosKV with 1,000 keys takes part',
    fallback: String(KEYS),
  },
  { name: 'jobs', value: 'N', help: 'jobs in one run of BullMQ', fallback: '8000' },
  { name: 'record', help: 'keep the results in bench/results' },
  { name: 'json', help: 'end with one line of JSON' },
  ...HELP_OPTIONS,
];

/** Throws `InvalidInput`; answers with the help text when it is asked for. */
export function parseBenchOptions(
  argv: readonly string[],
  environment: Environment = {},
): BenchOptions | string {
  refuseOptionsOfNpm('bench', SPECS, environment);
  const line = new CommandLine(SPECS, argv);
  const answer = line.helpOrVersion('paxoskv', ABOUT);
  if (answer !== undefined) return answer;
  const quick = line.has('quick');
  const only = line.text('only') ?? '';
  const shortcuts = Object.entries(SHORTCUTS).filter(([name]) => line.has(name));
  if (shortcuts[0] !== undefined && line.has('only'))
    throw new InvalidInput('--only', only, `must not stand beside --${shortcuts[0][0]}`);
  const names = shortcuts.length === 0 ? only.split(',') : shortcuts.flatMap(([, chosen]) => chosen);
  const keys = line.integer('keys', 1, KEYS_MAX);
  const runSeconds = quick && !line.has('seconds') ? QUICK_RUN_SECONDS : secondsOf(line.text('seconds'));
  return Object.freeze({
    loads: loadsOf(names),
    outages: OUTAGES.filter((outage) => names.includes(outage)),
    scenarios: SCENARIOS.filter((scenario) => names.includes(scenario)),
    scenarioSeconds: line.has('seconds') ? runSeconds : SCENARIO_SECONDS,
    bullmq: names.includes('bullmq'),
    jobs: line.integer('jobs', 1, JOBS_MAX),
    against: checkoutOf(line.text('against'), environment),
    peers: peersOf(line.text('peers') ?? ''),
    record: line.has('record'),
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
