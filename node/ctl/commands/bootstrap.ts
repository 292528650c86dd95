/** `paxosctl bootstrap`: creates a cluster from unjoined replicas. */
import { randomBytes } from 'node:crypto';
import { EarlierRelease, type ReplicaStatus } from '../../lib/admin-api/replica-status.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { VERSION_SERVED_MIN } from '../../src/paxos/cluster-version.ts';
import type { Addresses } from '../../src/paxos/configuration.ts';
import { sendWithRedirects } from '../client/admin-call.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { type Endpoint, endpointOf } from '../client/endpoint.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import { parseMemberAddress } from '../cluster/member-address.ts';
import { type Reached, statusOf } from '../client/cluster-status.ts';
import { changeTimeoutMs, parseId } from './member.ts';

const CLUSTER_ID_BYTES = 16;

type InitialMember = Addresses & { readonly id: string };

export const BOOTSTRAP: Command = {
  name: 'bootstrap',
  operands: [],
  summary: 'Create a cluster from one or more replicas with empty directories',
  notes:
    '--endpoints must name exactly one of these replicas. To add replicas later, use member add. If you ' +
    'give --cluster, the command can be repeated safely.',
  options: [
    { name: 'cluster', value: 'ID', help: 'ID of the new cluster, 32 hexadecimal digits (default: random)' },
    {
      name: 'member',
      value: 'ID=ADDRESS',
      help: 'to start with several members, repeat for each one; see member add for ADDRESS',
      repeatable: true,
    },
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { line, connections, output, signal } = invocation;
    const endpoint = oneEndpoint(connections.endpoints);
    const cluster = line.text('cluster') ?? randomBytes(CLUSTER_ID_BYTES).toString('hex');
    if (!/^[0-9a-f]{32}$/.test(cluster)) {
      throw new InvalidInput('--cluster', cluster, 'must be 32 hexadecimal digits in lower case');
    }
    const members = line.texts('member').map(parseInitialMember);
    const status = await statusOf(connections, endpoint, signal);
    if (status.cluster !== undefined && line.text('cluster') === undefined) {
      throw refused(
        `${endpoint} already belongs to cluster ${status.cluster}`,
        'paxosctl status shows its members; a new cluster needs empty directories',
      );
    }
    const version = await versionFor(invocation, { endpoint, status }, members);
    const { body } = await sendWithRedirects(connections, endpoint, {
      method: 'POST',
      path: '/v1/bootstrap',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({
        cluster,
        replica: status.id,
        ...(members.length === 0 ? {} : { members, version }),
      }),
      timeoutMs: changeTimeoutMs(invocation),
      signal,
    });
    output.result(
      { cluster, replica: status.id, ...body },
      `created cluster ${cluster} at replica ${status.id}`,
    );
    return EXIT.ok;
  },
};

/** Returns the highest version that all initial members are known to support and allow. */
async function versionFor(
  { connections, output, signal }: Invocation,
  seed: Reached,
  members: readonly InitialMember[],
): Promise<number> {
  const ask = async (member: InitialMember): Promise<number> => {
    if (member.id === seed.status.id) return highestVersionOf(seed.status);
    try {
      return highestVersionOf(
        await statusOf(connections, endpointOf(seed.endpoint, member, member.adminPort), signal),
      );
    } catch (error) {
      if (!(error instanceof CommandFailure) || error.cause instanceof EarlierRelease || signal.aborted)
        throw error;
      output.note(
        `The release of replica ${member.id} is unknown, because ${error.message}. When all members run, enable the newest cluster version with paxosctl upgrade finish.`,
      );
      return VERSION_SERVED_MIN;
    }
  };
  return Math.min(highestVersionOf(seed.status), ...(await Promise.all(members.map(ask))));
}

function highestVersionOf({ supports, versionMax = supports }: ReplicaStatus): number {
  return Math.max(VERSION_SERVED_MIN, Math.min(supports, versionMax));
}

function oneEndpoint(endpoints: readonly Endpoint[]): Endpoint {
  const [only] = endpoints;
  if (only !== undefined && endpoints.length === 1) return only;
  throw new InvalidInput('--endpoints', endpoints, 'must name exactly one replica');
}

function parseInitialMember(text: string): InitialMember {
  const equals = text.indexOf('=');
  if (equals < 0) throw new InvalidInput('--member', text, 'must be ID=ADDRESS');
  return { id: parseId(text.slice(0, equals)), ...parseMemberAddress('--member', text.slice(equals + 1)) };
}
