/** The advice without a leader, and while writes are blocked; `findings.test.ts` checks the sentences. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  A,
  answers,
  B,
  C,
  D,
  member,
  MEMBERS,
  status,
  SILENT,
  viewWith,
  HEALTHY,
  withAsked,
  world,
} from '../testing/console-world.ts';
import { findingsOf } from './findings.ts';

const LEADERLESS = { ...HEALTHY, leaderlessMs: 30_000 };
const BLOCKED = { ...HEALTHY, blockedMs: 30_000 };

test('the advice for a single replica without a leader is about its disk, not its links', () => {
  const here = status(A, { role: 'candidate', leader: undefined, members: [member(A)] });
  const [first] = findingsOf(viewWith(here, new Map(), LEADERLESS));
  assert.equal(first?.sentence, 'No leader for 30 s, although the only voter is reachable.');
  assert.match(first.advice, /disk hangs/);
  assert.doesNotMatch(first.advice, /each other/);
});

test('the advice for several replicas without a leader is about links and disks', () => {
  const changes = { role: 'candidate', leader: undefined } as const;
  const asked = answers(status(A, changes), status(C, changes));
  const [first] = findingsOf(viewWith(status(B, changes), asked, LEADERLESS));
  assert.match(first?.advice ?? '', /peer ports, and that no disk hangs/);
});

test('the advice for blocked writes names the voters that do not answer', () => {
  const { here, asked } = world();
  assert.match(
    findingsOf(viewWith(here, asked, BLOCKED))[0]?.advice ?? '',
    /^The other voters are reachable, so /,
  );
  const one = withAsked([C, SILENT]);
  assert.match(
    findingsOf(viewWith(one.here, one.asked, BLOCKED))[0]?.advice ?? '',
    /^shop-2 does not respond, and the disks of the other voters hang\. /,
  );
  const [alone] = findingsOf(viewWith(status(A, { members: [member(A)] }), new Map(), BLOCKED));
  assert.match(alone?.sentence ?? '', /the disk of shop-0, the only voter, is not completing writes\.$/);
  assert.doesNotMatch(alone?.advice ?? '', /others/);
});

test('without a leader there is no finding about a learner', () => {
  const members = [...MEMBERS, member(D, { voter: false })];
  const changes = { role: 'follower', leader: undefined, members } as const;
  const asked = answers(status(A, changes), status(C, changes), status(D, changes));
  const codes = findingsOf(viewWith(status(B, changes), asked, LEADERLESS)).map(({ code }) => code);
  assert.deepEqual(codes, ['no-leader']);
});

test('the advice for a replica that does not answer asks why it stopped before it suggests a start', () => {
  const one = withAsked([C, SILENT]);
  const both = withAsked([A, SILENT], [C, SILENT]);
  for (const { here, asked } of [one, both]) {
    const advice = findingsOf(viewWith(here, asked))[0]?.advice ?? '';
    assert.match(
      advice,
      /why .* stopped: .*kubectl describe paxoscluster.*OOMKilled.*memory limit.* Otherwise start /,
    );
  }
});
