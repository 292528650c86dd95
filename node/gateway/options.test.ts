import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Options, parseOptions } from './options.ts';

function parse(line: string): Options | string {
  return parseOptions(line.split(' '), { env: {}, stdout: {} });
}

test('by default, a gateway listens on the loopback address and waits 30 s for a quorum', () => {
  assert.partialDeepStrictEqual(parse('--endpoints kv,[::1]:7000'), {
    endpoints: [
      { host: 'kv', port: 6379 },
      { host: '::1', port: 7000 },
    ],
    listen: { host: '127.0.0.1', port: 6379 },
    admin: { host: '127.0.0.1', port: 9379 },
    quorumTimeoutMs: 30_000,
  });
});

test('an invalid option is refused with its name and the rule', () => {
  assert.throws(() => parse('--port 1'), /--endpoints must be given/);
  for (const [rest, message] of Object.entries({
    'kv,': /--endpoints must be HOST or HOST:PORT/,
    'kv:0': /--endpoints \(port\) must be a whole number/,
    '127.0.0.1': /--endpoints must not include the gateway's own address/,
    'kv --port 9379': /--admin-port must differ from --port/,
    'kv --name é': /--name must be 1 to 255 printable/,
    'kv --cluster-id 12': /--cluster-id must be 32 .*: it is "12"/,
    'kv --quorum-timeout 0s': /--quorum-timeout must be at least 1s/,
    'kv --quorum-timeout 61m': /--quorum-timeout .* at most 60m/,
    'kv --memory-limit 64MiB': /--memory-limit must be at least 128MiB/,
    'kv --tls-client-ca-file ca': /--tls-cert-file must be given with --tls-client-ca-file/,
    'kv --cluster-cert-file a --cluster-key-file b': /--cluster-ca-file must be given with/,
  }))
    assert.throws(() => parse(`--endpoints ${rest}`), message);
});
