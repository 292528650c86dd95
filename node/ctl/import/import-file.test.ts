import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openImportFile } from './import-file.ts';
import type { WarnOfLine } from '../records/line-warnings.ts';

/** Yields the bytes in pieces of `length`, as a file or a pipe would. */
async function* pieces(bytes: Buffer, length: number): AsyncGenerator<Buffer> {
  await Promise.resolve();
  for (let start = 0; start < bytes.length; start += length) yield bytes.subarray(start, start + length);
}

async function read(
  content: string | Buffer,
  length = 7,
  warn: WarnOfLine = () => undefined,
): Promise<string[]> {
  const found: string[] = [];
  const file = await openImportFile(pieces(Buffer.from(content as string), length), warn);
  if (file.format === 'commands') {
    for await (const commands of file.items)
      found.push(commands.map(({ line, words }) => `${line} ${words.join('|')}`).join(', '));
    return found;
  }
  for await (const { line, key, value } of file.items) {
    found.push(`${line} ${key}=${typeof value === 'string' ? value : value.type}`);
  }
  return found;
}

async function warningsOf(content: string): Promise<string> {
  const warnings: string[] = [];
  await read(content, 7, (line, message) => warnings.push(`${line} ${message}`));
  return warnings.join('\n');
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
    ['{"key":"a","value":"","expiresAtMs":1900000000}', /not seconds and not a TTL: it is 1900000000/],
    [
      '{"key":"a","type":"hash","elements":[{"field":"f","value":"","expiresAtMs":1900000000.5}]}',
      /"elements\[0\].expiresAtMs" .*not seconds/,
    ],
    ['[{"key":"a","value":"1"}]', /a JSON array, .*jq -c '.\[\]'/],
    ['\ufeff[\r\n  {"key":"a","value":"1"}\r\n]', /a JSON array/],
    ['{\n  "key": "a",\n  "value": "1"\n}', /spans several lines, .*jq -c \. /],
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

test("import reads commands as people type them and in Redis's protocol, and keeps transactions together", async () => {
  const text = `\ufeff# it's a comment\r\n\r\n  set a "x y\\xff"\r\n*3\r\n$3\r\nset\r\n$1\r\nb\r\n$2\r\n\r\n\r\nMULTI\nincr c\nincr d\nexec\nmulti\ndel a\ndiscard\nDEL 'é'`;
  for (const length of [1, 7, 1_000])
    assert.deepEqual(await read(text, length), [
      '3 SET|a|x y\xff',
      '4 SET|b|\r\n',
      '13 INCR|c, 14 INCR|d',
      '19 DEL|\xc3\xa9',
    ]);
});

test('curly quotes and number signs are data where they cannot be syntax', async () => {
  const lines = [
    String.raw`RPUSH a "\" “b” # c" '\' # d' it’s`,
    'SADD tags #red "#" http://host #',
    'SORT a GET # STORE b',
  ];
  assert.deepEqual(
    (await read(lines.join('\n'))).map((text) => Buffer.from(text, 'latin1').toString()),
    [`1 RPUSH|a|" “b” # c|' # d|it’s`, '2 SADD|tags|#red|#|http://host|#', '3 SORT|a|GET|#|STORE|b'],
  );
});

test('a word that may begin a comment is data, with a warning if the command could end before it', async () => {
  assert.deepEqual(await read('RPUSH l a b #my comment'), ['1 RPUSH|l|a|b|#my|comment']);
  assert.match(
    await warningsOf('SET a 1\nRPUSH l a b #my comment'),
    /^2 "#my" .*as data.*write "#my" with the quotes/,
  );
  for (const line of [
    'HSET h f v #note here',
    'SADD s a #',
    'SADD s a //note',
    'SADD s #red #green #blue',
    'ZADD z NX 1 a #note',
    'XADD s MAXLEN 5 * f v #a note',
  ])
    assert.match(await warningsOf(line), /^1 .*imported as data.*$/, line);
  for (const line of [
    'SET color #red',
    'SET #key 1',
    'HSET h size 1 color #red',
    'MSET a 1 b #2',
    'ZADD z NX 1 a 2 #b',
    'XADD s MAXLEN ~ 5 * #f v color #red',
    'RPUSH l a "#my" comment',
    'RPUSH l a http://host/#top',
  ])
    assert.equal(await warningsOf(line), '', line);
});

test('a lone number sign is data where the command needs another argument', async () => {
  for (const line of [
    'SET sep # EX 100',
    'HSET cfg comment # url //',
    'HSET cfg a 1 comment # b 2',
    'MSET a 1 b // c 2',
    'ZADD z 1 a 2 # 3 c',
    'XADD s * a 1 b # c 2',
  ]) {
    assert.deepEqual(await read(line), [`1 ${line.replaceAll(' ', '|')}`]);
    assert.match(await warningsOf(line), /^1 .*imported as data.*$/, line);
  }
  await assert.rejects(read('HSET cfg comment # # the mark'), /would be stored as data/);
});

function expiringLine(expiresAtMs: number): string {
  return `${JSON.stringify({ key: 'a', value: '', expiresAtMs })}\n`;
}

test('an expiresAtMs that looks like a TTL or a finer unit is refused, but an export is taken as it is', async () => {
  const field = { field: 'f', value: '', expiresAtMs: 1_798_264_012_701_000 };
  await assert.rejects(read(expiringLine(3_600_000)), /line 1 .*not seconds and not a TTL: it is 3600000/);
  for (const finer of [1_798_264_012_701_000, 1.798264012701e18]) {
    await assert.rejects(read(expiringLine(finer)), /not microseconds or nanoseconds/);
    assert.deepEqual(await read(`{"export":"begin"}\n${expiringLine(finer)}{"export":"end"}`), ['2 a=']);
  }
  await assert.rejects(
    read(JSON.stringify({ key: 'a', type: 'hash', elements: [field] })),
    /"elements\[0\].expiresAtMs" .*microseconds/,
  );
  for (const valid of [1, 1_798_264_012_701, Number.MAX_SAFE_INTEGER, 2 ** 63])
    assert.deepEqual(await read(expiringLine(valid)), ['1 a=']);
});

test('an export that lacks one of its marks is refused, in both formats', async () => {
  for (const [begin, key, end] of [
    ['{"export":"begin"}\n', '{"key":"a","value":"1"}\n', '{"export":"end"}\n'],
    ['ECHO "paxosctl export: begin"\n', 'SET a 1\n', 'ECHO "paxosctl export: end"\n'],
  ] as const) {
    const whole = begin + key + end;
    assert.equal((await read(whole + whole + key)).length, 3);
    await assert.rejects(read(whole + begin + key), /line 4 .*the file is truncated/);
    await assert.rejects(read(begin + key + whole), /line 1 .*the file is truncated/);
    await assert.rejects(read(key + end), /line 2 .*beginning is missing/);
  }
});

test('a command that can not be executed is refused by line and reason', async () => {
  const cases: [string | Buffer, RegExp][] = [
    ['SET a 1\nSTE b 2', /line 2 .*begins with "STE"/],
    ['SET a', /SET does not take 1 arguments/],
    ['SET a "b', /quote is not closed/],
    ['RPUSH a 1\rRPUSH a 2\r', /end lines with LF or CRLF/],
    [Buffer.from('SET a 1', 'utf16le'), /UTF-16/],
    [Buffer.from('SET a é', 'latin1'), /not valid UTF-8/],
    ['SET a “hello”', /line 1 .*"“hello”" begins with a curly quote/],
    ["RPUSH a ‘it's here’", /curly quote/],
    ['HSET „my key“ f', /curly quote/],
    ['RPUSH a b\u00a0c', /no-break space/],
    ['RPUSH a "b" # the first', /"#" and the words after it would be stored/],
    ["SET a 1 # it's one", /put a comment on a line of its own/],
    ['SADD a b // members', /"\/\/" and the words after it/],
    ['file appendonly.aof.1.base.rdb seq 1 type b\n', /manifest of an append-only directory/],
    ['SELECT two', /SELECT needs the number of a database/],
    ['PXKV.ROLLBACKONERROR', /not a data command/],
    ['SUBSCRIBE a', /not a data command/],
    ['SET a 1\nMULTI\nSET b 1', /line 2 .*MULTI has no EXEC/],
    ['EXEC', /EXEC has no MULTI/],
    ['*2\r\n$3\r\nDEL\r\n$2\r\na', /line 1 .*cut off/],
    ['*2\r\n$3\r\nDEL\r\n$1\r\nab\r\n', /does not end after the 1 bytes/],
  ];
  for (const [content, reason] of cases) await assert.rejects(read(content), reason);
});

test('an invalid document or index is refused with its line and the rule', async () => {
  for (const [line, error] of [
    ['{"key":"a","type":"json","elements":[]}', /line 2 .*exactly one element/],
    ['{"key":"a","type":"json","elements":[{"value":"{"}]}', /line 2 .*text of a JSON document/],
    ['{"index":"FLUSHALL SYNC"}', /line 2 .*must be an FT.CREATE command/],
    ['{"index":"FT.CREATE places SCHEMA at TEXT PHONETIC dm:en"}', /line 2 .*does not support .*PHONETIC/],
  ] as const)
    await assert.rejects(read(`{"index":"FT.CREATE notes SCHEMA title TEXT"}\n${line}`), error);
});
