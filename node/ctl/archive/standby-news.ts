/** Ends the wait of a restarted primary if its archive shows that a standby has not been promoted. */
import { setTimeout as pause } from 'node:timers/promises';
import { isExpected } from '../../lib/cli/failure.ts';
import type { Logger } from '../../lib/logging/logger.ts';
import { sendWithRedirects } from '../client/admin-call.ts';
import { survey } from '../client/cluster-status.ts';
import type { Connections } from '../client/connections.ts';
import type { Destination } from './destination.ts';
import { markOf } from './promotion-markers.ts';

/**
 * The archive is read in the second round that finds the primary waiting. The standby itself is the better
 * witness, and so gets this long to answer. Two rounds fit into the 10 s for which writes are held.
 */
const ROUND_MS = 3_000;

export interface StandbyNewsOptions {
  readonly destination: Destination;
  readonly connections: () => Connections;
  readonly logger: Logger;
  readonly stop: AbortSignal;
}

export class StandbyNews {
  readonly #options: StandbyNewsOptions;
  /** The standbys that were awaited in the previous round. */
  #awaited: readonly string[] = [];
  readonly #warnings = new Set<string>();

  constructor(options: StandbyNewsOptions) {
    this.#options = options;
  }

  /** Resolves after `stop`. */
  async run(): Promise<void> {
    const { stop } = this.#options;
    while (!stop.aborted) {
      try {
        await this.#review();
      } catch (error) {
        if (!isExpected(error)) throw error;
        // The archiver's other tasks report a cluster that cannot be reached.
        if (this.#awaited.length > 0 && !stop.aborted) this.#warn(error.message);
      }
      await Promise.allSettled([pause(ROUND_MS, undefined, { signal: stop })]);
    }
  }

  async #review(): Promise<void> {
    const { destination, connections, logger, stop: signal } = this.#options;
    const before = this.#awaited;
    this.#awaited = [];
    const { leader } = await survey(connections(), signal);
    if (leader?.status.replication === undefined) return;
    const { cluster, term, awaitedStandbys = [] } = leader.status.replication;
    this.#awaited = awaitedStandbys;
    if (awaitedStandbys.length === 0) this.#warnings.clear();
    for (const standby of awaitedStandbys.filter((each) => before.includes(each))) {
      const mark = await markOf(destination, { cluster: standby, promotions: term.promotions });
      if (mark === 'following') {
        await sendWithRedirects(connections(), leader.endpoint, {
          method: 'POST',
          path: '/v1/replication/steps',
          headers: { 'Content-Type': 'application/json' },
          body: JSON.stringify({ cluster, step: 'enlist', standby }),
          signal,
        });
        logger.log('info', 'archive-standby', `told the primary that standby ${standby} was not promoted`);
      } else if (mark === 'promoted')
        this.#warn(`${destination.url} shows that standby ${standby} was promoted`);
      else this.#warn(`standby ${standby} has never written to ${destination.url}`);
    }
  }

  #warn(cause: string): void {
    if (this.#warnings.has(cause)) return;
    this.#warnings.add(cause);
    this.#options.logger.log(
      'warn',
      'archive-standby-awaited',
      `the restarted primary keeps waiting: ${cause}`,
    );
  }
}
