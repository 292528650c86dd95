/** The Services that clients use. */
import {
  boolean,
  choice,
  defaulted,
  integer,
  list,
  matching,
  optional,
  record,
  repeated,
  required,
  type Rule,
  text,
  type ValueOf,
} from '../schema/description.ts';
import { ownAnnotations, ownLabels, qualifiedName } from '../schema/names.ts';
import { cidr, isUnambiguous, unambiguousRanges } from './address-ranges.ts';

const RANGES_MAX = 64;
/** The maximum length of a DNS name. */
const HOST_CHARACTERS_MAX = 253;
export const PORT = { min: 1, max: 65_535 };

export function hostText(meaning: string) {
  return text(meaning, {
    charactersMax: HOST_CHARACTERS_MAX,
    rules: [
      matching(
        /^([a-z0-9]([-a-z0-9.]*[a-z0-9])?|[0-9a-f]*:[0-9a-f]*:[0-9a-f:]*)$/,
        'must be a DNS name in lower case or an IP address, without a port, such as kv.example.com',
      ),
    ],
  });
}

const EXTERNAL = record(
  'The address at which clients outside Kubernetes reach this Service, through a load balancer or NAT. Replicas announce it to Redis Cluster clients, so a change can trigger a rolling restart.',
  {
    host: required(
      hostText(
        'A DNS name or an IP address. It is added to the certificate that the operator or cert-manager issues.',
      ),
    ),
    redisPort: optional(
      integer(
        'The external port for Redis clients. Defaults to 6379, or to nodePorts.redis for a NodePort Service.',
        PORT,
      ),
    ),
    clusterPort: optional(
      integer(
        'The external port for Redis Cluster clients. Defaults to 5379, or to nodePorts.cluster for a NodePort Service.',
        PORT,
      ),
    ),
  },
);

function onlyWith(types: readonly string[], field: string): Rule<{ readonly type: string }> {
  return {
    cel: `!has(self.${field}) || self.type in ${JSON.stringify(types)}`,
    holds: (settings) => !(field in settings) || types.includes(settings.type),
    must: `must be absent unless the type is ${types.join(' or ')}`,
    field,
  };
}

export const SERVICE_TYPE = choice('The type of the Service.', ['ClusterIP', 'NodePort', 'LoadBalancer']);

export const METADATA_FIELDS = {
  labels: optional(ownLabels('Labels of the Service.')),
  annotations: optional(
    ownAnnotations('Annotations of the Service, for example for load balancers and DNS.'),
  ),
};

/** How a Service is reached from outside Kubernetes. */
export const EXPOSURE_FIELDS = {
  externalTrafficPolicy: optional(
    choice(
      'How the Service routes external traffic. Set it to Local to preserve the IP addresses of clients.',
      ['Cluster', 'Local'],
    ),
  ),
  loadBalancerClass: optional(qualifiedName('Which controller provides the load balancer.')),
  loadBalancerSourceRanges: optional(
    list('The client IP ranges that the load balancer allows.', cidr('A CIDR range.'), {
      itemsMax: RANGES_MAX,
      rules: [unambiguousRanges(isUnambiguous('each'))],
    }),
  ),
};

/** See `external-tls.ts`. */
export const ALLOW_WITHOUT_TLS = optional(
  boolean(
    'Whether the Service may be reachable from outside Kubernetes although spec.tls is not set. Passwords and data then travel in plaintext, so set it only for a trusted network.',
  ),
);

export const EXPOSURE_RULES = [
  onlyWith(['NodePort', 'LoadBalancer'], 'nodePorts'),
  onlyWith(['NodePort', 'LoadBalancer'], 'externalTrafficPolicy'),
  onlyWith(['LoadBalancer'], 'loadBalancerClass'),
  onlyWith(['LoadBalancer'], 'loadBalancerSourceRanges'),
];

export const SERVICE = record(
  'The Service for clients. It routes to all ready replicas, each of which accepts any request.',
  {
    type: defaulted(SERVICE_TYPE, 'ClusterIP'),
    ...METADATA_FIELDS,
    nodePorts: optional(
      record('The node ports. By default, Kubernetes assigns them.', {
        redis: optional(integer('The node port for Redis clients.', PORT)),
        http: optional(integer('The node port for HTTP clients.', PORT)),
        cluster: optional(integer('The node port for Redis Cluster clients.', PORT)),
      }),
    ),
    trafficDistribution: optional(
      choice(
        'Set it to lead new connections to a replica in the zone of the client, if one is ready. Both values mean the same, and work on every supported version of Kubernetes.',
        ['PreferSameZone', 'PreferClose'],
      ),
    ),
    ...EXPOSURE_FIELDS,
    external: optional(EXTERNAL),
    allowWithoutTls: ALLOW_WITHOUT_TLS,
  },
  {
    rules: [
      ...EXPOSURE_RULES,
      {
        cel: "self.type != 'NodePort' || !has(self.external) || (has(self.nodePorts) && has(self.nodePorts.redis) && has(self.nodePorts.cluster))",
        holds: ({ type, external, nodePorts }) =>
          type !== 'NodePort' ||
          external === undefined ||
          (nodePorts?.redis !== undefined && nodePorts.cluster !== undefined),
        must: 'must have the fields redis and cluster if a NodePort Service has an external address',
        field: 'nodePorts',
      },
    ],
  },
);

const LIKE_SERVICE = repeated(SERVICE, 'spec.service');

export const WRITE_SERVICE: typeof LIKE_SERVICE = {
  ...LIKE_SERVICE,
  meaning: 'Settings of the Service <name>-leader, which always exists. It routes to the leader.',
};

export const READ_SERVICE: typeof LIKE_SERVICE = {
  ...LIKE_SERVICE,
  meaning:
    'Creates the Service <name>-read. It routes to the ready followers, or to the leader if no follower is ready. Reads from followers are also linearizable.',
};

export type ServiceSettings = ValueOf<typeof SERVICE>;
