import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SessionTag } from '../../src/kv/wrappers/session-tag.ts';
import { Store } from '../../src/kv/store.ts';
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import { commandOf } from '../../src/replica/testing/resumable-client.ts';
import { restored, snapshotOf } from '../../src/storage/snapshot/format/testing/store-snapshots.ts';
import { THOROUGH } from '../../lib/testing/thorough.ts';
import { Random } from '../random.ts';
import { NaiveStore } from './naive-store.ts';

const STEPS = THOROUGH ? 50_000 : 2_000;
const CONTEXT = { nowMs: 0, random: 0 };
const VALUE = 'v'.repeat(90_000);
const LINES = [`SET k ${VALUE}`, `SET k ${VALUE} GET`, 'SET k short GET', 'GET k', 'INCRBY n 1', 'DEL k'];

test('the sessions of gateways behave like the model, across snapshots', () => {
  const random = new Random(1);
  const model = new NaiveStore();
  let store = new Store();
  const errors = new Set<string>();
  const execute = (code: number, words: readonly (string | number)[], tag?: SessionTag): void => {
    const args = words.map(String);
    const { executor } = store;
    const reply =
      tag === undefined
        ? executor.execute(code, args, CONTEXT)
        : executor.beginInSession(tag, code, args, CONTEXT);
    const expected = model.execute(code, args, 0, tag);
    if (reply instanceof ErrorReply) {
      errors.add(reply.message);
      assert.equal(JSON.stringify(reply), JSON.stringify(expected));
    } else assert.deepEqual(reply, expected);
  };
  execute(INTERNAL.scriptMemory, [384 * 1024]);
  for (let position = 1; position <= STEPS; position += 1) {
    const [gateway, connection] = [random.pick(['a', 'b', 'c']), random.integer(1, 3)];
    const session = store.state.gateways.sessionOf(gateway, connection);
    const { id = 0, handle = 0, attempt = 1, executed = 0 } = session ?? {};
    const perhapsWrong = (value: number): number => value + Number(random.chance(0.1));
    const attachment = [gateway, connection, attempt + random.integer(-1, 2), random.pick(['x', 'x', 'y'])];
    const confirmed = random.pick([0, executed]);
    const { code, args } = commandOf(random.pick(LINES));
    if (random.chance(0.7))
      execute(code, args, { handle, position, previous: perhapsWrong(executed), confirmed });
    else if (random.chance(0.4)) execute(INTERNAL.openConnection, [...attachment, 1, 1]);
    else if (random.chance(0.5))
      execute(INTERNAL.resumeConnection, [...attachment, perhapsWrong(id), confirmed]);
    else if (random.chance(0.3)) execute(INTERNAL.confirmReplies, [handle, confirmed]);
    else if (random.chance(0.45))
      execute(INTERNAL.endConnection, [gateway, connection, id, random.integer(0, 1)]);
    else if (random.chance(0.6)) execute(INTERNAL.renewGateway, [gateway, 2, connection, connection]);
    else execute(INTERNAL.dropGateway, [gateway, handle]);
    if (position % 200 === 0) ({ store } = restored(snapshotOf(store)));
  }
  assert.equal(errors.size, 7, 'every kind of refusal has occurred');
});
