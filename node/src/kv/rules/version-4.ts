/**
 * How cluster version 4 (release 0.3.0) differs from version 5. Logs and archives are replayed by these
 * rules, so no value or text here may ever change.
 */
import type { StoreRules } from '../scope/store-scope.ts';

export const VERSION_4: Partial<StoreRules> = {};
