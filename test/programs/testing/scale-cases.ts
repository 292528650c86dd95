/** What programs do at production sizes. Each application checks its own results. */
import { type CommandLine, GO_APPLICATIONS, JAVA_LIBRARIES, type Language, PYTHON } from './languages.ts';

export interface ScaleCase {
  readonly program: string;
  readonly language: Language;
  /** The application gets the name of the case and its size as further arguments. */
  readonly application: CommandLine;
  readonly name: string;
  readonly size: number;
  /** The size in a quick run, which leaves out the cases without one. Release 0.2.0 fails at this size. */
  readonly quickSize?: number;
}

type Application = Pick<ScaleCase, 'program' | 'language' | 'application'>;

const BULLMQ: Application = {
  program: 'BullMQ',
  language: 'node',
  application: [process.execPath, 'bullmq-at-scale.mjs'],
};
const BULL: Application = {
  program: 'Bull',
  language: 'node',
  application: [process.execPath, 'bull-at-scale.mjs'],
};
const ASYNQ: Application = { program: 'asynq', language: 'go', application: [GO_APPLICATIONS] };
const DJANGO_REDIS: Application = {
  program: 'django-redis',
  language: 'python',
  application: [PYTHON, 'django_redis_at_scale.py'],
};
const RQ: Application = { program: 'RQ', language: 'python', application: [PYTHON, 'rq_at_scale.py'] };
const CACHEOPS: Application = {
  program: 'django-cacheops',
  language: 'python',
  application: [PYTHON, 'cacheops_at_scale.py'],
};
const REDISSON: Application = {
  program: 'Redisson',
  language: 'java',
  application: ['java', '--class-path', JAVA_LIBRARIES, 'RedissonAtScale.java'],
};

export const SCALE_CASES: readonly ScaleCase[] = [
  { ...BULLMQ, name: 'drain', size: 120_000, quickSize: 15_000 },
  { ...BULLMQ, name: 'obliterate', size: 120_000 },
  { ...BULLMQ, name: 'clean', size: 120_000 },
  { ...BULLMQ, name: 'removeOnComplete', size: 120_000 },
  { ...BULLMQ, name: 'flow', size: 5_000 },
  { ...BULLMQ, name: 'getWorkers', size: 300, quickSize: 12 },
  { ...BULLMQ, name: 'full store', size: 500, quickSize: 52 },
  { ...BULL, name: 'clean', size: 120_000 },
  { ...ASYNQ, name: 'DeleteAllPendingTasks', size: 120_000 },
  { ...DJANGO_REDIS, name: 'delete_pattern', size: 250_000 },
  { ...RQ, name: 'enqueue_many', size: 50_000, quickSize: 12_000 },
  { ...CACHEOPS, name: 'save', size: 20_000 },
  { ...REDISSON, name: 'RBloomFilter', size: 1_000_000, quickSize: 5_000 },
  { ...REDISSON, name: 'RMapCache', size: 100_000 },
  { ...REDISSON, name: 'EntryExpiredListener', size: 50 },
  { ...REDISSON, name: 'RDelayedQueue', size: 20_000 },
];
