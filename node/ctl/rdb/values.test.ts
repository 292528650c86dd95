import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CommandFailure } from '../../src/cli/failure.ts';
import { KeyCommands } from '../import/key-commands.ts';
import { payloadParts } from './values.ts';

const DATED = 'HSET k a 1; HPEXPIREAT k 4000000000000 FIELDS 1 a';

/**
 * What `DUMP` of these releases returned: encodings that Redis 7.0, which the other tests run, does not
 * write.
 */
const PAYLOADS: readonly (readonly [origin: string, base64: string, commands: string])[] = [
  [
    'Redis 6.2: list',
    'DgEsLAAAACEAAAAHAAABYQP4Av6cA8AsAQTwkO7+BdAALTEBBuAA8gUqAQAAAP8JAFhB9SVXL0mk',
    'RPUSH k a 7 -100 300 -70000 20000000 5000000000',
  ],
  ['Redis 6.2: hash', 'DRAQAAAADQAAAAIAAAFhA/L/CQDgqCRfPQa9jw==', 'HSET k a 1'],
  ['Redis 6.2: sorted set', 'DBMTAAAADQAAAAIAAAFhAwMxLjX/CQDtT2zU14VZ2Q==', 'ZADD k 1.5 a'],
  [
    'Redis 6.2: stream',
    'DwEQAAAAAAAAAAEAAAAAAAAAAR0dAAAACgABAQABAQGBYQIAAQIBAAEAAYFiAgQB/wEBAQEBZwAAAAAJAD5ShOxMKxUg',
    'XADD k 1-1 a b; XGROUP CREATE k g 0-0 ENTRIESREAD -1; XTRIM k MAXLEN 1; XSETID k 1-1 ENTRIESADDED 1',
  ],
  ['Redis 8.8: set', 'FA0NAAAAAgCBYQKBYgL/DgARaG+45w8rrA==', 'SADD k a b'],
  ['Redis 8.8: packed hash', 'GQBAlFKjAwAAFhYAAAADAIFhAgEB9ABAlFKjAwAACf8OAC+zjBR85oSs', DATED],
  ['Redis 8.8: large hash', 'GABAlFKjAwAAAQEBYcABDgCh4U4HQNp1Aw==', DATED],
  [
    'Redis 8.8: stream after XNACK',
    'GwEQAAAAAAAAAAEAAAAAAAAAAR0dAAAACgABAQABAQGBYQIAAQIBAAEAAYFiAgQB/wEBAQEBAAABAQFnAQEBAQAAAAAAAAABAAAAAAAAAAEAAAAAAAAAAAEBAWOW4nOrogEAAJbic6uiAQAAAAEAAAAAAAAAAQAAAAAAAAABQGRAZAAAAA4AlLcO+ZgsyTo=',
    'XADD k 1-1 a b; XGROUP CREATE k g 1-1 ENTRIESREAD 1; XGROUP CREATECONSUMER k g c; XCLAIM k g  0 1-1 TIME 0 RETRYCOUNT 1 FORCE JUSTID; XTRIM k MAXLEN 1; XSETID k 1-1 MAXDELETEDID 0-0 ENTRIESADDED 1',
  ],
  [
    'Redis 8.8: hash with metadata of a module',
    '8wIJNai1AgcFBG5vdGUEAAAAAAAA+D8ACDaotQKAAAERcAUEbm90ZQQAAAAAAAD4PwAQDAwAAAACAIFmAgEB/w4AkAJrXsofbJw=',
    'HSET k f 1',
  ],
  ['Valkey 9.1: hash', 'FgEBYcABAECUUqMDAABQAHJ1TnMWooJO', DATED],
];

async function commandsOf(payload: string): Promise<string> {
  const commands = new KeyCommands({ replaces: false });
  const parts = await Array.fromAsync(payloadParts(payload, { key: 'k', expiresAtMs: undefined }));
  return parts.flatMap((part) => commands.of(part).map((words) => words.join(' '))).join('; ');
}

test('values of older and newer releases are read', async () => {
  for (const [origin, base64, commands] of PAYLOADS)
    assert.equal(await commandsOf(atob(base64)), commands, origin);
});

test('a value with a changed byte is read or refused with a message, and causes no other error', async () => {
  for (const payload of PAYLOADS.map(([, base64]) => atob(base64))) {
    for (let at = 0; at < payload.length; at += 1) {
      for (const byte of '\0\x7f\x81\xc3\xff') {
        await commandsOf(payload.slice(0, at) + byte + payload.slice(at + 1)).catch((error: unknown) => {
          assert.ok(error instanceof CommandFailure, error as Error);
        });
      }
    }
  }
});

test('a value of a module is refused by key and type', async () => {
  await assert.rejects(
    commandsOf('\x07\x81\x45\xe2\x52\x38\xdf\x91\x2c\x03'),
    /key "k" .* ReJSON-RL belongs to a module/,
  );
});
