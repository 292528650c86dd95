/** A real API server rejects the same specs as the parser, with a message that says what to write instead. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { parsePaxosCluster } from '../../operator/src/resource/paxos-cluster.ts';
import { VERSION } from '../../operator/src/resource/release.ts';
import {
  ACCEPTED_SPECS,
  ACCEPTED_UPDATES,
  REFUSED_UPDATES,
} from '../../operator/src/resource/testing/accepted-specs.ts';
import { REFUSED_SPECS } from '../../operator/src/resource/testing/refused-specs.ts';
import {
  apiServerMissing,
  applyDefinition,
  kubectl,
  makeNamespace,
  mustKubectl,
  removeNamespace,
  tryToApply,
  tryToCreate,
} from '../testing/api-server.ts';

const missing = await apiServerMissing();
/** Starting kubectl takes longer than the API server takes to respond. */
const CONCURRENCY = 4;

/** The API server has two notations for the key of a map. */
function pathsOf(path: string): string[] {
  return [path, path.replaceAll(/\[(\D+)\]/g, '.$1')];
}

function condition(type: string, status: string, reason: string) {
  return { type, status, reason, message: '', lastTransitionTime: '2026-11-21T16:53:00Z' };
}

describe('PaxosCluster on a real API server', { skip: missing ?? false, concurrency: CONCURRENCY }, () => {
  let namespace = '';
  before(async () => {
    await applyDefinition();
    namespace = await makeNamespace();
  });
  after(() => removeNamespace(namespace));

  const cluster = (name: string, spec: unknown) => ({
    apiVersion: 'paxoskv.dev/v1alpha1',
    kind: 'PaxosCluster',
    metadata: { name, namespace },
    spec,
  });

  for (const { what, spec, name = 'case', path, must, server } of REFUSED_SPECS) {
    it(`refuses ${what}`, async () => {
      const { accepted, stderr } = await tryToCreate(cluster(name, spec));
      assert.ok(!accepted, 'it was accepted');
      // The name can be validated only at the root of the object, so the API server reports that path.
      if (path !== 'metadata.name')
        assert.ok(
          pathsOf(path).some((each) => stderr.includes(each)),
          stderr,
        );
      assert.ok(stderr.includes(must ?? server ?? ''), stderr);
    });
  }

  for (const { what, spec } of ACCEPTED_SPECS) {
    it(`accepts ${what}, with the parser's defaults`, async () => {
      const { accepted, stdout, stderr } = await tryToCreate(cluster('case', spec));
      assert.ok(accepted, stderr);
      const stored = JSON.parse(stdout) as { metadata: object };
      const fromServer = parsePaxosCluster({
        ...stored,
        metadata: { resourceVersion: '1', uid: 'u', ...stored.metadata },
      });
      const fromUs = parsePaxosCluster({
        ...stored,
        spec,
        metadata: { resourceVersion: '1', uid: 'u', ...stored.metadata },
      });
      assert.equal(fromServer.kind, 'parsed');
      assert.equal(fromUs.kind, 'parsed');
      assert.deepEqual(fromServer.cluster.spec, fromUs.cluster.spec);
    });
  }

  /** Paused, so that an operator that happens to run here ignores the cluster. */
  const make = async (name: string, spec: object): Promise<void> => {
    await mustKubectl(
      ['apply', '--server-side', '--force-conflicts', '-f', '-'],
      cluster(name, { ...spec, paused: true }),
    );
  };

  for (const [index, update] of REFUSED_UPDATES.entries()) {
    it(`refuses ${update.what}`, async () => {
      const name = `refused-${index}`;
      await make(name, update.before);
      const { accepted, stderr } = await tryToApply(cluster(name, { ...update.after, paused: true }));
      assert.ok(!accepted, 'it was accepted');
      assert.ok(stderr.includes(update.path) && stderr.includes(update.must), stderr);
    });
  }

  for (const [index, update] of ACCEPTED_UPDATES.entries()) {
    it(`accepts ${update.what}`, async () => {
      const name = `accepted-${index}`;
      await make(name, update.before);
      const { accepted, stderr } = await tryToApply(cluster(name, { ...update.after, paused: true }));
      assert.ok(accepted, stderr);
    });
  }

  const scaleTo = (replicas: number) =>
    kubectl(['-n', namespace, 'scale', 'paxoscluster/scaled', `--replicas=${replicas}`, '--dry-run=server']);

  const patchStatus = (name: string, status: object) =>
    kubectl([
      '-n',
      namespace,
      'patch',
      `paxoscluster/${name}`,
      '--subresource=status',
      '--type=merge',
      '-p',
      JSON.stringify({ status }),
    ]);

  it('is scaled by kubectl, within the same bounds', async () => {
    await make('scaled', {});
    const refused = await scaleTo(2);
    assert.ok(!refused.accepted && refused.stderr.includes('must be 1, 3, 5 or 7'), refused.stderr);
    const accepted = await scaleTo(5);
    assert.ok(accepted.accepted, accepted.stderr);
  });

  it('never bootstraps a cluster twice', async () => {
    await make('bootstrapped', {});
    const bootstrap = { clusterId: 'a'.repeat(32), seed: 'b'.repeat(12) };
    const first = await patchStatus('bootstrapped', {
      bootstrap,
      observedGeneration: 1,
      selector: 'a=b',
      replicas: 3,
    });
    assert.ok(first.accepted, first.stderr);
    const other = await patchStatus('bootstrapped', { bootstrap: { ...bootstrap, seed: 'c'.repeat(12) } });
    assert.match(other.stderr, /status\.bootstrap.*must not change: a cluster bootstraps only once/s);
    const none = await patchStatus('bootstrapped', { bootstrap: null });
    assert.match(none.stderr, /status\.bootstrap.*must not be removed: a cluster bootstraps only once/s);
    const same = await patchStatus('bootstrapped', { bootstrap, replicas: 2 });
    assert.ok(same.accepted, same.stderr);
  });

  const changeStorage = async (storage: object) =>
    await tryToApply(cluster('classy', { storage, paused: true }));

  it('accepts any change of the storage after the cluster is bootstrapped', async () => {
    await make('classy', { storage: { storageClassName: 'standrd' } });
    await patchStatus('classy', { clusterId: 'a'.repeat(32) });
    for (const storage of [{ storageClassName: 'standard' }, {}, { size: '1Gi' }, { size: '20Gi' }])
      assert.ok((await changeStorage(storage)).accepted);
  });

  for (const memory of ['512m', 512]) {
    it(`refuses a memory request of ${memory}`, async () => {
      const { stderr } = await tryToCreate(cluster('case', { resources: { requests: { memory } } }));
      assert.match(stderr, /spec\.resources\.requests\.memory.*use M or Mi, as in 512Mi/s);
    });
  }

  it('lets the number of shards fall as far as the splits so far allow', async () => {
    await make('mistaken', { shards: 16 });
    const shards = {
      desired: 16,
      count: 2,
      minimum: 2,
      ready: 2,
      text: '2/16',
      members: [],
      countedAt: '2026-11-21T16:53:00Z',
    };
    assert.ok((await patchStatus('mistaken', { shards })).accepted);
    for (const count of [undefined, 1, 2, 3, 6]) {
      const { accepted, stderr } = await tryToApply(cluster('mistaken', { shards: count, paused: true }));
      assert.equal(accepted, count === 2 || count === 6, `${count}: ${stderr}`);
    }
  });

  it('leaves room in the name for the suffix of a shard', async () => {
    assert.ok((await tryToCreate(cluster('a'.repeat(36), { shards: 2 }))).accepted);
    const { stderr } = await tryToCreate(cluster('a'.repeat(37), { shards: 2 }));
    assert.match(stderr, /spec\.shards.*more than 36 characters/s);
  });

  it('tells the truth in columns', async () => {
    await make('shown', {});
    const status = {
      ready: '2/3',
      leader: 'shown-1',
      updatedReplicas: 3,
      reason: 'Serving',
      dataQuota: '616Mi',
      usage: {
        dataBytes: 1,
        memoryBytes: 1,
        memoryLimitBytes: 1,
        diskBytes: 1,
        diskSizeBytes: 1,
        data: '12Mi',
        memory: '150Mi/1Gi',
        disk: '64Mi/10Gi',
        time: '2026-11-21T16:53:00Z',
      },
      conditions: [
        condition('Available', 'True', 'Serving'),
        condition('QuorumAvailable', 'True', 'TwoOfThree'),
      ],
    };
    const patched = await patchStatus('shown', status);
    assert.ok(patched.accepted, patched.stderr);
    const [header, row] = (await mustKubectl(['-n', namespace, 'get', 'pxkv', 'shown'])).split('\n');
    assert.match(header ?? '', /^NAME +READY +AVAILABLE +LEADER +REASON +AGE +ROLE +LAG +SHARDS *$/);
    assert.match(row ?? '', /^shown +2\/3 +True +shown-1 +Serving +\d+s *$/);
    const wide = await mustKubectl(['-n', namespace, 'get', 'paxoscluster', 'shown', '-o', 'wide']);
    assert.match(wide, /QUORUM +PROGRESSING +DEGRADED +UPDATED +IMAGE +CLUSTER-ID/);
    assert.match(wide, /WRITABLE +DATA +QUOTA +MEMORY +DISK *\n.* 12Mi +616Mi +150Mi\/1Gi +64Mi\/10Gi/);
    assert.match(wide, new RegExp(`True .* 3 +paxoskv/node:${VERSION}`));
  });
});
