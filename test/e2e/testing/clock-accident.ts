/** All nodes share one kernel, so a wrong clock is imitated inside the processes of the replicas. */
import assert from 'node:assert/strict';
import { type Cluster, inPod } from './cluster.ts';
import { untilTrue } from './waiting.ts';

const AHEAD_MS = 17 * 3_600_000;
const ACCIDENT_MS = 5_000;
const NOTICED_MS = 60_000;

const PRELOAD = `
  const now = Date.now;
  let untilMs = 0;
  Date.now = () => now() + (performance.now() < untilMs ? ${AHEAD_MS} : 0);
  process.on('SIGWINCH', () => (untilMs = performance.now() + ${ACCIDENT_MS}));`;

/** The variable for `spec.pod.env` that `haveClockAccident` needs. */
export const FALLIBLE_CLOCK = {
  name: 'NODE_OPTIONS',
  value: `--import=data:text/javascript;base64,${Buffer.from(PRELOAD).toString('base64')}`,
} as const;

/** Puts all clocks ahead for a few seconds. The log time then stays ahead, because it never goes back. */
export async function haveClockAccident(cluster: Cluster): Promise<void> {
  const { namespace } = cluster;
  const hasKey = async (): Promise<boolean> => (await inPod(cluster, 'paxosctl export')).includes('an-hour');
  await inPod(cluster, 'paxosctl put an-hour witness --ttl 3600s');
  assert.ok(await hasKey());
  const pods = await cluster.pods();
  await Promise.all(
    pods.map(({ metadata }) =>
      namespace.must('exec', metadata.name, '--container=node', '--', 'sh', '-c', 'kill -WINCH 1'),
    ),
  );
  await untilTrue('the log time has jumped', NOTICED_MS, async () => !(await hasKey()));
}
