/**
 * `npm run test:e2e`: runs the stories on a real Kubernetes, one after the other.
 *
 *     npm run test:e2e                          all stories except measurements
 *     npm run test:e2e -- --story smoke         stories with this name or label; can be repeated
 *     npm run test:e2e -- --times 3             all stories three times
 *     npm run test:e2e -- --list                lists the stories
 */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { STORIES } from './stories.ts';
import { findTarget, type Target } from './target.ts';

/** The timeout of one story: more than the longest story takes on a slow machine. */
const STORY_TIMEOUT_MS = 45 * 60_000;
const ONLY_ON_REQUEST = 'measure';
const EXIT_MISSING = 1;
const EXIT_USAGE = 2;

const { values } = parseArgs({
  options: {
    story: { type: 'string', multiple: true },
    times: { type: 'string', default: '1' },
    list: { type: 'boolean', default: false },
  },
});

if (values.list) {
  for (const { name, labels } of STORIES) console.log(`${name.padEnd(24)}${labels.join(', ')}`);
  process.exit(0);
}

const wanted = values.story;
const selected = STORIES.filter(({ name, labels }) =>
  wanted === undefined
    ? !labels.includes(ONLY_ON_REQUEST)
    : wanted.some((each) => each === name || labels.some((label) => label === each)),
);
const times = Number(values.times);
if (selected.length === 0 || !Number.isInteger(times) || times < 1) {
  console.error('--story must be a name or label from --list, and --times at least 1.');
  process.exit(EXIT_USAGE);
}

const target = findTarget();
if ('missing' in target) {
  console.error(target.missing);
  process.exit(EXIT_MISSING);
}
console.log(`Running in ${target.description}:`);
let results: ReturnType<typeof run>;
try {
  results = run(target);
} finally {
  target.remove();
}
console.log();
for (const { name, passed, seconds } of results) {
  console.log(`${passed ? '✔' : '✖'} ${name.padEnd(24)}${seconds.toFixed(0).padStart(5)} s`);
}
process.exitCode = results.every(({ passed }) => passed) ? 0 : 1;

function run({ kubeconfig }: Target): { name: string; passed: boolean; seconds: number }[] {
  return Array.from({ length: times }, () => selected)
    .flat()
    .map(({ name }) => {
      const startedAt = performance.now();
      const { status } = spawnSync(
        process.execPath,
        [
          '--test',
          '--test-reporter=spec',
          `--test-timeout=${STORY_TIMEOUT_MS}`,
          path.join(import.meta.dirname, `${name}.test.ts`),
        ],
        { stdio: 'inherit', env: { ...process.env, KUBECONFIG: kubeconfig } },
      );
      return { name, passed: status === 0, seconds: (performance.now() - startedAt) / 1_000 };
    });
}
