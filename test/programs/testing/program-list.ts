/** The programs, how each is started, and what it promises. */
import { cpus } from 'node:os';
import {
  BROADCAST,
  COUNTER,
  EVERY_JOB_ONCE,
  EXACT_COUNTER,
  type Guarantee,
  LOCK,
  queue,
  RATE_LIMIT,
  withResults,
} from './guarantees.ts';
import { type CommandLine, GO_APPLICATIONS, type Language, PYTHON, pythonFor } from './languages.ts';

export interface Program {
  readonly name: string;
  readonly language: Language;
  readonly guarantee: Guarantee;
  /** The application that answers the requests of the test. */
  readonly client: CommandLine;
  /** The number of competing clients. Defaults to 1. */
  readonly clients?: number;
  /** The program's own command for a worker, where it has one. */
  readonly worker?: CommandLine;
  /** Jobs whose reply was cut off return to the queue only when their worker is gone. */
  readonly recoversByRestart?: boolean;
  /** Runs the library's own recovery of the jobs of broken workers now, and prints their number. */
  readonly recovery?: { readonly command: CommandLine; readonly jobsPerKill: number };
}

type Application = Pick<Program, 'language' | 'client'>;

const node = (file: string): Application => ({ language: 'node', client: [process.execPath, `${file}.mjs`] });
const python = (file: string): Application => ({ language: 'python', client: [PYTHON, `${file}_app.py`] });
const go = (name: string): Application => ({ language: 'go', client: [GO_APPLICATIONS, name] });
const pythonModule = (line: string): CommandLine => [PYTHON, '-m', ...line.split(' ')];

const HUEY: Program = {
  name: 'Huey',
  ...python('huey'),
  worker: pythonModule('huey.bin.huey_consumer huey_app.huey --quiet'),
  guarantee: withResults(queue({ lostPerKill: 1, repeatedPerKill: 0 })),
};

export const PROGRAMS: readonly Program[] = [
  { name: 'BullMQ', ...node('bullmq'), guarantee: queue({ lostPerKill: 0, repeatedPerKill: 1 }) },
  { name: 'bee-queue', ...node('bee-queue'), guarantee: queue({ lostPerKill: 0, repeatedPerKill: 1 }) },
  { name: 'Socket.IO', ...node('socket-io'), guarantee: BROADCAST },
  { name: 'connect-redis', ...node('connect-redis'), guarantee: COUNTER },
  { name: 'rate-limiter-flexible', ...node('rate-limiter-flexible'), clients: 2, guarantee: RATE_LIMIT },
  { name: 'redlock', ...node('redlock'), clients: 2, guarantee: LOCK },
  {
    name: 'Celery',
    ...python('celery'),
    worker: pythonModule('celery -A celery_app worker --concurrency 1'),
    guarantee: withResults(queue({ lostPerKill: 1, repeatedPerKill: 5 })),
  },
  {
    name: 'RQ',
    ...python('rq'),
    worker: pythonModule('rq.cli worker --config driver --quiet'),
    guarantee: withResults(queue({ lostPerKill: 1, repeatedPerKill: 0 })),
  },
  {
    name: 'Dramatiq',
    ...python('dramatiq'),
    worker: pythonModule('dramatiq dramatiq_app --processes 1 --threads 1'),
    recoversByRestart: true,
    guarantee: queue({ lostPerKill: 0, repeatedPerKill: 2 }),
  },
  HUEY,
  {
    name: 'FastStream',
    ...python('faststream'),
    guarantee: queue({ lostPerKill: 0, repeatedPerKill: 3 }),
  },
  { name: 'Django', ...python('django'), guarantee: COUNTER },
  {
    name: 'django-redis',
    ...python('django_redis'),
    worker: pythonModule('rq.cli worker --config driver --quiet django'),
    guarantee: queue({ lostPerKill: 1, repeatedPerKill: 0 }),
  },
  { name: 'Flask-Limiter', ...python('flask_limiter'), clients: 2, guarantee: RATE_LIMIT },
  { name: 'asynq', ...go('asynq'), guarantee: queue({ lostPerKill: 0, repeatedPerKill: 2 }) },
  { name: 'redsync', ...go('redsync'), clients: 2, guarantee: LOCK },
  { name: 'Watermill', ...go('watermill'), guarantee: queue({ lostPerKill: 0, repeatedPerKill: 3 }) },
  {
    name: 'Sidekiq',
    language: 'ruby',
    client: ['ruby', 'sidekiq_app.rb'],
    worker: ['sidekiq', '--require', './sidekiq_app.rb', '--concurrency', '1'],
    guarantee: queue({ lostPerKill: 1, repeatedPerKill: 1 }),
  },
];

const EVERY_JOB = queue({ lostPerKill: 0, repeatedPerKill: 1 });

/** The job queues that are tested through planned restarts, without any setting but the address. */
export const DEFAULT_QUEUES: readonly Program[] = [
  {
    name: 'Sidekiq',
    language: 'ruby',
    client: ['ruby', 'sidekiq_app.rb'],
    worker: ['sidekiq', '--require', './sidekiq_app.rb'],
    guarantee: EVERY_JOB,
  },
  {
    name: 'Celery',
    ...python('celery_defaults'),
    worker: pythonModule('celery -A celery_defaults_app worker'),
    // A worker reserves four jobs for each core.
    recovery: { command: [PYTHON, 'celery_recovery.py'], jobsPerKill: 4 * cpus().length },
    guarantee: EVERY_JOB,
  },
  {
    name: 'RQ',
    ...python('rq'),
    worker: pythonModule('rq.cli worker --config driver --quiet'),
    recovery: { command: [PYTHON, 'rq_recovery.py'], jobsPerKill: 1 },
    guarantee: EVERY_JOB,
  },
  { name: 'BullMQ', ...node('bullmq-defaults'), guarantee: EVERY_JOB },
];

/** The programs that are tested behind a gateway, also without any setting but the address. */
export const GATEWAY_PROGRAMS: readonly Program[] = [
  ...[...DEFAULT_QUEUES, HUEY].map((program) => ({
    ...program,
    ...(program.name === 'RQ' ? python('rq_patient') : {}),
    guarantee: EVERY_JOB_ONCE,
  })),
  {
    name: 'arq',
    language: 'arq',
    client: [pythonFor('arq'), 'arq_app.py'],
    worker: [pythonFor('arq'), '-m', 'arq', 'arq_app.Worker'],
    guarantee: EVERY_JOB_ONCE,
  },
  { name: 'ioredis', ...node('counter'), guarantee: EXACT_COUNTER },
  { name: 'redis-py', ...python('counter'), guarantee: EXACT_COUNTER },
  { name: 'go-redis', ...go('counter'), guarantee: EXACT_COUNTER },
];
