/** Tools and clusters that are more than one release apart say what to do. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { MixedCluster } from '../upgrade/testing/mixed-cluster.ts';

const OUTDATED = releaseNamed('0.5.0');
const PREVIOUS = releaseNamed('0.6.0');
const skip = sourcesMissing(OUTDATED, PREVIOUS);

test('paxosctl refuses a cluster of 0.5.0, and finishes its upgrade to 0.6.0', { skip }, async (t) => {
  const mixed = await MixedCluster.start(t, 1, programsOf(OUTDATED).replica);
  const ctl = (line: string): ReturnType<typeof paxosctlAt> =>
    paxosctlAt(mixed.cluster, [0], line.split(' '));
  for (const line of ['status', 'put key value', 'upgrade finish']) {
    const { code, out, error } = await ctl(line);
    assert.deepEqual([code, out], [4, ''], line);
    assert.match(
      error,
      /^.*it runs release 0\.5\.0, but this program needs 0\.6\.0.*\n.*older-data\.md.*\n$/,
    );
  }

  await mixed.restart(0, programsOf(PREVIOUS).replica);
  await mixed.agreesOn(6);
  assert.match(succeeded(await ctl('status')).out, /0\.6\.0/);
  assert.match((await ctl('put key value')).error, /uses version 6.*\n.*paxosctl upgrade finish/);
  succeeded(await ctl('upgrade finish'));
  await mixed.agreesOn(7);
  succeeded(await ctl('put key value'));
});

test('the log is refused to a replicator of 0.5.0, but not to a plain HTTP client', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const read = (headers: Record<string, string>): Promise<Response> =>
    fetch(`http://127.0.0.1:${cluster.address(0).adminPort}/v1/log/entries?from=1`, { headers });
  const replicator = { 'PaxosKV-Wait-Ms': '0', 'PaxosKV-Retain': '1', 'PaxosKV-Standby': 'a'.repeat(32) };
  const refusal = await read(replicator);
  assert.equal(refusal.status, 409);
  assert.match(await refusal.text(), /upgrade the standby and its replicator to 0\.6\.0 or later/);
  for (const headers of [{}, { 'PaxosKV-Wait-Ms': '0' }, { ...replicator, 'PaxosKV-Supports': '7' }]) {
    const response = await read(headers);
    await response.arrayBuffer();
    assert.equal(response.status, 200);
  }
});
