/** Runs `paxosctl` as a process of its own, as a user would, and keeps what it says. */
import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { EXIT } from '../../node/src/cli/exit-code.ts';
import type { RealCluster } from './real-cluster.ts';
import { eventually, inTime } from '../../node/src/testing/eventually.ts';

export const PROGRAM = path.join(import.meta.dirname, '../../node/ctl/main.ts');

export interface Said {
  readonly code: number | null;
  readonly out: string;
  readonly error: string;
}

export interface RunOptions {
  /** What comes on standard input; nothing when absent. */
  readonly input?: string | Uint8Array;
  readonly environment?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** The file of another release's program. */
  readonly program?: string;
  /** For a test that watches or signals the process, and limits its time by itself. */
  readonly onStart?: (child: ChildProcessWithoutNullStreams) => void;
}

/** Resolves when it has ended. */
export async function paxosctl(args: readonly string[], options: RunOptions = {}): Promise<Said> {
  const child = spawn(process.execPath, [options.program ?? PROGRAM, ...args], {
    env: { ...withoutOurs(process.env), ...options.environment },
    stdio: ['pipe', 'pipe', 'pipe'],
    ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
  });
  let out = '';
  let error = '';
  child.stdout.setEncoding('latin1').on('data', (chunk: string) => {
    out += chunk;
  });
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
    error += chunk;
  });
  options.onStart?.(child);
  child.stdin.end(options.input ?? '');
  const ended = new Promise<number | null>((resolve) => {
    child.once('close', (code) => resolve(code));
  });
  try {
    const isWatched = options.onStart !== undefined;
    return { code: await (isWatched ? ended : inTime(`paxosctl ${args.join(' ')} ends`, ended)), out, error };
  } finally {
    child.kill('SIGKILL');
  }
}

/** The same against one replica of a cluster, or against more. */
export async function paxosctlAt(
  cluster: RealCluster,
  indexes: readonly number[],
  args: readonly string[],
  options: RunOptions = {},
): Promise<Said> {
  const endpoints = indexes.map((index) => `127.0.0.1:${cluster.address(index).adminPort}`).join(',');
  return await paxosctl(args, {
    ...options,
    environment: { PAXOSCTL_ENDPOINTS: endpoints, ...options.environment },
  });
}

/** The same, of a command that must have succeeded. */
export function succeeded(said: Said): Said {
  assert.equal(said.code, 0, `${said.out}${said.error}`);
  return said;
}

/**
 * Whether a command has failed because nobody leads at the moment. As JSON `status` tells only the exit code:
 * see `statusOnceLed`.
 */
export function isLeaderless({ code, error }: Said): boolean {
  return code !== EXIT.ok && /no leader is known|No reachable replica is the leader/.test(error);
}

/** The same, of a cluster that may elect another leader meanwhile: then it is asked again. */
export async function succeeds(run: () => Promise<Said>): Promise<Said> {
  let last: Said | undefined;
  const said = await eventually(
    () => `somebody leads: ${last?.error}`,
    async () => {
      last = await run();
      return isLeaderless(last) ? undefined : last;
    },
  );
  return succeeded(said);
}

/** What `status` says, which is asked for again while nobody leads. */
export async function statusOnceLed(run: () => Promise<Said>): Promise<Said> {
  let last: Said | undefined;
  return await eventually(
    () => `a replica leads: ${last?.out}${last?.error}`,
    async () => {
      last = await run();
      return last.code === EXIT.ok ? last : undefined;
    },
  );
}

/**
 * Before a kill, for commands that read directories: a replica outside of the quorum may apply a write before
 * its disk has it.
 */
export async function allOnDisk(cluster: RealCluster, lastValue: string): Promise<void> {
  // The status does not tell: its `durable` counts what is chosen, too.
  for (const directory of cluster.indexes.map((index) => cluster.directoryOf(index))) {
    await eventually(`the log in ${directory} has ${lastValue}`, () =>
      readdirSync(directory)
        .filter((name) => /^log-\d+$/.test(name))
        .some((name) => readFileSync(path.join(directory, name)).includes(lastValue)),
    );
  }
}

/** What it printed as JSON. */
export function jsonOf(said: Said): unknown {
  return JSON.parse(Buffer.from(said.out, 'latin1').toString('utf8'));
}

/** A developer's own settings are none of a test's. */
export function withoutOurs(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const others = Object.entries(environment).filter(
    ([name]) => !/^(?:PAXOSCTL_|AWS_|https?_proxy$)/i.test(name),
  );
  // Without keys, the AWS SDK would ask the metadata service of this machine.
  return { ...Object.fromEntries(others), AWS_EC2_METADATA_DISABLED: 'true' };
}

/** The options that give restored replicas the ports of a local cluster. */
export function addressesFor(portBase: number, replicas: number): string[] {
  return Array.from({ length: replicas }, (_, index) => [
    '--address',
    `127.0.0.1:${portBase + 1_000 + index}`,
  ]).flat();
}
