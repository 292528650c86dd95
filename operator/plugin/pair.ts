/** The two clusters of a pair, which may be in different namespaces and Kubernetes clusters. */
import type { ReplicationStatus } from '../../node/lib/admin-api/replication.ts';
import type { OptionSpec } from '../../node/lib/cli/command-line.ts';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../node/lib/cli/failure.ts';
import { externalAddresses } from '../src/desired/external-addresses.ts';
import { isSharded, rootName } from '../src/desired/shard-labels.ts';
import type { PaxosCluster } from '../src/resource/paxos-cluster.ts';
import { lagText, ROLE_NAMES } from '../src/resource/status/standby.ts';
import { AdminPorts } from './admin-ports.ts';
import { clusterName, readCluster } from './cluster.ts';
import type { Invocation } from './command.ts';
import { asFailure, Kubectl } from './kubectl.ts';
import { leaderOf, unavailable } from './survey.ts';

export const PEER_OPTIONS: readonly OptionSpec[] = [
  { name: 'peer', value: 'NAME', help: 'name of the other PaxosCluster (default: NAME)' },
  { name: 'peer-namespace', value: 'NAME', help: 'its namespace (default: the same)' },
  { name: 'peer-context', value: 'NAME', help: 'its context in the kubeconfig (default: the same)' },
  { name: 'peer-kubeconfig', value: 'FILE', help: 'its kubeconfig (default: the same)' },
];

const PEER_HINT = 'name the other cluster with --peer-context, --peer-namespace or --peer';
const SERVICE_ENDPOINT = /^([-a-z\d]+)-replication(?:\.([-a-z\d]+)(?:\.svc[-.a-z\d]*)?)?:\d+$/;

export interface Site {
  readonly kubectl: Kubectl;
  readonly cluster: PaxosCluster;
  /** Such as `shop/demo in west`. */
  readonly title: string;
}

export interface PeerAddress {
  readonly name: string;
  /** The values of a kubectl option. */
  readonly texts: (option: string) => readonly string[];
}

/** Returns undefined if neither an option nor the Service in the spec says where the other cluster is. */
export function peerAddress(
  line: Invocation['line'],
  { metadata, spec }: PaxosCluster,
): PeerAddress | undefined {
  const service = SERVICE_ENDPOINT.exec(spec.standby?.source?.endpoints?.[0] ?? '');
  if (service === null && !PEER_OPTIONS.some(({ name }) => line.has(name))) return undefined;
  const isElsewhere = line.has('peer-context') || line.has('peer-kubeconfig');
  return {
    name: clusterName('--peer', line.text('peer') ?? service?.[1] ?? metadata.name),
    texts(option) {
      if (option === 'namespace') return [line.text('peer-namespace') ?? service?.[2] ?? metadata.namespace];
      if (!isElsewhere || option === 'request-timeout') return line.texts(option);
      if (option === 'kubeconfig')
        return line.texts(line.has('peer-kubeconfig') ? 'peer-kubeconfig' : option);
      // The credentials for one API server must not be sent to another.
      return option === 'context' ? line.texts('peer-context') : [];
    },
  };
}

/** False if `reader` is known to have another source. */
export function mayRead(reader: PaxosCluster, { metadata, spec, status }: PaxosCluster): boolean {
  const service = SERVICE_ENDPOINT.exec(reader.spec.standby?.source?.endpoints?.[0] ?? '');
  if (service !== null)
    return service[1] === metadata.name && (service[2] ?? reader.metadata.namespace) === metadata.namespace;
  const followed = reader.status.standby?.primary;
  return followed === undefined ? mayNameHostOf(reader, spec) : followed === status.clusterId;
}

/** The names in a certificate are known only if it is issued from the spec. */
function mayNameHostOf(reader: PaxosCluster, spec: PaxosCluster['spec']): boolean {
  const { endpoints = [], serverName } = reader.spec.standby?.source ?? {};
  const hosts = spec.standby?.access?.hosts ?? [];
  if (hosts.length === 0 || serverName !== undefined || spec.tls?.secretName !== undefined) return true;
  const names = new Set([...hosts, ...externalAddresses(spec).map(({ host }) => host)]);
  return endpoints.some((endpoint) => names.has(endpoint.replaceAll(/^\[|\]?:\d+$/g, '')));
}

export async function ownSite({ kubectl, name, line }: Invocation): Promise<Site> {
  return siteOf(kubectl, await readCluster(kubectl, name), line.text('context'));
}

export async function peerSite({ line, output }: Invocation, own: Site): Promise<Site> {
  const address = peerAddress(line, own.cluster);
  if (address === undefined)
    throw new CommandFailure(
      EXIT.usage,
      `the spec of ${own.title} does not say where the other PaxosCluster is`,
      PEER_HINT,
    );
  const kubectl = new Kubectl(address, (prompt) => output.streams.error(prompt));
  const cluster = await readCluster(kubectl, address.name).catch(asFailure);
  if (cluster instanceof CommandFailure)
    throw new CommandFailure(
      cluster.exitCode,
      `cannot read the other cluster, ${address.texts('namespace').join('')}/${address.name}: ${cluster.message}`,
      PEER_HINT,
    );
  if (cluster.metadata.uid === own.cluster.metadata.uid)
    throw new CommandFailure(EXIT.usage, `the other cluster must not be ${own.title} itself`, PEER_HINT);
  return siteOf(kubectl, cluster, address.texts('context')[0] ?? line.text('peer-kubeconfig'));
}

function siteOf(kubectl: Kubectl, cluster: PaxosCluster, context: string | undefined): Site {
  const { namespace, name } = cluster.metadata;
  if (isSharded(cluster))
    throw refused(
      `${namespace}/${rootName(cluster)} is sharded, so it can neither have a standby nor be one`,
      'use spec.backup with a destination in another region',
    );
  return { kubectl, cluster, title: `${namespace}/${name}${context === undefined ? '' : ` in ${context}`}` };
}

/** Asks the leader, because the lag in the status can be half a minute old. */
export async function replicationOf({ kubectl, cluster, title }: Site): Promise<ReplicationStatus> {
  const replicas = await new AdminPorts(kubectl, cluster).survey();
  const leader = leaderOf(replicas);
  if (leader?.status.replication !== undefined) return leader.status.replication;
  const why =
    leader === undefined
      ? `has no leader: ${cluster.status.message ?? 'it has not started'}`
      : 'has not reported its role yet';
  throw unavailable(kubectl, replicas, cluster.metadata.name, `${title} ${why}`);
}

export function roleText({ role, following, problem }: ReplicationStatus): string {
  const ofStandby =
    following === null ? '' : ` of ${following.primary}, lag ${lagText(following.lagMs / 1_000)}`;
  return `${ROLE_NAMES[role]}${ofStandby}${problem === null ? '' : `. ${problem.detail}`}`;
}
