/** What `kubectl get paxoscluster` says about a fault, also about one that is over within seconds. */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Namespace } from './kube.ts';
import { until, untilTrue } from './waiting.ts';

/** The status must name the cause of a fault within this time. */
const REPORTED_MS = 60_000;
const POLL_MS = 100;
/** Columns on both sides of these two can be empty. */
const REASON_BEFORE_AGE = /(\S+) +(?:\d+[smhd])+(?: |$)/;

/**
 * Runs `body` while `lines` receives each line of `kubectl get paxoscluster --watch`, beginning with the present one.
 */
export async function watchingLines<Result>(
  namespace: Namespace,
  options: readonly string[],
  body: (lines: readonly string[]) => Promise<Result>,
): Promise<Result> {
  const args = ['--namespace', namespace.name, 'get', 'paxoscluster', '--watch', '--no-headers', ...options];
  const kubectl = spawn('kubectl', args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const lines: string[] = [];
  createInterface({ input: kubectl.stdout }).on('line', (line) => lines.push(line.trim()));
  try {
    await untilTrue('kubectl shows the cluster', REPORTED_MS, () => Promise.resolve(lines.length > 0));
    return await body(lines);
  } finally {
    kubectl.kill();
  }
}

/** Waits for a line whose column REASON has this reason, and returns it. */
export async function lineNaming(lines: readonly string[], reason: string): Promise<string> {
  const look = (): { done: string } | { yet: string } => {
    const line = lines.find((each) => REASON_BEFORE_AGE.exec(each)?.[1]?.split(',').includes(reason));
    return line === undefined ? { yet: `it has shown:\n${lines.join('\n')}` } : { done: line };
  };
  return await until(
    `kubectl get paxoscluster names ${reason}`,
    REPORTED_MS,
    () => Promise.resolve(look()),
    POLL_MS,
  );
}
