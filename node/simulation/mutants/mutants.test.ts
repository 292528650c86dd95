import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import path from 'node:path';
import { test } from 'node:test';
import { readKnownSeeds } from './known-seeds.ts';
import { mutate, type Mutant } from './mutant.ts';
import { MUTANTS } from './mutants.ts';

const nodeFolder = path.join(import.meta.dirname, '..', '..');

test('every mutant still applies: its text stands in its file exactly once', () => {
  for (const mutant of MUTANTS) {
    const text = readFileSync(path.join(nodeFolder, mutant.file), 'utf8');
    assert.notEqual(mutate(text, mutant), text, mutant.name);
  }
});

test('no mutant is a syntax error, which would make it fail for the wrong reason', () => {
  for (const mutant of MUTANTS) {
    const text = mutate(readFileSync(path.join(nodeFolder, mutant.file), 'utf8'), mutant);
    assert.doesNotThrow(() => stripTypeScriptTypes(text), mutant.name);
  }
});

test('no mutant uses a private name that its file has lost, which would make it fail for the wrong reason', () => {
  for (const { name, file, by } of MUTANTS) {
    const declared = new Set(readFileSync(path.join(nodeFolder, file), 'utf8').match(/#\w+/g));
    assert.deepEqual(by.match(/#\w+/g)?.filter((used) => !declared.has(used)) ?? [], [], name);
  }
});

test('the test that detects a mutant is below node/, which is all that is copied for it', () => {
  const files = MUTANTS.flatMap(({ seenBy }) => seenBy?.file ?? []);
  assert.deepEqual(
    files.filter((file) => !existsSync(path.join(nodeFolder, file))),
    [],
  );
});

test('every mutant names the test that detects it, or has a seed that --record has saved', () => {
  const seeds = readKnownSeeds();
  assert.deepEqual(
    MUTANTS.filter(({ name, seenBy }) => seenBy === undefined && !seeds.has(name)).map(({ name }) => name),
    [],
  );
});

test('no two mutants have one name', () => {
  assert.equal(new Set(MUTANTS.map(({ name }) => name)).size, MUTANTS.length);
});

test('mutate() refuses a text that is not there, or there twice', () => {
  const mutant: Mutant = { name: 'm', file: 'f.ts', replace: 'a', by: 'b', why: 'because' };
  assert.equal(mutate('xax', mutant), 'xbx');
  assert.throws(() => mutate('x', mutant), /mutant "m" does not apply: its text stands 0 times in f.ts/);
  assert.throws(() => mutate('aa', mutant), /stands 2 times in f.ts/);
});
