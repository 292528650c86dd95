import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { InvalidInput } from '../../../lib/errors.ts';
import { type Options, parseOptions } from './options.ts';

/** No terminal, no variables. */
const NOWHERE = { env: {}, stdout: {} };

function parse(...argv: string[]): Options {
  const options = parseOptions(argv, NOWHERE);
  assert.ok(typeof options !== 'string');
  return options;
}

function refuses(argv: string[], message: RegExp): void {
  assert.throws(
    () => parseOptions(argv, NOWHERE),
    (error) => {
      assert.ok(error instanceof InvalidInput);
      assert.match(error.message, message);
      return true;
    },
  );
}

const list = (text: string) => ['--dir', 'd', '--peers', text];

test('parseOptions() gives a replica on its own the default ports', () => {
  const options = parse('--dir', 'd');
  assert.deepEqual(options, {
    directory: 'd',
    addresses: {
      host: '127.0.0.1',
      redisPort: 6379,
      peerPort: 7379,
      httpPort: 8379,
      adminPort: 9379,
      clusterPort: 5379,
    },
    announces: false,
    loadBalancer: undefined,
    sentinel: undefined,
    ownHosts: ['127.0.0.1'],
    listenHost: '127.0.0.1',
    listenPorts: { redisPort: 6379, peerPort: 7379, httpPort: 8379, adminPort: 9379, clusterPort: 5379 },
    peers: [{ host: '127.0.0.1', peerPort: 7379 }],
    join: false,
    drainMs: 0,
    dataQuotaBytes: undefined,
    memoryLimitBytes: undefined,
    memoryShareBytes: undefined,
    volumeBytes: undefined,
    lease: false,
    standbyRetentionBytes: 2 ** 30,
    checksMarks: true,
    crashRoute: false,
    quorumLossTimeoutMs: 30_000,
    handoverDelayMs: 1_000,
    finishUpgradeAfterMs: 86_400_000,
    versionMax: undefined,
    verifyIntervalMs: 3_600_000,
    falsifiesDigests: false,
    consoleWrites: false,
    log: { format: 'json', level: 'info' },
    traces: undefined,
    tracesNotice: undefined,
    exitWithParent: false,
    access: { password: undefined, clusterSecret: undefined, tls: undefined },
  });
  assert.ok(Object.isFrozen(options) && Object.isFrozen(options.addresses) && Object.isFrozen(options.peers));
});

test('parseOptions() listens on the announced host unless told otherwise', () => {
  const named = ['--dir', 'd', '--host', 'db-0.db', '--no-authentication'];
  assert.equal(parse(...named).listenHost, 'db-0.db');
  assert.equal(parse(...named, '--listen-host', '::').listenHost, '::');
});

test('parseOptions() announces another host and other ports, as behind NAT', () => {
  const announced = [
    '--no-authentication',
    '--announce-host=db.example.com',
    '--announce-redis-port=16379',
    '--announce-peer-port=17379',
  ];
  const { addresses, announces, listenHost, listenPorts, peers } = parse(
    '--dir',
    'd',
    '--host',
    '0.0.0.0',
    ...announced,
  );
  assert.equal(announces, true);
  assert.deepEqual([listenHost, listenPorts.redisPort, listenPorts.peerPort], ['0.0.0.0', 6379, 7379]);
  assert.deepEqual(addresses, {
    host: 'db.example.com',
    redisPort: 16_379,
    peerPort: 17_379,
    httpPort: 8379,
    adminPort: 9379,
    clusterPort: 5379,
  });
  assert.deepEqual(peers, [{ host: 'db.example.com', peerPort: 17_379 }]);
  refuses(
    ['--dir', 'd', '--announce-redis-port=7379'],
    /^--peer-port must differ from --announce-redis-port/,
  );
});

test('parseOptions() refuses to announce an address that no other machine can connect to, and suggests another', () => {
  const rule = 'must be a name or address that other machines can connect to';
  for (const host of ['0.0.0.0', '::', '0']) {
    const instead = `other replicas and clients use it; to listen on all addresses, set --listen-host ${host} and --host to the name of this machine`;
    refuses(['--dir', 'd', '--host', host], new RegExp(`^--host ${rule} .${instead}.: it is "${host}"$`));
  }
  refuses(['--dir', 'd', '--announce-host=::0'], new RegExp(`^--announce-host ${rule}.*: it is "::0"$`));
  refuses(['--dir', 'd', '--announce-peer-port=0'], /^--announce-peer-port must be a whole number from 1 /);
  refuses(list('0.0.0.0,b'), new RegExp(`^--peers \\(host\\) ${rule}.*: it is "0.0.0.0"$`));
});

test('parseOptions() gives a replica that joins no peers, and refuses to be given some', () => {
  const options = parse('--dir', 'd', '--join');
  assert.equal(options.join, true);
  assert.deepEqual(options.peers, []);
  refuses(['--join', ...list('127.0.0.1,b')], /^--join must not be given together with --peers/);
  refuses(
    ['--join', '--dir', 'd', '--peers-file', 'f'],
    /^--join must not be given together with --peers-file/,
  );
});

test('parseOptions() reads a list of peers', () => {
  const options = parse('--dir', 'd', '--peers', '127.0.0.1:7379, b, [::1]:7381');
  assert.deepEqual(options.peers, [
    { host: '127.0.0.1', peerPort: 7379 },
    { host: 'b', peerPort: 7379 },
    { host: '::1', peerPort: 7381 },
  ]);
});

test('parseOptions() reads a file of hosts with comments and default ports', (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-options-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = path.join(directory, 'hosts');
  writeFileSync(file, '# the cluster\na:7001\n\nb   # the second\n127.0.0.1:7005\n');
  assert.deepEqual(parse('--dir', 'd', '--peer-port', '7005', '--peers-file', file).peers, [
    { host: 'a', peerPort: 7001 },
    { host: 'b', peerPort: 7005 },
    { host: '127.0.0.1', peerPort: 7005 },
  ]);
  const own = parse('--dir', 'd', '--peer-port', '7005', '--peers-file', file).peers;
  writeFileSync(file, `\uFEFF${readFileSync(file, 'utf8').replaceAll('\n', '\r\n')}`);
  assert.deepEqual(parse('--dir', 'd', '--peer-port', '7005', '--peers-file', file).peers, own);
  writeFileSync(file, '\uFEFFa:7001, b\r\n127.0.0.1', 'utf16le');
  assert.deepEqual(parse('--dir', 'd', '--peer-port', '7005', '--peers-file', file).peers, own);
  refuses(
    ['--dir', 'd', '--peers-file', path.join(directory, 'none')],
    /^--peers-file must be a readable file/,
  );
  refuses(['--dir', 'd', '--peers-file', file, '--peers', 'a'], /^--peers-file must not be given together/);
});

test('parseOptions() refuses a bad value by the name of its option, its rule and the value', () => {
  refuses([], /^--dir must be given: it is undefined$/);
  refuses(['--dir', 'd', '--redis-port', '0'], /^--redis-port must be a whole number .* 65535: it is "0"$/);
  refuses(['--dir', 'd', '--admin-port', '6379'], /^--admin-port must differ from --redis-port: it is 6379$/);
  refuses(['--dir', 'd', '--host', 'a b'], /^--host must be a host name .*: it is "a b"$/);
  refuses(['--dir', 'd', '--listen-host', 'x'.repeat(254)], /^--listen-host must be a host name/);
});

test('parseOptions() takes a drain time from nothing to ten minutes', () => {
  assert.equal(parse('--dir', 'd', '--quorum-loss-timeout', '0s').quorumLossTimeoutMs, 0);
  refuses(['--dir', 'd', '--quorum-loss-timeout=soon'], /^--quorum-loss-timeout must be a time/);
  assert.equal(parse('--dir', 'd', '--drain-time', '5s').drainMs, 5_000);
  assert.equal(parse('--dir', 'd', '--drain-time', '10m').drainMs, 600_000);
  for (const text of ['601s', '5', '-1s']) {
    refuses(['--dir', 'd', `--drain-time=${text}`], /^--drain-time must be a time .*, at most 10m: it is "/);
  }
});

test('parseOptions() refuses a list of peers that cannot work', () => {
  refuses(list('127.0.0.1,127.0.0.1:7379'), /^--peers must list each replica once: it is "127/);
  refuses(list('Db-1,db-1.:7379'), /^--peers must list each replica once: it is "db-1\.:7379"/);
  refuses(list('127.0.0.1,,b'), /^--peers must be a list of HOST or HOST:PORT: it is ""$/);
  refuses(list('127.0.0.1,b:x'), /^--peers \(port of b\) must be a whole number .*: it is "x"$/);
  refuses(
    list(Array.from({ length: 65 }, (_, i) => `h${i}`).join(',')),
    /^--peers must list 1 to 64 replicas/,
  );
});

test('parseOptions() takes --verbose for the level that shows every message', () => {
  assert.deepEqual(parse('--dir', 'd', '--verbose', '--log-format=text').log, {
    format: 'text',
    level: 'trace',
  });
  assert.equal(parse('--dir', 'd', '--log-level', 'warn').log.level, 'warn');
  refuses(
    ['--dir', 'd', '--verbose', '--log-level=info'],
    /^--log-level must not be given together with --verbose/,
  );
  refuses(
    ['--dir', 'd', '--log-level=loud'],
    /^--log-level must be one of error, warn, info, debug, trace: it is "loud"$/,
  );
});

test('parseOptions() answers --help with a text that names every option', () => {
  const help = parseOptions(['--help'], NOWHERE);
  assert.ok(typeof help === 'string');
  for (const name of ['--dir DIR', '--peers LIST', '--exit-with-parent', '--cluster-port PORT']) {
    assert.ok(help.includes(name), name);
  }
});

test('--load-balancer takes a host that clients can reach, by default with the cluster port', () => {
  assert.deepEqual(parse('--dir=d', '--load-balancer=kv').loadBalancer, { host: 'kv', clusterPort: 5379 });
  assert.deepEqual(parse('--dir=d', '--load-balancer=[::1]:7').loadBalancer, { host: '::1', clusterPort: 7 });
  for (const address of ['0.0.0.0', 'kv:0', '::1'])
    refuses(['--dir=d', `--load-balancer=${address}`], /--load-balancer/);
});

test('the Sentinel port is off by default, and its other options need it', () => {
  assert.equal(parse('--dir=d').sentinel, undefined);
  const on = ['--dir=d', '--sentinel-port=26379'];
  assert.equal(parse(...on).sentinel?.masterName, 'mymaster');
  assert.equal(parse(...on, '--announce-sentinel-port=7').sentinel?.announcedPort, 7);
  const balanced = [...on, '--load-balancer=kv:1'];
  assert.deepEqual(parse(...balanced).sentinel?.masterAddress, { host: 'kv', port: 6379 });
  assert.deepEqual(parse(...balanced, '--sentinel-master-address=a:2').sentinel?.masterAddress, {
    host: 'a',
    port: 2,
  });
  assert.deepEqual(parse(...on, '--sentinel-addresses=kv,[::1]:2').sentinel?.addresses, [
    { host: 'kv', port: 26_379 },
    { host: '::1', port: 2 },
  ]);
  for (const given of ['kv,', 'kv:0', '0.0.0.0'])
    refuses([...on, `--sentinel-addresses=${given}`], /--sentinel-addresses/);
  refuses(['--dir=d', '--sentinel-password-file=f'], /--sentinel-port is required/);
  refuses(['--dir=d', '--sentinel-port=6379'], /must differ from --redis-port/);
  refuses([...on, '--sentinel-master-name=a b'], /--sentinel-master-name/);
});

test('the highest cluster version comes from its option, or else from its variable', () => {
  const surroundings = {
    env: { PAXOSKV_MAX_CLUSTER_VERSION: '4', PAXOSKV_QUORUM_LOSS_TIMEOUT: '7s' },
    stdout: {},
  };
  assert.partialDeepStrictEqual(parseOptions(['--dir=d'], surroundings), {
    // Nothing holds a cluster below the version at which it serves.
    versionMax: 7,
    quorumLossTimeoutMs: 7_000,
  });
  assert.partialDeepStrictEqual(parseOptions(['--dir=d', '--max-cluster-version', '9'], surroundings), {
    versionMax: 9,
  });
  for (const value of ['0', '0.3.0', '256'])
    refuses(['--dir=d', `--max-cluster-version=${value}`], /^--max-cluster-version must be .*1 to 255/);
});

test('beyond loopback, a replica needs both credentials or an explicit exception', () => {
  const [password, secret] = ['--password-file=p', '--cluster-secret-file=s'];
  for (const host of ['localhost', '127.0.0.2', '::1']) parse('--dir=d', `--host=${host}`);
  parse('--dir=d', '--host=kv.example', '--listen-host=127.0.0.1');
  for (const where of [
    '--host=10.0.0.1',
    '--host=127.example',
    '--listen-host=::',
    '--listen-host=0.0.0.0',
  ]) {
    const base = ['--dir=d', where];
    refuses(base, /host must be a loopback address.* add --password-file and add --cluster-secret-file, or /);
    refuses([...base, password], /network, add --cluster-secret-file, or .* --no-authentication/);
    refuses([...base, secret], /network, add --password-file, or /);
    refuses([...base, password, secret, '--cluster-secret-optional'], /remove --cluster-secret-optional/);
    parse(...base, password, secret);
    for (const given of [[], [password], [secret], [password, secret]])
      parse(...base, ...given, '--no-authentication');
  }
});

const parseWith = (value: string) =>
  parseOptions(['--dir=d', '--listen-host=::'], { env: { PAXOSKV_NO_AUTHENTICATION: value }, stdout: {} });

test('the exception can be given as a variable', () => {
  assert.partialDeepStrictEqual(parseWith('true'), { listenHost: '::' });
  assert.throws(() => parseWith('false'), /--listen-host must be a loopback address/);
  assert.throws(() => parseWith('yes'), /PAXOSKV_NO_AUTHENTICATION must be true or false: it is "yes"/);
});

test('--finish-upgrade-after takes a time of at least a second', () => {
  assert.partialDeepStrictEqual(parseOptions(['--dir=d', '--finish-upgrade-after=72h'], NOWHERE), {
    finishUpgradeAfterMs: 259_200_000,
  });
  refuses(['--dir=d', '--finish-upgrade-after=0s'], /^--finish-upgrade-after must be .*at least 1000ms/);
});
