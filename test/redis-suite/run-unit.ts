/** Runs one unit of Redis's suite against one server, and reads what it prints. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { freePort } from '../../node/lib/net/free-port.ts';
import { DENIED_TAGS, ISOLATED_UNITS } from './units.ts';

export interface UnitRun {
  readonly sources: string;
  readonly unit: string;
  readonly port: number;
  readonly skips: readonly string[];
  /** Names of the only tests to run; all if it is empty. */
  readonly only: readonly string[];
  /** The timeout of one test. */
  readonly timeoutSeconds: number;
}

export interface UnitResult {
  readonly passed: number;
  readonly skipped: number;
  /** The suite's message for each failure. */
  readonly failures: readonly string[];
}

/**
 * The suite listens this far below its `--baseport`. That port must be reserved, because the suite's own
 * search can choose a port that is in use.
 */
const BASE_PORT_OFFSET = 32;
/** Cuts off the Tcl stack trace that follows the name of a test and its error. */
const FAILURE_LINES_MAX = 5;
const FAILURE_CHARACTERS_MAX = 700;

export async function runUnit(run: UnitRun): Promise<UnitResult> {
  // The suite writes into its own directory.
  const cwd = mkdtempSync(path.join(tmpdir(), 'paxoskv-redis-suite-'));
  try {
    cpSync(path.join(run.sources, 'tests'), path.join(cwd, 'tests'), { recursive: true });
    const file = path.join(cwd, `tests/unit/${run.unit}.tcl`);
    let tests = withAwaitedExec(withClockTolerance(readFileSync(file, 'latin1')));
    if (ISOLATED_UNITS.includes(run.unit)) tests = withEitherWording(tests.replace(' external:skip', ''));
    writeFileSync(file, tests, 'latin1');
    const suite = spawn('tclsh', argumentsOf(run, (await freePort()) + BASE_PORT_OFFSET), {
      cwd,
      env: { ...process.env, TERM: 'dumb' },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const [output] = await Promise.all([text(suite.stdout), once(suite, 'exit')]);
    return resultOf(output, suite.exitCode === 0);
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/**
 * The test of `GETEX PXAT` assumes that the server reads the client's clock, which log time can trail. It
 * gets the 100 ms that Redis's test of `RESTORE ABSTTL` allows.
 */
function withClockTolerance(tests: string): string {
  return tests.replace(/(?<=getex foo pxat .*\n.* )10000$/m, '10100');
}

/**
 * The test of `WATCH` beside a blocked `BRPOPLPUSH` pushes to the list while its `EXEC` is still in flight on
 * another connection. Concurrent requests may take effect in either order, so it reads the reply first.
 */
function withAwaitedExec(tests: string): string {
  return tests.replace(/(?<=watching_client exec\n)( +#.*\n +r lpush .*\n)( +set res .*\n)/, '$2$1');
}

/** PaxosKV words ACL denials as Redis does since 7.2, which differs from 7.0. */
function withEitherWording(tests: string): string {
  return tests
    .replaceAll(/(NOPERM\*(?:key|channel))s/g, '$1')
    .replaceAll('assert_equal "This user has', 'assert_match "* has');
}

function argumentsOf({ unit, port, skips, only, timeoutSeconds }: UnitRun, basePort: number): string[] {
  return [
    `tests/test_helper.tcl --host 127.0.0.1 --port ${port} --baseport ${basePort} --single unit/${unit}`.split(
      ' ',
    ),
    `--ignore-encoding --ignore-digest --durable --timeout ${timeoutSeconds}`.split(' '),
    ...DENIED_TAGS.map((tag) => ['--tags', `-${tag}`]),
    ...skips.map((name) => ['--skiptest', name]),
    ...only.map((name) => ['--only', name]),
  ].flat();
}

function resultOf(output: string, hasSucceeded: boolean): UnitResult {
  const reports = output.split(/^(?=\[[\w/ ]+\]: )/m);
  const failures = reports
    .filter((report) => /^\[(?:err|exception|TIMEOUT)\]/.test(report))
    .map((report) =>
      report.trim().split('\n', FAILURE_LINES_MAX).join('\n').slice(0, FAILURE_CHARACTERS_MAX),
    );
  if (!hasSucceeded && failures.length === 0) failures.push(output.slice(-FAILURE_CHARACTERS_MAX));
  const count = (status: string): number =>
    reports.filter((report) => report.startsWith(`[${status}]`)).length;
  return { passed: count('ok'), skipped: count('skip'), failures };
}
