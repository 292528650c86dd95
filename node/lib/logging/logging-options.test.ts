import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loggingOptions, type Surroundings } from './logging-options.ts';

const NOWHERE: Surroundings = { env: {}, stdout: {} };
const TERMINAL: Surroundings = { env: {}, stdout: { isTTY: true } };
const POD: Surroundings = { env: { PAXOSKV_LOG_FORMAT: 'text', PAXOSKV_LOG_LEVEL: 'warn' }, stdout: {} };

function choose(where: Surroundings, format?: string, level?: string) {
  return loggingOptions({ format, level }, where);
}

test('loggingOptions() is for a person at a terminal and for programs elsewhere', () => {
  assert.deepEqual(choose(TERMINAL), { format: 'text', level: 'info' });
  assert.deepEqual(choose(NOWHERE), { format: 'json', level: 'info' });
});

test('loggingOptions() takes an option before a variable, and a variable before the default', () => {
  assert.deepEqual(choose(POD), { format: 'text', level: 'warn' });
  assert.deepEqual(choose(POD, 'json', 'trace'), { format: 'json', level: 'trace' });
});

test('loggingOptions() refuses what it does not know, by the name under which it was given', () => {
  assert.throws(
    () => choose(NOWHERE, 'xml'),
    /^InvalidInput: --log-format must be text or json: it is "xml"$/,
  );
  assert.throws(
    () => choose(NOWHERE, 'text', 'loud'),
    /^InvalidInput: --log-level must be one of error, warn/,
  );
  const env = { PAXOSKV_LOG_FORMAT: 'json', PAXOSKV_LOG_LEVEL: '' };
  assert.throws(() => choose({ env, stdout: {} }), /^InvalidInput: \$PAXOSKV_LOG_LEVEL must be one of/);
  assert.throws(
    () => choose({ env: { PAXOSKV_LOG_FORMAT: 'x' }, stdout: {} }),
    /^InvalidInput: \$PAXOSKV_LOG_FORMAT must be/,
  );
});
