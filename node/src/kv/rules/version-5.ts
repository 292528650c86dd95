/**
 * How cluster version 5 (release 0.4.0) differs from version 6. Logs and archives are replayed by these
 * rules, so no value or text here may ever change.
 */
import type { StoreRules } from '../scope/store-scope.ts';

export const VERSION_5: Partial<StoreRules> = {
  gatewayFairShare: 1,
};
