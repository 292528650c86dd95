/**
 * `PUT /v1/users` sets all externally managed users, such as those of the operator, and
 * `PUT /v1/users/default` the permissions of the user `default`. Only the differences are written to the log.
 */
import type { Express } from 'express';
import { parseJsonBody } from '../../../lib/admin-api/response-body.ts';
import { listOf, object, parseResponse, text, texts } from '../../../lib/admin-api/response-fields.ts';
import { hashedRule } from '../../auth/passwords.ts';
import { catchUp } from '../replica-as-user.ts';
import type { Observer } from '../../events/replica-events.ts';
import { failed } from '../http/transport/problem.ts';
import { onlyMethods } from '../http/transport/routes.ts';
import { newUser, type UserRecord, withRules } from '../../kv/acl/rules.ts';
import { DEFAULT_USER, usersOf } from '../../kv/acl/users.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { Failure, type ReplicaApi } from '../../replica/replica-api.ts';
import { addChangeRoute, type ChangeAnswer, type ChangeRoute, logChange } from './change-route.ts';
import { parseDefaultRules, parseUsers } from './request-body.ts';

/** The new record of each changed user by name ('' for a deleted user), or why its rules are invalid. */
type Changes = Map<string, string | ErrorReply>;

const ALL_PERMISSIONS = ['~*', '&*', '+@all'];
/** Such a rule could lock out every client that uses the password file. */
const LOGIN_RULE = /^(?:[<>#!]|(?:on|off|nopass|resetpass|reset)$)/i;
const NOT_A_PERMISSION = new ErrorReply(
  'ERR the rules of the user default may only change permissions: remove on, off, reset and all password rules',
);

const ANSWER = object({ changed: texts, refused: listOf(object({ name: text, detail: text })) });

export const USER_ROUTES: readonly ChangeRoute[] = [
  userRoute('/v1/users', parseUsers, changesOfManagedUsers),
  userRoute('/v1/users/default', parseDefaultRules, changesOfDefault),
];

export function addUsersRoute(routes: Express, replica: ReplicaApi, observer: Observer | undefined): void {
  for (const route of USER_ROUTES) {
    addChangeRoute(routes, route, replica, observer);
    routes.all(route.path, onlyMethods('PUT'));
  }
}

function userRoute<Wanted>(
  path: string,
  parse: (body: Uint8Array) => Wanted,
  changesFor: (replica: ReplicaApi, wanted: Wanted) => Changes,
): ChangeRoute {
  const apply: ChangeRoute['apply'] = async (replica, body) => {
    const wanted = parse(body);
    return await applyChanges(replica, () => changesFor(replica, wanted));
  };
  return { method: 'put', path, apply, merge };
}

/** A user counts as changed or as refused if it is on any shard. */
function merge(own: object, others: ReadonlyMap<number, Buffer>): object {
  const answers = [own, ...others.values().map(parseJsonBody)].map((each) => parseResponse(ANSWER, each));
  const refused = new Map(answers.flatMap((each) => each.refused).map((each) => [each.name, each]));
  return { changed: [...new Set(answers.flatMap(({ changed }) => changed))], refused: [...refused.values()] };
}

async function applyChanges(replica: ReplicaApi, changes: () => Changes): Promise<ChangeAnswer> {
  const failure = await new Promise<Failure | undefined>((resolve) => catchUp(replica, 'read', resolve));
  if (failure !== undefined) return failed(failure);
  const changed: string[] = [];
  const refused: { name: string; detail: string }[] = [];
  for (const [name, change] of changes()) {
    const outcome =
      change instanceof ErrorReply ? change : await logChange(replica, INTERNAL.manageUser, [name, change]);
    if (outcome instanceof Failure)
      return failed(changed.length === 0 ? outcome : new Failure('unknown', outcome.reason));
    if (outcome instanceof ErrorReply) refused.push({ name, detail: outcome.message.replace(/^ERR /, '') });
    else changed.push(name);
  }
  return { json: { changed, refused } };
}

function changesOfManagedUsers(replica: ReplicaApi, wanted: ReadonlyMap<string, string>): Changes {
  const users = usersOf(replica);
  const changes: Changes = new Map();
  for (const name of users.names)
    if (!wanted.has(name) && users.get(name)?.record.managed === true) changes.set(name, '');
  for (const [name, rules] of wanted) {
    const record = withRules({ ...newUser(), managed: true }, wordsOf(rules).map(hashedRule));
    const change = record instanceof ErrorReply ? record : JSON.stringify(record);
    if (change !== replica.definitions.get('user', name)) changes.set(name, change);
  }
  return changes;
}

/** The rules are applied to all permissions. The user keeps its passwords. */
function changesOfDefault(replica: ReplicaApi, rules: string): Changes {
  const words = wordsOf(rules).filter((word) => word !== '');
  const before = usersOf(replica).get(DEFAULT_USER)?.record as UserRecord;
  const { root, selectors } = newUser();
  const record = words.some((word) => LOGIN_RULE.test(word))
    ? NOT_A_PERMISSION
    : withRules(
        { ...before, root, selectors },
        [...ALL_PERMISSIONS, ...words],
        replica.appliedRules.supports,
      );
  const change = record instanceof ErrorReply ? record : JSON.stringify(record);
  return new Map(change === JSON.stringify(before) ? [] : [[DEFAULT_USER, change]]);
}

function wordsOf(rules: string): string[] {
  return Buffer.from(rules)
    .toString('latin1')
    .split(/[\t-\r ]+/);
}
