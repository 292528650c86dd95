/** The response to `GET /v1/content-checks`. */
import { ResponseFields } from './response-fields.ts';

export interface ContentCheckStatus {
  readonly slot: number;
  /** The digest is null while the check is running or waiting for an earlier one. */
  readonly digest: string | null;
  /** The number of bytes hashed so far. */
  readonly bytes: number;
  readonly estimatedBytes: number;
}

export interface ContentChecksStatus {
  /** A check at or below this slot that is not listed was skipped, or is too old. */
  readonly applied: number;
  /** The checks, oldest first. */
  readonly checks: readonly ContentCheckStatus[];
  /** The checks that a standby has replayed, with the slots of its primary. */
  readonly replayed?: readonly ContentCheckStatus[];
}

/** @throws {MalformedResponse} */
export function parseContentChecks(response: unknown): ContentChecksStatus {
  const fields = new ResponseFields(response);
  return {
    applied: fields.number('applied'),
    checks: fields.objects('checks').map(parseCheck),
    ...(fields.has('replayed') ? { replayed: fields.objects('replayed').map(parseCheck) } : {}),
  };
}

function parseCheck(check: ResponseFields): ContentCheckStatus {
  return {
    slot: check.number('slot'),
    digest: check.textOrNull('digest') ?? null,
    bytes: check.number('bytes'),
    estimatedBytes: check.number('estimatedBytes'),
  };
}
