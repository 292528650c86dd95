/** A command of paxosctl, and what it gets when it runs. */
import type { CommandLine } from '../../lib/cli/command-line.ts';
import type { ExitCode } from '../../lib/cli/exit-code.ts';
import type { Output } from '../../lib/cli/output.ts';
import type { CommandSpec } from '../../lib/cli/program.ts';
import type { Connections } from '../client/connections.ts';

export interface Command extends CommandSpec {
  /** Throws `CommandFailure` and `InvalidInput`. */
  run(invocation: Invocation): Promise<ExitCode>;
}

export interface Invocation {
  readonly line: CommandLine;
  /** Contains all required operands, and the optional ones that were given. */
  readonly operands: readonly string[];
  readonly output: Output;
  readonly connections: Connections;
  /** All commands of paxosctl, for the completion script. */
  readonly commands: readonly Command[];
  /** Aborts on SIGINT (Ctrl-C) and SIGTERM. */
  readonly signal: AbortSignal;
}
