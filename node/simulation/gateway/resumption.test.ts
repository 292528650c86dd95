/** Moves of a connection at moments that random runs hardly reach, or with effects that they do not check. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Failure, type ReplicaApi } from '../../src/replica/replica-api.ts';
import { BASIC_BULK_BYTES_MAX } from '../../src/replica/request-limits.ts';
import { ClientIds } from '../../src/servers/resp/client/client-ids.ts';
import { LoneReplica } from './testing/lone-replica.ts';

const failRead: ReplicaApi['read'] = (_code, _args, sink, token) =>
  sink.settle(token, new Failure('notDone', 'there is no quorum'));

// --- Positions and checkpoints --------------------------------------------------------------------

test('a connection that begins with a request over a limit gets the error, and stays open', (t) => {
  const lone = new LoneReplica();
  const connection = lone.connect();
  t.mock.method(lone.replica.clients, 'limitInputs', () => ({ version: 7, affordableBytes: 0 }));
  const value = 'v'.repeat(BASIC_BULK_BYTES_MAX + 1);
  let output = connection.send('*2', '$4', 'ECHO', `$${value.length}`, value);
  lone.pass(500);
  output += connection.read();
  assert.match(output, /^-ERR 'echo' is too large/);
  assert.equal(connection.send('PING'), '+PONG');
});

test('a connection that begins with invalid input gets the protocol error', () => {
  const connection = new LoneReplica().connect();
  assert.match(connection.send('*x'), /^-ERR Protocol error/);
  assert.equal(connection.ending, 'end');
});

test('input without a reply is reported as answered, so that the gateway can drop it', () => {
  const connection = new LoneReplica().connect();
  for (const line of ['', 'CLIENT REPLY OFF']) {
    assert.equal(connection.send(line), '');
    assert.equal(connection.checkpoint?.answered, connection.position, JSON.stringify(line));
  }
});

test('a new connection does not get the id of a resumed one, although a wrong clock yields it again', (t) => {
  const lone = new LoneReplica();
  const resumed = lone.connectWithSession().move();
  const reply = resumed.send('CLIENT ID');
  // The link of the new connection draws an id too.
  t.mock.method(ClientIds.prototype, 'next', () => Number(reply.slice(1)), { times: 2 });
  assert.notEqual(lone.connect().send('CLIENT ID'), reply);
  assert.equal(resumed.send('CLIENT ID'), reply);
});

// --- Requests that are sent again -----------------------------------------------------------------

test('the first write of a connection runs once, although the gateway has missed its session', () => {
  const lone = new LoneReplica();
  const connection = lone.connect();
  connection.delaysConfirmations = true;
  assert.equal(connection.send('PING'), '+PONG');
  connection.losesOutput = true;
  connection.send('INCR n');
  // This confirms only the checkpoint from before the session.
  connection.delaysConfirmations = false;
  connection.read();
  assert.equal(connection.move().read(), ':1');
  assert.equal(lone.connect().send('GET n'), '$1 1');
});

test('a read that followed a write into the log gets its kept reply, although the write is confirmed', () => {
  const lone = new LoneReplica();
  const connection = lone.connectWithSession();
  connection.losesOutput = true;
  connection.send('SET k 1', 'GET k', 'DEL k');
  connection.skip('SET k 1');
  assert.equal(connection.move().read(), '$1 1 :1');
});

test('a WATCH that is sent again has the revisions of its first attempt', () => {
  for (const [other, expected] of [
    ['SET unrelated 1', '*1 :2'],
    ['SET k 1', '*-1'],
  ] as const) {
    const lone = new LoneReplica();
    const connection = lone.connectWithSession();
    connection.losesOutput = true;
    connection.send('SET k 1', 'WATCH k');
    lone.connect().send(other);
    assert.equal(connection.move().read(), '+OK +OK');
    assert.equal(connection.send('MULTI', 'INCR k', 'EXEC'), `+OK +QUEUED ${expected}`);
  }
});

test('watches survive moves, and still detect a key that has come and gone meanwhile', () => {
  for (const [other, expected] of [
    [['SET k 1', 'DEL k'], '*1 :1'],
    [['SELECT 1', 'SET k 1', 'DEL k'], '*-1'],
  ] as const) {
    const lone = new LoneReplica();
    const connection = lone.connectWithSession();
    assert.equal(connection.send('WATCH a', 'SELECT 1', 'WATCH k', 'GET k'), '+OK +OK +OK $-1');
    lone.connect().send(...other);
    assert.equal(connection.move().send('MULTI', 'INCR k'), '+OK +QUEUED');
    assert.equal(connection.move().send('EXEC'), expected);
  }
});

test('more watches than a gateway keeps count as changed after a move', () => {
  const lone = new LoneReplica();
  const connection = lone.connectWithSession();
  const keys = Array.from({ length: 2_100 }, (_, index) => index).join(' ');
  const early = connection.send(`WATCH ${keys}`);
  lone.pass(500);
  assert.equal(early + connection.read(), '+OK');
  assert.equal(connection.move().send('MULTI', 'INCR k', 'EXEC'), '+OK +QUEUED *-1');
});

test('a SELECT that went through the log gets its kept reply, although its database exists by now', () => {
  const lone = new LoneReplica();
  const connection = lone.connectWithSession();
  connection.losesOutput = true;
  connection.send('SET k 1', 'SELECT 20', 'INCR k');
  assert.equal(lone.connect().send('CONFIG SET databases 32'), '+OK');
  assert.equal(connection.move().read(), '+OK -ERR DB index is out of range :2');
});

test('an EXEC that has run gets its kept reply, although the move has lost its watches', () => {
  const lone = new LoneReplica();
  const connection = lone.connectWithSession();
  const early = connection.send(`WATCH ${Array.from({ length: 2_100 }, (_, index) => index).join(' ')}`);
  lone.pass(500);
  assert.equal(early + connection.read(), '+OK');
  assert.equal(connection.send('MULTI', 'INCR k'), '+OK +QUEUED');
  connection.losesOutput = true;
  connection.send('EXEC');
  lone.pass(500);
  assert.equal(connection.move().read(), '*1 :1');
});

test('an EXEC that has run gets its kept reply, although it has changed its own watched key', () => {
  const connection = new LoneReplica().connectWithSession();
  assert.equal(connection.send('WATCH k', 'MULTI', 'INCR k'), '+OK +OK +QUEUED');
  connection.losesOutput = true;
  connection.send('EXEC');
  assert.equal(connection.move().read(), '*1 :1');
});

test('a PXKV.SESSION OPEN that is sent again returns the session that it has opened', () => {
  const lone = new LoneReplica();
  const connection = lone.connectWithSession();
  connection.delaysConfirmations = true;
  assert.equal(connection.send('PXKV.SESSION OPEN'), '');
  connection.delaysConfirmations = false;
  connection.losesOutput = true;
  connection.read();
  assert.equal(lone.replica.applier.store.state.sessions.size, 1);
  const [, id] = connection.move().read().split(' ');
  assert.equal(connection.send(`PXKV.ONCE ${id} 1 INCR k`), ':1');
});

test('a message that is sent again is delivered once', () => {
  const lone = new LoneReplica();
  const [subscriber, publisher] = [lone.connect(), lone.connectWithSession()];
  subscriber.send('SUBSCRIBE c');
  publisher.losesOutput = true;
  publisher.send('PUBLISH c m');
  assert.equal(publisher.move().read(), ':1');
  assert.equal(subscriber.read(), '*3 $7 message $1 c $1 m');
});

test('a first message opens a session, and pipelined messages share slots of the log', () => {
  const lone = new LoneReplica();
  const before = lone.replica.applier.applied;
  const messages = Array.from({ length: 20 }, () => 'PUBLISH c m');
  assert.equal(lone.connect().send(...messages), messages.map(() => ':0').join(' '));
  assert.ok(lone.replica.applier.applied - before < messages.length / 2);
});

test('a kept reply is followed by an invalidation, because its keys were not tracked since', () => {
  const lone = new LoneReplica();
  const connection = lone.connectWithSession();
  connection.send('HELLO 3', 'CLIENT TRACKING ON');
  connection.losesOutput = true;
  connection.send('SET other 1', 'GET k');
  lone.connect().send('SET k 1');
  assert.match(connection.move().read(), /\+OK .*_ >2 \$10 invalidate _$/);
});

// --- Blocked clients ------------------------------------------------------------------------------

test('the gateway learns that a pop is blocked, and its timeout does not start again after a move', () => {
  const lone = new LoneReplica();
  const connection = lone.connectWithSession();
  assert.equal(connection.send('BLPOP q 1'), '');
  assert.equal(connection.checkpoint?.isBlocked, true);
  assert.equal(connection.move(800).read(), '');
  lone.pass(300);
  assert.equal(connection.read(), '*-1');
});

test('an XREAD that waits for new entries gets those that were added during its move', () => {
  const lone = new LoneReplica();
  const connection = lone.connectWithSession();
  assert.equal(connection.send('SET k 1', 'XREAD BLOCK 0 STREAMS s $'), '+OK');
  connection.losesOutput = true;
  lone.connect().send('XADD s 1-1 f v');
  assert.equal(connection.move().read(), '*1 *2 $1 s *1 *2 $3 1-1 *2 $1 f $1 v');
});

test('a client that has ended its input behind a pop still gets its earlier replies after a move', () => {
  const connection = new LoneReplica().connectWithSession();
  connection.losesOutput = true;
  connection.send('INCR k', 'BLPOP q 0');
  connection.frames.finish(connection.stream);
  connection.read();
  assert.equal(connection.ending, undefined);
  assert.equal(connection.move().read(), ':1');
});

test('a pop takes no job while its gateway is silent, and keeps its turn', () => {
  const lone = new LoneReplica();
  const [silent, later, other] = [lone.connectWithSession(), lone.connectWithSession(), lone.connect()];
  silent.send('BLPOP q 0');
  lone.pass(1_200);
  assert.equal(other.send('RPUSH q first'), ':1');
  assert.equal(other.send('LPOP q'), '$5 first');
  later.send('BLPOP q 0');
  silent.read();
  other.send('RPUSH q second');
  assert.deepEqual([silent.read(), later.read()], ['*2 $1 q $6 second', '']);
});

test('only the reply with a job of Celery awaits a receipt, also when it is repeated', () => {
  const lone = new LoneReplica();
  const [worker, producer] = [lone.connectWithSession(), lone.connect()];
  producer.send('LPUSH q other', `LPUSH q '{"properties":{"delivery_tag":"1"}}'`);
  worker.send('BRPOP q 0');
  assert.equal(worker.checkpoint?.awaitsReceipt, false);
  worker.losesOutput = true;
  worker.send('BRPOP q 0');
  assert.match(worker.move().read(), /delivery_tag/);
  assert.equal(worker.checkpoint?.awaitsReceipt, true);
  worker.send('LLEN q');
  assert.equal(worker.checkpoint?.awaitsReceipt, false);
});

test('a split holds pops back only briefly for a slow gateway, and waits for it without returning its job', () => {
  const lone = new LoneReplica();
  lone.log({ step: 'enable', endpoints: ['first:1'] });
  lone.log({ step: 'split', number: 1, shard: 1, firstSlot: 8_192, endpoints: ['second:1'] });
  const [silent, other] = [lone.connectWithSession(), lone.connectWithSession()];
  other.send('RPUSH {foo}q job', 'RPUSH {bar}q job');
  silent.losesOutput = true;
  silent.send('LPOP {foo}q');
  const give = () => lone.submit({ step: 'give', number: 1, to: 'b'.repeat(32) });
  give();
  assert.equal(other.send('LPOP {bar}q'), '');
  lone.pass(1_600);
  assert.equal(other.read(), '$3 job');
  give();
  assert.equal(other.send('LPOP {bar}q'), '$-1');
  assert.equal(silent.move().read(), '$3 job');
  give();
  const { replication, store } = lone.replica.applier;
  assert.deepEqual([replication?.handover?.phase, store.tallies.poppedElements.requeued], ['given', 0]);
});

test('a pop takes no job if its client has left during the move', () => {
  const lone = new LoneReplica();
  const [connection, other] = [lone.connectWithSession(), lone.connect()];
  connection.send('BLPOP q 0');
  connection.frames.abandon(connection.stream);
  connection.read();
  other.send('RPUSH q job');
  connection.move().frames.finish(connection.stream);
  assert.equal(connection.read(), '');
  assert.equal(other.send('LLEN q'), ':1');
});

// --- The end of a connection ----------------------------------------------------------------------

test('a gateway that stops during a move gets the replies to all requests that have run', () => {
  const lone = new LoneReplica();
  const connection = lone.connectWithSession();
  connection.send('RPUSH q job');
  connection.losesOutput = true;
  connection.send('BLPOP q 0');
  connection.move().frames.drain(connection.stream);
  assert.equal(connection.read(), '*2 $1 q $3 job');
});

test('the session ends as soon as the gateway closes its connection', () => {
  const lone = new LoneReplica();
  const connection = lone.connectWithSession();
  connection.frames.close(connection.stream);
  connection.read();
  assert.equal(lone.replica.clients.status().gateways.sessions, 0);
});

test('a killed connection cannot resume, even if it had no session and its gateway missed the end', () => {
  const lone = new LoneReplica();
  const victim = lone.connect();
  victim.send('CLIENT SETNAME victim');
  assert.equal(lone.connect().send('CLIENT KILL SKIPME yes TYPE normal'), ':1');
  assert.equal(victim.move().send('PING'), '');
  assert.equal(victim.ending, 'end');
});

test('the target of redirected invalidations cannot move, because it would miss some', () => {
  const lone = new LoneReplica();
  const target = lone.connect();
  const id = target.send('CLIENT ID').slice(1);
  assert.equal(lone.connect().send(`CLIENT TRACKING ON REDIRECT ${id}`), '+OK');
  assert.equal(target.checkpoint?.isResumable, false);
});

// --- Users ----------------------------------------------------------------------------------------

test('a connection resumes with the password that it has given itself', () => {
  const connection = new LoneReplica().connect();
  connection.send('ACL SETUSER alice on >old ~* +@all', 'AUTH alice old');
  assert.equal(connection.send('ACL SETUSER alice resetpass >new'), '+OK');
  assert.equal(connection.move().send('ACL WHOAMI'), '$5 alice');
});

test('a replica without a quorum lets the gateway repeat a request that outdated users would deny', (t) => {
  const lone = new LoneReplica();
  const connection = lone.connect();
  connection.send('ACL SETUSER alice on >secret +ping', 'AUTH alice secret');
  t.mock.method(lone.replica.clients, 'read', failRead);
  assert.equal(connection.send('GET k'), '');
  assert.equal(connection.ending, 'detach');
});

test('a moving connection is judged by the users that its replica has once it has caught up', (t) => {
  const lone = new LoneReplica();
  const [connection, administrator] = [lone.connect(), lone.connectWithSession()];
  connection.send('ACL SETUSER alice on >secret ~* +@all', 'AUTH alice secret', 'SET k 1');
  const { sessions } = lone.replica;
  const attach = t.mock.method(sessions, 'attach', () => undefined);
  connection.move().read();
  attach.mock.restore();
  administrator.send('ACL DELUSER alice', 'ACL SETUSER alice on >secret ~* +@all');
  for (const call of attach.mock.calls)
    Reflect.apply(sessions.attach.bind(sessions), undefined, call.arguments);
  assert.equal(connection.send('GET k'), '$1 1');
});
