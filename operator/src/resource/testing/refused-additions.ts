/** Pod templates that would break a replica, and Services that Kubernetes would refuse. */
const POD = 'spec.podTemplate.spec';

const pod = (what: string, spec: object, path: string, must = 'must be absent') => ({
  what,
  spec: { podTemplate: { spec } },
  path: `${POD}.${path}`,
  must,
});
const replica = (what: string, fields: object, path: string, must: string) =>
  pod(what, { containers: [{ name: 'node', ...fields }] }, `containers[0].${path}`, must);
const sidecar = (what: string, fields: object, path: string, must: string) =>
  replica(what, { name: 'side', image: 'side:1', ...fields }, path, must);
const service = (what: string, writeService: object, path: string, must: string) => ({
  what,
  spec: { writeService },
  path: `spec.writeService.${path}`,
  must,
});

export const REFUSED_ADDITIONS = [
  pod("the node's network", { hostNetwork: true }, 'hostNetwork'),
  pod('one node for all pods', { nodeName: 'a' }, 'nodeName'),
  pod('another user', { securityContext: { runAsUser: 1 } }, 'securityContext.runAsUser'),
  pod("the node's DNS", { dnsPolicy: 'Default' }, 'dnsPolicy', 'must not be Default'),
  pod(
    'another volume named data',
    { volumes: [{ name: 'data', emptyDir: {} }] },
    'volumes[0].name',
    'must not be data',
  ),
  pod(
    'another container named prepare',
    { initContainers: [{ name: 'prepare', image: 'a:1' }] },
    'initContainers[0].name',
    'must not be node or prepare',
  ),
  pod(
    'a mount without a volume',
    { containers: [{ name: 'node', volumeMounts: [{ name: 'a', mountPath: '/a' }] }] },
    'containers',
    'must mount only volumes that exist',
  ),
  replica('other arguments for the replica', { args: ['--dir=/tmp'] }, 'args', 'must be absent'),
  replica(
    "the replica's resources in the template",
    { resources: {} },
    'resources',
    'must be absent in the container node: set spec.resources',
  ),
  replica('POD_NAME in the template', { env: [{ name: 'POD_NAME' }] }, 'env', 'must not have POD_NAME'),
  ...['/data/replica', '/opt', '/run/'].map((mountPath) =>
    replica(
      `a mount at ${mountPath}`,
      { volumeMounts: [{ name: 'auth', mountPath }] },
      'volumeMounts',
      'must not hide',
    ),
  ),
  replica('a sidecar without an image', { name: 'side' }, 'image', 'must be set for a sidecar'),
  sidecar(
    "a sidecar on the replica's port",
    { ports: [{ containerPort: 6379 }] },
    'ports[0].containerPort',
    'must not be 6379',
  ),
  sidecar(
    'a sidecar that can write the data',
    { volumeMounts: [{ name: 'data', mountPath: '/a' }] },
    'volumeMounts[0].readOnly',
    'must be true',
  ),
  service('node ports of a ClusterIP', { nodePorts: { redis: 30_379 } }, 'nodePorts', 'must be absent'),
  service(
    'an external address with random node ports',
    { type: 'NodePort', external: { host: 'a' } },
    'nodePorts',
    'must have the fields redis and cluster',
  ),
  service(
    'an external host with a port',
    { external: { host: 'db:6379' } },
    'external.host',
    'must be a DNS name',
  ),
];
