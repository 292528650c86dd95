import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UNLIMITED } from './budget.ts';
import { evaluate } from './testing/evaluate.ts';

const LIMITED = {
  steps: 1e9,
  bytes: UNLIMITED,
  footprintBytes: 8 * 2 ** 20,
  reclaimsGarbage: true,
  collectsGarbage: true,
};

/** Each iteration makes a string `s` of 100 KB, which is 40 MB in all. */
const loopWith = (statement: string): string => `
  local t, text, ids = {}, '', {}
  local function push(s) t = {t, s} end
  local function replace(s) t = {s} end
  local function fill(target, key, s) for j = 1, 1 do target[key] = s end end
  local function churn() local last for j = 1, 400 do last = ('y'):rep(1e5) end return #last end
  for i = 1, 400 do local s = ('x'):rep(1e5) ${statement} end
  return 'done'`;

test('a script does not pay for the values that it has dropped', () => {
  for (const drops of [
    'text = s',
    't[1] = s',
    't[i] = s t[i] = nil',
    'table.insert(t, s) table.remove(t)',
    'local u = {} u.name = s ids[i] = i',
    'local u = {} fill(u, 1, s)',
    'fill(t, 1, s)',
    'replace(s)',
    'local u = {s} u.self = u t = u',
    'local n = #s ids[1] = function() return n end text = s',
    "ids[i] = s:sub(1, 20) ids[-i] = s:match('x$')",
    `ids[i] = cjson.decode('{"id":"01234567890123456789","body":"' .. s .. '"}').id`,
    "for word in s:gmatch('x+') do ids[i] = #word end",
    'if i == 1 then churn() end',
  ])
    assert.doesNotThrow(() => evaluate(loopWith(drops), LIMITED), drops);
});

test('the values of an earlier part of a function make room for a later part', () => {
  const part = "do local t = {} for i = 1, 50 do t[i] = ('x'):rep(1e5) end end ";
  assert.deepEqual(evaluate(`${part.repeat(5)} return 'done'`, LIMITED), ['done']);
});

test('a script pays for every value that it can still reach', () => {
  for (const keeps of [
    't[i] = s',
    't[s .. i] = 1',
    't = {t, s}',
    't = {next = t, value = s}',
    'rawset(t, i, s)',
    'table.insert(t, 1, s)',
    'text = text .. s',
    'push(s)',
    'fill(t, i, s)',
    'local earlier = t t = function() return earlier, s end',
    'local earlier = t t = function() return function() return earlier, s end end',
    'local function size() return #s end local n = size() t[i] = function() return n end',
    'local late ids[i] = function() return late end tostring(ids) late = s',
    'local late local function set() late = s .. i end set() local n = i ids[i] = function() return n end',
    "t[i] = s:gmatch('x')",
    'setmetatable(t, {getmetatable(t), s})',
    'local proxy = newproxy(true) getmetatable(proxy).value = s t[i] = proxy',
    'setfenv(push, {getfenv(push), s})',
    'tostring({s})',
    't[i] = {tostring({}), s, key = 1}',
    't[i] = s:sub(2)',
    "t[i] = loadstring('local s = ... return corou' .. 'tine.wrap(function() return s end)')(s)",
  ])
    assert.throws(() => evaluate(loopWith(keeps), LIMITED), { resource: 'memory' }, keeps);
});

test('an inner function does not get back what only its callers hold', () => {
  for (const script of [
    "local function fill(t) for i = 1, 400 do t[i] = ('x'):rep(1e5) end end fill({})",
    `local all = {} local function add(s) all = {all, s} end local functions = {add}
     local function fill() for i = 1, 400 do functions[1](('x'):rep(1e5)) end end
     local warm = ('x'):rep(2e6) fill()`,
    `local all = {{}} local warm = ('x'):rep(2e6)
     local function fill() for i = 1, 400 do all[1][i] = ('x'):rep(1e5) end end fill()`,
    `local function descend(depth)
       local own, last = ('x'):rep(1e6)
       for i = 1, 50 do last = ('y'):rep(1e5) end
       if depth > 0 then descend(depth - 1) end
       return own
     end descend(20)`,
    "local n = 0 for t in function(_, t) n = n + 1 return n < 400 and {t, ('x'):rep(1e5)} or nil end do end",
  ])
    assert.throws(() => evaluate(script, LIMITED), { resource: 'memory' }, script);
});

test('a collection changes no variable', () => {
  const script = `
    local sum, text, names = 0, '', {'a', 'b'}
    for _, name in ipairs(names) do
      do local unused = 'stale' end
      local captured = name
      local function get() return captured end
      for i = 1, 200 do
        local last
        local j = 0
        while j < 2 do j = j + 1 last = ('x'):rep(1e5) end
        sum, text = sum + i + #last, get()
      end
    end
    return sum, text`;
  assert.deepEqual(evaluate(script, LIMITED), [2 * (20_100 + 200 * 100_000), 'b']);
});
