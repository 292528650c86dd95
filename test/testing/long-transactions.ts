/** A transaction whose replies have little text, but do not fit the heap of `SMALL_REPLICAS` as objects. */
import { RawClient, request } from '../../node/src/servers/resp/testing/raw-client.ts';

const FIELDS = Array.from({ length: 100 }, (_, index) => [`f${index}`, String(10 + index)]).flat();

export async function writeHash(port: number): Promise<void> {
  const client = await RawClient.open(port);
  await client.ask(request('HSET', 'hash', ...FIELDS), ':100\r\n').finally(() => client.close());
}

/** Reads the hash `count` times in a transaction, after an optional write, and checks all replies. */
export async function readHashes(port: number, access: 'read' | 'write', count = 12_000): Promise<void> {
  const [first, reply] = access === 'write' ? ['SET written yes', '+OK'] : ['HLEN hash', ':100'];
  const client = await RawClient.open(port);
  try {
    const queued = `MULTI\r\n${first}\r\n${'HGETALL hash\r\n'.repeat(count)}`;
    await client.ask(queued, `+OK\r\n${'+QUEUED\r\n'.repeat(count + 1)}`);
    await client.ask('EXEC\r\n', `*${count + 1}\r\n${reply}\r\n${request(...FIELDS).repeat(count)}`);
  } finally {
    client.close();
  }
}
