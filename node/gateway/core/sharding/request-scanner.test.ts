import assert from 'node:assert/strict';
import { test } from 'node:test';
import { request } from '../../../src/servers/resp/testing/raw-client.ts';
import { type RequestHead, RequestScanner } from './request-scanner.ts';

function scan(input: string, chunkBytes: number): RequestHead[] {
  const scanner = new RequestScanner(0);
  const heads: RequestHead[] = [];
  for (let at = 0; at < input.length; at += chunkBytes) {
    scanner.add(input.slice(at, at + chunkBytes));
    for (let head = scanner.next(); head !== undefined; head = scanner.next()) heads.push(head);
  }
  assert.deepEqual([scanner.passed, scanner.memoryBytes], [input.length, 0]);
  return heads;
}

test('requests are found however the input is divided', () => {
  const many = Array.from({ length: 40 }, (_, index) => String(index));
  const requests: [string, string[]][] = [
    [request('SET', '*1\r\n', ''), ['SET', '*1\r\n', '']],
    ['\r\n', []],
    ['*-1\r\n', []],
    ['get "a b"\n', ['get', 'a b']],
    [request('SET', 'k', '$'.repeat(70_000), 'NX'), ['SET', 'k']],
    [request(...many), many.slice(0, 16)],
  ];
  const texts = requests.map(([text]) => text);
  const wordCounts = [3, 0, 0, 2, 4, 40];
  const expected = requests.map(([, words], index) => ({
    start: texts.slice(0, index).join('').length,
    words,
    wordCount: wordCounts[index],
    isComplete: true,
    end: texts.slice(0, index + 1).join('').length,
  }));
  for (const bytes of [1, 2, 7, 65_536, 100_000]) assert.deepEqual(scan(texts.join(''), bytes), expected);
});

test('malformed input is passed on at once, so that the replica can report it', () => {
  for (const input of [
    '*x\r\nPING\r\n',
    '*1\r\n:',
    '*1\r\n$-1\r\n',
    'GET "a\n',
    '\u0016',
    'x'.repeat(70_000),
  ])
    assert.deepEqual(
      scan(input, 1000).map(({ start, words, isComplete }) => [start, words, isComplete]),
      [[0, [], false]],
    );
});
