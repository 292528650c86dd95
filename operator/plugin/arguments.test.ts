import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parsePluginArguments, type PluginArguments } from './arguments.ts';
import { PLUGIN } from './program.ts';

const parse = (line: string): PluginArguments | string => parsePluginArguments(line.split(' '));

test("options have kubectl's forms and stand anywhere", () => {
  for (const line of [
    '-n shop cli demo DEL a',
    'cli -nshop pxkv/demo DEL a',
    'cli demo -n=shop DEL a',
    'cli demo DEL a --namespace shop',
    'cli demo --namespace=shop DEL a',
  ]) {
    const parsed = parse(line) as PluginArguments;
    assert.deepEqual(
      [parsed.line.text('namespace'), parsed.name, parsed.operands],
      ['shop', 'demo', ['DEL', 'a']],
      line,
    );
  }
});

test('negative numbers and words after -- belong to the Redis command', () => {
  assert.deepEqual((parse('cli demo X -1 -inf - -- -n --help') as PluginArguments).operands, [
    'X',
    '-1',
    '-inf',
    '-',
    '-n',
    '--help',
  ]);
});

test('a mistake gets its rule, and a misspelt word a suggestion', () => {
  const mistakes = {
    'stauts demo': /did you mean status\?/,
    'hibrenate on demo': /did you mean hibernate on\?/,
    'hibrenate demo': /did you mean hibernate\?/,
    'promote demo': /did you mean switchover\?/,
    '--contxt a status demo': /did you mean --context\?/,
    'hibernate demo': /hibernate on or hibernate off/,
    'status demo -f': /must be one that --help lists/,
    'status demo -n -o json': /--namespace must be followed by its value/,
    'status demo --context=': /--context must be followed by its value/,
    'status demo -o yaml': /must be text or json/,
    'status demo more': /must not follow status NAME/,
    'status -- --all': /NAME must have only lower-case/,
    status: /NAME must be given/,
  };
  for (const [line, message] of Object.entries(mistakes)) assert.throws(() => parse(line), message, line);
});

test('each command has a help with valid examples, and its options are in the manual', () => {
  const manual = readFileSync(new URL('../../docs/reference/kubectl-plugin.md', import.meta.url), 'utf8');
  assert.match(parse('--version') as string, /^kubectl paxoskv \d/);
  for (const command of PLUGIN.commands) {
    assert.ok((parse(`${command.name} -h`) as string).includes(command.summary));
    for (const example of command.examples)
      assert.equal((parse(`${command.name} ${example}`) as PluginArguments).command, command);
    for (const { name } of command.options) assert.ok(manual.includes(`--${name}`), name);
  }
});
