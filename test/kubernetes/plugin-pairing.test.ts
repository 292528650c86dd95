/** `kubectl paxoskv standby pair` for clusters whose specs do not show which standby the primary reads. */
import assert from 'node:assert/strict';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { succeeded } from '../testing/paxosctl.ts';
import { demo, StandInKubectl } from '../testing/stand-in-kubectl.ts';

/** Stores an applied Secret as the response to later requests for it. */
const STORING_KUBECTL = `#!/bin/sh
[ "$1" = apply ] || exec ./reading-kubectl "$@"
cat >applied
mv applied "answer get secret $(grep -o '[a-z]*-peer' applied)"
`;

function addCluster(kubectl: StandInKubectl, name: string, source: string, secret = name): void {
  const standby = {
    access: {},
    source: { endpoints: [`${source}.example.com:9379`], secretName: `${name}-peer` },
  };
  kubectl.answer(`get paxosclusters.paxoskv.dev ${name}`, {
    ...demo({ standby }, { name, uid: name }),
    status: { tls: { secretName: 'certificate' }, ...(name === 'east' && { standby: { role: 'Primary' } }) },
  });
  kubectl.answer(`get secret ${name}-replication`, {
    metadata: { uid: name },
    data: { secret: btoa(secret) },
  });
}

test('a primary keeps the credentials of its first standby until its source changes', async (t) => {
  const kubectl = new StandInKubectl(t);
  renameSync(kubectl.file('kubectl'), kubectl.file('reading-kubectl'));
  writeFileSync(kubectl.file('kubectl'), STORING_KUBECTL, { mode: 0o755 });
  kubectl.secret('certificate', 'ca.crt', 'authority');
  kubectl.answer('get secret east-peer', '');
  addCluster(kubectl, 'east', 'west');
  for (const name of ['west', 'north']) addCluster(kubectl, name, 'east');
  const pair = async (peer: string): Promise<string> =>
    succeeded(await kubectl.run(`standby pair east --peer ${peer}`)).error;
  const secretOf = (name: string): string => {
    const stored = readFileSync(kubectl.file(`answer get secret ${name}-peer`), 'utf8');
    return atob((JSON.parse(stored) as { data: { secret: string } }).data.secret);
  };

  await pair('west');
  const note = await pair('north');
  assert.deepEqual(['east', 'west', 'north'].map(secretOf), ['west', 'east', 'east']);
  assert.match(note, /east-peer of shop\/east was not changed/);

  addCluster(kubectl, 'west', 'east', 'rotated');
  await pair('west');
  assert.equal(secretOf('east'), 'rotated');

  addCluster(kubectl, 'east', 'north');
  await pair('north');
  assert.equal(secretOf('east'), 'north');
});
