/** The order of a replica's shutdown, with parts that complete when the test says so. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { startRealTimer, timersOn } from '../../lib/net/pausable-timer.ts';
import { IN_FLIGHT_MS_MAX, Shutdown } from './shutdown.ts';

interface Running {
  readonly shutdown: Shutdown;
  /** What has happened so far. */
  readonly events: string[];
  /** Completes a part. */
  readonly complete: (part: 'leave' | 'closeServers' | 'prepareRestart' | 'closeRest') => void;
}

function run(
  t: TestContext,
  drainMs: number,
  startTimer = startRealTimer,
  isCancellingWaits = (): boolean => false,
  needsSnapshot = false,
): Running {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const events: string[] = [];
  const waiting = new Map<string, () => void>();
  const part = (name: string) => (done: () => void) => {
    events.push(name);
    waiting.set(name, done);
  };
  const shutdown = new Shutdown({
    drainMs,
    startTimer,
    leave: part('leave'),
    isCancellingWaits,
    closeServers: part('closeServers'),
    prepareRestart: needsSnapshot ? part('prepareRestart') : (done) => done(),
    stop: () => events.push('stop'),
    closeRest: part('closeRest'),
    notice: () => undefined,
    exit: (code) => events.push(`exit ${code}`),
  });
  return { shutdown, events, complete: (name) => waiting.get(name)?.() };
}

/** Passes time in small steps, so that timers which other timers start expire as well. */
function pass(t: TestContext, durationMs: number): void {
  for (let passedMs = 0; passedMs < durationMs; passedMs += 50) t.mock.timers.tick(50);
}

const CLOSED = ['closeServers', 'stop', 'closeRest', 'exit 0'];

test('leadership first, then the drain time, then the servers, then the replica, then the rest', (t) => {
  const { shutdown, events, complete } = run(t, 5_000);
  shutdown.request();
  assert.deepEqual(events, ['leave']);
  complete('leave');
  t.mock.timers.tick(4_000);
  assert.deepEqual(events, ['leave']);
  t.mock.timers.tick(1_000);
  assert.deepEqual(events, ['leave', 'closeServers']);
  complete('closeServers');
  assert.deepEqual(events, ['leave', ...CLOSED.slice(0, 3)]);
  complete('closeRest');
  assert.deepEqual(events, ['leave', ...CLOSED]);
  t.mock.timers.tick(IN_FLIGHT_MS_MAX);
  assert.deepEqual(events, ['leave', ...CLOSED]);
});

test('without a drain time it closes as soon as leadership is transferred', (t) => {
  const { shutdown, events, complete } = run(t, 0);
  shutdown.request();
  complete('leave');
  assert.deepEqual(events, ['leave', 'closeServers']);
});

test('what is in flight for too long is answered with what is known', (t) => {
  const { shutdown, events, complete } = run(t, 0);
  shutdown.request();
  complete('leave');
  t.mock.timers.tick(IN_FLIGHT_MS_MAX);
  assert.equal(events.at(-1), 'stop');
  complete('closeServers');
  complete('closeRest');
  assert.deepEqual(events, ['leave', 'closeServers', 'stop', 'closeRest', 'exit 0']);
});

test('the replica runs until the waits of its clients are cancelled, within the time limit', (t) => {
  const { shutdown, events, complete } = run(t, 0, startRealTimer, () => true);
  shutdown.request();
  complete('leave');
  complete('closeServers');
  pass(t, IN_FLIGHT_MS_MAX - 100);
  assert.deepEqual(events, ['leave', 'closeServers']);
  pass(t, 200);
  assert.deepEqual(events, ['leave', 'closeServers', 'stop', 'closeRest']);
});

test('a second request ends the drain at once, and only once', (t) => {
  const { shutdown, events, complete } = run(t, 5_000);
  shutdown.request();
  shutdown.request();
  assert.deepEqual(events, ['leave', 'closeServers', 'stop']);
  shutdown.request();
  // Late completions change nothing.
  complete('leave');
  t.mock.timers.tick(10_000);
  complete('closeServers');
  complete('closeRest');
  assert.deepEqual(events, ['leave', ...CLOSED]);
});

test('asked again during the drain time it ends that', (t) => {
  const { shutdown, events, complete } = run(t, 5_000);
  shutdown.request();
  complete('leave');
  shutdown.request();
  assert.deepEqual(events, ['leave', 'closeServers', 'stop']);
});

test('asked again while requests are in flight it answers them with what is known', (t) => {
  const { shutdown, events, complete } = run(t, 0);
  shutdown.request();
  complete('leave');
  shutdown.request();
  assert.deepEqual(events, ['leave', 'closeServers', 'stop']);
});

test('a replica that stopped by itself transfers no leadership, and ends with its own code', (t) => {
  const { shutdown, events, complete } = run(t, 5_000);
  shutdown.end(4);
  complete('closeServers');
  complete('closeRest');
  assert.deepEqual(events, [...CLOSED.slice(0, 3), 'exit 4']);
});

test('requests in flight do not time out while a replica is busy, unless this one has halted', (t) => {
  let pausableMs: number | undefined = 0;
  const { shutdown, events, complete } = run(
    t,
    0,
    timersOn(() => pausableMs),
  );
  shutdown.request();
  complete('leave');
  pass(t, 3_000);
  pausableMs = IN_FLIGHT_MS_MAX - 1;
  pass(t, 2_000);
  assert.equal(events.includes('stop'), false);
  pausableMs = undefined;
  pass(t, 100);
  assert.equal(events.at(-1), 'stop');
});

for (const drainMs of [0, 5_000]) {
  for (const transfers of [true, false]) {
    const title = `with a drain time of ${drainMs} ms and ${transfers ? 'a' : 'no'} transfer`;
    test(`it ends before SIGKILL although a replica is always busy, ${title}`, (t) => {
      let events: string[] = [];
      const startTimer = timersOn(() => (events.includes('stop') ? undefined : 0));
      const running = run(t, drainMs, startTimer);
      ({ events } = running);
      running.shutdown.request();
      if (transfers) running.complete('leave');
      let elapsedMs = 0;
      for (; !events.includes('closeServers') && elapsedMs < 60_000; elapsedMs += 100) pass(t, 100);
      // A client does not read its replies, so the server has to disconnect it.
      startTimer(() => running.complete('closeServers'), 5_000);
      pass(t, drainMs + 9_000 - elapsedMs);
      assert.deepEqual(events, ['leave', ...CLOSED.slice(0, 3)]);
    });
  }
}

const ENDS_OF_LAST_SNAPSHOT: Record<string, (t: TestContext, running: Running) => void> = {
  'it is complete': (_, { complete }) => complete('prepareRestart'),
  'a supervisor would soon kill the process': (t) => pass(t, 1_000),
  'a second signal arrives': (_, { shutdown }) => shutdown.request(),
  'the replica halts': (_, { shutdown }) => shutdown.noteHalt(),
  'the replica ends': (_, { shutdown }) => shutdown.end(0),
};

for (const [name, end] of Object.entries(ENDS_OF_LAST_SNAPSHOT)) {
  test(`it waits for the last snapshot until ${name}`, (t) => {
    const running = run(t, 0, startRealTimer, () => false, true);
    const { shutdown, events, complete } = running;
    shutdown.request();
    complete('leave');
    complete('closeServers');
    pass(t, 6_500);
    assert.deepEqual(events, ['leave', 'closeServers', 'prepareRestart']);
    end(t, running);
    assert.deepEqual(events.slice(3), ['stop', 'closeRest']);
    complete('prepareRestart');
    complete('closeRest');
    assert.deepEqual(events.slice(3), ['stop', 'closeRest', 'exit 0']);
  });
}
