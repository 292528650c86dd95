/** The other cluster of a primary and its standby. The roles are never part of the spec. */
import {
  boolean,
  defaulted,
  integer,
  list,
  matching,
  optional,
  record,
  repeated,
  type Rule,
  text,
  type ValueOf,
} from '../schema/description.ts';
import { objectName } from '../schema/names.ts';
import { archiveLocation } from './archive-location.ts';
import { clusterIdText } from './backup.ts';
import { policyPeers } from './network-policy.ts';
import { RESOURCES } from './resources.ts';
import { EXPOSURE_FIELDS, EXPOSURE_RULES, hostText, METADATA_FIELDS, PORT, SERVICE_TYPE } from './service.ts';

/** One for each replica of the largest cluster. */
const ADDRESSES_MAX = 7;
/** A DNS name, a colon and a port. */
const ENDPOINT_CHARACTERS_MAX = 259;

function endpoints(meaning: string, example: string) {
  const endpoint = text('A host and a port.', {
    charactersMax: ENDPOINT_CHARACTERS_MAX,
    rules: [
      matching(
        /^([a-z0-9]([-a-z0-9.]*[a-z0-9])?|\x5b[0-9a-f:]+\x5d):[1-9][0-9]{0,4}$/,
        `must be a host and a port without a scheme, such as ${example}`,
      ),
    ],
  });
  return list(meaning, endpoint, { itemsMin: 1, itemsMax: ADDRESSES_MAX });
}

function onlyWithEndpoints(field: string): Rule<object> {
  return {
    cel: `!has(self.${field}) || has(self.endpoints)`,
    holds: (source) => !(field in source) || 'endpoints' in source,
    must: 'must be absent unless endpoints is set',
    field,
  };
}

const SOURCE = record(
  'The other cluster. A standby follows it, and a primary needs it for a switchover. A change does not restart the replicas.',
  {
    endpoints: optional(
      endpoints(
        'Addresses of its admin port, usually that of its Service <name>-replication. Connections always use TLS.',
        'kv.example.com:9379',
      ),
    ),
    secretName: optional(
      objectName(
        'A Secret with its read-only secret in the key "secret", and its CA in ca.crt: a copy of its Secret <name>-replication.',
      ),
    ),
    authoritySecretName: optional(objectName('A Secret with its ca.crt, if that is not in secretName.')),
    serverName: optional(hostText('The name in its certificate. Defaults to the host of each endpoint.')),
    gatewayEndpoints: optional(
      endpoints(
        'Addresses of its Redis port. With them, the gateways of this cluster use whichever cluster is the primary.',
        'kv.example.com:6379',
      ),
    ),
    archive: optional(
      repeated(
        archiveLocation('Its backup.destination. Together with endpoints, the archive bridges long outages.'),
        'spec.backup.destination',
      ),
    ),
    clusterId: optional(
      clusterIdText(
        'Its status.clusterId. Set it to seed from a location that contains archives of several clusters.',
      ),
    ),
  },
  {
    rules: [
      {
        cel: 'has(self.endpoints) || has(self.archive)',
        holds: (source) => source.endpoints !== undefined || source.archive !== undefined,
        must: 'must have endpoints, archive or both',
      },
      {
        cel: '!has(self.endpoints) || has(self.secretName)',
        holds: (source) => source.endpoints === undefined || source.secretName !== undefined,
        must: 'must be set together with endpoints, because the other cluster requires its read-only secret',
        field: 'secretName',
      },
      ...['secretName', 'authoritySecretName', 'serverName', 'gatewayEndpoints'].map(onlyWithEndpoints),
    ],
  },
);

const ACCESS = record(
  'Lets the other cluster read this one, through the Service <name>-replication and with a read-only secret. Adding or removing this field restarts the pods one at a time.',
  {
    secretName: optional(
      objectName(
        'A Secret with the read-only secret in the key "secret". By default, the operator creates <name>-replication with a random secret and ca.crt.',
      ),
    ),
    hosts: optional(
      list(
        'External names and addresses of the Service. They are added to the certificate that the operator or cert-manager issues.',
        hostText('A DNS name or an IP address.'),
        { itemsMax: ADDRESSES_MAX },
      ),
    ),
    gateways: optional(
      boolean('Whether the Service also has the Redis port, for the gateways of the other cluster.'),
    ),
    from: optional(
      policyPeers(
        'The sources that the NetworkPolicy admits to the ports of the Service. By default, it admits all sources to the admin port, and networkPolicy.clients to the Redis port.',
      ),
    ),
    service: optional(
      record(
        'Settings of the Service <name>-replication.',
        {
          type: defaulted(SERVICE_TYPE, 'ClusterIP'),
          ...METADATA_FIELDS,
          nodePorts: optional(
            record('The node ports. By default, Kubernetes assigns them.', {
              admin: optional(integer('The node port for the replicator.', PORT)),
              redis: optional(integer('The node port for gateways.', PORT)),
            }),
          ),
          ...EXPOSURE_FIELDS,
        },
        { rules: EXPOSURE_RULES },
      ),
    ),
  },
);

export const STANDBY = record(
  'Pairs this cluster with another one, as its standby or as its primary. Changing or removing this field never changes the role.',
  {
    source: optional(SOURCE),
    seed: optional(
      boolean(
        'Whether a cluster without data copies the source and becomes its standby, which is the default. With false, it starts as an empty primary, so that you can create both clusters at once. This field has no effect once the cluster has data, or together with bootstrap.',
      ),
    ),
    access: optional(ACCESS),
    resources: defaulted(
      {
        ...repeated(RESOURCES, 'spec.resources'),
        meaning: 'Resource requests and limits of the replicator, the pod that copies the log.',
      },
      { requests: { cpu: '50m', memory: '256Mi' } },
    ),
  },
  {
    rules: [
      {
        cel: 'has(self.source) || has(self.access)',
        holds: ({ source, access }) => source !== undefined || access !== undefined,
        must: 'must have source, access or both',
      },
    ],
  },
);

export type StandbySpec = ValueOf<typeof STANDBY>;
export type StandbySource = ValueOf<typeof SOURCE>;

/** Rules of the whole spec. */
export const STANDBY_RULES: readonly Rule<{
  readonly standby?: StandbySpec;
  readonly tls?: object;
}>[] = [
  {
    cel: 'has(self.tls) || !has(self.standby) || !(has(self.standby.access) || (has(self.standby.source) && has(self.standby.source.endpoints)))',
    holds: ({ tls, standby }) =>
      tls !== undefined || (standby?.access ?? standby?.source?.endpoints) === undefined,
    must: 'must be set together with standby.access and standby.source.endpoints, because all data passes between the clusters: enable TLS, or follow only an archive',
    field: 'tls',
  },
];
