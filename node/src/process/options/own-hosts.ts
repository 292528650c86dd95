/** The names under which a replica is known, for the check of Host headers. */
import { existsSync, readFileSync } from 'node:fs';

/** The name of a pod leaves out the domain of its Kubernetes cluster, which is among the search domains. */
export function ownHostsOf(hosts: readonly string[], resolverFile = '/etc/resolv.conf'): string[] {
  const pods = hosts.filter((host) => host.endsWith('.svc'));
  const text = pods.length > 0 && existsSync(resolverFile) ? readFileSync(resolverFile, 'utf8') : '';
  const searched = /^search\s.*$/m.exec(text)?.[0].split(/\s+/) ?? [];
  const domains = searched.filter((name) => name.startsWith('svc.')).map((name) => name.slice('svc'.length));
  return [...new Set([...hosts, ...pods.flatMap((pod) => domains.map((domain) => pod + domain))])];
}
