/** FT.CONFIG is the older way to read and set the default dialect of search, which is a setting of CONFIG. */
import { ErrorReply, MapReply } from '../../../../lib/redis/reply.ts';
import { quotable } from '../../../kv/error-replies.ts';
import { DIALECT_SETTING } from '../../../kv/limits.ts';
import { settingOf } from '../../../kv/state/settings.ts';
import { CONFIG_COMMAND } from './config-command.ts';
import { type ConnectionCommand, containerCommand, subcommand } from './connection-command.ts';

const OPTION = 'DEFAULT_DIALECT';

export const SEARCH_CONFIG_COMMAND: ConnectionCommand = containerCommand({
  syntax: 'FT.CONFIG subcommand [arg ...]',
  summary: 'Read and change the default dialect of search',
  difference: 'From Redis 8.0; the only option is `DEFAULT_DIALECT`',
  group: 'search',
  flags: ['admin', 'noscript'],
  subcommands: [
    subcommand({
      syntax: 'GET option',
      summary: `Return the setting \`${DIALECT_SETTING}\``,
      run({ server, client }, [, option]) {
        if (option !== '*' && !isDialect(option)) return unknownOption(option);
        const pair = [OPTION, settingOf(server.replica.definitions, DIALECT_SETTING)] as const;
        return client.protocol === 3 ? new MapReply([pair]) : [[...pair]];
      },
    }),
    subcommand({
      syntax: 'SET option value',
      summary: `Change the setting \`${DIALECT_SETTING}\` for the whole cluster`,
      merge: 'last',
      tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
      run: (caller, args) =>
        isDialect(args[1]) ? CONFIG_COMMAND.run(caller, asConfigSet(args)) : unknownOption(args[1]),
      delegate: (caller, args) =>
        isDialect(args[1]) ? CONFIG_COMMAND.delegate?.(caller, asConfigSet(args)) : undefined,
    }),
  ],
});

/** Converts the arguments of `FT.CONFIG SET DEFAULT_DIALECT` into those of CONFIG. */
export function asConfigSet(args: readonly string[]): string[] {
  return ['SET', DIALECT_SETTING, ...args.slice(2)];
}

function isDialect(option: string): boolean {
  return option.length === OPTION.length && option.toUpperCase() === OPTION;
}

function unknownOption(option: string): ErrorReply {
  return new ErrorReply(
    `ERR PaxosKV does not support the option '${quotable(option)}' of FT.CONFIG; its only option is ${OPTION}`,
  );
}
