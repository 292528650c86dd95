/** Loads that keep servers saturated. Each works on a bounded amount of data, however long it runs. */
import { RequestRing } from './request-ring.ts';

export interface BulkLoad {
  /** The name is also the key of the load's figures in the results. */
  readonly name: string;
  readonly clients: number;
  /** In a closed loop, a client sends this many requests, and then waits for all replies. */
  readonly pipeline: number;
  requests(): RequestRing;
}

const CLIENTS = 50;
const MEMBERS = 10_000;
/** Each member occurs many times in a ring, with different scores, so that nearly every `ZADD` moves it. */
const SCORES_PER_RING = 200_000;

export const CALLS_PER_SCRIPT = 5_000;
export const LARGE_VALUE_BYTES = 1024 * 1024;

function zadds(key: string, membersEach: number): RequestRing {
  return new RequestRing(SCORES_PER_RING / membersEach, () => [
    'ZADD',
    key,
    ...Array.from({ length: membersEach }, () => [`${randomBelow(1e6)}`, `m${randomBelow(MEMBERS)}`]).flat(),
  ]);
}

function randomBelow(limit: number): number {
  return Math.floor(Math.random() * limit);
}

/** With ten members in each request, the servers have far more to do than the load generator. */
export const WIDE_ZADDS: BulkLoad = {
  name: 'zadd_10_members',
  clients: CLIENTS,
  pipeline: 64,
  requests: () => zadds('bulk:wide', 10),
};

export const PIPELINED_ZADDS: BulkLoad = {
  name: 'zadd_c100_p1000',
  clients: 100,
  pipeline: 1_000,
  requests: () => zadds('bulk:ranking', 1),
};

export const LONG_SCRIPTS: BulkLoad = {
  name: 'scripts_5000_calls_c50',
  clients: CLIENTS,
  pipeline: 1,
  requests() {
    const script = `for i = 1, ${CALLS_PER_SCRIPT} do redis.call('INCR', KEYS[1]) end return 1`;
    return new RequestRing(CLIENTS, (index) => ['EVAL', script, '1', `bulk:counter:${index}`]);
  },
};

export const LARGE_VALUES: BulkLoad = {
  name: 'put_c50_1MiB',
  clients: CLIENTS,
  pipeline: 1,
  requests() {
    const value = 'x'.repeat(LARGE_VALUE_BYTES);
    return new RequestRing(CLIENTS, (index) => ['SET', `bulk:value:${index}`, value]);
  },
};
