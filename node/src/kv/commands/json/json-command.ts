/**
 * Declares and runs a JSON command. Its implementation is a generator, which saves documents only after its
 * last pause. A read must open them before its first pause, to see them as they were when it began.
 */
import { type Command, wrongArity } from '../../declaration/command.ts';
import { command, type Declaration } from '../../declaration/declaration.ts';
import { type ArgumentsOf, splitSyntax } from '../../declaration/syntax.ts';
import { CommandAllowance, Effort } from '../../work/effort.ts';
import { type JsonPath, parsePath } from '../../json/path.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { HEAP_BYTES } from '../../work/budgets.ts';
import { COST, type ReadSteps } from '../../work/long-work.ts';
import { beginMetered } from '../../work/metered-work.ts';

export interface JsonCall {
  readonly keyspace: Keyspace;
  readonly effort: Effort;
}

interface JsonDeclaration<Syntax extends string> extends Omit<
  Declaration<Syntax, ArgumentsOf<Syntax>, Keyspace>,
  'group' | 'run'
> {
  readonly steps: (call: JsonCall, args: ArgumentsOf<Syntax>) => ReadSteps;
}

export function jsonCommand<const Syntax extends string>(declaration: JsonDeclaration<Syntax>): Command {
  const { name, parameters } = splitSyntax(declaration.syntax);
  const argumentsMax = parameters.includes('...') ? Infinity : parameters.split(' ').length;
  return command({
    ...declaration,
    group: 'json',
    run(keyspace, args) {
      if (args.length > argumentsMax) return wrongArity(name.toLowerCase());
      const call = { keyspace, effort: new Effort(new CommandAllowance(keyspace)) };
      return beginMetered(call.effort, declaration.steps(call, args));
    },
  });
}

/** An omitted path is the legacy path of the root. */
export function pathArgument({ effort }: JsonCall, text = '.'): JsonPath {
  effort.spend(text.length * COST.read);
  const path = parsePath(text);
  effort.hold(text.length * HEAP_BYTES.pair);
  return path;
}
