/** The program `kubectl paxoskv`. */
import { constants } from 'node:os';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { Output } from '../../node/lib/cli/output.ts';
import { PROCESS_STREAMS, reportFailure } from '../../node/lib/cli/process-output.ts';
import { parsePluginArguments } from './arguments.ts';
import { Kubectl } from './kubectl.ts';
import { PLUGIN } from './program.ts';

// An explicit exit runs the handlers that end the kubectl child processes.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => process.exit(128 + constants.signals[signal]));

let json = false;
try {
  const parsed = parsePluginArguments(process.argv.slice(2));
  if (typeof parsed === 'string') {
    PROCESS_STREAMS.out(`${parsed}\n`);
    process.exitCode = EXIT.ok;
  } else {
    json = parsed.json;
    const output = new Output(json, PROCESS_STREAMS);
    const kubectl = new Kubectl(parsed.line, (prompt) => PROCESS_STREAMS.error(prompt));
    process.exitCode = await parsed.command.run({ ...parsed, output, kubectl });
  }
} catch (error) {
  process.exitCode = reportFailure(PLUGIN.name, error, json);
}
