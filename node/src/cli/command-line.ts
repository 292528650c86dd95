/** Parses the command line of a program by its list of options, and prints the help from the same list. Errors are `InvalidInput`. */
import { parseArgs } from 'node:util';
import { InvalidInput } from '../errors.ts';
import { suggestion } from '../logging/suggestion.ts';
import { PAXOSKV_VERSION } from '../release.ts';

export interface OptionSpec {
  /** Without the two dashes. */
  readonly name: string;
  /** The letter of the short form. */
  readonly short?: string;
  /** The placeholder for the value in the help; undefined for an option without a value. */
  readonly value?: string;
  readonly help: string;
  /** The default. */
  readonly fallback?: string;
  /** It may be given more than once: see `texts`. */
  readonly repeatable?: true;
}

/** Every program has these: see `answer`. */
export const ANSWER_SPECS: readonly OptionSpec[] = [
  { name: 'version', help: 'print the release' },
  { name: 'help', short: 'h', help: 'print this text' },
];

const DURATION_UNITS_MS = { ms: 1, s: 1_000, m: 60_000 };
/** The maximum of a Node.js timer: a longer one fires at once. */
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
  /** Arguments that are no options, in order. */
  readonly operands: readonly string[];

  /** `argv` without the program, with at most `operandsMax` arguments that are no options. Throws `InvalidInput`. */
  constructor(specs: readonly OptionSpec[], argv: readonly string[], operandsMax = 0) {
    this.#specs = specs;
    const operands: string[] = [];
    this.operands = operands;
    const { tokens } = parseArgs({
      args: [...argv],
      options: Object.fromEntries(
        specs.map((spec) => [spec.name, { type: spec.value === undefined ? 'boolean' : 'string' } as const]),
      ),
      // The tokens are checked here, since the messages of Node.js name no rule.
      strict: false,
      tokens: true,
    });
    for (const token of tokens) {
      if (token.kind === 'positional') {
        if (operands.length === operandsMax)
          throw new InvalidInput(
            'argument',
            token.value,
            `must be an option${this.#suggestionFor(token.value)}`,
          );
        operands.push(token.value);
      }
      if (token.kind === 'option') {
        // `-help` is not -h, -e, -l and -p.
        const typed = token.rawName.startsWith('--') ? token.rawName : (argv[token.index] ?? token.rawName);
        this.#accept(typed, token.value, token.inlineValue);
      }
    }
  }

  /** The output of `--version` or `--help`; undefined when neither is given. */
  answer(program: string, about: string): string | undefined {
    if (this.has('help')) return `${about}\n\n${describeOptions(this.#specs)}`;
    return this.has('version') ? `${program} ${PAXOSKV_VERSION}` : undefined;
  }

  has(name: string): boolean {
    return this.#given.has(name);
  }

  /** The value, or else the fallback. */
  text(name: string): string | undefined {
    return this.#given.get(name)?.[0] ?? this.#spec(name)?.fallback;
  }

  /** The values of a repeatable option, in order. */
  texts(name: string): readonly string[] {
    return this.#given.get(name) ?? [];
  }

  /** The option's text as a whole number; it must have been given or have a fallback. */
  integer(name: string, min: number, max: number): number {
    return parseInteger(`--${name}`, this.text(name), min, max);
  }

  /** Milliseconds of a text such as `500ms`, `10s` or `2m`; undefined when the option isn't given. */
  durationMs(name: string, min = 1, max = DURATION_MAX_MS): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    const [, amount, unit] = /^(\d+)(ms|s|m)$/.exec(text) ?? [];
    const milliseconds =
      Number(amount) * (DURATION_UNITS_MS[unit as keyof typeof DURATION_UNITS_MS] ?? Number.NaN);
    if (!(milliseconds >= min && milliseconds <= max)) {
      const most = max === DURATION_MAX_MS ? '24 days' : `${max / DURATION_UNITS_MS.m}m`;
      throw new InvalidInput(
        `--${name}`,
        text,
        `must be a time such as 500ms, 10s or 2m (units: ms, s, m), at most ${most}`,
      );
    }
    return milliseconds;
  }

  /** Bytes of a text such as `1048576`, `512MiB` or `2GB`; undefined when the option isn't given. */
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
    const spec = this.#specs.find(({ name, short }) => typed === `--${name}` || typed === `-${short}`);
    if (spec === undefined) {
      throw new InvalidInput('option', typed, `must be one that --help lists${this.#suggestionFor(typed)}`);
    }
    const { name } = spec;
    const before = this.#given.get(name);
    if (before !== undefined && spec.repeatable !== true) {
      throw new InvalidInput(typed, value, 'must be given only once');
    }
    if (spec.value === undefined) {
      if (value !== undefined) throw new InvalidInput(typed, value, 'takes no value');
    } else if (value === undefined || value === '' || (inline !== true && value.startsWith('--'))) {
      throw new InvalidInput(typed, value, `must be followed by its value (${spec.value})`);
    }
    if (before === undefined) this.#given.set(name, [value ?? '']);
    else before.push(value ?? '');
  }

  /** Suggests an option, also for a word with too few dashes, or with the long dash that word processors put for two. */
  #suggestionFor(typed: string): string {
    const [name = ''] = typed.replace(/^[-\u2010-\u2015\u2212]+/, '').split('=');
    const names = this.#specs.map((spec) => spec.name);
    return suggestion(name.replaceAll('_', '-'), names, '--');
  }

  #spec(name: string): OptionSpec | undefined {
    return this.#specs.find((spec) => spec.name === name);
  }
}

/** Throws `InvalidInput` with the name of the field. */
export function parseInteger(field: string, text: string | undefined, min: number, max: number): number {
  const value = text !== undefined && /^-?\d+$/.test(text) ? Number(text) : Number.NaN;
  if (!(value >= min && value <= max)) {
    throw new InvalidInput(field, text, `must be a whole number from ${min} to ${max}`);
  }
  return value;
}

/** The options in two columns, as `--help` shows them. */
export function describeOptions(specs: readonly OptionSpec[]): string {
  const left = specs.map(
    ({ name, short, value }) =>
      `${short === undefined ? '' : `-${short}, `}--${name}${value === undefined ? '' : ` ${value}`}`,
  );
  const width = Math.max(...left.map((text) => text.length));
  return specs
    .map(({ help, fallback }, index) => {
      const end = fallback === undefined ? '' : ` (default ${fallback})`;
      return `  ${(left[index] ?? '').padEnd(width)}  ${help}${end}`;
    })
    .join('\n');
}

/**
 * Runs the parser of a program. If it returns a text, such as the help, prints that and exits with 0. If it throws `InvalidInput`, prints the
 * message and exits with 2.
 */
export function optionsOrExit<Options extends object>(parse: () => Options | string): Options {
  try {
    const parsed = parse();
    if (typeof parsed !== 'string') return parsed;
    console.log(parsed);
    process.exit(0);
  } catch (error) {
    if (!(error instanceof InvalidInput)) throw error;
    console.error(`${error.message}\nRun it with --help for a list of options.`);
    process.exit(2);
  }
}
