import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ReportedVersions, unfinishedNote } from './unfinished.ts';

const NOW_MS = Date.UTC(2027, 0, 9, 14, 5, 59);
const FOLLOWER = { version: 7, supports: 8 };

const noteWith = (leader: Partial<ReportedVersions>): string =>
  unfinishedNote([FOLLOWER, { ...FOLLOWER, ...leader }], NOW_MS) ?? '';

test('the note says until when the previous release can take over, or what delays the finish', () => {
  assert.match(
    noteWith({ upgrade: { finishesInMs: 86_400_000, obstacles: [] } }),
    /release 0\.6\.0 can still take over\. It finishes by itself at 2027-01-10 14:05 UTC/,
  );
  assert.match(noteWith({ upgrade: { finishesInMs: null, obstacles: ['one', 'two'] } }), /: one; two\./);
  assert.match(noteWith({ replication: { role: 'standby' } }), /takes the version of its primary/);
  assert.match(noteWith({ supports: 7 }), /When all replicas run the new release/);
});

test('a cluster of release 0.6.0 at version 6 is told to finish, because it never does so by itself', () => {
  assert.match(unfinishedNote([{ version: 6, supports: 7 }], NOW_MS) ?? '', /Run paxosctl upgrade finish/);
});

test('there is no note at the newest version, or before a replica has joined', () => {
  assert.equal(unfinishedNote([{ version: 8, supports: 8 }], NOW_MS), undefined);
  assert.equal(unfinishedNote([{ version: undefined, supports: 8 }], NOW_MS), undefined);
});
