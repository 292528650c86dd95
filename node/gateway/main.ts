/** `paxoskv-gateway`: runs beside an application, and resumes its connections when a replica fails. */
import { optionsOrExit } from '../lib/cli/command-line.ts';
import { EXIT } from '../lib/cli/exit-code.ts';
import { InvalidInput } from '../lib/errors.ts';
import { processLogger } from '../lib/logging/process-logger.ts';
import { GatewayProcess } from './gateway-process.ts';
import { parseOptions } from './options.ts';

const options = optionsOrExit(() => parseOptions(process.argv.slice(2), process));
const logger = processLogger(options.log);

const stopRequested = new Promise((resolve) => {
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, resolve);
  if (options.exitWithParent) process.stdin.on('close', resolve).resume();
});

try {
  const gateway = new GatewayProcess(options, logger);
  await gateway.start();
  void stopRequested.then(() => gateway.stop()).then(() => process.exit(EXIT.ok));
} catch (error) {
  if (!(error instanceof InvalidInput)) throw error;
  logger.log('error', 'bad-option', error.message);
  process.exit(EXIT.usage);
}
