/** `npm run test:e2e`: runs the stories on a real Kubernetes, one after the other. */
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { optionsOrExit } from '../../node/lib/cli/command-line.ts';
import { interruptionSignal, runCommand, shellWords, StageFailure } from '../../scripts/check/shell.ts';
import type { Environment } from '../../scripts/check/stage.ts';
import { withKubernetes } from '../../scripts/kubernetes/test-cluster.ts';
import { parseOptions } from './options.ts';

/** The timeout of one story: more than the longest story takes on a slow machine. */
const STORY_TIMEOUT_MS = 45 * 60_000;
const ENDURANCE_TIMEOUT_MS = 90 * 60_000;

const fileOf = (story: string): string => path.join(import.meta.dirname, `${story}.test.ts`);
/** A story needs these images if its source contains the word. */
const OPTIONAL_IMAGES = [
  ['update', 'OTHER_NODE_IMAGE'],
  ['earlier releases', 'imagesOfRelease'],
  ['jobs', 'testing/jobs.ts'],
] as const;

const { stories, workers } = optionsOrExit(() => parseOptions(process.argv.slice(2)));
const interruption = interruptionSignal();
const summary: string[] = [];

const sources = stories.map((story) => readFileSync(fileOf(story), 'utf8')).join('\n');
const optional = OPTIONAL_IMAGES.filter(([, word]) => sources.includes(word)).map(([name]) => name);
const images = ['current', 'defaults', ...optional] as const;
await succeeds(
  withKubernetes({ images, workers }, interruption, async (environment) => {
    for (const story of stories) {
      summary.push(await runStory(story, environment));
      if (interruption.aborted) throw new StageFailure('The run was interrupted.');
    }
  }),
);
if (summary.length > 0) console.log(`\n${summary.join('\n')}`);

/** Returns the story's line of the summary. */
async function runStory(story: string, environment: Environment): Promise<string> {
  using folder = mkdtempDisposableSync(path.join(tmpdir(), 'paxoskv-e2e-'));
  const report = path.join(folder.path, 'report.tap');
  const command = shellWords(
    process.execPath,
    '--test',
    `--test-timeout=${story === 'endurance' ? ENDURANCE_TIMEOUT_MS : STORY_TIMEOUT_MS}`,
    '--test-reporter=spec',
    '--test-reporter-destination=stdout',
    '--test-reporter=tap',
    `--test-reporter-destination=${report}`,
    fileOf(story),
  );
  const startedAt = performance.now();
  const passed = await succeeds(runCommand(command, environment, interruption));
  const seconds = ((performance.now() - startedAt) / 1_000).toFixed(0);
  const line = `${story.padEnd(24)}${seconds.padStart(5)} s`;
  if (!passed) return `✖ ${line}`;
  const skipped = /# SKIP (.*)/.exec(readFileSync(report, 'utf8'))?.[1];
  return skipped === undefined ? `✔ ${line}` : `- ${line}  a test was skipped: ${skipped}`;
}

/** Reports a failure, which also fails the run. */
async function succeeds(work: Promise<void>): Promise<boolean> {
  try {
    await work;
    return true;
  } catch (error) {
    if (!(error instanceof StageFailure)) throw error;
    console.error(error.message);
    process.exitCode = 1;
    return false;
  }
}
