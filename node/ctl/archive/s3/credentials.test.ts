import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../../src/storage/testing/temporary-directory.ts';
import { CredentialSource, type Credentials, type Environment } from './credentials.ts';
import type { Transport } from './transport.ts';

/** Keys from a file or the environment need no request. */
function keysIn(environment: Environment): Promise<Credentials> {
  const places = { directory: undefined, environment, stsEndpoint: new URL('http://127.0.0.1') };
  return new CredentialSource(places, {} as Transport).current();
}

test('quotes around a key and a comment after it are named, without showing the key', async (t) => {
  const file = path.join(temporaryDirectory(t, 'credentials'), 'credentials');
  const withSecret = (secret: string): Promise<Credentials> => {
    writeFileSync(file, `[default]\r\naws_access_key_id = id\r\naws_secret_access_key = ${secret}\r\n`);
    return keysIn({ AWS_SHARED_CREDENTIALS_FILE: file });
  };
  for (const secret of ['"hush"', "'hush'", '“hush”'])
    await assert.rejects(withSecret(secret), /^(?!.*hush).*has AWS_SECRET_ACCESS_KEY with quotes around it/);
  await assert.rejects(withSecret('hush # for backups'), /^(?!.*hush).*with a comment after it/);
  await assert.rejects(
    keysIn({ AWS_ACCESS_KEY_ID: '"id"', AWS_SECRET_ACCESS_KEY: 'hush' }),
    /the environment has AWS_ACCESS_KEY_ID with quotes/,
  );
  assert.equal((await withSecret('h"u#s;h')).secretAccessKey, 'h"u#s;h');
});
