/** Faults that hit the leader of a cluster. Each waits until it has had an effect, and then ends. */
import { setTimeout as pause } from 'node:timers/promises';
import { BOUNDED_CLASS, type World } from './story.ts';
import type { Cluster } from './cluster.ts';
import { untilTrue } from './waiting.ts';

const NOTICED_MS = 120_000;
/** A replica notices a full disk only when it has used the space that it reserved for its log. */
const DISK_NOTICED_MS = 600_000;
/** Kubernetes marks a silent node as not ready after 50 seconds. */
const OUTAGE_MS = 60_000;
const FILLER_FILE = '/data/filler';

export interface Target extends World {
  readonly cluster: Cluster;
  /** The leader's pod and its node. */
  readonly pod: string;
  readonly node: string;
}

type Fault = (target: Target) => Promise<unknown>;

function leaderReplaced({ cluster, pod }: Target): Promise<void> {
  return untilTrue(`${pod} no longer leads`, NOTICED_MS, async () => (await cluster.leader()) !== pod);
}

async function outage(target: Target, begin: 'kill' | 'isolate', end: 'start' | 'rejoin'): Promise<void> {
  await target.nodes[begin](target.node);
  await Promise.all([leaderReplaced(target), pause(OUTAGE_MS)]);
  await target.nodes[end](target.node);
}

async function drain(target: Target): Promise<void> {
  await target.nodes.drain(target.node);
  await leaderReplaced(target);
  await target.nodes.uncordon(target.node);
}

async function fillDisk(target: Target): Promise<void> {
  const { namespace, pod } = target;
  const shell = (script: string): Promise<string> =>
    namespace.must('exec', pod, '--container=node', '--', 'sh', '-c', script);
  const since = `--since-time=${new Date().toISOString()}`;
  await untilTrue(`${pod} gives up leadership because of its disk`, DISK_NOTICED_MS, async () => {
    // The replica frees space when it trims its log, so the disk is filled again and again.
    await shell(`cat /dev/zero 2>&1 >>${FILLER_FILE} | grep 'No space left'`);
    return (await namespace.must('logs', pod, '--container=node', since)).includes('disk-handover');
  });
  await leaderReplaced(target);
  await shell(`rm ${FILLER_FILE}`);
}

export const LEADER_FAULTS: Readonly<Record<string, Fault>> = {
  'is deleted by force': (target) => target.namespace.killPod(target.pod).then(() => leaderReplaced(target)),
  'loses power': (target) => outage(target, 'kill', 'start'),
  crashes: (target) => target.namespace.crash(target.pod, 'node').then(() => leaderReplaced(target)),
  'is partitioned': (target) => outage(target, 'isolate', 'rejoin'),
  // On any other volume, this would fill the disk of the node.
  ...(BOUNDED_CLASS === undefined ? {} : { 'has a full disk': fillDisk }),
  'is drained': drain,
};
