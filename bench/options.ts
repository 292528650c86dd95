/** The options of `npm run bench`. */
import { HELP_OPTIONS, CommandLine, type OptionSpec } from '../node/src/cli/command-line.ts';
import { InvalidInput } from '../node/src/errors.ts';
import { type Environment, refuseOptionsOfNpm } from '../node/src/cli/npm-options.ts';
import { KEYS, type Load, LOAD_GROUPS, QUICK_LOADS } from './load.ts';
import { type Outage, OUTAGES } from './outage.ts';
import { type Scenario, SCENARIOS } from './overload/scenarios.ts';

export interface BenchOptions {
  /** Each name once. */
  readonly loads: readonly Load[];
  readonly outages: readonly Outage[];
  readonly scenarios: readonly Scenario[];
  /** How long each load of a scenario lasts. */
  readonly scenarioSeconds: number;
  /** Draws latency against throughput. */
  readonly curve: boolean;
  /** How many keys each system stores first, and the loads draw from. */
  readonly keys: number;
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
const ROUNDS_MAX = 100;
/** What redis-benchmark can draw from. */
const KEYS_MAX = 1_000_000_000;

type Group = keyof typeof LOAD_GROUPS | Outage | Scenario;

const GROUPS: Readonly<Record<Group, string>> = {
  put: 'writes: 1, 50 and 1,000 clients, and 50 with pipelines of 16',
  get: 'linearizable reads at the leader, the same way',
  follower: 'linearizable reads at a follower, 50 clients',
  connections: '5,000 connections beside 50',
  values: 'writes of 16 B, 4 KiB and 1 MiB, 50 clients',
  types: 'HSET, LPUSH, SADD, ZADD and XADD beside SET; HGET, LRANGE and ZRANGE beside GET',
  scripts: 'EVALSHA of a rate limiter with five calls',
  curve: 'writes of 1 to 1,000 clients: latency against throughput, as an SVG (5 minutes)',
  restart: 'all servers restart: time until a write is acknowledged',
  failover: 'the leader is killed: time until a write is acknowledged',
  overload: 'one, two and ten times the capacity: goodput, errors, elections and memory (5 minutes)',
  fairness: 'the latency of light clients beside pipelines, long scripts and 1 MiB values (4 minutes)',
};
const DEFAULT_ONLY = 'put,get,follower';
/** Options that stand for a value of `--only`. */
const SHORTCUTS = { quick: QUICK_LOADS.map(({ name }) => name), types: ['types'] };

const ABOUT = `Measures PaxosKV beside etcd and redis-server: npm run bench -- [options]
It takes seven minutes. --only chooses what to measure, by names of loads such as put_c50 or by these groups:

${Object.entries(GROUPS)
  .map(([name, help]) => `  ${name.padEnd(11)}  ${help}`)
  .join('\n')}`;

const SPECS: readonly OptionSpec[] = [
  { name: 'quick', help: 'only put_c50 and get_c50, in under a minute' },
  { name: 'types', help: 'the same as --only types' },
  { name: 'only', value: 'LIST', help: 'what to measure, separated by commas', fallback: DEFAULT_ONLY },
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
    help: 'keys that are stored first; if given, a PaxosKV with 1,000 keys runs beside the others',
    fallback: String(KEYS),
  },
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
  return Object.freeze({
    loads: loadsOf(names),
    outages: OUTAGES.filter((outage) => names.includes(outage)),
    scenarios: SCENARIOS.filter((scenario) => names.includes(scenario)),
    scenarioSeconds: line.has('seconds') ? line.integer('seconds', 1, RUN_SECONDS_MAX) : SCENARIO_SECONDS,
    curve: names.includes('curve'),
    keys: line.integer('keys', 1, KEYS_MAX),
    besideFewKeys: line.has('keys'),
    rounds: line.integer('rounds', 1, ROUNDS_MAX),
    runSeconds:
      quick && !line.has('seconds') ? QUICK_RUN_SECONDS : line.integer('seconds', 1, RUN_SECONDS_MAX),
    json: line.has('json'),
  });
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
