/** Recognizes the messages and requests of Celery, and of Kombu, its messaging library. */
import type { ClientReply } from '../../wire/client-reply.ts';

/** The command with which Celery fetches a job. */
export const JOB_COMMAND = 'brpop';
/** Every message of Kombu has this property. */
const JOB_MARKER = '"delivery_tag"';

/**
 * Matches the keys of unacknowledged jobs, of bindings, of results and of queues with a priority. The option
 * `global_keyprefix` may put any text before them.
 */
const KEY =
  // oxlint-disable-next-line no-control-regex -- two such characters separate a queue from its priority
  /^[ -~]*(?:unacked_(?:index|mutex)$|_kombu\.binding\.|celery-task(?:set)?-meta-|\u0006\u0016\d+$)/;
/** A longer argument is a value. */
const KEY_BYTES_MAX = 1024;
/** Other programs may have a key named `unacked` too, so it counts only in the commands that restore a job. */
const RESTORING_COMMANDS: ReadonlySet<string> = new Set(['watch', 'hget']);

export interface ClientRequest {
  readonly name: string;
  readonly args: readonly string[];
}

/** A worker records such a job on a second connection, and drops it if that fails. */
export function isCeleryJob(command: string, reply: ClientReply): boolean {
  if (command !== JOB_COMMAND || !Array.isArray(reply)) return false;
  const element: unknown = reply[1];
  return typeof element === 'string' && element.includes(JOB_MARKER);
}

/** `sent` holds the arguments that the replica gets. For `EXEC`, they include those of all its commands. */
export function isCeleryRequest({ name, args }: ClientRequest, sent: readonly string[]): boolean {
  if (RESTORING_COMMANDS.has(name) && args[0]?.endsWith('unacked') === true) return true;
  return sent.some((arg) => arg.includes(JOB_MARKER) || (arg.length <= KEY_BYTES_MAX && KEY.test(arg)));
}
