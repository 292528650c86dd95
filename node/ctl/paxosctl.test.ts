import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseArguments } from '../lib/cli/program-arguments.ts';
import { commandHelp, overview } from '../lib/cli/program-help.ts';
import { COMMANDS } from './command-list.ts';
import type { Command } from './cli/command.ts';
import { PAXOSCTL } from './paxosctl.ts';

const helpOf = (command: Command): string => commandHelp(PAXOSCTL, [command]);

function textOf(...argv: readonly string[]): string {
  const answer = parseArguments(PAXOSCTL, argv);
  assert.ok(typeof answer === 'string');
  return answer;
}

test('paxosctl and each of its commands answer --help, -h and --version, whatever else is missing', () => {
  for (const ask of ['--help', '-h', 'help'])
    assert.equal(parseArguments(PAXOSCTL, [ask]), overview(PAXOSCTL));
  assert.match(textOf('--version'), /^paxosctl \d+\.\d+\.\d+$/);
  for (const command of COMMANDS) {
    const words = command.name.split(' ');
    for (const ask of ['--help', '-h'])
      assert.equal(parseArguments(PAXOSCTL, [...words, ask]), helpOf(command));
    assert.equal(parseArguments(PAXOSCTL, ['help', ...words]), helpOf(command));
    assert.match(textOf(...words, '--version'), /^paxosctl \d/);
  }
  const family = textOf('member', '--help');
  for (const name of ['add', 'promote', 'remove']) assert.ok(family.includes(`paxosctl member ${name} ID`));
});

test('paxosctl says which command may have been meant, and where it belongs', () => {
  const cases: [readonly string[], RegExp][] = [
    [['stauts'], /must be one that paxosctl --help lists \(did you mean status\?\): it is "stauts"$/],
    [['memebr', 'add'], /\(did you mean member add\?\)/],
    [['set', 'a', 'b'], /\(did you mean put\?\)/],
    [['status', 'watch'], /argument must not follow status \(did you mean --watch\?\): it is "watch"$/],
    [['frobnicate'], /must be one that paxosctl --help lists: it is "frobnicate"$/],
    [
      ['--output', 'json', 'status'],
      /must come before the options: paxosctl COMMAND \[options\]: it is "--output"$/,
    ],
  ];
  for (const [argv, rule] of cases) assert.throws(() => parseArguments(PAXOSCTL, argv), rule);
});

test('the help of paxosctl fits into 110 columns', () => {
  const long = [overview(PAXOSCTL), ...COMMANDS.map(helpOf)]
    .flatMap((text) => text.split('\n'))
    .filter((line) => line.length > 110);
  assert.deepEqual(long, []);
});
