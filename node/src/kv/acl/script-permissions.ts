/**
 * Checks the calls of a user's scripts, and the prefixes of search indexes. Denied calls are attached to the
 * reply, so that the replica that received the request can add them to its `ACL LOG`.
 */
import { spendSteps } from '../lua/budget.ts';
import type { Command, Permissions } from '../declaration/command.ts';
import { ErrorReply, type Reply, Status } from '../../../lib/redis/reply.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { clientCommandName } from './catalog.ts';
import { type Denial, denialError, denialText } from './denial.ts';
import { usersOf } from './users.ts';
import type { Login } from '../wrappers/as-user-command.ts';

/** Limits the reported denials, because a script can be denied in a loop. */
const REPORTED_MAX = 16;

/** A marker: no other reply begins with this object. */
const DENIED = new Status('DENIED');

type ReplyWithDenials = [typeof DENIED, Reply, [Denial['reason'], string][]];

export class ScriptPermissions implements Permissions {
  readonly #state: ClusterState;
  readonly #login: Login;
  readonly #denials: ReplyWithDenials[2] = [];

  constructor(state: ClusterState, login: Login) {
    this.#state = state;
    this.#login = login;
  }

  refuseCall(target: Command, args: readonly string[], database: number): ErrorReply | undefined {
    const denial = this.#denialOf(target, args, database);
    if (denial === undefined) return undefined;
    const unknown = this.#state.rules.errorInsteadOf(denial);
    if (unknown !== undefined) return unknown;
    if (this.#denials.length < REPORTED_MAX) this.#denials.push([denial.reason, denial.object]);
    return new ErrorReply(`ERR ACL failure in script: ${denialText(this.#login.user, denial)}`);
  }

  mayCall(target: Command, args: readonly string[], database: number): boolean {
    return this.#denialOf(target, args, database) === undefined;
  }

  refusePrefixes(
    name: string,
    prefixes: readonly string[],
    access: 'read' | 'write',
    database: number,
  ): ErrorReply | undefined {
    const writesPrefix = access === 'write';
    const requests = prefixes.map((prefix) => ({ name, args: [], prefix, writesPrefix, database }));
    const denial = usersOf(this.#state).denialOf(this.#login, requests);
    return denial && denialError(this.#login.user, denial);
  }

  withDenials(reply: Reply): Reply {
    return this.#denials.length === 0 ? reply : [DENIED, reply, this.#denials];
  }

  #denialOf({ code, name }: Command, args: readonly string[], database: number): Denial | undefined {
    const request = { name: clientCommandName(code) ?? name.toLowerCase(), args, database };
    return usersOf(this.#state).denialOf(this.#login, [request], spendSteps);
  }
}

/** Undoes `withDenials`. */
export function withoutDenials(reply: Reply, denied: (denial: Denial) => void): Reply {
  if (!Array.isArray(reply) || reply[0] !== DENIED) return reply;
  const [, inner, denials] = reply as ReplyWithDenials;
  for (const [reason, object] of denials) denied({ reason, object });
  return inner;
}
