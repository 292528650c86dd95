/** `paxosctl member trust`: ends the quarantine of a replica that started from a copy of its directory. */
import { sendWithRedirects } from '../client/admin-call.ts';
import { survey } from '../client/cluster-status.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { refused } from '../../lib/cli/failure.ts';
import { changeTimeoutMs, parseId, report } from './member.ts';

export const MEMBER_TRUST: Command = {
  name: 'member trust',
  operands: [{ name: 'ID' }],
  summary: 'Let a replica vote although its directory is a copy; can lose writes',
  notes:
    'A replica that starts from a copy of its directory is quarantined: it does not vote until it has ' +
    'heard from every other voter and has caught up. ' +
    'This command ends the quarantine. Use it only if another voter cannot be started. The command is ' +
    'safe if the copy was made after the replica last ran, as in a move to another disk. ' +
    'If the replica ran after the copy was made, acknowledged writes can be lost. In that case, replace ' +
    'every voter that cannot be started. Even if its old directory becomes usable again, never start a ' +
    'replaced voter on that directory.',
  options: [{ name: 'yes', help: 'accept that acknowledged writes can be lost' }],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { connections, operands, line, output, signal } = invocation;
    const id = parseId(operands[0]);
    const { reached } = await survey(connections, signal);
    const replica = reached.find(({ status }) => status.id === id);
    if (replica === undefined) {
      throw refused(`replica ${id} does not respond`, 'start it, or specify its admin port with --endpoints');
    }
    const { endpoint, status } = replica;
    if (!status.quarantined) {
      const detail = `${id} is not quarantined`;
      output.result({ done: true, already: true, detail, endpoint }, detail);
      return EXIT.ok;
    }
    if (!line.has('yes')) {
      throw refused(
        `the directory of ${id} is a copy, and the cluster can lose acknowledged writes if it is an old one`,
        'start all voters, which ends the quarantine safely, or repeat the command with --yes',
      );
    }
    const path = `/v1/members/${id}/trust`;
    const question = { method: 'POST', path, timeoutMs: changeTimeoutMs(invocation), signal };
    return report(invocation, await sendWithRedirects(connections, endpoint, question));
  },
};
