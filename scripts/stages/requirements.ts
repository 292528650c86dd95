/** The programs and privileges that stages need, and how to detect them. */
import { spawnSync } from 'node:child_process';

/** A shell command that succeeds if the requirement is met, and what to do if it is not. */
const REQUIREMENTS = {
  btrfs: ['mkfs.btrfs --version', 'install btrfs-progs'],
  cgroups: [
    'test -w /sys/fs/cgroup/memory || test -w /sys/fs/cgroup/cgroup.subtree_control',
    'run as root on a machine with writable memory cgroups',
  ],
  chromium: ['test -x "${CHROMIUM:-/usr/bin/chromium}"', 'install chromium, or set CHROMIUM to its path'],
  docker: ['docker info', 'install Docker and start its engine'],
  'git history': ['test "$(git rev-parse --is-shallow-repository)" = false', 'run "git fetch --unshallow"'],
  go: ['test "$(go env GOVERSION | sed -E "s/^go1[.]([0-9]+).*/\\1/")" -ge 27', 'install Go 1.27 or newer'],
  helm: ['helm version', 'install Helm'],
  iptables: [
    'unshare --map-root-user --net iptables -t nat -S',
    'install iptables, and allow user namespaces',
  ],
  java: [
    'javac --release 25 --version && mvn --version | grep -Eq "Apache Maven (3[.][1-9][0-9]|[4-9])[.]"',
    'install JDK 25 and Maven 3.10, or newer releases',
  ],
  kubectl: ['kubectl version --client', 'install kubectl'],
  'kubectl 1.35': [
    'test "$(kubectl version --client | head -n 1 | cut -d . -f 2)" -ge 35',
    'install kubectl 1.35 or newer',
  ],
  kubernetes: [
    'test -n "$E2E_KUBECONFIG$PAXOSKV_TEST_KUBERNETES" || docker info',
    'install Docker and start its engine, or choose another cluster (see test/e2e/README.md)',
  ],
  // kind has no such StorageClass, so it is exempt.
  'bounded volumes': [
    'test -n "$E2E_BOUNDED_STORAGE_CLASS" || test -z "$E2E_KUBECONFIG$PAXOSKV_TEST_KUBERNETES"',
    'set E2E_BOUNDED_STORAGE_CLASS (see test/e2e/README.md)',
  ],
  micromamba: ['micromamba --version', 'install micromamba, which downloads programs from conda-forge'],
  minio: ['minio --version', 'install the server of MinIO'],
  nchan: ['test -f /usr/lib/nginx/modules/ngx_nchan_module.so', 'install libnginx-mod-nchan'],
  'network namespaces': [
    'unshare --map-root-user --net --mount ip link set lo up',
    'install iproute2, and allow user namespaces',
  ],
  'older servers': [
    '"$PAXOSKV_TEST_REDIS_8_6" --version && "$PAXOSKV_TEST_VALKEY_9_0" --version',
    'set PAXOSKV_TEST_REDIS_8_6 and PAXOSKV_TEST_VALKEY_9_0 to the servers of Redis 8.6 and Valkey 9.0',
  ],
  openssl: ['openssl version', 'install openssl'],
  prometheus: ['prometheus --version && promtool --version', 'install prometheus and promtool'],
  python: [
    "python3 -c 'import ensurepip, sys; assert sys.version_info >= (3, 15)'",
    'install Python 3.15 or newer with venv',
  ],
  // Some programs have no builds for the latest Python. See test/programs/README.md.
  'python 3.12': ["PYENV_VERSION=3.12 python3.12 -c 'import ensurepip'", 'install Python 3.12 with venv'],
  'python 3.14': ["PYENV_VERSION=3.14 python3.14 -c 'import ensurepip'", 'install Python 3.14 with venv'],
  redis: [
    '"${PAXOSKV_TEST_REDIS:-/usr/bin/redis-server}" --version && redis-cli --version',
    'install redis-server and redis-tools',
  ],
  'redis 8': ['"$PAXOSKV_TEST_REDIS_8" --version', 'set PAXOSKV_TEST_REDIS_8 to the server of Redis 8'],
  redis_exporter: [
    'command -v "${PAXOSKV_TEST_REDIS_EXPORTER:-prometheus-redis-exporter}"',
    'install prometheus-redis-exporter',
  ],
  'redis with modules': [
    '"$PAXOSKV_TEST_REDIS_MODULES" --version',
    'set PAXOSKV_TEST_REDIS_MODULES to a redis-server that has JSON and search',
  ],
  root: [
    'test "$(id -u)" = 0 && unshare --mount true',
    'run as root with the privilege to mount, because the tests use small file systems',
  ],
  seaweedfs: ['weed version', 'install SeaweedFS'],
  sidekiq: ['sidekiq --version', 'install ruby-sidekiq'],
  tcl: ['command -v tclsh', 'install tcl'],
  tlc: [
    'java -version && test -f "$PAXOSKV_TLA_TOOLS"',
    'install Java, and set PAXOSKV_TLA_TOOLS to the path of tla2tools.jar (see spec/README.md)',
  ],
  valkey: ['"$PAXOSKV_TEST_VALKEY" --version', 'set PAXOSKV_TEST_VALKEY to the server of Valkey'],
  zsh: ['zsh --version', 'install zsh'],
} as const satisfies Record<string, readonly [probe: string, remedy: string]>;

export type Requirement = keyof typeof REQUIREMENTS;

const PROBE_TIMEOUT_MS = 60_000;

/** Returns one sentence for each requirement that this machine does not meet. */
export function unmetRequirements(requirements: readonly Requirement[]): string[] {
  return requirements.flatMap((name) => {
    const [probe, remedy] = REQUIREMENTS[name];
    const { status } = spawnSync(probe, { shell: true, stdio: 'ignore', timeout: PROBE_TIMEOUT_MS });
    return status === 0 ? [] : [`The requirement "${name}" is missing: ${remedy}.`];
  });
}
