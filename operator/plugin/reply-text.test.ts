import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import * as fc from '../../node/lib/testing/fast-check.ts';
import { bytesOf, wordsOf } from './redis-session.ts';
import { type Reply, ReplyReader } from './reply-reader.ts';
import { json, raw, readable } from './reply-text.ts';

/** Feeds the parser one byte at a time. A space stands for a line ending. */
function read(wire: string): Promise<Reply> {
  const bytes = Buffer.from(`${wire} `.replaceAll(' ', '\r\n'), 'latin1');
  return new ReplyReader(Readable.from([...bytes].map((byte) => Buffer.of(byte)))).next();
}

test('replies of both protocols are shown for people, for pipes and as JSON', async () => {
  const forms = {
    ':9223372036854775807': ['(integer) 9223372036854775807', '9223372036854775807', '9223372036854775807'],
    '*2 *2 $1 a $-1 *0': ['1) 1) "a"\n   2) (nil)\n2) (empty array)', 'a\n\n', '[["a",null],[]]'],
    '%2 +a ,inf +b #t': ['1# a => (double) inf\n2# b => (true)', 'a\ninf\nb\nt', '{"a":"inf","b":true}'],
    '$3 \xFF ': ['"\\xff\\r\\n"', '\xFF\r\n', '{"base64":"/w0K"}'],
    '=6 txt:hi': ['hi', 'hi', '"hi"'],
    '-ERR': ['(error) ERR', 'ERR', '{"error":"ERR"}'],
  };
  for (const [wire, expected] of Object.entries(forms)) {
    const reply = await read(wire);
    assert.deepEqual([readable(reply), raw(reply), json(reply)], expected);
  }
  await assert.rejects(read('*2 :1'), /closed/);
});

test('any string is shown without control characters, and can be typed again', async () => {
  const binary = fc.uint8Array().map((bytes) => Buffer.from(bytes).toString('latin1'));
  await fc.assert(
    fc.property(fc.oneof(binary, binary.map(bytesOf)), (text) => {
      const shown = readable({ type: 'string', text });
      assert.doesNotMatch(shown, /\p{Cc}/u);
      assert.deepEqual(wordsOf(bytesOf(shown)), [text]);
    }),
  );
});
