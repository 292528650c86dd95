import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type ClusterView,
  eventsBetween,
  fixedMaster,
  type NamedMaster,
  nextMaster,
} from './named-master.ts';

interface Situation {
  readonly leader?: number;
  readonly ready?: boolean;
  readonly connected?: readonly number[];
  readonly members?: readonly number[];
}

/** The cluster as replica 1 sees it. */
function viewOf({ leader, ready = true, connected = [2, 3], members = [1, 2, 3] }: Situation): ClusterView {
  return {
    id: 1,
    leader,
    ready,
    members: members.map((id) => ({
      id,
      connected: connected.includes(id),
      addresses: { host: `kv${id}`, redisPort: 6379, clusterPort: 1, peerPort: 2, httpPort: 3, adminPort: 4 },
    })),
  };
}

/** The events that a series of situations causes, each with its time. */
function story(steps: readonly (readonly [number, Situation])[], first?: NamedMaster): string[] {
  let named = first;
  return steps.flatMap(([nowMs, situation]) => {
    const before = named;
    named = nextMaster(before, viewOf(situation), nowMs);
    return eventsBetween('m', before, named).map(({ channel, message }) => `${nowMs} ${channel} ${message}`);
  });
}

test('the first healthy leader is named, and nothing before', () => {
  assert.equal(nextMaster(undefined, viewOf({}), 0), undefined);
  assert.equal(nextMaster(undefined, viewOf({ leader: 2, connected: [3] }), 0), undefined);
  assert.equal(nextMaster(undefined, viewOf({ leader: 2 }), 0)?.host, 'kv2');
});

test('of two leaders in quick succession, the second is named', () => {
  const events = story([
    [0, { leader: 2 }],
    [100, {}],
    [200, { leader: 3 }],
    [1_100, { leader: 3 }],
    [1_200, { leader: 2 }],
  ]);
  assert.deepEqual(
    events.filter((event) => event.includes('+switch-master')),
    ['200 +switch-master m kv2 6379 kv3 6379'],
  );
});

test('neither a new leader nor short interruptions cause a switch', () => {
  const cut = { leader: 3, connected: [3] };
  assert.deepEqual(
    story([
      [-1_000, { leader: 2 }],
      [100, cut],
      [1_000, cut],
      [1_050, { leader: 3 }],
      [1_200, cut],
      [9_000, { leader: 3 }],
    ]),
    [],
  );
});

test('a replica that is disconnected, removed or itself unready is replaced by the leader after a second', () => {
  for (const [old, later] of [
    [2, { leader: 3, connected: [3] }],
    [2, { leader: 3, members: [1, 3] }],
    [1, { leader: 3, ready: false }],
  ] as const) {
    assert.deepEqual(
      story([
        [-1_000, { leader: old }],
        [100, later],
        [1_099, later],
        [1_100, later],
        [5_000, later],
      ]),
      [
        `1100 +sdown master m kv${old} 6379`,
        `1100 +switch-master m kv${old} 6379 kv3 6379`,
        '1100 -sdown master m kv3 6379',
      ],
    );
  }
});

test('without a leader, the master is down until it returns or a leader replaces it', () => {
  const alone = { ready: false, connected: [] };
  const outage = [
    [-1_000, { leader: 2 }],
    [100, alone],
    [2_000, alone],
    [3_000, alone],
  ] as const;
  assert.deepEqual(story([...outage, [4_000, { leader: 3 }]]), [
    '2000 +sdown master m kv2 6379',
    '4000 -sdown master m kv2 6379',
  ]);
  assert.deepEqual(story([...outage, [4_000, { leader: 3, connected: [3] }]]), [
    '2000 +sdown master m kv2 6379',
    '4000 +switch-master m kv2 6379 kv3 6379',
    '4000 -sdown master m kv3 6379',
  ]);
});

test('a fixed address is never switched', () => {
  const alone = { ready: false, connected: [] };
  assert.deepEqual(
    story(
      [
        [0, alone],
        [5_000, alone],
        [9_000, { leader: 2 }],
      ],
      fixedMaster({ host: 'kv', port: 1 }),
    ),
    [],
  );
});
