/** Directories and single requests for the tests of seeding and of the offline tools. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { RealCluster } from '../../testing/real-cluster.ts';
import { type ReplyValue, RespConnection, valueOf } from '../../testing/resp-connection.ts';

const PARENT = mkdtempSync(path.join(tmpdir(), 'paxoskv-standby-'));
process.once('exit', () => rmSync(PARENT, { recursive: true, force: true, maxRetries: 5 }));

/** The directory is removed only when the processes of all tests have been stopped. */
export function scratchDirectory(): string {
  return mkdtempSync(path.join(PARENT, 'scratch-'));
}

/** Sends the requests on a new connection, and returns the last reply. An error becomes its text. */
export async function replyOf(
  target: RealCluster | number,
  ...requests: readonly (readonly string[])[]
): Promise<Exclude<ReplyValue, Error>> {
  const port = typeof target === 'number' ? target : target.address(0).redisPort;
  const connection = await RespConnection.open(port);
  const replies = await connection.pipeline(requests).finally(() => connection.close());
  const value = valueOf(replies.at(-1) ?? '-the connection closed\r\n');
  return value instanceof Error ? value.message : value;
}

export async function staleValue(target: RealCluster | number, key: string): Promise<ReplyValue> {
  return await replyOf(target, ['READONLY'], ['GET', key]);
}

export async function refusesWrites(target: RealCluster | number): Promise<boolean> {
  const reply = await replyOf(target, ['SET', 'refused', 'no']);
  return typeof reply === 'string' && reply.startsWith('READONLY ');
}

export async function storeMebibytes(target: RealCluster | number, length: number): Promise<void> {
  await replyOf(
    target,
    ...Array.from({ length }, (_, index) => ['SET', `large:${index}`, 'x'.repeat(2 ** 20)]),
  );
}
