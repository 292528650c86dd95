/**
 * The child process of `offline/fatal-commands.ts`: replays the log as `paxosctl recover` will, and writes
 * nothing but its trail.
 */
import { writeSync } from 'node:fs';
import { json } from 'node:stream/consumers';
import { ApplyTrail } from '../../src/process/apply-trail.ts';
import { examine } from './survivors.ts';
import { TRAIL_DESCRIPTOR, type Trial } from './fatal-commands.ts';
import { PROCESS_STREAMS } from '../../lib/cli/process-output.ts';
import { Progress } from '../../lib/cli/progress.ts';

const { directories, rules, previous } = (await json(process.stdin)) as Trial;
const trail = new ApplyTrail({
  previous,
  // The write blocks, so the record is in the pipe before the step begins.
  write: (record) => void writeSync(TRAIL_DESCRIPTOR, `${JSON.stringify(record)}\n`),
  // The parent ignores the trail of a child that survives.
  remove: () => undefined,
});
await examine(directories, new Progress(PROCESS_STREAMS, 'trial'), rules, () =>
  trail.begin(Number.POSITIVE_INFINITY),
);
