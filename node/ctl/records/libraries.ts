/** Function libraries, as imports and exports carry them. */
import type { Reply } from '../../lib/redis/reply.ts';
import type { RedisSession } from '../redis/redis-session.ts';

export const LIBRARY_FIELD = 'library';

export interface LibraryRecord {
  /** The source code. */
  readonly library: string;
}

/** Returns undefined if the first line has no name, in which case the cluster refuses the library. */
export function libraryName(code: string): string | undefined {
  return /^#![^\n]*?\sname=["']?(\w+)/i.exec(code)?.[1];
}

/** Returns the code of each library by its name. Throws `CommandFailure`. */
export async function librariesOfCluster(session: RedisSession): Promise<Map<string, string>> {
  const listed = (await session.repeatable(['FUNCTION', 'LIST', 'WITHCODE'])) as readonly Reply[][];
  // The name is the first value of each library, and the code is the last.
  return new Map(listed.map((fields) => [fields[1] as string, fields.at(-1) as string]));
}
