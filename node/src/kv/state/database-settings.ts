/** The names of the settings that a database can have for itself: `db<N>-<setting>`. */
import { DATABASES_MAX } from '../limits.ts';

export const UNCONFIRMED_POPS_SETTING = 'unconfirmed-pops';

export type DatabaseSetting = 'maxmemory' | 'maxmemory-policy' | typeof UNCONFIRMED_POPS_SETTING;

export function databaseSettingName(database: number, setting: DatabaseSetting): string {
  return `db${database}-${setting}`;
}

/** Splits a name such as `db1-maxmemory`. Returns undefined for any other name. */
export function parseDatabaseSettingName(
  name: string,
): { readonly database: number; readonly setting: DatabaseSetting } | undefined {
  const match = /^db(0|[1-9]\d{0,3})-(maxmemory|maxmemory-policy|unconfirmed-pops)$/.exec(name);
  if (match === null) return undefined;
  const database = Number(match[1]);
  return database < DATABASES_MAX ? { database, setting: match[2] as DatabaseSetting } : undefined;
}
