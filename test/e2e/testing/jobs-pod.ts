/**
 * The program of a pod that runs a job queue from `test/programs`. It adds numbered jobs until `/stop` is
 * requested, and records how often each of them has run.
 */
import { createServer } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { ApplicationProcess } from '../../programs/testing/application-process.ts';
import type { CommandLine } from '../../programs/testing/languages.ts';
import { CONTROL_PORT, REDIS_PORT } from './load-protocol.ts';

const PACE_MS = Number(process.env['PACE_MS']);
const SHOWN_MAX = 20;

export interface JobsReport {
  readonly added: number;
  readonly done: number;
  /** The first jobs that were added and have not run. */
  readonly waiting: readonly number[];
  /** The longest time that it took to add a job, since the last request for `/mark`. */
  readonly longestWaitMs: number;
  /** Only BullMQ reports these. */
  readonly closedConnections: number;
  /** Errors, exits, and jobs that ran twice. */
  readonly faults: readonly string[];
}

const report = { added: 0, done: 0, longestWaitMs: 0, closedConnections: 0, faults: [] as string[] };
const waiting = new Set<number>();
const stop = new AbortController();

function note(fault: string): void {
  console.log(new Date().toISOString(), fault);
  if (report.faults.length < SHOWN_MAX) report.faults.push(fault.slice(0, 500));
}

function hear(line: string): void {
  if (line.startsWith('@done ')) {
    const number = Number(line.slice('@done '.length));
    if (waiting.delete(number)) report.done += 1;
    else note(`job ${number} ran again`);
  } else if (line === '@closed') report.closedConnections += 1;
  else if (/^@failed|error/i.test(line)) note(line);
}

async function addJobs(producer: ApplicationProcess): Promise<void> {
  while (!stop.signal.aborted) {
    const startedMs = performance.now();
    report.added += 1;
    waiting.add(report.added);
    await producer.ask(report.added);
    report.longestWaitMs = Math.max(report.longestWaitMs, Math.round(performance.now() - startedMs));
    await pause(PACE_MS);
  }
}

const commands = JSON.parse(process.env['JOB_COMMANDS'] ?? '[]') as CommandLine[];
const [first] = commands.map((command) => new ApplicationProcess(command, '/program', REDIS_PORT, hear));
if (first === undefined) throw new Error('JOB_COMMANDS must list the producer, followed by its workers.');
void addJobs(first);

createServer((request, response) => {
  if (request.url === '/mark') report.longestWaitMs = 0;
  if (request.url === '/stop') stop.abort();
  const shown = waiting.values().take(SHOWN_MAX).toArray();
  response.end(JSON.stringify({ ...report, waiting: shown } satisfies JobsReport));
}).listen(CONTROL_PORT);
