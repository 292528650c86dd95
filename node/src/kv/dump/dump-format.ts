/** The setting that selects the format of `DUMP`, `FUNCTION DUMP` and `SYNC`. */
import { RDB_TARGETS, type RdbTarget } from '../../../lib/redis/rdb/versions.ts';

export const DUMP_FORMAT_SETTING = 'dump-format';

/** The first is the default. `paxoskv` is the format of `payload.ts`. */
export const DUMP_FORMATS = [...RDB_TARGETS, 'paxoskv'] as const;

/** Returns undefined unless the text names a server that reads RDB data. */
export function rdbTargetOf(format: string | undefined): RdbTarget | undefined {
  return RDB_TARGETS.find((target) => target === format);
}
