/** Reads event loop pauses and leader changes from the metrics of the replicas. */
import type { Addresses } from '../../node/src/paxos/configuration.ts';
import type { Disturbances } from '../system.ts';

/** Each scrape resets this metric. */
const LONGEST_STOP = 'nodejs_eventloop_lag_max_seconds';
const LEADER_CHANGES = 'paxoskv_leader_changes_total';

export class ReplicaMetrics {
  #leaderChanges = 0;

  /** Covers all replicas and the time since the previous call. */
  async disturbances(addresses: readonly Addresses[]): Promise<Disturbances> {
    const texts = await Promise.all(addresses.map(scrape));
    const leaderChanges = Math.max(...texts.map((text) => sampleOf(text, LEADER_CHANGES)));
    const leadersLost = leaderChanges - this.#leaderChanges;
    this.#leaderChanges = leaderChanges;
    return {
      longestStopMs: Math.max(...texts.map((text) => sampleOf(text, LONGEST_STOP) * 1_000)),
      leadersLost,
    };
  }
}

async function scrape({ host, adminPort }: Addresses): Promise<string> {
  const response = await fetch(`http://${host}:${adminPort}/metrics`);
  if (!response.ok) throw new Error(`a replica responded to /metrics with status ${response.status}`);
  return await response.text();
}

/** Returns the value of a metric without labels. Throws if the metric is missing. */
export function sampleOf(text: string, name: string): number {
  const line = text.split('\n').find((each) => each.startsWith(`${name} `));
  const value = Number(line?.slice(name.length + 1));
  if (line === undefined || Number.isNaN(value)) throw new Error(`a replica's metrics have no ${name}`);
  return value;
}
