/** Loads the optional packages for tracing. */
import { PAXOSKV_VERSION } from '../../../lib/release.ts';
import { missingPackagesText } from '../../observe/trace/missing-packages.ts';
import { openTracing, type TracingParts } from '../../observe/trace/open-tracing.ts';
import { EXIT_USAGE } from '../exit-codes.ts';
import type { TracesChoice } from '../options/traces-options.ts';
import type { Events } from './events.ts';
import type { Exit } from './exit.ts';

/** Ends the process if the packages are not installed. */
export function loadTracing(choice: TracesChoice, { notice }: Events, exit: Exit): Promise<TracingParts> {
  return openTracing({
    ...choice,
    release: PAXOSKV_VERSION,
    random: Math.random,
    lost: (text) => notice('traces-lost', text),
  }).catch((error: unknown) => {
    const text = missingPackagesText(error);
    if (text === undefined) throw error;
    return exit.end(EXIT_USAGE, 'bad-option', text);
  });
}
