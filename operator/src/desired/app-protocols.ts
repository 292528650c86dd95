/**
 * Declares the protocol of each Service port. Without `appProtocol`, a service mesh guesses it from the
 * port's name, and would parse TLS on the port `http` as HTTP.
 */
import type { V1Service } from '@kubernetes/client-node';
import type { Owned } from './owned-object.ts';
import type { ClusterTls } from './tls-settings.ts';

/** The Redis ports are opaque, because the Redis proxies of meshes support only some of the commands. */
export function withAppProtocols(service: Owned<V1Service>, tls: ClusterTls): Owned<V1Service> {
  const ports = (service.spec?.ports ?? []).map((port) =>
    Object.assign({ appProtocol: port.name === 'http' ? httpProtocol(tls) : 'tcp' }, port),
  );
  return { ...service, spec: { ...service.spec, ports } };
}

/** While the pods accept both TLS and plaintext, the port is opaque too. */
function httpProtocol({ pods, isRequired }: ClusterTls): string {
  if (isRequired) return 'https';
  return pods === undefined ? 'http' : 'tcp';
}
