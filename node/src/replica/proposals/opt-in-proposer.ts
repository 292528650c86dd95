/**
 * Enables JSON and search in a new cluster that looks like an upgraded one. The operator bootstraps a cluster
 * at the oldest version, and clients may write before it has reached the newest.
 */
import { awaitsOptIn, JSON_AND_SEARCH_SETTING } from '../../kv/state/json-and-search.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import type { Applier } from '../apply/applier.ts';
import type { LeaderCommandSource } from '../bundles/leader-commands.ts';

export class OptInProposer implements LeaderCommandSource {
  readonly #applier: Applier;
  readonly #isNewCluster: () => boolean;
  #hasProposed = false;

  constructor(applier: Applier, isNewCluster: () => boolean) {
    this.#applier = applier;
    this.#isNewCluster = isNewCluster;
  }

  begin(): void {
    this.#hasProposed = false;
  }

  isDue(): boolean {
    return !this.#hasProposed && this.#isNewCluster() && awaitsOptIn(this.#applier.store.state.definitions);
  }

  commandsFor(): QueuedCommand[] {
    if (!this.isDue()) return [];
    this.#hasProposed = true;
    return [{ code: INTERNAL.settings, args: ['set', JSON_AND_SEARCH_SETTING, 'yes'] }];
  }
}
