import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Digest } from '../../kv/state/digest.ts';
import { DigestHistory } from '../../kv/state/digest-history.ts';
import { ConfigurationHistory } from '../../paxos/configuration-history.ts';
import { A, B, C, configuration } from '../../paxos/testing/members.ts';
import type { QueryHandler } from '../replica-api.ts';
import { DigestComparison } from './digest-comparison.ts';

/** Three voters whose queries arrive only when `deliver` is called. */
class Voters {
  nowMs = 0;
  readonly reports: string[] = [];
  readonly #handlers = new Map<number, QueryHandler>();
  readonly #inFlight: (() => void)[] = [];

  /** Starts a replica that applies `count` slots, with another result from the slot `oddFrom` on. */
  start(self: number, count: number, oddFrom = Infinity) {
    const digest = new Digest();
    const applier = { applied: 0, digests: new DigestHistory() };
    const apply = (slots: number): void => {
      for (let left = slots; left > 0; left -= 1) {
        applier.applied += 1;
        digest.mix(applier.applied === oddFrom ? 0 : applier.applied);
        applier.digests.note(applier.applied, digest);
      }
    };
    apply(count);
    const comparison = new DigestComparison({
      self,
      clock: { nowMs: () => this.nowMs, clockMs: () => 0 },
      core: {
        chosen: 1,
        configurations: new ConfigurationHistory([{ from: 2, configuration: configuration([A, B, C]) }]),
      },
      applier,
      contentChecks: { latest: undefined, digestAt: () => undefined },
      peerQueries: {
        peers: [A, B, C].filter((id) => id !== self),
        handle: (_name, handler) => void this.#handlers.set(self, handler),
        ask: (peer, [, ...words], done) =>
          void this.#inFlight.push(() =>
            done((this.#handlers.get(peer)?.(words, () => {}) ?? []) as string[]),
          ),
      },
      differences: { note: (peer) => void this.reports.push(`${self} with ${Number(peer)}`) },
      wake: () => {},
    });
    return { comparison, apply };
  }

  deliver(): void {
    for (const arrive of this.#inFlight.splice(0)) arrive();
  }
}

test('a leader that is always ahead of its peers is outvoted at the slot of its previous round', () => {
  const voters = new Voters();
  const replicas = [voters.start(A, 12, 11), voters.start(B, 10), voters.start(C, 10)];
  const round = (): (number | undefined)[] => {
    for (const { comparison } of replicas) comparison.tick();
    voters.deliver();
    voters.nowMs += 1_000;
    for (const { apply } of replicas) apply(10);
    return replicas.map(({ comparison }) => comparison.divergence?.slot);
  };
  assert.deepEqual(round(), [undefined, undefined, undefined]);
  assert.deepEqual(round(), [12, undefined, undefined]);
  assert.deepEqual([...new Set(voters.reports)].toSorted(), ['1 with 2', '1 with 3', '2 with 1', '3 with 1']);
});

test('a replica that is far behind is compared at a checkpoint', () => {
  for (const [ahead, slot] of [
    [100_000, 4_992],
    [400_000, 4_096],
  ] as const) {
    const voters = new Voters();
    for (const id of [B, C]) voters.start(id, ahead);
    const { comparison } = voters.start(A, 5_000, slot - 1);
    comparison.tick();
    voters.deliver();
    assert.equal(comparison.divergence?.slot, slot);
  }
});

test('a snapshot waits for a round that begins after its offer, and is dropped if the replica is outvoted', () => {
  for (const oddFrom of [Infinity, 15]) {
    const voters = new Voters();
    for (const id of [B, C]) voters.start(id, 100);
    const { comparison, apply } = voters.start(A, 10, oddFrom);
    comparison.tick();
    apply(10);
    let isFetching = false;
    comparison.considerSnapshot(B, () => (isFetching = true));
    voters.deliver();
    comparison.tick();
    assert.equal(isFetching, false);
    voters.deliver();
    assert.equal(isFetching, oddFrom === Infinity);
  }
});

test('peers that answer without digests neither outvote a replica nor hold up its snapshot', () => {
  const voters = new Voters();
  const { comparison } = voters.start(A, 10, 5);
  let isFetching = false;
  comparison.considerSnapshot(B, () => (isFetching = true));
  voters.deliver();
  assert.deepEqual([isFetching, comparison.divergence, voters.reports], [true, undefined, []]);
});

test('without a quorum, two replicas that differ neither take nor offer a snapshot', () => {
  const voters = new Voters();
  const sender = voters.start(B, 100).comparison;
  const { comparison } = voters.start(A, 10, 5);
  let isFetching = false;
  comparison.considerSnapshot(B, () => (isFetching = true));
  voters.deliver();
  assert.deepEqual([isFetching, comparison.divergence, sender.isDisputed], [false, undefined, true]);
  voters.nowMs += 5_000;
  assert.equal(sender.isDisputed, false);
});
