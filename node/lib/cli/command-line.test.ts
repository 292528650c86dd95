import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HELP_OPTIONS, CommandLine, describeOptions, type OptionSpec } from './command-line.ts';
import { InvalidInput } from '../errors.ts';

const SPECS: readonly OptionSpec[] = [
  { name: 'count', value: 'N', help: 'how many', fallback: '3' },
  { name: 'every', value: 'TIME', help: 'how often' },
  { name: 'loud', help: 'say more' },
];

const answer = (...argv: string[]) =>
  new CommandLine([...SPECS, ...HELP_OPTIONS], argv).helpOrVersion('paxoskv', 'Runs.');

const parse = (...argv: string[]) => new CommandLine(SPECS, argv);

function refuses(act: () => unknown, message: string): void {
  assert.throws(act, (error) => {
    assert.ok(error instanceof InvalidInput);
    assert.equal(error.message, message);
    return true;
  });
}

test('CommandLine gives values, fallbacks and flags', () => {
  const line = parse('--count', '5', '--loud');
  assert.equal(line.integer('count', 1, 9), 5);
  assert.equal(line.has('loud'), true);
  assert.equal(line.text('every'), undefined);
  assert.equal(parse().integer('count', 1, 9), 3);
  assert.equal(parse('--count=7').integer('count', 1, 9), 7);
});

test('CommandLine refuses what is not an option', () => {
  refuses(() => parse('--size', '3'), 'option must be one that --help lists: it is "--size"');
  refuses(() => parse('-l'), 'option must be one that --help lists: it is "-l"');
  refuses(() => parse('five'), 'argument must be an option: it is "five"');
});

test('CommandLine suggests what is near to a misspelt option, and nothing else', () => {
  const specs = ['dir', 'redis-port', 'http-port', 'password-file'].map((name) => ({
    name,
    value: 'X',
    help: '',
  }));
  const cases: Readonly<Record<string, string>> = {
    '--dri=x': ' (did you mean --dir?)',
    '-dir': ' (did you mean --dir?)',
    '--password_file': ' (did you mean --password-file?)',
    '--passwordfile': ' (did you mean --password-file?)',
    '--port': ' (did you mean --redis-port or --http-port?)',
    '--file': ' (did you mean --password-file?)',
    '--host': '',
    '--d': '',
    '-x': '',
  };
  for (const [typed, meant] of Object.entries(cases)) {
    const [name] = typed.split('=');
    refuses(
      () => new CommandLine(specs, [typed]),
      `option must be one that --help lists${meant}: it is "${name}"`,
    );
  }
  refuses(
    () => new CommandLine(specs, ['\u2013dir', 'x']),
    'argument must be an option (did you mean --dir?): it is "\u2013dir"',
  );
});

test('CommandLine helpOrVersion() knows --version, --help and -h', () => {
  assert.match(answer('--version') ?? '', /^paxoskv \d+\.\d+\.\d+$/);
  assert.match(
    answer('--help') ?? '',
    /^Runs\.\n\n {2}--count N {5}how many[^]*\n {2}-h, --help {4}print this help$/,
  );
  assert.equal(answer('-h'), answer('--help'));
  assert.equal(answer(), undefined);
});

test('CommandLine refuses a missing, a repeated and a needless value', () => {
  refuses(() => parse('--count'), '--count must be followed by its value (N): it is undefined');
  refuses(() => parse('--count', '--loud'), '--count must be followed by its value (N): it is "--loud"');
  refuses(() => parse('--count', '1', '--count', '2'), '--count must be given only once: it is "2"');
  refuses(() => parse('--loud=yes'), '--loud takes no value: it is "yes"');
});

test('CommandLine integer() refuses texts that are not whole numbers in the range', () => {
  for (const text of ['0', '10', '1.5', '1e1', 'many', ' 3', '0x3']) {
    refuses(
      () => parse('--count', text).integer('count', 1, 9),
      `--count must be a whole number from 1 to 9: it is ${JSON.stringify(text)}`,
    );
  }
});

test('CommandLine durationMs() knows milliseconds, seconds, minutes and hours', () => {
  assert.equal(parse('--every', '250ms').durationMs('every'), 250);
  assert.equal(parse('--every', '10s').durationMs('every'), 10_000);
  assert.equal(parse('--every', '2m').durationMs('every'), 120_000);
  assert.equal(parse('--every', '24h').durationMs('every'), 86_400_000);
  assert.equal(parse().durationMs('every'), undefined);
  for (const text of ['10', '0s', 's', '-1s', '99999m', '1d']) {
    refuses(
      () => parse('--every', text).durationMs('every'),
      `--every must be a time such as 500ms, 10s or 2m (units: ms, s, m, h), at most 24 days: it is "${text}"`,
    );
  }
});

test('CommandLine bytes() knows binary and decimal units', () => {
  assert.equal(parse('--every', '17').bytes('every', 1e12), 17);
  assert.equal(parse('--every', '0').bytes('every', 1e12), 0);
  assert.equal(parse('--every', '512MiB').bytes('every', 1e12), 512 * 1024 * 1024);
  assert.equal(parse('--every', '2GB').bytes('every', 1e12), 2e9);
  assert.equal(parse().bytes('every', 1e12), undefined);
  for (const text of ['1.5GB', '-1', '1mb', 'MB', '1TB', '9GB']) {
    refuses(
      () => parse('--every', text).bytes('every', 8e9),
      `--every must be a size such as 1048576, 512MiB or 2GB (units: KiB, MiB, GiB, KB, MB, GB; none: bytes), at most 8000000000: it is "${text}"`,
    );
  }
});

test('describeOptions() lists every option with its default', () => {
  assert.equal(
    describeOptions(SPECS),
    ['  --count N     how many (default 3)', '  --every TIME  how often', '  --loud        say more'].join(
      '\n',
    ),
  );
});

test('an option without a short form cannot be given as -undefined', () => {
  refuses(() => parse('-undefined'), 'option must be one that --help lists: it is "-undefined"');
});
