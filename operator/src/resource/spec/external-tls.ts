/**
 * A Service for clients outside Kubernetes needs TLS, or an explicit exception. The API server checks this only
 * for a Service that a change exposes, and the parser never does, so that stored resources stay valid.
 * `standby.access` needs TLS without exception, by a rule of its own.
 */
import type { Rule } from '../schema/description.ts';

/** Each function returns a CEL expression about the spec that it is given. */
const EXPOSED_SERVICES: Readonly<Record<string, (spec: string) => string>> = {
  service: (spec) => hasExternalAddress(`${spec}.service`),
  writeService: (spec) => hasExternalAddress(`${spec}.writeService`),
  readService: (spec) => hasExternalAddress(`${spec}.readService`),
  'gateway.externalService': (spec) => `has(${spec}.gateway) && has(${spec}.gateway.externalService)`,
};

function hasExternalAddress(service: string): string {
  return `has(${service}) && (${service}.type != 'ClusterIP' || has(${service}.external))`;
}

export const EXTERNAL_TLS_RULES: readonly Rule<object>[] = Object.entries(EXPOSED_SERVICES).map(
  ([field, isExposed]) => {
    const isUnprotected = (spec: string): string =>
      `(!has(${spec}.tls) && ${isExposed(spec)} && !(has(${spec}.${field}.allowWithoutTls) && ${spec}.${field}.allowWithoutTls))`;
    const old = 'oldSelf.value()';
    return {
      cel: `!${isUnprotected('self')} || (oldSelf.hasValue() && ${isUnprotected(old)} && ${old}.${field}.type == self.${field}.type)`,
      optionalOldSelf: true,
      holds: () => true,
      must: `must not be reachable from outside Kubernetes without spec.tls, since passwords and data would travel in plaintext: enable TLS, or set ${field}.allowWithoutTls to true if the network is trusted`,
      field,
    };
  },
);
