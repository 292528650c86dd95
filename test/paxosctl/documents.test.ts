/** JSON documents and search indexes in restarts, backups, exports and imports. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import {
  assertDocuments,
  assertNotRebuilt,
  assertSearchable,
  indexProperty,
  markIndex,
  NOTES,
  run,
  writeDocuments,
} from '../testing/indexed-documents.ts';
import { addressesFor, paxosctl, paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { withoutMarks } from '../testing/exported-lines.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { connectTo } from '../testing/redis-contents.ts';

test('documents and an index survive a restart, a content check and a restore without a rebuild', async (t) => {
  const cluster = await RealCluster.start(t);
  const ctl = async (...args: string[]) => succeeded(await paxosctlAt(cluster, cluster.indexes, args));
  const writer = await connectTo(t, cluster.address(0).redisPort);
  await writeDocuments(writer);
  await markIndex(writer);
  // One replica loads a snapshot, and the others replay the log.
  const admin = `http://127.0.0.1:${cluster.address(0).adminPort}`;
  assert.ok((await fetch(`${admin}/v1/snapshot`, { method: 'POST' })).ok);
  await cluster.kill(...cluster.indexes);
  for (const index of cluster.indexes) cluster.restart(index);
  await cluster.allReady();
  for (const { redisPort } of cluster.addresses) await assertNotRebuilt(await connectTo(t, redisPort));
  assert.match((await ctl('verify')).out, /same/);

  const figures = {
    db: 0,
    name: 'notes',
    keyType: 'json',
    state: 'ready',
    documents: NOTES,
    failedDocuments: 1,
  };
  assert.partialDeepStrictEqual(await cluster.status(0), { search: { count: 1, indexes: [figures] } });
  const metrics = await (await fetch(`${admin}/metrics`)).text();
  for (const sample of [
    'paxoskv_search_indexes{state="ready"} 1',
    'paxoskv_search_indexes{state="building"} 0',
    `paxoskv_search_documents ${NOTES}`,
    'paxoskv_search_failed_documents 1',
    'paxoskv_command_duration_seconds_count{command="ft.search"} 6',
  ])
    assert.ok(metrics.includes(`\n${sample}\n`), sample);
  assert.match(metrics, /^paxoskv_search_index_bytes [1-9]/m);

  const file = path.join(temporaryDirectory(t, 'documents'), 'backup');
  await ctl('backup', file);
  await cluster.end();
  const [directory, portBase] = [`${file}-restored`, await freePortBase(1)];
  const replica = path.join(directory, 'replica-0');
  succeeded(await paxosctl(['restore', file, '--dir', replica, ...addressesFor(portBase, 1)]));
  succeeded(await paxosctl(['verify', '--dir', replica]));
  const restored = await RealCluster.start(t, 1, { directory, portBase });
  await assertNotRebuilt(await connectTo(t, restored.address(0).redisPort));
  await restored.end();
});

test('documents and indexes are exported and imported', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const cwd = temporaryDirectory(t, 'documents');
  const ctl = async (line: string) => succeeded(await paxosctlAt(cluster, [0], line.split(' '), { cwd }));
  const client = await connectTo(t, cluster.address(0).redisPort);
  await run(client, 'SELECT 3', 'FT.CREATE keyless SCHEMA a TAG', 'SELECT 0');
  await writeDocuments(client);
  await run(client, 'FT.CONFIG SET DEFAULT_DIALECT 2');
  const dialect = async () => ((await run(client, 'CONFIG GET search-default-dialect')) as string[])[1];
  const definition = () =>
    Promise.all(
      ['index_definition', 'attributes', 'stopwords_list'].map((name) => indexProperty(client, name)),
    );
  const original = await definition();
  await ctl('backup backup');

  for (const [file, options] of Object.entries({
    lines: 'json',
    commands: 'resp',
    live: 'rdb',
    stored: 'rdb --from backup',
  })) {
    await t.test(`with --format ${options}`, async () => {
      const { error } = await ctl(`export ${file} --format ${options}`);
      await run(client, 'FLUSHALL', 'FT.CONFIG SET DEFAULT_DIALECT 1');
      await ctl(`import ${file}`);
      await assertDocuments(client);
      if (options.startsWith('rdb')) assert.ok(error.includes(`run the commands in ${file}.indexes`), error);
      assert.equal(await dialect(), '2');
      assert.deepEqual(await run(client, 'SELECT 3', 'FT._LIST'), ['keyless']);
      assert.deepEqual(await run(client, 'SELECT 0', 'FT._LIST'), ['notes']);
      assert.deepEqual(await definition(), original);
      await assertSearchable(client);
    });
  }

  await t.test('an index with another definition is replaced or skipped only on request', async () => {
    await run(client, 'FLUSHALL', 'FT.CREATE notes SCHEMA other TAG');
    const { error } = await paxosctlAt(cluster, [0], ['import', 'lines'], { cwd });
    assert.match(error, /--existing is required.*index "notes" with another definition/);
    assert.equal(await run(client, 'DBSIZE'), 0);
    await ctl('import lines --existing skip');
    assert.match(JSON.stringify(await definition()), /"other"/);
    await ctl('import lines --existing replace');
    assert.deepEqual(await definition(), original);
  });

  await t.test('an import does not change the dialect of other indexes', async () => {
    await run(client, 'FT.CONFIG SET DEFAULT_DIALECT 1', 'FT.CREATE other SCHEMA a TAG');
    const { error } = await paxosctlAt(cluster, [0], ['import', 'lines', '--existing=skip'], { cwd });
    assert.match(error, /search is incomplete: .*dialect 2 .*index "other"/);
    await ctl('import lines --existing skip --allow-incomplete-search');
    assert.equal(await dialect(), '1');
    await run(client, 'FT.DROPINDEX other');
  });

  await t.test('an import warns if the file has indexes and the cluster has another dialect', async () => {
    for (const format of ['json', 'resp']) await ctl(`export initial.${format} --format ${format}`);
    for (const format of ['json', 'resp']) {
      await run(client, 'FLUSHALL', 'FT.CONFIG SET DEFAULT_DIALECT 3');
      assert.match((await ctl(`import initial.${format}`)).error, /search-default-dialect is 3/);
    }
    await run(client, 'FT.CONFIG SET DEFAULT_DIALECT 1');
  });

  await t.test('a document and an index each take one line', async () => {
    await run(client, 'JSON.SET single $ [1.0]');
    assert.equal((await ctl('get single')).out, '[1.0]\n');
    assert.equal(
      withoutMarks((await ctl('export --prefix single')).out),
      '{"key":"single","type":"json","elements":[{"value":"[1.0]"}]}\n',
    );
    assert.deepEqual(JSON.parse(withoutMarks((await ctl('export --db 3')).out)), {
      db: 3,
      index: 'FT.CREATE keyless ON HASH PREFIX 1 "" SCHEMA a TAG SEPARATOR ","',
    });
  });

  await t.test('an RDB export to standard output needs permission to only print the indexes', async () => {
    await run(client, 'FT.CONFIG SET DEFAULT_DIALECT 2');
    await assert.rejects(ctl('export --format rdb'), /must not be standard output/);
    const { error } = await ctl('export --format rdb --allow-incomplete-search');
    assert.ok(error.includes(readFileSync(path.join(cwd, 'live.indexes'), 'latin1')), error);
  });

  await t.test('an export fails if it cannot read an index, unless that is allowed', async () => {
    await run(client, 'CONFIG SET json-and-search no');
    for (const format of ['json', 'rdb']) {
      const said = await paxosctlAt(cluster, [0], ['export', 'partial', '--format', format], { cwd });
      assert.match(said.error, /the export has failed: .*\n.*--allow-incomplete-search/);
      assert.ok(!existsSync(path.join(cwd, 'partial')));
    }
    const { error } = await ctl('export --db 3 --allow-incomplete-search');
    assert.match(error, /the search indexes of database 3 are not exported: .*json-and-search yes/);
  });
});
