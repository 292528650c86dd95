/** `npm run test:e2e`: runs the stories on a real Kubernetes, one after the other. */
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { optionsOrExit } from '../../node/lib/cli/command-line.ts';
import { interruptionSignal, runCommand, shellWords, StageFailure } from '../../scripts/stages/shell.ts';
import type { Environment } from '../../scripts/stages/stage.ts';
import { withKubernetes } from '../../scripts/kubernetes/test-cluster.ts';
import { parseOptions } from './options.ts';
import type { Story } from './stories.ts';

/** The default timeout of a story, which is long enough for a slow machine. */
const STORY_TIMEOUT_MS = 45 * 60_000;

const { stories, workers } = optionsOrExit(() => parseOptions(process.argv.slice(2)));
const interruption = interruptionSignal();
const summary: string[] = [];

const images = ['current', 'defaults', ...new Set(stories.flatMap((story) => story.images ?? []))] as const;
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
async function runStory(story: Story, environment: Environment): Promise<string> {
  using folder = mkdtempDisposableSync(path.join(tmpdir(), 'paxoskv-e2e-'));
  const report = path.join(folder.path, 'report.tap');
  const command = shellWords(
    process.execPath,
    '--test',
    `--test-timeout=${story.timeoutMs ?? STORY_TIMEOUT_MS}`,
    '--test-reporter=spec',
    '--test-reporter-destination=stdout',
    '--test-reporter=tap',
    `--test-reporter-destination=${report}`,
    path.join(import.meta.dirname, `${story.name}.test.ts`),
  );
  const startedAt = performance.now();
  const passed = await succeeds(runCommand(command, environment, interruption));
  const seconds = ((performance.now() - startedAt) / 1_000).toFixed(0);
  const line = `${story.name.padEnd(24)}${seconds.padStart(5)} s`;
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
