/** Starts and stops the archiver and its server. */
import { SecretFile } from '../../src/auth/secret-file.ts';
import { InvalidInput } from '../../lib/errors.ts';
import type { Logger } from '../../lib/logging/logger.ts';
import { loggingOptions } from '../../lib/logging/logging-options.ts';
import { processLogger } from '../../lib/logging/process-logger.ts';
import { parseSchedule, type Schedule } from '../../lib/schedule/schedule.ts';
import type { Invocation } from '../cli/command.ts';
import { Connections } from '../client/connections.ts';
import { renewed } from '../client/renewed-connections.ts';
import { Archiver } from './archiver.ts';
import { destinationOf } from './destination-options.ts';
import { StandbyNews } from './standby-news.ts';
import { statusServer } from './status-server.ts';
import { listeningAt } from '../../lib/net/listen.ts';

/** The time allowed for writing the final log file. Docker kills a container 10 s after asking it to stop. */
const STOP_MS = 8_000;
/** Listing the archive reads one file per backup. */
const KEEP_MAX = 1_000;
const KEEP_DAYS_MAX = 3_650;
const LOG_INTERVAL_MS_MAX = 600_000;
const REPLAY_MS_MAX = 86_400_000;
const TOKEN_BYTES_MIN = 16;

export async function runArchiver({ line, connections, signal }: Invocation): Promise<void> {
  const logger = processLogger(
    loggingOptions({ format: line.text('log-format'), level: line.text('log-level') }, process),
  );
  const late = new AbortController();
  signal.addEventListener('abort', () => setTimeout(() => late.abort(), STOP_MS).unref());
  const warn = (message: string): void => logger.log('warn', 'archive-credentials', message);
  let current = connections;
  const destination = destinationOf(line, 'to', late.signal);
  const archiver = new Archiver({
    destination,
    schedule: scheduleOf(line.text('schedule') ?? ''),
    retention: {
      backups: line.integer('keep', 1, KEEP_MAX),
      days: line.integer('keep-days', 0, KEEP_DAYS_MAX),
    },
    logIntervalMs: line.durationMs('log-interval', 1, LOG_INTERVAL_MS_MAX) ?? 0,
    replayMsMax: line.durationMs('replay-time', 1, REPLAY_MS_MAX) ?? 0,
    connect: () => (current = renewed(current, () => new Connections(line, process.env), warn)),
    logger,
    stop: signal,
    abort: late.signal,
  });
  const host = line.text('listen-host') ?? '';
  const tokens = tokensOf(line.text('token-file'), logger);
  const server = statusServer(archiver, host, tokens);
  try {
    if (line.has('port')) await listeningAt(server, { host, port: line.integer('port', 1, 65_535) });
    const news = new StandbyNews({ destination, connections: () => current, logger, stop: signal });
    await Promise.all([archiver.run(), news.run()]);
  } finally {
    server.close().closeAllConnections();
    tokens?.close();
    current.close();
  }
}

function scheduleOf(text: string): Schedule {
  const { schedule, rule } = parseSchedule(text);
  if (schedule === undefined) throw new InvalidInput('--schedule', text, rule);
  return schedule;
}

function tokensOf(name: string | undefined, logger: Logger): SecretFile | undefined {
  if (name === undefined) return undefined;
  return new SecretFile({
    option: '--token-file',
    name,
    noun: 'token',
    bytesMin: TOKEN_BYTES_MIN,
    report: (text, isValid) => logger.log(isValid ? 'info' : 'warn', 'archive-credentials', text),
  });
}
