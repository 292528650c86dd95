/** Parses a command line according to a list of options, and generates the help from the same list. */
import { parseArgs } from 'node:util';
import { InvalidInput } from '../errors.ts';
import { suggestion } from '../logging/suggestion.ts';
import { PAXOSKV_VERSION } from '../release.ts';
import { EXIT } from './exit-code.ts';
import { wordWrap } from './word-wrap.ts';

/** Help texts are as wide as the documentation, which quotes them. */
export const HELP_COLUMNS = 110;

export interface OptionSpec {
  /** The long name, without the two dashes. */
  readonly name: string;
  /** The letter of the short form. */
  readonly short?: string;
  /** The placeholder for the value in the help; undefined for an option without a value. */
  readonly value?: string;
  readonly help: string;
  /** The default value. */
  readonly fallback?: string;
  /** The option may be given more than once. `texts` returns all values, and `text` the last one. */
  readonly repeatable?: true;
  /** The value may be empty, as in `--name=`. */
  readonly mayBeEmpty?: true;
}

/** Every program has these options. See `helpOrVersion`. */
export const HELP_OPTIONS: readonly OptionSpec[] = [
  { name: 'version', help: 'print the release number' },
  { name: 'help', short: 'h', help: 'print this help' },
];

const DURATION_UNITS_MS = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };
/** The longest delay of a Node.js timer. A timer with a longer delay fires immediately. */
const DURATION_MAX_MS = 2 ** 31 - 1;

const SIZE_UNITS_BYTES: Readonly<Record<string, number>> = {
  '': 1,
  KiB: 1024,
  MiB: 1024 ** 2,
  GiB: 1024 ** 3,
  KB: 1000,
  MB: 1000 ** 2,
  GB: 1000 ** 3,
};

const SIZE_UNITS = Object.keys(SIZE_UNITS_BYTES)
  .filter((unit) => unit !== '')
  .join(', ');

export class CommandLine {
  readonly #specs: readonly OptionSpec[];
  readonly #given = new Map<string, string[]>();
  /** The arguments that are not options, in order. */
  readonly operands: readonly string[];

  /**
   * `argv` does not include the program. Throws `InvalidInput`, also for more than `operandsMax` operands.
   */
  constructor(specs: readonly OptionSpec[], argv: readonly string[], operandsMax = 0) {
    this.#specs = specs;
    const operands: string[] = [];
    this.operands = operands;
    const { tokens } = parseArgs({
      args: [...argv],
      options: Object.fromEntries(
        specs.map((spec) => [spec.name, { type: spec.value === undefined ? 'boolean' : 'string' } as const]),
      ),
      // The tokens are checked below, because the error messages of Node.js do not state the rule.
      strict: false,
      tokens: true,
    });
    for (const token of tokens) {
      if (token.kind === 'positional') {
        if (operands.length === operandsMax)
          throw new InvalidInput(
            'argument',
            token.value,
            `must be an option${this.suggestOption(token.value)}`,
          );
        operands.push(token.value);
      }
      if (token.kind === 'option') {
        // Short options cannot be combined: `-help` is an unknown option, not -h, -e, -l and -p.
        const typed = token.rawName.startsWith('--') ? token.rawName : (argv[token.index] ?? token.rawName);
        this.#accept(typed, token.value, token.inlineValue);
      }
    }
  }

  /** Returns the output of `--help` or `--version`, or undefined if neither was given. */
  helpOrVersion(program: string, about: string): string | undefined {
    if (this.has('help')) return `${about}\n\n${describeOptions(this.#specs)}`;
    return this.has('version') ? versionText(program) : undefined;
  }

  has(name: string): boolean {
    return this.#given.has(name);
  }

  /** Throws `InvalidInput` with `rule` for the first of the options that is given. */
  refuseOptions(options: readonly Pick<OptionSpec, 'name'>[], rule: string): void {
    const given = options.find(({ name }) => this.has(name));
    if (given !== undefined) throw new InvalidInput(`--${given.name}`, this.text(given.name), rule);
  }

  /** Returns the value of an option, or its default. */
  text(name: string): string | undefined {
    return this.#given.get(name)?.at(-1) ?? this.#spec(name)?.fallback;
  }

  /** Returns the values of a repeatable option, in order. */
  texts(name: string): readonly string[] {
    return this.#given.get(name) ?? [];
  }

  /** Parses an option as an integer. The option must have been given or have a default. */
  integer(name: string, min: number, max: number): number {
    return parseInteger(`--${name}`, this.text(name), min, max);
  }

  /** Parses a duration such as `500ms`, `10s` or `2m`. Returns undefined if the option has no value. */
  durationMs(name: string, min = 1, max = DURATION_MAX_MS): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    const [, amount, unit] = /^(\d+)(ms|s|m|h)$/.exec(text) ?? [];
    const milliseconds =
      Number(amount) * (DURATION_UNITS_MS[unit as keyof typeof DURATION_UNITS_MS] ?? Number.NaN);
    if (!(milliseconds >= min && milliseconds <= max)) {
      const limit = max === DURATION_MAX_MS ? '24 days' : `${max / DURATION_UNITS_MS.m}m`;
      const least = min > 1 ? `at least ${min}ms and ` : '';
      throw new InvalidInput(
        `--${name}`,
        text,
        `must be a time such as 500ms, 10s or 2m (units: ms, s, m, h), ${least}at most ${limit}`,
      );
    }
    return milliseconds;
  }

  /** Parses a size such as `1048576`, `512MiB` or `2GB`. Returns undefined if the option has no value. */
  bytes(name: string, max: number): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    const [, amount, unit] = /^(\d+)([KMG]i?B)?$/.exec(text) ?? [];
    const bytes = Number(amount) * (SIZE_UNITS_BYTES[unit ?? ''] ?? Number.NaN);
    if (!(bytes >= 0 && bytes <= max)) {
      throw new InvalidInput(
        `--${name}`,
        text,
        `must be a size such as 1048576, 512MiB or 2GB (units: ${SIZE_UNITS}; none: bytes), at most ${max}`,
      );
    }
    return bytes;
  }

  #accept(typed: string, value: string | undefined, inline: boolean | undefined): void {
    const spec = this.#specs.find(
      ({ name, short }) => typed === `--${name}` || (short !== undefined && typed === `-${short}`),
    );
    if (spec === undefined) {
      throw new InvalidInput('option', typed, `must be one that --help lists${this.suggestOption(typed)}`);
    }
    const { name } = spec;
    const before = this.#given.get(name);
    if (before !== undefined && spec.repeatable !== true) {
      throw new InvalidInput(typed, value, 'must be given only once');
    }
    if (spec.value === undefined) {
      if (value !== undefined) throw new InvalidInput(typed, value, 'takes no value');
    } else if (
      value === undefined ||
      (value === '' && spec.mayBeEmpty !== true) ||
      (inline !== true && value.startsWith('--'))
    ) {
      throw new InvalidInput(typed, value, `must be followed by its value (${spec.value})`);
    }
    if (before === undefined) this.#given.set(name, [value ?? '']);
    else before.push(value ?? '');
  }

  /**
   * Suggests a similar option. The word may have too few dashes, or the long dash that word processors
   * substitute for two.
   */
  suggestOption(typed: string): string {
    const [name = ''] = typed.replace(/^[-\u2010-\u2015\u2212]+/, '').split('=');
    const names = this.#specs.map((spec) => spec.name);
    return suggestion(name.replaceAll('_', '-'), names, '--');
  }

  #spec(name: string): OptionSpec | undefined {
    return this.#specs.find((spec) => spec.name === name);
  }
}

export function versionText(program: string): string {
  return `${program} ${PAXOSKV_VERSION}`;
}

/** Throws `InvalidInput` with the name of the field. */
export function parseInteger(field: string, text: string | undefined, min: number, max: number): number {
  const value = text !== undefined && /^-?\d+$/.test(text) ? Number(text) : Number.NaN;
  if (!(value >= min && value <= max)) {
    throw new InvalidInput(field, text, `must be a whole number from ${min} to ${max}`);
  }
  return value;
}

/** Formats the options in two columns, as `--help` shows them. */
export function describeOptions(specs: readonly OptionSpec[]): string {
  const left = specs.map(
    ({ name, short, value }) =>
      `${short === undefined ? '' : `-${short}, `}--${name}${value === undefined ? '' : ` ${value}`}`,
  );
  const width = Math.max(...left.map((text) => text.length));
  return specs
    .map(({ help, fallback }, index) => {
      const end = fallback === undefined ? '' : ` (default ${fallback})`;
      const head = `  ${(left[index] ?? '').padEnd(width)}  `;
      const text = wordWrap(`${help}${end}`, HELP_COLUMNS - head.length);
      return head + text.replaceAll('\n', `\n${' '.repeat(head.length)}`);
    })
    .join('\n');
}

/**
 * Runs the parser of a program without subcommands. If the parser returns a text, such as the help, this
 * prints it and exits. If it throws `InvalidInput`, this prints the message and exits with `EXIT.usage`.
 */
export function optionsOrExit<Options extends object>(parse: () => Options | string): Options {
  try {
    const parsed = parse();
    if (typeof parsed !== 'string') return parsed;
    console.log(parsed);
    process.exit(EXIT.ok);
  } catch (error) {
    if (!(error instanceof InvalidInput)) throw error;
    console.error(`${error.message}\nRun it with --help for a list of options.`);
    process.exit(EXIT.usage);
  }
}
