/** A client that is configured with one master, and reads from the replicas that INFO lists. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster, LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { call, connectTo } from '../testing/redis-contents.ts';
import { folderOf, installAll, JAVA_LIBRARIES, LETTUCE_6_LIBRARIES } from './testing/languages.ts';

const skip = (await installAll(['java'])).get('java') ?? false;

for (const [name, libraries] of [
  ['Lettuce 6', LETTUCE_6_LIBRARIES],
  ['Lettuce 7', JAVA_LIBRARIES],
] as const) {
  test(`${name} with ReadFrom.REPLICA reads its own writes from other replicas`, { skip }, async (t) => {
    const cluster = await RealCluster.start(t, 3, LIMITED_REPLICAS);
    const port = cluster.address(0).redisPort;
    const master = await connectTo(t, port);
    await call(master, 'CLIENT', 'SETINFO', 'LIB-NAME', 'Lettuce');
    const info = async (): Promise<string> => (await call(master, 'INFO', 'ALL')) as string;
    await eventually('the replicas are linked', async () => /slave1:/.test(await info()) || undefined);

    const args = ['--class-path', libraries, 'LettuceReplicas.java', String(port), '20'];
    await promisify(execFile)('java', args, { cwd: folderOf('java'), signal: t.signal });
    const statistics = await info();
    assert.match(statistics, /cmdstat_set:calls=20,/);
    assert.doesNotMatch(statistics, /cmdstat_get:/);
  });
}
