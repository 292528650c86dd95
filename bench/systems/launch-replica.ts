/**
 * Runs in place of a replica, and becomes that replica. It adds what the supervisor cannot: a launcher and
 * further options.
 */
import assert from 'node:assert/strict';

export interface ReplicaLaunch {
  readonly program: string;
  readonly options: readonly string[];
  /** Indexed by an argument that only one replica has. */
  readonly launchers: Readonly<Record<string, readonly string[]>>;
}

const { program, options, launchers } = JSON.parse(
  process.env['PAXOSKV_BENCH_LAUNCH'] ?? '',
) as ReplicaLaunch;
const args = process.argv.slice(2);
const launcher = args.map((each) => launchers[each]).find((each) => each !== undefined);
assert(launcher !== undefined && process.execve !== undefined, 'the replica can be launched');
const command = [...launcher, process.execPath, ...process.execArgv, program, ...args, ...options];
// Unlike execve, env searches PATH.
process.execve('/usr/bin/env', ['env', ...command], process.env);
