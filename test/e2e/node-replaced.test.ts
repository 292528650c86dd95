/** A node never returns, and the cluster gets its third voter back. */
import { mustKubectl } from '../testing/api-server.ts';
import { succeeded } from '../testing/paxosctl.ts';
import { scratchFolder, startIn } from '../testing/plugin.ts';
import {
  installOperator,
  nodesOf,
  QUICK_REPLACEMENT,
  replaced,
  REPLACED_MS,
  replicaOn,
  volumeState,
} from './testing/placement.ts';
import { SMALL_SPEC, story } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

const OPTIONS = { workers: 3, installed: false };
/** A class whose volumes can move between nodes. Without it, the story uses the default class. */
const NETWORK_CLASS = process.env['E2E_NETWORK_STORAGE_CLASS'];

story(
  'the member on a dead, deleted node is replaced unattended, and another one on request',
  async (world) => {
    const { namespace, context, nodes } = world;
    await installOperator(world, true);
    const cluster = await world.createCluster(3, QUICK_REPLACEMENT);
    const [node = '', other = ''] = await nodesOf(cluster);
    const old = await replicaOn(cluster, node);
    const load = await world.load(cluster);
    await nodes.kill(node);
    await mustKubectl(['delete', 'node', node]);
    const remedy = new RegExp(`${old.pod} on the node ${node} is unreachable.*kubectl paxoskv replace`);
    world.log((await cluster.condition('Degraded', ({ message }) => remedy.test(message), 60_000)).message);
    // The clients that were connected to the dead node must time out first.
    await cluster.condition('Progressing', ({ reason }) => reason === 'ReplacingMember', REPLACED_MS);
    world.log(`until the replacement: ${JSON.stringify(await load.measurements())}`);
    await load.mark();
    await replaced(cluster, old);
    await load.assertNoOutage();
    world.log(`there are three voters again: ${JSON.stringify(await load.measurements())}`);

    await load.mark();
    const healthy = await replicaOn(cluster, other);
    const command = [
      'kubectl',
      'paxoskv',
      'replace',
      'demo',
      healthy.pod,
      '--timeout=2m',
      '-n',
      namespace.name,
    ];
    const { out, error } = succeeded(await startIn(context, scratchFolder(context), command).ended);
    world.log(error + out);
    await replaced(cluster, healthy);
    await load.assertNoOutage();
    world.log(await load.assertNothingLost());
  },
  OPTIONS,
);

story(
  'a member that keeps running on an isolated node is replaced, across a crash of the operator',
  async (world) => {
    const { namespace, nodes } = world;
    await installOperator(world, true);
    const storage = { ...SMALL_SPEC.storage, storageClassName: NETWORK_CLASS };
    const cluster = await world.createCluster(3, { ...QUICK_REPLACEMENT, storage });
    const [node = ''] = await nodesOf(cluster);
    const old = await replicaOn(cluster, node);
    const load = await world.load(cluster);
    await nodes.isolate(node);
    await untilTrue('the old volume is retained without its claim', 120_000, async () =>
      (await volumeState(old)).startsWith('Released Retain'),
    );
    await namespace.killPods('app.kubernetes.io/name=paxoskv-operator');
    world.log('the old volume is retained, and the operator was killed');
    await load.mark();
    await replaced(cluster, old);
    world.log(`there are three voters again: ${JSON.stringify(await load.measurements())}`);
    await nodes.rejoin(node);
    await load.progress(500);
    await load.assertNoOutage();
    world.log(await load.assertNothingLost());
  },
  OPTIONS,
);

// This follows "Using the retained volume" in docs/kubernetes/nodes.md.
story(
  'the retained volume restores the quorum after a second failure',
  async (world) => {
    const { namespace, nodes } = world;
    await installOperator(world, true);
    const cluster = await world.createCluster(3);
    const [first = '', second = ''] = await nodesOf(cluster);
    const [old, lost] = [await replicaOn(cluster, first), await replicaOn(cluster, second)];
    const load = await world.load(cluster);
    for (const node of nodes.workers) await nodes.cordon(node);
    await cluster.annotate({ 'paxoskv.dev/replace-member': old.id });
    await untilTrue('the old volume is retained', 60_000, async () =>
      (await volumeState(old)).startsWith('Released Retain'),
    );
    await namespace.must('delete', 'pvc', `data-${lost.pod}`, '--wait=false');
    await namespace.killPod(lost.pod);
    await cluster.condition('QuorumAvailable', ({ reason }) => reason === 'QuorumLost', 30_000);

    await cluster.annotate({ 'paxoskv.dev/replace-member': null });
    await namespace.must('delete', 'pvc', `data-${old.pod}`, '--wait=false');
    await namespace.patch('pv', old.volume, { spec: { claimRef: { uid: null, resourceVersion: null } } });
    await namespace.must('delete', 'pod', old.pod);
    for (const node of nodes.workers) await nodes.uncordon(node);
    await untilTrue(
      'the old member is trusted',
      90_000,
      async () =>
        (await namespace.run('exec', old.pod, '--', 'paxosctl', 'member', 'trust', old.id, '--yes')).accepted,
    );
    await cluster.healthy(REPLACED_MS);
    world.log(await load.assertNothingLost());
  },
  OPTIONS,
);
