/** Reads the function libraries of a running cluster. */
import { CommandFailure, throwIfInterrupted } from '../../lib/cli/failure.ts';
import type { Invocation } from '../cli/command.ts';
import { survey } from '../client/cluster-status.ts';
import { RetryingClient } from '../client/retrying-client.ts';
import { omissionPolicy } from '../records/incomplete-copy.ts';
import { librariesOfCluster } from '../records/libraries.ts';
import { RedisSession } from '../redis/redis-session.ts';

/**
 * Uses the Redis port unless all replicas report that there is no library. Call it after reading the keys,
 * because a replica has then applied all earlier writes. Throws `CommandFailure`.
 */
export async function liveLibraries(invocation: Invocation): Promise<string[]> {
  const { connections, signal, output } = invocation;
  const client = new RetryingClient(connections, signal);
  const { reached } = await client.repeat(() => survey(connections, signal));
  if (reached.every(({ status }) => status.libraries === 0)) return [];
  const session = new RedisSession(connections, client);
  try {
    const libraries = await librariesOfCluster(session);
    return [...libraries].toSorted(([one], [other]) => (one < other ? -1 : 1)).map(([, code]) => code);
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    throwIfInterrupted(signal);
    const omit = omissionPolicy(invocation, (message) => output.warn(message));
    omit(`the function libraries cannot be read: ${error.message}`);
    return [];
  } finally {
    await session.close([]);
  }
}
