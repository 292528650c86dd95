/** Recognizes the requests of an RQ worker by the names of its keys. */

const KEY =
  /^rq:(?:(?:job|workers?|queue|executions?|results|wip|finished|failed|ready|scheduled|deferred|group|clean_\w+|scheduler[\w-]*):|(?:workers|suspended|groups|clean_groups|rl-keys)$)/;
/** A producer enqueues with one of these. */
const ENQUEUING_COMMANDS: ReadonlySet<string> = new Set(['exec', 'eval', 'evalsha']);

/**
 * `sent` holds the arguments that the replica gets. A request that enqueues a job for a producer does not count,
 * because the producer gives up after 5 s, and may then enqueue the job again.
 */
export function isRqWorkerRequest(name: string, sent: readonly string[]): boolean {
  const names = (prefix: string): boolean => sent.some((arg) => arg.startsWith(prefix));
  if (ENQUEUING_COMMANDS.has(name) && names('rq:queue:')) return names('rq:worker:');
  return sent.some((arg) => KEY.test(arg));
}
