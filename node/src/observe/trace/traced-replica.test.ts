import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoreReplica } from '../../replica/testing/store-replica.ts';
import { commandByCode } from '../../kv/execution/registry.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { Failure, type Outcome, type ReplicaStatus, type ReplySink } from '../../replica/replica-api.ts';
import { type RequestTrace, Tracing } from './traced-replica.ts';

/** A leader at one slot, which replies only when the test tells it to. */
class SlowReplica extends StoreReplica {
  readonly held: { sink: ReplySink; token: number }[] = [];
  slot = 5;

  override write(_code: number, _args: readonly string[], sink: ReplySink, token: number): void {
    this.held.push({ sink, token });
  }

  override status(): ReplicaStatus {
    return { ...super.status(), role: 'leader', applied: this.slot };
  }

  answer(outcome: Outcome): void {
    const { sink, token } = this.held.shift() ?? assert.fail('nobody waits');
    sink.settle(token, outcome);
  }
}

function setUp() {
  const world = { nowMs: 100, sampled: true };
  const traces: RequestTrace[] = [];
  const tracing = new Tracing({
    isSampled: () => world.sampled,
    onTrace: (trace) => traces.push(trace),
    onUntraced: () => undefined,
    nowMs: () => world.nowMs,
  });
  const replica = new SlowReplica();
  const traced = tracing.around(replica);
  const answers: [number, Outcome][] = [];
  const sink: ReplySink = {
    settle: (token, outcome) => void answers.push([token, outcome]),
    originMs: () => 90,
  };
  /** Simulates a consensus core that has reached these positions. */
  const look = (accepted: number, durable: number, chosen: number) =>
    tracing.traceHook({ chosen, window: { last: accepted }, durableThrough: durable } as Parameters<
      Tracing['traceHook']
    >[0]);
  look(4, 4, 4);
  return { world, traces, tracing, replica, traced, answers, sink, look };
}

test('a traced request is answered with its own token, and its trace ends in the next turn', () => {
  const { world, traces, replica, traced, answers, sink, look } = setUp();
  traced.write(INTERNAL.put, ['key', 'value'], sink, 77);
  world.nowMs = 110;
  look(5, 4, 4);
  world.nowMs = 120;
  look(5, 5, 4);
  world.nowMs = 130;
  look(5, 5, 5);
  world.nowMs = 131;
  replica.answer('done');
  assert.deepEqual(answers, [[77, 'done']]);
  assert.deepEqual(traces, []);
  look(5, 5, 5);
  assert.equal(traces.length, 1);
  assert.partialDeepStrictEqual(traces[0], {
    command: commandByCode(INTERNAL.put)?.name,
    outcome: 'ok',
    slot: 5,
    arrivedMs: 90,
    submittedMs: 100,
    acceptedMs: 110,
    durableMs: 120,
    chosenMs: 130,
    answeredMs: 131,
  });
});

test("a story waits for the leader's own disk, and for no longer than a second", () => {
  for (const [waitedMs, durableMs] of [
    [20, 150],
    [1_001, undefined],
  ] as const) {
    const { world, traces, replica, traced, sink, look } = setUp();
    traced.write(INTERNAL.put, ['key', 'value'], sink, 1);
    look(5, 4, 5);
    world.nowMs = 130;
    replica.answer('done');
    look(5, 4, 5);
    assert.equal(traces.length, 0);
    world.nowMs += waitedMs;
    look(5, durableMs === undefined ? 4 : 5, 5);
    assert.equal(traces[0]?.durableMs, durableMs);
    assert.equal(traces[0]?.chosenMs, 100);
  }
});

test('a request that failed or was refused before it got a slot has no stages', () => {
  const { traces, replica, traced, sink, look, world } = setUp();
  look(5, 5, 5);
  world.nowMs = 200;
  traced.write(INTERNAL.put, ['key', 'value'], sink, 1);
  traced.write(INTERNAL.put, ['key', 'value'], sink, 2);
  replica.answer(new Failure('notDone', 'no leader is known'));
  replica.answer('refused at the replica');
  look(6, 6, 6);
  assert.deepEqual(
    traces.map(({ outcome, acceptedMs }) => [outcome, acceptedMs]),
    [
      ['notDone', undefined],
      ['ok', undefined],
    ],
  );
});

test('requests that are not sampled, or too many, pass untouched', () => {
  const { world, tracing, replica, traced, sink, traces, look } = setUp();
  world.sampled = false;
  traced.write(INTERNAL.put, ['key', 'value'], sink, 1);
  assert.equal(replica.held[0]?.sink, sink);
  world.sampled = true;
  for (let token = 2; token < 3_000; token += 1) traced.write(INTERNAL.put, ['key', 'value'], sink, token);
  assert.equal(tracing.held, 1_000);
  assert.equal(replica.held.filter((each) => each.sink === sink).length, 2_999 - 1_000);
  while (replica.held.length > 0) replica.answer('done');
  look(5, 5, 5);
  assert.equal(traces.length, 1_000);
  assert.equal(tracing.held, 0);
});
