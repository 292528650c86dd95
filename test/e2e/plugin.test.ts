/** Runs the commands of `docs/reference/kubectl-plugin.md` verbatim. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { dump } from 'js-yaml';
import type { Overview } from '../../operator/plugin/overview.ts';
import { succeeded } from '../testing/paxosctl.ts';
import { contentOf, scratchFolder, type Started, startIn } from '../testing/plugin.ts';
import type { KubeObject } from './testing/kube.ts';
import { SMALL_SPEC, story } from './testing/story.ts';

const PAGE = readFileSync(new URL('../../docs/reference/kubectl-plugin.md', import.meta.url), 'utf8');
/** Elections can happen on a slow machine. */
const ELECTION = /no ?leader|not the leader|CLUSTERDOWN|UNKNOWNOUTCOME/i;
const EXAMPLE_TIME = '2026-03-01T14:30:00Z';
/** Each of these defaults would break a command of the plugin. */
const KUBERC = dump({
  apiVersion: 'kubectl.config.k8s.io/v1beta1',
  kind: 'Preference',
  defaults: [
    ['delete', 'interactive', 'true'],
    ['create', 'dry-run', 'server'],
    ['patch', 'dry-run', 'server'],
    ['get', 'all-namespaces', 'true'],
    ['logs', 'prefix', 'true'],
  ].map(([command, name, value]) => ({ command, options: [{ name, default: value }] })),
});

story('kubectl paxoskv does what its page says', async (world) => {
  const { namespace, context } = world;
  const folder = scratchFolder(context);
  writeFileSync(path.join(folder, 'kuberc'), KUBERC);
  const start = (line: string): Started =>
    startIn(context, folder, ['sh', '-c', `KUBERC=kuberc exec kubectl paxoskv ${line} -n ${namespace.name}`]);
  const run = async (line: string, attempts = 3): Promise<string> => {
    const said = await start(line).ended;
    if (said.code !== 0 && ELECTION.test(said.out + said.error) && attempts > 1)
      return await run(line, attempts - 1);
    const { out, error } = succeeded(said);
    world.log(`${line}\n${error}${out.split('\n', 14).join('\n')}`);
    return out;
  };
  const follow = (line: string, time = ''): Promise<string> => {
    assert.ok(PAGE.includes(`\nkubectl paxoskv ${line}\n`), `the page lacks: ${line}`);
    return run(line.replace(EXAMPLE_TIME, time));
  };
  const overview = async (): Promise<Overview> =>
    JSON.parse((await start('status demo -o json').ended).out) as Overview;

  await namespace.apply({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'archive' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  });
  const cluster = await world.createCluster(3, {
    backup: { destination: { volume: { claimName: 'archive' } } },
    pod: { env: [{ name: 'TOKEN', value: 'PLANTED-token' }], annotations: { note: 'PLANTED-note' } },
  });
  await follow('backup demo');
  await follow('cli demo SET greeting hello');
  const moment = new Date().toISOString();
  assert.match(await follow('status demo'), /3 of 3 reachable.*last at .*Operator: +running/s);
  await follow('backup demo --file monday.backup');
  const [target] = (await follow('switchover demo')).split(' ');
  writeFileSync(
    path.join(folder, 'commands.txt'),
    `SET greeting PLANTED-value\nEVAL "redis.log(redis.LOG_WARNING, 'PLANTED-log')" 0\n`,
  );
  await follow('cli demo < commands.txt');

  const lines = await follow('logs demo --since 1h');
  const times = lines.match(/^\S+/gm) ?? [];
  assert.deepEqual(times, times.toSorted());
  for (const part of [' demo-0 ', ' demo-1 ', ' demo-2 ', '/archiver ', 'PLANTED-log'])
    assert.ok(lines.includes(part), part);

  await follow('report demo --file report.tar.gz');
  const report = contentOf(path.join(folder, 'report.tar.gz'));
  assert.deepEqual(report.match(/.*PLANTED.*/g), null);
  for (const [name, key] of [
    ['demo-auth', 'password'],
    ['demo-cluster-secret', 'secret'],
  ] as const) {
    const encoded =
      (await namespace.get<KubeObject & { data: Record<string, string> }>('secret', name)).data[key] ?? '';
    assert.ok(!report.includes(encoded) && !report.includes(atob(encoded).trim()), name);
  }
  for (const part of ['ClusterFounded', '"leader-changed"', '"leadership"', 'paxoskv_is_leader 1'])
    assert.ok(report.includes(part), part);

  const logs = start('logs demo --follow --tail 20');
  await logs.prints(/ demo-/);
  const before = await overview();
  assert.ok(lines.includes(`new leader ${before.replicas.find(({ pod }) => pod === target)?.id}`));
  await follow('hibernate on demo');
  assert.deepEqual([(await overview()).health, await cluster.pods()], ['Hibernated', []]);
  assert.equal((await start('cli demo PING').ended).code, 4);

  const manifest = {
    apiVersion: 'paxoskv.dev/v1alpha1',
    kind: 'PaxosCluster',
    metadata: { name: 'demo', namespace: 'elsewhere' },
  };
  writeFileSync(path.join(folder, 'demo.yaml'), dump({ ...manifest, spec: { ...SMALL_SPEC, replicas: 1 } }));
  const restored = await Promise.all([
    follow(`restore earlier --from demo --time ${EXAMPLE_TIME}`, moment),
    follow('restore copy --from-manifest demo.yaml --file monday.backup'),
  ]);
  assert.match(restored[0], /is restored and ready: .*\d{4}-\d\d-\d\dT/);
  for (const name of ['earlier', 'copy']) assert.equal(await run(`cli ${name} GET greeting`), 'hello\n');
  await namespace.must('delete', 'paxoscluster', 'earlier', 'copy');

  await follow('hibernate off demo');
  assert.equal(await follow('cli demo GET greeting'), 'PLANTED-value\n');
  assert.deepEqual(
    (await overview()).replicas.map(({ id }) => id),
    before.replicas.map(({ id }) => id),
  );
  await run(`cli demo EVAL "redis.log(redis.LOG_WARNING, 'awake')" 0`);
  await logs.prints(/starting PaxosKV.*awake/s);
  world.log(`logs --follow went on with the new pods\n${(await logs.stop()).error}`);
});
