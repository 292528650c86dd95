import type { Queue } from './queues.ts';
import { MIXED_WRITES, RATE_LIMITER, type RedisCommand, TYPE_READS, TYPE_WRITES } from './redis-commands.ts';

/**
 * A workload: one operation that is repeated by `clients` connections, each with `pipeline` requests in
 * flight.
 */
export interface Load {
  /** The name is also the key of the load's figures in the results. */
  readonly name: string;
  readonly operation: 'put' | 'get';
  readonly clients: number;
  readonly pipeline: number;
  /** The default is `VALUE_BYTES`. */
  readonly valueBytes?: number;
  /** The default is database 0. */
  readonly database?: number;
  /** Sends all requests to one follower instead of the leader. With zones, it sends them from its zone. */
  readonly at?: 'follower';
  /** With zones, the clients connect to the gateway in their zone. */
  readonly via?: 'gateway';
  /** With zones, another client writes all the time in a follower's zone. */
  readonly hasWriter?: true;
  /** With zones, an operation is a job of this queue, whose program determines the clients. */
  readonly queue?: Queue;
  /** The length of every run. By default, a run gets the length that fills its time. */
  readonly operations?: number;
  /** Limits the warm-up to one run of this length. */
  readonly warmUpOperations?: number;
  /**
   * The command to send instead of `SET` or `GET`. Systems that do not speak the Redis protocol skip the
   * load.
   */
  readonly command?: RedisCommand;
  /** The name of another load of the same run. The report compares the two loads on PaxosKV. */
  readonly comparedWith?: string;
}

/** What the ratios need to know of anything that is measured. */
export type ComparedLoad = Pick<Load, 'name' | 'comparedWith'>;

/** The default size of a value. */
export const VALUE_BYTES = 256;
/** The default number of keys, which `--keys` overrides. */
export const KEYS = 100_000;
/** Loads with their own value size use fewer keys, so that the data of all servers fits into memory. */
const SIZED_BYTES_MAX = 64 * 1024 * 1024;

const CURVE_CLIENTS = [1, 3, 10, 30, 100, 300, 1_000];

export function load(operation: Load['operation'], clients: number, pipeline = 1): Load {
  const name = `${operation}_c${clients}${pipeline === 1 ? '' : `_p${pipeline}`}`;
  return { name, operation, clients, pipeline };
}

function standardLoads(operation: Load['operation']): readonly Load[] {
  return [load(operation, 1), load(operation, 50), load(operation, 1_000), load(operation, 50, 16)];
}

function withValues(size: string, valueBytes: number): Load {
  return { ...load('put', 50), name: `put_c50_${size}`, valueBytes };
}

/**
 * Returns the `SET` or `GET` load with 50 clients, and one load for each command that is compared with it.
 */
function besidePlain(operation: Load['operation'], commands: readonly RedisCommand[]): readonly Load[] {
  const plain = load(operation, 50);
  const others = commands.map((command) => ({
    ...plain,
    name: `${command.name}_c50`,
    command,
    comparedWith: plain.name,
  }));
  return [plain, ...others];
}

/** The groups of loads that `--only` accepts. */
export const LOAD_GROUPS = {
  put: standardLoads('put'),
  get: standardLoads('get'),
  follower: [{ ...load('get', 50), name: 'get_c50_follower', at: 'follower' }],
  connections: (['put', 'get'] as const).flatMap((operation) => [
    load(operation, 50),
    { ...load(operation, 5_000), comparedWith: `${operation}_c50` },
  ]),
  values: [withValues('16B', 16), withValues('4KiB', 4 * 1024), withValues('1MiB', 1024 * 1024)],
  types: [...besidePlain('put', TYPE_WRITES), ...besidePlain('get', TYPE_READS)],
  mixed: [{ ...load('put', 50, 16), name: 'mixed_c50_p16', command: MIXED_WRITES, database: 1 }],
  scripts: besidePlain('put', [RATE_LIMITER]),
  curve: CURVE_CLIENTS.map((clients) => load('put', clients)),
} as const satisfies Readonly<Record<string, readonly Load[]>>;

const RECORDED_COMMANDS = ['hset', 'hget', 'zadd', 'evalsha'];

/** The loads that `--record` measures for the manual. */
export const RECORDED_LOADS: readonly Load[] = [
  ...LOAD_GROUPS.put,
  ...LOAD_GROUPS.get,
  ...LOAD_GROUPS.follower,
  ...LOAD_GROUPS.mixed,
  ...LOAD_GROUPS.values.filter(({ name }) => name === 'put_c50_1MiB'),
  ...[...LOAD_GROUPS.types, ...LOAD_GROUPS.scripts].filter(({ command }) =>
    RECORDED_COMMANDS.includes(command?.name ?? ''),
  ),
];

export const QUICK_LOADS: readonly Load[] = [load('put', 50), load('get', 50)];

/** The number of keys that a load uses when `keys` are stored. */
export function keysOf({ valueBytes }: Load, keys: number): number {
  return valueBytes === undefined ? keys : Math.min(keys, Math.floor(SIZED_BYTES_MAX / valueBytes));
}
