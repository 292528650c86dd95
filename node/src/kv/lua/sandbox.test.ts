import assert from 'node:assert/strict';
import { test } from 'node:test';
import { evaluate } from './testing/evaluate.ts';

test('nothing that runs share can be changed', () => {
  const shared = [
    '_G',
    'getfenv(type)',
    'getmetatable(_G)',
    "getmetatable('')",
    'string',
    'table',
    'math',
    'coroutine',
    'cjson',
    'cmsgpack',
    'struct',
    'bit',
  ];
  const changes = [
    't.x = 1',
    't[next(t)] = nil',
    'rawset(t, 1, 1)',
    'setmetatable(t, nil)',
    'table.insert(t, 1)',
    'setmetatable({}, {__newindex = t}).x = 1',
  ];
  for (const table of shared) {
    for (const change of changes)
      assert.throws(() => evaluate(`local t = ${table} ${change}`), /Attempt to modify a readonly table/);
  }
  assert.throws(() => evaluate('setfenv(type, {})'), /cannot change environment/);
  assert.throws(() => evaluate('setmetatable(cjson.null, {})'), /table expected, got userdata/);
});

test('names of the system and of JavaScript do not exist', () => {
  for (const name of [
    'os',
    'io',
    'debug',
    'require',
    'dofile',
    'process',
    'globalThis',
    'K',
    'self',
    'runtime',
    '__proto__',
  ]) {
    assert.throws(() => evaluate(`return ${name}`), {
      message: `user_script:1: Script attempted to access nonexistent global variable '${name}'`,
    });
  }
  assert.deepEqual(evaluate("return ({}).constructor or ('').length or math.__proto__"), [undefined]);
});
