/** Parses the responses of `/v1/shard` and `/v1/shards`. */
import { parseResponse } from './response-fields.ts';
import { SHARD_REPORT, type ShardReport, SHARDS_OVERVIEW, type ShardsOverview } from './shards.ts';

/** @throws {MalformedResponse} */
export function parseShardReport(response: unknown): ShardReport {
  return parseResponse(SHARD_REPORT, response);
}

/** @throws {MalformedResponse} */
export function parseShardsOverview(response: unknown): ShardsOverview {
  return parseResponse(SHARDS_OVERVIEW, response);
}
