/**
 * The quotas and eviction policies that `CONFIG SET` has chosen, for the whole store and for single
 * databases. `settings.ts` validates the values, and this file reads them.
 */
import { parseDatabaseSettingName } from './database-settings.ts';
import { type ReadonlyDefinitions, settingsReader } from './definitions.ts';

/** In the order in which Redis lists them. */
export const EVICTION_POLICIES = [
  'volatile-lru',
  'volatile-lfu',
  'volatile-random',
  'volatile-ttl',
  'volatile-lrm',
  'allkeys-lru',
  'allkeys-lfu',
  'allkeys-random',
  'allkeys-lrm',
  'noeviction',
] as const;

export type EvictionPolicy = (typeof EVICTION_POLICIES)[number];

export const QUOTA_SETTING = 'maxmemory';
export const POLICY_SETTING = 'maxmemory-policy';
export const SAMPLES_SETTING = 'maxmemory-samples';
export const IDLE_TIME_SETTING = 'track-idle-time';

export const POLICY_DEFAULT: EvictionPolicy = 'noeviction';
export const SAMPLES_DEFAULT = 5;
/** As in Redis. It bounds the work of one eviction. */
export const SAMPLES_MAX = 64;

export interface EvictionSettings {
  /** The quota of the whole store, where 0 means none. If it is undefined, `--data-quota` applies. */
  readonly quotaBytes: number | undefined;
  /** The policy of the databases that have none of their own. */
  readonly policy: EvictionPolicy;
  /** The number of keys that are compared to choose one victim. */
  readonly samples: number;
  /** The databases that have a quota of their own, which is never 0, in ascending order. */
  readonly databaseQuotas: ReadonlyMap<number, number>;
  readonly databasePolicies: ReadonlyMap<number, EvictionPolicy>;
  /** False if every database has the policy `noeviction`. */
  readonly mayEvict: boolean;
  /** Whether the last use of each key is recorded even if no policy needs it. */
  readonly tracksIdleTime: boolean;
}

/** The result is cached until a setting changes, so every write can afford this call. */
export const evictionSettingsOf: (definitions: ReadonlyDefinitions) => EvictionSettings =
  settingsReader(readSettings);

export function evictionPolicyOf(definitions: ReadonlyDefinitions, database: number): EvictionPolicy {
  const { databasePolicies, policy } = evictionSettingsOf(definitions);
  return databasePolicies.get(database) ?? policy;
}

/** Returns 0 if the database has no quota of its own. */
export function databaseQuotaBytes(definitions: ReadonlyDefinitions, database: number): number {
  return evictionSettingsOf(definitions).databaseQuotas.get(database) ?? 0;
}

function readSettings(texts: ReadonlyMap<string, string>): EvictionSettings {
  const databaseQuotas = new Map<number, number>();
  const databasePolicies = new Map<number, EvictionPolicy>();
  for (const [name, text] of texts) {
    const own = parseDatabaseSettingName(name);
    if (own?.setting === POLICY_SETTING) databasePolicies.set(own.database, policyNamed(text));
    if (own?.setting === QUOTA_SETTING && text !== '0') databaseQuotas.set(own.database, Number(text));
  }
  const quota = texts.get(QUOTA_SETTING);
  const policy = policyNamed(texts.get(POLICY_SETTING));
  return {
    quotaBytes: quota === undefined ? undefined : Number(quota),
    policy,
    samples: Number(texts.get(SAMPLES_SETTING) ?? SAMPLES_DEFAULT),
    // The order in which the settings were stored may differ between replicas.
    databaseQuotas: new Map([...databaseQuotas].toSorted(([one], [other]) => one - other)),
    databasePolicies,
    mayEvict: [policy, ...databasePolicies.values()].some((each) => each !== 'noeviction'),
    tracksIdleTime: texts.get(IDLE_TIME_SETTING) === 'yes',
  };
}

function policyNamed(text: string | undefined): EvictionPolicy {
  return EVICTION_POLICIES.find((policy) => policy === text) ?? POLICY_DEFAULT;
}
