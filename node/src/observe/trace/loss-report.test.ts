import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LossReport } from './loss-report.ts';

test('LossReport logs totals with the latest reason, and never the credentials of the collector', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const messages: string[] = [];
  const losses = new LossReport('http://user:secret@collector:4318/v1/traces?key=secret', (message) =>
    messages.push(message),
  );
  losses.addDroppedSpans(1, undefined);
  losses.addDroppedSpans(2, undefined);
  t.mock.timers.tick(100);
  losses.addDroppedSpans(512, new Error('connect ECONNREFUSED, with the header secret'));
  losses.addUntracedRequest();
  assert.deepEqual(messages.splice(0), ['dropped 3 spans: the export queue is full']);
  losses.flush();
  assert.deepEqual(messages, [
    'dropped 512 spans: the export to http://collector:4318/v1/traces failed: ECONNREFUSED',
    'did not trace 1 requests: too many are in flight; lower the sampling ratio',
  ]);
});
