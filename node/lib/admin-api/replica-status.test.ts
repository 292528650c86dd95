import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_FIGURES } from './testing/empty-figures.ts';
import { MalformedResponse } from './response-fields.ts';
import { EarlierRelease, parseReplicaStatus } from './replica-status.ts';

const ID = '3f9a00c1d2e4';
const ADDRESSES = {
  host: 'shop-0',
  peerPort: 1,
  redisPort: 2,
  clusterPort: 3,
  httpPort: 4,
  adminPort: 5,
};

/** The answer of a follower, as release 0.6.0 sends it. */
const FOLLOWER = {
  ...EMPTY_FIGURES,
  release: '0.6.0',
  version: 7,
  supports: 7,
  id: ID,
  cluster: 'd0b2'.repeat(8),
  role: 'follower',
  leader: '00000000000a',
  ballot: '7.00000000000a',
  promised: '7.00000000000a',
  chosen: 12,
  applied: 12,
  durable: 12,
  revision: 9,
  keys: 3,
  digest: { slot: 10, value: 'ab' },
  ready: true,
  unreadyReasons: [],
  uptimeMs: 4_000.5,
  members: [{ id: ID, voter: true, addresses: ADDRESSES, connected: true, lagSlots: null, roundTripMs: 0.3 }],
  removed: ['00000000000b'],
  changeUnderWay: null,
};

const UNJOINED = {
  ...FOLLOWER,
  version: null,
  cluster: null,
  role: 'stranger',
  leader: null,
  ballot: '0.000000000000',
  promised: '0.000000000000',
  digest: { slot: 0, value: '' },
  ready: false,
  unreadyReasons: ['it has not joined a cluster'],
  members: [],
  removed: [],
};

test('parseReplicaStatus() reads the answer of release 0.6.0, with undefined for null', () => {
  const [member] = FOLLOWER.members;
  assert.deepEqual(parseReplicaStatus(FOLLOWER), {
    ...FOLLOWER,
    members: [{ ...member, lagSlots: undefined }],
    changeUnderWay: undefined,
  });
  const { role, cluster, leader } = parseReplicaStatus(UNJOINED);
  assert.deepEqual([role, cluster, leader], ['stranger', undefined, undefined]);
});

test('parseReplicaStatus() names a release before 0.6.0, whatever else its answer lacks', () => {
  assert.throws(
    () => parseReplicaStatus({ release: '0.3.0', version: 4 }),
    (error) => error instanceof EarlierRelease && error.release === '0.3.0',
  );
});

test('parseReplicaStatus() ignores the fields of newer releases', () => {
  const members = FOLLOWER.members.map((member) => ({ ...member, zone: 'a' }));
  assert.deepEqual(parseReplicaStatus({ ...FOLLOWER, members, zone: 'a' }), parseReplicaStatus(FOLLOWER));
});

test('parseReplicaStatus() refuses an answer that lacks a field, and names the field', () => {
  for (const name of Object.keys(FOLLOWER)) {
    const { [name as 'id']: _, ...rest } = FOLLOWER;
    assert.throws(
      () => parseReplicaStatus(rest),
      (error: Error) => {
        assert.ok(error instanceof MalformedResponse);
        assert.match(error.message, new RegExp(`\\b${name}\\b`));
        return true;
      },
    );
  }
});

test('parseReplicaStatus() says which rule a value breaks', () => {
  const cases: readonly (readonly [object, RegExp])[] = [
    [{ id: 'x' }, /^field "id" must be a string that matches .*: it is "x"$/],
    [{ chosen: '12' }, /^field "chosen" must be a number: it is "12"$/],
    [{ role: 'observer' }, /^field "role" must be .*: it is "observer"$/],
    [{ removed: ['x'] }, /^field "removed" must be a list of strings that match /],
    [
      { members: [{ ...FOLLOWER.members[0], addresses: { ...ADDRESSES, host: 7 } }] },
      /^field "members\.0\.addresses\.host" must be a string: it is 7$/,
    ],
  ];
  for (const [changes, message] of cases) {
    assert.throws(() => parseReplicaStatus({ ...FOLLOWER, ...changes }), { message });
  }
  for (const answer of [undefined, null, [], 'ok']) assert.throws(() => parseReplicaStatus(answer), /JSON/);
});

test('parseReplicaStatus() reads the usage and a refusal, and ignores a cause that it does not know', () => {
  const usage = {
    dataBytes: 1,
    safeQuotaBytes: 2,
    configuredQuotaBytes: 0,
    budgetEnforced: true,
    memoryBytes: 3,
    memoryLimitBytes: 4,
    diskUsedBytes: 5,
    diskTotalBytes: 6,
  };
  const plain = parseReplicaStatus(FOLLOWER);
  const writesRefused = { cause: 'disk', message: 'The disk is full.' };
  assert.deepEqual(parseReplicaStatus({ ...FOLLOWER, usage, writesRefused }), {
    ...plain,
    usage,
    writesRefused,
  });
  assert.deepEqual(
    parseReplicaStatus({ ...FOLLOWER, writesRefused: { cause: 'other', message: '' } }),
    plain,
  );
});
