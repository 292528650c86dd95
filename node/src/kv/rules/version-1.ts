/**
 * How cluster version 1 (release 0.1.0) differs from version 2. Logs and archives are replayed by these
 * rules, so no value or text here may ever change.
 */
import type { StoreRules } from '../scope/store-scope.ts';
import { outerTextBytes } from './version-2.ts';
import { executeUntilLimit } from './version-3.ts';

const UNLIMITED_MATCHING = { keyStepsMax: Infinity, sliceStepsMax: Infinity, walkStepsMax: Infinity };

export const VERSION_1: Partial<StoreRules> = {
  // Neither the keys nor the work of a command or a transaction are limited.
  commandKeysMax: Infinity,
  keysMatching: UNLIMITED_MATCHING,
  scanMatching: UNLIMITED_MATCHING,
  refuseExec: () => undefined,
  transactionWorkMax: () => Infinity,
  // The space is not checked before each command of a transaction.
  runTransaction: executeUntilLimit(outerTextBytes, () => undefined),

  // Keys are processed in the order of the request.
  unsortedKeysMax: Infinity,
};
