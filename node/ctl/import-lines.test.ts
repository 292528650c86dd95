import assert from 'node:assert/strict';
import { test } from 'node:test';
import { importedKeys } from './import-lines.ts';

/** In pieces of that many bytes, as a file or a pipe gives them. */
async function* pieces(bytes: Buffer, length: number): AsyncGenerator<Buffer> {
  await Promise.resolve();
  for (let start = 0; start < bytes.length; start += length) yield bytes.subarray(start, start + length);
}

async function read(content: string | Buffer, length = 7): Promise<string[]> {
  const found: string[] = [];
  for await (const { line, key, value } of importedKeys(pieces(Buffer.from(content as string), length))) {
    found.push(`${line} ${key}=${typeof value === 'string' ? value : value.type}`);
  }
  return found;
}

test('import reads lines as editors save them: byte order mark, CRLF, empty lines, no final newline', async () => {
  const text =
    '\ufeff{"key":"a","value":"1"}\r\n\r\n{"key":"b","value":"/w==","valueEncoding":"base64"}\n{"key":"c","value":""}';
  for (const length of [1, 7, 1_000])
    assert.deepEqual(await read(text, length), ['1 a=1', '3 b=\xff', '4 c=']);
  assert.deepEqual(await read(''), []);
});

test('what can not be read is refused by line and reason', async () => {
  const good = '{"key":"a","value":"1"}\n';
  const cases: [string | Buffer, RegExp][] = [
    [Buffer.from(`\ufeff${good}`, 'utf16le'), /line 1 .*UTF-16: save it as UTF-8/],
    [Buffer.from([0x1f, 0x8b, 8, 0]), /line 1 .*gzip -dc/],
    [Buffer.concat([Buffer.from(good), Buffer.from([0xff, 0x0a])]), /line 2 .*not valid UTF-8/],
    [`${good}{"key":"a"`, /line 2 .*must be JSON/],
    [`${good}\n[]`, /line 3 .*must be an object/],
    ['{"key":"a"}', /line 1 .*"value" must be a string/],
    ['{"key":1,"value":""}', /"key" must be a string/],
    ['{"key":"a","value":"1","ttl":3}', /unknown field, "ttl"/],
    ['{"key":"a","value":"?","valueEncoding":"base64"}', /must be base64/],
    ['{"key":"a","value":"","expiresAtMs":"soon"}', /"expiresAtMs" must be milliseconds since 1970/],
    ['{"key":"a","type":"tree"}', /"type" must be one of list, .*: it is "tree"/],
    ['{"key":"a","type":"zset","elements":[{"member":"m"}]}', /"elements\[0\].score" must be a number/],
    [
      '{"key":"a","type":"set","elements":[{"member":"m","score":1}]}',
      /unknown field, "elements\[0\].score"/,
    ],
    ['{"key":"a","type":"set","elements":[],"more":true}', /line 1 .*the export is incomplete/],
    [
      `{"key":"a","type":"set","elements":[],"more":true}\n${good}`,
      /line 2 .*key and type of the line before/,
    ],
  ];
  for (const [content, reason] of cases) await assert.rejects(read(content), reason);
});
