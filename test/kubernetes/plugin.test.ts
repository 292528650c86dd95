/** `kubectl paxoskv` with real replicas behind a fake kubectl. The story `plugin` uses a real Kubernetes. */
import assert from 'node:assert/strict';
import { readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { Authority } from '../../node/lib/tls/testing/certificates.ts';
import type { Overview } from '../../operator/plugin/overview.ts';
import { type Said, statusOnceLed, succeeded } from '../testing/paxosctl.ts';
import { contentOf, startIn } from '../testing/plugin.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { demo, GET_DEMO, pod, StandInKubectl } from '../testing/stand-in-kubectl.ts';

const PASSWORD = 'PLANTED pass"wörd/0123456789';
const CLUSTER_SECRET = 'PLANTED-cluster-secret-0123456789';
const TLS = { tls: { secretName: 'certificate' } };
const CRASHED = { restartCount: 1, lastState: { terminated: { reason: 'OOMKilled', exitCode: 137 } } };

const stamped = (...lines: [number, string][]): string =>
  lines.map(([second, text]) => `2026-03-01T10:00:0${second}Z ${text}\n`).join('');
const lastWords = ({ out }: Said): string => out.replaceAll(/.* |\n/g, '');

function assertFails({ code, error }: Said, expected: number, message: RegExp): void {
  assert.match(error, message);
  assert.equal(code, expected, error);
}

async function startReplicas(t: TestContext, kubectl: StandInKubectl, count: number): Promise<RealCluster> {
  const authority = new Authority(t);
  const tls = authority.replicaFiles('IP:127.0.0.1,DNS:*.demo-peers.shop.svc');
  const access = { password: kubectl.file('password'), clusterSecret: kubectl.file('secret'), tls };
  writeFileSync(access.password, PASSWORD);
  writeFileSync(access.clusterSecret, CLUSTER_SECRET);
  kubectl.secret('demo-auth', 'password', `${PASSWORD}\nPLANTED-former-password`);
  kubectl.secret('demo-cluster-secret', 'secret', CLUSTER_SECRET);
  kubectl.secret('certificate', 'ca.crt', authority.pem.toString());
  kubectl.answer(GET_DEMO, demo(TLS));
  const cluster = await RealCluster.start(t, count, { access });
  kubectl.answer(
    'get pods',
    cluster.indexes.map((index) => pod(`demo-${index}`)),
  );
  for (const [index, { adminPort, redisPort }] of cluster.addresses.entries())
    for (const [inPod, here] of [
      [9379, adminPort],
      [6379, redisPort],
    ])
      kubectl.answer(
        `port-forward demo-${index} :${inPod}`,
        `Forwarding from 127.0.0.1:${here} -> ${inPod}\n`,
      );
  await cluster.leader();
  return cluster;
}

test('with a password and TLS', async (t) => {
  const kubectl = new StandInKubectl(t);
  await startReplicas(t, kubectl, 1);

  await t.test('cli runs the commands of a pipe until the first error', async () => {
    const said = await kubectl.run(
      'cli demo',
      'RPUSH PLANTED-key "PLANTED ä" b\n\nINCR PLANTED-key\nDEL PLANTED-key\n',
    );
    assertFails(said, 1, /WRONGTYPE/);
    assert.equal(
      succeeded(await kubectl.run('cli demo LRANGE PLANTED-key 0 -1 -n shop')).out,
      'PLANTED ä\nb\n',
    );
    const calls = readFileSync(kubectl.file('calls'), 'utf8');
    assert.match(calls, /port-forward --namespace=shop/);
    assert.doesNotMatch(calls, /PLANTED/);
  });

  await t.test('cli selects the database of --db, or sends nothing', async () => {
    succeeded(await kubectl.run('cli demo --db 2 SET n 40'));
    assert.equal(succeeded(await kubectl.run('cli demo EXISTS n')).out, '0\n');
    assertFails(await kubectl.run('cli demo --db 16 FLUSHDB'), 4, /refused database 16/);
  });

  await t.test('cli logs in as a user of the spec', async () => {
    succeeded(await kubectl.run('cli demo ACL SETUSER app on >of-the-app +@all'));
    kubectl.secret('demo-user-app', 'password', 'of-the-app');
    kubectl.answer(GET_DEMO, demo({ ...TLS, users: [{ name: 'app' }] }));
    assert.equal(succeeded(await kubectl.run('cli demo --redis-user app ACL WHOAMI')).out, 'app\n');
  });

  await t.test('restore goes on with a cluster that waits for a file, unless it serves by now', async () => {
    succeeded(await kubectl.run('backup demo --file monday'));
    const copy = demo({}, { name: 'copy', annotations: { 'paxoskv.dev/await-restore': 'yes' } });
    const restore = (status: object, pods: object[]): Promise<Said> => {
      kubectl.answer('get paxosclusters.paxoskv.dev copy', { ...copy, status });
      kubectl.answer('get pods', pods);
      return kubectl.run('restore copy --file monday --timeout 1ms');
    };
    assertFails(await restore({}, []), 5, /waiting for the operator/);
    const outdated = { conditions: [{ type: 'Progressing', reason: 'WaitingForRestore' }] };
    assertFails(await restore(outdated, [pod('copy-0')]), 4, /never replaces data/);
    kubectl.answer('get pods', [pod('demo-0')]);
  });

  await t.test(
    'the prompt completes commands, keeps a transaction and leaves a subscription at Ctrl-C',
    async () => {
      const terminal = startIn(t, kubectl.folder, [
        'script',
        '-qec',
        'kubectl-paxoskv cli demo',
        '/dev/null',
      ]);
      const dialogue: [string, RegExp][] = [
        ['', /demo> /],
        ['mul\t', /ti$/],
        ['\r', /demo\(TX\)> /],
        ['incr n\rexec\r', /1\) \(integer\) 1/],
        ['get "n\r', /unbalanced quotes/],
        ['help get\r', /summary/],
        ['subscribe news\r', /2\) "news"/],
        ['\u0003', /again/],
        ['incr n\r', /\(integer\) 2/],
        ['select 2\r', /demo\[2\]> /],
        ['subscribe sport\r', /2\) "sport"/],
        ['\u0003', /again, in database 2/],
        ['incr n\r', /\(integer\) 41/],
      ];
      for (const [typed, answer] of dialogue) {
        terminal.input.write(typed);
        await terminal.prints(answer);
      }
      terminal.input.write('\u0004');
      succeeded(await terminal.ended);
    },
  );

  await t.test(
    'a report has none of the secrets that were planted, and lists what it could not read',
    async () => {
      const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': 'PLANTED-1' };
      const env = [{ name: 'OTEL_EXPORTER_OTLP_HEADERS', value: 'PLANTED-variable' }];
      const sidecar = {
        name: 'agent',
        image: 'agent:1',
        args: ['--token=PLANTED-2'],
        env: [{ name: 'KEY', value: 'PLANTED-in-sidecar' }],
      };
      const spec = {
        containers: [{ name: 'node', env }, sidecar],
        initContainers: [{ ...sidecar, name: 'restore', env: [] }],
        volumes: [{ csi: { volumeAttributes: { key: 'PLANTED-3' } } }],
      };
      const users = [{ name: 'app', rules: '~PLANTED-4:*' }];
      const backup = {
        destination: { s3: { secretName: 's3', endpoint: 'http://me:PLANTED-5@s3.test/?key=PLANTED-6' } },
      };
      kubectl.answer(
        GET_DEMO,
        demo({ ...TLS, pod: { env }, podTemplate: { spec }, users, backup }, { annotations }),
      );
      kubectl.secret('s3', 'AWS_SECRET_ACCESS_KEY', 'PLANTED-7');
      kubectl.answer('get pods', [
        { ...pod('demo-0'), spec },
        pod('demo-1', { name: 'agent', state: { terminated: { exitCode: 1, message: 'PLANTED-8' } } }),
        pod('demo-2', { name: 'restore', state: { terminated: { exitCode: 0 } } }),
      ]);
      for (const container of ['demo-1 agent', 'demo-2 restore'])
        kubectl.answer(`logs ${container}`, stamped([1, 'PLANTED-9']));
      const quoted = [
        PASSWORD,
        encodeURIComponent(PASSWORD),
        CLUSTER_SECRET,
        btoa(CLUSTER_SECRET),
        'PLANTED-former-password PLANTED-variable PLANTED-in-sidecar PLANTED-7',
      ];
      kubectl.answer(
        'logs demo-0 node',
        stamped(
          [1, '{"event":"script-log","message":"PLANTED-10"}'],
          [2, 'info  a script in the text format: PLANTED-11'],
          [3, JSON.stringify({ event: 'crashed', message: quoted.join(' ') })],
        ),
      );
      kubectl.answer('get events', [
        { involvedObject: { name: 'demo' }, reason: 'VolumeLost', message: 'a useful event' },
        { involvedObject: { name: 'demo-0', fieldPath: 'spec.containers{agent}' }, message: 'PLANTED-12' },
        { involvedObject: { name: 'demo-shop' }, message: 'PLANTED-13' },
      ]);
      succeeded(await kubectl.run('report demo --file report.tgz'));
      const content = contentOf(kubectl.file('report.tgz'));
      assert.deepEqual(content.match(new RegExp(`.*(?:PLANTED|${btoa('PLANTE')}).*`, 'g')), null);
      for (const kept of [
        'paxoskv_is_leader 1',
        '"crashed"',
        'a useful event',
        'agent:1',
        '(Forbidden): get services',
      ])
        assert.ok(content.includes(kept), kept);
    },
  );

  await t.test('a certificate from another authority is refused', async () => {
    kubectl.secret('certificate', 'ca.crt', new Authority(t, 'other').pem.toString());
    assertFails(await kubectl.run('cli demo PING'), 3, /demo-0 is not responding: .*certificate/);
  });
});

test('without an operator', async (t) => {
  const kubectl = new StandInKubectl(t);
  const cluster = await startReplicas(t, kubectl, 3);

  await t.test('switchover moves the leader, and status shows it', async () => {
    await statusOnceLed(() => kubectl.run('cli demo SET kept yes'));
    const { health, operator } = await eventually('the target leads', async () => {
      const target = ((await cluster.leader()) + 1) % 3;
      const { code } = await kubectl.run(`switchover demo ${target}`);
      const overview = JSON.parse((await kubectl.run('status demo -ojson')).out) as Overview;
      return code === 0 && overview.leader === `demo-${target}` ? overview : undefined;
    });
    assert.deepEqual([health, operator.running], ['Healthy', false]);
  });

  await t.test('status shows how full the cluster is, and that it refuses writes', async () => {
    succeeded(await kubectl.run('cli demo CONFIG SET maxmemory 1'));
    const { out } = await eventually('writes are refused', async () => {
      const said = await kubectl.run('status demo');
      return said.out.includes('NotWritable') ? said : undefined;
    });
    assert.match(out, /Writes: +Writes that add data are refused.*\nData: +\d+ \(quota: 1\)/s);
    assert.match(out, /MEMORY +DISK\ndemo-0 .* \d+Mi\/[\d.]+\w+ +[\d.]+\w+\/[\d.]+\w+\n/);
    succeeded(await kubectl.run('cli demo CONFIG SET maxmemory 0'));
  });

  await t.test('status tells a lost quorum from pods that it cannot reach', async () => {
    await cluster.assertSameState();
    await cluster.kill(0, 1);
    const unknown = await kubectl.run('status demo');
    assert.match(unknown.out, /Unknown.*demo-0, as the operator last saw it/s);
    assert.equal(unknown.code, 5);
    kubectl.answer('get pods', [
      pod('demo-1', { ...CRASHED, state: { waiting: { reason: 'CrashLoopBackOff' } } }),
      pod('demo-2'),
    ]);
    const { code, out } = await kubectl.run('status demo');
    assert.match(
      out,
      /QuorumLost.*1 of 3 reachable.*no ready pod.*demo-0: the pod does not exist.*OOMKilled, exit code 137/s,
    );
    assert.equal(code, 1);
  });

  await t.test(
    'backup saves the last replica only on request, and restore refuses half of that file',
    async () => {
      assertFails(await kubectl.run('backup demo --file last'), 4, /may lack.*--allow-stale/s);
      const { out, error } = succeeded(await kubectl.run('backup demo --file last --allow-stale'));
      assert.match(error + out, /may lack.*last: 1 key\b/s);
      truncateSync(kubectl.file('last'), statSync(kubectl.file('last')).size >> 1);
      assertFails(await kubectl.run('restore copy --file last'), 1, /last is damaged/);
    },
  );
});

test('logs prints each line once and in order, across time zones, restarts and new pods', async (t) => {
  const kubectl = new StandInKubectl(t);
  kubectl.answer('get pods', [pod('demo-0'), pod('demo-1'), pod('demo-2')]);
  kubectl.answer('logs demo-0 node', stamped([1, 'a'], [3, '{"level":"info","message":"c"}']));
  kubectl.answer('logs demo-1 node', '2026-03-01T12:00:01.5+02:00 b\n');
  const once = await kubectl.run('logs demo --tail 2');
  assertFails(once, 5, /demo-2\/node: .*Forbidden/);
  assert.equal(once.out, '2026-03-01T10:00:01.500Z demo-1 b\n2026-03-01T10:00:03.000Z demo-0 info  c\n');

  const following = kubectl.start('logs demo -f');
  await following.prints(/c\n/);
  kubectl.answer('logs demo-0 node previous', stamped([1, 'a'], [3, 'c'], [3, 'd']));
  kubectl.answer('get pods', [pod('demo-0', CRASHED)]);
  await following.prints(/d\n/);
  kubectl.answer('logs demo-1 node', stamped([5, 'e']));
  kubectl.answer('get pods', [pod('demo-0', CRASHED), pod('demo-1', {}, 'another')]);
  await following.prints(/e\n/);
  assert.equal(lastWords(await following.stop()), 'abcde');
});

test('restore replaces neither a cluster nor retained volumes', async (t) => {
  const kubectl = new StandInKubectl(t);
  kubectl.answer(GET_DEMO, demo({ backup: { destination: { volume: { claimName: 'archive' } } } }));
  assertFails(await kubectl.run('restore demo --from demo'), 4, /PaxosCluster demo already exists/);
  kubectl.answer('get paxosclusters.paxoskv.dev copy', '');
  kubectl.answer('get persistentvolumeclaims', [{}]);
  assertFails(await kubectl.run('restore copy --from demo'), 4, /volumes of an earlier cluster/);
});

test('restore warns that the end of a failing archive may be old', async (t) => {
  const kubectl = new StandInKubectl(t);
  const origin = demo({ backup: { destination: { volume: { claimName: 'archive' } } } });
  const conditions = [{ type: 'BackupsReady', status: 'False', message: 'the disk is full' }];
  kubectl.answer(GET_DEMO, { ...origin, status: { conditions } });
  const { error } = succeeded(await kubectl.run('restore copy --from demo --dry-run'));
  assert.match(error, /may be missing the latest writes: the disk is full/);
  const named = succeeded(await kubectl.run('restore copy --from demo --backup monday --dry-run'));
  assert.partialDeepStrictEqual(JSON.parse(named.out), {
    spec: { bootstrap: { recovery: { backup: 'monday' } } },
  });
  assert.equal(named.error, '');
});

test('status does not call a cluster hibernated while it is being restored', async (t) => {
  const kubectl = new StandInKubectl(t);
  const conditions = [{ type: 'Hibernated', status: 'False', reason: 'Postponed' }];
  kubectl.answer(GET_DEMO, { ...demo({ hibernated: true }), status: { conditions } });
  assert.match((await kubectl.run('status demo')).out, /Health: +NotBootstrapped/);
});

test('a request that no operator carries out ends after --timeout', async (t) => {
  const kubectl = new StandInKubectl(t);
  kubectl.answer(GET_DEMO, demo({}, { generation: 2 }));
  kubectl.answer('patch paxosclusters.paxoskv.dev demo', demo({ hibernated: true }));
  assertFails(
    await kubectl.run('hibernate on demo --timeout 1ms'),
    5,
    /remains in effect: waiting for the operator/,
  );
});
