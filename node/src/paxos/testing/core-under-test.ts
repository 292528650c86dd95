/**
 * A replica's core with a disk that the test controls. Nothing is durable or acknowledged before `persist`.
 */
import assert from 'node:assert/strict';
import type { Restored } from '../acceptor.ts';
import { type Ballot, BALLOT_NONE, type ReplicaId } from '../ballot.ts';
import type { Envelope, Event, LogWrite, Message, ReadReady, Step } from '../message.ts';
import { Paxos } from '../paxos.ts';
import { TIMING } from '../timing.ts';
import { A, B, C, commands, configuration } from './members.ts';

/** The core assumes that it was paused if ticks are more than 100 ms apart. */
const TICK_STEP_MS = 50;

export class CoreUnderTest {
  readonly core: Paxos;
  readonly self: ReplicaId;
  nowMs = 0;
  #held: Envelope[] = [];

  constructor(
    self: ReplicaId,
    memory: Restored,
    random: () => number = () => 0,
    lease = false,
    isCopy = false,
    startedAtMs = 0,
  ) {
    this.self = self;
    this.core = new Paxos({ self, timing: TIMING, random, lease, isCopy, startedAtMs }, memory);
    this.step({ kind: 'tick', nowMs: 0, clockMs: 0 });
  }

  hear(from: ReplicaId, message: Message): Step {
    return this.step({ kind: 'message', from, message });
  }

  propose(text: string, urgent = false): Step {
    return this.step({ kind: 'propose', value: commands(text), urgent });
  }

  read(id: number): Step {
    return this.step({ kind: 'read', id, nowMs: this.nowMs });
  }

  linkUp(peer: ReplicaId): Step {
    return this.step({ kind: 'linkUp', peer });
  }

  linkDown(peer: ReplicaId): Step {
    return this.step({ kind: 'linkDown', peer });
  }

  /** Advances time in small steps, or in a large one to simulate a pause. Returns all effects as one step. */
  tick(durationMs: number, stepMs = TICK_STEP_MS): Step {
    const steps: Step[] = [];
    for (let passedMs = 0; passedMs < durationMs; passedMs += stepMs) {
      this.nowMs += stepMs;
      steps.push(this.step({ kind: 'tick', nowMs: this.nowMs, clockMs: this.nowMs }));
    }
    return merged(steps);
  }

  /**
   * Makes all writes durable and sends the messages that waited for them, including those to this replica
   * itself.
   */
  persist(): Step {
    const held = this.#held;
    this.#held = [];
    const steps = held
      .filter(({ to }) => to === this.self)
      .map(({ message }) => this.hear(this.self, message));
    const sent = held.filter(({ to }) => to !== this.self);
    return merged([{ messages: sent, writes: [], messagesAfterSync: [], reads: [] }, ...steps]);
  }

  /** Applies an event. Its messages that must wait for the disk are sent by `persist`. */
  step(event: Event): Step {
    const step = this.core.step(event);
    this.#held.push(...step.messagesAfterSync);
    return step;
  }
}

function merged(steps: readonly Step[]): Step {
  const messages: Envelope[] = [];
  const writes: LogWrite[] = [];
  const messagesAfterSync: Envelope[] = [];
  const reads: ReadReady[] = [];
  for (const step of steps) {
    messages.push(...step.messages);
    writes.push(...step.writes);
    messagesAfterSync.push(...step.messagesAfterSync);
    reads.push(...step.reads);
  }
  return { messages, writes, messagesAfterSync, reads };
}

/** A, B and C are members, and the configuration in slot 1 is chosen. `given` overrides these defaults. */
export function restored(given: Partial<Restored> = {}): Restored {
  return {
    promised: BALLOT_NONE,
    chosen: 1,
    entries: [],
    configurations: [{ from: 2, configuration: configuration([A, B, C]) }],
    ...given,
  };
}

/** Filters out the messages with which a replica notifies itself that its writes are durable. */
export function toOthers(replica: CoreUnderTest, envelopes: readonly Envelope[]): Envelope[] {
  return envelopes.filter(({ to }) => to !== replica.self);
}

/** Only the messages of one kind, as `to` and message. */
export function ofKind<Kind extends Message['kind']>(
  envelopes: readonly Envelope[],
  kind: Kind,
): { readonly to: ReplicaId; readonly message: Extract<Message, { kind: Kind }> }[] {
  return envelopes.filter(
    (envelope): envelope is { to: ReplicaId; message: Extract<Message, { kind: Kind }> } =>
      envelope.message.kind === kind,
  );
}

/**
 * Runs a pre-vote that `voters` grant, and persists the replica's own promise. Returns the ballot it
 * prepares.
 */
export function prepare(replica: CoreUnderTest, voters: readonly ReplicaId[]): Ballot {
  for (let passedMs = 0; passedMs < 2_000; passedMs += TICK_STEP_MS) {
    const preVote = ofKind(replica.tick(TICK_STEP_MS).messages, 'preVote')[0]?.message;
    if (preVote === undefined) continue;
    const { promised } = replica.core;
    for (const voter of voters) {
      replica.hear(voter, { kind: 'preVoteReply', ballot: preVote.ballot, granted: true, promised });
    }
    replica.persist();
    return preVote.ballot;
  }
  assert.fail('the replica does not preVote');
}

/** Makes the replica the leader, with empty promises from `voters`. */
export function lead(replica: CoreUnderTest, voters: readonly ReplicaId[] = [B]): Ballot {
  const ballot = prepare(replica, voters);
  const { chosen } = replica.core;
  for (const voter of voters) {
    replica.hear(voter, { kind: 'promise', ballot, chosen, part: 0, parts: 1, entries: [] });
  }
  assert.equal(replica.core.role, 'leader');
  return ballot;
}

/** Builds a heartbeat of `leader` in the ballot of that round. */
export function heartbeat(round: number, leader: ReplicaId, chosen = 1, from = 2): Message {
  return { kind: 'heartbeat', ballot: { round, replica: leader }, from, chosen, round: 1, leaseMs: 0 };
}
