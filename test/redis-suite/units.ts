/** The units of Redis's suite that are run, and the tests in them that are not. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

/**
 * Files in the suite's `tests/unit`. The others are about Redis's files, memory, replication and processes.
 */
export const UNITS: readonly string[] = `
  type/string type/incr type/hash type/set type/list type/list-3 type/zset type/stream type/stream-cgroups
  bitops bitfield hyperloglog geo sort expire keyspace scan dump multi scripting functions pubsub tracking
  protocol quit introspection introspection-2 info-command slowlog pubsubshard acl acl-v2`
  .trim()
  .split(/\s+/);

/**
 * The suite skips these units in external mode, because they need a dedicated server. Here they get one for
 * their first block of tests.
 */
export const ISOLATED_UNITS: readonly string[] = ['pubsubshard', 'acl', 'acl-v2'];

/**
 * Left out for both servers: tests that need Redis's replication, files, eviction or `DEBUG`, or take
 * minutes.
 */
export const DENIED_TAGS: readonly string[] = [
  'needs:repl',
  'needs:debug',
  'needs:save',
  'needs:reset',
  'needs:config-maxmemory',
  'needs:latency',
  'slow',
];

/**
 * Reads `skips/<unit>.txt`. Each paragraph begins with a one-line reason after `# `, followed by the names of
 * the tests to which it applies. A name that begins with a slash is a regular expression.
 * Tests of any unit that must be skipped only through a gateway belong in `skips/gateway.txt`.
 */
export function skipsOf(unit: string): string[] {
  const file = path.join(import.meta.dirname, 'skips', `${path.basename(unit)}.txt`);
  if (!existsSync(file)) return [];
  return readFileSync(file, 'utf8')
    .replace(/\n+$/, '')
    .split('\n\n')
    .flatMap((paragraph) => {
      const [reason = '', ...names] = paragraph.split('\n');
      if (!reason.startsWith('# ')) throw new Error(`${file}: "${reason}" needs a line "# reason" above it`);
      return names;
    });
}
