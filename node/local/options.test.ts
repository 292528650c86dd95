import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { credentialArguments } from '../src/process/options/credential-options.ts';
import { InvalidInput } from '../lib/errors.ts';
import { addressesOf, parseLocalOptions, shardAddresses } from './options.ts';

function refuses(argv: string[], message: string): void {
  assert.throws(
    () => parseLocalOptions(argv),
    (error) => {
      assert.ok(error instanceof InvalidInput);
      assert.equal(error.message, message);
      return true;
    },
  );
}

test('parseLocalOptions() starts three replicas on the ports of the manual', () => {
  const directory = path.join(tmpdir(), 'paxoskv-there-is-no-such-directory');
  assert.deepEqual(parseLocalOptions(['--dir', directory]), {
    replicas: 3,
    directory,
    portBase: 6379,
    gatewayPort: 6379,
    verbose: false,
    crashEveryMs: undefined,
    restart: true,
    crashRoute: false,
    consoleWrites: false,
    access: { password: undefined, clusterSecret: undefined, tls: undefined },
    dataQuota: undefined,
  });
  assert.deepEqual(addressesOf(6379, 2), {
    host: '127.0.0.1',
    redisPort: 6381,
    clusterPort: 5381,
    peerPort: 7381,
    httpPort: 8381,
    adminPort: 9381,
  });
});

test('only the first replica makes room for the gateway, and only if the gateway has its port', () => {
  const directory = path.join(tmpdir(), 'paxoskv-there-is-no-such-directory');
  const redisPorts = (...argv: string[]): (number | undefined)[] => {
    const options = parseLocalOptions(['--dir', directory, '--shards=2', ...argv]);
    assert.ok(typeof options === 'object');
    const replicas = [0, 1].flatMap((shard) => shardAddresses(options, shard));
    return [options.gatewayPort, ...replicas.map(({ redisPort }) => redisPort)];
  };
  assert.deepEqual(redisPorts(), [6379, 6378, 6380, 6381, 6382, 6383, 6384]);
  assert.deepEqual(redisPorts('--port-base=6479'), [6479, 6478, 6480, 6481, 6482, 6483, 6484]);
  assert.deepEqual(redisPorts('--gateway-port=6400'), [6400, 6379, 6380, 6381, 6382, 6383, 6384]);
  assert.deepEqual(redisPorts('--no-gateway'), [undefined, 6379, 6380, 6381, 6382, 6383, 6384]);
});

test('the ports of the gateway, the replicas and the Sentinels must differ', () => {
  refuses(['--gateway-port=6380'], '--gateway-port must differ from the ports of the replicas: it is 6380');
  refuses(
    ['--gateway-port=6400', '--no-gateway'],
    '--gateway-port must not be given with --no-gateway: it is 6400',
  );
  const rule = 'must be the first of 3 valid ports that the cluster does not use for anything else';
  refuses(['--sentinel-port=6376'], `--sentinel-port ${rule}: it is 6376`);
  refuses(['--sentinel-port=6399', '--gateway-port=6400'], `--sentinel-port ${rule}: it is 6399`);
});

test('parseLocalOptions() refuses bad values by option, value and rule', () => {
  refuses(['--replicas', 'many'], '--replicas must be a whole number from 1 to 7: it is "many"');
  refuses(['--replicas', '9'], '--replicas must be a whole number from 1 to 7: it is "9"');
  refuses(
    ['--replicas', '4'],
    '--replicas must be odd, since 4 replicas tolerate no more failures than 3: it is 4',
  );
  refuses(['--port-base', '80'], '--port-base must be a whole number from 2100 to 62000: it is "80"');
  refuses(
    ['--crash-every', 'often'],
    '--crash-every must be a time such as 500ms, 10s or 2m (units: ms, s, m, h), at most 24 days: it is "often"',
  );
  refuses(
    ['--no-restarts'],
    'option must be one that --help lists (did you mean --no-restart?): it is "--no-restarts"',
  );
});

test('parseLocalOptions() refuses another number of replicas than the directory holds', (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-local-'));
  t.after(() => rmSync(directory, { recursive: true }));
  for (const index of [0, 1, 2]) mkdirSync(path.join(directory, `replica-${index}`));
  assert.ok(typeof parseLocalOptions(['--dir', directory]) === 'object');
  refuses(
    ['--dir', directory, '--replicas', '5'],
    `--replicas must be 3, the number of replicas in ${directory}, or choose another --dir: it is 5`,
  );
});

test('parseLocalOptions() takes the files that say who may speak, TLS whole or not at all', () => {
  const directory = path.join(tmpdir(), 'paxoskv-there-is-no-such-directory');
  const files = [
    '--cluster-secret-file',
    's',
    '--tls-cert-file',
    'c',
    '--tls-key-file',
    'k',
    '--tls-ca-file',
    'a',
  ];
  const options = parseLocalOptions(['--dir', directory, ...files]);
  assert.ok(typeof options === 'object');
  assert.deepEqual(options.access, {
    password: undefined,
    clusterSecret: 's',
    tls: { certificate: 'c', key: 'k', authority: 'a', clientAuthority: undefined },
  });
  assert.deepEqual(
    credentialArguments(options.access),
    ['cluster-secret-file=s', 'tls-cert-file=c', 'tls-key-file=k', 'tls-ca-file=a'].map(
      (text) => `--${text}`,
    ),
  );
  refuses(
    ['--dir', directory, '--tls-client-ca-file', 'c'],
    '--tls-cert-file is required with the other --tls options: it is undefined',
  );
});

test('--tls-allow-plaintext is passed on to the replicas, and needs the TLS files', () => {
  const directory = ['--dir', path.join(tmpdir(), 'paxoskv-there-is-no-such-directory')];
  const tls = ['--tls-cert-file=c', '--tls-key-file=k', '--tls-ca-file=a', '--tls-allow-plaintext'];
  const options = parseLocalOptions([...directory, ...tls]);
  assert.ok(typeof options === 'object');
  assert.deepEqual(credentialArguments(options.access), tls);
  assert.throws(
    () => parseLocalOptions([...directory, '--tls-allow-plaintext']),
    /--tls-cert-file must be given with --tls-allow-plaintext, .* leave out --tls-allow-plaintext/,
  );
});

test('parseLocalOptions() answers --help', () => {
  const help = parseLocalOptions(['--help']);
  assert.ok(typeof help === 'string' && help.includes('--crash-every TIME'));
});

test('--standby-of must name the admin ports of another cluster', () => {
  assert.throws(
    () => parseLocalOptions(['--standby-of=localhost:9380']),
    /give the standby its own --port-base/,
  );
  assert.throws(() => parseLocalOptions(['--standby-of=east:0']), /--standby-of \(port of east\) must be/);
});
