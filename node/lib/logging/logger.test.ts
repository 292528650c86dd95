import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../testing/fast-check.ts';
import { LEVELS } from './level.ts';
import { MOMENT, WrittenLines } from './testing/written-lines.ts';

test('a text line has the time, the level and the message', () => {
  const written = new WrittenLines('info');
  written.logger.log('info', 'started', 'it starts', { release: '1' });
  written.logger.log('error', 'ended', 'it ends');
  assert.deepEqual(written.lines, [`${MOMENT} info  it starts`, `${MOMENT} error it ends`]);
  assert.deepEqual(written.levels, ['info', 'error']);
});

test('a JSON line has the common fields, the context and the fields of the event', () => {
  const written = new WrittenLines('info', 'json');
  written.logger.context = () => ({ cluster: 'c', replica: 'r', ballot: undefined });
  written.logger.log('warn', 'no-space', 'no space for it', { slot: 7 });
  assert.deepEqual(written.lines, [
    `{"time":"${MOMENT}","level":"warn","event":"no-space","message":"no space for it","cluster":"c","replica":"r","slot":7}`,
  ]);
});

test('each level includes the more important ones', () => {
  for (const [index, level] of LEVELS.entries()) {
    const written = new WrittenLines(level, 'json');
    for (const each of LEVELS) written.logger.log(each, 'event', 'text');
    assert.deepEqual(
      written.records.map((record) => record['level']),
      LEVELS.slice(0, index + 1),
    );
  }
});

test('a change of the log level counts from the next line on and is logged once, whatever the level', () => {
  const written = new WrittenLines('error');
  written.logger.log('debug', 'a', 'unheard');
  written.logger.setLevel('debug', 'a test');
  written.logger.setLevel('debug', 'a test');
  written.logger.log('debug', 'a', 'heard');
  written.logger.setLevel('error', 'a test');
  written.logger.log('debug', 'a', 'unheard');
  assert.deepEqual(
    written.lines.map((line) => line.slice(MOMENT.length + 1)),
    [
      'info  a test changed the log level from error to debug',
      'debug heard',
      'info  a test changed the log level from debug to error',
    ],
  );
});

test('of a flood of one event 100 lines pass, the rest is counted, and other events are not delayed', () => {
  const written = new WrittenLines('info', 'json');
  for (let lines = 0; lines < 1_000; lines += 1) written.logger.log('warn', 'flood', `no. ${lines}`);
  written.logger.log('info', 'other', 'heard');
  assert.equal(written.lines.length, 101);
  written.windowEnds();
  const sum = written.records.at(-1);
  assert.deepEqual(
    [sum?.['event'], sum?.['level'], sum?.['of'], sum?.['lines']],
    ['lines-left-out', 'warn', 'flood', 900],
  );
  assert.equal(written.lines.length, 102);
  written.logger.log('warn', 'flood', 'again');
  assert.equal(written.lines.length, 103);
});

test('debug and trace messages are throttled too', () => {
  const written = new WrittenLines('trace');
  for (let lines = 0; lines < 10_005; lines += 1) written.logger.log('trace', 'sent', 'a message');
  assert.equal(written.lines.length, 10_000);
  written.logger.close();
  assert.match(written.lines.at(-1) ?? '', /omitted 5 more messages for the event sent$/);
});

test('an idle logger has no timer', () => {
  const written = new WrittenLines('info');
  written.logger.log('debug', 'a', 'unheard');
  assert.equal(written.waiting, 0);
  written.logger.log('info', 'a', 'heard');
  assert.equal(written.waiting, 1);
  written.windowEnds();
  assert.equal(written.waiting, 0);
  assert.equal(written.lines.length, 1);
});

test('any message becomes one line of bounded length without control characters', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary', maxLength: 100 }), fc.nat(2), (text, times) => {
      const message = text.repeat(times === 2 ? 1_000 : times);
      for (const format of ['text', 'json'] as const) {
        const written = new WrittenLines('info', format);
        written.logger.log('info', 'quote', message, { reason: text });
        const [line = ''] = written.lines;
        // oxlint-disable-next-line no-control-regex -- control characters are what this is about
        assert.doesNotMatch(line, /[\u0000-\u001f\u007f-\u009f\u2028\u2029]/);
        assert.ok(line.length < 60_000);
        if (format === 'json') {
          assert.equal(written.records[0]?.['reason'], text);
          if (message.length <= 8_192) assert.equal(written.records[0]['message'], message);
        }
      }
    }),
  );
});
