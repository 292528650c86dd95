/**
 * The stages that every change must pass, the cheapest first. Together they must take less than 25 minutes
 * on two cores. A test that does not fit belongs in the release check.
 */
import { RELEASE_IMAGES } from '../kubernetes/images.ts';
import type { Stage } from '../stages/stage.ts';

export const STATIC_STAGES: readonly Stage[] = [
  { name: 'format', commands: ['npm run format'] },
  { name: 'generated', commands: ['npm run generate -- --check'], needs: ['helm'] },
  { name: 'types', commands: ['npm run types'] },
  { name: 'lint', commands: ['npm run lint'] },
];

function tests(folder: string, names: readonly string[]): string {
  return names.map((name) => `test/${folder}/${name}.test.ts`).join(' ');
}

const DURABILITY = [
  tests('durability', ['bootstrap', 'exactly-once', 'full-disk', 'kill', 'restart', 'whole-transactions']),
  tests('durability', ['cold-data', 'damaged-files', 'divergence', 'file-repair', 'old-copies']),
  tests('paxosctl', ['archive/restore']),
  tests('local', ['start']),
  tests('load', ['transaction-replies']),
  tests('standby', ['round-trip']),
  tests('sharding', ['one-split']),
];

/** The runner uses the images that the README needs, so that each image is built and loaded only once. */
const SAME_IMAGES = `E2E_NODE_IMAGE=${RELEASE_IMAGES[0]} E2E_OPERATOR_IMAGE=${RELEASE_IMAGES[1]}`;

export const GATE: readonly Stage[] = [
  ...STATIC_STAGES,
  {
    name: 'simulator',
    commands: [
      'npm run simulate -- --seeds 20 --quiet',
      'npm run simulate -- --standby --seeds 100 --quiet',
      'npm run simulate -- --shards --seeds 50 --quiet',
      'npm run simulate -- --sharded-gateways --seeds 15 --quiet',
      'npm run simulate -- --links --seeds 200 --quiet',
    ],
  },
  { name: 'heavy', commands: ['npm test -- --heavy'] },
  { name: 'spec-traces', commands: ['npm run spec:traces -- --seeds 2'], needs: ['tlc'] },
  {
    name: 'redis',
    commands: [
      `npm test -- ${tests('redis', ['clients', 'differential', 'scripts-like-redis'])}`,
      'npm run test:redis -- incr expire keyspace multi pubsub tracking functions introspection slowlog quit',
    ],
    needs: ['redis', 'tcl'],
  },
  {
    name: 'durability',
    commands: [`npm test -- ${DURABILITY.join(' ')}`, `npm test -- ${tests('memory', ['socket-buffers'])}`],
    needs: ['git history'],
  },
  {
    name: 'releases',
    commands: [
      `npm test -- --fail-on-skip test/released/ ${tests('upgrade', ['cold', 'large-stores', 'rolling-restart', 'same-rules-even', 'same-rules-odd'])}`,
    ],
    needs: ['git history'],
  },
  { name: 'quick', commands: ['npm test'], needs: ['git history', 'openssl', 'redis', 'zsh'] },
  { name: 'api-server', commands: ['npm run test:api-servers'], needs: ['micromamba'] },
  {
    name: 'kubernetes',
    commands: [
      `npm test -- --fail-on-skip ${tests('kubernetes', ['charts', 'images', 'manifests'])}`,
      `${SAME_IMAGES} npm run test:e2e -- --story readme --story leader-killed`,
    ],
    needs: ['helm', 'kubectl', 'kubernetes'],
    images: ['defaults'],
  },
];
