/** Programs that need JSON and search run unchanged, directly and through a gateway. See README.md. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { execute } from '../testing/keys-of-all-types.ts';
import { RealCluster, LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { folderOf, installAll } from './testing/languages.ts';
import { SEARCH_PROGRAMS } from './testing/search-programs.ts';
import { startService } from './testing/service.ts';

/** Only an application that hangs reaches this timeout. */
const PROGRAM_TIMEOUT_MS = 180_000;

const wanted = new RegExp(process.env['PAXOSKV_TEST_PROGRAMS'] ?? '', 'i');
const programs = Object.entries(SEARCH_PROGRAMS).filter(([name]) => wanted.test(name));
assert(programs.length > 0, `PAXOSKV_TEST_PROGRAMS: no program's name matches ${wanted.source}`);
const skipped = await installAll(programs.map(([, { language }]) => language));

test('programs that need JSON and search', async (t) => {
  const cluster = await RealCluster.start(t, 3, LIMITED_REPLICAS);
  const ports = {
    directly: await startService(t, () => cluster.addresses.map(({ redisPort }) => redisPort)),
    'through a gateway': (await RealGateway.start(cluster, { t })).port,
  };
  for (const [name, { language, command }] of programs) {
    const [file, ...args] = command;
    const options = { skip: skipped.get(language) ?? false, timeout: PROGRAM_TIMEOUT_MS };
    for (const [way, port] of Object.entries(ports)) {
      await t.test(`${name} works ${way}`, options, async (each) => {
        await execute(cluster, ['FLUSHALL']);
        const env = { ...process.env, REDIS_PORT: String(port), PYTHONDONTWRITEBYTECODE: '1' };
        const { stdout } = await promisify(execFile)(file, args, {
          cwd: folderOf(language),
          env,
          signal: each.signal,
        });
        if (stdout !== '') each.diagnostic(stdout.trim());
        await cluster.assertSameState();
      });
    }
  }
});
