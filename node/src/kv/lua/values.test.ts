import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import { evaluate } from './testing/evaluate.ts';
import { LuaTable, type LuaValue } from './values.ts';

test('a table holds what a map holds, and its length is a border', async () => {
  const keys = fc.oneof(
    fc.integer({ min: -2, max: 20 }),
    fc.constantFrom('1', 'a', 'b', '', 1.5, true, false),
  );
  const changes = fc.array(fc.tuple(keys, fc.constantFrom(undefined, undefined, false, 1)), {
    size: 'large',
  });
  await fc.assert(
    fc.property(changes, (list) => {
      const table = new LuaTable();
      const model = new Map<LuaValue, LuaValue>();
      for (const [key, value] of list) {
        assert.equal(table.get(key), model.get(key));
        table.set(key, value);
        if (value === undefined) model.delete(key);
        else model.set(key, value);
        assert.ok((table.length() === 0 || model.has(table.length())) && !model.has(table.length() + 1));
      }
      table.forEach((value, key) => assert.ok(model.get(key) === value && model.delete(key)));
      assert.equal(model.size, 0);
    }),
  );
});

test('a traversal gives the elements, then the fields as they were added, and may remove them', () => {
  const source = `
    local t, seen = {z = 1, [2] = 1, a = 1, [9] = 1, [1] = 1}, ''
    for key in pairs(t) do seen = seen .. key t[key] = nil end
    return seen, next(t)`;
  assert.deepEqual(evaluate(source), ['12za9', undefined]);
});

test('one access finds its field wherever a table has it', () => {
  const results = evaluate(`
    local function x(t) return t.x end
    local moved = {a = 1, b = 2, c = 3, x = 4}
    local before = x(moved)
    moved.a, moved.b, moved.c = nil
    for i = 1, 20 do moved['k' .. i] = i end
    local removed = setmetatable({x = 5}, {__index = {x = 6}})
    local own = x(removed)
    removed.x = nil
    return before, x(moved), own, x(removed), x({y = 'x'}), x({y = 7, x = 8}), x({})`);
  assert.deepEqual(results, [4, 4, 5, 6, undefined, 8, undefined]);
});
