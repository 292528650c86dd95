import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import {
  A,
  answer,
  answers,
  B,
  C,
  cutFrom,
  D,
  member,
  MEMBERS,
  REFUSED,
  status,
  SILENT,
  viewWith,
  HEALTHY,
  type World,
  world,
  withAsked,
} from '../testing/console-world.ts';
import { type Asked, memberStatuses, viewOf } from './cluster-view.ts';
import { type Finding, findingsOf } from './findings.ts';
import type { ConsoleStatus } from './console-status.ts';

/** The state of the cluster, the level and code of the first finding, and its sentence. */
const CASES: readonly (readonly [string, World, Finding['level'], string, string])[] = [
  [
    'all is well',
    world(),
    'healthy',
    'healthy',
    'Healthy: shop-0 leads, 3 of 3 voters reachable (quorum: 2).',
  ],
  [
    'a single replica is well',
    world({ here: status(A, { members: [member(A)] }), asked: new Map() }),
    'healthy',
    'healthy',
    'Healthy: shop-0 leads, 1 of 1 voter reachable (quorum: 1).',
  ],
  [
    'a replica has not joined a cluster',
    world({ here: status(B, { role: 'stranger', leader: undefined, members: [] }), asked: new Map() }),
    'critical',
    'stranger',
    'This replica has not joined a cluster, so it refuses all requests.',
  ],
  [
    'one replica is down',
    withAsked([C, SILENT]),
    'warning',
    'replica-down',
    'shop-2 does not respond. The cluster still works, but does not tolerate the loss of another voter.',
  ],
  [
    'two of three are down',
    world({
      here: status(B, { role: 'candidate', leader: undefined, members: cutFrom(A, C) }),
      asked: new Map([
        [A, SILENT],
        [C, SILENT],
      ]),
      outages: { ...HEALTHY, leaderlessMs: 9_000 },
    }),
    'critical',
    'no-quorum',
    'No quorum: this replica reaches 1 of 3 voters (quorum: 2). It refuses writes and serves only stale reads.',
  ],
  [
    'the others refuse the secret, one of which leads',
    world({
      asked: new Map([
        [A, REFUSED],
        [C, REFUSED],
      ]),
    }),
    'warning',
    'secret-refused',
    'shop-0 refuses the cluster secret of this replica: it answers 401.',
  ],
  [
    'the others refuse the secret, and this one leads',
    world({
      here: status(A),
      asked: new Map([
        [B, REFUSED],
        [C, REFUSED],
      ]),
    }),
    'warning',
    'secret-refused',
    'shop-1 refuses the cluster secret of this replica: it answers 401.',
  ],
  [
    'the others are linked, and their admin ports do not answer',
    world({
      asked: new Map([
        [A, SILENT],
        [C, SILENT],
      ]),
    }),
    'warning',
    'admin-port-silent',
    'shop-0 is connected to this replica, but its admin port does not respond: no process listens at its address.',
  ],
  [
    'the leader is gone and no other one is elected yet',
    world({
      here: status(B, { leader: undefined, members: cutFrom(A) }),
      asked: new Map([[A, SILENT], ...answers(status(C, { leader: undefined }))]),
      outages: { ...HEALTHY, leaderlessMs: 700 },
    }),
    'warning',
    'electing',
    'There is no leader: an election is in progress.',
  ],
  [
    'a quorum is reachable and elects no leader',
    world({
      here: status(B, { role: 'candidate' }),
      asked: answers(status(A, { role: 'candidate' }), status(C)),
      outages: { ...HEALTHY, leaderlessMs: 12_400 },
    }),
    'critical',
    'no-leader',
    'No leader for 12 s, although a quorum is reachable.',
  ],
  [
    'the disks of a majority hang',
    world({
      asked: answers(status(A, { durable: 5_001 }), status(C)),
      outages: { ...HEALTHY, blockedMs: 12_400 },
    }),
    'critical',
    'writes-stand-still',
    'No write has completed for 12 s: shop-0 leads, but no quorum accepts its proposals.',
  ],
  [
    'a follower is far behind',
    withAsked(
      answer(C, {
        chosen: 2_000,
        applied: 2_000,
        durable: 2_000,
        ready: false,
        unreadyReasons: ['it is behind'],
      }),
    ),
    'warning',
    'lagging',
    'shop-2 is 3,000 slots behind the leader.',
  ],
  [
    'the quota is nearly used up by keys that cannot be evicted',
    withAsked(answer(A, { data: { bytes: 100, evictableBytes: 7, quotaBytes: 100, diskFull: false } })),
    'warning',
    'quota-nearly-used-up',
    '93 % of the data quota is used.',
  ],
  [
    'a disk is lost',
    withAsked([C, { kind: 'answer', status: status(D, { role: 'stranger', members: [] }) }]),
    'warning',
    'disk-lost',
    `The disk of shop-2 is lost: another replica, ${D}, answers at its address.`,
  ],
  [
    "a member of another cluster answers at a member's address",
    withAsked(answer(C, { cluster: 'feedbeefcafe', chosen: 9_000 })),
    'warning',
    'disk-lost',
    `shop-2 is missing: a member of another cluster, ${C} of feedbeef, answers at its address.`,
  ],
  [
    'two replicas hold different data',
    withAsked(
      answer(A, { digest: { slot: 4_990, value: 'aa' } }),
      answer(C, { digest: { slot: 4_990, value: 'bb' } }),
    ),
    'critical',
    'digests-differ',
    'shop-0 and shop-2 hold different data at slot 4990.',
  ],
  [
    'a replica has another secret',
    withAsked([C, REFUSED]),
    'warning',
    'secret-refused',
    'shop-2 refuses the cluster secret of this replica: it answers 401.',
  ],
  [
    'a replica has no link to the leader',
    withAsked(answer(A, { members: [member(A), member(B), member(C, { connected: false })] })),
    'warning',
    'link-down',
    'shop-2 is running but not connected to the leader, shop-0.',
  ],
  [
    'a replica is not ready for a reason of its own',
    withAsked(answer(C, { ready: false, unreadyReasons: ['this replica is shutting down'] })),
    'warning',
    'not-ready',
    'shop-2 is not ready: this replica is shutting down.',
  ],
  [
    'a disk hangs',
    withAsked(answer(C, { writeUnderWayMs: 41_700 })),
    'warning',
    'disk-hangs',
    'The disk of shop-2 hangs: one write has been running for 42 s.',
  ],
  [
    'a disk is slow',
    withAsked(
      answer(C, {
        latencies: { round: NOTHING(), command: NOTHING(), fsync: { rate: 2, meanMs: 412.3, p99Ms: 500 } },
      }),
    ),
    'warning',
    'disk-slow',
    'The disk of shop-2 is slow: an fsync takes 412 ms.',
  ],
];

function NOTHING() {
  return { rate: 0, meanMs: undefined, p99Ms: undefined };
}

for (const [name, { here, asked, outages }, level, code, sentence] of CASES) {
  test(`the first finding when ${name}`, () => {
    const [first] = findingsOf(viewWith(here, asked, outages));
    assert.deepEqual(
      { level: first?.level, code: first?.code, sentence: first?.sentence },
      { level, code, sentence },
    );
    assert.match(first?.advice ?? '', /\.$/);
  });
}

test('notices come after the finding that the cluster is healthy', () => {
  const learner = status(A, {
    release: '0.2.0',
    changeUnderWay: true,
    members: [...MEMBERS, member(D, { voter: false })],
  });
  const { here } = world();
  const asked = answers(learner, status(C), status(D, { chosen: 100, applied: 100, durable: 100 }));
  // Its leader knows the newest members, because it is furthest ahead.
  learnerIsAhead(asked, learner);
  const codes = findingsOf(viewWith(here, asked)).map((finding) => finding.code);
  assert.deepEqual(codes, ['healthy', 'learner-behind', 'members-changing', 'releases-differ']);
  assert.match(
    findingsOf(viewWith(here, asked))[1]?.sentence ?? '',
    /^shop-3 is a learner and is catching up: 4,901 slots behind the leader\.$/,
  );
});

function learnerIsAhead(asked: Map<string, Asked>, leader: ConsoleStatus): void {
  asked.set(A, { kind: 'answer', status: { ...leader, chosen: 5_001 } });
}

test('a disk hangs when one write takes longer than 5 s, and each such disk is a finding', () => {
  for (const [writeUnderWayMs, told] of [
    [5_000, ['healthy undefined']],
    [5_001, [`disk-hangs ${A}`, `disk-hangs ${C}`]],
  ] as const) {
    const { here, asked } = withAsked(answer(A, { writeUnderWayMs }), answer(C, { writeUnderWayMs }));
    assert.deepEqual(
      findingsOf(viewWith(here, asked)).map(({ code, subject }) => `${code} ${subject}`),
      told,
    );
  }
});

test('the worst finding comes first, and each replica has one', () => {
  const { here, asked } = withAsked(
    [C, SILENT],
    answer(A, { writesRefused: { cause: 'disk', message: 'The disk is full.' } }),
  );
  assert.deepEqual(
    findingsOf(viewWith(here, asked)).map((finding) => finding.code),
    ['disk-full', 'replica-down'],
  );
});

test('a deposed leader that does not know it yet is not the leader', () => {
  const deposed = status(C, { role: 'leader', leader: C, ballot: `3.${C}` });
  const view = viewOf(status(B), answers(status(A), deposed));
  assert.equal(view.leader?.id, A);
});

test('a replica at the address of a member does not count when its id or its cluster differs', () => {
  const theirs = { chosen: 9_000, ballot: `9.${D}`, role: 'leader', members: [member(D)] } as const;
  for (const stranger of [status(C, { ...theirs, cluster: 'another' }), status(D, theirs)]) {
    const asked = new Map<string, Asked>([...world().asked, [C, { kind: 'answer', status: stranger }]]);
    const view = viewOf(status(B), asked);
    assert.deepEqual(
      view.replicas.map(({ id, state }) => [id, state]),
      [
        [A, 'answers'],
        [B, 'answers'],
        [C, 'lost'],
      ],
    );
    assert.equal(view.leader?.id, A);
    assert.deepEqual(
      memberStatuses(status(B), asked).map(({ id }) => id),
      [B, A],
    );
  }
});

test('without a quorum the advice begins with the consoles of the other replicas', () => {
  const asked = new Map([
    [A, SILENT],
    [C, SILENT],
  ]);
  const [first] = findingsOf(viewWith(status(B, { leader: undefined, members: cutFrom(A, C) }), asked));
  assert.match(
    first?.advice ?? '',
    /^First look at the console of another replica \(shop-0\.peers\.shop\.svc:9379, shop-2\.peers\.shop\.svc:9379\): if it shows a quorum, only this replica is cut off\. /,
  );
});

test('docs/operate/console.md lists every finding', () => {
  const source = ['findings.ts', 'quorum-findings.ts']
    .map((name) => readFileSync(path.join(import.meta.dirname, name), 'utf8'))
    .join('\n');
  const codes = [...source.matchAll(/'([a-z]+(?:-[a-z]+)+)'/g)].map(([, code = '']) => code);
  const told = readFileSync(path.join(import.meta.dirname, '../../../../../docs/operate/console.md'), 'utf8');
  const named = new Set([...CASES.map(([, , , code]) => code), ...codes]);
  assert.ok(named.has('learner-level'));
  assert.deepEqual(
    [...named].filter((code) => !told.includes(`\`${code}\``)),
    [],
  );
});

test('the document of each finding exists', () => {
  const docs = path.join(import.meta.dirname, '../../../../../docs');
  const worlds = CASES.map(([, { here, asked, outages }]) => viewWith(here, asked, outages));
  const documents = new Set(worlds.flatMap(findingsOf).flatMap(({ document }) => document ?? []));
  assert.ok(documents.size > 4);
  for (const document of documents) {
    const [file = '', anchor] = document.split('#');
    assert.ok(existsSync(path.join(docs, file)), document);
    if (anchor === undefined) continue;
    const headings = [...readFileSync(path.join(docs, file), 'utf8').matchAll(/^#+ (.*)$/gm)].map(
      ([, heading = '']) =>
        heading
          .toLowerCase()
          .replaceAll(/[^\w\s-]/g, '')
          .replaceAll(' ', '-'),
    );
    assert.ok(headings.includes(anchor), document);
  }
});
