/**
 * Applies an `ACL` or `CONFIG SET` command that another shard passes on, such as
 * `{"user": "default", "args": ["DELUSER", "ann"]}`. That shard has checked the password, which the command may
 * have replaced since. The permissions of the user are checked again here. `CLIENT PAUSE` and `CLIENT UNPAUSE`
 * arrive in the same way, and grant nothing that would need a second check.
 */
import { isDeepStrictEqual } from 'node:util';
import { InvalidInput } from '../../../lib/errors.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { hashedRule } from '../../auth/passwords.ts';
import { usersOf } from '../../kv/acl/users.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { Failure, type ReplicaApi } from '../../replica/replica-api.ts';
import { parsePauseChange, type PauseChange } from '../../replica/pause/pause-change.ts';
import { SHARED_CODES } from '../../sharding/shared-commands.ts';
import { failed, refused } from '../http/transport/problem.ts';
import { catchUp, ReplicaAsUser } from '../replica-as-user.ts';
import { type ChangeAnswer, logChange } from './change-route.ts';
import { parseRecord } from './request-body.ts';

interface PassedCommand {
  readonly user: string;
  readonly code: number;
  readonly args: readonly string[];
}

export async function applyCommand(replica: ReplicaApi, body: Uint8Array): Promise<ChangeAnswer> {
  const { user: author, args: words } = parseRecord(body, ['user', 'args']);
  const pauseChange = Array.isArray(words) && words.every(isBytes) ? parsePauseChange(words) : undefined;
  if (pauseChange !== undefined) return applyPauseChange(replica, pauseChange);
  const command = parseCommand(author, words);
  const failure = await new Promise<Failure | undefined>((resolve) => catchUp(replica, 'read', resolve));
  if (failure !== undefined) return failed(failure);
  for (;;) {
    const attempt = attemptOf(replica, command);
    const { user, proof, args } = attempt;
    if (proof === undefined) return refused(new ErrorReply(`NOPERM the user ${user} is missing or disabled`));
    const outcome = await logChange(new ReplicaAsUser(replica, { user, proof }), command.code, args);
    if (outcome instanceof Failure) return failed(outcome);
    if (!(outcome instanceof ErrorReply)) return { json: {} };
    // A client that sends its command to every node makes several copies race each other.
    if (isDeepStrictEqual(attempt, attemptOf(replica, command))) return refused(outcome);
  }
}

async function applyPauseChange(
  { pause }: ReplicaApi,
  change: PauseChange | ErrorReply,
): Promise<ChangeAnswer> {
  if (change instanceof ErrorReply) return refused(change);
  const failure = await new Promise<Failure | undefined>((resolve) => change(pause, resolve));
  return failure === undefined ? { json: {} } : failed(failure);
}

/** The change may have arrived before, so a password that is already gone counts as removed. */
function attemptOf(replica: ReplicaApi, { user, code, args }: PassedCommand) {
  const users = usersOf(replica);
  const author = users.get(user);
  const proof = author?.record.enabled === true ? author.proofOfAuthor : undefined;
  if (code !== INTERNAL.setUser) return { user, proof, args };
  const rules = args.slice(2).map(hashedRule);
  const hashes = users.get(args[1] ?? '')?.record.hashes ?? [];
  const isGone = (hash: string): boolean => !hashes.includes(hash) && !rules.includes(`#${hash}`);
  const needed = rules.filter((rule) => !(rule.startsWith('!') && isGone(rule.slice(1))));
  return { user, proof, args: [...args.slice(0, 2), ...needed] };
}

function parseCommand(user: unknown, args: unknown): PassedCommand {
  if (!isBytes(user)) throw new InvalidInput('user', user, 'must be the name of a user');
  if (Array.isArray(args) && args.every(isBytes)) {
    const verb = args[0]?.toLowerCase() ?? '';
    const code = SHARED_CODES.get(verb);
    const fitsArity = verb === 'set' ? args.length % 2 === 1 : args.length > 1;
    if (code !== undefined && fitsArity) return { user, code, args };
  }
  throw new InvalidInput(
    'args',
    undefined,
    'must be the arguments of ACL SETUSER, ACL DELUSER, CONFIG SET, CLIENT PAUSE or CLIENT UNPAUSE',
  );
}

/** Each character stands for a byte. */
function isBytes(value: unknown): value is string {
  return typeof value === 'string' && Buffer.from(value, 'latin1').toString('latin1') === value;
}
