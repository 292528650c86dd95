/** Prepares the store for its next primary. Every cluster does this at the same point of the history. */
import { TOPIC_KINDS } from '../../kv/keyspace/channel-message.ts';
import type { Store } from '../../kv/store.ts';
import { revisionAfter } from '../../replication/revisions.ts';

/** The writes that a forced promotion loses cannot have used this many numbers for resumable sessions. */
const SESSION_NUMBERS_GAP = 2 ** 32;

/** Removes what belonged to the processes of the previous primary. Sessions belong to clients, and stay. */
export function forgetProcesses({ state, databases }: Store): void {
  for (const wait of state.waits.all()) state.waits.end(wait);
  state.waits.offer(databases);
  state.uploads.dropAll();
  for (const kind of TOPIC_KINDS) state.definitions.clear(kind);
}

/** Ensures that nothing that clients remember of lost writes is mistaken for a part of the new history. */
export function skipLostHistory({ state, changes }: Store, nowMs: number): void {
  const { gateways } = state;
  for (const { sessions } of gateways.all())
    for (const session of sessions.values()) gateways.remove(session);
  gateways.lastNumber += SESSION_NUMBERS_GAP;
  state.restoreCounters(revisionAfter(state.revision, nowMs), state.createSequence);
  state.digest.mixInteger(state.revision);
  changes.reset(state.revision);
}
