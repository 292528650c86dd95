/** The commands of the state machine that Redis clients can call. A new file of commands is listed here. */
import type { Command } from '../declaration/command.ts';
import { BIT_OPERATION_COMMANDS } from './bitmap/bit-operations.ts';
import { BITFIELD_COMMANDS } from './bitmap/bitfields.ts';
import { BITMAP_COMMANDS } from './bitmap/bitmaps.ts';
import { FILTER_ADDITION_COMMANDS } from './bloom/additions.ts';
import { FILTER_READ_COMMANDS } from './bloom/reads.ts';
import { FILTER_TRANSFER_COMMANDS } from './bloom/transfers.ts';
import { DUMP_COMMANDS } from './generic/dump.ts';
import { EXPIRY_COMMANDS } from './generic/expiry.ts';
import { KEY_COMMANDS } from './generic/keys.ts';
import { OBJECT_COMMANDS } from './generic/object.ts';
import { SCAN_COMMANDS } from './generic/scan.ts';
import { SORT_COMMANDS } from './generic/sort.ts';
import { GEO_SEARCH_COMMANDS } from './geo/geo-search.ts';
import { GEO_COMMANDS } from './geo/geo.ts';
import { COMBINED_FIELD_COMMANDS } from './hash/combined-fields.ts';
import { FIELD_EXPIRY_COMMANDS } from './hash/field-expiries.ts';
import { HASH_COMMANDS } from './hash/hashes.ts';
import { HYPERLOGLOG_COMMANDS } from './hyperloglog/hyperloglog.ts';
import { ROLLBACK_ON_ERROR, STOP_ON_ERROR } from './internal/exec.ts';
import { REVISION } from './internal/revision.ts';
import { JSON_ARRAY_COMMANDS } from './json/arrays.ts';
import { JSON_READ_COMMANDS } from './json/reads.ts';
import { JSON_SCALAR_COMMANDS } from './json/scalars.ts';
import { JSON_STRUCTURE_COMMANDS } from './json/structure.ts';
import { JSON_WRITE_COMMANDS } from './json/writes.ts';
import { BLOCKING_LIST_COMMANDS } from './list/blocking-lists.ts';
import { LIST_COMMANDS } from './list/lists.ts';
import { LIST_POP_COMMANDS } from './list/pops.ts';
import { LIST_SEARCH_COMMANDS } from './list/searches.ts';
import { PUBLISH_COMMANDS } from './pubsub/publish.ts';
import { SCRIPT_COMMANDS } from './scripting/scripts.ts';
import { AGGREGATE_COMMANDS } from './search/aggregates.ts';
import { SEARCH_COMMANDS } from './search/indexes.ts';
import { DATABASE_COMMANDS } from './server/database.ts';
import { SET_OPERATION_COMMANDS } from './set/set-operations.ts';
import { SET_COMMANDS } from './set/sets.ts';
import { SORTED_SET_ADD_COMMANDS } from './sorted-set/additions.ts';
import { SORTED_SET_AGGREGATE_COMMANDS } from './sorted-set/aggregates.ts';
import { BLOCKING_SORTED_SET_COMMANDS } from './sorted-set/blocking-sorted-sets.ts';
import { SORTED_SET_POP_COMMANDS } from './sorted-set/pops.ts';
import { SORTED_SET_RANGE_COMMANDS } from './sorted-set/ranges.ts';
import { SORTED_SET_COMMANDS } from './sorted-set/sorted-sets.ts';
import { CLAIM_COMMANDS } from './stream/claims.ts';
import { STREAM_DELETION_COMMANDS } from './stream/deletions.ts';
import { GROUP_READ_COMMANDS } from './stream/group-reads.ts';
import { STREAM_GROUP_COMMANDS } from './stream/groups.ts';
import { IDEMPOTENCE_COMMANDS } from './stream/idempotence.ts';
import { STREAM_INFO_COMMANDS } from './stream/info.ts';
import { PENDING_ENTRY_COMMANDS } from './stream/pending.ts';
import { STREAM_READ_COMMANDS } from './stream/reads.ts';
import { RELEASE_COMMANDS } from './stream/releases.ts';
import { STREAM_COMMANDS } from './stream/streams.ts';
import { SUBSEQUENCE_COMMANDS } from './string/common-subsequence.ts';
import { CONDITIONAL_DELETE_COMMANDS } from './string/conditional-deletes.ts';
import { COUNTER_COMMANDS } from './string/counters.ts';
import { DIGEST_COMMANDS } from './string/digests.ts';
import { STRING_COMMANDS } from './string/strings.ts';
import { SUBSTRING_COMMANDS } from './string/substrings.ts';

export const COMMANDS: readonly Command[] = [
  ...STRING_COMMANDS,
  ...CONDITIONAL_DELETE_COMMANDS,
  ...DIGEST_COMMANDS,
  ...SUBSTRING_COMMANDS,
  ...COUNTER_COMMANDS,
  ...SUBSEQUENCE_COMMANDS,
  ...KEY_COMMANDS,
  ...DATABASE_COMMANDS,
  ...DUMP_COMMANDS,
  ...SCAN_COMMANDS,
  ...OBJECT_COMMANDS,
  ...EXPIRY_COMMANDS,
  ...HASH_COMMANDS,
  ...FIELD_EXPIRY_COMMANDS,
  ...COMBINED_FIELD_COMMANDS,
  ...SET_COMMANDS,
  ...SET_OPERATION_COMMANDS,
  ...BITMAP_COMMANDS,
  ...BIT_OPERATION_COMMANDS,
  ...BITFIELD_COMMANDS,
  ...HYPERLOGLOG_COMMANDS,
  ...LIST_COMMANDS,
  ...LIST_SEARCH_COMMANDS,
  ...LIST_POP_COMMANDS,
  ...BLOCKING_LIST_COMMANDS,
  ...SORT_COMMANDS,
  ...SORTED_SET_ADD_COMMANDS,
  ...SORTED_SET_COMMANDS,
  ...SORTED_SET_POP_COMMANDS,
  ...BLOCKING_SORTED_SET_COMMANDS,
  ...SORTED_SET_RANGE_COMMANDS,
  ...SORTED_SET_AGGREGATE_COMMANDS,
  ...PUBLISH_COMMANDS,
  ...SCRIPT_COMMANDS,
  ...GEO_COMMANDS,
  ...GEO_SEARCH_COMMANDS,
  ...STREAM_COMMANDS,
  ...STREAM_READ_COMMANDS,
  ...STREAM_INFO_COMMANDS,
  ...STREAM_GROUP_COMMANDS,
  ...GROUP_READ_COMMANDS,
  ...PENDING_ENTRY_COMMANDS,
  ...CLAIM_COMMANDS,
  ...STREAM_DELETION_COMMANDS,
  ...RELEASE_COMMANDS,
  ...IDEMPOTENCE_COMMANDS,
  ...FILTER_ADDITION_COMMANDS,
  ...FILTER_READ_COMMANDS,
  ...FILTER_TRANSFER_COMMANDS,
  ...JSON_WRITE_COMMANDS,
  ...JSON_READ_COMMANDS,
  ...JSON_SCALAR_COMMANDS,
  ...JSON_ARRAY_COMMANDS,
  ...JSON_STRUCTURE_COMMANDS,
  ...SEARCH_COMMANDS,
  ...AGGREGATE_COMMANDS,
  REVISION,
  STOP_ON_ERROR,
  ROLLBACK_ON_ERROR,
];

/** The names of the commands that run scripts, in lower case. */
export const SCRIPT_NAMES: ReadonlySet<string> = new Set(
  SCRIPT_COMMANDS.map(({ name }) => name.toLowerCase()),
);
