import assert from 'node:assert/strict';
import { test } from 'node:test';
import { substrings } from './shared-strings.ts';
import { evaluate } from './testing/evaluate.ts';

function mayHoldSource(expression: string): boolean {
  evaluate(
    `local head, tail = ('h'):rep(20), ('t'):rep(1000) local long = head .. tail return ${expression}`,
  );
  return substrings.mayHoldSource;
}

test('the host learns of each way to cut a string from a long one', () => {
  for (const expression of [
    'long:sub(1, 20)',
    "long:match('h+')",
    "long:gmatch('h+')()",
    "long:find('(h+)')",
    "long:gsub('t+', '')",
    "('%.20s'):format(long)",
    "struct.pack('c20', long)",
    "struct.unpack('c20', long)",
    "struct.unpack('s', head .. string.char(0) .. tail)",
    'cmsgpack.unpack(cmsgpack.pack(head, tail))',
    'cjson.decode(cjson.encode({head, tail}))',
    'pcall(assert, false, head .. string.char(0) .. tail)',
    "loadstring('+', '=' .. long)",
  ])
    assert.ok(mayHoldSource(expression), expression);
});

test('strings need no copy after cuts that keep nothing long alive', () => {
  for (const expression of ['long', 'long:sub(1, 12)', 'head:sub(2)', 'cjson.encode({long})'])
    assert.ok(!mayHoldSource(expression), expression);
});
