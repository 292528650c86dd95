/**
 * Runs the operator with the permissions of `operator.yaml`, until it has created every kind of object that it
 * may create. The audit log of the API server shows what became of each request.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { CLUSTER_PERMISSIONS, LEASE_PERMISSIONS } from '../../operator/src/controller/permissions.ts';
import { makeNamespace, mustKubectl, untilEstablished } from '../testing/api-server.ts';
import { droppedFields } from '../crd/dropped-fields.ts';
import { poll } from '../testing/poll.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { operatorRequests } from './testing/audit-log.ts';
import { BackgroundProgram } from './testing/background-program.ts';
import {
  DEFINITION,
  itemsOf,
  listOf,
  manifestsIn,
  removeDefinition,
  serveOptionalKinds,
} from './testing/installation.ts';
import { assertHeadroom, sizesOf } from './testing/limits.ts';
import { runFirstPod } from './testing/local-pod.ts';

const OPERATOR = path.join(import.meta.dirname, '../../operator/src/main.ts');
const CREATED = 201;
/** An object is absent or has changed, or the server asks for a retry. */
const ROUTINE_FAILURES = new Set([404, 409, 429]);

const archive = { volume: { claimName: 'backups' } };
const runnable = { replicas: 1, auth: { enabled: false } };
const SPECS = {
  served: {
    ...runnable,
    gateway: {},
    backup: { destination: archive },
    monitoring: { monitor: 'ServiceMonitor' },
  },
  sharded: { ...runnable, shards: 2 },
  certified: { tls: { certManager: { issuerRef: { name: 'ca' } } }, monitoring: { monitor: 'PodMonitor' } },
  restored: { bootstrap: { recovery: { source: archive } } },
  standby: { tls: { managed: true }, standby: { source: { archive }, access: {} } },
};

async function startOperator(): Promise<BackgroundProgram> {
  await removeDefinition();
  await mustKubectl(['apply', '--filename=-'], listOf(manifestsIn('manifests/{crd,operator}.yaml')));
  await untilEstablished(DEFINITION);
  const token = await mustKubectl(['create', 'token', 'paxoskv-operator', '--namespace=paxoskv-system']);
  const config = JSON.parse(await mustKubectl(['config', 'view', '--minify', '--output=json'])) as {
    users: [{ user: object }];
  };
  config.users[0].user = { token: token.trim() };
  const file = path.join(scratchDirectory(), 'kubeconfig');
  writeFileSync(file, JSON.stringify(config));
  const args = [OPERATOR, '--lease-namespace=paxoskv-system', '--health-host=127.0.0.1', '--health-port=0'];
  return new BackgroundProgram(process.execPath, args, { KUBECONFIG: file });
}

function resourcesNotCreated(): string[] {
  const created = operatorRequests().filter(({ responseStatus }) => responseStatus.code === CREATED);
  return [...CLUSTER_PERMISSIONS, ...LEASE_PERMISSIONS]
    .filter(({ verbs, subresource }) => verbs.includes('create') && subresource === undefined)
    .filter(({ kind }) => !created.some(({ objectRef }) => objectRef?.resource === kind.plural))
    .map(({ kind }) => kind.plural);
}

serveOptionalKinds();

describe('the operator', () => {
  const programs: BackgroundProgram[] = [];
  let namespace = '';
  const run = (...args: readonly string[]) => mustKubectl(['--namespace', namespace, ...args]);
  const until = (what: () => string, holds: () => Promise<boolean> | boolean) =>
    poll(
      () => `${what()}\n${programs[0]?.output}`,
      async () => {
        for (const program of programs) program.requireRunning();
        return await holds();
      },
    );

  before(async () => {
    programs.push(await startOperator());
    namespace = await makeNamespace();
    const clusters = Object.entries(SPECS).map(([name, spec]) => ({
      apiVersion: 'paxoskv.dev/v1alpha1',
      kind: 'PaxosCluster',
      metadata: { name, namespace },
      spec,
    }));
    await mustKubectl(['create', '--filename=-'], listOf(clusters));
    for (const name of ['served', 'sharded']) programs.push(await runFirstPod(namespace, name));
  });
  after(() => Promise.all(programs.map((program) => program.kill())));

  it('bootstraps a cluster, labels its leader and adds its gateways', async () => {
    await run('wait', '--timeout=1m', '--for=condition=Available', `${DEFINITION}/served`);
    await run(
      'wait',
      '--timeout=1m',
      String.raw`--for=jsonpath={.metadata.labels.paxoskv\.dev/role}=leader`,
      'pod/served-0',
    );
    await run('wait', '--timeout=1m', '--for=create', 'daemonset/served-gateway');
  });

  it('replaces a pod after a change of the spec', async () => {
    const patch = JSON.stringify({ spec: { pod: { labels: { changed: 'true' } } } });
    await run('patch', `${DEFINITION}/served`, '--type=merge', '--patch', patch);
    await until(
      () => 'the pod has the new label',
      async () =>
        itemsOf(await run('get', 'pods', '--selector=changed', '--output=json')).some(
          ({ metadata }) => metadata.name === 'served-0',
        ),
    );
  });

  it('creates every kind of object that it may create', async () => {
    await until(
      () => `the operator creates ${resourcesNotCreated().join(', ')}`,
      () => resourcesNotCreated().length === 0,
    );
  });

  it('makes no request that is invalid, forbidden or deprecated', () => {
    const faults = operatorRequests()
      .filter(
        ({ responseStatus: { code }, annotations = {} }) =>
          (code >= 400 && !ROUTINE_FAILURES.has(code)) || 'k8s.io/deprecated' in annotations,
      )
      .map(
        ({ verb, requestURI, responseStatus }) => `${verb} ${requestURI}: ${JSON.stringify(responseStatus)}`,
      );
    assert.deepEqual(faults, []);
  });

  it('writes objects that lose no field and leave room below each limit', (t) => {
    const writes = operatorRequests().flatMap(({ requestObject: sent, responseObject: stored }) =>
      stored === undefined || stored.kind === 'Status' ? [] : [{ sent, stored }],
    );
    assert.ok(writes.every(({ sent }) => sent !== undefined));
    assert.deepEqual(
      writes.flatMap(({ sent, stored }) => droppedFields(sent, stored, stored.kind)),
      [],
    );
    t.diagnostic(assertHeadroom(writes.flatMap(({ stored }) => sizesOf(stored))));
  });
});
