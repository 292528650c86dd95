import assert from 'node:assert/strict';
import { test } from 'node:test';
import { helpOf, overview, parseArguments } from './arguments.ts';
import { COMMANDS } from './command-list.ts';

function textOf(...argv: readonly string[]): string {
  const answer = parseArguments(argv);
  assert.ok(typeof answer === 'string');
  return answer;
}

test('paxosctl and each of its commands answer --help, -h and --version, whatever else is missing', () => {
  for (const ask of ['--help', '-h', 'help']) assert.equal(parseArguments([ask]), overview());
  assert.match(textOf('--version'), /^paxosctl \d+\.\d+\.\d+$/);
  for (const command of COMMANDS) {
    const words = command.name.split(' ');
    for (const ask of ['--help', '-h']) assert.equal(parseArguments([...words, ask]), helpOf(command));
    assert.equal(parseArguments(['help', ...words]), helpOf(command));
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
    [['frobnicate'], /must be one that paxosctl --help lists: it is "frobnicate"$/],
    [
      ['--output', 'json', 'status'],
      /must stand before the options: paxosctl COMMAND \[options\]: it is "--output"$/,
    ],
  ];
  for (const [argv, rule] of cases) assert.throws(() => parseArguments(argv), rule);
});

test('the help of paxosctl fits into 110 columns', () => {
  const long = [overview(), ...COMMANDS.map(helpOf)]
    .flatMap((text) => text.split('\n'))
    .filter((line) => line.length > 110);
  assert.deepEqual(long, []);
});
