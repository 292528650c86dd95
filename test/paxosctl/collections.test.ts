/** `paxosctl` and keys of every type. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { test } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { execute, LARGE_ELEMENTS, readAllTypes, writeAllTypes } from '../testing/keys-of-all-types.ts';
import { addressesFor, paxosctl, paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';

test('paxosctl handles keys of every type', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const run = (line: string, input = '') => paxosctlAt(cluster, [0], line.split(' '), { input });
  const out = async (line: string, input = ''): Promise<string> => succeeded(await run(line, input)).out;
  await writeAllTypes(cluster);
  const written = await readAllTypes(cluster);

  await t.test('get prints elements, list and watch print types', async () => {
    assert.equal(await out('get jobs'), 'resize\nbase64:/w==\n"a\\tb"\n');
    assert.equal(await out('get feed --limit 1'), '1-1\tuser\tada\tdid\tlogin\n');
    assert.equal(
      await out('get large:zset'),
      Array.from({ length: LARGE_ELEMENTS }, (_, index) => `m${index}\t${index}\n`).join(''),
    );
    assert.equal(await out('list c --types'), 'hash\tcart\nstring\tcolour\n');
    assert.equal(await out('watch jobs --from 1 --limit 1 --prev'), '2 put "jobs" (list)\n');
  });

  await t.test('import restores an export, with expiry times, groups and pending entries', async () => {
    const exported = await out('export');
    await execute(cluster, ['FLUSHALL', 'SET cart taken']);
    assert.equal(
      await out('import --existing skip', exported),
      '11 keys created, 0 replaced, 1 skipped, 0 expired\n',
    );
    assert.deepEqual(await execute(cluster, ['GET cart']), ['taken']);
    const expired = '{"key":"late","type":"set","elements":[{"member":"m"}],"expiresAtMs":1}\n';
    assert.equal(
      await out('import --existing replace', exported + expired),
      '0 keys created, 12 replaced, 0 skipped, 1 expired\n',
    );
    assert.deepEqual(await readAllTypes(cluster), written);
    assert.equal(await out('export'), exported);
  });

  await t.test('an import that fails within a collection leaves the key as it was', async () => {
    const elements = ['2-0', '1-0'].map((id) => ({ id, fields: [{ field: 'f', value: 'v' }] }));
    const { code, error } = await run(
      'import --existing replace',
      JSON.stringify({ key: 'feed', type: 'stream', elements }),
    );
    assert.equal(code, 4);
    assert.match(error, /line 1 cannot be imported: ERR The ID/);
    assert.deepEqual(await readAllTypes(cluster), written);
  });

  await t.test('a backup, restored and verified, has all of them', async (own) => {
    const file = path.join(temporaryDirectory(t, 'collections'), 'backup');
    const directory = `${file}-restored`;
    const replica = path.join(directory, 'replica-0');
    succeeded(await paxosctlAt(cluster, [0], ['backup', file]));
    const portBase = await freePortBase(1);
    succeeded(await paxosctl(['restore', file, '--dir', replica, ...addressesFor(portBase, 1)]));
    succeeded(await paxosctl(['verify', '--dir', replica]));
    assert.deepEqual(await readAllTypes(await RealCluster.start(own, 1, { directory, portBase })), written);
  });

  await t.test('export names a list whose elements moved between two pages', async () => {
    const done = new AbortController();
    const rotating = (async () => {
      while (!done.signal.aborted) await execute(cluster, ['RPOPLPUSH large:list large:list']);
    })();
    const error = await eventually('a change falls between two pages', async () => {
      const said = await run('export --prefix large:list');
      return said.code === 1 ? said.error : undefined;
    }).finally(() => done.abort());
    await rotating;
    assert.match(error, /may lack or repeat elements: large:list/);
  });
});

test('import adds each element once although the leader is killed', async (t) => {
  const cluster = await RealCluster.start(t);
  const values = Array.from({ length: 60_000 }, (_, index) => String(index));
  const input = JSON.stringify({ key: 'list', type: 'list', elements: values.map((value) => ({ value })) });
  const leader = await cluster.leader();
  const importing = paxosctlAt(cluster, cluster.indexes, ['import'], { input });
  await eventually('the import has begun', async () => (await cluster.status(leader))?.keys === 1);
  await cluster.kill(leader);
  succeeded(await importing);
  // The import may have finished before the kill.
  await cluster.leader();
  assert.equal(
    succeeded(await paxosctlAt(cluster, cluster.indexes, ['get', 'list'])).out,
    `${values.join('\n')}\n`,
  );
});
