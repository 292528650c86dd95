/**
 * Decides whether clients are offered JSON documents and search. Some programs read their existing keys
 * differently as soon as they detect these commands, so an upgrade must not enable them.
 */
import type { ClusterState } from './cluster-state.ts';
import { LIMIT_PREFIX, type ReadonlyDefinitions } from './definitions.ts';

export const JSON_AND_SEARCH_SETTING = 'json-and-search';

/** Exists if the cluster was in use before its version had documents. */
const EARLIER_USE = `${LIMIT_PREFIX}keys-before-documents`;

/** Called when the data reaches the version with documents. An empty shard must decide like the others. */
export function recordEarlierUse({ createSequence, shard, definitions }: ClusterState): void {
  if (createSequence > 0 || shard !== undefined) definitions.set('setting', EARLIER_USE, 'yes');
}

/** Whether the commands are disabled only because nobody has chosen `yes` or `no`. */
export function awaitsOptIn(definitions: ReadonlyDefinitions): boolean {
  return (
    definitions.get('setting', EARLIER_USE) !== undefined &&
    (definitions.get('setting', JSON_AND_SEARCH_SETTING) ?? 'auto') === 'auto'
  );
}

export function enablesJsonAndSearch(definitions: ReadonlyDefinitions): boolean {
  return definitions.get('setting', JSON_AND_SEARCH_SETTING) !== 'no' && !awaitsOptIn(definitions);
}
