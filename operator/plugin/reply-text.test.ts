import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RespReader } from '../../node/lib/redis/resp-reader.ts';
import * as fc from '../../node/lib/testing/fast-check.ts';
import { bytesOf, wordsOf } from './redis-session.ts';
import { json, raw, readable } from './reply-text.ts';
import { type Reply, TYPED_REPLIES } from './typed-reply.ts';

/** A space stands for a line ending. */
function read(wire: string): Reply {
  const bytes = Buffer.from(`${wire} `.replaceAll(' ', '\r\n'), 'latin1');
  return (
    new RespReader(TYPED_REPLIES).read({ buffer: bytes, at: 0 }) ?? assert.fail('the reply is incomplete')
  );
}

test('replies of both protocols are shown for people, for pipes and as JSON', () => {
  const forms = {
    ':9223372036854775807': ['(integer) 9223372036854775807', '9223372036854775807', '9223372036854775807'],
    '*2 *2 $1 a $-1 *0': ['1) 1) "a"\n   2) (nil)\n2) (empty array)', 'a\n\n', '[["a",null],[]]'],
    '%2 +a ,inf +b #t': ['1# a => (double) inf\n2# b => (true)', 'a\ninf\nb\nt', '{"a":"inf","b":true}'],
    '$3 \xFF ': ['"\\xff\\r\\n"', '\xFF\r\n', '{"base64":"/w0K"}'],
    '=6 txt:hi': ['hi', 'hi', '"hi"'],
    '-ERR': ['(error) ERR', 'ERR', '{"error":"ERR"}'],
  };
  for (const [wire, expected] of Object.entries(forms)) {
    const reply = read(wire);
    assert.deepEqual([readable(reply), raw(reply), json(reply)], expected);
  }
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
