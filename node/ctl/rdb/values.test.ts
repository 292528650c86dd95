import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { PAYLOADS } from '../../lib/redis/testing/dump-payloads.ts';
import { KeyCommands } from '../records/key-commands.ts';
import { payloadParts } from './values.ts';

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
    commandsOf('\x07\x81\x30\x10\x65\xa2\x89\xbe\xf8\x04'),
    /key "k" .* MBBloom-- belongs to a module/,
  );
});
