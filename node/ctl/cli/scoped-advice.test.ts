import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { test } from 'node:test';
import { CommandLine } from '../../lib/cli/command-line.ts';
import { freePort } from '../../lib/net/free-port.ts';
import { PAXOSCTL } from '../paxosctl.ts';
import { scopedAdvice } from './scoped-advice.ts';

const adviceFor = (...options: string[]) =>
  scopedAdvice(PAXOSCTL.commands, new CommandLine(PAXOSCTL.commonOptions, options));

test('a suggested command gets the connection options of the command line, quoted', () => {
  const advice = adviceFor(
    '--endpoints',
    '[::1]:9379',
    '--tls-allow-plaintext',
    '--timeout=1s',
    '--output=json',
  );
  const scope = "'--endpoints=[::1]:9379' --tls-allow-plaintext";
  assert.equal(
    advice('run paxosctl member remove 62869cbed10b, and then paxosctl shards join.'),
    `run paxosctl member remove ${scope} 62869cbed10b, and then paxosctl shards join ${scope}.`,
  );
  assert.equal(advice('use paxosctl restore-keys'), `use paxosctl restore-keys ${scope}`);
  assert.equal(adviceFor()('see paxosctl status'), 'see paxosctl status');
});

test('a command for files or for another cluster stays as it is', () => {
  for (const text of [
    'paxosctl archive list shows the backups',
    'paxosctl verify --dir data',
    'run paxosctl verify on the primary',
    'use paxosctl switchover',
    'paxosctl import --help',
    'another paxosctl has begun a copy',
  ])
    assert.equal(adviceFor('--endpoints=a')(text), text);
});

test('the hint of a failure has the endpoints', async () => {
  const endpoints = `--endpoints=127.0.0.1:${await freePort()}`;
  const main = path.join(import.meta.dirname, '../main.ts');
  const { stderr } = spawnSync(process.execPath, [main, 'member', 'remove', 'nobody', endpoints], {
    encoding: 'utf8',
  });
  assert.ok(stderr.includes(`paxosctl status ${endpoints} shows`), stderr);
});
