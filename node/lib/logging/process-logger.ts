/**
 * The logger of a process. Errors go to standard error, and everything else to standard output. Node.js
 * warnings and crashes are logged too.
 */
import { withSourcePositions } from '../source-positions.ts';
import { scheduleInBackground } from './log-throttle.ts';
import { Logger } from './logger.ts';
import type { LoggingOptions } from './logging-options.ts';

/** The exit code of Node.js after an uncaught exception. */
const EXIT_BUG = 1;

/** Call this only once. SIGUSR2 switches between `debug` and the given level. */
export function processLogger({ format, level }: LoggingOptions): Logger {
  const logger = new Logger({
    format,
    level,
    // Writing to the streams directly would crash the process when their reader exits.
    write: (line, of) => (of === 'error' ? console.error(line) : console.log(line)),
    clockMs: Date.now,
    schedule: scheduleInBackground,
  });
  process.removeAllListeners('warning');
  process.on('warning', (warning) => logger.log('warn', 'runtime-warning', stackText(warning)));
  // The handler only adds a log message. The process still exits.
  process.on('uncaughtException', (error) => {
    // Messages of the runtime often quote their input, which may be a key or a value.
    const text = stackText(error).replace(/".*"/, '"***"');
    logger.log('error', 'crashed', `stopping after an unexpected error: ${text}`);
    process.exit(EXIT_BUG);
  });
  process.on('SIGUSR2', () => logger.setLevel(logger.level === 'debug' ? level : 'debug', 'SIGUSR2'));
  process.on('exit', () => logger.close());
  return logger;
}

/** Returns the stack trace on one line. */
export function stackText(error: unknown): string {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return withSourcePositions(text).replaceAll(/\s*\n\s*/g, ' ');
}
