/**
 * JSON and search are built in, but programs look for them as the Redis modules. Where they are unavailable,
 * a program must see a server without modules, so that it keeps to the commands that work.
 */
import { ErrorReply, mapOf, type Reply } from '../../../../lib/redis/reply.ts';
import type { CommandGroup } from '../../../kv/declaration/categories.ts';
import { JSON_AND_SEARCH_SETTING } from '../../../kv/state/json-and-search.ts';
import { offersJsonAndSearch } from '../../../kv/state/settings.ts';
import type { ServerContext } from '../server-context.ts';

interface Module {
  readonly name: string;
  /** The release whose replies PaxosKV follows, with two digits for each part. Programs require a minimum. */
  readonly version: number;
  readonly group: CommandGroup;
}

const MODULES: readonly Module[] = [
  { name: 'search', version: 21_005, group: 'search' },
  { name: 'ReJSON', version: 20_803, group: 'json' },
];

export function moduleNameOf(group: CommandGroup): string | undefined {
  return MODULES.find((each) => each.group === group)?.name;
}

export function hasModuleCommands({ replica }: ServerContext): boolean {
  return offersJsonAndSearch(replica.definitions, replica.appliedRules);
}

/** A sharded database has documents but no search. It reports neither: Redis OM infers search from JSON. */
export function reportedModules(server: ServerContext, database: number): readonly Module[] {
  const isSharded = database === 0 && server.sharding?.isSharded === true;
  const isJoined = server.replica.limitInputs().version !== undefined;
  return isJoined && !isSharded && hasModuleCommands(server) ? MODULES : [];
}

/** The reply to `MODULE LIST`, which `HELLO` includes. */
export function moduleList(server: ServerContext, database: number): Reply[] {
  return reportedModules(server, database).map(({ name, version }) =>
    mapOf({ name, ver: version, path: '', args: [] }),
  );
}

/** It begins like the error for any unknown command, which programs look for. */
export function disabledCommand(name: string): ErrorReply {
  return new ErrorReply(
    `ERR unknown command '${name}': JSON and search are disabled in this cluster. They need cluster version 6. ` +
      `To enable them, read the upgrade notes and run CONFIG SET ${JSON_AND_SEARCH_SETTING} yes`,
  );
}
