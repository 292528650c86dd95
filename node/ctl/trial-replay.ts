/** The child process of `offline/fatal-commands.ts`: replays the log as `paxosctl recover` will, and writes nothing but its trail. */
import { json } from 'node:stream/consumers';
import { ApplyTrail } from '../src/apply-trail.ts';
import { examine } from './commands/recover.ts';
import type { Trial } from './offline/fatal-commands.ts';
import { PROCESS_STREAMS } from './process-output.ts';
import { Progress } from './progress.ts';

const { directories, rules, trailFile } = (await json(process.stdin)) as Trial;
const trail = new ApplyTrail(trailFile, (error) => process.emitWarning(error));
await examine(directories, new Progress(PROCESS_STREAMS, 'trial'), rules, () =>
  trail.begin(Number.POSITIVE_INFINITY),
);
