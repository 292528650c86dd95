/** What a store keeps in the free memory of its account, and gives up when the process needs that memory. */
import type { Caches } from '../../flow/guard/pressure.ts';
import { clearCompiledScripts } from '../../kv/scripts/stored-scripts.ts';
import type { Applier } from './applier.ts';

export function cachesOf(applier: Pick<Applier, 'store'>): Caches {
  return {
    moveValues: (bytes) => applier.store.mover?.giveWay(bytes) ?? 0,
    allowValues: (bytes) => applier.store.mover?.allow(bytes),
    dropOthers() {
      clearCompiledScripts();
      applier.store.changes.giveWay();
      applier.store.effects.giveWay();
    },
  };
}
