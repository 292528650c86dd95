import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerQueryApi, PeerStatus, QueryHandler } from '../../replica/replica-api.ts';
import { StoreReplica } from '../../replica/testing/store-replica.ts';
import { MasterAgreement } from './master-agreement.ts';

const IDS = [1, 2, 3];

/** Three replicas with Sentinel ports, in virtual time. */
class Cluster {
  leader = 1;
  unready = 0;
  #nowMs = 0;
  readonly #nodes = new Map<number, { replica: StoreReplica; agreement: MasterAgreement }>();
  readonly #handlers = new Map<string, QueryHandler>();
  readonly #answers: (() => void)[] = [];

  constructor() {
    for (const id of IDS) this.start(id);
  }

  start(id: number): void {
    const replica = new StoreReplica();
    const queries: PeerQueryApi = {
      peers: [],
      handle: (name, handler) => this.#handlers.set(`${id} ${name}`, handler),
      ask: (peer, words, done) => {
        const answer = this.#handlers.get(`${peer} ${words[0]}`)?.(words.slice(1), done);
        assert(answer !== 'later');
        this.#answers.push(() => done(answer));
      },
    };
    const sentinel = { masterAddress: undefined };
    const agreement = new MasterAgreement({ replica, queries, sentinel, clock: () => this.#nowMs });
    this.#nodes.set(id, { replica, agreement });
  }

  /** Lets three seconds pass, and returns the master of each replica, or its topology if it has none. */
  masters(): unknown[] {
    for (const [id, { replica }] of this.#nodes) {
      const member = replica.status().members[0] as PeerStatus;
      const members = IDS.map((each) => ({ ...member, id: each }));
      const { leader } = this;
      replica.statusChanges = { id, members, leader, ready: id !== this.unready };
    }
    for (let round = 0; round < 30; round += 1) {
      this.#nowMs += 100;
      for (const { agreement } of this.#nodes.values()) agreement.review();
      for (const deliver of this.#answers.splice(0)) deliver();
    }
    return Array.from(this.#nodes.values(), ({ agreement, replica }) => {
      const arrangement = agreement.arrange(replica.status());
      return arrangement.kind === 'single-master' ? arrangement.master : arrangement.kind;
    });
  }
}

test('the master outlasts its leadership, and a restarted replica learns of it', () => {
  const cluster = new Cluster();
  assert.deepEqual(cluster.masters(), [1, 1, 1]);
  cluster.leader = 2;
  cluster.start(3);
  assert.deepEqual(cluster.masters(), [1, 1, 1]);
});

test('the leader replaces a master that is connected but not ready', () => {
  const cluster = new Cluster();
  cluster.masters();
  cluster.leader = 2;
  cluster.unready = 1;
  assert.deepEqual(cluster.masters(), [2, 2, 2]);
  cluster.unready = 0;
  assert.deepEqual(cluster.masters(), [2, 2, 2]);
});

test('a master and a leader that name each other come to an agreement', () => {
  const cluster = new Cluster();
  cluster.masters();
  cluster.leader = 2;
  cluster.start(1);
  assert.deepEqual(cluster.masters(), [2, 2, 2]);
});
