/** What the tests of the replicator and its commands ask of a cluster. */
import assert from 'node:assert/strict';
import type { ProblemCause } from '../../../node/lib/admin-api/replication.ts';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import type { Said } from '../../testing/paxosctl.ts';
import type { Site } from '../../testing/standby.ts';
import { assertRefusesWrites, staleValue } from './single-requests.ts';

/** Waits for the problem, and asserts that `key` still has the value `kept`. */
export async function assertStops(standby: Site, cause: ProblemCause, detail: RegExp): Promise<void> {
  const { problem } = await standby.until(
    `the cause is ${cause}`,
    (status) => status.problem?.cause === cause,
  );
  assert.match(problem?.detail ?? '', detail);
  assert.equal(await staleValue(standby.cluster, 'key'), 'kept');
  await assertRefusesWrites(standby.cluster);
}

export async function logged({ replicatorLines }: Site, pattern: RegExp): Promise<void> {
  await eventually(`the replicator logs ${pattern.source}`, () =>
    replicatorLines.some((line) => pattern.test(line)),
  );
}

export function assertFails({ code, out, error }: Said, expected: number, message: RegExp): void {
  assert.match(error, message);
  assert.equal(code, expected, out + error);
}
