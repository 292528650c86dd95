import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Caller } from '../../testing/caller.ts';

/** Returns how many of the keys a and b exist after the commands, and whether the commands have written one. */
function after(...commands: string[]): unknown[] {
  const caller = new Caller();
  caller.call('SET a same');
  const [since] = caller.call('PXKV.REVISION 0 a b') as number[];
  for (const command of commands) caller.call(command);
  return (caller.call(`PXKV.REVISION ${since} a b`) as number[]).slice(1);
}

test('PXKV.REVISION ignores other keys', () => {
  assert.deepEqual(after('SET c 1', 'DEL c'), [1, 0]);
});

test('PXKV.REVISION shows every change, also one that has been undone', () => {
  assert.deepEqual(after('SET a other', 'SET a same'), [1, 1]);
  assert.deepEqual(after('SET b 1', 'DEL b'), [1, 1]);
  assert.deepEqual(after('RENAME a b'), [1, 1]);
  assert.equal(after('DEL a')[0], 0);
  assert.equal(after('FLUSHALL')[0], 0);
});
