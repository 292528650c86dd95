/** Two clusters of `npm start` as a primary and its standby. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { Authority, withoutOpenssl } from '../../node/lib/tls/testing/certificates.ts';
import { Start } from '../local/testing/start.ts';
import { paxosctl, succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { DistantLink } from '../testing/standby-link.ts';
import { assertRefusesWrites, replyOf, staleValue, storeMebibytes } from './testing/single-requests.ts';

const PRIMARY = /^This cluster is the primary/;
const STANDBY = /^This cluster is a standby of cluster [0-9a-f]{32}/;

/** The directory and the ports of one local cluster. */
class Place {
  readonly directory = scratchDirectory();
  /** The port of its gateway. */
  readonly port: number;
  readonly admin: string;
  readonly #t: TestContext;
  readonly #options: readonly string[];

  constructor(t: TestContext, port: number, ...options: readonly string[]) {
    this.port = port;
    this.admin = `127.0.0.1:${port + 3_000}`;
    this.#t = t;
    this.#options = ['--dir', this.directory, '--port-base', String(port), ...options];
  }

  launch(...options: readonly string[]): Start {
    return new Start(this.#t, [...this.#options, ...options]);
  }

  async start(...options: readonly string[]): Promise<Start> {
    const started = this.launch(...options);
    await started.line(/^The cluster is ready/);
    return started;
  }

  async refuses(options: readonly string[], code: number, message: RegExp): Promise<void> {
    const started = this.launch(...options);
    assert.equal(await started.exitCode(), code);
    assert.match(started.lines.join('\n'), message);
    assert.deepEqual(started.pids, []);
  }

  async switchOverTo(standby: Place, ...options: readonly string[]): Promise<void> {
    succeeded(await paxosctl(['switchover', '--endpoints', this.admin, '--to', standby.admin, ...options]));
  }

  async shows(count: number): Promise<void> {
    const firstReplica = this.port - 1;
    await poll(
      `the standby has ${count}`,
      async () => (await staleValue(firstReplica, 'count')) === String(count),
    );
    await assertRefusesWrites(firstReplica);
  }
}

async function singleReplica(t: TestContext, ...options: readonly string[]): Promise<Place> {
  return new Place(t, await freePortBase(1), '--replicas=1', ...options);
}

test('two local clusters switch over and back, and both gateways keep their connections', async (t) => {
  const [east, west] = [new Place(t, await freePortBase(3)), new Place(t, await freePortBase(3))];
  const first = await east.start();
  assert.equal(await replyOf(east.port, ['INCR', 'count']), 1);
  const second = await west.start('--standby-of', east.admin);
  await second.line(/^Seeding: \d+%/);
  await second.line(STANDBY);
  await second.line(new RegExp(`paxosctl switchover --endpoints ${east.admin} --to ${west.admin}$`));
  assert.ok(existsSync(path.join(west.directory, 'replica-2')));
  const clients = await Promise.all([east, west].map(({ port }) => RespConnection.open(port)));
  let count = 1;
  const write = async (): Promise<void> => {
    for (const client of clients) {
      count += 1;
      assert.equal(await client.ask('INCR', 'count'), `:${count}\r\n`);
    }
  };
  await write();
  await west.shows(count);

  await east.switchOverTo(west);
  await write();
  await Promise.all([first.line(STANDBY), second.line(PRIMARY), east.shows(count)]);

  const [, replicator] = await first.line(/^replicator started, pid (\d+)$/);
  process.kill(Number(replicator), 'SIGKILL');
  await write();
  await east.shows(count);

  await west.switchOverTo(east);
  await write();
  await west.shows(count);
  for (const client of clients) client.close();
  for (const started of [second, first]) {
    assert.equal(await started.interrupt(), 0);
    for (const pid of started.pids) assert.throws(() => process.kill(pid, 0), /ESRCH/);
  }
});

test('a restart keeps the role, with or without --standby-of', async (t) => {
  const [east, west] = [await singleReplica(t), await singleReplica(t)];
  let first = await east.start();
  let second = await west.start('--standby-of', east.admin);
  await east.switchOverTo(west);
  await first.line(STANDBY);
  for (const isNamed of [true, false]) {
    await Promise.all([first.interrupt(), second.interrupt()]);
    // The standby starts while its primary is down.
    first = await east.start(...(isNamed ? ['--standby-of', west.admin] : []));
    second = await west.start(...(isNamed ? ['--standby-of', east.admin] : []));
    await Promise.all([first.line(STANDBY), second.line(PRIMARY)]);
    await east.shows(Number(await replyOf(west.port, ['INCR', 'count'])));
  }

  await second.interrupt();
  succeeded(await paxosctl(['promote', '--endpoints', east.admin, '--primary-is-stopped']));
  await first.line(/promoted by force/);
  await west.refuses(['--standby-of', east.admin], 2, /was promoted by force, so .* cannot follow it/);
  await west.launch().line(/^This cluster is fenced/);
});

test('an interrupted seed is repeated, and a directory with other data is refused', async (t) => {
  const [east, west, other] = [await singleReplica(t), await singleReplica(t), await singleReplica(t)];
  await west.refuses(['--standby-of', east.admin], 3, /was not seeded: .*ECONNREFUSED\n.*--standby-of/);
  await east.start();
  await storeMebibytes(east.port, 8);
  const link = await DistantLink.open([east.port + 3_000]);
  t.after(() => link.close());
  let received = 0;
  link.onResponse = (bytes) => {
    received += bytes;
    if (received > 2 ** 21) link.cut('silent');
  };
  const interrupted = west.launch('--standby-of', link.endpoints);
  await interrupted.line(/^Seeding: /);
  await eventually('the copy hangs', () => received > 2 ** 21);
  process.kill(interrupted.pid, 'SIGKILL');
  await interrupted.exitCode();
  link.cut('reset');
  await west.refuses([], 2, /holds an interrupted copy/);
  const standby = await west.start('--standby-of', east.admin);
  await west.shows(Number(await replyOf(east.port, ['INCR', 'count'])));
  await standby.interrupt();

  const unrelated = await other.start();
  await west.refuses(['--standby-of', other.admin], 2, /holds other data than the cluster at/);
  await unrelated.interrupt();
  await other.refuses(['--standby-of', east.admin], 2, /holds a cluster that was not started as a standby/);
});

function credentials(t: TestContext, name: string) {
  const { certificate, key, authority } = new Authority(t, name).replicaFiles();
  const [full = '', readOnly = ''] = ['full', 'read-only'].map((kind) => {
    const file = path.join(path.dirname(authority), kind);
    writeFileSync(file, `${name}-${kind}`.repeat(5));
    return file;
  });
  const admin = [`--cluster-secret-file=${full}`, `--tls-ca-file=${authority}`];
  return {
    admin,
    own: [
      ...admin,
      `--standby-secret-file=${readOnly}`,
      `--tls-cert-file=${certificate}`,
      `--tls-key-file=${key}`,
    ],
    primary: [`--primary-ca-file=${authority}`, `--primary-secret-file=${readOnly}`],
    to: [`--to-ca-file=${authority}`, `--to-secret-file=${full}`],
    ca: readFileSync(authority),
  };
}

test('clusters with different CAs and secrets switch over and back', { skip: withoutOpenssl }, async (t) => {
  const [a, b] = [credentials(t, 'east'), credentials(t, 'west')];
  const [east, west] = [await singleReplica(t, ...a.own), await singleReplica(t, ...b.own)];
  await east.start(...b.primary);
  await west.refuses(['--standby-of', east.admin, ...a.primary.slice(0, 1)], 4, /--primary-secret-file/);
  await west.start('--standby-of', east.admin, ...a.primary);
  const client = await RespConnection.openSecurely(east.port, { ca: a.ca });
  t.after(() => client.close());
  assert.equal(await client.ask('INCR', 'count'), ':1\r\n');
  await east.switchOverTo(west, ...a.admin, ...b.to);
  assert.equal(await client.ask('INCR', 'count'), ':2\r\n');
  await west.switchOverTo(east, ...b.admin, ...a.to);
  assert.equal(await client.ask('INCR', 'count'), ':3\r\n');
});
