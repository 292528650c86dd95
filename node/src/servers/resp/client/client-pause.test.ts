import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { isPausedWrite } from '../../../kv/execution/paused-writes.ts';
import { COMMANDS } from '../../../kv/commands/client-commands.ts';
import { isWrapper } from '../../../kv/wrappers/wrapped-commands.ts';
import { Failure } from '../../../replica/replica-api.ts';
import { commandEntry } from '../commands/command-table.ts';
import { Transaction } from '../commands/transaction/transaction.ts';
import { isPausedBy } from '../dispatch/paused-requests.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { eventually } from '../../../../lib/testing/eventually.ts';
import { RawClient } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';

const OK = '+OK\r\n';

async function start(t: TestContext, answers?: 'later') {
  const replica = new StoreReplica(answers);
  const server = await runServer(t, replica);
  const send = async (lines: string): Promise<RawClient> => {
    const client = await RawClient.open(server.port);
    client.send(`${lines}\n`);
    return client;
  };
  const blocked = (count: number): Promise<true> =>
    eventually(`${count} clients are blocked`, () => server.statistics.blockedClients === count);
  return { replica, server, admin: await RawClient.open(server.port), send, blocked };
}

test('a pause of writes holds all that may write, in order, and lets reads pass', async (t) => {
  const { replica, admin, send, blocked } = await start(t);
  await admin.ask('CLIENT PAUSE 9999999999 WRITE\n', OK);
  const cases = [
    ['SET a 1\nGET a', /^\+OK\r\n\$1\r\n1\r\n$/],
    ['MULTI\nINCR b\nEXEC', /QUEUED\r\n\*1\r\n:1\r\n$/],
    ['EVAL "return 7" 0', /^:7\r\n$/],
    ['PUBLISH news hello', /^:0\r\n$/],
    ['FUNCTION FLUSH', /^\+OK\r\n$/],
    ['PXKV.SESSION OPEN', /^\$16/],
  ] as const;
  const clients = await Promise.all(cases.map(([lines]) => send(lines)));
  await blocked(cases.length);
  assert.equal(replica.writes, 0);
  await admin.ask(
    'GET a\nEVAL_RO "return 1" 0\nMULTI\nGET b\nEXEC\n',
    `$-1\r\n:1\r\n${OK}+QUEUED\r\n*1\r\n$-1\r\n`,
  );
  admin.send('INFO clients\nCLIENT UNPAUSE\n');
  await admin.expectMatch(/paused_actions:write[^]*\+OK/);
  for (const [index, [, reply]] of cases.entries()) await clients[index]?.expectMatch(reply);
  await blocked(0);
});

test('a pause of all commands covers other ports, is not weakened by a second one, and can be ended', async (t) => {
  const { replica, admin, send, blocked } = await start(t);
  const second = await runServer(t, replica);
  await admin.ask('CLIENT PAUSE 600000\n', OK);
  replica.pause.begin('write', 0, (failure) => assert.equal(failure, undefined));
  const near = await send('PING');
  const far = await RawClient.open(second.port);
  far.send('GET a\n');
  await blocked(1);
  await eventually('the other port is paused', () => second.statistics.blockedClients === 1);
  await admin.ask('CLIENT UNPAUSE\n', OK);
  await near.expect('+PONG\r\n');
  await far.expect('$-1\r\n');
});

test('the changes of a transaction take effect in their order, after its writes', async (t) => {
  const { replica, admin } = await start(t, 'later');
  await admin.ask(
    'MULTI\nCLIENT PAUSE 600000\nSET a 1\nCLIENT UNPAUSE\nEXEC\n',
    `${OK}${'+QUEUED\r\n'.repeat(3)}*3\r\n${OK.repeat(3)}`,
  );
  assert.equal(replica.pause.mode, undefined);
});

test('a pause that the log does not take is an error, also in a transaction', async (t) => {
  const { replica, admin } = await start(t);
  replica.failure = new Failure('notDone', 'there is no leader');
  admin.send('CLIENT PAUSE 600000\nMULTI\nCLIENT PAUSE 600000\nEXEC\nPING\n');
  await admin.expectMatch(/^-CLUSTERDOWN .*\r\n\+OK\r\n\+QUEUED\r\n\*1\r\n-CLUSTERDOWN .*\r\n\+PONG\r\n$/);
});

test('the log refuses no command during a pause that a port lets pass', () => {
  const closed = new Transaction(new StoreReplica());
  const refused = COMMANDS.filter(
    ({ code, group }) => group !== 'internal' && !isWrapper(code) && isPausedWrite({ code, args: [] }),
  );
  assert.ok(refused.length > 100);
  for (const { name } of refused) {
    const entry = commandEntry(name) ?? assert.fail(name);
    assert.ok(isPausedBy('write', entry, [], closed), name);
  }
});

test('the write of a client that disconnects during a pause is dropped', async (t) => {
  const { admin, send, blocked } = await start(t);
  await admin.ask('CLIENT PAUSE 600000 WRITE\n', OK);
  const client = await send('SET a 1');
  await blocked(1);
  client.close();
  await blocked(0);
  await admin.ask('CLIENT UNPAUSE\n', OK);
  await admin.ask('GET a\n', '$-1\r\n');
});

test('invalid arguments pause nothing', async (t) => {
  const { admin } = await start(t);
  await admin.ask(
    'CLIENT PAUSE soon\nCLIENT PAUSE -1\nCLIENT PAUSE 600000 READ\nCLIENT PAUSE 9223372036854775807\nPING\n',
    '-ERR timeout is not an integer or out of range\r\n-ERR timeout is negative\r\n' +
      '-ERR CLIENT PAUSE mode must be WRITE or ALL\r\n-ERR timeout is out of range\r\n+PONG\r\n',
  );
});
