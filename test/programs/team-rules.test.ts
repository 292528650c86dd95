/** Job queues run with the ACL rules that the manual recommends for a team. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { RealCluster, LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { missing } from './testing/guarantees.ts';
import { installAll } from './testing/languages.ts';
import { DEFAULT_QUEUES } from './testing/program-list.ts';
import { ProgramRun } from './testing/program-run.ts';

const MANUAL = readFileSync(path.join(import.meta.dirname, '../../docs/develop/acl.md'), 'utf8');
const [, RULES = ''] = /name: shop\n.*\n +rules: '(.*)'/.exec(MANUAL) ?? [];
/** Each of these would affect or reveal the work of other teams. */
const FORBIDDEN = [
  'FLUSHALL',
  'FUNCTION FLUSH',
  'FUNCTION DELETE f',
  'SCRIPT FLUSH',
  'SELECT 1',
  'SWAPDB 0 1',
  'MOVE k 1',
  'CLIENT KILL ID 1',
  'CLIENT PAUSE 1',
  'CONFIG SET maxmemory 1',
  'ACL SETUSER x',
  'MONITOR',
];

const ask = (connection: RespConnection, line: string) => connection.ask(...line.split(' '));

const uninstalled = await installAll(DEFAULT_QUEUES.map(({ language }) => language));
const skip = [...uninstalled.values()].find((reason) => reason !== undefined) ?? false;

test('the recommended rules deny nothing to job queues, and protect other teams', { skip }, async (t) => {
  const cluster = await RealCluster.start(t, 3, LIMITED_REPLICAS);
  const { redisPort } = cluster.address(await cluster.leader());
  const [admin, team] = [await RespConnection.open(redisPort), await RespConnection.open(redisPort)];
  t.after(() => [admin, team].map((connection) => connection.close()));
  // The programs take no user name, so the user default stands for the team.
  for (const line of [
    'ACL SETUSER admin on nopass ~* +@all',
    'AUTH admin any',
    `ACL SETUSER default reset on nopass db=0 ${RULES}`,
  ])
    assert.equal(await ask(admin, line), '+OK\r\n');

  const runs = DEFAULT_QUEUES.map((program) => new ProgramRun(program, redisPort, () => false));
  t.after(() => runs.map((run) => run.stop()));
  for (let round = 0; round < 5; round += 1) await Promise.all(runs.map((run) => run.works()));
  await Promise.all(runs.map((run) => run.drain(0)));
  for (const run of runs) assert.deepEqual([missing(run), run.failures, run.exits], [[], 0, 0], run.output);
  assert.equal(await ask(admin, 'ACL LOG'), '*0\r\n');

  for (const line of FORBIDDEN) assert.match((await ask(team, line)) ?? '', /^-NOPERM/, line);
});
