/** COMMAND: describes the command table to clients, which find keys and complete names with it. */
import { Glob } from '../../../../lib/redis/glob.ts';
import { PATTERN_BYTES_MAX } from '../../../kv/limits.ts';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { categoriesOf, keysOfCommand, keySpecsOf } from '../../../kv/acl/catalog.ts';
import { type KeyUse } from '../../../kv/declaration/command-keys.ts';
import type { ClientReply } from '../wire/client-reply.ts';
import type { CommandEntry } from './command-entry.ts';
import { docsReply, infoReply, statuses } from './command-docs/command-replies.ts';
import { commandPagesOf, type CommandPage } from './command-docs/command-page.ts';
import type { ConnectionCommand, Subcommand } from './connection-command.ts';
import { containerCommand, subcommand } from './connection-command.ts';
import { type Arguments } from '../../../kv/declaration/syntax.ts';
import { ArgumentReader } from '../../../kv/declaration/argument-reader.ts';
import { fitsArity } from '../../../kv/declaration/command.ts';
import type { Caller } from '../client/caller.ts';
import { hasModuleCommands, reportedModules } from './modules.ts';

/** Commands and subcommands by name. */
type Pages = ReadonlyMap<string, CommandPage>;

/** The number of names is limited because each adds up to a few kilobytes to the reply. */
const NAMES_MAX = 1024;

/** `table` is a function because COMMAND itself is in the table. */
export function commandCommand(table: () => ReadonlyMap<string, CommandEntry>): ConnectionCommand {
  let known: Pages | undefined;
  const pages = (): Pages =>
    (known ??= new Map(
      commandPagesOf(table())
        .flatMap((page) => [page, ...page.subcommands])
        .map((page) => [page.name, page]),
    ));
  const container = containerCommand({
    syntax: 'COMMAND [subcommand [arg ...]]',
    summary: 'Describe all commands',
    group: 'server',
    flags: ['loading', 'stale'],
    tips: ['nondeterministic_output_order'],
    subcommands: subcommandsOf(pages),
  });
  return {
    ...container,
    refuse: (args) => (args.length === 0 ? undefined : container.refuse(args)),
    run: (caller, args) => container.run(caller, args.length === 0 ? ['INFO'] : args),
  };
}

function subcommandsOf(pages: () => Pages): Subcommand[] {
  return [
    subcommand({
      syntax: 'COUNT',
      summary: 'Return the total number of commands in this server',
      run: (caller, args) => describe(caller, pages(), args, (all) => all.length),
    }),
    subcommand({
      syntax: 'INFO [command-name ...]',
      summary: 'Return details about the named commands, or about all',
      tips: ['nondeterministic_output_order'],
      run: (caller, args) =>
        describe(caller, pages(), args, (named) =>
          named.map((page) =>
            page === undefined ? null : infoReply(page, caller.server.sharding?.isSharded === true),
          ),
        ),
    }),
    subcommand({
      syntax: 'DOCS [command-name ...]',
      summary: 'Return documentation about the named commands, or about all',
      tips: ['nondeterministic_output_order'],
      run: (caller, args) =>
        describe(caller, pages(), args, (named) => docsReply(named.filter((page) => page !== undefined))),
    }),
    subcommand({
      syntax: 'LIST [FILTERBY (MODULE name|ACLCAT category|PATTERN pattern)]',
      summary: 'Return the names of all commands, or of those that match',
      tips: ['nondeterministic_output_order'],
      run: (caller, args) => listNames(offeredPages(caller, pages()), args),
    }),
    subcommand({
      syntax: 'GETKEYS command [arg ...]',
      summary: 'Return the keys of a command',
      run: (_caller, args) => listKeys(pages(), args, ({ key }) => key),
    }),
    subcommand({
      syntax: 'GETKEYSANDFLAGS command [arg ...]',
      summary: 'Return the keys of a command and their access flags',
      run: (_caller, args) => listKeys(pages(), args, ({ key, flags }) => [key, statuses(flags)]),
    }),
  ];
}

function offeredPages({ server }: Caller, pages: Pages): CommandPage[] {
  return [...pages.values()].filter(
    ({ entry: { module } }) => module === undefined || hasModuleCommands(server, module),
  );
}

/**
 * Describes the named commands, or all commands if no name is given. Programs ask by name to detect a module.
 * Cluster clients find keys with the whole list, which therefore includes JSON in a sharded database too.
 */
function describe(
  caller: Caller,
  pages: Pages,
  [, ...names]: readonly string[],
  reply: (named: readonly (CommandPage | undefined)[]) => Reply,
): Reply {
  if (names.length > NAMES_MAX)
    return new ErrorReply(`ERR too many names: ${names.length}, the limit is ${NAMES_MAX}`);
  if (names.length === 0)
    return reply(offeredPages(caller, pages).filter(({ name, entry }) => name === entry.name));
  const modules = reportedModules(caller.server, caller.client.database);
  const isReported = ({ entry: { module } }: CommandPage): boolean =>
    module === undefined || modules.some(({ name }) => name === module);
  const named = names.map((name) => pages.get(name.toLowerCase()));
  return reply(named.map((page) => (page !== undefined && isReported(page) ? page : undefined)));
}

function listKeys(pages: Pages, [, name, ...args]: Arguments<2>, reply: (use: KeyUse) => Reply): Reply {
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

function listNames(pages: readonly CommandPage[], args: readonly string[]): ClientReply {
  const names = pages.map(({ name }) => name);
  if (args.length === 1) return names;
  const reader = new ArgumentReader(args, 1);
  reader.keyword(['FILTERBY']);
  const filter = reader.keyword(['MODULE', 'ACLCAT', 'PATTERN']);
  const pattern = reader.next();
  reader.end();
  if (filter === 'MODULE')
    return pages.filter(({ entry }) => entry.module === pattern).map(({ name }) => name);
  if (filter === 'ACLCAT') return names.filter((name) => categoriesOf(name).includes(pattern.toLowerCase()));
  if (pattern.length > PATTERN_BYTES_MAX) {
    return new ErrorReply(`ERR pattern is longer than ${PATTERN_BYTES_MAX} bytes`);
  }
  const glob = new Glob(pattern.toLowerCase());
  return names.filter((name) => glob.matches(name));
}
