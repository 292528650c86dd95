import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FollowedRun, StepOutcome } from '../../../lib/admin-api/replication.ts';
import { encodeBatch } from '../../codec/command-batch.ts';
import { entryRecord } from '../../codec/wal-record.ts';
import type { MemoryPressure } from '../../flow/guard/pressure.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { VERSION } from '../../paxos/cluster-version.ts';
import { ConfigurationHistory } from '../../paxos/configuration-history.ts';
import { UNLIMITED } from '../../replication/step-command.ts';
import { Applier } from '../apply/applier.ts';
import { request } from '../eviction/testing/cache.ts';
import type { Failure, RoleChange } from '../replica-api.ts';
import { leaderBundle } from '../bundles/leader-commands.ts';
import { ReplicationService } from './replication-service.ts';
import { configurationOf, load, type LoggedCluster, primaryAndStandby } from './testing/logged-cluster.ts';

function serviceOf(cluster: LoggedCluster, applier: Applier = cluster.applier) {
  const disk = { full: false, isFullInMinority: () => false };
  const retention = { hasStandby: false, isHeldFor: () => false };
  const notices: string[] = [];
  const changes: RoleChange[] = [];
  const outcomes: (StepOutcome | Failure)[] = [];
  const service = new ReplicationService({
    self: 1,
    core: {
      role: 'leader',
      configurations: new ConfigurationHistory([{ from: 1, configuration: configurationOf(VERSION) }]),
    },
    applier,
    admission: { write: (...write) => cluster.pending.add(...write, 0) },
    peerRegistry: { cluster: cluster.id },
    timeKeeper: cluster,
    memoryAgreement: { capacity: UNLIMITED },
    disk,
    retention,
    restartGuard: { awaited: [], noteNews() {}, noteReplayed() {}, tick() {} },
    clock: { nowMs: () => cluster.nowMs, clockMs: () => cluster.nowMs },
    memoryPressure: { isCritical: false } as MemoryPressure,
    observe: (event) => void notices.push(event.kind === 'notice' ? event.name : event.kind),
  });
  service.onChange((change) => changes.push(change));
  const done = (outcome: StepOutcome | Failure): void => void outcomes.push(outcome);
  const applyPending = (): StepOutcome => {
    if (cluster.pending.count > 0) cluster.write();
    service.review();
    return outcomes.pop() as StepOutcome;
  };
  const follow = (run: FollowedRun, id: string = cluster.id): StepOutcome => {
    service.follow(id, run, done);
    return applyPending();
  };
  return { service, disk, retention, notices, changes, done, applyPending, follow };
}

test('a step is answered with the status at the end of its slot', () => {
  const [primary, standby] = primaryAndStandby();
  const { service, changes, done, applyPending, follow } = serviceOf(standby);
  primary.giveTo(standby);
  standby.nowMs += 30;
  assert.partialDeepStrictEqual(follow(primary.runFrom(3)).status.following, {
    slot: 4,
    verifiedSlot: 4,
    lagMs: 30,
  });
  service.submit(standby.id, { step: 'take', number: 1 }, done);
  assert.partialDeepStrictEqual(applyPending(), {
    refusal: null,
    status: { role: 'primary', taken: { number: 1 } },
  });
  assert.deepEqual(changes, [{ from: 'standby', to: 'primary' }]);
});

test('give neither returns the job of a slow holder, nor holds pops back until it has answered', () => {
  const [primary, standby] = primaryAndStandby();
  const { service, done, applyPending } = serviceOf(primary);
  const { code, args } = request('BLPOP jobs 0');
  primary.write('RPUSH jobs a', { code: INTERNAL.beginWait, args: ['1-1', '1', '0', `${code}`, ...args] });
  primary.accepts({ step: 'open', number: 1, to: standby.id, endpoints: [standby.id] });
  const give = () => service.submit(primary.id, { step: 'give', number: 1, to: standby.id }, done);

  give();
  assert.equal(applyPending(), undefined);
  primary.nowMs += 999;
  assert.equal(applyPending(), undefined);
  primary.nowMs += 1;
  assert.match(applyPending().refusal ?? '', /popped elements/);

  give();
  assert.equal(primary.pending.count, 0);
  assert.match(applyPending().refusal ?? '', /popped elements/);
  assert.deepEqual(primary.write('LLEN jobs'), [0]);

  primary.accepts({ code: INTERNAL.settleDeliveries, args: ['1-1', '0', '1'] });
  give();
  assert.partialDeepStrictEqual(applyPending(), { refusal: null, status: { role: 'giving' } });
});

test('a snapshot that skips a switchover and its reversal counts as a change', () => {
  const [first, second] = primaryAndStandby();
  const lagging = new Applier(0, () => undefined);
  load(lagging, first.snapshot());
  const { service, changes } = serviceOf(first, lagging);
  first.switchTo(second);
  second.switchTo(first);
  load(lagging, first.snapshot());
  service.review();
  assert.deepEqual(changes, [{ from: 'primary', to: 'primary' }]);
});

test('a malformed or misdirected run never enters the log', () => {
  const [primary, standby] = primaryAndStandby();
  const { follow } = serviceOf(standby);
  primary.write('SET key 1');
  const run = primary.runFrom(3);
  const ballot = { round: 1, replica: 1 };
  const { bytes } = encodeBatch({ tag: ballot, stampMs: 0, number: 2, expire: false }, [
    leaderBundle([{ code: 1_023, args: [] }]),
  ]);
  const recordOf = (batch: Uint8Array): Uint8Array =>
    entryRecord({ slot: 3, ballot, value: { kind: 'commands', bytes: batch } });
  for (const [changes, reason] of [
    [{ records: run.records.subarray(0, 20) }, /offset 0 is damaged/],
    [{ through: 4 }, /end at slot 4/],
    [{ records: recordOf(bytes) }, /unknown command 1023/],
    [{ records: recordOf(bytes.subarray(0, -1)) }, /beyond its batch/],
  ] as const)
    assert.match(follow({ ...run, ...changes }).refusal ?? '', reason);
  assert.match(follow(run, primary.id).refusal ?? '', /this is cluster b+, not a+/);
  assert.equal(standby.entries.length, 1);
});

test('a full disk is logged once, and following resumes when there is space', () => {
  const [primary, standby] = primaryAndStandby();
  const { disk, notices, follow } = serviceOf(standby);
  primary.write('SET key 1');
  disk.full = true;
  for (let attempt = 0; attempt < 3; attempt += 1)
    assert.equal(follow(primary.runFrom(3)).status.problem?.cause, 'disk');
  assert.deepEqual([standby.entries.length, standby.read('GET key')], [2, null]);
  disk.full = false;
  assert.equal(follow(primary.runFrom(3)).refusal, null);
  assert.deepEqual(notices, ['replication-stopped', 'replication-resumed']);
});

test('sharding is enabled and announced only once no standby follows and no import is unfinished', () => {
  const [primary] = primaryAndStandby();
  const { service, retention, notices, done, applyPending } = serviceOf(primary);
  const announced: unknown[] = [];
  service.onOwnershipChange(({ from, to }) => announced.push(from, to?.shard));
  const enable = (): string | null => {
    service.submit(primary.id, { step: 'enable', endpoints: [] }, done);
    return applyPending().refusal;
  };
  retention.hasStandby = true;
  assert.match(enable() ?? '', /a standby has recently followed/);
  retention.hasStandby = false;
  primary.write('HSET paxosctl-import:state session 1', 'SWAPDB 0 3');
  assert.match(enable() ?? '', /import from Redis is unfinished.*database 3/);
  primary.write('FLUSHALL');
  assert.deepEqual([enable(), announced, notices], [null, [null, 0], ['shard-slots']]);
});

test('the lag does not depend on the log time of the primary, and a late run does not change it', () => {
  const [primary, standby] = primaryAndStandby();
  const { service, follow } = serviceOf(standby);
  const runAt = (timeMs: number): FollowedRun => ({
    ...primary.runFrom(3),
    currentAt: { logTimeMs: timeMs, clockMs: timeMs },
  });
  const startMs = standby.nowMs;
  primary.nowMs += 600_000;
  primary.write('SET key 1');
  follow(runAt(startMs));
  standby.nowMs += 15_000;
  follow(runAt(startMs - 1_000));
  assert.partialDeepStrictEqual(service.status()?.following, { lagMs: 15_000, completeThroughMs: startMs });
  // The replicator of release 0.4.0 names no moment.
  primary.nowMs += 15_000;
  follow(primary.runFrom(3));
  standby.nowMs += 2_000;
  assert.equal(service.status()?.following?.lagMs, 2_000);
});
