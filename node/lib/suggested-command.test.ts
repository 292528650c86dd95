import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { suggestedCommand } from './suggested-command.ts';

test('a shell reads every word of a suggested command as it was given', () => {
  const words = [
    'plain',
    '',
    'two words',
    "it's",
    '"',
    '$HOME',
    '`a`',
    '*',
    '~',
    '#',
    'a;b',
    '\\',
    '[::1]:9379',
    '{"a":1}',
    '=a',
    'ä\n',
  ];
  const printed = execFileSync('sh', ['-c', suggestedCommand(['printf', '%s\\0', ...words])], {
    encoding: 'utf8',
  });
  assert.deepEqual(printed.split('\0').slice(0, -1), words);
});

test('the options that select the cluster come last, but before a command for a pod', () => {
  const scope = ['--namespace=shop', '--context=a b'];
  assert.equal(suggestedCommand(['tool', 'get'], scope), "tool get --namespace=shop '--context=a b'");
  assert.equal(
    suggestedCommand(['tool', 'exec', '--', 'ls'], scope),
    "tool exec --namespace=shop '--context=a b' -- ls",
  );
});
