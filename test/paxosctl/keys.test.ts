/** Commands of `paxosctl` for many keys, and for keys with unusual names, against a real process. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { execute } from '../testing/keys-of-all-types.ts';
import { jsonOf, paxosctlAt, type RunOptions, type Said, succeeds } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';

function runner(cluster: RealCluster) {
  return (args: readonly string[], options: RunOptions = {}): Promise<Said> =>
    paxosctlAt(cluster, [0], args, options);
}

async function put(
  cluster: RealCluster,
  key: string,
  value: string | Uint8Array<ArrayBuffer>,
): Promise<void> {
  const url = `http://127.0.0.1:${cluster.address(0).httpPort}/v1/kv?key=${key}`;
  assert.ok((await fetch(url, { method: 'PUT', body: value })).ok, key);
}

test('paxosctl finds keys of any name: ., .., which clients remove from paths, and bytes that are no text', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const run = runner(cluster);
  const keys = ['.', '..', 'a/../b+%2e?#', '"'];
  for (const key of keys) await succeeds(() => run(['put', key, `value of ${key}`, '--ttl', '1000s']));
  for (const key of keys) assert.equal((await succeeds(() => run(['get', key]))).out, `value of ${key}`);
  assert.equal(
    (await succeeds(() => run(['list']))).out,
    `${['"\\""', ...keys.slice(0, -1)].toSorted().join('\n')}\n`,
  );
  await succeeds(() => run(['put', '/wD+', 'binary', '--base64']));
  const found = jsonOf(await succeeds(() => run(['get', '/wD+', '--base64', '--output', 'json'])));
  assert.deepEqual(
    [(found as Record<string, unknown>)['key'], (found as Record<string, unknown>)['keyEncoding']],
    ['/wD+', 'base64'],
  );
  assert.match((await run(['list', '/w==', '--base64'])).out, /^base64:\/wD\+$/m);
  const lossy = await run(['get', '\u{fffd}']);
  assert.equal(lossy.code, 2);
  assert.match(lossy.error, /--base64/);
  assert.equal((await run(['del', '..'])).code, 0);
  assert.equal((await run(['get', '..'])).code, 1);
});

test('paxosctl del --prefix counts first, deletes only when told to, and takes all pages', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const run = runner(cluster);
  const names = Array.from({ length: 1_203 }, (_, index) => `a/${String(index).padStart(5, '0')}`);
  const success = (from: number) =>
    names.slice(from, from + 1_000).map((key) => ({ put: { key, value: 'x' } }));
  for (const from of [0, 1_000]) {
    const url = `http://127.0.0.1:${cluster.address(0).httpPort}/v1/txn`;
    assert.ok((await fetch(url, { method: 'POST', body: JSON.stringify({ success: success(from) }) })).ok);
  }
  await put(cluster, 'b', 'stays');
  await put(cluster, 'a/%FF', 'goes');
  await put(cluster, '', 'has no name');
  assert.equal(
    (await succeeds(() => run(['list', 'a/', '--limit', '1100']))).out,
    `${names.slice(0, 1_100).join('\n')}\n`,
  );
  const counted = await run(['del', 'a/', '--prefix']);
  assert.equal(counted.code, 4);
  assert.match(counted.error, /1204 keys begin with "a\/": none was deleted/);
  assert.equal((await cluster.status(0))?.keys, 1_206);
  assert.deepEqual(jsonOf(await run(['del', 'a/', '--prefix', '--yes', '--output', 'json'])), {
    prefix: 'a/',
    deleted: 1_204,
  });
  assert.equal((await succeeds(() => run(['list']))).out, '""\nb\n');
  assert.equal((await run(['del', 'a/', '--prefix', '--yes'])).code, 1, 'run again there is nothing left');
  assert.equal((await run(['del', '', '--prefix', '--yes'])).code, 0);
  assert.equal((await cluster.status(0))?.keys, 0);
  assert.equal((await run(['del', 'a', '--yes'])).code, 2);
  assert.equal((await run(['del', 'a', '--prefix', '--yes', '--if-revision', '1'])).code, 2);
});

test('--db chooses the database of keys, listings and watches, and status counts the keys of each', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const run = runner(cluster);
  const out = async (line: string): Promise<string> => (await succeeds(() => run(line.split(' ')))).out;
  await put(cluster, 'a', 'zero');
  await out('put a two --db 2');
  await put(cluster, 'b&db=2', 'two');
  await execute(cluster, ['RPUSH list x y', 'MOVE list 2']);
  assert.equal(await out('get a --db 2'), 'two');
  assert.equal(await out('get list --db 2'), 'x\ny\n');
  assert.equal(await out('watch a --db 2 --from 1 --limit 1'), '2 put "a" "two"\n');
  const status = await run(['status']);
  assert.match(status.out + status.error, /^Keys: 1 in database 0, 3 in database 2$/m);
  assert.partialDeepStrictEqual(JSON.parse(await out('status --output json')), [
    {
      keys: 4,
      databases: [
        { db: 0, keys: 1 },
        { db: 2, keys: 3 },
      ],
    },
  ]);
  await out('del b --db 2');
  assert.equal(await out('del a --prefix --yes --db 2'), 'deleted 1 key\n');
  assert.deepEqual([await out('list'), await out('list --db 2')], ['a\n', 'list\n']);
  assert.equal((await run(['get', 'a', '--db', 'one'])).code, 2);
  const { code, error } = await run(['get', 'a', '--db', '16']);
  assert.match(`${code} ${error}`, /^4 .*db must be less than the number of databases/);
});
