/** How `npm start` reaches the other cluster of a pair. */
import { CONNECTION_OPTIONS, type Connections } from '../ctl/client/connections.ts';
import { type Survey, surveyDistant } from '../ctl/client/cluster-status.ts';
import { PEER_OPTIONS, peerConnections } from '../ctl/replication/peer-options.ts';
import { CommandLine } from '../lib/cli/command-line.ts';
import { CommandFailure } from '../lib/cli/failure.ts';
import type { LocalOptions } from './options.ts';
import { givenArguments } from './paxosctl-arguments.ts';

/** Reads the credential files, but opens no connection yet. Throws `InvalidInput`. */
export function connectionsTo(endpoints: string | undefined, { peerAccess }: LocalOptions): Connections {
  const args = givenArguments({ ...peerAccess, primary: endpoints });
  return peerConnections(new CommandLine([...PEER_OPTIONS, ...CONNECTION_OPTIONS], args));
}

/** Returns undefined if no replica returns its status. The replicator reports why. */
export async function surveyOther(
  endpoints: string,
  options: LocalOptions,
  signal: AbortSignal,
): Promise<Survey | undefined> {
  const connections = connectionsTo(endpoints, options);
  try {
    return await surveyDistant(connections, signal);
  } catch (error) {
    if (error instanceof CommandFailure) return undefined;
    throw error;
  } finally {
    connections.close();
  }
}
