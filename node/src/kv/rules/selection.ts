/** Selects the rules of a cluster version. Only this file and older versions import a version file. */
import assert from 'node:assert/strict';
import { VERSION, VERSION_OLDEST } from '../../paxos/cluster-version.ts';
import type { StoreRules } from '../scope/store-scope.ts';
import { ClusterState } from '../state/cluster-state.ts';
import { recordEarlierUse } from '../state/json-and-search.ts';
import { firstVersionOf } from './additions.ts';
import { CURRENT_RULES } from './current.ts';
import { VERSION_1 } from './version-1.ts';
import { VERSION_2 } from './version-2.ts';
import { VERSION_3 } from './version-3.ts';
import { VERSION_4 } from './version-4.ts';
import { VERSION_5 } from './version-5.ts';
import { VERSION_6 } from './version-6.ts';
import { VERSION_7 } from './version-7.ts';

/** How each old version differs from the next one, newest first. */
const DIFFERENCES = [VERSION_7, VERSION_6, VERSION_5, VERSION_4, VERSION_3, VERSION_2, VERSION_1];

/** The first version with JSON documents and search indexes. */
const DOCUMENTS_VERSION = 6;

const RULES_BY_VERSION = assembleRules();

/** One expression creates all the objects, so that they have one shape and V8 reads a rule directly. */
function assembleRules(): ReadonlyMap<number, StoreRules> {
  assert(DIFFERENCES.length === VERSION - VERSION_OLDEST, 'version-has-rules: each old version needs a file');
  const byVersion = new Map<number, StoreRules>();
  let rules = CURRENT_RULES;
  for (const [age, differences] of [{}, ...DIFFERENCES].entries()) {
    const version = VERSION - age;
    rules = { ...rules, ...differences, supports: (addition) => firstVersionOf(addition) <= version };
    byVersion.set(version, rules);
  }
  return byVersion;
}

export function rulesOf(version: number): StoreRules {
  const rules = RULES_BY_VERSION.get(version);
  assert(rules !== undefined, `version-has-rules: cluster version ${version} is unknown`);
  return rules;
}

/** The state as the replica sees it. Commands get it as a `ClusterState`, which has no version. */
export class VersionedState extends ClusterState {
  #agreedVersion = VERSION;
  #rules = rulesOf(VERSION);

  override get rules(): StoreRules {
    return this.#rules;
  }

  /** The cluster version at the current slot. A configuration in the log or in a snapshot sets it. */
  get agreedVersion(): number {
    return this.#agreedVersion;
  }

  set agreedVersion(version: number) {
    if (this.#agreedVersion < DOCUMENTS_VERSION && version >= DOCUMENTS_VERSION) recordEarlierUse(this);
    this.#rules = rulesOf(version);
    this.#agreedVersion = version;
  }
}
