/** Standard output and standard error of `paxosctl` and `kubectl paxoskv`. */
import { InvalidInput, NewerData } from '../errors.ts';
import { EXIT, type ExitCode } from './exit-code.ts';
import { CommandFailure, isExpected, refused } from './failure.ts';
import { type Advice, Output, type Streams } from './output.ts';

/** Matches the credentials of a misplaced Redis URL, which an error message quotes as JSON. */
const REDIS_LOGIN = /((?:redis|valkey)s?:\/\/)(?:[^"\\]|\\.)*@/;

export const PROCESS_STREAMS: Streams = {
  out: (text) => void process.stdout.write(text),
  error: (text) => void process.stderr.write(text),
  outIsTerminal: process.stdout.isTTY,
  errorIsTerminal: process.stderr.isTTY,
};

// EPIPE means that the reader has exited, as in `paxosctl log | head`.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
  process.exit(EXIT.ok);
});

/** Prints an expected error and returns its exit code. Any other error is a bug, and is rethrown. */
export function reportFailure(program: string, error: unknown, json: boolean, advice?: Advice): ExitCode {
  if (!isExpected(error)) throw error;
  if (error instanceof NewerData) {
    const message = `${error.finding}. The data is not damaged, but a newer release wrote it`;
    return reportFailure(
      program,
      refused(message, `use the ${program} of that release or of a later one`),
      json,
    );
  }
  const exitCode =
    error instanceof CommandFailure ? error.exitCode : error instanceof InvalidInput ? EXIT.usage : EXIT.no;
  const output = new Output(json, PROCESS_STREAMS, advice);
  const hint =
    error instanceof CommandFailure
      ? error.hint && output.advice(error.hint)
      : error instanceof InvalidInput
        ? `${program} COMMAND --help`
        : undefined;
  const message = output.advice(
    error instanceof InvalidInput ? error.message.replace(REDIS_LOGIN, '$1…@') : error.message,
  );
  if (json) output.printError(`${JSON.stringify({ error: { message, hint: hint ?? null, exitCode } })}\n`);
  else output.printError(`${program}: ${message}\n${hint === undefined ? '' : `  try: ${hint}\n`}`);
  return exitCode;
}
