import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { test } from 'node:test';
import { OTHER_SECRET, SECRET, secretsOf } from '../../node/src/auth/testing/secret-files.ts';
import { REPLICA_SOURCE } from '../testing/real-cluster.ts';
import { StandbyPair } from '../testing/standby.ts';

test('the standby secret suffices to seed and to follow, and opens nothing else', async (t) => {
  const clusterSecret = secretsOf(t, [SECRET]).name;
  const standbySecret = secretsOf(t, [OTHER_SECRET]).name;
  const pair = await StandbyPair.start(t, {
    primary: {
      access: { password: secretsOf(t, ['p'.repeat(32)]).name, clusterSecret, standbySecret, tls: undefined },
    },
    source: (primary) => [
      `--primary=127.0.0.1:${primary.address(0).adminPort}`,
      `--primary-secret-file=${standbySecret}`,
    ],
  });
  await pair.assertSameContent();

  const { adminPort, httpPort } = pair.first.cluster.address(0);
  const statusOf = async (request: string, secret = OTHER_SECRET, port = adminPort): Promise<number> => {
    const [method = '', route = ''] = request.split(' ');
    const response = await fetch(`http://127.0.0.1:${port}${route}`, {
      method,
      headers: { Authorization: `Bearer ${secret}` },
    });
    await response.body?.cancel();
    return response.status;
  };
  for (const route of [
    'status',
    'replication',
    'log/entries?from=1',
    'backup',
    'digests',
    'content-checks',
  ]) {
    assert.equal(await statusOf(`GET /v1/${route}`), 200, route);
    assert.equal(await statusOf(`GET /v1/${route}`, 'wrong'), 401, route);
  }
  for (const request of [
    'POST /v1/replication/steps',
    'POST /v1/replication/entries',
    'POST /v1/content-checks',
    'POST /v1/members',
    'POST /v1/transfer',
    'POST /v1/snapshot',
    'POST /v1/clients/disconnect',
    'PUT /v1/users',
    'PUT /v1/log-level',
    'GET /v1/settings',
  ])
    assert.equal(await statusOf(request), 403, request);
  assert.equal(await statusOf('GET /livez'), 200);
  assert.equal(await statusOf('GET /v1/kv/key', OTHER_SECRET, httpPort), 401);
});

test('a replica refuses a standby secret that would not restrict anything', (t) => {
  const { name } = secretsOf(t, [SECRET]);
  for (const [more, rule] of [
    [[], /must be given together with --cluster-secret-file/],
    [[`--cluster-secret-file=${name}`], /must not contain the cluster secret/],
  ] as const) {
    const args = [
      REPLICA_SOURCE,
      `--dir=${path.join(name, 'unusable')}`,
      `--standby-secret-file=${name}`,
      ...more,
    ];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    assert.match(stdout + stderr, rule);
    assert.equal(status, 2);
  }
});
