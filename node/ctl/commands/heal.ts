/** `paxosctl heal`: replaces members that have lost their disk, in deployments without the operator. */
import { setTimeout as pause } from 'node:timers/promises';
import { haltAdvice } from '../../lib/admin-api/halt.ts';
import { sendWithRedirects } from '../client/admin-call.ts';
import { survey } from '../client/cluster-status.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { endpointOf, isSameEndpoint } from '../client/endpoint.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { healingStep, type Seat } from '../cluster/healing-step.ts';
import { addition, promotion, removal } from '../cluster/member-requests.ts';
import { changeTimeoutMs } from './member.ts';

/** The interval between two checks of the cluster. */
const INTERVAL_MS = 1_000;
const HEALED = 'all members respond, and none needs replacing';

export const HEAL: Command = {
  name: 'heal',
  operands: [],
  summary: 'Replace members that have lost their disk',
  notes:
    'In --endpoints, list all replicas that should be voters. If a listed replica has an empty directory ' +
    'and runs at the address of an existing member, heal replaces that member: it adds the new replica, ' +
    'removes the old member, and promotes the new replica. It also promotes any other learner in the ' +
    'list.\n' +
    'Requires a quorum. Never removes a member merely because it is unreachable. Exits with 1 if the cluster is not fully repaired within --wait.',
  options: [
    { name: 'wait', value: 'TIME', help: 'how long to try', fallback: '60s' },
    { name: 'watch', help: 'keep healing until Ctrl-C' },
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { line, output, signal } = invocation;
    const watches = line.has('watch');
    const deadlineMs = watches ? Infinity : performance.now() + (line.durationMs('wait') ?? 0);
    let reported: string | undefined;
    do {
      const detail = await takeStep(invocation).catch((error: unknown) => {
        // The secret may have been rotated. Exit, so that the supervisor restarts the process with the new
        // one.
        if (!(error instanceof CommandFailure) || error.problem === 'unauthorized') throw error;
        return error.hint === undefined ? error.message : `${error.message} (try: ${error.hint})`;
      });
      if (signal.aborted) break;
      if (detail !== reported) {
        const text = output.advice(detail);
        output.result({ detail: text, healed: detail === HEALED }, text);
      }
      reported = detail;
      if (detail === HEALED && !watches) return EXIT.ok;
      // Ctrl-C aborts the pause, which is not an error.
      await pause(INTERVAL_MS, undefined, { signal }).catch(() => undefined);
    } while (!signal.aborted && performance.now() < deadlineMs);
    return watches ? EXIT.ok : EXIT.no;
  },
};

/** Returns a description of what it did or what it is waiting for. */
async function takeStep(invocation: Invocation): Promise<string> {
  const { connections, signal } = invocation;
  const { leader, reached, unreached, answers } = await survey(connections, signal);
  const clusters = new Set([...answers.values()].flatMap(({ cluster }) => cluster ?? []));
  if (clusters.size > 1)
    return `the replicas belong to ${clusters.size} clusters, so nothing is changed: check --endpoints and paxosctl status`;
  if (leader === undefined) {
    const progress = reached.map(({ status }) => ({ ...status, name: status.id }));
    return (
      haltAdvice(progress, unreached.length) ??
      'there is no leader. If a majority of the disks is lost, see paxosctl recover --help'
    );
  }
  const named = new Set(connections.endpoints.map((endpoint) => answers.get(endpoint)?.id));
  const seats = leader.status.members.map((member): Seat => {
    const address = endpointOf(leader.endpoint, member.addresses, member.addresses.adminPort);
    const occupant =
      reached.find(({ status }) => status.id === member.id)?.status ??
      [...answers].find(([endpoint]) => isSameEndpoint(endpoint, address))?.[1];
    return { ...member, occupant, isNamed: named.has(occupant?.id) };
  });
  const step = healingStep(seats);
  if (step.kind === 'none') {
    const outsider = reached.find(
      ({ status }) => named.has(status.id) && !seats.some(({ id }) => id === status.id),
    );
    if (outsider !== undefined)
      return `the replica at ${outsider.endpoint} is not a member, and does not replace one (try: paxosctl member add ${outsider.status.id} HOST:PEERPORT --promote)`;
    return (
      unreached.find(({ endpoint }) => connections.endpoints.includes(endpoint))?.failure.message ?? HEALED
    );
  }
  if (step.kind === 'wait') return step.reason;
  const question =
    step.kind === 'add'
      ? addition(step.id, step.addresses)
      : step.kind === 'remove'
        ? removal(step.id)
        : promotion(step.id);
  const { body } = await sendWithRedirects(connections, leader.endpoint, {
    ...question,
    timeoutMs: changeTimeoutMs(invocation),
    signal,
  });
  return String(body['detail']);
}
