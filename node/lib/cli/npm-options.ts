/**
 * Detects options that npm has consumed, as in `npm start --replicas=5` without `--`. npm only sets an
 * environment variable for them. Ignoring them would start a different cluster than the user wants, so they
 * are refused with the correct command.
 */
import type { OptionSpec } from './command-line.ts';
import { InvalidInput } from '../errors.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/** These are also settings of npm, which the user may have configured permanently. */
const NPM_SETTINGS: readonly string[] = ['force', 'only', 'prefix', 'yes'];

/**
 * `script` is the program's name in `package.json`, and `operands` is the text that precedes its options in
 * the suggested command. Throws `InvalidInput`.
 */
export function refuseOptionsOfNpm(
  script: string,
  specs: readonly OptionSpec[],
  environment: Environment,
  operands = '',
): void {
  if (environment['npm_lifecycle_event'] !== script) return;
  const options = specs.flatMap((spec) => asTyped(spec, environment) ?? []);
  if (options.length === 0) return;
  const consumed = [...new Set(options)].join(' ');
  const command = script === 'start' ? 'npm start' : `npm run ${script}`;
  const corrected = `${command} -- ${operands}${consumed}`;
  const rule = `must have -- before its options, or npm consumes them: ${corrected}`;
  throw new InvalidInput(command, consumed, rule);
}

/** Reconstructs an option as the user typed it. Returns undefined if npm has not consumed it. */
function asTyped({ name, value: placeholder }: OptionSpec, environment: Environment): string | undefined {
  if (NPM_SETTINGS.includes(name)) return undefined;
  // npm stores `--no-restart` as `restart` with an empty value.
  if (name.startsWith('no-')) return variable(name.slice(3), environment) === '' ? `--${name}` : undefined;
  const value = variable(name, environment);
  if (value === undefined || placeholder === undefined) return value && `--${name}`;
  // npm stores `--dir ./x` as `true`.
  return `--${name}=${value === 'true' ? placeholder : value}`;
}

function variable(name: string, environment: Environment): string | undefined {
  return environment[`npm_config_${name.replaceAll('-', '_')}`];
}
