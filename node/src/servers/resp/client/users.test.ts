import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { passwordHash } from '../../../auth/passwords.ts';
import { secretsOf } from '../../../auth/testing/secret-files.ts';
import { categoriesOf, hasSubcommands, isCommandName, keySpecsOf } from '../../../kv/acl/catalog.ts';
import { encodeAsUser } from '../../../kv/wrappers/as-user-command.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { Failure } from '../../../replica/replica-api.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import type { RespServerOptions } from '../../redis-port/server.ts';
import { RawClient } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';
import { COMMANDS } from '../../../kv/commands/client-commands.ts';

const OK = '+OK\r\n';
const NO_KEY = '-NOPERM No permissions to access a key\r\n';

function ask(client: RawClient, lines: string, expected: RegExp): Promise<string> {
  client.send(`${lines}\n`);
  return client.expectMatch(expected);
}

/** A server with the user `ann`, and a connection of each user. */
async function start(t: TestContext, rules: string, options: Partial<RespServerOptions> = {}) {
  const replica = new StoreReplica();
  const { port } = await runServer(t, replica, options);
  const setUser = (text: string): void => {
    replica.store.executor.execute(INTERNAL.setUser, ['SETUSER', ...text.split(' ')], {
      nowMs: 0,
      random: 0,
    });
  };
  setUser(`ann on #${passwordHash('sesame')} ${rules}`);
  const [admin, ann] = await Promise.all([RawClient.open(port), RawClient.open(port)]);
  await ann.ask('AUTH ann sesame\n', OK);
  return { replica, port, setUser, admin, ann };
}

test('every command has categories that fit its flags, and its keys are known', async (t) => {
  const { admin } = await start(t, '');
  const listed = (await ask(admin, 'COMMAND LIST\nPING', /PONG/))
    .split('\r\n')
    .filter((line) => /^[a-z]/.test(line));
  assert.deepEqual(
    listed.filter((name) => !isCommandName(name)),
    [],
    'add them to kv/acl/other-commands.ts',
  );
  for (const { name, flags, keys } of COMMANDS) {
    const lower = name.toLowerCase();
    if (hasSubcommands(lower) || categoriesOf(lower).includes('scripting')) continue;
    assert.equal(categoriesOf(lower).includes('write'), flags.includes('write'), name);
    assert(keys.first === 0 || keySpecsOf(lower) !== undefined, name);
  }
});

test('a user reaches only its commands and keys, and ACL LOG tells what was denied', async (t) => {
  const { admin, ann } = await start(t, '~a* %R~r* +@all -@admin (~z +del)');
  await ann.ask(
    'SET a 1\nGET r\nSET r 1\nDEL z\nDEL z a\nRENAME a b\n',
    `${OK}$-1\r\n${NO_KEY}:0\r\n${NO_KEY}${NO_KEY}`,
  );
  await ask(ann, 'SORT al GET z*', /^-ERR GET option of SORT denied/);
  await ask(
    ann,
    'ACL SETUSER ann ~*',
    /^-NOPERM User ann has no permissions to run the 'acl\|setuser' command/,
  );
  await ask(admin, 'ACL LOG 1', /command.*toplevel.*acl\|setuser.*user=ann /s);
  await admin.ask('CLIENT KILL USER ann\n', ':1\r\n');
});

test('PXKV.ONCE is no way around the permissions', async (t) => {
  const { ann } = await start(t, '~a +@all');
  const session = (await ask(ann, 'PXKV.SESSION OPEN', /\w{16}\r\n/)).slice(5, 21);
  await ann.ask(`PXKV.ONCE ${session} 1 INCR b\n`, NO_KEY);
  await ann.ask(`PXKV.ONCE ${session} 1 INCR a\n`.repeat(2), ':1\r\n:1\r\n');
});

test('nothing of a transaction is executed when a permission has gone since it was queued', async (t) => {
  const { replica, setUser, ann } = await start(t, '~* +@all');
  await ann.ask('MULTI\nSET a 1\nCLIENT LIST\n', `${OK}+QUEUED\r\n+QUEUED\r\n`);
  setUser('ann -client');
  await ask(ann, 'EXEC', /^-EXECABORT .*NOPERM/);
  assert.equal(replica.store.keyspace.size, 0);
});

test('the log refuses a write that a revocation has overtaken', async (t) => {
  const { replica, setUser, admin, ann } = await start(t, '~* +@all');
  replica.beforeWrite = () => setUser('ann resetkeys ~b');
  await ann.ask('SET a 1\n', NO_KEY);
  replica.beforeWrite = () => setUser('ann resetpass');
  await ask(ann, 'SET b 1', /^-NOAUTH/);
  replica.beforeWrite = () => setUser('default off');
  admin.send('SET a 1\n');
  await admin.expectClosed();
  assert.equal(replica.store.keyspace.size, 0);
});

for (const change of ['DELUSER ann', 'SETUSER ann off', 'SETUSER ann <sesame']) {
  test(`ACL ${change} closes the connections of ann, and a further password does not`, async (t) => {
    const { admin, ann } = await start(t, '+ping');
    await admin.ask('ACL SETUSER ann >other\n', OK);
    await ann.ask('PING\n', '+PONG\r\n');
    admin.send(`ACL ${change}\n`);
    await ann.expectClosed();
  });
}

test('who gives default a password goes on, until another one changes it', async (t) => {
  const { port, admin, ann } = await start(t, '+acl');
  await admin.ask('ACL SETUSER default >new\nSET a 1\nCONFIG SET acllog-max-len 5\n', OK.repeat(3));
  await ask(await RawClient.open(port), 'GET a\nAUTH new\nGET a', /^-NOAUTH.*\s+\+OK\s+\$1/);
  await ann.ask('ACL SETUSER default resetpass >newer\n', OK);
  await admin.expectClosed();
});

test('the password file stays in force whatever the rules of default say of passwords', async (t) => {
  const { port, ann } = await start(t, '+acl', { passwords: secretsOf(t, ['filed']).file });
  await ann.ask('ACL SETUSER default nopass -del\n', OK);
  const lines = 'GET a\nAUTH any\nAUTH filed\nSET a 1\nDEL a';
  await ask(await RawClient.open(port), lines, /^-NOAUTH.*\s+-WRONGPASS.*\s+\+OK\s+\+OK\s+-NOPERM/);
});

test('ACL SETUSER applies all of its rules or none, also in a transaction', async (t) => {
  const { admin } = await start(t, '');
  await ask(admin, 'ACL SETUSER bob on <absent\nACL GETUSER bob', /does not exist\s+\$-1\r\n/);
  await ask(admin, 'MULTI\nACL SETUSER bob on >pw\nEXEC\nAUTH bob pw', /\*1\s+\+OK\s+\+OK/);
});

test('without a quorum known users log in, and others are not told that their password is wrong', async (t) => {
  const { replica, admin } = await start(t, '');
  replica.failure = new Failure('notDone', 'no leader is known');
  replica.statusChanges = { ready: false };
  await ask(admin, 'AUTH bob pw\nACL LIST\nPUBLISH a b\nAUTH ann sesame', /^(?:-.*no leader.*\s+){3}\+OK/);
});

test('a subscriber stays while its channels are allowed, and hears nothing after that', async (t) => {
  const { admin, ann } = await start(t, '&news:* +@pubsub');
  await ask(ann, 'PUBLISH other x\nPSUBSCRIBE news:a*\nSUBSCRIBE news:a', /^(?:-NOPERM.*channel\s+){2}\*3/);
  admin.send('ACL SETUSER ann resetchannels &news:a\nPUBLISH news:a first\n');
  await ann.expectMatch(/first/);
  admin.send('MULTI\nACL SETUSER ann resetchannels\nPUBLISH news:a second\nEXEC\n');
  await ann.expectClosed();
  assert.doesNotMatch(ann.received, /second/);
});

test('a monitor is closed when its user loses the command', async (t) => {
  const { setUser, ann } = await start(t, '+monitor');
  await ann.ask('MONITOR\n', OK);
  setUser('ann -monitor');
  await ann.expectClosed();
});

test('a script calls only what its user may, however it is sent', async (t) => {
  const { admin, ann } = await start(t, '~a +@all');
  const body = "return redis.call('get', 'b')";
  const session = (await ask(ann, 'PXKV.SESSION OPEN', /\w{16}\r\n/)).slice(5, 21);
  for (const lines of [
    `EVAL "${body}" 0`,
    `EVAL_RO "${body}" 0`,
    `MULTI\nEVAL "${body}" 0\nEXEC`,
    `PXKV.ONCE ${session} 1 EVAL "${body}" 0`,
    `FUNCTION LOAD "#!lua name=l\\nredis.register_function('f', function() ${body} end)"\nFCALL f 0`,
    `READONLY\nEVAL_RO "${body}" 0`,
  ])
    await ask(ann, lines, /^-ERR ACL failure in script: No permissions to access a key.*\r\n/m);
  await ann.ask(
    `EVAL "return {redis.call('incr', 'a'), redis.acl_check_cmd('get', 'b')}" 0\n`,
    '*2\r\n:1\r\n$-1\r\n',
  );
  await ask(admin, 'ACL LOG', /count\s+:6.*key.*lua/s);
});

test('an unknown subcommand is reported as unknown, and is not logged as a denial', async (t) => {
  const { admin, ann } = await start(t, '-@all +client|id +multi +exec');
  await ann.ask(
    'CLIENT MAINT_NOTIFICATIONS on\n',
    "-ERR unknown subcommand 'MAINT_NOTIFICATIONS'. Try CLIENT HELP.\r\n",
  );
  await ann.ask('object nothing a\n', "-ERR unknown subcommand 'nothing'. Try OBJECT HELP.\r\n");
  await ask(ann, 'MULTI\nCONFIG nothing\nEXEC', /unknown subcommand.*\r\n-EXECABORT.*\r\n/);
  await admin.ask('ACL LOG\n', '*0\r\n');
  for (const known of ['client list', 'OBJECT HELP', 'object encoding a', 'COMMAND'])
    await ask(ann, known, /^-NOPERM.*\r\n/);
});

test('the same holds in scripts, in PXKV.ONCE, and when a permission is lost before EXEC', async (t) => {
  const { admin, ann, setUser } = await start(t, '-@all +eval +multi +exec +pxkv.once +object ~*');
  const unknown = "-ERR unknown subcommand 'nothing'. Try XINFO HELP.\r\n";
  await ann.ask(`EVAL "return redis.pcall('xinfo', 'nothing')" 0\n`, unknown);
  await ann.ask('PXKV.ONCE 0123456789abcdef 1 XINFO nothing\n', unknown);
  await ann.ask('MULTI\nOBJECT nothing\n', `${OK}+QUEUED\r\n`);
  setUser('ann -object');
  await ask(ann, 'EXEC', /^-EXECABORT.*unknown subcommand 'nothing'.*\r\n/);
  await admin.ask('ACL LOG\n', '*0\r\n');
});

test('an unknown subcommand in the log is a denial only below version 4', async (t) => {
  const { store } = (await start(t, '-@all +eval')).replica;
  const login = { user: 'ann', proof: passwordHash('sesame').slice(0, 12) };
  const apply = (name: string, ...args: string[]): string => {
    const logged = encodeAsUser(login, COMMANDS.find((each) => each.name === name)?.code ?? 0, args);
    return JSON.stringify(store.executor.execute(INTERNAL.asUser, logged, { nowMs: 0, random: 0 }));
  };
  for (const [version, expected] of [
    [4, /unknown subcommand/],
    [3, /no permissions to run the 'xgroup' command/],
  ] as const) {
    store.state.agreedVersion = version;
    assert.match(apply('XGROUP', 'nothing'), expected);
    assert.match(apply('EVAL', "return redis.pcall('xgroup', 'nothing')", '0'), expected);
  }
});
