import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { Failure } from '../../../replica/replica-api.ts';
import { DoneCommands } from './done-commands.ts';
import { PendingRequest } from './reply-queue.ts';

test('commands share an event only if their names, outcomes and durations are equal', () => {
  const seen: string[] = [];
  const done = new DoneCommands((event) => {
    if (event.kind === 'commandDone')
      seen.push(`${event.count} ${event.name} ${event.outcome} ${event.durationMs}`);
  }, 10);
  for (const [name, value, arrivedMs] of [
    ['get', 'a', 1],
    ['get', null, 1],
    ['get', 'b', 2],
    ['get', new ErrorReply('WRONGTYPE'), 2],
    ['incr', new ErrorReply('ERR'), 2],
    ['incr', new Failure('unknown', ''), 2],
    ['incr', new Failure('unknown', ''), 2],
  ] as const)
    done.add(Object.assign(new PendingRequest(), { name, value, arrivedMs }));
  done.report();
  assert.deepEqual(seen, ['2 get ok 9', '1 get ok 8', '1 get error 8', '1 incr error 8', '2 incr unknown 8']);
});
