import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { eventually } from '../../../../lib/testing/eventually.ts';
import { Client } from '../client/client.ts';
import { RawClient, request } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';
import { SlowLog } from './slow-log.ts';
import { Traffic } from './traffic.ts';

async function connected(context: TestContext) {
  const server = await runServer(context, new StoreReplica());
  const client = await RawClient.open(server.port);
  const ask = async (...requests: readonly string[]): Promise<string> => {
    client.send(`${requests.join('\r\n')}\r\necho end\r\n`);
    return await client.expectMatch(/\$3\r\nend\r\n$/);
  };
  return { server, client, ask, monitor: await RawClient.open(server.port) };
}

const WITH_PASSWORDS = [
  'auth secret',
  'auth somebody secret',
  'hello 2 auth somebody secret',
  'hello secret',
  // With a second parameter it is refused. Otherwise it would disconnect the monitor, which has no password.
  'config set requirepass secret timeout 0',
  'acl setuser somebody >secret',
  'aut secret',
];

test('INFO counts executed, failed and refused commands, those of a transaction once', async (context) => {
  const { ask } = await connected(context);
  await ask('get a', 'get', 'multi', 'set a x', 'incr a', 'exec', 'get a', 'lpop a', 'client id');
  const info = await ask('info all');
  assert.match(info, /cmdstat_get:calls=2,.*rejected_calls=1,failed_calls=0/);
  assert.match(info, /cmdstat_incr:calls=1,.*rejected_calls=0,failed_calls=1/);
  assert.match(info, /cmdstat_client\|id:calls=1,/);
  assert.match(info, /errorstat_ERR:count=2\r\nerrorstat_WRONGTYPE:count=1/);
  assert.match(info, /keyspace_hits:1\r\nkeyspace_misses:1/);
  assert.match(await ask('latency histogram get'), /calls\r\n:2\r\n.*histogram_usec.*:2\r\n/s);
  assert.doesNotMatch(await ask('config resetstat', 'info all'), /cmdstat_get|errorstat_/);
});

test('INFO counts the errors of scripts by their own codes', async (context) => {
  const { client, ask } = await connected(context);
  await client.ask(
    request('EVAL', "return redis.error_reply('NO-JOB:#1 is gone')", '0'),
    '-NO-JOB:#1 is gone\r\n',
  );
  assert.match(await ask('info errorstats'), /errorstat_NO-JOB__1:count=1\r\n/);
});

test('neither SLOWLOG nor MONITOR shows a password', async (context) => {
  const { ask, monitor } = await connected(context);
  await monitor.ask('monitor\r\n', '+OK\r\n');
  await ask('config set slowlog-log-slower-than 0', ...WITH_PASSWORDS);
  for (const shown of [await ask('slowlog get -1'), await monitor.expectMatch(/"end"/)]) {
    assert.match(shown, /\(redacted\)/);
    assert.doesNotMatch(shown, /secret/);
  }
});

test('MONITOR shows each command in one line until RESET', async (context) => {
  const { client, ask, monitor } = await connected(context);
  await monitor.ask('monitor\r\n', '+OK\r\n');
  await client.ask(request('SET', 'a', '"\r\n\u00FF'), '+OK\r\n');
  const address = `127.0.0.1:${client.socket.localPort}`;
  await monitor.expect(`+1800000000.123000 [0 ${address}] "SET" "a" "\\"\\r\\n\\xff"\r\n`);
  await monitor.ask('reset\r\n', '+RESET\r\n');
  await ask('get a');
  await monitor.ask('ping\r\n', '+PONG\r\n');
});

test('MONITOR shows the commands of a script as it spells them, even those that fail', async (context) => {
  const { client, monitor } = await connected(context);
  await monitor.ask('monitor\r\n', '+OK\r\n');
  const script = "redis.call('SET', 'a', '1') redis.pcall('IncrBy', 'a', 'x') redis.pcall('lpop', 'a')";
  await client.ask(request('EVAL', script, '0'), '$-1\r\n');
  const shown = await monitor.expectMatch(/lua\] "lpop" "a"/i);
  assert.match(shown, /lua\] "SET" "a" "1"\r\n.*lua\] "IncrBy" "a" "x"\r\n/);
});

test('a monitor that does not read is disconnected, and others are served', async (context) => {
  const { server, client, monitor } = await connected(context);
  await monitor.ask('monitor\r\n', '+OK\r\n');
  monitor.socket.pause();
  const long = request('set', 'a', 'x'.repeat(60_000));
  for (let sent = 0; sent < 2000 && server.clients.size > 1; sent += 1) await client.ask(long, '+OK\r\n');
  await eventually('the monitor is gone', () => (server.diagnostics.monitors.size === 0 ? true : undefined));
  monitor.close();
});

test('LATENCY keeps the worst spike of a second, from the threshold on', async (context) => {
  const { server, client, ask } = await connected(context);
  await ask('config set latency-monitor-threshold 60000');
  for (const durationMs of [70_000, 90_000, 80_000])
    server.diagnostics.observe({ kind: 'readRoundDone', durationMs, reads: 1 });
  server.diagnostics.observe({ kind: 'applied', durationMs: 59_999, slot: 1, commands: 1 });
  await client.ask('latency history read-quorum\r\n', '*1\r\n*2\r\n:1800000000\r\n:90000\r\n');
  assert.match(await ask('latency doctor', 'latency graph read-quorum'), /the worst 90000 ms.*# 90000 ms/s);
  await client.ask('latency reset\r\nlatency latest\r\n', ':1\r\n*0\r\n');
});

test('when every command is slow, the slow log still takes one that is much slower', () => {
  const log = new SlowLog();
  for (let count = 0; count < 256; count += 1) log.add(1, 20_000, ['get'], new Client(1, '', '', 0));
  assert.deepEqual([log.wants(1, 21_000), log.wants(1, 90_000), log.wants(2, 20_000)], [false, true, true]);
});

test('INFO counts the bytes of requests and replies', async (context) => {
  const { client } = await connected(context);
  await client.ask('ping\r\n', '+PONG\r\n');
  client.send('info stats\r\n');
  await client.expectMatch(/total_net_input_bytes:18\r\ntotal_net_output_bytes:7\r\n/);
});

test('the rate of traffic is the mean since an earlier look, at least a second ago', () => {
  let nowMs = 0;
  const traffic = new Traffic(() => nowMs);
  const rates = [2_000, 2_100, 3_000].map((atMs) => {
    nowMs = atMs;
    traffic.bytes += 4_096;
    return traffic.kibibytesPerSecond();
  });
  assert.deepEqual(rates, [2, 2, 8]);
});

test('every command of a pipeline is counted and can enter the slow log, also after a reset', async (context) => {
  const { ask } = await connected(context);
  await ask('config set slowlog-log-slower-than 0', 'config resetstat', 'config resetstat');
  await ask('get first', 'get second', 'get third');
  assert.match(await ask('slowlog get'), /third.*second.*first/s);
  const info = await ask('info commandstats');
  assert.match(info, /cmdstat_get:calls=3,/);
  assert.match(info, /cmdstat_config\|resetstat:calls=1,/);
});
