import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BudgetExceeded } from './budget.ts';
import { evaluate } from './testing/evaluate.ts';

const SMALL = { steps: 500_000, bytes: 4_000_000 };
const DOUBLED = 'local t = {} for i = 1, 15 do t = {t, t, t, t, t} end';

const RUNAWAYS = {
  steps: [
    'while true do end',
    'repeat until false',
    'for i = 1, 0, 0 do end',
    'for _ in math.abs, 1 do end',
    'local function f() return f() end f()',
    'local f = coroutine.wrap(function() while true do coroutine.yield() end end) while true do f() end',
    "string.find(('a'):rep(50), ('a*'):rep(50) .. 'b')",
    "string.find(('a'):rep(1e6), ('a'):rep(1e5) .. 'b', 1, true)",
    "string.find(('('):rep(1e6), '%b()')",
    "local a, b = ('a'):rep(1e6), ('a'):rep(1e6) for i = 1, 100 do local _ = a == b end",
    'local t = {} for i = 1, 2e4 do t[i] = -i end table.sort(t)',
    'table.insert({}, -2^31, 1)',
    "loadstring(('a=1 '):rep(1e4))",
    'cjson.encode_sparse_array(false, 0) cjson.encode{[2^30] = 1}',
    `${DOUBLED} cjson.encode(t)`,
    `${DOUBLED} cmsgpack.pack(t)`,
  ],
  memory: [
    "string.rep('abcd', 2^31 - 1)",
    "local s = 'a' while true do s = s .. s end",
    "local s, t = ('a'):rep(1e5), {} for i = 1, 100 do s = s .. i t[i] = s end",
    'local t while true do t = {t} end',
    'local f while true do local g = f f = function() return g end end',
    "local s = ('a'):rep(1e5) s:gsub('.', s)",
    "table.concat({1, 2, 3, 4, 5, 6}, ('a'):rep(1e6))",
    'local t, f = {}, function() end for i = 1, 1e9 do t[i] = coroutine.create(f) end',
  ],
};

for (const [resource, scripts] of Object.entries(RUNAWAYS)) {
  test(`runaway scripts end by the budget of ${resource}`, () => {
    for (const script of scripts) assert.throws(() => evaluate(script, SMALL), { resource }, script);
  });
}

test('no script can catch the end of its budget', () => {
  for (const attempt of [
    'pcall(f)',
    'xpcall(f, type)',
    'xpcall(error, f)',
    'load(f)',
    'coroutine.resume(coroutine.create(f))',
  ]) {
    assert.throws(
      () => evaluate(`local function f() while true do end end ${attempt}`, SMALL),
      BudgetExceeded,
      attempt,
    );
  }
});

test('a loop that appends to a local string pays for each byte once', () => {
  assert.deepEqual(
    evaluate("local s = '' for i = 1, 2e4 do s = s .. 'ten bytes.' end return #s", SMALL),
    [200_000],
  );
});
