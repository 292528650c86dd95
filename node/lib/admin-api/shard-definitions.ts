/** The definitions that all shards should share, but that each of them stores and restores by itself. */
import { listOf, object, oneOf, type Parsed, parseResponse, text } from './response-fields.ts';

export const DEFINITIONS_ROUTE = '/v1/shard/definitions';

const SHARD_DEFINITION = object({
  kind: oneOf(['user', 'library', 'setting']),
  name: text,
  /** It differs if the definition does. */
  digest: text,
});
export type ShardDefinition = Parsed<typeof SHARD_DEFINITION>;

const SHARD_DEFINITIONS = object({ definitions: listOf(SHARD_DEFINITION) });

/** @throws {MalformedResponse} */
export function parseShardDefinitions(response: unknown): readonly ShardDefinition[] {
  return parseResponse(SHARD_DEFINITIONS, response).definitions;
}
