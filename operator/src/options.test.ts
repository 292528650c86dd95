import assert from 'node:assert/strict';
import { test } from 'node:test';
import { InvalidInput } from '../../node/lib/errors.ts';
import { parseOptions } from './options.ts';
import { VERSION } from './resource/release.ts';

/** No terminal, no variables. */
const NOWHERE = { env: {}, stdout: {} };

test('parseOptions() has a default for everything', () => {
  assert.deepEqual(parseOptions([], NOWHERE), {
    namespaces: [],
    leaseNamespace: undefined,
    leaseName: 'paxoskv-operator',
    healthHost: '::',
    healthPort: 8_081,
    consolePort: undefined,
    podLabels: { 'app.kubernetes.io/name': 'paxoskv-operator' },
    documentation: 'docs',
    log: { format: 'json', level: 'info' },
  });
  for (const ask of ['--help', '-h'])
    assert.match(parseOptions([ask], NOWHERE) as string, /^Manages PaxosKV.*^ {2}--namespaces NAME/ms);
  assert.equal(parseOptions(['--version'], NOWHERE), `paxoskv-operator ${VERSION}`);
});

test('parseOptions() takes lists', () => {
  const options = parseOptions(['--namespaces', 'shop, bank', '--pod-labels=a=b,c/d=e'], NOWHERE);
  assert.ok(typeof options === 'object');
  assert.deepEqual(options.namespaces, ['shop', 'bank']);
  assert.deepEqual(options.podLabels, { a: 'b', 'c/d': 'e' });
});

test('parseOptions() manages all namespaces when their list is empty, as OLM passes it', () => {
  assert.deepEqual(parseOptions(['--namespaces='], NOWHERE), parseOptions([], NOWHERE));
});

test('parseOptions() uses the last value of a repeated option', () => {
  assert.partialDeepStrictEqual(parseOptions(['--health-port=1', '--health-port=2'], NOWHERE), {
    healthPort: 2,
  });
});

test('parseOptions() accepts the URL of the documentation with and without a slash at the end', () => {
  for (const given of ['https://example.com/docs', 'https://example.com/docs/']) {
    const options = parseOptions(['--documentation', given], NOWHERE);
    assert.ok(typeof options === 'object');
    assert.equal(options.documentation, 'https://example.com/docs');
  }
});

test('parseOptions() suggests the correct spelling of an option', () => {
  assert.throws(
    () => parseOptions(['--namespace=shop'], NOWHERE),
    /--help lists \(did you mean --namespaces\?\): it is "--namespace"/,
  );
});

for (const argv of [
  ['--health-port', 'x'],
  ['--console-port', '65536'],
  ['--namespaces', 'Shop'],
  ['--pod-labels', 'a'],
  ['--documentation', 'docs'],
  ['--documentation', 'https://example.com/docs?page=1'],
  ['--log-level', 'loud'],
  ['--nonsense'],
  ['word'],
]) {
  test(`parseOptions() refuses ${argv.join(' ')}`, () =>
    assert.throws(() => parseOptions(argv, NOWHERE), InvalidInput));
}
