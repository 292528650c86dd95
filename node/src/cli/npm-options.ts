/**
 * Detects options that npm has taken, as in `npm start --replicas=5` without `--`: npm only sets an environment variable for them. Ignoring
 * them would start a different cluster than the user wants, so they are refused, with the command that works.
 */
import type { OptionSpec } from './command-line.ts';
import { InvalidInput } from '../errors.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/** Settings of npm itself, which may be set permanently. */
const NPM_SETTINGS: readonly string[] = ['force', 'only', 'prefix', 'yes'];

/** `script`: by which `package.json` knows the program; `operands`: what stands before its options. Throws `InvalidInput`. */
export function refuseOptionsOfNpm(
  script: string,
  specs: readonly OptionSpec[],
  environment: Environment,
  operands = '',
): void {
  if (environment['npm_lifecycle_event'] !== script) return;
  const options = specs.flatMap((spec) => asTyped(spec, environment) ?? []);
  if (options.length === 0) return;
  const taken = [...new Set(options)].join(' ');
  const command = script === 'start' ? 'npm start' : `npm run ${script}`;
  const right = `${command} -- ${operands}${taken}`;
  const rule = `must have -- before its options, or npm takes them: ${right}`;
  throw new InvalidInput(command, taken, rule);
}

/** Undefined: npm has not taken this option. */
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
