/** What a command of the plugin is: help and parsing are made from this description. */
import type { ExitCode } from '../../node/src/cli/exit-code.ts';
import type { Output } from '../../node/src/cli/output.ts';
import type { CommandLine, OptionSpec } from '../../node/src/cli/command-line.ts';
import type { Kubectl } from './kubectl.ts';

export interface Command {
  /** One word, or two: `hibernate on`. The name of a cluster follows it. */
  readonly name: string;
  /** Optional operands after the name of the cluster. */
  readonly more?: { readonly usage: string; readonly countMax: number };
  readonly summary: string;
  readonly notes: string;
  /** Each without the program and the command. */
  readonly examples: readonly string[];
  readonly options: readonly OptionSpec[];
  /** Throws `CommandFailure` and `InvalidInput`. */
  run(invocation: Invocation): Promise<ExitCode>;
}

export interface Invocation {
  /** Of the PaxosCluster. */
  readonly name: string;
  /** After the name. */
  readonly operands: readonly string[];
  readonly line: CommandLine;
  readonly output: Output;
  readonly kubectl: Kubectl;
}
