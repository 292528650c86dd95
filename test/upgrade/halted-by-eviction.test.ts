/** In release 0.6.0, a write that needed more than 512 victims halted every replica. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { execute } from '../testing/keys-of-all-types.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';

const RELEASE = releaseNamed('0.6.0');
const KEYS = 20_000;
const FILL = `for n = 1, ${KEYS} do redis.call('SET', n, n) if n % 4 == 0 then redis.call('EXPIRE', n, 3600) end end`;
const COUNT_PERMANENT = `local count = 0 for n = 1, ${KEYS} do if n % 4 > 0 then count = count + redis.call('EXISTS', n) end end return count`;

test(
  'a cluster that eviction has halted starts again with its data',
  { skip: sourcesMissing(RELEASE) },
  async (t) => {
    const mixed = await MixedCluster.start(t, 3, programsOf(RELEASE).replica);
    const { cluster } = mixed;
    const ask = async (...words: string[]): Promise<string | undefined> => {
      const connection = await RespConnection.open(cluster.address(0).redisPort);
      return await connection.ask(...words).finally(() => connection.close());
    };
    await ask('EVAL', FILL, '0');
    const usedBytes = /used_memory:(\d+)/.exec((await ask('INFO', 'memory')) ?? '')?.[1] ?? '';
    await ask(
      'CONFIG',
      'SET',
      'maxmemory',
      String(Number(usedBytes) + 1_000),
      'maxmemory-policy',
      'volatile-random',
    );
    await ask('SET', 'page', 'x'.repeat(50_000));
    await eventually('every replica has halted', () =>
      cluster.indexes.every((index) =>
        cluster.lines(index).some((line) => line.includes('halted: applying slot')),
      ),
    );
    await cluster.kill(...cluster.indexes);

    for (const index of cluster.indexes) mixed.launch(index, REPLICA_PROGRAM);
    await cluster.allReady();
    await mixed.agreesOn(RELEASE.version);
    assert.equal(await ask('EVAL_RO', COUNT_PERMANENT, '0'), `:${KEYS * 0.75}\r\n`);
    assert.deepEqual(await execute(cluster, ['STRLEN page', 'INCR later']), [50_000, 1]);
    await cluster.assertSameState();
  },
);
