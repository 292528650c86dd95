/** Sends requests to a port, or to the first replica of a cluster. */
import assert from 'node:assert/strict';
import type { RealCluster } from '../../testing/real-cluster.ts';
import { type RawReply, type ReplyValue, RespConnection, valueOf } from '../../testing/resp-connection.ts';

async function repliesOf(
  target: RealCluster | number,
  requests: readonly (readonly string[])[],
): Promise<RawReply[]> {
  const port = typeof target === 'number' ? target : target.address(0).redisPort;
  const connection = await RespConnection.open(port);
  return await connection.pipeline(requests).finally(() => connection.close());
}

/** Sends the requests on a new connection, and returns the last reply. An error becomes its text. */
export async function replyOf(
  target: RealCluster | number,
  ...requests: readonly (readonly string[])[]
): Promise<Exclude<ReplyValue, Error>> {
  const replies = await repliesOf(target, requests);
  const value = valueOf(replies.at(-1) ?? '-the connection closed\r\n');
  return value instanceof Error ? value.message : value;
}

export async function staleValue(target: RealCluster | number, key: string): Promise<ReplyValue> {
  return await replyOf(target, ['READONLY'], ['GET', key]);
}

export async function assertRefusesWrites(target: RealCluster | number): Promise<void> {
  const reply = await replyOf(target, ['SET', 'refused', 'no']);
  assert.ok(typeof reply === 'string' && reply.startsWith('READONLY '), 'OnePrimary');
}

export async function storeMebibytes(target: RealCluster | number, length: number): Promise<void> {
  const requests = Array.from({ length }, (_, index) => ['SET', `large:${index}`, 'x'.repeat(2 ** 20)]);
  for (const reply of await repliesOf(target, requests)) assert.equal(reply, '+OK\r\n');
}
