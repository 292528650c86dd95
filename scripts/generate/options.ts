/**
 * The options of `npm run generate`. They are not parsed with `CommandLine`, which would import the release
 * number before it is updated.
 */
import { type Environment, refuseOptionsOfNpm } from '../../node/lib/cli/npm-options.ts';
import { InvalidInput } from '../../node/lib/errors.ts';

export interface Options {
  readonly check: boolean;
  readonly withoutHelm: boolean;
  readonly help: boolean;
}

const FLAGS = [
  { name: 'check', help: 'write nothing; list the stale files, and exit with 1 if there are any' },
  { name: 'without-helm', help: 'do not render manifests/operator.yaml; fail if its chart has changed' },
  { name: 'help', help: 'print this help' },
];

export const HELP = `Usage: npm run generate -- [OPTION]...

Rebuilds every generated file and every generated part of a page. Requires helm.

${FLAGS.map(({ name, help }) => `  --${name.padEnd(14)}${help}`).join('\n')}`;

/** @throws {InvalidInput} */
export function parseOptions(argv: readonly string[], environment: Environment): Options {
  refuseOptionsOfNpm('generate', FLAGS, environment);
  const known = FLAGS.map(({ name }) => `--${name}`);
  const given = argv.map((argument) => (argument === '-h' ? '--help' : argument));
  const unknown = given.find((argument) => !known.includes(argument));
  if (unknown !== undefined)
    throw new InvalidInput('argument', unknown, `must be one of ${known.join(', ')}`);
  return {
    check: given.includes('--check'),
    withoutHelm: given.includes('--without-helm'),
    help: given.includes('--help'),
  };
}
