/** Decides which replica sends a backup, and whether the backup is kept. */
import type { Endpoint } from '../client/endpoint.ts';

/** Rotates through the replicas while backups fail, even if the order of the replicas changes. */
export class BackupSources {
  /** The sources since the last good backup; the most recent one is last. */
  #tried: Endpoint[] = [];

  /** The first replica that has not been tried, or else the one that was tried longest ago. */
  next<Replica extends { readonly endpoint: Endpoint }>(replicas: readonly [Replica, ...Replica[]]): Replica {
    const turnOf = ({ endpoint }: Replica): number => this.#tried.indexOf(endpoint);
    const source = replicas.reduce((best, each) => (turnOf(each) < turnOf(best) ? each : best));
    this.#tried = [...this.#tried.filter((endpoint) => endpoint !== source.endpoint), source.endpoint];
    return source;
  }

  succeeded(): void {
    this.#tried = [];
  }
}

/**
 * Whether any single other digest has more votes than the backup's `digest`. `votes` has the digest of each
 * replica that reported one.
 */
export function isOutvoted(digest: string, votes: readonly string[]): boolean {
  const count = (wanted: string): number => votes.filter((vote) => vote === wanted).length;
  return votes.some((vote) => count(vote) > count(digest));
}
