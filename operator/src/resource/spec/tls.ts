/** Certificates of the replicas. */
import {
  boolean,
  choice,
  defaulted,
  optional,
  record,
  required,
  text,
  matching,
  type Transition,
} from '../schema/description.ts';
import { objectName } from '../schema/names.ts';

const CERT_MANAGER_GROUP = 'cert-manager.io';

const ISSUER = record(
  'The issuer of the certificate. It must provide ca.crt.',
  {
    name: required(objectName('The name of the issuer.')),
    kind: defaulted(
      text('The kind of the issuer.', {
        charactersMin: 1,
        charactersMax: 63,
      }),
      'Issuer',
    ),
    group: defaulted(
      text('The API group of the issuer.', {
        charactersMax: 253,
        rules: [matching(/^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/, 'must be an API group such as cert-manager.io')],
      }),
      CERT_MANAGER_GROUP,
    ),
  },
  {
    rules: [
      {
        cel: `self.group != '${CERT_MANAGER_GROUP}' || self.kind in ['Issuer', 'ClusterIssuer']`,
        holds: ({ group, kind }) =>
          group !== CERT_MANAGER_GROUP || ['Issuer', 'ClusterIssuer'].includes(kind),
        must: 'must be Issuer or ClusterIssuer, unless group names an external issuer',
        field: 'kind',
      },
    ],
  },
);

export const TLS = record(
  'Enables TLS on all ports. To enable or disable TLS on an existing cluster, set allowPlaintext first.',
  {
    managed: optional(
      boolean(
        'Whether the operator issues and renews the certificate, using its own CA. Clients find ca.crt ' +
          'in the Secret that status.binding names.',
      ),
    ),
    secretName: optional(
      objectName(
        'A Secret in the same namespace with tls.crt, tls.key and ca.crt. The certificate must be valid for *.<name>-peers.<namespace>.svc and for the DNS names of the Services. It must allow both server and client authentication.',
      ),
    ),
    certManager: optional(
      record('Uses cert-manager to issue the certificate into the Secret <name>-tls.', {
        issuerRef: required(ISSUER),
        setCommonName: optional(
          boolean(
            "Whether to request the Service's DNS name as the common name, which some issuers require.",
          ),
        ),
        keyAlgorithm: optional(
          choice('The type of the keys: ECDSA (P-256, the default) or RSA (2048 bits).', ['ECDSA', 'RSA']),
        ),
      }),
    ),
    allowPlaintext: optional(
      boolean(
        'Whether all ports also accept plaintext connections, so that clients can switch to TLS gradually.',
      ),
    ),
    clientAuthoritySecretName: optional(
      objectName('A Secret with ca.crt. If it is set, clients must present a certificate signed by this CA.'),
    ),
  },
  {
    rules: [
      {
        cel: `[has(self.secretName), has(self.certManager), ${isSet('self.managed')}].exists_one(given, given)`,
        holds: ({ secretName, certManager, managed }) =>
          [secretName !== undefined, certManager !== undefined, managed === true].filter(Boolean).length ===
          1,
        must: 'must have exactly one certificate source: set secretName, set certManager, or set managed to true',
      },
    ],
  },
);

/**
 * Transition rules for the whole spec. They are needed because clients cannot all switch their TLS settings
 * at the same moment as the pods. A shard may skip a version of its cluster's spec, so it is exempt.
 */
export const TLS_TRANSITIONS: readonly Transition[] = [
  {
    cel: `has(self.shardOf) || has(oldSelf.tls) || !has(self.tls) || ${isSet('self.tls.allowPlaintext')}`,
    must: 'must be added with allowPlaintext: true, since clients without TLS would be locked out: remove allowPlaintext when all of them use TLS',
    field: 'tls',
  },
  {
    cel: `has(self.shardOf) || has(self.tls) || !has(oldSelf.tls) || ${isSet('oldSelf.tls.allowPlaintext')}`,
    must: 'must have allowPlaintext: true before it is removed, since clients with TLS would be locked out: set that first, and move the clients to plaintext',
    field: 'tls',
  },
];

/** A CEL expression for an optional boolean. */
function isSet(field: string): string {
  return `(has(${field}) && ${field})`;
}
