/** Prepares the store for its next primary. Every cluster does this at the same point of the history. */
import { resolveDeliveries } from '../../kv/commands/internal/deliveries.ts';
import { TOPIC_KINDS } from '../../kv/keyspace/channel-message.ts';
import { connectionOf } from '../../kv/state/deliveries.ts';
import type { Store } from '../../kv/store.ts';
import { revisionAfter } from '../../replication/revisions.ts';

/** The writes that a forced promotion loses cannot have used this many numbers for resumable sessions. */
const SESSION_NUMBERS_GAP = 2 ** 32;

/** Removes what belonged to the processes of the previous primary. Sessions belong to clients, and stay. */
export function forgetProcesses({ state, databases }: Store): void {
  for (const wait of state.waits.all()) state.waits.end(wait);
  state.waits.offer(databases);
  state.uploads.dropAll();
  // Before version 8, `give` does not wait for the verdicts of those processes, which were alive to write.
  for (const delivery of state.deliveries.all())
    if (connectionOf(delivery.holder) === undefined) state.deliveries.settle(delivery, 'written');
  for (const kind of TOPIC_KINDS) state.definitions.clear(kind);
}

export function forgetGateways({ state: { gateways } }: Store): void {
  for (const { sessions } of gateways.all())
    for (const session of sessions.values()) gateways.remove(session);
}

/** After a forced promotion, nobody can report which replies were written. */
export function doubtDeliveries(store: Store): void {
  const { state } = store;
  if (state.deliveries.size === 0) return;
  state.beginChange();
  resolveDeliveries(store, [], state.deliveries.all(), 'a standby has been promoted by force');
  state.digest.mixInteger(state.revision);
}

/** Ensures that nothing that clients remember of lost writes is mistaken for a part of the new history. */
export function skipLostHistory(store: Store, nowMs: number): void {
  const { state, changes } = store;
  forgetGateways(store);
  state.gateways.lastNumber += SESSION_NUMBERS_GAP;
  raiseRevision(store, revisionAfter(state.revision, nowMs));
  changes.reset(state.revision);
}

export function raiseRevision({ state }: Store, revision: number): void {
  state.restoreCounters(revision, state.createSequence);
  state.digest.mixInteger(revision);
}
