import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Options, parseOptions } from './options.ts';

function parse(line: string): Options | string {
  return parseOptions(line.split(' '), { env: {}, stdout: {} });
}

test('by default, a gateway listens on the loopback address and waits 30 s for a quorum', () => {
  assert.partialDeepStrictEqual(parse('--endpoints kv,[::1]:7000'), {
    clusters: [
      {
        endpoints: [
          { host: 'kv', port: 6379 },
          { host: '::1', port: 7000 },
        ],
      },
    ],
    listen: { host: '127.0.0.1', port: 6379 },
    admin: { host: '127.0.0.1', port: 9379 },
    preference: 'nearest',
    quorumTimeoutMs: 30_000,
  });
});

test('an invalid option is refused with its name and the rule', () => {
  assert.throws(() => parse('--port 1'), /--endpoints must be given/);
  for (const [rest, message] of Object.entries({
    'kv,': /--endpoints must be HOST or HOST:PORT/,
    'kv:0': /--endpoints \(port\) must be a whole number/,
    '127.0.0.1': /--endpoints must not include the gateway's own address/,
    'kv --standby-endpoints far:0': /--standby-endpoints \(port\) must be a whole number/,
    'kv --standby-ca-file ca': /--standby-endpoints must be given with --standby-ca-file/,
    'kv --standby-endpoints far --standby-server-name far': /--standby-ca-file must be given with/,
    'kv --port 9379': /--admin-port must differ from --port/,
    'kv --name é': /--name must be 1 to 255 printable/,
    'kv --cluster-id 12': /--cluster-id must be 32 .*: it is "12"/,
    'kv --prefer follower': /--prefer must be nearest or leader/,
    'kv --quorum-timeout 0s': /--quorum-timeout must be at least 1s/,
    'kv --quorum-timeout 61m': /--quorum-timeout .* at most 60m/,
    'kv --linger-time 2h': /--linger-time .* at most 60m/,
    'kv --successor next': /--linger-time must be given with --successor/,
    'kv --linger-time 1m --successor next:0': /--successor \(port\) must be a whole number/,
    'kv --memory-limit 64MiB': /--memory-limit must be at least 128MiB/,
    'kv --tls-client-ca-file ca': /--tls-cert-file must be given with --tls-client-ca-file/,
    'kv --cluster-cert-file a --cluster-key-file b': /--cluster-ca-file must be given with/,
  }))
    assert.throws(() => parse(`--endpoints ${rest}`), message);
});

test("the standby shares the cluster's TLS files unless it has its own, but never its server name", () => {
  const cluster =
    '--cluster-ca-file ca --cluster-cert-file cert --cluster-key-file key --cluster-server-name kv';
  const identity = { certificate: 'cert', key: 'key' };
  assert.partialDeepStrictEqual(
    parse(`--endpoints kv ${cluster} --standby-endpoints far --standby-ca-file other`),
    {
      clusters: [
        { tls: { authority: 'ca', identity, serverName: 'kv' } },
        { endpoints: [{ host: 'far' }], tls: { authority: 'other', identity, serverName: undefined } },
      ],
    },
  );
});
