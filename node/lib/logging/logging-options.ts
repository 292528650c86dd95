/** The command-line options and environment variables that configure logging. */
import { InvalidInput } from '../errors.ts';
import { isLevel, type Level, LEVELS } from './level.ts';
import { LOG_FORMATS, type LogFormat } from './log-format.ts';

export interface LoggingOptions {
  readonly format: LogFormat;
  readonly level: Level;
}

/** The part of `process` that the defaults depend on. */
export interface Surroundings {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdout: { readonly isTTY?: boolean };
}

export const LOG_OPTIONS = {
  format: {
    name: 'log-format',
    value: 'FORMAT',
    help: 'text or json (default: $PAXOSKV_LOG_FORMAT, else text only on a terminal)',
  },
  level: {
    name: 'log-level',
    value: 'LEVEL',
    help: 'error, warn, info, debug or trace (default: $PAXOSKV_LOG_LEVEL, else info)',
  },
} as const;

const FORMAT_VARIABLE = 'PAXOSKV_LOG_FORMAT';
const LEVEL_VARIABLE = 'PAXOSKV_LOG_LEVEL';

/** `given` holds the values of the options, which override the variables. Throws `InvalidInput`. */
export function loggingOptions(
  given: { readonly format: string | undefined; readonly level: string | undefined },
  { env, stdout }: Surroundings,
): LoggingOptions {
  const format = given.format ?? env[FORMAT_VARIABLE] ?? (stdout.isTTY === true ? 'text' : 'json');
  const level = given.level ?? env[LEVEL_VARIABLE] ?? 'info';
  if (!isFormat(format)) {
    const field = given.format === undefined ? `$${FORMAT_VARIABLE}` : '--log-format';
    throw new InvalidInput(field, format, `must be ${LOG_FORMATS.join(' or ')}`);
  }
  if (!isLevel(level)) {
    const field = given.level === undefined ? `$${LEVEL_VARIABLE}` : '--log-level';
    throw new InvalidInput(field, level, `must be one of ${LEVELS.join(', ')}`);
  }
  return Object.freeze({ format, level });
}

function isFormat(text: string): text is LogFormat {
  return LOG_FORMATS.some((format) => format === text);
}
