/** Sidekiq, BullMQ and LangGraph in pods behind gateways, with their default timeouts. See `jobs-pod.ts`. */
import assert from 'node:assert/strict';
import { JOBS_IMAGE } from '../../../scripts/kubernetes/images.ts';
import { fromGatewayBinding } from './application.ts';
import type { JobsReport } from './jobs-pod.ts';
import type { Namespace } from './kube.ts';
import { CONTROL_PORT } from './load-protocol.ts';
import { OUTAGE_MS } from './load.ts';
import { type ProgramPod, startProgramPod } from './program-pod.ts';
import { sidecarSample } from './sidecar.ts';
import { SLOWDOWN } from './slowdown.ts';
import { until } from './waiting.ts';

/** With jobs of this size, each shard takes a snapshot and trims its log every few minutes. */
const PAYLOAD_BYTES = 48_000 * SLOWDOWN;
const QUEUE_PACE_MS = 100 * SLOWDOWN;
const AGENT_PACE_MS = 1_000 * SLOWDOWN;
/** This is longer than Sidekiq takes to poll for scheduled jobs, and BullMQ to repeat a stalled one. */
const DRAIN_MS = 90_000;
const POLL_MS = 2_000;

export interface Jobs {
  readonly name: string;
  /** How long it may take to add a job. */
  readonly waitLimitMs: number;
  /** Forgets the longest wait. */
  mark(): Promise<unknown>;
  /** Stops adding jobs. */
  stop(): Promise<unknown>;
  /** Waits for all jobs that were added so far, and asserts that each ran once, without any error. */
  assertExact(): Promise<JobsReport>;
}

/** Uses database 1 through a sidecar. */
export function startSidekiqPod(namespace: Namespace): Promise<Jobs> {
  const { initContainers, env } = sidecarSample();
  const file = 'test/programs/ruby/sidekiq_app.rb';
  const pod = {
    name: 'sidekiq',
    files: [file],
    env: [...env, { name: 'SIDEKIQ_URL', value: '$(REDIS_URL)/1' }],
    spec: { initContainers },
  } as const;
  return startJobs(namespace, pod, QUEUE_PACE_MS, ['ruby', file], ['sidekiq', '--require', `./${file}`]);
}

/** Uses database 0 through the gateway of its node. */
export function startBullMqPod(namespace: Namespace): Promise<Jobs> {
  const files = ['test/programs/node/bullmq-tagged.mjs', 'test/programs/node/driver.mjs'] as const;
  const env = [fromGatewayBinding('REDIS_URL', 'uri')];
  return startJobs(namespace, { name: 'bullmq', files, env }, QUEUE_PACE_MS, ['node', files[0]]);
}

/**
 * Uses database 2, since a sharded database has no indexes. Each thread of the agent counts as a job.
 * It needs a sidecar, because `RedisSaver.fromUrl` ends the process when any server closes the connection.
 */
export async function startAgentPod(namespace: Namespace): Promise<Jobs> {
  const { initContainers, env } = sidecarSample();
  const files = ['test/programs/search-node/agent.mjs', 'test/programs/node/driver.mjs'] as const;
  const pod = {
    name: 'langgraph',
    files,
    env: [...env, { name: 'AGENT_URL', value: '$(REDIS_URL)/2' }],
    spec: { initContainers },
  };
  const jobs = await startJobs(namespace, pod, AGENT_PACE_MS, ['node', files[0]]);
  // A thread sends dozens of commands in sequence, whose time adds to that of a failover.
  return { ...jobs, waitLimitMs: 2 * OUTAGE_MS };
}

async function startJobs(
  namespace: Namespace,
  pod: Pick<ProgramPod, 'name' | 'files' | 'env' | 'spec'>,
  paceMs: number,
  ...commands: readonly (readonly string[])[]
): Promise<Jobs> {
  const { name, files, env = [] } = pod;
  await startProgramPod(namespace, {
    ...pod,
    image: JOBS_IMAGE,
    files: [
      'test/e2e/testing/jobs-pod.ts',
      'test/e2e/testing/load-protocol.ts',
      'test/programs/testing/application-process.ts',
      ...files,
    ],
    env: [
      ...env,
      { name: 'JOB_COMMANDS', value: JSON.stringify(commands) },
      { name: 'PACE_MS', value: String(paceMs) },
      { name: 'PAYLOAD_BYTES', value: String(PAYLOAD_BYTES) },
    ],
    readiness: { path: '/report', port: CONTROL_PORT },
  });
  const ask = (route: string): Promise<JobsReport> => namespace.askPod(name, CONTROL_PORT, route);
  const assertExact = async (): Promise<JobsReport> => {
    const { added } = await ask('/report');
    return await until(
      `${name} has run its first ${added} jobs`,
      DRAIN_MS,
      async () => {
        const report = await ask('/report');
        assert.deepEqual(report.faults, [], `${name} sees no error, and runs no job twice`);
        return report.waiting.every((job) => job > added)
          ? { done: report }
          : { yet: JSON.stringify(report) };
      },
      POLL_MS,
    );
  };
  await assertExact();
  return { name, waitLimitMs: OUTAGE_MS, mark: () => ask('/mark'), stop: () => ask('/stop'), assertExact };
}
