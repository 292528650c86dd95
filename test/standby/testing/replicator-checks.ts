/** What the tests of the replicator and its commands ask of a cluster. */
import assert from 'node:assert/strict';
import type { ProblemCause } from '../../../node/lib/admin-api/replication.ts';
import { eventually } from '../../../node/src/testing/eventually.ts';
import type { Said } from '../../testing/paxosctl.ts';
import { type ReplyValue, RespConnection, valueOf } from '../../testing/resp-connection.ts';
import type { Site } from '../../testing/standby.ts';

/** Sends the commands to the first replica, and returns the last reply. */
export async function ask({ cluster }: Site, ...commands: readonly string[]): Promise<ReplyValue> {
  const connection = await RespConnection.open(cluster.address(0).redisPort);
  const replies = await connection.pipeline(commands.map((command) => command.split(' ')));
  connection.close();
  return valueOf(replies.at(-1) ?? '-the connection closed\r\n');
}

export async function staleGet(site: Site, key: string): Promise<ReplyValue> {
  return await ask(site, 'READONLY', `GET ${key}`);
}

export async function assertRefusesWrites(site: Site): Promise<void> {
  const reply = await ask(site, 'SET refused 1');
  assert.ok(reply instanceof Error && reply.message.startsWith('READONLY'), 'OnePrimary');
}

/** Waits for the problem, and asserts that `key` still has the value `kept`. */
export async function assertStops(standby: Site, cause: ProblemCause, detail: RegExp): Promise<void> {
  const { problem } = await standby.until(
    `the cause is ${cause}`,
    (status) => status.problem?.cause === cause,
  );
  assert.match(problem?.detail ?? '', detail);
  assert.equal(await staleGet(standby, 'key'), 'kept');
  await assertRefusesWrites(standby);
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
