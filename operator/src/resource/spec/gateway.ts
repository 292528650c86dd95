/** The gateways, which run on the nodes of applications. */
import {
  boolean,
  choice,
  defaulted,
  integer,
  optional,
  record,
  repeated,
  type Rule,
  type ValueOf,
} from '../schema/description.ts';
import { objectName, selectorLabels } from '../schema/names.ts';
import { imageText } from './image.ts';
import { POD } from './pod.ts';
import { RESOURCES } from './resources.ts';
import { TOLERATIONS } from './scheduling.ts';
import {
  ALLOW_WITHOUT_TLS,
  EXPOSURE_FIELDS,
  EXPOSURE_RULES,
  hostText,
  METADATA_FIELDS,
  PORT,
  SERVICE_TYPE,
} from './service.ts';
import type { TLS } from './tls.ts';

/** A stopping gateway may wait this long too, which delays the shutdown of its node. */
const QUORUM_TIMEOUT_SECONDS_MAX = 600;
/** The limit of the gateway's `--linger-time`. */
const LINGER_SECONDS_MAX = 3_600;

const EXTERNAL_SERVICE = record(
  'Creates the Service <name>-gateway-external, through which Redis clients outside Kubernetes reach the gateways, and so all shards.',
  {
    type: defaulted(SERVICE_TYPE, 'LoadBalancer'),
    host: optional(
      hostText(
        "The DNS name or IP address that clients use. It is added to the gateways' certificate, if the operator or cert-manager issues that.",
      ),
    ),
    ...METADATA_FIELDS,
    nodePorts: optional(
      record('The node port. By default, Kubernetes assigns it.', {
        redis: optional(integer('The node port for Redis clients.', PORT)),
      }),
    ),
    ...EXPOSURE_FIELDS,
    allowWithoutTls: ALLOW_WITHOUT_TLS,
  },
  { rules: EXPOSURE_RULES },
);

export const GATEWAY = record(
  'The gateways, which run on each node by default, behind the Service <name>-gateway. Through them, commands run exactly once even if replicas fail.',
  {
    enabled: optional(
      boolean(
        'If false, the cluster has no gateways, and its Secrets lead to the replicas. The default is true. A cluster from before release 0.7.0 without spec.gateway gets gateways with its next image.',
      ),
    ),
    bind: optional(
      boolean(
        'Whether the host and uri in all Secrets of the cluster lead to the gateways. By default, they do in a new cluster, which becomes Ready only when its gateways are. In an existing cluster, they change once every node has a gateway. Unless bind is false or tolerations is set, gateways tolerate all taints except the NoExecute taint of Cilium.',
      ),
    ),
    image: optional(
      imageText(
        'The image of the gateways. The default is spec.image. If it is set, a new image of the replicas closes no connection.',
      ),
    ),
    nodeSelector: optional(
      selectorLabels('Labels that a node must have. Applications on other nodes cannot use the Service.'),
    ),
    tolerations: optional(TOLERATIONS),
    priorityClassName: optional(objectName('The PriorityClass of the gateways.')),
    resources: defaulted(
      { ...repeated(RESOURCES, 'spec.resources'), meaning: 'Resource requests and limits of each gateway.' },
      { requests: { cpu: '50m', memory: '128Mi' }, limits: { memory: '256Mi' } },
    ),
    prefer: optional(
      choice(
        'Which replica a gateway uses. With Nearest, the default, it uses a replica in its own zone if that is faster than the leader.',
        ['Nearest', 'Leader'],
      ),
    ),
    quorumTimeoutSeconds: defaulted(
      integer('How long requests wait for a quorum before the gateway closes their connection.', {
        min: 1,
        max: QUORUM_TIMEOUT_SECONDS_MAX,
      }),
      30,
    ),
    lingerSeconds: optional(
      integer(
        'How long a stopping gateway without a successor keeps serving applications. With 0, autoscalers may also evict it. The default is 120, or 0 with externalService.',
        { min: 0, max: LINGER_SECONDS_MAX },
      ),
    ),
    pod: optional({ ...repeated(POD, 'spec.pod'), meaning: 'Additions to the pods of the gateways.' }),
    externalService: optional(EXTERNAL_SERVICE),
    tlsSecretName: optional(
      objectName(
        'A Secret with tls.crt and tls.key for <name>-gateway.<namespace>.svc, signed by the CA of the cluster, for server authentication only. It is required with tls.secretName.',
      ),
    ),
    clientCertificateSecretName: optional(
      objectName(
        'A Secret with tls.crt and tls.key, which the gateways present to the replicas. It is required with tls.clientAuthoritySecretName.',
      ),
    ),
  },
);

export type GatewaySpec = ValueOf<typeof GATEWAY>;

type SpecRule = Rule<{ readonly gateway?: GatewaySpec; readonly tls?: ValueOf<typeof TLS> }>;

function requiredWith(field: keyof GatewaySpec, tlsField: keyof ValueOf<typeof TLS>, why: string): SpecRule {
  return {
    cel: `!has(self.gateway) || (has(self.gateway.enabled) && !self.gateway.enabled) || !has(self.tls) || !has(self.tls.${tlsField}) || has(self.gateway.${field})`,
    holds: ({ gateway, tls }) =>
      gateway === undefined ||
      gateway.enabled === false ||
      tls?.[tlsField] === undefined ||
      gateway[field] !== undefined,
    must: `must be set together with tls.${tlsField}, because ${why}`,
    field: `gateway.${field}`,
  };
}

/** Rules of the whole spec. They pass without `spec.gateway`, so that earlier specs stay valid. */
export const GATEWAY_RULES: readonly SpecRule[] = [
  requiredWith('tlsSecretName', 'secretName', 'gateways do not get the key of the replicas'),
  requiredWith(
    'clientCertificateSecretName',
    'clientAuthoritySecretName',
    'gateways are clients of the replicas',
  ),
];
