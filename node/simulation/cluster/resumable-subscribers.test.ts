/** Subscribers move between replicas while clients of all replicas publish numbered messages. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandByName } from '../../src/kv/execution/registry.ts';
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { TIMING } from '../../src/paxos/timing.ts';
import type { MessagePosition } from '../../src/pubsub/message-history.ts';
import { type Bookmark, ResumableSubscriber } from '../../src/pubsub/resumable-subscriber.ts';
import { Failure, type Outcome } from '../../src/replica/replica-api.ts';
import { THOROUGH } from '../../lib/testing/thorough.ts';
import { Random } from '../random.ts';
import { SmallStory } from '../small-story.ts';
import type { Machine } from '../machine/machine.ts';

const SEEDS = THOROUGH ? 40 : 1;
const CHANNEL = 'news';
const PUBLISH = commandByName('PUBLISH')?.code ?? assert.fail();
/** Replicas that are behind catch up from the log, because a snapshot would disconnect their subscribers. */
const LONG_LOG = {
  windowBytes: 16 * 1024 * 1024,
  snapshotSizes: { everyBytes: 10_000, logRetainedBytes: 16 * 1024 * 1024, pieceBytes: 1_000 },
};
/** A gateway never gets the output of a replica's last moments. */
const OUTPUT_DELAY_MS = 30;

const ignore = (): undefined => undefined;
const missedMessages = (): never => assert.fail('a subscriber was disconnected');

class Story extends SmallStory {
  readonly replies = new Map<number, Outcome>();
  published = 0;

  constructor(seed: number) {
    super(new Random(seed), { version: VERSION, timing: TIMING, ...LONG_LOG });
  }

  /** A message's number, modulo 3, is the place of its publisher. */
  publishFor(durationMs: number, intervalMs: number): void {
    for (let passedMs = 0; passedMs < durationMs; passedMs += intervalMs) {
      for (const { process, replica } of this.cluster.machines) {
        const number = this.published;
        this.published += 1;
        const settle = (_token: number, outcome: Outcome): void => void this.replies.set(number, outcome);
        process?.run(() => replica?.clients.write(PUBLISH, [CHANNEL, String(number)], { settle }, 0));
      }
      this.pass(intervalMs);
    }
  }

  /** Calls `done` as soon as the write has been applied at this replica. */
  write({ replica }: Machine, code: number, args: readonly string[], done: () => void = ignore): void {
    const settle = (_token: number, outcome: Outcome): void => {
      assert(!(outcome instanceof Failure), 'Liveness: a write has failed');
      done();
    };
    replica?.clients.write(code, args, { settle }, 0);
  }
}

class MovingSubscriber {
  readonly heard: number[] = [];
  /** The number of the first message that was published after the subscription began. */
  first = Infinity;
  readonly #story: Story;
  #current: ResumableSubscriber | undefined;
  #bookmark: Bookmark | undefined;

  constructor(story: Story, machine: Machine) {
    this.#story = story;
    story.write(machine, INTERNAL.logMessages, ['1'], () => {
      this.#bookmark = this.#subscribe(machine).bookmark;
      this.first = story.published;
    });
  }

  leave(): void {
    this.#current?.unsubscribe('channel', CHANNEL);
    this.#current = undefined;
  }

  /** The write stands for the attachment of the session. */
  resume(machine: Machine): void {
    const saved = this.#bookmark?.saved ?? assert.fail('the subscriber is not resumable');
    this.#story.write(machine, INTERNAL.nop, [], () =>
      assert.equal(this.#subscribe(machine, saved).replay(), 'done'),
    );
  }

  #subscribe({ replica }: Machine, from?: MessagePosition): ResumableSubscriber {
    const output = (bookmark: Bookmark, ...numbers: number[]): void => {
      this.#story.time.schedule(OUTPUT_DELAY_MS, () => {
        if (this.#current !== subscriber) return;
        this.heard.push(...numbers);
        this.#bookmark = bookmark;
      });
    };
    const subscriber = new ResumableSubscriber(
      replica?.clients.broker ?? assert.fail('the replica is down'),
      {
        send: ({ payload }, _matches, bookmark) => output(bookmark, Number(payload)),
        sendBookmark: output,
        invalidate: ignore,
        missedMessages,
      },
    );
    if (from !== undefined) subscriber.holdAt(from);
    subscriber.subscribe('channel', CHANNEL);
    this.#current = subscriber;
    return subscriber;
  }
}

function assertOnceAndInOrder(heard: readonly number[]): void {
  assert.equal(new Set(heard).size, heard.length, 'MessagesAtMostOnce');
  for (const numbers of Map.groupBy(heard, (number) => number % 3).values())
    assert.deepEqual(
      numbers,
      numbers.toSorted((left, right) => left - right),
      'MessagesInOneOrder',
    );
}

test('a subscriber that moves when its leader fails receives every acknowledged message once', () => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const story = new Story(seed);
    const subscriber = new MovingSubscriber(story, story.leader());
    for (const fault of ['kill', 'pause'] as const) {
      story.publishFor(1_000, 20);
      const old = story.leader();
      subscriber.leave();
      if (fault === 'kill') story.cluster.crash(old.place, 'kill');
      else story.cluster.pause(old.place);
      story.publishFor(3_000, 100);
      subscriber.resume(story.leader());
      if (fault === 'kill') old.start();
      else story.cluster.resume(old.place);
      story.pass(3_000);
    }
    assertOnceAndInOrder(subscriber.heard);
    const owed = [...story.replies].filter(
      ([number, reply]) => number >= subscriber.first && !(reply instanceof Failure),
    );
    assert(owed.length > 100);
    assert.deepEqual(
      owed.filter(([number]) => !subscriber.heard.includes(number)),
      [],
      `SubscriberMissesNothing: seed ${seed}`,
    );
  }
});

test('turning message logging on and off loses, repeats and reorders no message', () => {
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const story = new Story(seed);
    const { machines } = story.cluster;
    const heardAt = machines.map(({ replica }) => {
      const heard: number[] = [];
      const broker = replica?.clients.broker ?? assert.fail();
      let position = broker.logged.position();
      broker.subscribe('channel', CHANNEL, {
        receive: ({ payload }) => {
          const { logged } = broker;
          assert(
            !logged.isOn || (logged.position() !== position && logged.position().count > 0),
            'SubscriberMissesNothing: a message is not in the history',
          );
          position = logged.position();
          heard.push(Number(payload));
        },
        invalidate: ignore,
        missedMessages,
      });
      return heard;
    });
    for (let change = 1; change <= 6; change += 1) {
      story.write(machines[change % 3] as Machine, INTERNAL.logMessages, [String(change % 2)]);
      story.publishFor(100, 2);
    }
    story.passUntil(() => story.replies.size >= story.published, 10_000);
    story.pass(2_000);
    for (const heard of heardAt) {
      assertOnceAndInOrder(heard);
      assert.equal(heard.length, story.published, `seed ${seed}`);
      assert.deepEqual(heard, heardAt[0], 'MessagesInOneOrder');
    }
  }
});

test('message logging ends a minute after the last subscriber behind a gateway has left', () => {
  const story = new Story(1);
  const leader = story.leader();
  const isLogging = (): boolean | undefined => leader.replica?.clients.broker.logged.isOn;
  assert.equal(isLogging(), false);
  const subscriber = new MovingSubscriber(
    story,
    story.cluster.machines.find((each) => each !== leader) as Machine,
  );
  story.pass(20_000);
  subscriber.leave();
  story.pass(50_000);
  assert.equal(isLogging(), true);
  story.pass(20_000);
  assert.equal(isLogging(), false);
});
