/** Connects the parsers of search to the database. */
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { QueryEnvironment } from '../../search/language/query-options.ts';
import { DIALECT_SETTING } from '../../limits.ts';
import { COST_OF_WORK } from '../../work/long-work.ts';

export function queryEnvironmentOf(keyspace: Keyspace): QueryEnvironment {
  return {
    isExtended: keyspace.rules.extendsSearch,
    checksNegations: keyspace.rules.checksNegations || keyspace.indexes.isOutsideLog,
    defaultDialect: Number(keyspace.setting(DIALECT_SETTING)),
    spend: (cost) => spend(keyspace, cost),
  };
}

/** Takes a cost in the units of `COST`. */
export function spend(keyspace: Keyspace, cost: number): void {
  keyspace.chargeWork(cost / COST_OF_WORK);
}
