/**
 * Closes clients that have been idle for longer than the setting `timeout`. Idle time is counted in sweeps
 * instead of being read from a clock: after a stall of this process, requests may still wait in the sockets.
 */
import { IDLE_TIMEOUT_SETTING, settingOf } from '../../../kv/state/settings.ts';
import type { ReplicaApi } from '../../../replica/replica-api.ts';
import type { Connection } from './connection.ts';

/** A client is closed at most one sweep late, which is within the setting's resolution of a second. */
const SWEEP_MS = 500;

interface Idleness {
  readonly transferredBytes: number;
  sweeps: number;
}

/** Returns a function that stops the sweeps. */
export function closeIdleClients(
  replica: Pick<ReplicaApi, 'definitions'>,
  clients: ReadonlyMap<number, Connection>,
): () => void {
  const idle = new WeakMap<Connection, Idleness>();
  const timer = setInterval(() => {
    const timeoutMs = 1000 * Number(settingOf(replica.definitions, IDLE_TIMEOUT_SETTING));
    if (timeoutMs === 0) return;
    for (const connection of clients.values()) {
      const { transferredBytes, expectsOutput } = connection;
      const known = idle.get(connection);
      if (expectsOutput) idle.delete(connection);
      else if (known?.transferredBytes !== transferredBytes)
        idle.set(connection, { transferredBytes, sweeps: 0 });
      else {
        known.sweeps += 1;
        if (known.sweeps * SWEEP_MS >= timeoutMs) connection.disconnect('idle');
      }
    }
  }, SWEEP_MS).unref();
  return () => clearInterval(timer);
}
