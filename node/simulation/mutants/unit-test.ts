/** Runs one unit test on a copy of the sources, for a mutant that simulations hardly ever catch. */
import { execFile, type ExecFileException } from 'node:child_process';
import path from 'node:path';
import type { Checkout } from './checkout.ts';
import type { UnitTest } from './mutant.ts';

/** Hundreds of times the usual duration. A test that takes longer is in an endless loop. */
const TEST_MS_MAX = 60_000;

/** Rejects when no such test ran. */
export async function passes(copy: Checkout, { file, name }: UnitTest): Promise<boolean> {
  const pattern = `^${name.replaceAll(/[()[\]]/g, String.raw`\$&`)}$`;
  const args = ['--test-reporter=tap', `--test-name-pattern=${pattern}`, path.join(copy.folder, file)];
  // With the context, a nested test runner would report to the outer one.
  const env = { ...copy.environment, NODE_TEST_CONTEXT: undefined, PAXOSKV_TEST_THOROUGH: '1' };
  const { promise, resolve } = Promise.withResolvers<[ExecFileException | null, string]>();
  execFile(process.execPath, args, { timeout: TEST_MS_MAX, env }, (error, stdout) =>
    resolve([error, stdout]),
  );
  const [error, stdout] = await promise;
  if (!/^# tests 1$/m.test(stdout)) throw new Error(`no test "${name}" ran: ${stdout}`, { cause: error });
  return error === null;
}
