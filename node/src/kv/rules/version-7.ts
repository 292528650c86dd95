/**
 * How cluster version 7 (release 0.6.0) differs from version 8. Logs and archives are replayed by these
 * rules, so no value or text here may ever change.
 */
import { COSTS_BY_TOKEN } from '../lua/compiler/compiling-costs.ts';
import type { StoreRules } from '../scope/store-scope.ts';

export const KEY_BYTES_MAX_7 = 64 * 1024;

export const VERSION_7: Partial<StoreRules> = {
  hasMemoryAccount: false,
  scriptMemoryRemedy: 'do the work in parts',
  passesLongReplies: false,
  guardsImports: false,
  hasCursorShare: false,
  namesRuns: false,
  checksNegations: false,
  comparesNearEdges: false,
  protectsAllPops: false,
  createdKeyBytesMax: KEY_BYTES_MAX_7,
  patternBytesMax: 4096,
  scriptBytesMax: 256 * 1024,
  compiledAtOnceBytesMax: 512 * 1024,
  compilingCosts: COSTS_BY_TOKEN,
  streamBlockBytesMax: Infinity,
};
