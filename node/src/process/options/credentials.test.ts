import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { openCredentials } from './credentials.ts';
import { NO_CREDENTIALS } from './credential-options.ts';
import { temporaryDirectory } from '../../storage/testing/temporary-directory.ts';

test('openCredentials() tells of a password that may have been meant as a comment', (t) => {
  const password = path.join(temporaryDirectory(t, 'access'), 'password');
  writeFileSync(password, '#of 2026\nopen sesame\n');
  const reports: string[] = [];
  const { passwords } = openCredentials({ ...NO_CREDENTIALS, password }, (text) => reports.push(text));
  t.after(() => passwords?.close());
  assert.deepEqual(reports, [
    '--password-file: line 1 begins with # and is read as a password: a comment needs a space after the #',
  ]);
});
