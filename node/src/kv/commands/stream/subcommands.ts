/** What `XGROUP` and `XINFO` have in common: subcommands, and Redis's errors about them. */
import { wrongArity } from '../../declaration/command.ts';
import { quotable } from '../../error-replies.ts';
import { ErrorReply } from '../../../redis/reply.ts';

/** How many words each subcommand has behind it, at least and at most. */
export type Arities = Readonly<Record<string, readonly [number, number]>>;

/** Its name in lower case. */
export function parseSubcommand(
  parent: string,
  arities: Arities,
  args: readonly string[],
): string | ErrorReply {
  const given = args[0] as string;
  const name = given.toLowerCase();
  const arity = Object.hasOwn(arities, name) ? arities[name] : undefined;
  if (arity === undefined)
    return new ErrorReply(`ERR unknown subcommand '${quotable(given)}'. Try ${parent} HELP.`);
  const isRight = args.length > arity[0] && args.length - 1 <= arity[1];
  return isRight ? name : wrongArity(`${parent.toLowerCase()}|${name}`);
}

export function wrongOptions(parent: string, [name = '']: readonly string[]): ErrorReply {
  return new ErrorReply(
    `ERR unknown subcommand or wrong number of arguments for '${quotable(name)}'. Try ${parent} HELP.`,
  );
}

export function noSuchGroup([, key = '', group = '']: readonly string[]): ErrorReply {
  return new ErrorReply(
    `NOGROUP No such consumer group '${quotable(group)}' for key name '${quotable(key)}'`,
  );
}
