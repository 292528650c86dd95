import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { OriginalSearch, type OriginalSearchOptions, type ProbeReply } from './original-search.ts';

const PORTS = { peerPort: 7379, redisPort: 6379, clusterPort: 5379, httpPort: 8379, adminPort: 9379 };
const at = (host: string) => ({ host, ...PORTS });
const MEMBERS = ['a', 'b', 'c'].map((host, index) => ({ id: index + 1, voter: true, addresses: at(host) }));
const ORIGINAL = { cluster: 'ours', sender: 1, process: 'original' };
const PEER = { cluster: 'ours', sender: 2, process: 'peer' };

type Network = Record<string, ProbeReply>;

/** Starts replica 1 at a new address. The result lets time pass, and returns what has happened so far. */
function start(t: TestContext, network: Network, given: Partial<OriginalSearchOptions> = {}) {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const outcomes: string[] = [];
  new OriginalSearch({
    self: 1,
    process: 'own',
    cluster: 'ours',
    address: at('new'),
    members: MEMBERS,
    peers: [],
    isCopy: false,
    probe: ({ host }, done) => done(network[host]),
    isUp: () => false,
    nowMs: () => Date.now(),
    after: (delayMs, run) => void setTimeout(run, delayMs),
    waiting: () => {},
    proceed: () => outcomes.push('dials'),
    stop: (ends) => outcomes.push(ends),
    ...given,
  }).begin();
  return (durationMs: number): string => {
    for (let ms = 0; ms < durationMs; ms += 500) t.mock.timers.tick(500);
    return outcomes.join();
  };
}

const AT_ONCE: readonly [string, Network, Partial<OriginalSearchOptions>, string][] = [
  ['a copy stops if its original answers', { a: ORIGINAL, b: PEER }, {}, 'superseded'],
  [
    'a copy that announces the address of its original stops',
    { a: ORIGINAL },
    { address: at('a') },
    'superseded',
  ],
  ['a copy stops if a peer knows that it is outdated', { b: { ...PEER, objection: 'forgot' } }, {}, 'forgot'],
  ['a restarted replica dials although nobody answers', {}, { address: at('a') }, 'dials'],
  [
    'a replica that finds itself behind NAT dials',
    { a: { ...ORIGINAL, process: 'own' }, b: PEER },
    {},
    'dials',
  ],
  ['a moved replica dials if a member has dialled it', { b: PEER }, { isUp: () => true }, 'dials'],
  ['replicas that have all moved dial', { d: PEER }, { peers: [at('d')] }, 'dials'],
  ['the only voter moves without waiting', {}, { members: MEMBERS.slice(0, 1) }, 'dials'],
];

for (const [name, network, given, outcome] of AT_ONCE)
  test(name, (t) => assert.equal(start(t, network, given)(0), outcome));

test('a moved replica dials 10 s after the last member has lost its link to the original', (t) => {
  const network: Network = { b: { ...PEER, objection: 'contested' } };
  const after = start(t, network);
  assert.equal(after(60_000), '');
  network['b'] = PEER;
  assert.deepEqual([after(9_500), after(1_000)], ['', 'dials']);
});

test('a copy behind a firewall keeps searching, and then waits for an original that is restarting', (t) => {
  const network: Network = { c: { ...PEER, cluster: 'another' } };
  const after = start(t, network);
  assert.equal(after(60_000), '');
  network['b'] = PEER;
  assert.equal(after(9_000), '');
  network['a'] = ORIGINAL;
  assert.equal(after(60_000), 'superseded');
});

const slowProbe: OriginalSearchOptions['probe'] = (_, done) => void setTimeout(done, 1_500, ORIGINAL);

for (const isCopy of [false, true]) {
  test(`${isCopy ? 'a copy waits' : 'a restart does not wait'} for a slow probe of its own address`, (t) => {
    const after = start(t, {}, { address: at('a'), isCopy, probe: slowProbe });
    assert.equal(after(2_000), isCopy ? 'superseded' : 'dials,superseded');
  });
}
