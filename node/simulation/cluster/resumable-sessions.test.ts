/**
 * The sessions of resumable connections in a cluster with faults. The test plays the servers and gateways.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SESSION_LIMITS } from '../../src/kv/state/session-limits.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { TIMING } from '../../src/paxos/timing.ts';
import { KeyedReply, NULL_ARRAY } from '../../lib/redis/reply.ts';
import { Failure } from '../../src/replica/replica-api.ts';
import type { Attachment } from '../../src/replica/resumable/sessions-api.ts';
import { ResumableClient } from '../../src/replica/testing/resumable-client.ts';
import { THOROUGH } from '../../lib/testing/thorough.ts';
import { Random } from '../random.ts';
import { SmallStory } from '../small-story.ts';
import type { ClusterOptions } from '../machine/cluster-options.ts';
import type { Machine } from '../machine/machine.ts';

const MIB = 1024 * 1024;

class Story extends SmallStory {
  /** The leader at the start, and then its followers. */
  readonly machines: readonly [Machine, Machine, Machine];

  constructor(chosen: Partial<ClusterOptions> = {}) {
    const usual = {
      version: VERSION,
      timing: TIMING,
      sessionLimits: SESSION_LIMITS,
      dataQuotaBytes: undefined,
    };
    super(new Random(1), { ...usual, ...chosen });
    const leader = this.leader();
    assert.equal(leader.replica?.core.configurations.version, VERSION);
    this.machines = [
      leader,
      ...(this.cluster.machines.filter((each) => each !== leader) as [Machine, Machine]),
    ];
  }

  until(what: string, holds: () => boolean): void {
    for (let waitedMs = 0; !holds(); waitedMs += 10) {
      assert.ok(waitedMs < 20_000, `Liveness: ${what}`);
      this.pass(10);
    }
  }

  connect({ replica }: Machine, changes?: Partial<Attachment>): ResumableClient {
    const client = new ResumableClient(replica?.sessions ?? assert.fail(), changes);
    this.until('the session is attached', () => (client.attached ?? client.loss) !== undefined);
    return client;
  }

  /** Waits until the client has this many outcomes. */
  outcomes(client: ResumableClient, count: number): unknown[] {
    this.until('the requests are answered', () => client.outcomes.length >= count);
    return client.outcomes;
  }

  block(client: ResumableClient, line: string): void {
    const { waits } = client;
    client.send(line);
    this.until(`${line} blocks`, () => client.waits > waits);
  }

  setLinks(change: 'cut' | 'mend', places = [0, 1, 2]): void {
    for (const one of places)
      for (const other of [0, 1, 2].filter((place) => place !== one)) {
        this.network[change](one, other);
        this.network[change](other, one);
      }
  }

  get sessionCount(): number | undefined {
    return this.leader().replica?.clients.status().gateways.sessions;
  }
}

test('a paused replica that wakes up takes nothing for a connection that has moved, which keeps its turn', () => {
  const story = new Story();
  const [leader, sleeper, other] = story.machines;
  const first = story.connect(sleeper);
  story.block(first, 'BLPOP jobs 0');
  const later = story.connect(leader, { connection: 2 });
  story.block(later, 'BLPOP jobs 0');
  const writer = story.connect(sleeper, { connection: 3 });
  writer.send('INCR n');
  story.cluster.pause(sleeper.place);
  const moved = story.connect(other, first.nextAttempt);
  story.block(moved, 'BLPOP jobs 0');
  const movedWriter = story.connect(other, writer.nextAttempt);
  movedWriter.send('INCR n');
  story.ask(leader, 'RPUSH', 'jobs', 'a', 'b', 'c');
  story.cluster.resume(sleeper.place);
  story.pass(1_000);
  assert.deepEqual(
    [moved.outcomes, later.outcomes, movedWriter.outcomes],
    [[['jobs', 'a']], [['jobs', 'b']], [1]],
  );
  assert.deepEqual([first.loss?.kind, writer.loss?.kind], ['moved', 'moved']);
  assert.ok(first.outcomes[0] instanceof Failure);
  assert.deepEqual(
    [story.ask(leader, 'LRANGE', 'jobs', '0', '-1'), story.ask(leader, 'GET', 'n')],
    [['c'], '1'],
  );
  assert.deepEqual(story.connect(leader, moved.nextAttempt).send('BLPOP jobs 0'), [['jobs', 'a']]);
});

test('blocking commands wait only for the rest of their timeout, and the next write waits for the gateway', () => {
  const story = new Story();
  for (const [connection, line] of ['BLPOP jobs 60', 'XREAD BLOCK 60000 STREAMS events $'].entries()) {
    const client = story.connect(story.machines[1], { connection });
    client.waitedMs = 59_000;
    story.block(client, line);
    story.pass(500);
    assert.equal(client.outcomes.length, 0);
    story.pass(1_000);
    client.send(`INCR n${connection}`);
    story.pass(300);
    assert.deepEqual([client.outcomes, client.unkept], [[NULL_ARRAY], [1]]);
    client.confirm();
    assert.equal(story.outcomes(client, 2)[1], 1);
  }
});

test('nothing overtakes a request that has to wait for room, and an element waits with it', () => {
  const story = new Story({ sessionLimits: { ...SESSION_LIMITS, gatewayBytesMax: 3_000 } });
  const [leader, follower] = story.machines;
  const job = 'j'.repeat(2_000);
  story.ask(leader, 'RPUSH', 'jobs', job, job);
  story.ask(leader, 'XGROUP', 'CREATE', 'events', 'g', '$', 'MKSTREAM');
  const consumer = story.connect(follower, { connection: 3 });
  story.block(consumer, 'XREADGROUP GROUP g c BLOCK 0 STREAMS events >');
  const holder = story.connect(leader, { connection: 2 });
  holder.send('LPOP jobs');
  story.outcomes(holder, 1);
  const client = story.connect(follower);
  client.send('LPOP jobs', 'LLEN jobs', 'RPUSH jobs last');
  story.ask(leader, 'XADD', 'events', '1-1', 'f', job);
  story.pass(500);
  assert.deepEqual([client.outcomes, consumer.outcomes, story.ask(leader, 'LLEN', 'jobs')], [[], [], 1]);
  story.until('all are answered', () => {
    for (const each of [holder, client, consumer]) each.confirm();
    return client.outcomes.length + consumer.outcomes.length === 4;
  });
  assert.deepEqual(client.outcomes, [job, 0, 1]);
  assert.deepEqual(
    [consumer.outcomes, consumer.waits],
    [[new KeyedReply([['events', [['1-1', ['f', job]]]]])], 1],
  );
  story.pass(1_000);
  story.cluster.checkContents();
});

test('a large job survives its replica, beside a dead gateway that holds another', () => {
  const story = new Story({ segmentBytes: MIB, unwrittenBytesMax: 64 * MIB, windowBytes: 16 * MIB });
  const [leader, follower] = story.machines;
  const job = 'j'.repeat(THOROUGH ? 10 * MIB : 1.3 * MIB);
  const lines = [`RPUSH jobs ${job}`, 'BLPOP jobs 0'];
  const [, client] = ['dead', 'alive'].map((gateway) => {
    const each = story.connect(leader, { gateway, timeoutMs: 600_000 });
    for (const line of lines) story.outcomes(each, each.send(line).length + 1);
    return each;
  });
  story.cluster.crash(leader.place, 'power');
  story.leader();
  const resumed = story.connect(follower, client?.nextAttempt);
  assert.deepEqual(resumed.send(...lines), [1, ['jobs', job]]);
  assert.equal(story.ask(follower, 'LLEN', 'jobs'), 0);
});

test('a replica that catches up from a snapshot has the kept replies, and loses the sessions that have moved', () => {
  const story = new Story({ windowBytes: 0 });
  const [leader, lagging] = story.machines;
  const first = story.connect(lagging);
  story.setLinks('cut', [lagging.place]);
  const second = story.connect(leader, first.nextAttempt);
  const lines = ['RPUSH jobs a b', 'LRANGE jobs 0 -1', 'LPOP jobs'];
  second.send(...lines);
  story.block(story.connect(leader, { connection: 2 }), 'BLPOP empty 0');
  for (let round = 0; round < 40; round += 1) story.ask(leader, 'SET', 'filler', 'x'.repeat(4_000));
  const { snapshotsInstalled } = story.cluster;
  story.setLinks('mend', [lagging.place]);
  story.until('a snapshot is installed', () => story.cluster.snapshotsInstalled > snapshotsInstalled);
  story.pass(1_000);
  story.cluster.checkContents();
  assert.equal(first.loss?.kind, 'moved');
  assert.deepEqual(story.connect(lagging, second.nextAttempt).send(...lines), [2, ['a', 'b'], 'a']);
});

test('a silent gateway expires, but time without a quorum does not count', () => {
  const story = new Story();
  const [leader, follower] = story.machines;
  const dead = story.connect(follower, { gateway: 'dead' });
  story.connect(follower, { gateway: 'alive' });
  story.pass(2_000);
  story.setLinks('cut');
  story.pass(35_000);
  story.setLinks('mend');
  story.leader();
  story.pass(25_000);
  assert.equal(story.sessionCount, 2);
  leader.replica?.sessions.renew('alive', 1, [[1, 1]]);
  story.until('the silent gateway expires', () => dead.loss !== undefined);
  assert.deepEqual([story.sessionCount, dead.loss?.kind], [1, 'ended']);
});
