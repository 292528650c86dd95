/**
 * The stages that judge a commit, with fixed seeds. Together they must take less than two hours on two cores.
 * After the static checks, those that fail most often come first, so that a fix outdates few results.
 */
import type { Requirement } from '../stages/requirements.ts';
import type { Stage } from '../stages/stage.ts';
import { STATIC_STAGES } from './gate.ts';
import { area, KUBERNETES, long, programs, simulate, TEST } from './stage-parts.ts';

const STORIES = [
  'smoke',
  'gateways',
  'grown',
  'restored-namespace',
  'backups',
  'operator-upgraded',
  'leader-kills',
];

/** Runs folders of `test/` at their ordinary sizes. The long stage of each folder uses the large ones. */
function ordinarySizes(name: string, folders: readonly string[], needs: readonly Requirement[]): Stage {
  const paths = folders.map((folder) => `test/${folder}/`).join(' ');
  return { name, commands: [`PAXOSKV_TEST_THOROUGH=0 npm test -- ${paths}`], needs };
}

export const RELEASE_CHECK: readonly Stage[] = [
  ...STATIC_STAGES,
  {
    name: 'seeds',
    commands: [
      simulate(2_000, '--links'),
      simulate(2_000, '--shards'),
      simulate(200, '--sharded-gateways'),
      simulate(2_000, '--standby'),
      simulate(1_000),
      'npm run spec:traces -- --first-seed $PAXOSKV_TEST_SEED --seeds 10',
    ],
    needs: ['tlc'],
  },
  {
    name: 'quick',
    commands: [TEST, `${TEST} --heavy`, `PAXOSKV_TEST_COLD=1 ${TEST} node/src/kv/commands/`],
    needs: ['git history', 'openssl', 'redis', 'zsh'],
  },
  ordinarySizes('crashes', ['durability'], ['btrfs', 'git history', 'root']),
  area('released'),
  area('upgrade', 'git history', 'redis'),
  ordinarySizes(
    'protocols',
    ['gateway', 'http', 'redis', 'security'],
    [
      'cgroups',
      'git history',
      'network namespaces',
      'older servers',
      'openssl',
      'redis',
      'redis 8',
      'valkey',
    ],
  ),
  ordinarySizes(
    'operations',
    ['local', 'monitoring', 'paxosctl', 'sharding', 'standby'],
    [
      'chromium',
      'git history',
      'minio',
      'older servers',
      'openssl',
      'prometheus',
      'redis',
      'redis_exporter',
      'seaweedfs',
    ],
  ),
  { name: 'alert-rules', commands: [`${TEST} monitoring/alerts/`], needs: ['prometheus'] },
  {
    name: 'stories',
    commands: [
      `${TEST} test/kubernetes/`,
      `E2E_LEADER_KILLS=4 npm run test:e2e -- ${STORIES.map((name) => `--story ${name}`).join(' ')}`,
    ],
    needs: [...KUBERNETES, 'git history', 'seaweedfs'],
    images: ['current', 'defaults', 'update', 'jobs', 'last release'],
    workers: 3,
  },
  {
    name: 'api-servers',
    commands: ['npm run test:api-servers -- --all'],
    needs: ['git history', 'micromamba'],
  },
  {
    name: 'limits',
    commands: [
      'PAXOSKV_TEST_THOROUGH=0 npm test -- test/load/',
      `PAXOSKV_TEST_LIMITS_MIB=256 PAXOSKV_TEST_LOAD_SECONDS=5 ${long('memory/')}`,
    ],
    needs: ['cgroups', 'redis', 'sidekiq'],
  },
  {
    name: 'applications',
    commands: [
      'npm run test:redis -- --no-baseline expire keyspace list multi pubsub scripting stream-cgroups',
      `PAXOSKV_TEST_THOROUGH=0 ${programs('defaults')}`,
      `PAXOSKV_TEST_KILLS=5 ${programs('search-crashes')}`,
    ],
    needs: ['go', 'python', 'python 3.14', 'sidekiq', 'tcl'],
  },
  { name: 'package', commands: [long('package/')], needs: ['helm'] },
  {
    name: 'site',
    commands: ['npm run site', 'npx tsc --project site', `${TEST} test/site/`],
    needs: ['chromium'],
  },
  { name: 'mutants', commands: ['npm run mutants'] },
];
