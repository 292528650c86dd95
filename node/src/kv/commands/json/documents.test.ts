import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply, OK, type Reply } from '../../../../lib/redis/reply.ts';
import { sealed, text as rdbText } from '../../../../lib/redis/testing/rdb-values.ts';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { messagesOf } from '../../../pubsub/keyspace-events.ts';
import { encodeReply } from '../../../servers/resp/wire/encoder.ts';
import { restored, snapshotOf } from '../../../storage/snapshot/format/testing/store-snapshots.ts';
import { DUMP_FORMATS } from '../../dump/dump-format.ts';
import { PausedRead, PausedWrite } from '../../execution/paused-command.ts';
import { commandByName } from '../../execution/registry.ts';
import { document, isRecord, RUNS, value } from '../../json/testing/documents.arbitrary.ts';
import { setScriptMemory } from '../../state/script-memory.ts';
import { Caller } from '../../testing/caller.ts';

function holding(text: string): Caller {
  const caller = new Caller();
  assert.deepEqual(caller.words('JSON.SET', 'k', '$', text), OK);
  return caller;
}

function errorOf(reply: Reply): string {
  assert.ok(reply instanceof ErrorReply);
  return reply.message;
}

/** Each line is a request and the beginning of its error, or its reply without the lengths of strings. */
function converse(caller: Caller, lines: string, protocol: 2 | 3 = 2): void {
  for (const line of lines.trim().split(/\n\s*/)) {
    const [request = '', expected = ''] = line.split(' => ');
    const reply = encodeReply(caller.call(request), protocol)
      .replaceAll(/\$\d+\r\n/g, '')
      .replaceAll('\r\n', ' ')
      .trim();
    assert.equal(reply.startsWith('-') ? reply.slice(0, expected.length) : reply, expected, request);
  }
}

function begin(caller: Caller, line: string): unknown {
  const [name = '', ...args] = line.split(' ');
  return caller.store.executor.begin(commandByName(name)?.code ?? 0, args, caller);
}

function padded(bytes: number): string {
  return `{"pad":"${'0123456789'.repeat(bytes / 10 + 1).slice(0, bytes - 16)}","n":1}`;
}

test('values are set, read and deleted by path', () => {
  converse(
    holding('{"a":{"a":1},"b":[1,2,3]}'),
    `
    JSON.SET new $.a 1 => -ERR new objects must be created at the root
    JSON.SET k $.a 1 NX => $-1
    JSON.SET k $.c 1 XX => $-1
    JSON.SET k $.c.d 1 => $-1
    JSON.SET k $..c 1 => -Err wrong static path
    JSON.SET k $.b[4] 1 => -ERR array index out of range
    JSON.SET k c 1.0 NX => +OK
    JSON.GET k $..a c => {"$..a":[{"a":1},1],"c":[1.0]}
    JSON.GET k INDENT _ NEWLINE | SPACE ~ NOESCAPE $.a => [|_{|__"a":~1|_}|]
    JSON.GET k x => -ERR Path '$.x' does not exist
    JSON.DEL k $..a => :1
    JSON.FORGET k $.b[1,0,1] => :2
    JSON.MGET k new . => *2 {"b":[3],"c":1.0} $-1
    JSON.CLEAR k $..* => :2
    JSON.RESP k => *5 +{ b *1 +[ c :0
    JSON.OBJKEYS k => *2 b c
    JSON.OBJLEN k $ => *1 :2
    JSON.DEBUG MEMORY k => :14
    JSON.DEL k => :1
    EXISTS k => :0`,
  );
});

test('arrays change together with the arrays inside them', () => {
  converse(
    holding('{"a":[[],1]}'),
    `
    JSON.ARRAPPEND k $..* 2 3 => *3 :4 :2 $-1
    JSON.ARRINSERT k ..* 3 0 => -ERR index out of bounds
    JSON.ARRINSERT k ..* 0 0 => :3
    JSON.GET k a => [0,[0,2,3],1,2,3]
    JSON.ARRTRIM k ..* 1 -2 => :1
    JSON.ARRINDEX k a 2 => :2
    JSON.ARRINDEX k a 2 0 -1 => :-1
    JSON.ARRPOP k a -9 => [2]
    JSON.ARRLEN k $.a => *1 :2`,
  );
});

test('numbers, strings and booleans change in place', () => {
  const caller = holding('[9007199254740992,1.5,"\\u0001\\\\u",true]');
  converse(
    caller,
    `
    JSON.NUMINCRBY k $[:3] 1 => [9007199254740993,2.5,null]
    JSON.NUMMULTBY k $[1,0] 9999 => -ERR numeric overflow
    JSON.NUMPOWBY k [0] 9999999999 => -ERR numeric overflow
    JSON.NUMMULTBY k [1] 1e308 => -ERR result is not a number
    JSON.NUMMULTBY k [1] 2 => 5.0
    JSON.STRAPPEND k [2] "\\u00e9" => :5
    JSON.STRLEN k => -WRONGTYPE wrong type of path value - expected string but found array
    JSON.TOGGLE k [3] => false
    JSON.TYPE k $.* => *4 integer number string boolean`,
  );
  converse(caller, 'JSON.TYPE k $ => *1 *1 array\nJSON.NUMPOWBY k $[1,2] 2 => *2 ,25 _', 3);
});

test('JSON.MSET changes all of its keys or none', () => {
  converse(
    holding('{}'),
    `
    SET text x => +OK
    JSON.MSET k $.a 1 text $ 1 => -Existing key has wrong Redis type
    JSON.MSET k $.a 1 new $ x => -expected value
    JSON.MSET new $ {} k $.b 1 new $.c 2 => +OK
    JSON.MGET k new text $ => *3 [{"b":1}] [{"c":2}] $-1`,
  );
});

function merged(target: unknown, patch: unknown): unknown {
  if (!isRecord(patch)) return patch;
  const result = new Map(isRecord(target) ? Object.entries(target) : []);
  for (const [name, change] of Object.entries(patch)) {
    if (change === null) result.delete(name);
    else result.set(name, merged(result.get(name), change));
  }
  return Object.fromEntries(result);
}

test('JSON.MERGE follows RFC 7396, also for matches inside other matches', async () => {
  const caller = holding('{"a":{"a":{}}}');
  converse(caller, 'JSON.MERGE k $..a {"b":1} => +OK\nJSON.GET k => {"a":{"a":{"b":1},"b":1}}');
  await fc.assert(
    fc.property(document, value, (target, patch) => {
      caller.words('JSON.SET', 'k', '$', JSON.stringify(target));
      caller.words('JSON.MERGE', 'k', '$', JSON.stringify(patch));
      assert.equal(caller.call('JSON.GET k'), JSON.stringify(merged(target, patch)));
    }),
    RUNS,
  );
});

test('a document is a key like any other', () => {
  converse(
    holding('12'),
    `
    TYPE k => +ReJSON-RL
    SCAN 0 TYPE rejson-RL => *2 0 *1 k
    OBJECT ENCODING k => raw
    GET k => -WRONGTYPE
    SORT k => -WRONGTYPE
    EXPIRE k 100 => :1
    JSON.SET k $ [] => +OK
    RENAME k new => +OK
    TTL new => :100`,
  );
});

test('the notifications of documents have the class of modules', () => {
  const change = { kind: 'removed', database: 0, key: 'k', type: 'json' } as const;
  const code = commandByName('JSON.FORGET')?.code ?? 0;
  const command = { kind: 'command', database: 0, code, spelling: undefined, args: ['k'], reply: 1 } as const;
  assert.deepEqual(
    messagesOf([change, command], 'Kgd').map(({ payload }) => payload),
    ['json.del'],
  );
  assert.deepEqual(messagesOf([change, command], 'Kg'), []);
});

test('a document of any size survives rollbacks, copies and snapshots, and leaves no memory behind', () => {
  const caller = holding(padded(20));
  const tooLong = 'p'.repeat(20_000);
  const script = "redis.call('JSON.SET', 'k', '$', ARGV[1]) redis.pcall('JSON.GET', 'k', ARGV[2])";
  let before = padded(20);
  for (const bytes of [4096, 4097, 16_384, 16_385, 300_000, 32_770, 100, 50_000]) {
    assert.match(errorOf(caller.words('EVAL', script, '0', padded(bytes), tooLong)), /path is too long/);
    while (caller.store.reclaimer.reclaim());
    assert.equal(caller.call('JSON.GET k'), before);
    caller.words('JSON.SET', 'k', '$', padded(bytes));
    converse(caller, 'JSON.NUMINCRBY k n 1 => 2\nCOPY k copy REPLACE => :1');
    before = padded(bytes).replace(':1}', ':2}');
    assert.equal(restored(snapshotOf(caller.store)).call('JSON.GET copy $'), `[${before}]`);
    assert.ok(Number(caller.words('EVAL', "return redis.call('MEMORY', 'USAGE', 'k')", '0')) > bytes);
  }
  converse(caller, 'JSON.DEL k => :1\nDEL copy => :1');
  assert.equal(caller.store.storage.records.contentBytes, 0);
});

test('long commands run in steps, and reads see the documents of their own moment', () => {
  const zeros = `[${'0,'.repeat(9000)}0]`;
  const caller = holding(zeros);
  caller.words('JSON.SET', 'long', '$', padded(300_000));
  const reads = ['JSON.MGET k long k $[*]', 'JSON.GET long'].map((line) => ({
    expected: caller.call(line),
    read: begin(caller, line),
  }));
  const write = begin(caller, 'JSON.MSET long $.n 2 k $[*] 1');
  assert.ok(write instanceof PausedWrite);
  while (write.step() === undefined) converse(caller, 'JSON.GET k [0] => 0\nJSON.GET long n => 1');
  converse(caller, `JSON.GET k => ${zeros.replaceAll('0', '1')}\nJSON.GET long n => 2\nDEL k long => :2`);
  caller.store.reclaimer.reclaim();
  for (const { read, expected } of reads) {
    assert.ok(read instanceof PausedRead);
    assert.deepEqual(read.atOnce(), expected);
  }
});

test('a command that exceeds a limit changes nothing', () => {
  const deep = '['.repeat(127) + ']'.repeat(127);
  const long = `"${'x'.repeat(50_000)}"`;
  const caller = holding(deep);
  setScriptMemory(caller.store.state, 1024 * 1024);
  for (const line of ['DEL k $..*..*..*..*', `ARRAPPEND k $..* ${long}`, `GET k INDENT ${long}`])
    assert.match(errorOf(caller.call(`JSON.${line}`)), /memory budget/);
  for (const line of ['SET k $..* [[]]', 'MERGE k $..* [[]]', 'ARRAPPEND k $..* []'])
    assert.match(errorOf(caller.call(`JSON.${line}`)), /at most 127 levels/);
  caller.setWorkBudget(1_000_000);
  assert.match(errorOf(caller.call('JSON.DEL k $..[?@..[?@..[?@..[?@..a]]]]')), /work exceeds the budget/);
  assert.equal(caller.call('JSON.GET k'), deep);
});

test('every format of DUMP restores a document, but not before version 6', () => {
  for (const text of ['[1.0]', padded(40_000)]) {
    const caller = holding(text);
    const older = new Caller();
    older.store.state.agreedVersion = 5;
    for (const format of DUMP_FORMATS) {
      caller.store.state.definitions.set('setting', 'dump-format', format);
      const payload = caller.call('DUMP k') as string;
      assert.deepEqual(caller.words('RESTORE', format, '0', payload), OK);
      assert.equal(caller.words('JSON.GET', format), text);
      assert.equal(errorOf(older.words('RESTORE', 'k', '0', payload)), 'ERR Bad data format');
    }
  }
});

test('RESTORE normalizes the text of a payload, and refuses invalid text and other encodings', () => {
  const caller = new Caller();
  const restore = (text: string, encoding = '\x03'): Reply =>
    caller.words(
      'RESTORE',
      'k',
      '0',
      sealed(`\x07\x81E\xE2R8\xDF\x91,${encoding}\x05${rdbText(text)}\0`),
      'REPLACE',
    );
  assert.deepEqual(restore('[ 1E2 ]'), OK);
  assert.equal(errorOf(restore('["')), 'ERR Bad data format: EOF while parsing a string at line 1 column 2');
  assert.equal(errorOf(restore('1', '\x02')), 'ERR Bad data format');
  assert.equal(caller.call('JSON.GET k'), '[100.0]');
});

test('each of 32 nested filters can descend from the root to the bottom of the deepest document', () => {
  const caller = new Caller();
  const [opening, closing] = ['['.repeat(127), ']'.repeat(127)];
  caller.call(`JSON.SET deep $ ${opening}1${closing}`);
  caller.call(`JSON.SET deep ${'$..[?@==1&&'.repeat(32)}true${']'.repeat(32)} 2`);
  assert.equal(caller.call('JSON.GET deep'), `${opening}2${closing}`);
});

test('an index before the start of an array selects its first element, and one after the end nothing', () => {
  converse(
    holding('{"a":[1,2,3,4,5,6],"e":[],"o":[{"x":1},{"x":2}]}'),
    `JSON.DEL k $.a[6] => :0
    JSON.DEL k $.e[-1] => :0
    JSON.DEL k $.a[-7] => :1
    JSON.DEL k .a[-99] => :1
    JSON.DEL k $.a[-9,1,9] => :2
    JSON.DEL k $.a[:-9] => :0
    JSON.GET k .a => [5,6]
    JSON.SET k $.a[-9] 7 => +OK
    JSON.NUMINCRBY k $.a[-9] 1 => [8]
    JSON.GET k $.a[-9] => [8]
    JSON.SET k $.e[-9] 7 => -ERR array index out of range
    JSON.MERGE k $.o[-9].y 7 => +OK
    JSON.GET k .o => [{"x":1,"y":7},{"x":2}]`,
  );
});

test('at cluster version 6, an index before the start of an array has no match', () => {
  const caller = holding('[1,2]');
  caller.store.state.agreedVersion = 6;
  caller.store.state.definitions.set('setting', 'json-and-search', 'yes');
  converse(
    caller,
    `JSON.DEL k $[-3] => :0
    JSON.GET k $[-3] => []
    JSON.SET k $[-3] 7 => -ERR array index out of range`,
  );
});
