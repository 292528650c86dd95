/** The command line of `npm run test:e2e`. */
import { CommandLine, HELP_OPTIONS, type OptionSpec } from '../../node/lib/cli/command-line.ts';
import { refuseOptionsOfNpm } from '../../node/lib/cli/npm-options.ts';
import { InvalidInput } from '../../node/lib/errors.ts';
import { suggestion } from '../../node/lib/logging/suggestion.ts';
import { STORIES, type Story } from './stories.ts';

/** Even the quickest story takes hours at this count. */
const TIMES_MAX = 1_000;
/** Providers accept one digit. */
const WORKERS_MAX = 9;

const ABOUT = `Runs the end-to-end stories on Kubernetes: npm run test:e2e -- [options]

It creates a kind cluster, builds and loads the images, and removes the cluster at the end. This requires
Docker. KUBECONFIG is ignored. To use a disposable cluster that already has the images, set E2E_KUBECONFIG.
See test/e2e/README.md.`;

const SPECS: readonly OptionSpec[] = [
  {
    name: 'story',
    value: 'NAME',
    help: 'run the stories with this name or label; can be repeated (default: all but the label "measure")',
    repeatable: true,
  },
  { name: 'times', value: 'N', help: 'run the stories this many times', fallback: '1' },
  {
    name: 'workers',
    value: 'N',
    help: 'the worker nodes of a new cluster; 0 creates a single node',
    fallback: '3',
  },
  { name: 'list', help: 'list the stories and their labels' },
  ...HELP_OPTIONS,
];

export interface Options {
  /** The stories in the order of the run, including repetitions. */
  readonly stories: readonly Story[];
  readonly workers: number;
}

const wordsOf = ({ name, labels }: Story): string[] => [name, ...labels];

/** Throws `InvalidInput`. Returns a string if the caller only asked for information. */
export function parseOptions(argv: readonly string[]): Options | string {
  refuseOptionsOfNpm('test:e2e', SPECS, process.env);
  const line = new CommandLine(SPECS, argv);
  const answer = line.helpOrVersion('paxoskv', ABOUT);
  if (answer !== undefined) return answer;
  if (line.has('list'))
    return STORIES.map(({ name, labels }) => `${name.padEnd(24)}${labels.join(', ')}`).join('\n');
  const wanted = line.texts('story');
  const known = STORIES.flatMap(wordsOf);
  const unknown = wanted.find((word) => !known.includes(word));
  if (unknown !== undefined)
    throw new InvalidInput(
      '--story',
      unknown,
      `must be a name or label that --list shows${suggestion(unknown, known)}`,
    );
  const selected = STORIES.filter((story) =>
    wanted.length === 0
      ? !story.labels.includes('measure')
      : wordsOf(story).some((word) => wanted.includes(word)),
  );
  return {
    stories: Array.from({ length: line.integer('times', 1, TIMES_MAX) }, () => selected).flat(),
    workers: line.integer('workers', 0, WORKERS_MAX),
  };
}
