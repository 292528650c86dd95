/** The program `paxosctl`. */
import { setMaxListeners } from 'node:events';
import { refuseOptionsOfNpm } from '../lib/cli/npm-options.ts';
import { parseArguments } from '../lib/cli/program-arguments.ts';
import { PAXOSCTL } from './paxosctl.ts';
import { scopedAdvice } from './cli/scoped-advice.ts';
import { Connections } from './client/connections.ts';
import { EXIT, type ExitCode } from '../lib/cli/exit-code.ts';
import { type Advice, Output } from '../lib/cli/output.ts';
import { PROCESS_STREAMS, reportFailure } from '../lib/cli/process-output.ts';

const interrupted = new AbortController();
// Each request in flight adds a listener.
setMaxListeners(0, interrupted.signal);
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => interrupted.abort());

process.exitCode = await run(process.argv.slice(2));

async function run(argv: readonly string[]): Promise<ExitCode> {
  // The format is detected before parsing, so that errors in the arguments are printed as JSON too.
  const json = argv.includes('--output=json') || argv[argv.indexOf('--output') + 1] === 'json';
  let advice: Advice | undefined;
  try {
    const options = [...PAXOSCTL.commands.flatMap((command) => command.options), ...PAXOSCTL.commonOptions];
    refuseOptionsOfNpm('paxosctl', options, process.env, 'COMMAND ');
    const parsed = parseArguments(PAXOSCTL, argv);
    if (typeof parsed === 'string') {
      PROCESS_STREAMS.out(`${parsed}\n`);
      return EXIT.ok;
    }
    advice = scopedAdvice(PAXOSCTL.commands, parsed.line);
    const connections = new Connections(parsed.line, process.env);
    try {
      return await parsed.command.run({
        line: parsed.line,
        operands: parsed.line.operands,
        output: new Output(parsed.json, PROCESS_STREAMS, advice),
        connections,
        commands: PAXOSCTL.commands,
        signal: interrupted.signal,
      });
    } finally {
      connections.close();
    }
  } catch (error) {
    return reportFailure(PAXOSCTL.name, error, json, advice);
  }
}
