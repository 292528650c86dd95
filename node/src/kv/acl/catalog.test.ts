import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rulesOf } from '../rules/selection.ts';
import { commandsIn, isCommandNameIn } from './catalog.ts';

test('a category lists each command once', () => {
  for (const category of ['connection', 'slow', 'keyspace']) {
    const names = commandsIn(category);
    assert.deepEqual(names, [...new Set(names)]);
  }
  assert.ok(commandsIn('CONNECTION').includes('command'));
});

test('a name is known from the version of its command on, or always if Redis 7.2 has it', () => {
  const names = ['get', 'xgroup', 'xgroup|create', 'client|kill', 'migrate', 'delifeq', 'get|x', 'nonsense'];
  assert.deepEqual(
    names.filter((name) => isCommandNameIn(rulesOf(3).supports, name)),
    ['get', 'xgroup', 'xgroup|create', 'client|kill', 'migrate'],
  );
  assert.ok(isCommandNameIn(rulesOf(4).supports, 'delifeq'));
});
