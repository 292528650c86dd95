/** The suites, by the name of their client. */
import { GO_REDIS, GO_REDIS_MODULES } from './go-redis.ts';
import { REDIS_PY, REDIS_PY_MODULES } from './redis-py.ts';
import type { Suite } from './suite.ts';

export const SUITES: ReadonlyMap<string, Suite> = new Map([
  ['redis-py', REDIS_PY],
  ['go-redis', GO_REDIS],
  ['redis-py-modules', REDIS_PY_MODULES],
  ['go-redis-modules', GO_REDIS_MODULES],
]);
