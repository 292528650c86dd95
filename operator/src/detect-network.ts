/** Derives the cluster domain and the IP family from what the kubelet gives the operator's own pod. */
import { existsSync, readFileSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { InvalidInput } from '../../node/lib/errors.ts';
import { type ClusterNetwork, DEFAULT_NETWORK } from './desired/cluster-network.ts';

type Variables = Readonly<Record<string, string | undefined>>;

export interface ResolverFiles {
  readonly hosts: string;
  readonly resolvConf: string;
}

const DOMAIN = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;

export function readResolverFiles(): ResolverFiles {
  return { hosts: textOf('/etc/hosts'), resolvConf: textOf('/etc/resolv.conf') };
}

function textOf(file: string): string {
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}

/** Throws `InvalidInput` if a variable that overrides the detection is invalid. */
export function detectNetwork(env: Variables, { hosts, resolvConf }: ResolverFiles): ClusterNetwork {
  return { domain: domainOf(env, resolvConf), listenHost: usesIPv6(env, hosts) ? '::' : '0.0.0.0' };
}

/** The search list of a pod begins with `NAMESPACE.svc.DOMAIN svc.DOMAIN`. */
function domainOf(env: Variables, resolvConf: string): string {
  const given = env['PAXOSKV_CLUSTER_DOMAIN'] ?? '';
  if (DOMAIN.test(given)) return given;
  if (given !== '')
    throw new InvalidInput(
      'PAXOSKV_CLUSTER_DOMAIN',
      given,
      'must be a lower-case DNS name, such as cluster.local',
    );
  const found = /^search\s+[^\s.]+\.svc\.(\S+)\s+svc\.\1(?:\s|$)/m.exec(resolvConf)?.[1];
  return found?.toLowerCase().replace(/\.$/, '') ?? DEFAULT_NETWORK.domain;
}

/** Clients use the primary family of Services. Probes and the operator use that of pods, which may differ. */
function usesIPv6(env: Variables, hosts: string): boolean {
  const given = env['PAXOSKV_IP_FAMILY'] ?? '';
  if (given === 'IPv4' || given === 'IPv6') return given === 'IPv6';
  if (given !== '') throw new InvalidInput('PAXOSKV_IP_FAMILY', given, 'must be IPv4 or IPv6');
  const { KUBERNETES_SERVICE_HOST: serviceAddress, HOSTNAME: pod } = env;
  if (serviceAddress === undefined) return false;
  // The kubelet lists the pod's primary address first.
  const lines = hosts.split('\n').map((line) => line.split(/\s+/));
  const [podAddress = ''] = lines.find((words) => pod !== undefined && words.includes(pod)) ?? [];
  return isIPv6(serviceAddress) || isIPv6(podAddress);
}
