/** The answer to `GET /v1/content-checks`. */
import { AnswerFields } from './answer-fields.ts';

export interface ContentCheckStatus {
  readonly slot: number;
  /** Null while the check is running or waiting for an earlier one. */
  readonly digest: string | null;
  /** How much has been hashed so far. */
  readonly bytes: number;
  readonly estimatedBytes: number;
}

export interface ContentChecksStatus {
  /** A check at or below this slot that is not listed was skipped, or is too old. */
  readonly applied: number;
  /** Oldest first. */
  readonly checks: readonly ContentCheckStatus[];
}

/** @throws {MalformedAnswer} */
export function parseContentChecks(answer: unknown): ContentChecksStatus {
  const fields = new AnswerFields(answer);
  return {
    applied: fields.number('applied'),
    checks: fields.objects('checks').map((check) => ({
      slot: check.number('slot'),
      digest: check.textOrNull('digest') ?? null,
      bytes: check.number('bytes'),
      estimatedBytes: check.number('estimatedBytes'),
    })),
  };
}
