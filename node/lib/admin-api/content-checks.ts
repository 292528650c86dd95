/** The response to `GET /v1/content-checks`. */
import {
  listOf,
  nullable,
  number,
  object,
  optional,
  type Parsed,
  parseResponse,
  text,
} from './response-fields.ts';

const CONTENT_CHECK = object({
  slot: number,
  /** The digest is null while the check is running or waiting for an earlier one. */
  digest: nullable(text),
  /** The number of bytes hashed so far. */
  bytes: number,
  estimatedBytes: number,
});
export type ContentCheckStatus = Parsed<typeof CONTENT_CHECK>;

const CONTENT_CHECKS = object({
  /** A check at or below this slot that is not listed was skipped, or is too old. */
  applied: number,
  /** The checks, oldest first. */
  checks: listOf(CONTENT_CHECK),
  /** The checks that a standby has replayed, with the slots of its primary. */
  replayed: optional(listOf(CONTENT_CHECK)),
});
export type ContentChecksStatus = Parsed<typeof CONTENT_CHECKS>;

/** @throws {MalformedResponse} */
export function parseContentChecks(response: unknown): ContentChecksStatus {
  return parseResponse(CONTENT_CHECKS, response);
}
