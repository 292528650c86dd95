/** Until its switch, a live migration keeps expiry times shifted, so an export would have wrong ones. */
import type { Invocation } from '../cli/command.ts';
import { survey } from '../client/cluster-status.ts';
import { RetryingClient } from '../client/retrying-client.ts';
import { omissionPolicy } from '../records/incomplete-copy.ts';

/** Throws `CommandFailure`. */
export async function requireSwitched(invocation: Invocation): Promise<void> {
  const { connections, signal, output } = invocation;
  const { leader } = await new RetryingClient(connections, signal).repeat(() => survey(connections, signal));
  if (leader?.status.unfinishedMigration === undefined) return;
  const omit = omissionPolicy(invocation, (message) => output.warn(message));
  omit(
    'a live migration from Redis is unfinished, so its keys lack their real expiry times until its switch',
  );
}
