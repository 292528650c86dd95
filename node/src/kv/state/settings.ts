/**
 * The parameters that CONFIG SET changes for the whole cluster. All replicas must accept the same names and
 * values.
 */
import assert from 'node:assert/strict';
import { DUMP_FORMAT_SETTING, DUMP_FORMATS } from '../dump/dump-format.ts';
import type { NamedAddition } from '../keyspace/data-rules.ts';
import { type ReadonlyDefinitions, settingsReader } from './definitions.ts';
import { NOTIFY_SETTING, parseEventClasses } from './event-classes.ts';
import {
  type DatabaseSetting,
  parseDatabaseSettingName,
  UNCONFIRMED_POPS_SETTING,
} from './database-settings.ts';
import {
  EVICTION_POLICIES,
  evictionPolicyOf,
  IDLE_TIME_SETTING,
  POLICY_DEFAULT,
  POLICY_SETTING,
  QUOTA_SETTING,
  SAMPLES_DEFAULT,
  SAMPLES_MAX,
  SAMPLES_SETTING,
} from './eviction-settings.ts';
import { parseInteger } from '../../../lib/redis/integer.ts';
import {
  CROSS_SLOT_POLICIES,
  CROSS_SLOT_SETTING,
  PIPELINE_ORDER_SETTING,
  PIPELINE_ORDERS,
} from '../../../lib/sharding/gateway-settings.ts';
import {
  DATABASES_DEFAULT,
  DATABASES_MAX,
  DATABASES_SETTING,
  DIALECT_SETTING,
  WORK_BUDGET_DEFAULT,
  WORK_BUDGET_MAX,
  WORK_BUDGET_MIN,
  WORK_BUDGET_SETTING,
} from '../limits.ts';
import { JSON_AND_SEARCH_SETTING } from './json-and-search.ts';

export interface Setting extends NamedAddition {
  readonly initial: string;
  /** Returns the value as CONFIG GET shows it, or the rule that the text violates. */
  readonly parse: (text: string) => string | { readonly rule: string };
}

/** An entry of the slow log or of `ACL LOG` takes up to 5 KiB. */
const LOG_ENTRIES_MAX = 10_000;

/** The leader acts on this setting: see `replica/members/memory-agreement.ts`. */
export const ENFORCE_MEMORY_SETTING = 'enforce-memory-budget';

/** The seconds after which idle Redis clients are closed. */
export const IDLE_TIMEOUT_SETTING = 'timeout';

/** The roles that the replicas present to Redis clients: see `servers/resp/replication-roles.ts`. */
export const TOPOLOGY_SETTING = 'replication-topology';

/** The value that removes a quota or a policy, so that the flag or the global policy applies again. */
export const UNSET = 'default';

const MEMORY_UNITS: ReadonlyMap<string, number> = new Map([
  ['', 1],
  ['b', 1],
  ['k', 1e3],
  ['kb', 2 ** 10],
  ['m', 1e6],
  ['mb', 2 ** 20],
  ['g', 1e9],
  ['gb', 2 ** 30],
]);

export const SETTINGS: ReadonlyMap<string, Setting> = settingsByName([
  ['acllog-max-len', integer(128, 0, LOG_ENTRIES_MAX)],
  ['latency-monitor-threshold', integer(0)],
  [NOTIFY_SETTING, { initial: '', parse: parseEventClasses }],
  ['slowlog-log-slower-than', integer(10_000, -1)],
  ['slowlog-max-len', integer(128, 0, LOG_ENTRIES_MAX)],
  ['stream-node-max-entries', integer(100)],
  ['tracking-table-max-keys', integer(1_000_000)],
  // These tune Redis internals. They are stored and shown for programs that set them, but have no effect.
  ['busy-reply-threshold', integer(5000)],
  ['hash-max-listpack-entries', integer(128)],
  ['hash-max-listpack-value', integer(64)],
  ['list-compress-depth', integer(0)],
  ['list-max-listpack-size', integer(-2, -(2 ** 31))],
  ['set-max-intset-entries', integer(512)],
  ['set-max-listpack-entries', integer(128)],
  ['set-max-listpack-value', integer(64)],
  ['zset-max-listpack-entries', integer(128)],
  ['zset-max-listpack-value', integer(64)],
  [WORK_BUDGET_SETTING, integer(WORK_BUDGET_DEFAULT, WORK_BUDGET_MIN, WORK_BUDGET_MAX)],
  [ENFORCE_MEMORY_SETTING, oneOf('auto', 'yes', 'no')],
  [DATABASES_SETTING, integer(DATABASES_DEFAULT, 1, DATABASES_MAX)],
  [IDLE_TIMEOUT_SETTING, integer(0, 0, 2 ** 31 - 1)],
  [DUMP_FORMAT_SETTING, oneOf(...DUMP_FORMATS)],
  [QUOTA_SETTING, removable(UNSET, parseMemory)],
  [POLICY_SETTING, removable(POLICY_DEFAULT, parsePolicy)],
  [SAMPLES_SETTING, integer(SAMPLES_DEFAULT, 1, SAMPLES_MAX)],
  [TOPOLOGY_SETTING, oneOf('auto', 'standalone', 'single-master', 'multi-master')],
  [PIPELINE_ORDER_SETTING, oneOf(...PIPELINE_ORDERS)],
  [CROSS_SLOT_SETTING, oneOf(...CROSS_SLOT_POLICIES)],
  [JSON_AND_SEARCH_SETTING, oneOf('auto', 'yes', 'no')],
  [DIALECT_SETTING, integer(1, 1, 4)],
  [IDLE_TIME_SETTING, oneOf('no', 'yes')],
  // These have no effect either. A parameter belongs here only if it tunes a mechanism that PaxosKV lacks,
  // and promises nothing about replies, durability, access or limits.
  ['active-defrag-cycle-max', integer(25, 1, 99)],
  ['active-defrag-cycle-min', integer(1, 1, 99)],
  ['active-defrag-ignore-bytes', memory(100 * 2 ** 20)],
  ['active-defrag-max-scan-fields', integer(1000, 1)],
  ['active-defrag-threshold-lower', integer(10, 0, 1000)],
  ['active-defrag-threshold-upper', integer(100, 0, 1000)],
  ['active-expire-effort', integer(1, 1, 10)],
  ['activedefrag', oneOf('no', 'yes')],
  ['activerehashing', oneOf('yes', 'no')],
  ['aof-rewrite-incremental-fsync', oneOf('yes', 'no')],
  ['aof-use-rdb-preamble', oneOf('yes', 'no')],
  ['auto-aof-rewrite-min-size', memory(64 * 2 ** 20)],
  ['auto-aof-rewrite-percentage', integer(100)],
  ['dynamic-hz', oneOf('yes', 'no')],
  ['hz', integer(10)],
  ['jemalloc-bg-thread', oneOf('yes', 'no')],
  ['lazyfree-lazy-eviction', oneOf('no', 'yes')],
  ['lazyfree-lazy-expire', oneOf('no', 'yes')],
  ['lazyfree-lazy-server-del', oneOf('no', 'yes')],
  ['lazyfree-lazy-user-del', oneOf('no', 'yes')],
  ['lazyfree-lazy-user-flush', oneOf('no', 'yes')],
  ['maxmemory-eviction-tenacity', integer(10, 0, 100)],
  ['no-appendfsync-on-rewrite', oneOf('no', 'yes')],
  ['rdb-save-incremental-fsync', oneOf('yes', 'no')],
  ['rdbcompression', oneOf('yes', 'no')],
  ['repl-backlog-ttl', integer(3600)],
  ['repl-disable-tcp-nodelay', oneOf('no', 'yes')],
  ['repl-diskless-load', oneOf('disabled', 'on-empty-db', 'swapdb')],
  ['repl-diskless-sync', oneOf('yes', 'no')],
  ['repl-diskless-sync-delay', integer(5)],
  ['repl-ping-replica-period', integer(10, 1)],
  ['repl-timeout', integer(60, 1)],
  ['replica-lazy-flush', oneOf('no', 'yes')],
  ['stop-writes-on-bgsave-error', oneOf('no', 'yes')],
]);

const DATABASE_SETTINGS: Readonly<Record<DatabaseSetting, Setting>> = {
  [QUOTA_SETTING]: named(`dbN-${QUOTA_SETTING}`, removable('0', parseMemory)),
  [POLICY_SETTING]: named(`dbN-${POLICY_SETTING}`, removable(UNSET, parsePolicy)),
  [UNCONFIRMED_POPS_SETTING]: named(
    `dbN-${UNCONFIRMED_POPS_SETTING}`,
    removable('return', oneOf('drop', 'return').parse),
  ),
};

/** Finds a setting of `SETTINGS` or of a single database. */
export function findSetting(name: string): Setting | undefined {
  const setting = SETTINGS.get(name);
  if (setting !== undefined) return setting;
  const own = parseDatabaseSettingName(name);
  return own && DATABASE_SETTINGS[own.setting];
}

/** The settings of the table, and those that single databases have. */
export function settingNamesOf(definitions: ReadonlyDefinitions): string[] {
  const stored = [...definitions.all('setting').keys()];
  return [...SETTINGS.keys(), ...stored.filter((name) => parseDatabaseSettingName(name) !== undefined)];
}

/** Setting names from older versions of Redis. */
export const SETTING_ALIASES: ReadonlyMap<string, string> = new Map([
  ['lua-time-limit', 'busy-reply-threshold'],
  ['repl-ping-slave-period', 'repl-ping-replica-period'],
  ['slave-lazy-flush', 'replica-lazy-flush'],
  ...[...SETTINGS.keys()]
    .filter((name) => /^(?:hash|list|zset)-max-listpack/.test(name))
    .map((name) => [name.replace('listpack', 'ziplist'), name] as const),
]);

/** Returns the name in `SETTINGS` for the name that a client has given. */
export function settingName(given: string): string {
  const lower = given.toLowerCase();
  return SETTING_ALIASES.get(lower) ?? lower;
}

export function settingOf(definitions: ReadonlyDefinitions, name: string): string {
  const setting = findSetting(name);
  assert(setting !== undefined, 'only settings of the table are asked for');
  return definitions.get('setting', name) ?? setting.initial;
}

/** The configured number of databases. */
export const databaseCountOf: (definitions: ReadonlyDefinitions) => number = settingsReader((texts) =>
  Number(texts.get(DATABASES_SETTING) ?? findSetting(DATABASES_SETTING)?.initial),
);

export function ordersBySlot(definitions: ReadonlyDefinitions): boolean {
  return definitions.get('setting', PIPELINE_ORDER_SETTING) === 'slot';
}

export function dividesCommands(definitions: ReadonlyDefinitions): boolean {
  return definitions.get('setting', CROSS_SLOT_SETTING) !== 'refuse';
}

/**
 * Whether gateways refuse to divide `MSET`, and confirm what a divided read has found. A database that evicts is
 * a cache, whose users expect neither.
 */
export function keepsAtomicity(definitions: ReadonlyDefinitions): boolean {
  return (
    settingOf(definitions, CROSS_SLOT_SETTING) === 'auto' && evictionPolicyOf(definitions, 0) === 'noeviction'
  );
}

type Values = Omit<Setting, keyof NamedAddition>;

function settingsByName(rows: readonly (readonly [string, Values])[]): Map<string, Setting> {
  return new Map(rows.map(([name, values]) => [name, named(name, values)]));
}

function named(name: string, values: Values): Setting {
  return { kind: 'setting', name, ...values };
}

function removable(initial: string, parse: Values['parse']): Values {
  return { initial, parse: (text) => (text.toLowerCase() === UNSET ? UNSET : parse(text)) };
}

function memory(initialBytes: number): Values {
  return { initial: String(initialBytes), parse: parseMemory };
}

function parseMemory(text: string): ReturnType<Values['parse']> {
  const [, digits, unit = ''] = /^(\d{1,20})([a-z]{0,2})$/.exec(text.toLowerCase()) ?? [];
  const unitBytes = MEMORY_UNITS.get(unit);
  if (digits === undefined || unitBytes === undefined) return { rule: 'argument must be a memory value' };
  const bytes = Number(digits) * unitBytes;
  return Number.isSafeInteger(bytes)
    ? String(bytes)
    : { rule: `argument must be between 0 and ${Number.MAX_SAFE_INTEGER} inclusive` };
}

function parsePolicy(text: string): ReturnType<Values['parse']> {
  const policy = EVICTION_POLICIES.find((name) => name === text.toLowerCase());
  return policy ?? { rule: `argument(s) must be one of the following: ${EVICTION_POLICIES.join(', ')}` };
}

function oneOf(initial: string, ...others: string[]): Values {
  const words = [initial, ...others];
  const rule = `argument must be one of ${words.join(', ')}`;
  return { initial, parse: (text) => words.find((word) => word === text.toLowerCase()) ?? { rule } };
}

function integer(initial: number, min = 0, max = Number.MAX_SAFE_INTEGER): Values {
  return {
    initial: String(initial),
    parse: (text) => {
      const value = parseInteger(text);
      if (value === undefined) return { rule: "argument couldn't be parsed into an integer" };
      return value < min || value > max
        ? { rule: `argument must be between ${min} and ${max} inclusive` }
        : String(value);
    },
  };
}
