import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { CLUSTER, healthy, NOW_MS } from '../../testing/observed-example.ts';
import { openRequest } from './backup-status.ts';
import { decide } from './decide.ts';
import type { ArchiverReport, Observed } from './observed.ts';
import { ShardWorld } from './sharding/testing/shard-world.ts';
import { wholeBackup } from './sharding/whole-backup.ts';

const at = (seconds: number): string => new Date(NOW_MS + seconds * 1_000).toISOString();
const BACKUP = {
  name: 'first',
  time: at(-600),
  slot: 1,
  revision: 1,
  keys: 1,
  bytes: 100,
  durationMs: 1,
  requests: [],
};
const NO_ERRORS = { backup: null, log: null, retention: null };

function reportAt(seconds: number, changes: Partial<ArchiverReport>): ArchiverReport {
  return {
    destination: 's3://backups',
    cluster: CLUSTER,
    otherClusters: [],
    backups: [BACKUP],
    running: null,
    nextBackupAt: at(86_400),
    log: null,
    windows: [{ from: BACKUP.time, to: at(seconds) }],
    errors: NO_ERRORS,
    untilMs: Date.parse(changes.windows?.at(-1)?.to ?? at(seconds)),
    ...changes,
  };
}

/** Runs a series of decisions, each starting from the status that the previous one produced. */
class History {
  status = decide(healthy()).status;
  writes = 0;
  events: string[] = [];
  openRequest: string | undefined;

  see(seconds: number, changes: Partial<ArchiverReport> = {}, more: Partial<Observed> = {}): this {
    const report = reportAt(seconds, changes);
    const recordedUntilMs = Date.parse(this.status.backup?.restorableUntil ?? at(0));
    const archiver = { report, recordedUntilMs, trouble: undefined };
    const observed = healthy(3, { status: this.status, nowMs: NOW_MS + seconds * 1_000, archiver, ...more });
    const { status, events } = decide(observed);
    if (!isDeepStrictEqual(status, this.status)) this.writes += 1;
    this.status = status;
    this.events.push(...events.map(({ reason }) => reason));
    this.openRequest = openRequest(observed, status);
    return this;
  }

  get message(): string {
    return this.status.conditions.find(({ type }) => type === 'BackupsReady')?.message ?? '';
  }

  get condition(): string {
    const condition = this.status.conditions.find(({ type }) => type === 'BackupsReady');
    return `${condition?.status} ${condition?.reason}`;
  }
}

test('an hour of archiving costs twelve writes of the status', () => {
  const history = new History();
  for (let seconds = 0; seconds < 3_600; seconds += 4) history.see(seconds);
  assert.deepEqual(
    [history.writes, history.events, history.condition],
    [12, ['BackupCompleted'], 'True Archiving'],
  );
  assert.equal(history.status.backup?.restorableUntil, at(3_300));
});

test('the progress of a backup is written in ten steps', () => {
  const history = new History();
  for (let bytes = 1; bytes < 200; bytes += 1)
    history.see(0, { running: { phase: 'writing', startedAt: at(0), bytes, totalBytes: 200 } });
  assert.deepEqual([history.writes, history.status.backup?.running?.percent], [10, 90]);
});

test('a failure that repeats with other figures is one write and one event', () => {
  const history = new History();
  for (let attempt = 0; attempt < 9; attempt += 1)
    history.see(0, {
      backups: [],
      windows: [],
      errors: { ...NO_ERRORS, log: `request a${attempt} is denied` },
    });
  assert.deepEqual(
    [history.writes, history.events, history.condition],
    [1, ['BackupFailed'], 'False BackupFailed'],
  );
});

test('the log is behind after two minutes, and a gap moves the start of the window', () => {
  const stuck = { windows: [{ from: BACKUP.time, to: at(0) }], errors: { ...NO_ERRORS, log: 'no leader' } };
  const history = new History();
  assert.equal(history.see(10, stuck).condition, 'True Archiving');
  assert.equal(history.see(121, stuck).condition, 'False LogArchiveBehind');
  const { backup } = history.see(200, { windows: [...stuck.windows, { from: at(190), to: at(200) }] }).status;
  assert.deepEqual([backup?.restorableFrom, backup?.restorableUntil], [at(190), at(200)]);
  assert.deepEqual(history.events, ['BackupCompleted', 'LogArchiveBehind', 'ArchiveGap']);
});

test('a log time that is ahead does not hide that the log is behind', () => {
  const stuck = { windows: [{ from: BACKUP.time, to: at(600) }], logTimeLeadMs: 600_000 };
  assert.equal(new History().see(121, stuck).condition, 'False LogArchiveBehind');
});

test('the status remembers the archive without an archiver, but not for another destination', () => {
  const history = new History().see(0).see(9, {}, { archiver: { report: undefined, trouble: 'no image' } });
  assert.deepEqual(
    [history.condition, history.status.backup?.lastBackup?.name],
    ['False ArchiverFailing', 'first'],
  );
  history.see(9, { destination: '/archive', cluster: null, backups: [], windows: [] });
  assert.deepEqual(history.status.backup, { destination: '/archive' });
  history.see(9, {}, { archiver: undefined });
  assert.deepEqual([history.condition, history.status.backup], ['False NotAskedFor', undefined]);
});

test('a request is open until a backup answers it, and stays completed when that backup expires', () => {
  const history = new History();
  const phaseAfter = (changes: Partial<ArchiverReport>): unknown[] => [
    history.see(0, changes, { backupRequest: 'a' }).status.backup?.request?.phase,
    history.openRequest,
  ];
  assert.deepEqual(phaseAfter({}), ['Pending', 'a']);
  assert.deepEqual(phaseAfter({ errors: { ...NO_ERRORS, backup: 'denied' } }), ['Failed', 'a']);
  assert.deepEqual(phaseAfter({ backups: [{ ...BACKUP, requests: ['a'] }] }), ['Completed', undefined]);
  assert.deepEqual(phaseAfter({}), ['Completed', undefined]);
});

test('a request with an invalid id, or without spec.backup, fails with the reason', () => {
  const history = new History().see(0, {}, { backupRequest: 'right now' });
  assert.match(history.status.backup?.request?.message ?? '', /must have 1 to 64 letters/);
  assert.equal(history.openRequest, undefined);
  history.see(0, {}, { backupRequest: 'a', archiver: undefined });
  assert.match(history.status.backup?.request?.message ?? '', /no spec\.backup/);
});

test('a backup that is ahead of the log is no gap, and is reported when the log has reached it', () => {
  const backups = [BACKUP, { ...BACKUP, name: 'second', time: at(3), slot: 9 }];
  const windows = [
    { from: BACKUP.time, to: at(0) },
    { from: at(3), to: at(3) },
  ];
  const history = new History().see(0).see(4, { backups, windows, log: { slot: 5, time: at(0) } });
  assert.equal(history.writes, 1);
  history.see(8, { backups, log: { slot: 9, time: at(8) } });
  assert.deepEqual(history.events, ['BackupCompleted', 'BackupCompleted']);
});

test('an archiver that starts before the replicas has not failed', () => {
  const waiting = { cluster: null, backups: [], windows: [], errors: { ...NO_ERRORS, log: 'refused' } };
  assert.equal(new History().see(0, waiting, { reports: new Map() }).condition, 'Unknown WaitingForReplicas');
  assert.equal(new History().see(29, waiting).condition, 'Unknown WaitingForReplicas');
  assert.equal(new History().see(30, waiting).condition, 'False BackupFailed');
});

test('a bad schedule is one event, and affects no other condition', () => {
  const history = new History().see(0);
  const others = (): unknown => history.status.conditions.filter(({ type }) => type !== 'BackupsReady');
  const before = others();
  const archiver = { report: undefined, trouble: undefined, scheduleFault: 'the step is too large' };
  history.see(0, {}, { archiver }).see(0, {}, { archiver: { ...archiver, trouble: 'no image' } });
  assert.deepEqual(
    [history.condition, history.events.slice(1)],
    ['False InvalidSchedule', ['InvalidSchedule']],
  );
  assert.match(history.message, /^the step is too large; also, .*no image$/);
  assert.deepEqual(others(), before);
});

test('while new settings fail, the status shows the archive that the previous archiver still writes', () => {
  const history = new History();
  const report = reportAt(60, {
    destination: 's3://typo',
    backups: [],
    windows: [],
    errors: { ...NO_ERRORS, log: 'no bucket' },
  });
  history.see(60, {}, { archiver: { report, predecessor: reportAt(60, {}), trouble: undefined } });
  assert.equal(history.condition, 'False BackupFailed');
  assert.match(history.message, /previous archiver keeps writing to s3:\/\/backups.*no bucket/);
  assert.partialDeepStrictEqual(history.status.backup, {
    destination: 's3://backups',
    restorableUntil: at(60),
  });
  history.see(600, {}, { archiver: { report, predecessor: reportAt(60, {}), trouble: undefined } });
  assert.equal(history.message, 'no bucket');
});

test('a sharded cluster reports a backup only when all its shards have one', () => {
  const world = new ShardWorld(2).settle();
  const backups = [{ ...BACKUP, requests: ['now'] }];
  const asked = { backupRequest: 'now' };
  const archiver = { report: reportAt(0, { backups }), recordedUntilMs: NOW_MS, trouble: undefined };
  const second = new History().see(0, {}, asked);
  const reconcile = (): void => {
    world.statuses.set(1, second.status);
    world.reconcile({ archiver, ...asked });
  };
  second.see(0, { errors: { ...NO_ERRORS, backup: 'the bucket is full' } }, asked);
  reconcile();
  const message = 'demo-s1: the bucket is full';
  assert.deepEqual(world.status.backup?.request, { id: 'now', phase: 'Failed', message });
  assert.partialDeepStrictEqual(world.status.conditions, [
    { type: 'BackupsReady', status: 'False', message },
  ]);
  assert.equal(openRequest(healthy(3, asked), world.status), undefined, 'shard 0 is not asked again');
  second.see(0, { backups }, asked);
  reconcile();
  assert.partialDeepStrictEqual(world.status.backup, {
    request: { phase: 'Completed' },
    lastBackup: { bytes: 200 },
  });
  const { status } = world;
  reconcile();
  assert.deepEqual(world.status, status);
  assert.equal(world.events.filter((reason) => reason === 'BackupCompleted').length, 1);
});

test('all shards limit the restorable period, except before their split', () => {
  const first = { name: 'demo', restorableFrom: at(0), restorableUntil: at(90) };
  const second = { name: 'demo-s1', splitAt: at(20) };
  for (const [own, whole] of [
    [10, 0],
    [30, 30],
  ] as const)
    assert.deepEqual(
      wholeBackup(first, [first, { ...second, restorableFrom: at(own), restorableUntil: at(80) }]),
      { restorableFrom: at(whole), restorableUntil: at(80), gaps: 0 },
    );
  assert.deepEqual(wholeBackup(first, [first, second]), {});
});
