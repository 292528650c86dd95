/**
 * How cluster version 5 (release 0.4.0) differs from version 6. Logs and archives are replayed by these
 * rules, so no value or text here may ever change.
 */
import type { StoreRules } from '../scope/store-scope.ts';
import { createScriptGlobals, serverVariables } from '../scripts/script-globals.ts';

export const REDIS_72_FIELDS = { REDIS_VERSION: '7.2.0', REDIS_VERSION_NUM: 0x07_02_00 };

export const VERSION_5: Partial<StoreRules> = {
  gatewayFairShare: 1,
  keepsUndividedRefusals: true,
  restoredTypes: ['string', 'list', 'set', 'zset', 'hash', 'stream'],

  // The replication state has fewer fields.
  recordsStandbyTimes: false,
  recordsStandbys: false,
  recordsShardOrigin: false,

  // Scripts see Redis 7.2, whose `XREAD` has no `+`.
  scriptGlobals: createScriptGlobals((fields) => serverVariables({ ...fields, ...REDIS_72_FIELDS })),
  scriptingVersion: REDIS_72_FIELDS.REDIS_VERSION,
  knowsLastEntryId: false,
};
