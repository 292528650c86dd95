/** A client in its own pod that reads and writes during a story, and the check of its results. */
import assert from 'node:assert/strict';
import { whyNotLinearizable } from '../../testing/linearizability.ts';
import type { Cluster } from './cluster.ts';
import type { Namespace } from './kube.ts';
import { CONTROL_PORT, type LoadProgress, type LoadResult, REDIS_PORT } from './load-protocol.ts';
import { startProgramPod } from './program-pod.ts';
import { until } from './waiting.ts';

/** The program, then what it imports. */
const PROGRAM: readonly [string, ...string[]] = [
  'test/e2e/testing/load-pod.ts',
  'test/e2e/testing/load-protocol.ts',
  'test/testing/resp-connection.ts',
  'node/lib/testing/eventually.ts',
];
/** A cluster that does not reply within this time counts as unavailable. */
const PROGRESS_MS = 60_000;
/** This is longer than a client waits for one answer, and shorter than the restart of a pod and its peers. */
export const OUTAGE_MS = 10_000;
/** The pause between two requests of a client, which keeps histories short enough to check. */
const PACE_MS = 15;

export class Load {
  readonly #cluster: Cluster;
  readonly #pod: string;

  private constructor(cluster: Cluster, pod: string) {
    this.#cluster = cluster;
    this.#pod = pod;
  }

  get #namespace(): Namespace {
    return this.#cluster.namespace;
  }

  /** Returns when the first requests are answered. */
  static async start(
    cluster: Cluster,
    service = cluster.name,
    { tls = false, paceMs = PACE_MS } = {},
  ): Promise<Load> {
    const name = `load-${service}${tls ? '-tls' : ''}`;
    const authority = { secretKeyRef: { name: `${cluster.name}-service-binding`, key: 'ca.crt' } };
    const load = new Load(cluster, name);
    const secretKeyRef = { name: `${cluster.name}-auth`, key: 'password' };
    await startProgramPod(cluster.namespace, {
      name,
      files: PROGRAM,
      env: [
        { name: 'LOAD_HOST', value: service },
        { name: 'LOAD_PACE_MS', value: String(paceMs) },
        { name: 'LOAD_PASSWORD', valueFrom: { secretKeyRef } },
        ...(tls ? [{ name: 'LOAD_AUTHORITY', valueFrom: authority }] : []),
      ],
      readiness: { path: '/progress', port: CONTROL_PORT },
    });
    await load.progress(20);
    return load;
  }

  measurements(): Promise<LoadProgress> {
    return this.#namespace.askPod(this.#pod, CONTROL_PORT, '/progress');
  }

  /** Waits until the given number of further requests has completed. */
  async progress(requests: number): Promise<void> {
    const { done: before } = await this.measurements();
    await until(`${requests} more requests are answered`, PROGRESS_MS, async () => {
      const now = await this.measurements();
      return now.done >= before + requests ? { done: now } : { yet: JSON.stringify(now) };
    });
  }

  /** Since the start or the last mark, no client has been unable to write for longer than a failover. */
  async assertNoOutage(): Promise<void> {
    const { longestGapMs } = await this.measurements();
    assert.ok(longestGapMs < OUTAGE_MS, `a client could not write for ${longestGapMs} ms`);
  }

  /** The longest time without an acknowledged write is counted from now on. */
  async mark(): Promise<void> {
    await this.#namespace.askPod(this.#pod, CONTROL_PORT, '/mark');
  }

  /**
   * Sends one command from the client's pod, with the cluster's password. Returns null if no reply arrives.
   */
  async command(
    words: readonly string[],
    host = this.#cluster.name,
    port = REDIS_PORT,
  ): Promise<string | null> {
    const query = new URLSearchParams({ host, port: String(port) });
    for (const word of words) query.append('word', word);
    return await this.#namespace.askPod(this.#pod, CONTROL_PORT, `/ask?${query.toString()}`);
  }

  /**
   * Stops the client. Each of the hosts, or else every replica, must return all acknowledged writes, and the
   * history must be linearizable.
   */
  async assertNothingLost(hosts?: readonly string[]): Promise<string> {
    const { spec } = await this.#cluster.read();
    const replicas = Array.from({ length: spec.replicas }, (_, ordinal) => this.#cluster.host(ordinal));
    const query = new URLSearchParams();
    for (const host of hosts ?? replicas) query.append('through', host);
    const result: LoadResult = await this.#namespace.askPod(
      this.#pod,
      CONTROL_PORT,
      `/result?${query.toString()}`,
    );
    assert.deepEqual(result.lost, [], 'no acknowledged write is lost');
    assert.deepEqual(result.undocumented, [], 'all errors are documented');
    assert.ok(result.acknowledged > 0, 'the client has written something');
    let calls = 0;
    for (const [key, history] of Object.entries(result.histories)) {
      const known = history.map((call) => ({
        ...call,
        returnedAt: call.returnedAt ?? Number.POSITIVE_INFINITY,
      }));
      const fault = whyNotLinearizable(known);
      assert.equal(fault, undefined, `${key}: ${fault}`);
      calls += history.length;
    }
    await this.#namespace.killPod(this.#pod);
    return (
      `${result.acknowledged} keys written once are all there; ${calls} calls on ${Object.keys(result.histories).length} ` +
      `shared keys are linearizable; ${result.notDone} not done, ${result.unknown} unknown, ${result.refusedConnections} connections refused`
    );
  }
}
