import { RATE_LIMITER, type RedisCommand, TYPE_READS, TYPE_WRITES } from './redis-commands.ts';

/** What the clients do: one operation, over and over, by so many connections, so many in flight on each. */
export interface Load {
  /** Also the key of its figures in the results. */
  readonly name: string;
  readonly operation: 'put' | 'get';
  readonly clients: number;
  readonly pipeline: number;
  /** `VALUE_BYTES` if undefined. */
  readonly valueBytes?: number;
  /** All requests go to one follower; if undefined, to the leader. */
  readonly at?: 'follower';
  /**
   * What is sent in the place of `SET` or `GET`. Systems that do not speak Redis's protocol skip such a load.
   */
  readonly command?: RedisCommand;
  /** The name of a load of the same run that this one is compared with, at PaxosKV. */
  readonly comparedWith?: string;
}

/** What the ratios need to know of anything that is measured. */
export type ComparedLoad = Pick<Load, 'name' | 'comparedWith'>;

/** The values that every system stores. */
export const VALUE_BYTES = 256;
/** Puts and gets draw their keys from this many, unless `--keys` names another number. */
export const KEYS = 100_000;
/**
 * Loads with values of their own draw from fewer keys, so that the data of all servers together fits into
 * memory.
 */
const SIZED_BYTES_MAX = 64 * 1024 * 1024;

const CURVE_CLIENTS = [1, 3, 10, 30, 100, 300, 1_000];

function load(operation: Load['operation'], clients: number, pipeline = 1): Load {
  const name = `${operation}_c${clients}${pipeline === 1 ? '' : `_p${pipeline}`}`;
  return { name, operation, clients, pipeline };
}

function standardLoads(operation: Load['operation']): readonly Load[] {
  return [load(operation, 1), load(operation, 50), load(operation, 1_000), load(operation, 50, 16)];
}

function withValues(size: string, valueBytes: number): Load {
  return { ...load('put', 50), name: `put_c50_${size}`, valueBytes };
}

/** The plain load of 50 clients, and one for each command that is compared with it. */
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

/** What `--only` can name, besides single loads. */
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
  scripts: besidePlain('put', [RATE_LIMITER]),
  curve: CURVE_CLIENTS.map((clients) => load('put', clients)),
} as const satisfies Readonly<Record<string, readonly Load[]>>;

export const QUICK_LOADS: readonly Load[] = [load('put', 50), load('get', 50)];

/** How many keys a load draws from when so many are stored. */
export function keysOf({ valueBytes }: Load, keys: number): number {
  return valueBytes === undefined ? keys : Math.min(keys, Math.floor(SIZED_BYTES_MAX / valueBytes));
}
