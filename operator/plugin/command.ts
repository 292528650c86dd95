/** A command of the plugin, and what it gets when it runs. */
import type { CommandLine } from '../../node/lib/cli/command-line.ts';
import type { ExitCode } from '../../node/lib/cli/exit-code.ts';
import type { Output } from '../../node/lib/cli/output.ts';
import type { CommandSpec, OperandSpec } from '../../node/lib/cli/program.ts';
import type { Kubectl } from './kubectl.ts';

/** The first operand of every command. */
export const CLUSTER_NAME = { name: 'NAME', hint: 'kubectl get paxoscluster lists the clusters' } as const;

export interface Command extends CommandSpec {
  readonly operands: readonly [typeof CLUSTER_NAME, ...OperandSpec[]];
  readonly examples: readonly string[];
  /** Throws `CommandFailure` and `InvalidInput`. */
  run(invocation: Invocation): Promise<ExitCode>;
}

export interface Invocation {
  /** The name of the PaxosCluster. */
  readonly name: string;
  /** The operands after the name. */
  readonly operands: readonly string[];
  readonly line: CommandLine;
  readonly output: Output;
  readonly kubectl: Kubectl;
}
