/** The options that every command takes. */
import { HELP_OPTIONS, type OptionSpec } from '../../lib/cli/command-line.ts';
import { CONNECTION_OPTIONS } from '../client/connections.ts';

export const COMMON_OPTIONS: readonly OptionSpec[] = [
  { name: 'output', value: 'FORMAT', help: 'text or json', fallback: 'text' },
  ...CONNECTION_OPTIONS,
  ...HELP_OPTIONS,
];
