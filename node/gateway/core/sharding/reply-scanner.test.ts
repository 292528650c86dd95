import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReplyScanner } from './reply-scanner.ts';

const REPLIES = [
  '+OK\r\n',
  '-ERR *5 is a long message that has no length\r\n',
  ':-12\r\n',
  '$-1\r\n',
  '$0\r\n\r\n',
  '$6\r\n\r\n*2\r\n\r\n',
  '*-1\r\n',
  '*0\r\n',
  '*2\r\n*2\r\n_\r\n#t\r\n*0\r\n',
  '%2\r\n+a\r\n,1.5\r\n+b\r\n~1\r\n(123456789012345678901234567890\r\n',
  '=7\r\ntxt:a\nb\r\n',
  '>2\r\n$10\r\ninvalidate\r\n_\r\n',
];

test('replies of every type are found, however the output is divided', () => {
  const output = REPLIES.join('');
  for (const bytes of [1, 2, 5, output.length]) {
    const scanner = new ReplyScanner();
    const found = [''];
    for (let start = 0; start < output.length; start += bytes) {
      const text = output.slice(start, start + bytes);
      for (let at = 0; at < text.length;) {
        found[found.length - 1] += text.slice(at, (at = scanner.read(text, at)));
        if (scanner.isBetweenReplies) found.push('');
      }
    }
    assert.deepEqual(found, [...REPLIES, '']);
  }
});
