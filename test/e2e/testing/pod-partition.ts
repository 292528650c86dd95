/**
 * Cuts a pod off from some other pods, while the kubelet, the operator and clients still reach it. A
 * NetworkPolicy would not do, because it may spare existing connections. Instead, an ephemeral container adds
 * blackhole routes to the pod's own network namespace.
 */
import { mustKubectl } from '../../testing/api-server.ts';
import { NODE_IMAGE } from '../../../scripts/kubernetes/images.ts';
import type { Namespace, Pod } from './kube.ts';
import { untilTrue } from './waiting.ts';

const CONTAINER = 'partition';
const START_MS = 60_000;
/**
 * Sends the netlink messages of `ip route add|delete blackhole ADDRESS`. The image has Perl, but not `ip`.
 */
const ROUTES = `
use Socket qw(AF_INET AF_INET6 SOCK_RAW inet_pton);
my ($AF_NETLINK, $MAIN_TABLE, $STATIC, $BLACKHOLE, $DESTINATION) = (16, 254, 4, 6, 1);
my ($NEW_ROUTE, $DELETE_ROUTE, $ACKNOWLEDGED_REQUEST, $CREATE) = (24, 25, 5, 0x400);
my ($type, $flags) = shift(@ARGV) eq 'add' ? ($NEW_ROUTE, $CREATE) : ($DELETE_ROUTE, 0);
socket(my $kernel, $AF_NETLINK, SOCK_RAW, 0) or die "socket: $!";
for my $text (@ARGV) {
  my $family = $text =~ /:/ ? AF_INET6 : AF_INET;
  my $address = inet_pton($family, $text);
  my $route = pack('C8 L', $family, 8 * length($address), 0, 0, $MAIN_TABLE, $STATIC, 0, $BLACKHOLE, 0)
    . pack('S S', 4 + length($address), $DESTINATION) . $address;
  my $header = pack('L S S L L', 16 + length($route), $type, $flags | $ACKNOWLEDGED_REQUEST, 0, 0);
  send($kernel, $header . $route, 0) or die "send: $!";
  recv($kernel, my $answer, 1024, 0);
  $! = -unpack('x16 l', $answer);
  die "route to $text: $!" if $!;
}`;

export interface Partition {
  begin(): Promise<unknown>;
  end(): Promise<unknown>;
}

export async function preparePartition(
  namespace: Namespace,
  name: string,
  others: readonly Pod[],
): Promise<Partition> {
  // The restricted standard, which the story's namespace starts with, does not allow NET_ADMIN.
  await mustKubectl([
    'label',
    '--overwrite',
    'namespace',
    namespace.name,
    'pod-security.kubernetes.io/enforce=privileged',
  ]);
  const container = {
    name: CONTAINER,
    image: NODE_IMAGE,
    imagePullPolicy: 'IfNotPresent',
    command: ['perl', '-e', '$SIG{TERM} = sub { exit }; sleep'],
    securityContext: {
      runAsUser: 0,
      runAsNonRoot: false,
      capabilities: { drop: ['ALL'], add: ['NET_ADMIN'] },
    },
  };
  const pod = await namespace.get<Pod>('pod', name);
  await mustKubectl(
    ['replace', '--raw', `/api/v1/namespaces/${namespace.name}/pods/${name}/ephemeralcontainers`, '-f', '-'],
    { ...pod, metadata: { name }, spec: { ...pod.spec, ephemeralContainers: [container] } },
  );
  const exec = ['exec', name, `--container=${CONTAINER}`, '--'];
  await untilTrue(
    `the container ${CONTAINER} runs`,
    START_MS,
    async () => (await namespace.run(...exec, 'true')).accepted,
  );
  const addresses = others.flatMap(({ status }) => status.podIP ?? []);
  return {
    begin: () => namespace.must(...exec, 'perl', '-e', ROUTES, 'add', ...addresses),
    end: () => namespace.must(...exec, 'perl', '-e', ROUTES, 'delete', ...addresses),
  };
}
