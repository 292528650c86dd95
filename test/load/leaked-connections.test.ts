/** Clients that never close their connections, against a replica with a low limit of open files. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { addressesOf } from '../../node/local/options.ts';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import type { Addresses } from '../../node/src/paxos/configuration.ts';
import { eventually, inTime } from '../../node/lib/testing/eventually.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const FILES_MAX = 512;
const HOST = '127.0.0.1';

function commandOf(directory: string, addresses: Addresses, filesMax: number): string[] {
  const ports = {
    peer: addresses.peerPort,
    redis: addresses.redisPort,
    cluster: addresses.clusterPort,
    http: addresses.httpPort,
    admin: addresses.adminPort,
  };
  const options = Object.entries(ports).map(([name, port]) => `--${name}-port=${port}`);
  const replica = [process.execPath, REPLICA_PROGRAM, `--dir=${directory}`, ...options, '--exit-with-parent'];
  return ['-c', `ulimit -n ${filesMax} && exec "$@"`, 'sh', ...replica];
}

function temporaryDirectory(t: TestContext): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-leaks-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Opens connections and leaves them open until one is refused. Returns the refusal. */
async function leak(port: number, open: Socket[]): Promise<string> {
  for (;;) {
    assert.ok(open.length < FILES_MAX, 'nobody is refused');
    const socket = connect(port, HOST);
    socket.on('error', () => undefined);
    socket.write('PING\r\n');
    const [chunk] = (await inTime('an answer', once(socket, 'data'))) as Buffer[];
    const answer = String(chunk);
    if (answer !== '+PONG\r\n') return answer;
    open.push(socket);
  }
}

test('leaked connections are refused as by Redis; the log, the admin port and older clients go on', async (t) => {
  const addresses = addressesOf(await freePortBase(1), 0);
  const directory = temporaryDirectory(t);
  const child = spawn('/bin/sh', commandOf(directory, addresses, FILES_MAX), {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const lines = text(child.stdout);
  const open: Socket[] = [];
  t.after(() => {
    for (const socket of open) socket.destroy();
    child.kill('SIGKILL');
  });
  const older = await eventually('the replica serves', async () => {
    try {
      const connection = await RespConnection.open(addresses.redisPort);
      if ((await connection.ask('SET', 'a', '1')) === '+OK\r\n') return connection;
      connection.close();
    } catch {
      // The replica is not listening yet.
    }
    return undefined;
  });
  const info = (await older.ask('INFO', 'clients')) ?? '';
  const clientsMax = Number(/maxclients:(\d+)/.exec(info)?.[1]);
  assert.equal(
    await older.ask('CONFIG', 'GET', 'maxclients'),
    `*2\r\n$10\r\nmaxclients\r\n$3\r\n${clientsMax}\r\n`,
  );

  assert.equal(await leak(addresses.redisPort, open), '-ERR max number of clients reached\r\n');
  assert.equal(open.length + 1, clientsMax);
  assert.equal(await leak(addresses.clusterPort, open), '-ERR max number of clients reached\r\n');
  const refused = await fetch(`http://${HOST}:${addresses.httpPort}/v1/kv/a`);
  assert.equal(refused.status, 503);
  // Write more than a segment, so that the log must open new files.
  const value = 'v'.repeat(1024 * 1024);
  for (let count = 0; count < 40; count += 1) assert.equal(await older.ask('SET', 'b', value), '+OK\r\n');
  assert.equal((await fetch(`http://${HOST}:${addresses.adminPort}/readyz`)).status, 200);

  for (const socket of open.splice(0)) socket.destroy();
  await eventually('there is room again', async () => {
    const connection = await RespConnection.open(addresses.redisPort);
    const answer = await connection.ask('GET', 'a');
    connection.close();
    return answer === '$1\r\n1\r\n' ? true : undefined;
  });
  older.close();
  child.kill('SIGTERM');
  const log = await inTime('it ends', lines);
  assert.match(log, new RegExp(`at most ${clientsMax} client connections`));
  const told = log.split('\n').filter((line) => line.includes('accept-failed'));
  assert.equal(told.length, 1, log);
  assert.match(told[0] ?? '', /refusing connections from Redis clients: .*ulimit -n/);
});

test('a replica that could take no clients does not start, and says how many open files it needs', (t) => {
  const directory = temporaryDirectory(t);
  const { status, stdout, stderr } = spawnSync('/bin/sh', commandOf(directory, addressesOf(7_000, 0), 100), {
    encoding: 'utf8',
  });
  assert.equal(status, 2);
  assert.match(stdout + stderr, /the limit of open files .* must be at least \d+ .*: it is 100/);
});
