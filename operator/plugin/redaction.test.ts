import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { redactedLine } from './redaction.ts';
import { REPORTED_EVENTS } from './reported-events.ts';

const SOURCE = { time: '2026-03-01T14:30:00.000000000Z', pod: 'demo-0', container: 'node' };

const reported = (line: object | string, container = 'node'): string =>
  JSON.stringify(
    redactedLine({ ...SOURCE, container, text: typeof line === 'string' ? line : JSON.stringify(line) }),
  );

test('a listed event keeps its message and its listed fields, and loses the others', () => {
  const line = { level: 'info', event: 'caught-up', message: 'caught up to slot 7', slot: 7 };
  assert.deepEqual(JSON.parse(reported({ ...line, key: 'private' })), { ...line, ...SOURCE });
});

test('other events and plain text keep no content, in any container', () => {
  for (const container of ['node', 'prepare', 'restore', 'archiver', 'gateway'])
    for (const line of [
      { event: 'script-log', message: 'private' },
      { event: 'from-a-later-release', message: 'private', name: 'private' },
      { message: 'private' },
      'Dropped: the hash "private"',
    ])
      assert.doesNotMatch(reported(line, container), /private/);
  assert.match(reported('FATAL ERROR: Reached heap limit Allocation failed'), /heap limit/);
});

test('the key that release 0.6.0 logs for a doubtful pop is left out', () => {
  for (const event of ['pops-dropped', 'pops-requeued']) {
    const message = `1 element popped from ${JSON.stringify('a"private"b')} in database 0 may have been lost`;
    assert.match(reported({ event, message }), /popped from \[redacted\] in database 0/);
  }
});

test('every listed event is in the manual', () => {
  const page = readFileSync(path.join(import.meta.dirname, '../../docs/reference/logs.md'), 'utf8');
  assert.deepEqual(
    [...REPORTED_EVENTS].filter((event) => !page.includes(`| \`${event}\` |`)),
    [],
  );
});
