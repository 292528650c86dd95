/**
 * Clients that increment and read counters in all ranges. Every replica of every group is asked for all
 * of them, so two groups that both served a counter would be noticed.
 */
import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually, inTime } from '../../../node/lib/testing/eventually.ts';
import { type Call, type Operation, whyNotLinearizable } from '../../testing/linearizability.ts';
import type { RealCluster } from '../../testing/real-cluster.ts';
import { RespConnection, valueOf } from '../../testing/resp-connection.ts';
import { keyWithin } from '../../testing/stepped-split.ts';

const KEYS = Array.from({ length: 8 }, (_, index) =>
  keyWithin({ first: 2_048 * index, last: 2_048 * index + 2_047 }, 'counter:'),
);
const CLIENTS_PER_REPLICA = 2;
/** This keeps the histories short enough to check quickly. */
const PACE_MS = 10;

export class CounterLoad {
  readonly #histories = new Map(KEYS.map((key) => [key, [] as Call[]]));
  readonly #clients: Promise<void>[] = [];
  readonly #undocumented: string[] = [];
  #isStopped = false;

  constructor(t: TestContext) {
    t.after(() => {
      this.#isStopped = true;
    });
  }

  add({ addresses }: RealCluster): void {
    for (const { clusterPort } of addresses)
      for (let client = 0; client < CLIENTS_PER_REPLICA; client += 1)
        this.#clients.push(this.#run(clusterPort));
  }

  /** Waits until a new increment of every counter has been acknowledged. */
  async progress(): Promise<void> {
    const sinceMs = performance.now();
    const isNew = ({ operation, calledAt, returnedAt }: Call): boolean =>
      operation.kind === 'increment' && calledAt > sinceMs && Number.isFinite(returnedAt);
    for (const [key, calls] of this.#histories) await eventually(`${key} is served`, () => calls.some(isNew));
  }

  /** Stops the clients, and returns the number of calls that were checked. */
  async assertLinearizable(): Promise<number> {
    await this.progress();
    this.#isStopped = true;
    await inTime('every client has its last reply', Promise.all(this.#clients));
    assert.deepEqual(this.#undocumented, []);
    for (const [key, calls] of this.#histories)
      assert.equal(whyNotLinearizable(calls), undefined, `OneOwner: ${key}`);
    return [...this.#histories.values()].flat().length;
  }

  async #run(port: number): Promise<void> {
    let connection: RespConnection | undefined;
    while (!this.#isStopped) {
      if (connection?.isClosed !== false) connection = await RespConnection.open(port).catch(() => undefined);
      if (connection !== undefined) await this.#act(connection);
      await pause(connection === undefined ? 10 * PACE_MS : PACE_MS);
    }
    connection?.close();
  }

  async #act(connection: RespConnection): Promise<void> {
    const key = KEYS[randomInt(KEYS.length)] ?? '';
    const isWrite = randomInt(2) === 0;
    const calledAt = performance.now();
    const reply = await connection.ask(isWrite ? 'INCR' : 'GET', key);
    const record = (operation: Operation, returnedAt = performance.now()): void =>
      void this.#histories.get(key)?.push({ operation, calledAt, returnedAt });
    if (reply === undefined || reply.startsWith('-UNKNOWNOUTCOME ')) {
      if (isWrite) record({ kind: 'increment', seen: undefined }, Infinity);
      return;
    }
    const seen = valueOf(reply);
    if (typeof seen === 'number') record({ kind: 'increment', seen });
    else if (typeof seen === 'string' || seen === null) record({ kind: 'get', seen });
    else if (!/^-(?:MOVED|CLUSTERDOWN|LOADING) /.test(reply)) this.#undocumented.push(reply);
  }
}
