import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { temporaryDirectory } from '../../src/storage/testing/temporary-directory.ts';
import { readAddressFile } from './address-list.ts';

function read(t: TestContext, content: string | Buffer): string[] {
  const file = path.join(temporaryDirectory(t, 'addresses'), 'list');
  writeFileSync(file, content);
  return readAddressFile('--list', file);
}

test('a file lists the same addresses in every layout, encoding and style of line ends', (t) => {
  const texts = [
    'a:1,b,[::1]:3',
    'a:1\nb\n[::1]:3\n',
    '# Zürich, west\n\n\ta:1 , b, # two\n[::1]:3  \n\n',
  ].flatMap((text) => ['\n', '\r\n', '\r'].map((end) => text.replaceAll('\n', end)));
  for (const text of texts) {
    const utf16 = Buffer.from(`\uFEFF${text}`, 'utf16le');
    for (const content of [text, `\uFEFF${text}`, utf16, Buffer.from(utf16).swap16()])
      assert.deepEqual(read(t, content), ['a:1', 'b', '[::1]:3'], JSON.stringify(content));
  }
  assert.deepEqual(read(t, Buffer.from('a # Zürich', 'latin1')), ['a']);
});

test('a file with only comments or white space lists nothing', (t) => {
  for (const content of ['', '\uFEFF\r\n', '# later\n']) assert.deepEqual(read(t, content), []);
});

test('UTF-16 without a byte order mark is refused', (t) => {
  assert.throws(() => read(t, Buffer.from('a:1', 'utf16le')), /line 1.* or UTF-16 with a byte order mark/);
});

test('a line that would be misread is refused with its number', (t) => {
  for (const content of [
    ...['b 6379', 'b;c', '"b"', 'b\u200B'].map((line) => `a\n${line}`),
    Buffer.from('a\nzürich', 'latin1'),
    Buffer.from('\uFEFFa\nbc', 'utf16le').subarray(0, -1),
  ])
    assert.throws(() => read(t, content), /--list \(line 2\) must be addresses separated by commas/);
});
