/**
 * JSON, search and Bloom filters are built in, but programs look for them as the Redis modules. Where one is
 * unavailable, a program must see a server without that module, so that it keeps to the commands that work.
 */
import { ErrorReply, mapOf, type Reply } from '../../../../lib/redis/reply.ts';
import type { CommandGroup } from '../../../kv/declaration/categories.ts';
import { enablesJsonAndSearch, JSON_AND_SEARCH_SETTING } from '../../../kv/state/json-and-search.ts';
import type { ServerContext } from '../server-context.ts';

interface Module {
  readonly name: string;
  /** The release whose replies PaxosKV follows, with two digits for each part. Programs require a minimum. */
  readonly version: number;
  readonly group: CommandGroup;
}

const BLOOM: Module = { name: 'bf', version: 20_802, group: 'bloom' };

const MODULES: readonly Module[] = [
  BLOOM,
  { name: 'search', version: 21_005, group: 'search' },
  { name: 'ReJSON', version: 20_803, group: 'json' },
];

export function moduleNameOf(group: CommandGroup): string | undefined {
  return MODULES.find((each) => each.group === group)?.name;
}

/** Whether the commands of the module with this name exist in the cluster. */
export function hasModuleCommands(server: ServerContext, module: string): boolean {
  return module === BLOOM.name || enablesJsonAndSearch(server.replica.definitions);
}

/** A sharded database has documents but no search. It reports neither: Redis OM infers search from JSON. */
export function reportedModules(server: ServerContext, database: number): readonly Module[] {
  const isSharded = database === 0 && server.sharding?.isSharded === true;
  const isJoined = server.replica.limitInputs().version !== undefined;
  if (!isJoined) return [];
  return (isSharded ? [BLOOM] : MODULES).filter(({ name }) => hasModuleCommands(server, name));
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
    `ERR unknown command '${name}': JSON and search are disabled in this cluster. ` +
      `To enable them, read the upgrade notes and run CONFIG SET ${JSON_AND_SEARCH_SETTING} yes`,
  );
}
