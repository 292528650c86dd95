/** `kubectl paxoskv standby pair` must not replace credentials that a cluster still needs. */
import assert from 'node:assert/strict';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { succeeded } from '../testing/paxosctl.ts';
import { demo, StandInKubectl } from '../testing/stand-in-kubectl.ts';

/** Stores an applied Secret as the response to later requests for it. */
const STORING_KUBECTL = `#!/bin/sh
[ "$1" = apply ] || exec ./reading-kubectl "$@"
cat >applied
mv applied "answer get secret $(grep -o '[a-z]*-peer' applied)"
`;

const GET_CLUSTERS = 'get paxosclusters.paxoskv.dev';

function addCluster(
  kubectl: StandInKubectl,
  name: string,
  source: string,
  {
    secret = name,
    secretUid = name,
    secretName = `${name}-peer`,
    moreEndpoints = [] as readonly string[],
    status = name === 'east' ? { standby: { role: 'Primary' } } : {},
  } = {},
): object {
  const standby = {
    access: {},
    source: { endpoints: [`${source}.example.com:9379`, ...moreEndpoints], secretName },
  };
  const cluster = {
    ...demo({ standby }, { name, uid: name }),
    status: { tls: { secretName: 'certificate' }, clusterId: name, ...status },
  };
  kubectl.answer(`${GET_CLUSTERS} ${name}`, cluster);
  kubectl.answer(`get secret ${name}-replication`, {
    metadata: { uid: secretUid },
    data: { secret: btoa(secret) },
  });
  return cluster;
}

function storingKubectl(t: TestContext): StandInKubectl {
  const kubectl = new StandInKubectl(t);
  renameSync(kubectl.file('kubectl'), kubectl.file('reading-kubectl'));
  writeFileSync(kubectl.file('kubectl'), STORING_KUBECTL, { mode: 0o755 });
  kubectl.secret('certificate', 'ca.crt', 'authority');
  for (const name of ['east', 'west', 'north']) kubectl.answer(`get secret ${name}-peer`, '');
  return kubectl;
}

function storedSecret(kubectl: StandInKubectl, name: string): string {
  const stored = readFileSync(kubectl.file(`answer get secret ${name}-peer`), 'utf8');
  return atob((JSON.parse(stored) as { data: { secret: string } }).data.secret);
}

test('a primary keeps the credentials of its first standby until its source changes', async (t) => {
  const kubectl = storingKubectl(t);
  kubectl.answer(GET_CLUSTERS, [
    addCluster(kubectl, 'east', 'west'),
    addCluster(kubectl, 'west', 'east'),
    addCluster(kubectl, 'north', 'east'),
  ]);
  const pair = async (peer: string): Promise<string> =>
    succeeded(await kubectl.run(`standby pair east --peer ${peer}`)).error;
  const secretOf = (name: string): string => storedSecret(kubectl, name);

  await pair('west');
  const note = await pair('north');
  assert.deepEqual(['east', 'west', 'north'].map(secretOf), ['west', 'east', 'east']);
  assert.match(note, /east-peer of shop\/east was not changed/);

  addCluster(kubectl, 'west', 'east', { secret: 'rotated' });
  await pair('west');
  assert.equal(secretOf('east'), 'rotated');

  addCluster(kubectl, 'east', 'north');
  await pair('north');
  assert.equal(secretOf('east'), 'north');
});

for (const [situation, east, north] of [
  ['the primary has not reported its role', { status: {} }, {}],
  ['the first standby has got another address', { moreEndpoints: ['west-2.example.com:9379'] }, {}],
  ['both standbys use the same Secret for their access', {}, { secretUid: 'west' }],
] as const) {
  test(`a second standby does not replace the credentials of the first if ${situation}`, async (t) => {
    const kubectl = storingKubectl(t);
    kubectl.answer(GET_CLUSTERS, [
      addCluster(kubectl, 'east', 'west'),
      addCluster(kubectl, 'west', 'east'),
      addCluster(kubectl, 'north', 'east', north),
    ]);
    succeeded(await kubectl.run('standby pair east --peer west'));
    addCluster(kubectl, 'east', 'west', east);
    succeeded(await kubectl.run('standby pair east --peer north'));
    assert.deepEqual([storedSecret(kubectl, 'east'), storedSecret(kubectl, 'north')], ['west', 'east']);
  });
}

test('a standby gets the new Secret of the cluster that it follows', async (t) => {
  const kubectl = storingKubectl(t);
  const status = { standby: { role: 'Standby', primary: 'east' } };
  kubectl.answer(GET_CLUSTERS, [
    addCluster(kubectl, 'east', 'west'),
    addCluster(kubectl, 'west', 'east', { status }),
  ]);
  succeeded(await kubectl.run('standby pair east --peer west'));
  addCluster(kubectl, 'east', 'west', { secret: 'recreated', secretUid: 'new' });
  succeeded(await kubectl.run('standby pair east --peer west'));
  assert.equal(storedSecret(kubectl, 'west'), 'recreated');
});

test('clusters in one namespace share a Secret only if they have the same source', async (t) => {
  const kubectl = storingKubectl(t);
  const east = addCluster(kubectl, 'east', 'west');
  const pair = (secretOfWest: string, sourceOfNorth: string) => {
    kubectl.answer(GET_CLUSTERS, [
      east,
      addCluster(kubectl, 'west', 'east', { secretName: secretOfWest }),
      addCluster(kubectl, 'north', sourceOfNorth, { secretName: 'west-peer' }),
    ]);
    return kubectl.run('standby pair east --peer west');
  };

  const withinPair = await pair('east-peer', 'east');
  assert.equal(withinPair.code, EXIT.refused);
  assert.match(withinPair.error, /shop\/east shares the Secret east-peer with west/);
  const acrossPairs = await pair('west-peer', 'south');
  assert.equal(acrossPairs.code, EXIT.refused);
  assert.match(acrossPairs.error, /shop\/west shares the Secret west-peer with north/);
  assert.equal(readFileSync(kubectl.file('answer get secret east-peer'), 'utf8'), '');

  succeeded(await pair('west-peer', 'east'));
});
