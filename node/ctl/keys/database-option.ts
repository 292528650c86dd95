/** The option `--db` of the commands that read, write or watch keys. */
import type { CommandLine, OptionSpec } from '../../lib/cli/command-line.ts';
import { DATABASES_MAX } from '../../src/kv/limits.ts';

export const DATABASE: OptionSpec = { name: 'db', value: 'N', help: 'database number', fallback: '0' };

/** Throws `InvalidInput`. */
export function databaseOf(line: CommandLine): number {
  return line.integer(DATABASE.name, 0, DATABASES_MAX - 1);
}
