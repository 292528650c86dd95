/**
 * Since Redis 7, the append-only directory has a base file, incremental files and a manifest. No single file
 * has all the data.
 */
import path from 'node:path';

export const COPY_APPEND_ONLY =
  'start a Redis server on the whole append-only directory, and copy it with paxosctl import --from';

export const BASE_FILE_OMISSION = `this is the base file of an append-only directory: it lacks all later writes, which are in the .incr.aof files. To get them too, ${COPY_APPEND_ONLY}`;
const INCREMENTAL_FILE_OMISSION = `this is an incremental file of an append-only directory: it lacks all earlier data, which is in the base file. To get that too, ${COPY_APPEND_ONLY}`;

/** The first line of a manifest. */
export const MANIFEST_START = /^file \S+ seq \d+ type [bhi]\b/;

/** Files of commands can be recognised only by their names. A base file in the RDB format marks itself. */
export function appendOnlyOmission(file: string): string | undefined {
  const kind = /\.\d+\.(base|incr)\.aof$/.exec(path.basename(file))?.[1];
  if (kind === undefined) return undefined;
  return kind === 'base' ? BASE_FILE_OMISSION : INCREMENTAL_FILE_OMISSION;
}
