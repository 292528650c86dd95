/** `paxosctl import` and `export` overwrite nothing and leave out nothing, unless an option allows it. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { paxosctlAt, type Said, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { call, connectTo } from '../testing/redis-contents.ts';

const FORMATS = ['json', 'resp', 'rdb'];

function library(answer: number): string {
  return `#!lua name=shop\nredis.register_function('answer', function() return ${answer} end)`;
}

/** An RDB file without keys or a checksum, in which the search module of Redis counts one index. */
function rdbWithIndex(): Buffer {
  const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
  const name = Array.from('ft_index0').reduce(
    (bits, letter) => (bits << 6n) | BigInt(alphabet.indexOf(letter)),
    0n,
  );
  const module = Buffer.alloc(8);
  module.writeBigUInt64BE(name << 10n);
  // Each of the two integers follows the opcode 2, and 0 ends the data of the module.
  const data = [0xf7, 0x81, ...module, 2, 1, 2, 1, 0];
  return Buffer.concat([Buffer.from('REDIS0011'), Buffer.from([...data, 0xff]), Buffer.alloc(8)]);
}

test('imports and exports are complete and overwrite nothing by default', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const cwd = temporaryDirectory(t, 'conflicts');
  const ours = await connectTo(t, cluster.address(0).redisPort);
  const ctl = (line: string, input: Buffer | string = ''): Promise<Said> =>
    paxosctlAt(cluster, [0], line.split(' '), { cwd, input });
  const contentOf = (file: string): Buffer => readFileSync(path.join(cwd, file));
  await ours.pipeline([
    ['MSET', 'account', 'old', 'balance', 'old'],
    ['RPUSH', 'jobs', 'old'],
    ['FUNCTION', 'LOAD', library(1)],
  ]);
  for (const format of FORMATS) succeeded(await ctl(`export ${format} --format ${format}`));
  t.beforeEach(() => ours.pipeline([['FLUSHALL'], ['FUNCTION', 'FLUSH']]));

  for (const format of FORMATS) {
    await t.test(`a file in the format ${format} changes nothing if one of its keys exists`, async () => {
      for (const key of ['balance', 'jobs']) {
        await ours.pipeline([['FLUSHALL'], ['SADD', key, 'new']]);
        const { code, error } = await ctl(`import ${format}`);
        assert.equal(code, 4, error);
        assert.match(error, new RegExp(`--existing is required.* the key "${key}"`));
        assert.deepEqual(await call(ours, 'KEYS', '*'), [key]);

        const piped = await ctl('import', contentOf(format));
        assert.match(piped.error, new RegExp(`--existing is required.* the key "${key}"`));
        assert.equal(piped.code === 4, (await call(ours, 'DBSIZE')) === 1, piped.error);
        assert.deepEqual(await call(ours, 'SMEMBERS', key), ['new']);
      }
      succeeded(await ctl(`import ${format} --existing replace`));
      assert.deepEqual(await call(ours, 'LRANGE', 'jobs', '0', '-1'), ['old']);
      assert.equal(await call(ours, 'FCALL', 'answer', '0'), 1);
    });

    await t.test(`in the format ${format}, a library is a conflict only if its code differs`, async () => {
      await ours.ask('FUNCTION', 'LOAD', library(2));
      assert.match((await ctl(`import ${format}`)).error, /already has another function library "shop"/);
      assert.deepEqual([await call(ours, 'DBSIZE'), await call(ours, 'FCALL', 'answer', '0')], [0, 2]);
      await ours.ask('FUNCTION', 'LOAD', 'REPLACE', library(1));
      succeeded(await ctl(`import ${format}`));
    });
  }

  await t.test('an export that was cut off between two records is not imported', async () => {
    for (const [format, last] of [
      ['json', '{"library"'],
      ['resp', '*4\r\n$8\r\nFUNCTION'],
    ] as const) {
      writeFileSync(path.join(cwd, 'part'), contentOf(format).subarray(0, contentOf(format).indexOf(last)));
      assert.match((await ctl('import part')).error, /the file is truncated/);
      assert.equal(await call(ours, 'DBSIZE'), 0);
    }
  });

  await t.test('an export fails if it cannot read the libraries, unless that is allowed', async (context) => {
    await ours.ask('FUNCTION', 'LOAD', library(1));
    await ours.ask('ACL', 'SETUSER', 'default', '-function|list');
    context.after(() => ours.ask('ACL', 'SETUSER', 'default', '+@all'));
    assert.match((await ctl('export partial')).error, /libraries cannot be read: .*\n.*--allow-incomplete/);
    assert.ok(!existsSync(path.join(cwd, 'partial')));
    assert.match(
      succeeded(await ctl('export partial --allow-incomplete')).error,
      /warning: the function libraries/,
    );
  });

  await t.test('an RDB file with an index needs its definition, or permission to go without it', async () => {
    writeFileSync(path.join(cwd, 'indexed'), rdbWithIndex());
    for (const { code, error } of [await ctl('import indexed'), await ctl('import', rdbWithIndex())]) {
      assert.equal(code, 1);
      assert.match(error, /defines search indexes \(1\).*\n.*--allow-incomplete-search/);
    }
    assert.match(
      succeeded(await ctl('import indexed --allow-incomplete-search')).error,
      /warning: .*indexes/,
    );
    writeFileSync(path.join(cwd, 'indexed.indexes'), 'FT.CREATE users SCHEMA name TAG\n');
    assert.equal(succeeded(await ctl('import indexed')).error, '');
    assert.deepEqual(await call(ours, 'FT._LIST'), ['users']);
  });
});
