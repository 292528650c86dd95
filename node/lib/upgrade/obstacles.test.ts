import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogReaderStatus } from '../admin-api/log-readers.ts';
import { followableVersion, upgradeObstacles, type UpgradingReplica } from './obstacles.ts';

const MEMBERS = ['a', 'b'].map((id) => ({ id, connected: true, supports: 7 }));
const LEADER: UpgradingReplica = {
  id: 'a',
  members: MEMBERS,
  replication: { role: 'primary', handover: null, standbys: ['east'] },
};

function reader(standby: string | undefined, supports: number, ageMs: number): LogReaderStatus {
  return { standby, address: '10.0.0.9', supports, ageMs };
}

/** The readers use the follower. */
function obstaclesWith(...logReaders: LogReaderStatus[]): string {
  const obstacles = upgradeObstacles(7, LEADER, [LEADER, { id: 'b', members: MEMBERS, logReaders }]);
  assert.ok(obstacles.every(({ canBeForced }) => canBeForced));
  return obstacles.map(({ text }) => text).join('\n');
}

test('a recorded standby must report the version with all of its replicators', () => {
  assert.match(obstaclesWith(), /standby east has not read the log recently/);
  assert.match(obstaclesWith(reader('east', 7, 10), reader('east', 6, 200)), /standby east has not reported/);
  assert.equal(obstaclesWith(reader('east', 7, 10), reader('east', 6, 60_000), reader('west', 6, 10)), '');
});

test('an older archiver counts for minutes, unless a newer one has replaced it', () => {
  const standby = reader('east', 7, 10);
  assert.match(obstaclesWith(standby, reader(undefined, 6, 240_000)), /the archiver at 10\.0\.0\.9/);
  assert.match(obstaclesWith(standby, reader(undefined, 6, 300), reader(undefined, 7, 10)), /the archiver/);
  assert.equal(obstaclesWith(standby, reader(undefined, 6, 10_000), reader(undefined, 7, 10)), '');
});

test('a replica that the caller cannot ask may hide a reader', () => {
  const leader = { id: 'a', members: MEMBERS };
  assert.match(
    upgradeObstacles(7, leader, [leader])[0]?.text ?? '',
    /admin port of replica b does not respond/,
  );
});

const versionWith = (last: object, logReaders: LogReaderStatus[] = []): number => {
  const leader = {
    id: 'a',
    members: [...MEMBERS, { id: 'c', connected: true, supports: 7, ...last }],
    logReaders,
  };
  return followableVersion(leader, [leader]);
};

test('a standby can follow only as far as its members and its own archiver', () => {
  assert.equal(versionWith({}), 7);
  assert.equal(versionWith({ connected: false }), 0);
  assert.equal(versionWith({ versionMax: 5 }), 5);
  assert.equal(versionWith({}, [reader(undefined, 6, 10)]), 6);
});
