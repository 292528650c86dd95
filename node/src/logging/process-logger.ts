/** The logger of a process. Errors go to standard error, all else to standard output. Warnings of Node.js and crashes are logged, too. */
import { scheduleInBackground } from './log-throttle.ts';
import { Logger } from './logger.ts';
import type { LoggingOptions } from './logging-options.ts';

/** The exit code of Node.js after an uncaught exception. */
const EXIT_BUG = 1;

/** To be called once. SIGUSR2 switches between `debug` and the given level. */
export function processLogger({ format, level }: LoggingOptions): Logger {
  const logger = new Logger({
    format,
    level,
    // Writing to the streams directly would end the process when their reader ends.
    write: (line, of) => (of === 'error' ? console.error(line) : console.log(line)),
    clockMs: Date.now,
    schedule: scheduleInBackground,
  });
  process.removeAllListeners('warning');
  process.on('warning', (warning) => logger.tell('warn', 'runtime-warning', stackText(warning)));
  // Only logs the error: the process still ends.
  process.on('uncaughtException', (error) => {
    logger.tell('error', 'crashed', `stopping after an unexpected error: ${stackText(error)}`);
    process.exit(EXIT_BUG);
  });
  process.on('SIGUSR2', () => logger.setLevel(logger.level === 'debug' ? level : 'debug', 'SIGUSR2'));
  process.on('exit', () => logger.close());
  return logger;
}

/** The stack on one line. */
export function stackText(error: unknown): string {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return text.replaceAll(/\s*\n\s*/g, ' ');
}
