import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { RawClient } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';

const OK = '+OK\r\n';
const NO_AUTH = '-NOAUTH Authentication required.\r\n';
const WRONG = '-WRONGPASS invalid username-password pair or user is disabled.\r\n';
const NOT_ALONE =
  "-ERR CONFIG SET failed (possibly related to argument 'requirepass') - set it by itself and outside of MULTI, or use ACL SETUSER default\r\n";

async function start(t: TestContext) {
  const replica = new StoreReplica();
  const { port } = await runServer(t, replica);
  return { replica, admin: await RawClient.open(port), open: () => RawClient.open(port) };
}

test('CONFIG SET requirepass sets, replaces and removes the password of default', async (t) => {
  const { admin, open } = await start(t);
  await admin.ask('CONFIG SET requirepass first\nCONFIG SET REQUIREPASS second\nSET a 1\n', OK.repeat(3));
  await (await open()).ask('GET a\nAUTH first\nAUTH second\nGET a\n', `${NO_AUTH}${WRONG}${OK}$1\r\n1\r\n`);
  await admin.ask('CONFIG SET requirepass ""\n', OK);
  await (await open()).ask('CONFIG GET requirepass\n', '*2\r\n$11\r\nrequirepass\r\n$0\r\n\r\n');
});

test('a connection that precedes the password may authenticate, unless it has run a command', async (t) => {
  const { admin, open } = await start(t);
  const unused = await open();
  const used = await open();
  await used.ask('PING\n', '+PONG\r\n');
  await admin.ask('CONFIG SET requirepass sesame\n', OK);
  await used.expectClosed();
  await unused.ask('GET a\nAUTH wrong\nAUTH sesame\nGET a\n', `${NO_AUTH}${WRONG}${OK}$-1\r\n`);
});

test('the password is neither stored nor shown', async (t) => {
  const { replica, admin } = await start(t);
  await admin.ask('CONFIG SET requirepass sesame\nCONFIG GET requirepass\n', `${OK}*0\r\n`);
  assert.doesNotMatch([...replica.definitions.all('user').values()].join(), /sesame/);
});

test('requirepass is refused beside another parameter and in a transaction', async (t) => {
  const { admin, open } = await start(t);
  await admin.ask('CONFIG SET requirepass sesame timeout 5\n', NOT_ALONE);
  await admin.ask('MULTI\nCONFIG SET requirepass sesame\nEXEC\n', `${OK}+QUEUED\r\n*1\r\n${NOT_ALONE}`);
  await (await open()).ask('PING\n', '+PONG\r\n');
});

test('a user who may change settings but not users cannot set requirepass', async (t) => {
  const { admin, open } = await start(t);
  await admin.ask('ACL SETUSER ann on >sesame +config\n', OK);
  const ann = await open();
  ann.send('AUTH ann sesame\nCONFIG SET requirepass mine\n');
  await ann.expectMatch(/^\+OK\r\n-NOPERM .*acl\|setuser.*\r\n$/);
  await (await open()).ask('PING\n', '+PONG\r\n');
});

test('such a user may set an empty requirepass, but only while there is no password', async (t) => {
  const { replica, admin, open } = await start(t);
  await admin.ask('ACL SETUSER ann on >sesame +config\n', OK);
  const ann = await open();
  await ann.ask('AUTH ann sesame\nCONFIG SET requirepass ""\n', OK.repeat(2));
  // A replica that cannot reach the log may not know of a password.
  replica.failure = new ErrorReply('CLUSTERDOWN no quorum');
  await ann.ask('CONFIG SET requirepass ""\n', '-CLUSTERDOWN no quorum\r\n');
  replica.failure = undefined;
  await admin.ask('CONFIG SET requirepass secret\n', OK);
  ann.send('CONFIG SET requirepass ""\n');
  await ann.expectMatch(/^-NOPERM .*acl\|setuser.*\r\n$/);
  await (await open()).ask('GET a\n', NO_AUTH);
});
