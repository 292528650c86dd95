/**
 * `PUT /v1/users` sets all externally managed users, such as those of the operator. Only the differences are
 * written to the log.
 */
import type { Express, Response } from 'express';
import { hashedRule } from '../../auth/passwords.ts';
import { catchUp } from '../replica-as-user.ts';
import type { Observer } from '../../events/replica-events.ts';
import { BodyReader } from '../http/transport/body.ts';
import { failed, sendProblem } from '../http/transport/problem.ts';
import { sendJson } from '../http/transport/responses.ts';
import { onlyMethods } from '../http/transport/routes.ts';
import { newUser, withRules } from '../../kv/acl/rules.ts';
import { usersOf } from '../../kv/acl/users.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { Failure, type Outcome, type ReplicaApi } from '../../replica/replica-api.ts';
import { parseUsers } from './request-body.ts';

export function addUsersRoute(routes: Express, replica: ReplicaApi, observer: Observer | undefined): void {
  const bodies = new BodyReader(observer);
  routes
    .route('/v1/users')
    .put((request, response, next) => {
      bodies.read(request, (problem, body) => {
        if (problem !== undefined) return sendProblem(response, problem);
        replaceUsers(replica, body, response).catch(next);
      });
    })
    .all(onlyMethods('PUT'));
}

async function replaceUsers(replica: ReplicaApi, body: Uint8Array, response: Response): Promise<void> {
  const wanted = parseUsers(body);
  const failure = await new Promise<Failure | undefined>((resolve) => catchUp(replica, 'read', resolve));
  if (failure !== undefined) return sendProblem(response, failed(failure));
  const changed: string[] = [];
  const refused: { name: string; detail: string }[] = [];
  for (const [name, change] of changesFor(replica, wanted)) {
    const outcome = change instanceof ErrorReply ? change : await write(replica, name, change);
    if (outcome instanceof Failure) {
      return sendProblem(
        response,
        failed(changed.length === 0 ? outcome : new Failure('unknown', outcome.reason)),
      );
    }
    if (outcome instanceof ErrorReply) refused.push({ name, detail: outcome.message.replace(/^ERR /, '') });
    else changed.push(name);
  }
  sendJson(response, 200, { changed, refused });
}

/**
 * Returns the new record of each changed user by name ('' for a deleted user), or the reason why the rules
 * are invalid.
 */
function changesFor(
  replica: ReplicaApi,
  wanted: ReadonlyMap<string, string>,
): Map<string, string | ErrorReply> {
  const users = usersOf(replica);
  const changes = new Map<string, string | ErrorReply>();
  for (const name of users.names)
    if (!wanted.has(name) && users.get(name)?.record.managed === true) changes.set(name, '');
  for (const [name, rules] of wanted) {
    const words = Buffer.from(rules)
      .toString('latin1')
      .split(/[\t-\r ]+/);
    const record = withRules({ ...newUser(), managed: true }, words.map(hashedRule));
    const change = record instanceof ErrorReply ? record : JSON.stringify(record);
    if (change !== replica.definitions.get('user', name)) changes.set(name, change);
  }
  return changes;
}

function write(replica: ReplicaApi, name: string, text: string): Promise<Outcome> {
  return new Promise((resolve) => {
    replica.write(INTERNAL.manageUser, [name, text], { settle: (_, outcome) => resolve(outcome) }, 0);
  });
}
