/** What the suites of all clients have in common. */
import assert from 'node:assert/strict';
import { spawn, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';

/** The suites connect to this port in many places that no option changes. */
export const SUITE_PORT = 6379;

export interface Outcome {
  readonly name: string;
  readonly result: 'passed' | 'failed' | 'skipped';
  /** Why the test has failed. */
  readonly detail: string;
}

export interface Suite {
  /** It tests JSON and search. Most builds of redis-server lack them, so it runs only on PaxosKV. */
  readonly testsModules?: true;
  /** The tests that fail only on PaxosKV, each with its reason. */
  readonly knownFailures: Readonly<Record<string, string>>;
  /** The tests that also fail through a gateway, each with its reason. */
  readonly gatewayFailures?: Readonly<Record<string, string>>;
  /** Downloads the suite, unless that has been done. */
  install(): Promise<void>;
  /**
   * Runs the suite against the server at `SUITE_PORT`. `scratch` is an empty directory, and `only` selects
   * tests in the syntax of the suite's test runner.
   */
  run(scratch: string, only: string | undefined): Promise<Outcome[]>;
}

/** Runs a test runner, whose exit code is 1 if tests have failed, and higher if it could not run them. */
export async function runTests(file: string, args: readonly string[], options: SpawnOptions): Promise<void> {
  const runner = spawn(file, args, { ...options, stdio: ['ignore', 'inherit', 'inherit'] });
  const [code, signal] = (await once(runner, 'exit')) as [number | null, string | null];
  assert(code === 0 || code === 1, `${file} ended with ${signal ?? code} before it had run all tests`);
}
