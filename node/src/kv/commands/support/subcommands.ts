/** Dispatches the subcommands of commands such as `OBJECT` and `XGROUP`, with Redis's errors. */
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { type Context, wrongArity } from '../../declaration/command.ts';
import type { Run } from '../../declaration/declaration.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { quotable, unknownSubcommand } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { LongWork } from '../../work/long-work.ts';

export interface SubcommandHandler {
  /** The minimum and the maximum number of arguments after the name of the subcommand. */
  readonly arity: readonly [min: number, max: number];
  readonly run: Run;
}

/** `run` gets the name of the subcommand as its first argument, followed by at least `min` others. */
export function handler<Min extends number>(
  min: Min,
  max: number,
  run: (keyspace: Keyspace, args: readonly [string, ...Arguments<Min>], context: Context) => Reply | LongWork,
): SubcommandHandler {
  return { arity: [min, max], run: run as Run };
}

/** The keys of `handlers` are in lower case. */
export function dispatch(
  parent: string,
  handlers: ReadonlyMap<string, SubcommandHandler>,
  keyspace: Keyspace,
  args: Arguments<1>,
  context: Context,
): Reply | LongWork {
  const [subcommand] = args;
  const name = subcommand.toLowerCase();
  const found = handlers.get(name);
  if (found === undefined) return unknownSubcommand(parent, subcommand);
  const [min, max] = found.arity;
  if (args.length - 1 < min || args.length - 1 > max) return wrongArity(`${parent.toLowerCase()}|${name}`);
  return found.run(keyspace, args, context);
}

export function invalidOptions(parent: string, subcommand: string): ErrorReply {
  return new ErrorReply(
    `ERR unknown subcommand or wrong number of arguments for '${quotable(subcommand)}'. Try ${parent} HELP.`,
  );
}
