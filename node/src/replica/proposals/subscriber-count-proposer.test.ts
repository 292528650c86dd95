import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BatchReader, encodeBatch } from '../../codec/command-batch.ts';
import { Caller } from '../../kv/testing/caller.ts';
import { encodeAsUser } from '../../kv/wrappers/as-user-command.ts';
import { inDatabase } from '../../kv/wrappers/in-database.ts';
import { INTERNAL, SCRIPT_CODES } from '../../kv/wrappers/internal-codes.ts';
import { CommandPacker, encodeTransaction, type QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import { encodeOnce } from '../../kv/wrappers/session-command.ts';
import { BALLOT_NONE } from '../../paxos/ballot.ts';
import { Subscriptions } from '../../pubsub/subscriptions.ts';
import { leaderBundle } from '../bundles/leader-commands.ts';
import { SubscriberCountProposer } from './subscriber-count-proposer.ts';

/** Its arguments must not be mistaken for codes. */
const SET = { code: 2, args: [String(SCRIPT_CODES.eval), String(SCRIPT_CODES.eval)] };
const SCRIPT = { code: SCRIPT_CODES.evalSha, args: ['sha', '0'] };

class Leader {
  readonly live = new Subscriptions();
  isMoving = false;
  readonly proposer = new SubscriberCountProposer(this.live, { isCounted: () => !this.isMoving });
  readonly caller = new Caller();

  /** Applies what must precede the command, and returns the arguments of each bundle. */
  propose(command: QueuedCommand): string[] {
    this.proposer.prepareFor(
      [leaderBundle([SET, inSecondDatabase(SET), command])],
      this.caller.store.state.subscribers,
    );
    return this.applyPrepared();
  }

  applyPrepared(): string[] {
    const { executor } = this.caller.store;
    const bundles: Uint8Array[] = [];
    for (let next = this.proposer.nextBundle(); next !== undefined; next = this.proposer.nextBundle())
      bundles.push(next);
    const header = { tag: BALLOT_NONE, stampMs: 0, number: 1, expire: false };
    const reader = new BatchReader(encodeBatch(header, bundles).bytes);
    const logged: string[] = [];
    while (reader.nextBundle() && reader.nextCommand()) {
      executor.execute(reader.code, reader.args, this.caller);
      logged.push(reader.args.join(' '));
    }
    return logged;
  }
}

function transaction(command: QueuedCommand): QueuedCommand {
  const watches = [{ key: String(SCRIPT_CODES.eval), revision: SCRIPT_CODES.eval, database: 1 }];
  return { code: INTERNAL.exec, args: encodeTransaction(watches, 7, [packed(SET), SET, command]) };
}

function packed({ code, args }: QueuedCommand): QueuedCommand {
  const packer = new CommandPacker();
  packer.add(SET.code, ['key', 'v'.repeat(SCRIPT_CODES.eval)]);
  packer.add(code, args);
  return packer.peek() as QueuedCommand;
}

function inSession({ code, args }: QueuedCommand): QueuedCommand {
  return { code: INTERNAL.once, args: encodeOnce({ session: 'session', sequence: 1 }, 'hash', code, args) };
}

function asUser({ code, args }: QueuedCommand): QueuedCommand {
  return { code: INTERNAL.asUser, args: encodeAsUser({ user: 'user', proof: '-' }, code, args) };
}

function inSecondDatabase({ code, args }: QueuedCommand): QueuedCommand {
  return inDatabase(1, 'write', code, args);
}

function uploaded({ code }: QueuedCommand): QueuedCommand {
  return { code: INTERNAL.runUpload, args: ['id', String(code)] };
}

test('counts are logged only in front of a script, however it is wrapped', () => {
  const leader = new Leader();
  const wrappers: ((command: QueuedCommand) => QueuedCommand)[] = [
    (command) => command,
    transaction,
    asUser,
    inSession,
    inSecondDatabase,
    uploaded,
    (command) => asUser(inSession(inSecondDatabase(transaction(packed(command))))),
  ];
  for (const [index, wrap] of wrappers.entries()) {
    leader.live.changeRemote('channel', 'news', 1);
    assert.deepEqual(leader.propose(wrap(SET)), []);
    assert.deepEqual(leader.propose(wrap(SCRIPT)), [`channel news ${index + 1}`]);
    assert.deepEqual(leader.propose(wrap(SCRIPT)), []);
  }
});

test('changes that cancel out between two scripts, and redirections of tracking, are not logged', () => {
  const leader = new Leader();
  leader.live.changeRemote('shard', 'kept', 2);
  assert.deepEqual(leader.propose(SCRIPT), ['shard kept 2']);
  for (const change of [1, -1]) leader.live.changeRemote('channel', 'lock', change);
  for (const change of [-2, 1, 1]) leader.live.changeRemote('shard', 'kept', change);
  leader.live.changeRemote('redirect', '7', 1);
  assert.deepEqual(leader.propose(SCRIPT), []);
});

test('a new leadership corrects what is in the log, and removes names before it adds any', () => {
  const leader = new Leader();
  leader.live.changeRemote('pattern', 'gone*', 1);
  leader.live.changeRemote('channel', 'same', 1);
  leader.propose(SCRIPT);
  leader.proposer.reset();
  leader.live.changeRemote('channel', 'new', 3);
  leader.live.changeRemote('pattern', 'gone*', -1);
  assert.deepEqual(leader.propose(SCRIPT), ['pattern gone* 0 channel new 3']);
  assert.deepEqual(leader.caller.store.state.definitions.image(), [
    ['channel', 'same', '1'],
    ['channel', 'new', '3'],
  ]);
});

test('many counts are divided into bundles of a bounded size', () => {
  const leader = new Leader();
  for (let index = 0; index < 20_000; index += 1) leader.live.changeRemote('channel', `room:${index}`, 1);
  assert.ok(leader.propose(SCRIPT).every((args) => args.length < 100_000));
  assert.equal(leader.caller.store.state.subscribers.nameCount('channel'), 20_000);
});

test('a full disk takes 64 KiB of counts in all, and the rest follows when it has space again', () => {
  const leader = new Leader();
  let loggedBytes = 0;
  for (let index = 0; index < 100; index += 1) {
    leader.proposer.noteDisk(true);
    leader.live.changeRemote('channel', String(index).padEnd(10_000, 'x'), 1);
    loggedBytes += leader.propose(SCRIPT).join('').length;
  }
  assert.ok(loggedBytes > 50_000 && loggedBytes <= 65_536, `${loggedBytes} bytes were logged`);
  leader.proposer.noteDisk(false);
  leader.propose(SCRIPT);
  assert.equal(leader.caller.store.state.subscribers.nameCount('channel'), 100);
});

test('long names are left out if the disk fills up between two bundles', () => {
  const leader = new Leader();
  for (const name of ['a'.repeat(300_000), 'b'.repeat(300_000), 'short'])
    leader.live.changeRemote('channel', name, 1);
  leader.proposer.prepareFor([leaderBundle([SCRIPT])], leader.caller.store.state.subscribers);
  assert.notEqual(leader.proposer.nextBundle(), undefined);
  leader.proposer.noteDisk(true);
  assert.deepEqual(leader.applyPrepared(), ['channel short 1']);
});

test('scripts keep counting a subscriber while it moves, and see new ones', () => {
  const leader = new Leader();
  leader.live.changeRemote('channel', 'news', 2);
  assert.deepEqual(leader.propose(SCRIPT), ['channel news 2']);
  leader.isMoving = true;
  leader.live.changeRemote('channel', 'news', -2);
  leader.live.changeRemote('channel', 'other', 1);
  assert.deepEqual(leader.propose(SCRIPT), ['channel other 1']);
  leader.live.changeRemote('channel', 'news', 1);
  leader.isMoving = false;
  assert.deepEqual(leader.propose(SCRIPT), ['channel news 1']);
});
