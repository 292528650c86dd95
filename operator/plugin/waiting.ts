/** Waits for the operator and shows its progress. */
import { setTimeout as pause } from 'node:timers/promises';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { CommandFailure } from '../../node/lib/cli/failure.ts';
import type { OptionSpec } from '../../node/lib/cli/command-line.ts';
import type { PaxosCluster } from '../src/resource/paxos-cluster.ts';
import type { ConditionType } from '../src/resource/status/conditions.ts';
import { conditionOf, holds, isObserved, readCluster } from './cluster.ts';
import type { Invocation } from './command.ts';
import { asFailure } from './kubectl.ts';

export const WAIT_OPTIONS: readonly OptionSpec[] = [
  { name: 'timeout', value: 'TIME', help: 'how long to wait for the operator', fallback: '10m' },
  { name: 'no-wait', help: 'exit without waiting for the operator to finish' },
];

const POLL_MS = 1_000;

/** Returns what is still pending, or undefined if the wait is over. */
type Check = (cluster: PaxosCluster) => string | undefined | Promise<string | undefined>;
export type Wait = (check: Check) => Promise<PaxosCluster>;

/** Call this before making any change, because it throws if `--timeout` is invalid. */
export function waiterOf({ kubectl, name, line, output }: Invocation): Wait {
  const timeoutMs = line.durationMs('timeout') ?? 0;
  return async (check) => {
    const deadline = performance.now() + timeoutMs;
    for (let shown = ''; ; await pause(POLL_MS)) {
      const cluster = await readCluster(kubectl, name).catch(asFailure);
      if (cluster instanceof CommandFailure && cluster.exitCode === EXIT.no) throw cluster;
      const missing = cluster instanceof CommandFailure ? cluster.message : await check(cluster);
      if (missing === undefined) return cluster as PaxosCluster;
      if (performance.now() >= deadline)
        throw new CommandFailure(
          EXIT.unknown,
          `not finished after ${line.text('timeout')}, but the request remains in effect: ${missing}`,
          kubectl.suggestStatus(name),
        );
      if (missing !== shown) output.note(missing);
      shown = missing;
    }
  };
}

/** Describes what the operator is doing while the condition is not true. */
export function progressTowards(cluster: PaxosCluster, type: ConditionType): string | undefined {
  if (holds(cluster, type)) return undefined;
  if (!isObserved(cluster)) return 'waiting for the operator';
  return (
    conditionOf(cluster, holds(cluster, 'Progressing') ? 'Progressing' : type)?.message ??
    `waiting for the condition ${type}`
  );
}
