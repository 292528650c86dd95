/** `standby promote` makes a standby the primary by force. It does not need the other Kubernetes cluster. */
import { EXIT } from '../../../node/lib/cli/exit-code.ts';
import { requireUnpaused } from '../cluster.ts';
import { CLUSTER_NAME, type Command } from '../command.ts';
import { confirm } from '../confirmation.ts';
import { ownSite, replicationOf } from '../pair.ts';
import { awaitRequest, requestRole } from '../role-request.ts';
import { WAIT_OPTIONS, waiterOf } from '../waiting.ts';

export const STANDBY_PROMOTE: Command = {
  name: 'standby promote',
  operands: [CLUSTER_NAME],
  summary: 'Make a standby the primary by force, after the primary is lost',
  notes:
    'NAME is the standby. Writes that have not reached it are lost. Stop the old primary first: it can return only by being seeded again. If it still works, use "standby switchover".',
  examples: ['demo --context west'],
  options: [
    { name: 'primary-is-stopped', help: 'confirm that the old primary is stopped, instead of being asked' },
    ...WAIT_OPTIONS,
  ],
  async run(invocation) {
    const { name, line, output } = invocation;
    const wait = waiterOf(invocation);
    const own = await ownSite(invocation);
    requireUnpaused(own.kubectl, own.cluster);
    const { role, cluster, following } = await replicationOf(own);
    if (role === 'primary') {
      const { completeThrough = null } = own.cluster.status.standby ?? {};
      output.result({ name, done: true, completeThrough }, `${own.title} is already a primary`);
      return EXIT.ok;
    }
    output.note(
      following === null
        ? `${own.title} has the role ${role}, so the other cluster may have newer writes. They would be lost.`
        : `${own.title} has all writes up to ${new Date(following.completeThroughMs).toISOString()}. Later writes may be lost.`,
    );
    if (!line.has('primary-is-stopped'))
      await confirm({
        name,
        operation: 'forced promotion',
        claim: 'the old primary is stopped and will not start again',
        hint: 'stop the old primary, and add --primary-is-stopped',
      });
    const request = await requestRole(own, 'promotion', cluster);
    if (line.has('no-wait')) {
      output.result({ name, done: false, completeThrough: null }, `${own.title} will be promoted`);
      return EXIT.ok;
    }
    const { completeThrough = null } = (await awaitRequest(own.kubectl, wait, 'promotion', request)) ?? {};
    output.result(
      { name, done: true, completeThrough },
      `${own.title} is now the primary. It has every write that was acknowledged before ${completeThrough}`,
    );
    return EXIT.ok;
  },
};
