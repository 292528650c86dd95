/**
 * Sessions on a single store. `simulation/cluster/resumable-sessions.test.ts` has the cases with a cluster.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FUNCTION_SUBCOMMANDS } from '../../kv/commands/scripting/functions.ts';
import { setScriptMemory } from '../../kv/state/script-memory.ts';
import { inDatabase } from '../../kv/wrappers/in-database.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import { ErrorReply, OK, type Reply } from '../../../lib/redis/reply.ts';
import { Failure } from '../replica-api.ts';
import { commandOf, ResumableClient } from '../testing/resumable-client.ts';
import { StoreReplica } from '../testing/store-replica.ts';
import type { Attachment } from './sessions-api.ts';

const KIB = 1024;
/** With the default budget of these tests, a gateway can keep one such value, but not two. */
const JOB = 'j'.repeat(250 * KIB);

class Setup extends StoreReplica {
  readonly table = this.store.state.gateways;

  constructor(budgetBytes = 1024 * KIB) {
    super();
    setScriptMemory(this.store.state, budgetBytes);
  }

  connect(changes?: Partial<Attachment>): ResumableClient {
    return new ResumableClient(this.sessions, changes);
  }

  run(request: string | QueuedCommand): Reply {
    const { code, args } = typeof request === 'string' ? commandOf(request) : request;
    return this.store.executor.execute(code, args, { nowMs: this.nowMs, random: 0 });
  }

  /** One turn logs the confirmations, and the next one uses the room. */
  confirm(client: ResumableClient): void {
    client.confirm();
    this.sessions.work();
    this.sessions.work();
  }
}

function transaction(...lines: string[]): QueuedCommand {
  const queued = lines
    .map(commandOf)
    .flatMap(({ code, args }) => [String(code), String(args.length), ...args]);
  return { code: INTERNAL.exec, args: ['0', '0', ...queued] };
}

function messageOf(outcome: unknown): string {
  assert.ok(outcome instanceof ErrorReply);
  return outcome.message;
}

test('a resumed connection gets the kept replies of its writes and reads, and its old attempt is fenced', () => {
  const setup = new Setup();
  const first = setup.connect();
  assert.deepEqual(first.send('SET k 1', 'INCR k', 'GET k', 'DEL k'), [OK, 2, '2', 1]);
  const second = setup.connect({ ...first.nextAttempt, answered: 1, clientId: 99 });
  assert.deepEqual([second.session.clientId, second.session.keptPositions], [7, [2, 3, 4]]);
  assert.ok(first.send('INCR k').at(-1) instanceof Failure);
  assert.equal(first.loss?.kind, 'moved');
  assert.deepEqual(second.send('INCR k', 'GET k', 'DEL k', 'INCR k'), [2, '2', 1, 1]);
  assert.deepEqual(second.unkept, []);
  second.confirm();
  setup.nowMs += 1_000;
  setup.sessions.work();
  assert.equal(setup.table.keptBytes, 0);
});

test('only a later attempt of the same user resumes a session, and a kill is final', () => {
  const setup = new Setup();
  const client = setup.connect();
  assert.match(setup.connect({ ...client.nextAttempt, user: 'other' }).loss?.reason ?? '', /another user/);
  assert.equal(setup.connect({ ...client.nextAttempt, attempt: 1 }).loss?.kind, 'moved');
  assert.deepEqual(client.send('INCR n'), [1]);
  client.session.end((failure) => assert.equal(failure, undefined));
  client.session.end();
  assert.equal(setup.connect(client.nextAttempt).loss?.kind, 'ended');
  assert.equal(setup.connect({ attempt: 3 }).loss?.kind, 'ended');
  assert.equal(setup.table.keptBytes, 0);
});

test('a replica that closes its stale copy of a connection does not end the moved session', () => {
  const setup = new Setup();
  const first = setup.connect();
  const second = setup.connect(first.nextAttempt);
  first.session.end();
  assert.deepEqual(second.send('INCR n'), [1]);
  second.session.end();
  assert.equal(setup.table.size, 0);
});

test('a connection keeps its client id when it opens another session', () => {
  const setup = new Setup();
  setup.connect({ clientId: 7 });
  assert.equal(setup.connect({ attempt: 2, user: 'other', clientId: 8 }).session.clientId, 7);
});

test('a delayed opening does not bring an ended session back', () => {
  const setup = new Setup();
  const client = setup.connect({ attempt: 2 });
  assert.equal(setup.connect({ attempt: 1 }).loss?.kind, 'moved');
  setup.sessions.endGateway('one');
  setup.connect({ attempt: 1 });
  assert.equal(setup.connect(client.nextAttempt).loss?.kind, 'ended');
});

test('a replay that does not match the kept replies executes nothing', () => {
  const setup = new Setup();
  const first = setup.connect();
  first.send('INCR n', 'INCR n');
  const second = setup.connect(first.nextAttempt);
  const { code, args } = commandOf('INCR n');
  second.session.write(3, code, args, second, 1);
  assert.equal(second.loss?.kind, 'ended');
  assert.equal(setup.run('GET n'), '2');
});

test('a renewal ends exactly the connections that the gateway has closed', () => {
  const setup = new Setup();
  const clients = [1, 2, 3, 4, 5, 6, 7, 8].map((connection) => setup.connect({ connection }));
  setup.sessions.renew('one', 7, [
    [2, 4],
    [6, 6],
  ]);
  setup.sessions.work();
  assert.deepEqual(
    clients.flatMap(({ loss }, index) => (loss === undefined ? [index + 1] : [])),
    [2, 3, 4, 6, 8],
  );
  setup.sessions.renew('one', 8, []);
  assert.deepEqual([setup.table.size, setup.table.sessionsBytes], [0, 0]);
  const { writes } = setup;
  setup.sessions.renew('one', 8, []);
  assert.equal(setup.writes, writes);
});

test('an expiry that a renewal has overtaken ends nothing', () => {
  const setup = new Setup();
  setup.connect();
  const expiry = { code: INTERNAL.dropGateway, args: ['one', String(setup.table.get('one')?.renewal)] };
  setup.sessions.renew('one', 1, [[1, 1]]);
  assert.deepEqual([setup.run(expiry), setup.table.sessionCount], [0, 1]);
});

const POP = commandOf('LPOP k');
const LIBRARY = "#!lua name=l\nredis.register_function('pop', function() return redis.call('LPOP', 'k') end)";

/** The commands that store the value `V`, and the request that returns it. */
const TAKINGS: readonly (readonly [readonly (string | QueuedCommand)[], string | QueuedCommand])[] = [
  ...['GETDEL k', 'GETSET k x', 'SET k x get', 'GETEX k EX 9'].map((line) => [['SET k V'], line] as const),
  ...['RPOP k 2', 'LMOVE k to LEFT LEFT', 'LMPOP 1 k LEFT', 'SORT k ALPHA'].map(
    (line) => [['RPUSH k V'], line] as const,
  ),
  [['RPUSH k V a'], POP],
  [['SADD k V'], 'SPOP k'],
  [['ZADD k 1 V'], 'ZPOPMIN k'],
  [['GEOADD k 1 1 V'], 'GEORADIUS k 1 1 1 km'],
  [['HSET k f V'], 'HGETDEL k FIELDS 1 f'],
  [['XADD k 1 f V', 'XGROUP CREATE k g 0'], 'XREADGROUP GROUP g c STREAMS k >'],
  [['RPUSH k V', 'MOVE k 3'], inDatabase(3, 'write', POP.code, POP.args)],
  [['RPUSH k V'], transaction('INCR n', 'PUBLISH c m', 'LPOP k')],
  [['RPUSH k V'], "EVAL return{redis.call('INCR','n'),redis.call('LPOP','k')} 0"],
  [['RPUSH k V', { code: FUNCTION_SUBCOMMANDS.load.code, args: ['LOAD', LIBRARY] }], 'FCALL pop 0'],
  [
    ['RPUSH k V', { code: INTERNAL.openSession, args: ['s'] }],
    { code: INTERNAL.once, args: ['s', '1', 'f', String(POP.code), 'k'] },
  ],
];

function prepared(steps: readonly (string | QueuedCommand)[], value: string): Setup {
  const setup = new Setup(1100 * KIB);
  for (const step of steps) setup.run(typeof step === 'string' ? step.replace(/\bV\b/, value) : step);
  return setup;
}

test('a write whose reply does not fit yet changes nothing, and runs once after a confirmation', () => {
  for (const [steps, request] of TAKINGS) {
    const setup = prepared([...steps, 'SET other V'], JOB);
    const holder = setup.connect({ connection: 2 });
    holder.send('GETDEL other');
    const { revision } = setup.store.state;
    const effects: unknown[] = [];
    setup.store.effects.listener = (released) => effects.push(...released);
    const client = setup.connect();
    assert.equal(client.send(request, 'INCR later').length, 0, JSON.stringify(request));
    assert.deepEqual([setup.store.state.revision, effects], [revision, []]);
    setup.confirm(holder);
    setup.confirm(client);
    assert.deepEqual(client.outcomes, [prepared(steps, JOB).run(request), 1]);
  }
});

test('a write whose reply can never fit changes nothing until it is final, and then keeps no reply', () => {
  const value = 'v'.repeat(370 * KIB);
  for (const [steps, request] of TAKINGS) {
    const setup = prepared(steps, value);
    const client = setup.connect();
    const announced: number[] = [];
    client.session.onLongReply = (position) => announced.push(position);
    const { revision } = setup.store.state;
    client.send(request, 'INCR later');
    setup.sessions.work();
    assert.deepEqual([announced, client.outcomes, setup.store.state.revision], [[1], [], revision]);
    client.session.makeFinal();
    setup.sessions.work();
    setup.sessions.work();
    assert.deepEqual(client.outcomes, [prepared(steps, value).run(request), 1]);
    assert.deepEqual(setup.connect({ ...client.nextAttempt, answered: 1 }).session.keptPositions, [2]);
  }
});

test('a read that cannot be kept is served outside of the log, and the next write waits for the gateway', () => {
  for (const line of ['GET k', 'KEYS *', 'OBJECT IDLETIME k']) {
    const setup = prepared(['SET k V'], JOB + JOB);
    const client = setup.connect();
    client.send('INCR n', line, 'DEL k');
    setup.sessions.work();
    assert.deepEqual([client.outcomes, client.unkept], [[1, setup.run(line)], [2]]);
    setup.confirm(client);
    assert.equal(client.outcomes[2], 1);
  }
});

test('connections that confirm nothing leave room for the others of their gateway', () => {
  const setup = prepared(['SET k V'], 'v'.repeat(4 * KIB));
  for (let connection = 2; connection < 12; connection += 1)
    assert.ok(setup.connect({ connection }).send(...Array<string>(200).fill('GETEX k')).length < 200);
  assert.equal(setup.connect().send('GETEX k').length, 1);
});

test('a gateway keeps its reserve when others have used up the shared room', () => {
  const setup = prepared(['SET k V'], 'v'.repeat(16 * KIB));
  for (const gateway of ['a', 'b', 'c'])
    for (let connection = 1; connection < 40; connection += 1)
      setup.connect({ gateway, connection }).send('GETEX k');
  assert.ok(setup.table.keptBytes <= (825 + 3 * 32) * KIB);
  assert.equal(setup.connect().send('GETEX k').length, 1);
});

test('the numbers of gateways and sessions are limited', () => {
  const setup = new Setup(256 * KIB);
  const losses = ['a', 'b', 'c'].map((gateway) => setup.connect({ gateway }).loss?.reason);
  assert.match(losses[2] ?? '', /has 2 gateways and no room/);
  const clients = Array.from({ length: 200 }, (_, connection) => setup.connect({ gateway: 'a', connection }));
  assert.match(clients.at(-1)?.loss?.reason ?? '', /has 167 resumable connections and no room/);
});

test('sessions open, resume and pop at the quota and on a full disk', () => {
  for (const growth of [
    { quotaBytes: 1, diskFull: false },
    { quotaBytes: 0, diskFull: true },
  ]) {
    const setup = prepared(['RPUSH k a b'], '');
    setup.store.state.growth = growth;
    const client = setup.connect();
    const [refusal, job] = client.send('SET x 1', 'LPOP k');
    assert.match(messageOf(refusal), /^(OOM|MISCONF) /);
    assert.equal(job, 'a');
    assert.equal(setup.connect(client.nextAttempt).send('SET x 1', 'LPOP k')[1], 'a');
  }
});

test('a write that pauses is kept when it ends', () => {
  const setup = new Setup();
  const line = `SADD k ${Array.from({ length: 20_000 }, (_, index) => index).join(' ')}`;
  const client = setup.connect();
  assert.deepEqual(client.send(line), [20_000]);
  assert.deepEqual(setup.connect(client.nextAttempt).send(line), [20_000]);
});
