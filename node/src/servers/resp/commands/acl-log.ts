/** Records denials and implements `ACL LOG`. */
import type { Denial, DenialContext } from '../../../kv/acl/denial.ts';
import { wrongArity } from '../../../kv/declaration/command.ts';
import { NOT_AN_INTEGER } from '../../../kv/error-replies.ts';
import { parseInteger } from '../../../../lib/redis/integer.ts';
import { OK, type Reply } from '../../../../lib/redis/reply.ts';
import { settingOf } from '../../../kv/state/settings.ts';
import { clientLine } from '../client/client-line.ts';
import type { Caller } from '../client/caller.ts';

export function logDenial(
  { client, server }: Pick<Caller, 'client' | 'server'>,
  username: string,
  denial: Denial,
  context: DenialContext,
): void {
  const { denials } = server.diagnostics;
  const reason = denial.reason === 'option' ? 'key' : denial.reason;
  const entriesMax = Number(settingOf(server.replica.definitions, 'acllog-max-len'));
  const nowMs = Math.floor(server.clock());
  // A script may be denied after its client has gone.
  const handle = server.clients.get(client.id);
  const clientInfo = handle === undefined ? '' : clientLine(handle, nowMs);
  denials.counts[reason] += 1;
  denials.add({ reason, context, object: denial.object, username }, clientInfo, nowMs, entriesMax);
}

export function aclLog({ server }: Caller, [, option = '10', ...more]: readonly string[]): Reply {
  const { denials } = server.diagnostics;
  if (more.length > 0) return wrongArity('acl|log');
  if (option.toUpperCase() === 'RESET') {
    denials.reset();
    return OK;
  }
  const count = parseInteger(option);
  return count === undefined ? NOT_AN_INTEGER : denials.newest(Math.max(0, Number(count)), server.clock());
}
