/** All known-bad changes. A bug that the simulator missed is added here before it is fixed. */
import { ANNOUNCED_VOTE_MUTANTS } from './announced-votes.ts';
import { CLOCK_MUTANTS } from './clocks.ts';
import { COLD_DATA_MUTANTS } from './cold-data.ts';
import { CONSENSUS_MUTANTS } from './consensus.ts';
import { DATABASE_MUTANTS } from './databases.ts';
import { DISK_MUTANTS } from './disks.ts';
import { DRIVER_MUTANTS } from './driver.ts';
import { EVICTION_MUTANTS } from './eviction.ts';
import { GATEWAY_MUTANTS } from './gateways.ts';
import { LINK_MUTANTS } from './links.ts';
import { LIVENESS_MUTANTS } from './liveness.ts';
import { MEMBERSHIP_MUTANTS } from './membership.ts';
import { MESSAGE_MUTANTS } from './messages.ts';
import type { Mutant } from './mutant.ts';
import { POP_MUTANTS } from './pops.ts';
import { QUARANTINE_MUTANTS } from './quarantine.ts';
import { REQUEST_PATH_MUTANTS } from './request-path.ts';
import { SEARCH_MUTANTS } from './search.ts';
import { SNAPSHOT_MUTANTS } from './snapshots.ts';
import { SESSION_MUTANTS } from './sessions.ts';
import { SHARDED_GATEWAY_MUTANTS } from './sharded-gateways.ts';
import { SHARD_MUTANTS } from './shards.ts';
import { STANDBY_MUTANTS } from './standby.ts';
import { STORAGE_MUTANTS } from './storage.ts';
import { TRANSACTION_MUTANTS } from './transactions.ts';
import { UPLOAD_MUTANTS } from './uploads.ts';
import { VERSION_MUTANTS } from './versions.ts';
import { WATCH_MUTANTS } from './watch.ts';

/** These are also tried against the specification: see `spec/README.md`. */
export const MUTANTS_OF_CONSENSUS: readonly Mutant[] = [
  ...CONSENSUS_MUTANTS,
  ...ANNOUNCED_VOTE_MUTANTS,
  ...MEMBERSHIP_MUTANTS,
  ...QUARANTINE_MUTANTS,
];

export const MUTANTS: readonly Mutant[] = [
  ...MUTANTS_OF_CONSENSUS,
  ...LINK_MUTANTS,
  ...LIVENESS_MUTANTS,
  ...DISK_MUTANTS,
  ...DRIVER_MUTANTS,
  ...WATCH_MUTANTS,
  ...MESSAGE_MUTANTS,
  ...SNAPSHOT_MUTANTS,
  ...SESSION_MUTANTS,
  ...STORAGE_MUTANTS,
  ...UPLOAD_MUTANTS,
  ...EVICTION_MUTANTS,
  ...DATABASE_MUTANTS,
  ...SEARCH_MUTANTS,
  ...TRANSACTION_MUTANTS,
  ...VERSION_MUTANTS,
  ...GATEWAY_MUTANTS,
  ...POP_MUTANTS,
  ...COLD_DATA_MUTANTS,
  ...STANDBY_MUTANTS,
  ...SHARD_MUTANTS,
  ...SHARDED_GATEWAY_MUTANTS,
  ...CLOCK_MUTANTS,
  ...REQUEST_PATH_MUTANTS,
];
