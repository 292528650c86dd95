import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { OTHER_SECRET, secretsOf } from '../auth/testing/secret-files.ts';
import { ShardClient } from './shard-client.ts';

const REJECTED_SECRET = `not-${OTHER_SECRET}`;

test('a shard is reached with either cluster secret, and a refusal is explained', async (t) => {
  const server = createServer(({ headers, url }, response) => {
    if (headers.authorization !== `Bearer ${OTHER_SECRET}`) response.writeHead(401).end();
    else if (url === '/v1/shard') response.end('report');
    else response.writeHead(404).end('no such route\n');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const send = async (path: string, secrets?: string[]): Promise<string> => {
    const client = new ShardClient({ secrets: secrets && secretsOf(t, secrets).file, tls: undefined });
    t.after(() => client.close());
    return (await client.send(address, { path })).body.toString();
  };

  assert.equal(await send('/v1/shard', [REJECTED_SECRET, OTHER_SECRET]), 'report');
  await assert.rejects(send('/other', [OTHER_SECRET]), { message: 'HTTP status 404: no such route' });
  await assert.rejects(send('/v1/shard', [REJECTED_SECRET]), /the credentials were rejected/);
  await assert.rejects(send('/v1/shard'), /the credentials were rejected/);
});
