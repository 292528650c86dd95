/** Runs one unit test on a copy of the sources, for a mutant that simulations hardly ever catch. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import type { Checkout } from './checkout.ts';
import type { UnitTest } from './mutant.ts';

/** Hundreds of times the usual duration. A test that takes longer is in an endless loop. */
const TEST_MS_MAX = 60_000;

/** Throws when no such test ran. */
export function passes(copy: Checkout, { file, name }: UnitTest): boolean {
  const pattern = `^${name.replaceAll(/[()[\]]/g, String.raw`\$&`)}$`;
  const options = ['--test', '--test-reporter=tap', `--test-name-pattern=${pattern}`];
  const { status, stdout, error } = spawnSync(process.execPath, [...options, path.join(copy.folder, file)], {
    encoding: 'utf8',
    timeout: TEST_MS_MAX,
    // With the context, a nested test runner would report to the outer one.
    env: { ...process.env, NODE_TEST_CONTEXT: undefined, PAXOSKV_TEST_THOROUGH: '1' },
  });
  if (error !== undefined) throw error;
  if (!/^# tests 1$/m.test(stdout)) throw new Error(`no test "${name}" ran: ${stdout}`);
  return status === 0;
}
