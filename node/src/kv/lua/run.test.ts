import assert from 'node:assert/strict';
import { test } from 'node:test';
import { budget, BudgetExceeded } from './budget.ts';
import { createGlobals } from './sandbox.ts';
import { evaluate, SETTINGS } from './testing/evaluate.ts';

const globals = createGlobals({
  spent: () => [SETTINGS.steps - budget.steps, SETTINGS.bytes - budget.bytes],
});

const PROBE = `
  local depth = 0
  local function recurse() depth = depth + 1 recurse() end
  pcall(recurse)
  local t = {3, 1, 2, z = 1 / 3, a = ('%5.1f'):format(1.5 ^ 2.5):gsub('%s', '_')}
  table.sort(t)
  local json = cjson.encode(cmsgpack.unpack(cmsgpack.pack(t)))
  return json, tostring(type), math.random(1e6), depth, coroutine.running(), loadstring('return _VERSION')(), spent()`;

test('a run has the same results and costs whatever ran before it', () => {
  const first = evaluate(PROBE, { globals });
  const disturbance = `
    tostring({}) tostring(type) math.randomseed(7) cjson.encode_number_precision(2) setfenv(0, {})
    coroutine.wrap(function() string.rep('a', 2^30) end)()`;
  assert.throws(() => evaluate(disturbance, { globals }), BudgetExceeded);
  assert.deepEqual(evaluate(PROBE, { globals }), first);
});

test('results and costs are those of the agreed version, which replicas of other releases count on', () => {
  assert.deepEqual(evaluate(PROBE, { globals }), [
    '{"1":1,"2":2,"3":3,"z":0.33333333333333,"a":"__2.8"}',
    'function: 0x000000000001',
    170_829,
    540,
    undefined,
    'Lua 5.1',
    62_619,
    8680,
  ]);
});

test('the seed of the host decides the random numbers', () => {
  const seeded = evaluate('return math.random()', { seed: 42 });
  assert.deepEqual(seeded, evaluate('math.randomseed(42) return math.random()'));
  assert.notDeepEqual(seeded, evaluate('return math.random()', { seed: 43 }));
});
