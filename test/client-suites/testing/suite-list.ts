/** The suites, by the name of their client. */
import { GO_REDIS } from './go-redis.ts';
import { REDIS_PY } from './redis-py.ts';
import type { Suite } from './suite.ts';

export const SUITES: ReadonlyMap<string, Suite> = new Map([
  ['redis-py', REDIS_PY],
  ['go-redis', GO_REDIS],
]);
