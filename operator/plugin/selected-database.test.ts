import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Reply } from './typed-reply.ts';
import { SelectedDatabase } from './selected-database.ts';

const OK: Reply = { type: 'status', text: 'OK' };
const QUEUED: Reply = { type: 'status', text: 'QUEUED' };
const ERROR: Reply = { type: 'error', text: 'ERR DB index is out of range' };

test('only a SELECT that was executed changes the database, and RESET returns to 0', () => {
  const database = new SelectedDatabase();
  const dialogue: readonly (readonly [string, Reply, number])[] = [
    ['select 1', OK, 1],
    ['SELECT 99', ERROR, 1],
    ['SET 2 2', OK, 1],
    ['MULTI', OK, 1],
    ['SELECT 2', QUEUED, 1],
    ['EXEC', { type: 'null' }, 1],
    ['MULTI', OK, 1],
    ['SET a b', QUEUED, 1],
    ['SELECT 3', QUEUED, 1],
    ['SELECT 99', QUEUED, 1],
    ['EXEC', { type: 'array', items: [OK, OK, ERROR] }, 3],
    ['RESET', { type: 'status', text: 'RESET' }, 0],
  ];
  for (const [line, reply, expected] of dialogue) {
    database.note(line.split(' '), reply);
    assert.equal(database.index, expected, line);
  }
});
