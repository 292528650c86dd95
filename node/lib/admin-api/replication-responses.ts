/** Parses the responses of `/v1/replication`. */
import { REPLICATION_STATUS, type ReplicationStatus, STEP_OUTCOME, type StepOutcome } from './replication.ts';
import { parseResponse } from './response-fields.ts';

/** @throws {MalformedResponse} */
export function parseReplicationStatus(response: unknown): ReplicationStatus {
  return parseResponse(REPLICATION_STATUS, response);
}

/** @throws {MalformedResponse} */
export function parseStepOutcome(response: unknown): StepOutcome {
  return parseResponse(STEP_OUTCOME, response);
}
