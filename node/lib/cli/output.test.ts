import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytesText, Output, type Streams, tableOf } from './output.ts';
import { Progress } from './progress.ts';

function recorded(isTerminal: boolean): { streams: Streams; out: string[]; error: string[] } {
  const out: string[] = [];
  const error: string[] = [];
  const streams: Streams = {
    out: (text) => out.push(String(text)),
    error: (text) => error.push(text),
    outIsTerminal: isTerminal,
    errorIsTerminal: isTerminal,
  };
  return { streams, out, error };
}

test('tableOf() aligns columns, and shows a missing value as a dash', () => {
  const rows = [
    { id: 'a', slot: 7, ready: true, reasons: [] },
    { id: 'bcd', slot: null, ready: false, reasons: ['one', 'two'] },
  ];
  const columns = [
    { field: 'id' },
    { field: 'slot', align: 'right' as const },
    { field: 'ready' },
    { field: 'reasons' },
  ];
  assert.equal(
    tableOf(rows, columns),
    'ID   SLOT  READY  REASONS\na       7  yes\nbcd     -  no     one; two\n',
  );
});

test('Output gives programs JSON and nothing else', () => {
  const { streams, out, error } = recorded(true);
  const output = new Output(true, streams);
  output.rows([{ a: 1 }], [{ field: 'a' }]);
  output.note('for people');
  output.row({ b: 2 }, 'text');
  assert.deepEqual(out, ['[\n  {\n    "a": 1\n  }\n]\n', '{"b":2}\n']);
  assert.deepEqual(error, []);
});

test('Progress draws on a terminal only, on standard error, and clears its line', () => {
  const piped = recorded(false);
  const quiet = new Progress(piped.streams, 'backup');
  quiet.show(0.5, 'x');
  quiet.end();
  assert.deepEqual([...piped.out, ...piped.error], []);
  const { streams, out, error } = recorded(true);
  const progress = new Progress(streams, 'backup');
  progress.show(0.5, '7 MiB');
  progress.end();
  progress.end();
  assert.deepEqual(out, []);
  assert.equal(error.length, 2);
  assert.match(error[0] ?? '', /backup \[#{15}\.{15}\] {2}50% 7 MiB$/);
});

test('bytesText() has three digits at most', () => {
  assert.deepEqual([0, 1023, 1024, 150 * 1024, 3 * 1024 ** 3].map(bytesText), [
    '0 B',
    '1023 B',
    '1.0 KiB',
    '150 KiB',
    '3.0 GiB',
  ]);
});

const HOSTILE = 'é\u001b\u007f\u009b\u061c\u202e\u2066\u2028';
const ESCAPED = 'é\\u001b\\u007f\\u009b\\u061c\\u202e\\u2066\\u2028';

test('Output escapes control characters in text and in JSON, which keeps its value', () => {
  for (const json of [false, true]) {
    const { streams, out, error } = recorded(false);
    const output = new Output(json, streams);
    const row = { key: HOSTILE };
    output.row(row, HOSTILE);
    output.rows([row], [{ field: 'key' }]);
    output.result(row, HOSTILE);
    output.no(row, HOSTILE);
    output.warn(HOSTILE);
    assert.equal([...out, ...error].filter((text) => text.includes(ESCAPED)).length, 5);
    if (json) assert.deepEqual(JSON.parse(out[0] ?? ''), row);
  }
});

test('a value is escaped for a terminal, and exact for a pipe', () => {
  for (const isTerminal of [false, true]) {
    const { streams, out } = recorded(isTerminal);
    new Output(false, streams).bytes(Buffer.from(`a\n${HOSTILE}`));
    assert.equal(out.join(''), isTerminal ? `a\n${ESCAPED}\n` : `a\n${HOSTILE}`);
  }
});

test('tableOf() accepts more rows than a function call can have arguments', () => {
  const rows = Array.from({ length: 150_000 }, (_, slot) => ({ slot }));
  const table = tableOf(rows, [{ field: 'slot', align: 'right' }]);
  assert.equal(table.slice(0, 14), '  SLOT\n     0\n');
  assert.equal(table.slice(-7), '149999\n');
});

test('tableOf() shows a text that is also the name of a property of every object', () => {
  const rows = [{ name: 'constructor' }, { name: '__proto__' }];
  assert.equal(tableOf(rows, [{ field: 'name' }]), 'NAME\nconstructor\n__proto__\n');
});
