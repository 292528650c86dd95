/**
 * Generates the routes of commands from their declarations. Loading the command table itself would cost a
 * gateway megabytes.
 */
import { isDeepStrictEqual } from 'node:util';
import { BY_FIRST_ARGUMENT, type CommandRoute } from '../../node/lib/gateway-protocol/command-route.ts';
import { keySpecsOf } from '../../node/src/kv/acl/catalog.ts';
import type { KeyPlace } from '../../node/src/kv/declaration/key-specs.ts';
import {
  type CommandPage,
  commandPagesOf,
} from '../../node/src/servers/resp/commands/command-docs/command-page.ts';
import { COMMAND_TABLE } from '../../node/src/servers/resp/commands/command-table.ts';
import type { GeneratedFile } from './draft.ts';

export function routeTableFile(): GeneratedFile {
  const commands = commandPagesOf(COMMAND_TABLE);
  const all = commands.flatMap((page) => [page, ...page.subcommands]);
  const text = `/** Generated from the declarations of the commands by \`npm run generate\`. Do not edit. */
import type { CommandRoute, Division, Merge } from './command-route.ts';

/** Other commands have the route \`BY_FIRST_ARGUMENT\`, and other subcommands that of their command. */
export const ROUTES: ReadonlyMap<string, CommandRoute> = new Map([
${commands.flatMap(routeRows).toSorted().join('\n')}
]);

/** The commands that visit all shards, but only in database 0. */
export const DATABASE_MERGES: ReadonlyMap<string, Merge> = new Map([
${all.filter(isOfDatabase).flatMap(mergeRows).toSorted().join('\n')}
]);

/** The commands that visit all shards in every database. */
export const CLUSTER_MERGES: ReadonlyMap<string, Merge> = new Map([
${all
  .filter((page) => !isOfDatabase(page))
  .flatMap(mergeRows)
  .toSorted()
  .join('\n')}
]);

/** The commands that a gateway divides by hash slot, unless they are part of a transaction. */
export const DIVIDED_COMMANDS: ReadonlyMap<string, Division> = new Map([
${commands.flatMap(divisionRows).toSorted().join('\n')}
]);

/** The data commands that may write or publish. */
export const WRITES: ReadonlySet<string> = new Set([
${commands.filter(mayWrite).map(nameRow).toSorted().join('\n')}
]);

/** The data commands that may block. */
export const BLOCKING_COMMANDS: ReadonlySet<string> = new Set([
${commands.filter(mayBlock).map(nameRow).toSorted().join('\n')}
]);

/** The pops whose elements return to their keys if they reach no client. */
export const RETURNED_POPS: ReadonlySet<string> = new Set([
${commands.filter(isReturnedPop).map(nameRow).toSorted().join('\n')}
]);

/** The blocking commands that take something from a key. */
export const BLOCKING_POPS: ReadonlySet<string> = new Set([
${commands.filter(isBlockingPop).map(nameRow).toSorted().join('\n')}
]);
`;
  return { path: 'node/lib/gateway-protocol/route-table.ts', text };
}

function isOfDatabase({ routing }: CommandPage): boolean {
  return routing.allKeysOf === 'selectedDatabase';
}

function mergeRows({ name, routing: { merge } }: CommandPage): string[] {
  return merge === undefined ? [] : [`  ['${name}', '${merge}'],`];
}

function divisionRows({ name, routing: { division } }: CommandPage): string[] {
  return division === undefined ? [] : [`  ['${name}', '${division}'],`];
}

function mayWrite({ entry }: CommandPage): boolean {
  return entry.data?.access === 'write' || (entry.isPubSub && entry.data !== undefined);
}

function mayBlock(command: CommandPage): boolean {
  return isBlockingPop(command) || command.entry.data?.blockingRead !== undefined;
}

function isBlockingPop({ entry }: CommandPage): boolean {
  return entry.data?.blockingWrite !== undefined;
}

function isReturnedPop({ entry: { data } }: CommandPage): boolean {
  if (data?.blockingWrite === undefined) return data?.popCount !== undefined;
  return !data.onlyMoves && data.group !== 'stream';
}

function nameRow({ name }: CommandPage): string {
  return `  '${name}',`;
}

function routeRows(command: CommandPage): string[] {
  const route = routeOf(command);
  return [
    ...rowUnless(BY_FIRST_ARGUMENT, command, route),
    ...command.subcommands.flatMap((each) => rowUnless(route, each, declaredRoute(each, 2) ?? route)),
  ];
}

function rowUnless(implied: CommandRoute, { name }: CommandPage, route: CommandRoute): string[] {
  if (isDeepStrictEqual(route, implied)) return [];
  return [`  ['${name}', { to: '${route.to}', position: ${route.position} }],`];
}

/** The subcommands that have a key all have it at the same position. */
function routeOf(command: CommandPage): CommandRoute {
  const [firstKey] = [command, ...command.subcommands].flatMap(({ name }) => keySpecsOf(name));
  if (firstKey !== undefined) return keyRoute(command.name, firstKey.place);
  // Such a command changes only the state of its connection.
  if (command.entry.kind === 'transaction') return { to: 'anyShard', position: 0 };
  return declaredRoute(command, 1) ?? { to: 'server', position: 0 };
}

function declaredRoute({ routing }: CommandPage, firstArgument: number): CommandRoute | undefined {
  const { shard, shardChannels } = routing;
  if (shardChannels !== undefined) return { to: 'channel', position: firstArgument };
  return shard && { to: `${shard}Shard`, position: 0 };
}

function keyRoute(name: string, { kind, first }: KeyPlace): CommandRoute {
  switch (kind) {
    case 'range':
      return { to: 'key', position: first };
    case 'counted':
      // A command that begins with the number of its keys needs at least one.
      return first === 1 ? { to: 'key', position: 2 } : { to: 'countedKey', position: first };
    case 'streams':
      return { to: 'stream', position: first };
    case 'option':
      throw new Error(`the first key of ${name} is the value of an option, which a gateway cannot find`);
  }
}
