/** A replicator that has several sources or peers is not held up by one of them. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { poll } from '../testing/poll.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { type Site, StandbyPair, startStandby } from '../testing/standby.ts';
import { logged } from './testing/replicator-checks.ts';
import { assertRefusesWrites, replyOf, staleValue } from './testing/single-requests.ts';

/** This is much shorter than the time after which a request to S3 is given up. */
const RETURN_MS_MAX = 8_000;

/** The primary's replicator lists the bystander first, so that is the first cluster to answer. */
async function twoStandbys(t: TestContext): Promise<Record<'primary' | 'bystander' | 'successor', Site>> {
  const { first: primary, second: bystander } = await StandbyPair.start(t, { replicators: false });
  const successor = await startStandby(t, primary.argumentsAs('primary'));
  primary.peerArguments = ['--primary', `${bystander.endpoints},${successor.endpoints}`];
  return { primary, bystander, successor };
}

test('a hung request to the archive does not delay the return to the primary', async (t) => {
  const requests: string[] = [];
  const s3 = createServer(({ url = '' }) => requests.push(decodeURIComponent(url)));
  await once(s3.listen(0, '127.0.0.1'), 'listening');
  t.after(() => s3.close().closeAllConnections());
  const keys = scratchDirectory();
  for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'])
    writeFileSync(path.join(keys, name), 'test');
  const { first, second, link } = await StandbyPair.start(t, {
    link: { roundTripMs: 0 },
    replicators: false,
  });
  link.cut('reset');
  second.startReplicator([
    ...second.peerArguments,
    '--archive=s3://bucket',
    `--s3-endpoint=http://127.0.0.1:${(s3.address() as AddressInfo).port}`,
    `--s3-credentials-dir=${keys}`,
  ]);
  await eventually('the archived log is requested', () => requests.some((url) => url.includes('/log')));
  assert.equal(await replyOf(first.cluster, ['SET', 'key', 'new']), 'OK');
  link.restore();
  await poll(
    'the write arrives',
    async () => (await staleValue(second.cluster, 'key')) === 'new',
    RETURN_MS_MAX,
  );
});

test('a primary is fenced after the promotion of any of its standbys', async (t) => {
  const { primary, successor } = await twoStandbys(t);
  primary.startReplicator();
  await logged(primary, /has the role primary/);
  const { term } = await successor.replication();
  assert.equal((await successor.step({ step: 'promote', term })).refusal, null);
  await primary.until('it is fenced', ({ role }) => role === 'fenced');
  await assertRefusesWrites(primary.cluster);
});

test('a frozen primary learns that one of its standbys has taken over, and the other follows', async (t) => {
  const { primary, bystander, successor } = await twoStandbys(t);
  const handover = { number: 1, to: (await successor.replication()).cluster };
  assert.equal((await primary.step({ step: 'open', ...handover, endpoints: [] })).refusal, null);
  assert.equal((await primary.step({ step: 'give', ...handover })).refusal, null);
  successor.startReplicator();
  primary.startReplicator();
  bystander.startReplicator(['--primary', `${primary.endpoints},${successor.endpoints}`]);
  for (const site of [primary, bystander])
    await site.until('it follows the successor', ({ following }) => following?.primary === handover.to);
  assert.equal(await replyOf(successor.cluster, ['SET', 'key', 'new']), 'OK');
  for (const site of [primary, bystander]) await site.assertSameContentAs(successor);
});
