/** Imports that leave out keys of unsupported types. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { run } from '../testing/indexed-documents.ts';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { connectTo } from '../testing/redis-contents.ts';

/** A value of the module type of cuckoo filters, with one integer. */
function cuckooFilter(key: string): string {
  return `\x07${String.fromCharCode(key.length)}${key}\x81\x30\x16\xe5\xa2\x89\x82\x14\x04\x02\x01\0`;
}

test('an unsupported key stops the import of a file, unless it is to be skipped and listed', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const cwd = temporaryDirectory(t, 'skipped');
  const ctl = (line: string) => paxosctlAt(cluster, [0], line.split(' '), { cwd });
  const dump = `REDIS0004${cuckooFilter('caf\xc3\xa9')}${cuckooFilter('\xff')}\0\x01k\x01v\xff`;
  writeFileSync(path.join(cwd, 'dump.rdb'), dump, 'latin1');
  assert.match((await ctl('import dump.rdb')).error, /key "café" .*MBbloomCF.*\n.*--skip-unsupported FILE/);
  assert.match((await ctl('import --skip-unsupported dump.rdb')).error, /must be a new file/);

  // The second import continues the list.
  for (const _ of [1, 2]) {
    const { error } = succeeded(await ctl('import dump.rdb --skip-unsupported list --existing replace'));
    assert.match(error, /list lists 2 skipped keys/);
  }
  assert.equal(
    readFileSync(path.join(cwd, 'list'), 'utf8'),
    '{"db":0,"key":"café","unsupportedType":"MBbloomCF"}\n' +
      '{"db":0,"key":"/w==","keyEncoding":"base64","unsupportedType":"MBbloomCF"}\n',
  );
  assert.deepEqual(await run(await connectTo(t, cluster.address(0).redisPort), 'KEYS *'), ['k']);
});
