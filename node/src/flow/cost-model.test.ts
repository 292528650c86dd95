import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeAsUser } from '../kv/wrappers/as-user-command.ts';
import { inDatabase } from '../kv/wrappers/in-database.ts';
import { INTERNAL, SCRIPT_CODES } from '../kv/wrappers/internal-codes.ts';
import { encodeOnce } from '../kv/wrappers/session-command.ts';
import { CostModel } from './cost-model.ts';
import { KNOWN_SCRIPTS_MAX, WINDOW_COST } from './limits.ts';

const EVAL = SCRIPT_CODES.eval;
const SET = 2;

test('the first script fills the window, and later ones cost what the same script cost before', () => {
  const costs = new CostModel();
  assert.ok(costs.expectedWork(EVAL, ['slow', '0']) >= WINDOW_COST);
  costs.learn(EVAL, ['slow', '0'], 90_000);
  costs.learn(EVAL, ['quick', '0'], 10);
  assert.equal(costs.expectedWork(EVAL, ['slow', '0']), 90_000);
  assert.equal(costs.expectedWork(EVAL, ['quick', '0']), 10);
});

test('a program that generates a new script for each request is not limited to one at a time', () => {
  const costs = new CostModel();
  for (let number = 0; number < 4 * KNOWN_SCRIPTS_MAX; number += 1)
    costs.learn(EVAL, [`return ${number}`, '0'], 4);
  const expected = costs.expectedWork(EVAL, ['return "new"', '0']);
  assert.ok(expected < WINDOW_COST / 10 && expected > 4, String(expected));
});

test('one expensive request is soon forgotten', () => {
  const costs = new CostModel();
  costs.learn(SET, ['k', 'v'], 1_000_000);
  for (let count = 0; count < 20; count += 1) costs.learn(SET, ['k', 'v'], 2);
  assert.ok(costs.expectedWork(SET, ['k', 'v']) < 4);
});

test('the script of a restricted user costs the same as any other', () => {
  const costs = new CostModel();
  costs.learn(EVAL, ['slow', '0'], 90_000);
  const wrapped = encodeAsUser({ user: 'app', proof: '' }, EVAL, ['slow', '0']);
  assert.equal(costs.expectedWork(INTERNAL.asUser, wrapped), 90_000);
});

test('wrappers for a user, a session and a database do not change the work of a command', () => {
  const costs = new CostModel();
  const { code, args } = inDatabase(3, 'write', SET, ['k', 'v']);
  const once = encodeOnce({ session: 's', sequence: 1 }, 'f', code, args);
  const wrapped = encodeAsUser({ user: 'app', proof: '' }, INTERNAL.once, once);
  costs.learn(INTERNAL.asUser, wrapped, 40);
  assert.equal(costs.expectedWork(SET, ['k', 'v']), 40);
  assert.equal(costs.expectedWork(code, args), 40);
});
