/**
 * The stages that run on request: when their subject has changed, and once before a release. Together with
 * the release check, they run every test file and every test script, as a test verifies.
 */
import type { Requirement } from '../stages/requirements.ts';
import type { Stage } from '../stages/stage.ts';
import { area, KUBERNETES, LANGUAGES, long, programs, simulate, TEST } from './stage-parts.ts';

const IMPORTS = 'test/paxosctl/migration test/paxosctl/redis-files';
/** Replicas with a memory limit of 512Mi and volumes of 20Gi. */
const FULL_BACKLOG = 'PAXOSKV_TEST_BACKLOG_LIMIT_MIB=512 PAXOSKV_TEST_VOLUME_MIB=20480';

/** Runs the long suite in the folder of `test/` that has the name of the stage. */
function suite(name: string, ...needs: readonly Requirement[]): Stage {
  return { name, commands: [long(`${name}/`)], needs };
}

export const LONG_STAGES: readonly Stage[] = [
  area('local'),
  area('http'),
  area('security', 'openssl', 'redis'),
  area('gateway', 'cgroups', 'git history', 'network namespaces', 'openssl'),
  area('redis', 'older servers', 'redis', 'redis 8', 'valkey'),
  area('modules', 'redis with modules'),
  area('durability', 'btrfs', 'git history', 'root'),
  area('paxosctl', 'minio', 'older servers', 'openssl', 'redis', 'seaweedfs'),
  area('standby', 'git history', 'openssl'),
  area('sharding', 'git history', 'openssl', 'redis'),
  area('monitoring', 'chromium', 'openssl', 'prometheus', 'redis', 'redis_exporter'),
  {
    name: 'load',
    commands: [`PAXOSKV_TEST_LARGEST=1 PAXOSKV_TEST_LOAD_SECONDS=10 REPLY_MIB=1024 ${TEST} test/load/`],
    needs: ['redis'],
  },
  {
    name: 'random-input',
    commands: [
      `PAXOSKV_TEST_RUNS=5000 ${TEST} test/redis/differential test/redis/mock-differential`,
      `PAXOSKV_TEST_RUNS=50 ${TEST} hostile-values`,
      `PAXOSKV_TEST_OPERATIONS=1000000 ${TEST} kv/pages/pages`,
    ],
    needs: ['redis'],
  },
  {
    name: 'newer-imports',
    commands: [
      `PAXOSKV_TEST_REDIS=$PAXOSKV_TEST_REDIS_8 ${TEST} ${IMPORTS}`,
      `PAXOSKV_TEST_REDIS=$PAXOSKV_TEST_VALKEY ${TEST} ${IMPORTS}`,
    ],
    needs: ['openssl', 'redis', 'redis 8', 'valkey'],
  },
  { name: 'lua', commands: [long('lua-suite/')], needs: ['go'] },
  suite('ecosystem', 'go', 'helm'),
  { name: 'redis-suite', commands: ['npm run test:redis'], needs: ['redis', 'tcl'] },
  {
    name: 'client-suites',
    commands: ['redis-py', 'go-redis', 'redis-py-modules', 'go-redis-modules'].map(
      (name) => `npm run test:clients -- ${name}`,
    ),
    needs: ['go', 'python', 'redis'],
  },
  {
    name: 'gateway-redis-suite',
    commands: ['npm run test:redis -- --gateway --no-baseline'],
    needs: ['tcl'],
  },
  {
    name: 'gateway-client-suites',
    commands: ['npm run test:clients -- redis-py --gateway', 'npm run test:clients -- go-redis --gateway'],
    needs: ['go', 'python', 'redis'],
  },
  {
    name: 'programs',
    commands: [
      `PAXOSKV_TEST_UNBROKEN=1 ${programs('programs', 'cluster-clients')}`,
      programs('programs', 'cluster-clients', 'moved-channels', 'cluster-databases'),
      programs('bindings'),
    ],
    needs: LANGUAGES,
  },
  {
    // An upgraded cluster runs at the version of the previous release until its owner finishes the upgrade.
    name: 'unfinished-upgrade',
    commands: [
      `PAXOSKV_MAX_CLUSTER_VERSION=7 ${programs('programs')}`,
      // Version 7 drops a popped job whose delivery is in doubt.
      `PAXOSKV_MAX_CLUSTER_VERSION=7 ${programs('defaults')} --test-skip-pattern=kills.of.the.gateway`,
    ],
    needs: LANGUAGES,
  },
  {
    name: 'sharded-programs',
    commands: [programs('sharded-gateway'), programs('cluster-subscribers', 'without-shards')],
    needs: ['go', 'java', 'python'],
  },
  {
    name: 'search-programs',
    commands: [programs('search', 'search-crashes', 'search-upgrade', 'crawlee')],
    needs: ['git history', 'python', 'python 3.12', 'python 3.14'],
  },
  { name: 'restarts', commands: [programs('restarts')], needs: ['python', 'sidekiq', 'valkey'] },
  {
    name: 'exactly-once',
    commands: [programs('defaults'), programs('arq', 'popped-jobs', 'team-rules'), programs('restore-keys')],
    needs: ['go', 'python', 'sidekiq'],
  },
  {
    name: 'sentinel',
    commands: [programs('sentinel', 'read-from-replicas', 'topology', 'timeouts')],
    needs: [...LANGUAGES, 'iptables', 'nchan', 'network namespaces'],
  },
  { name: 'scale', commands: [programs('scale')], needs: LANGUAGES },
  { name: 'superset', commands: [programs('superset')], needs: ['python 3.12'] },
  {
    name: 'alerts',
    commands: [`${TEST} monitoring/alerts/`, long('alerts/')],
    needs: ['git history', 'openssl', 'prometheus', 'root'],
  },
  suite('memory', 'cgroups', 'sidekiq'),
  {
    name: 'backlog',
    commands: [
      `${FULL_BACKLOG} PAXOSKV_TEST_SIDEKIQ_MIB=5120 PAXOSKV_TEST_BULLMQ_JOBS=800000 ${long('memory/job-queues')}`,
      `${FULL_BACKLOG} PAXOSKV_TEST_SIDEKIQ_MIB=5120 PAXOSKV_TEST_BULLMQ_JOBS=200000 ${long('memory/backlog-tools')}`,
    ],
    needs: ['cgroups', 'sidekiq'],
  },
  suite('containers', 'docker'),
  suite('demo', 'chromium', 'docker'),
  {
    name: 'kubernetes',
    commands: [`${TEST} test/kubernetes/`, long('crd/'), 'npm run test:api-servers -- --all --test-cluster'],
    needs: [...KUBERNETES, 'git history', 'kubectl 1.35', 'micromamba'],
    images: [],
  },
  {
    name: 'e2e',
    commands: ['npm run test:e2e'],
    needs: [...KUBERNETES, 'bounded volumes', 'chromium', 'git history', 'prometheus', 'seaweedfs'],
    images: ['current', 'defaults', 'update', 'earlier releases', 'redis'],
    workers: 3,
  },
  {
    name: 'soak',
    commands: ['npm run test:e2e -- --story leader-kills --story soak'],
    needs: KUBERNETES,
    images: ['current'],
  },
  {
    name: 'endurance',
    commands: ['npm run test:e2e -- --story endurance'],
    needs: [...KUBERNETES, 'bounded volumes'],
    images: ['current', 'update', 'jobs'],
    workers: 3,
  },
  { name: 'simulation', commands: [`${TEST} node/simulation/cluster/`, long('simulation/')] },
  { name: 'standby-seeds', commands: [simulate(20_000, '--standby')] },
  { name: 'shard-seeds', commands: [simulate(20_000, '--shards'), simulate(2_000, '--sharded-gateways')] },
  { name: 'link-seeds', commands: [simulate(20_000, '--links')] },
  { name: 'spec', commands: ['npm run spec -- --seed $PAXOSKV_TEST_SEED'], needs: ['tlc'] },
  {
    name: 'spec-traces',
    commands: [
      'npm run spec:traces -- --first-seed $PAXOSKV_TEST_SEED --seeds 200',
      'npm run spec:traces -- --mutants',
    ],
    needs: ['tlc'],
  },
  { name: 'new-seeds', commands: [simulate('${PAXOSKV_TEST_NEW_SEEDS:-20000}')] },
];
