import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultRunOf, selects, settingsFor, whyUnmatched } from './test-suites.ts';

const QUICK = 'node/src/flow/memory/reply-memory.test.ts';
const CLUSTER = 'test/gateway/memory.test.ts';
const LONG = 'test/memory/no-kill.test.ts';
const STORY = 'test/e2e/out-of-memory.test.ts';
const FILES = [QUICK, CLUSTER, LONG, STORY];

const selected = (filter: string): string[] => FILES.filter((file) => selects(filter, file));

test('a run without a filter includes no long test', () => {
  assert.deepEqual(FILES.map(defaultRunOf), ['quick', 'clusters', undefined, undefined]);
});

test('a word or the beginning of a folder selects no long test', () => {
  assert.deepEqual(selected('memory'), [QUICK, CLUSTER]);
  assert.deepEqual(selected('test/'), [CLUSTER]);
  for (const filter of ['no-kill', 'test/mem', 'memory/no-kill']) assert.deepEqual(selected(filter), []);
});

test('a path that begins with its folder selects a long test', () => {
  for (const filter of ['test/memory', 'test/memory/', 'test/memory/no-kill', LONG])
    assert.deepEqual(selected(filter), [LONG]);
  assert.deepEqual(selected('test/memory/other'), []);
});

test('no filter selects a test that needs its own script', () => {
  for (const filter of ['test/e2e', STORY]) assert.deepEqual(selected(filter), []);
});

test('a filter that matches only long tests is answered with the command that runs them', () => {
  assert.match(whyUnmatched('no-kill', FILES), /use "npm test -- test\/memory"/);
  assert.match(whyUnmatched('test/e2e', FILES), /use "npm run test:e2e"/);
});

test('files of several suites run with the lowest concurrency and the longest timeout', () => {
  const alerts = 'test/alerts/members.test.ts';
  assert.deepEqual(settingsFor([alerts]), { concurrency: 4, timeoutMs: 600_000, isVerbose: true });
  assert.deepEqual(settingsFor([QUICK, alerts, LONG]), {
    concurrency: 1,
    timeoutMs: Infinity,
    isVerbose: true,
  });
});

test('load tests run one at a time, and only failures are shown', () => {
  assert.partialDeepStrictEqual(settingsFor(['test/load/pressure.test.ts']), {
    concurrency: 1,
    isVerbose: false,
  });
});
