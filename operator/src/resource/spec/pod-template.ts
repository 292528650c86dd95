/**
 * Any part of a Kubernetes pod. Only the fields that a rule needs are described: the whole schema of a pod
 * would make the definition too large for `kubectl apply`. The API server validates the others as a part of
 * the StatefulSet.
 */
import { PORTS } from '../ports.ts';
import {
  boolean,
  choice,
  integer,
  list,
  openRecord,
  optional,
  record,
  required,
  type Rule,
  text,
  type ValueOf,
} from '../schema/description.ts';
import { ownAnnotations, ownLabels } from '../schema/names.ts';
import { isOwnVariable } from './pod.ts';

/** Low enough for the API server to evaluate the rules. */
const CONTAINERS_MAX = 8;
const VOLUMES_MAX = 16;
const ITEMS_MAX = 64;
const ARGUMENT_CHARACTERS_MAX = 65_536;
const NAME = { charactersMin: 1, charactersMax: 63 };
const PATH = { charactersMax: 512 };
const NUMBER = { min: 0, max: 2 ** 31 - 1 };
/**
 * A stopping replica drains for 5 s, transfers leadership for up to 2 s and finishes requests for up to 5 s.
 */
const GRACE_SECONDS_MIN = 15;

const OWN_VOLUMES: readonly string[] = [
  'data',
  'orders',
  'cluster-secret',
  'auth',
  'tls',
  'client-authority',
];
/** A mount there would hide the replica's data, credentials or program. */
const OWN_PATHS =
  /^[/]*((data|opt[/]paxoskv|(var[/])?run[/]paxoskv)([/].*)?|(var[/])?run|opt|usr([/]local([/]bin)?)?)?[/]*$/;

const AS_USUAL = 'As in a pod.';
const ANY_OBJECT = optional(openRecord(AS_USUAL, {}));
const ANY_TEXT = optional(text(AS_USUAL, PATH));
const ANY_NUMBER = optional(integer(AS_USUAL, NUMBER));
const WORDS = optional(
  list(AS_USUAL, text(AS_USUAL, { charactersMax: ARGUMENT_CHARACTERS_MAX }), { itemsMax: ITEMS_MAX }),
);

function absent(field: string, reason: string): Rule<object> {
  return {
    cel: `!has(self.${field})`,
    holds: (value) => !(field in value),
    must: `must be absent: ${reason}`,
    field,
  };
}

function noneOf<Value>(taken: readonly Value[], reason: string): Rule<Value> {
  return {
    cel: `!(self in ${JSON.stringify(taken)})`,
    holds: (value) => !taken.includes(value),
    must: `must not be ${taken.join(' or ')}: ${reason}`,
  };
}

const PORT = openRecord(AS_USUAL, {
  name: optional(
    text(AS_USUAL, {
      ...NAME,
      rules: [noneOf(Object.keys(PORTS), 'the Services use these port names')],
    }),
  ),
  containerPort: required(
    integer(AS_USUAL, {
      min: 1,
      max: 65_535,
      rules: [noneOf<number>(Object.values(PORTS), 'the replica uses these ports')],
    }),
  ),
});

const MOUNT = openRecord(
  AS_USUAL,
  {
    name: required(text(AS_USUAL, NAME)),
    mountPath: required(text(AS_USUAL, PATH)),
    readOnly: optional(boolean(AS_USUAL)),
  },
  {
    rules: [
      {
        cel: "self.name != 'data' || (has(self.readOnly) && self.readOnly)",
        holds: ({ name, readOnly }) => name !== 'data' || readOnly === true,
        must: 'must be true for the volume data: only the replica may write to it',
        field: 'readOnly',
      },
    ],
  },
);
const MOUNTS = optional(list(AS_USUAL, MOUNT, { itemsMax: VOLUMES_MAX, keys: ['mountPath'] }));
const CONTAINER_PORTS = optional(list(AS_USUAL, PORT, { itemsMax: ITEMS_MAX }));

/** What the operator decides for the container `node`. */
const REPLICA_FIELDS = {
  image: ANY_TEXT,
  imagePullPolicy: ANY_TEXT,
  command: WORDS,
  args: WORDS,
  workingDir: ANY_TEXT,
  restartPolicy: ANY_TEXT,
  ports: CONTAINER_PORTS,
  resources: ANY_OBJECT,
  securityContext: ANY_OBJECT,
  lifecycle: ANY_OBJECT,
  startupProbe: ANY_OBJECT,
  livenessProbe: ANY_OBJECT,
  readinessProbe: ANY_OBJECT,
};

const CONTAINER = openRecord(
  'A sidecar, or additions to the container "node", which runs the replica.',
  {
    name: required(
      text(AS_USUAL, { ...NAME, rules: [noneOf(['prepare'], 'the operator uses this container name')] }),
    ),
    env: optional(
      list(AS_USUAL, openRecord(AS_USUAL, { name: required(text(AS_USUAL, PATH)) }), {
        itemsMax: ITEMS_MAX,
        keys: ['name'],
      }),
    ),
    volumeMounts: MOUNTS,
    ...REPLICA_FIELDS,
  },
  {
    rules: [
      {
        cel: "self.name == 'node' || has(self.image)",
        holds: ({ name, image }) => name === 'node' || image !== undefined,
        must: "must be set for a sidecar; the replica's container has the name node",
        field: 'image',
      },
      ...Object.keys(REPLICA_FIELDS).map((field) => ({
        cel: `self.name != 'node' || !has(self.${field})`,
        holds: (container: { readonly name: string }) => container.name !== 'node' || !(field in container),
        must: `must be absent in the container node: ${/^(image|resources)/.test(field) ? `set spec.${field}` : 'the operator manages this field'}`,
        field,
      })),
      {
        cel: "self.name != 'node' || !has(self.env) || self.env.all(each, each.name != 'POD_NAME' && !each.name.startsWith('PAXOSCTL_'))",
        holds: ({ name, env = [] }) => name !== 'node' || !env.some((each) => isOwnVariable(each.name)),
        must: 'must not have POD_NAME or names that begin with PAXOSCTL_ in the container node: the operator sets them',
        field: 'env',
      },
      {
        cel: `self.name != 'node' || !has(self.volumeMounts) || self.volumeMounts.all(each, !each.mountPath.matches(r'${OWN_PATHS.source}'))`,
        holds: ({ name, volumeMounts = [] }) =>
          name !== 'node' || !volumeMounts.some(({ mountPath }) => OWN_PATHS.test(mountPath)),
        must: 'must not hide /data, /opt/paxoskv, /run/paxoskv or /usr/local/bin in the container node: choose a path such as /mnt/extra',
        field: 'volumeMounts',
      },
    ],
  },
);

const INIT_CONTAINER = openRecord(
  'With restartPolicy Always, a sidecar that starts before the replica and stops after it.',
  {
    name: required(
      text(AS_USUAL, {
        ...NAME,
        rules: [noneOf(['node', 'prepare'], 'the operator uses these container names')],
      }),
    ),
    image: required(text(AS_USUAL, PATH)),
    ports: CONTAINER_PORTS,
    volumeMounts: MOUNTS,
  },
);

const VOLUME = openRecord(AS_USUAL, {
  name: required(
    text(AS_USUAL, { ...NAME, rules: [noneOf(OWN_VOLUMES, 'the operator uses these volume names')] }),
  ),
});

const USER_FIELDS = { runAsUser: ANY_NUMBER, runAsGroup: ANY_NUMBER, fsGroup: ANY_NUMBER };
const SECURITY_CONTEXT = openRecord(AS_USUAL, USER_FIELDS, {
  rules: Object.keys(USER_FIELDS).map((field) =>
    absent(field, "the replica's files belong to its user; a sidecar can have its own securityContext"),
  ),
});

interface Mounting {
  readonly containers?: readonly ValueOf<typeof CONTAINER>[];
  readonly initContainers?: readonly ValueOf<typeof INIT_CONTAINER>[];
  readonly volumes?: readonly ValueOf<typeof VOLUME>[];
}

function mountsExist(field: 'containers' | 'initContainers'): Rule<Mounting> {
  return {
    cel:
      `!has(self.${field}) || self.${field}.all(each, !has(each.volumeMounts) || each.volumeMounts.all(mount, ` +
      `mount.name in ${JSON.stringify(OWN_VOLUMES)} || (has(self.volumes) && self.volumes.exists(volume, volume.name == mount.name))))`,
    holds: ({ [field]: containers = [], volumes = [] }) =>
      containers
        .flatMap(({ volumeMounts = [] }) => volumeMounts)
        .every(({ name }) => OWN_VOLUMES.includes(name) || volumes.some((volume) => volume.name === name)),
    must: 'must mount only volumes that exist: add the missing one to podTemplate.spec.volumes',
    field,
  };
}

const POD_SPEC = openRecord(
  'A partial pod spec. Its containers, init containers and volumes are added to the pod that the ' +
    'operator generates. Its securityContext is merged with the generated securityContext. Its other ' +
    'fields override the generated values. Settings that would break a replica are rejected.',
  {
    containers: optional(list('Sidecars.', CONTAINER, { itemsMax: CONTAINERS_MAX, keys: ['name'] })),
    initContainers: optional(
      list("These run before the operator's init container.", INIT_CONTAINER, {
        itemsMax: CONTAINERS_MAX,
        keys: ['name'],
      }),
    ),
    volumes: optional(list('Additional volumes.', VOLUME, { itemsMax: VOLUMES_MAX, keys: ['name'] })),
    securityContext: optional(SECURITY_CONTEXT),
    terminationGracePeriodSeconds: optional(
      integer('The time that a replica has to shut down gracefully.', { ...NUMBER, min: GRACE_SECONDS_MIN }),
    ),
    restartPolicy: optional(choice('A replica always restarts.', ['Always'])),
    dnsPolicy: optional(
      text(AS_USUAL, {
        ...NAME,
        rules: [noneOf(['Default'], 'replicas find each other through the cluster DNS')],
      }),
    ),
    hostNetwork: optional(boolean(AS_USUAL)),
    hostname: ANY_TEXT,
    subdomain: ANY_TEXT,
    nodeName: ANY_TEXT,
    activeDeadlineSeconds: ANY_NUMBER,
  },
  {
    rules: [
      absent('hostNetwork', 'all replicas use the same ports; use spec.service for external clients'),
      absent('hostname', 'replicas find each other by the names of their pods'),
      absent('subdomain', 'replicas find each other by the names of their pods'),
      absent('nodeName', 'all replicas would run on one node; set nodeSelector or affinity'),
      absent('activeDeadlineSeconds', 'replicas would stop without regard to the quorum'),
      mountsExist('containers'),
      mountsExist('initContainers'),
    ],
  },
);

export const POD_TEMPLATE = record(
  "Sidecars, volumes and other settings of the replicas' pods. A change restarts the pods one at a time.",
  {
    metadata: optional(
      record('Metadata of the pods.', {
        labels: optional(ownLabels('Additional labels.')),
        annotations: optional(ownAnnotations('Additional annotations.')),
      }),
    ),
    spec: optional(POD_SPEC),
  },
);

export type PodAdditions = ValueOf<typeof POD_SPEC>;
