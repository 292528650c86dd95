/**
 * Programs that were written for Redis work on three replicas at production sizes, with their default
 * settings and without causing an election. See README.md.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { startServers } from '../testing/servers-at-scale.ts';
import { folderOf, installAll } from './testing/languages.ts';
import { SCALE_CASES } from './testing/scale-cases.ts';
import { startService } from './testing/service.ts';

const IS_QUICK = process.env['PAXOSKV_TEST_QUICK'] !== undefined;
/** Only an application that hangs reaches this timeout. */
const CASE_TIMEOUT_MS = (IS_QUICK ? 5 : 20) * 60_000;

const LIMIT_BYTES = Number.parseInt(LIMITED_REPLICAS.memoryLimit) * 2 ** 20;
/** Multiplies all sizes, to find those that programs can reach. */
const FACTOR = Number(process.env['PAXOSKV_TEST_SCALE'] ?? 1);

const wanted = new RegExp(process.env['PAXOSKV_TEST_PROGRAMS'] ?? '', 'i');
const cases = SCALE_CASES.flatMap((each) => {
  const size = IS_QUICK ? each.quickSize : each.size;
  return size !== undefined && wanted.test(`${each.program} ${each.name}`)
    ? [{ ...each, size: FACTOR * size }]
    : [];
});
assert(cases.length > 0, `PAXOSKV_TEST_PROGRAMS: no case's name matches ${wanted.source}`);
const skipped = await installAll(cases.map(({ language }) => language));

test('programs for Redis, at scale', async (t) => {
  const servers = await startServers(t, LIMITED_REPLICAS);
  const port = await startService(t, () => servers.ports);
  const env = { ...process.env, REDIS_PORT: String(port), PYTHONDONTWRITEBYTECODE: '1' };
  for (const { program, language, application, name, size } of cases) {
    const [file, ...args] = application;
    const options = { skip: skipped.get(language) ?? false, timeout: CASE_TIMEOUT_MS };
    await t.test(`${program} ${name}, ${size.toLocaleString('en')}`, options, ({ signal }) =>
      servers.withoutElection(async () => {
        const failure = await new Promise<Error | null>((resolve) => {
          execFile(file, [...args, name, String(size)], { cwd: folderOf(language), env, signal }, resolve);
        });
        // The message includes the application's standard error.
        if (failure !== null) assert.fail(failure.message);
        const peakBytes = servers.peakBytes();
        assert(peakBytes < LIMIT_BYTES, `a replica has taken ${peakBytes} bytes of memory`);
      }),
    );
  }
});
