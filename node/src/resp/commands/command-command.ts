/** COMMAND: describes the command table to clients, which find keys and complete names with it. */
import { Glob } from '../../redis/glob.ts';
import { PATTERN_BYTES_MAX } from '../../kv/limits.ts';
import { SYNTAX_ERROR } from '../../kv/error-replies.ts';
import { ErrorReply, type Reply } from '../../redis/reply.ts';
import { categoriesOf, keysOfCommand, keySpecsOf } from '../../kv/acl/catalog.ts';
import { type KeyUse } from '../../kv/declaration/command-keys.ts';
import type { ClientReply } from '../wire/client-reply.ts';
import type { CommandEntry } from '../dispatch/command-entry.ts';
import { docsReply, infoReply, statuses } from '../manual/command-replies.ts';
import { manualOf, type ManualPage } from '../manual/manual.ts';
import type { ConnectionCommand, Subcommand } from './connection-command.ts';
import { containerCommand, fitsArity } from './connection-command.ts';

/** Commands and subcommands by name. */
type Pages = ReadonlyMap<string, ManualPage>;

/** Each name costs a reply of up to some kilobytes. */
const NAMES_MAX = 1024;

/** `table` is a function because COMMAND itself is in the table. */
export function commandCommand(table: () => ReadonlyMap<string, CommandEntry>): ConnectionCommand {
  let known: Pages | undefined;
  const pages = (): Pages =>
    (known ??= new Map(
      manualOf(table())
        .flatMap((page) => [page, ...page.subcommands])
        .map((page) => [page.name, page]),
    ));
  const container = containerCommand('COMMAND', 'loading stale', subcommandsOf(pages));
  return {
    ...container,
    arity: -1,
    refuse: (args) => (args.length === 0 ? undefined : container.refuse(args)),
    run: (caller, args) => container.run(caller, args.length === 0 ? ['INFO'] : args),
  };
}

function subcommandsOf(pages: () => Pages): Subcommand[] {
  return [
    {
      name: 'COUNT',
      arity: 2,
      usage: '',
      help: 'Return the total number of commands in this server.',
      run: (_caller, args) => describe(pages(), args, (all) => all.length),
    },
    {
      name: 'INFO',
      arity: -2,
      usage: '[<command-name> ...]',
      help: 'Return details about the named commands, or about all.',
      run: (_caller, args) =>
        describe(pages(), args, (named) =>
          named.map((page) => (page === undefined ? null : infoReply(page))),
        ),
    },
    {
      name: 'DOCS',
      arity: -2,
      usage: '[<command-name> ...]',
      help: 'Return documentation about the named commands, or about all.',
      run: (_caller, args) =>
        describe(pages(), args, (named) => docsReply(named.filter((page) => page !== undefined))),
    },
    {
      name: 'LIST',
      arity: -2,
      usage: '[FILTERBY (MODULE <name>|ACLCAT <category>|PATTERN <pattern>)]',
      help: 'Return the names of all commands, or of those that match.',
      run: (_caller, args) => listNames([...pages().keys()], args),
    },
    {
      name: 'GETKEYS',
      arity: -3,
      usage: '<command> [<arg> ...]',
      help: 'Return the keys of a command.',
      run: (_caller, args) => listKeys(pages(), args, ({ key }) => key),
    },
    {
      name: 'GETKEYSANDFLAGS',
      arity: -3,
      usage: '<command> [<arg> ...]',
      help: 'Return the keys of a command, and what it does to each.',
      run: (_caller, args) => listKeys(pages(), args, ({ key, flags }) => [key, statuses(flags)]),
    },
  ];
}

/** Without names it is about all commands. */
function describe(
  pages: Pages,
  [, ...names]: readonly string[],
  reply: (named: readonly (ManualPage | undefined)[]) => Reply,
): Reply {
  if (names.length > NAMES_MAX)
    return new ErrorReply(`ERR too many names: ${names.length}, the limit is ${NAMES_MAX}`);
  if (names.length > 0) return reply(names.map((name) => pages.get(name.toLowerCase())));
  return reply([...pages.values()].filter(({ name, entry }) => name === entry.name));
}

function listKeys(
  pages: Pages,
  [, name = '', ...args]: readonly string[],
  reply: (use: KeyUse) => Reply,
): Reply {
  const page = pages.get(`${name}|${args[0]}`.toLowerCase()) ?? pages.get(name.toLowerCase());
  if (page === undefined) return new ErrorReply('ERR Invalid command specified');
  if (keySpecsOf(page.name).length === 0) return new ErrorReply('ERR The command has no key arguments');
  if (!fitsArity(page.arity, args.length)) {
    return new ErrorReply('ERR Invalid number of arguments specified for command');
  }
  const uses = keysOfCommand(name, args);
  if (uses.length > 0 || page.group === 'scripting') return uses.map(reply);
  return new ErrorReply('ERR Invalid arguments specified for command');
}

function listNames(names: readonly string[], args: readonly string[]): ClientReply {
  if (args.length === 1) return names;
  if (args.length !== 4 || (args[1] as string).toUpperCase() !== 'FILTERBY') return SYNTAX_ERROR;
  const filter = (args[2] as string).toUpperCase();
  if (filter === 'MODULE') return [];
  if (filter === 'ACLCAT')
    return names.filter((name) => categoriesOf(name).includes((args[3] as string).toLowerCase()));
  if (filter !== 'PATTERN') return SYNTAX_ERROR;
  const pattern = args[3] as string;
  if (pattern.length > PATTERN_BYTES_MAX) {
    return new ErrorReply(`ERR pattern is longer than ${PATTERN_BYTES_MAX} bytes`);
  }
  const glob = new Glob(pattern.toLowerCase());
  return names.filter((name) => glob.matches(name));
}
