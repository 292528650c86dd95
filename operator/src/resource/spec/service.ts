/** The Services that clients use. */
import {
  choice,
  defaulted,
  integer,
  list,
  matching,
  optional,
  record,
  required,
  type Rule,
  text,
  type ValueOf,
} from '../schema/description.ts';
import { ownAnnotations, ownLabels, qualifiedName } from '../schema/names.ts';
import { cidr } from './network-policy.ts';

const RANGES_MAX = 64;
/** The maximum of DNS. */
const HOST_CHARACTERS_MAX = 253;
const PORT = { min: 1, max: 65_535 };

const EXTERNAL = record(
  'Where clients outside of Kubernetes reach this Service, through a load balancer or NAT. Replicas announce it to Redis Cluster clients, so a change can restart the pods one at a time.',
  {
    host: required(
      text(
        'A DNS name or an IP address. It enters the certificate that the operator or cert-manager issues.',
        {
          charactersMax: HOST_CHARACTERS_MAX,
          rules: [
            matching(
              /^([a-z0-9]([-a-z0-9.]*[a-z0-9])?|[0-9a-f]*:[0-9a-f]*:[0-9a-f:]*)$/,
              'must be a DNS name in lower case or an IP address, without a port, such as kv.example.com',
            ),
          ],
        },
      ),
    ),
    redisPort: optional(
      integer(
        'The port that leads to 6379. By default 6379, or nodePorts.redis with the type NodePort.',
        PORT,
      ),
    ),
    clusterPort: optional(
      integer(
        'The port that leads to 5379. By default 5379, or nodePorts.cluster with the type NodePort.',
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

export const SERVICE = record(
  'The Service for clients. It leads to all ready replicas; each of them accepts every request.',
  {
    type: defaulted(
      choice('The type of the Service.', ['ClusterIP', 'NodePort', 'LoadBalancer']),
      'ClusterIP',
    ),
    labels: optional(ownLabels('Labels of the Service.')),
    annotations: optional(
      ownAnnotations('Annotations of the Service, for example for load balancers and DNS.'),
    ),
    nodePorts: optional(
      record('Ports on the nodes. By default, Kubernetes chooses them.', {
        redis: optional(integer('For Redis clients.', PORT)),
        http: optional(integer('For HTTP clients.', PORT)),
        cluster: optional(integer('For Redis Cluster clients.', PORT)),
      }),
    ),
    externalTrafficPolicy: optional(choice('Local keeps the addresses of clients.', ['Cluster', 'Local'])),
    loadBalancerClass: optional(qualifiedName('Which controller provides the load balancer.')),
    loadBalancerSourceRanges: optional(
      list('The clients that the load balancer admits.', cidr('A range of addresses.'), {
        itemsMax: RANGES_MAX,
      }),
    ),
    external: optional(EXTERNAL),
  },
  {
    rules: [
      onlyWith(['NodePort', 'LoadBalancer'], 'nodePorts'),
      onlyWith(['NodePort', 'LoadBalancer'], 'externalTrafficPolicy'),
      onlyWith(['LoadBalancer'], 'loadBalancerClass'),
      onlyWith(['LoadBalancer'], 'loadBalancerSourceRanges'),
      {
        cel: "self.type != 'NodePort' || !has(self.external) || (has(self.nodePorts) && has(self.nodePorts.redis) && has(self.nodePorts.cluster))",
        holds: ({ type, external, nodePorts }) =>
          type !== 'NodePort' ||
          external === undefined ||
          (nodePorts?.redis !== undefined && nodePorts.cluster !== undefined),
        must: 'must have redis and cluster if a Service of the type NodePort has an external address',
        field: 'nodePorts',
      },
    ],
  },
);

export const WRITE_SERVICE: typeof SERVICE = {
  ...SERVICE,
  meaning:
    'Settings of the Service <name>-leader, which always exists. It leads to the leader, where writes are fastest.',
};

export const READ_SERVICE: typeof SERVICE = {
  ...SERVICE,
  meaning:
    'Creates the Service <name>-read. It leads to the ready followers, whose reads are linearizable too, or to the leader if there is none.',
};

export type ServiceSettings = ValueOf<typeof SERVICE>;
