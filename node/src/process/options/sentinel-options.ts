/** The options of the Sentinel port that a replica and `npm start` have in common. */
import type { CommandLine, OptionSpec } from '../../../lib/cli/command-line.ts';
import { InvalidInput } from '../../../lib/errors.ts';

export interface SentinelChoice {
  readonly port: number;
  readonly masterName: string;
  /** Undefined if the port needs no password. */
  readonly passwordFile: string | undefined;
}

const DEFAULT_MASTER_NAME = 'mymaster';
/** Messages and `INFO` separate their fields with spaces, commas and equals signs. */
const MASTER_NAME = /^[\w.:-]{1,128}$/;

export const SENTINEL_SPECS: readonly OptionSpec[] = [
  { name: 'sentinel-port', value: 'PORT', help: 'Redis Sentinel clients, usually 26379 (default: off)' },
  {
    name: 'sentinel-master-name',
    value: 'NAME',
    help: `master name for Sentinel clients (default: ${DEFAULT_MASTER_NAME})`,
  },
  {
    name: 'sentinel-password-file',
    value: 'FILE',
    help: 'file with the password for the Sentinel port (at most two, one per line)',
  },
];

/** Returns undefined if the port is off. `dependents` are options that need it. Throws `InvalidInput`. */
export function parseSentinelChoice(
  line: CommandLine,
  dependents: readonly OptionSpec[] = [],
): SentinelChoice | undefined {
  if (line.text('sentinel-port') === undefined) {
    const given = [...SENTINEL_SPECS, ...dependents].find(({ name }) => line.text(name) !== undefined);
    if (given === undefined) return undefined;
    throw new InvalidInput('--sentinel-port', undefined, `is required with --${given.name}`);
  }
  const masterName = line.text('sentinel-master-name') ?? DEFAULT_MASTER_NAME;
  if (!MASTER_NAME.test(masterName)) {
    const rule = 'must be 1 to 128 letters, digits, dots, colons, hyphens or underscores';
    throw new InvalidInput('--sentinel-master-name', masterName, rule);
  }
  const port = line.integer('sentinel-port', 1, 65_535);
  return Object.freeze({ port, masterName, passwordFile: line.text('sentinel-password-file') });
}

/** Converts the choice to command-line options for a replica. */
export function sentinelArguments({ port, masterName, passwordFile }: SentinelChoice): string[] {
  const password = passwordFile === undefined ? [] : [`--sentinel-password-file=${passwordFile}`];
  return [`--sentinel-port=${port}`, `--sentinel-master-name=${masterName}`, ...password];
}
