/** `paxosctl member add`, `promote`, `remove` and `paxosctl transfer`. */
import { setTimeout as pause } from 'node:timers/promises';
import type { OptionSpec } from '../../lib/cli/command-line.ts';
import { InvalidInput } from '../../lib/errors.ts';
import type { Addresses } from '../../src/paxos/configuration.ts';
import { type LeaderResponse, sendToLeader } from '../client/admin-call.ts';
import type { OperandSpec } from '../../lib/cli/program.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { endpointOf } from '../client/endpoint.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused, unreachable } from '../../lib/cli/failure.ts';
import { ADDRESS_HELP, parseMemberAddress } from '../cluster/member-address.ts';
import { addition, promotion, removal } from '../cluster/member-requests.ts';
import { jsonObject } from '../client/problem.ts';
import { Progress } from '../../lib/cli/progress.ts';
import { survey } from '../client/cluster-status.ts';

/** The response arrives when the change is active, which in the worst case takes as long as an election. */
const CHANGE_TIMEOUT_MS_MIN = 15_000;
/** The interval between attempts to promote a learner. */
const RETRY_MS = 250;

const ID: OperandSpec = { name: 'ID' };
const WAIT: OptionSpec = {
  name: 'wait',
  value: 'TIME',
  help: 'how long to wait for the replica to catch up',
  fallback: '60s',
};

export const MEMBER_ADD: Command = {
  name: 'member add',
  operands: [ID, { name: 'ADDRESS' }],
  summary: 'Add a replica as a learner, which receives all data but does not vote',
  notes:
    'The replica must run with --join and an empty directory. Its first log line shows its ID.\n' +
    ADDRESS_HELP,
  options: [{ name: 'promote', help: 'make the replica a voter as soon as it has caught up' }, WAIT],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { operands, line, connections, signal } = invocation;
    const id = parseId(operands[0]);
    const addresses = parseMemberAddress('ADDRESS', operands[1] ?? '');
    await requireIdentity(invocation, id, addresses);
    const done = await sendToLeader(connections, {
      ...addition(id, addresses),
      timeoutMs: changeTimeoutMs(invocation),
      signal,
    });
    if (!line.has('promote')) return report(invocation, done);
    return report(invocation, await promote(invocation, id));
  },
};

export const MEMBER_PROMOTE: Command = {
  name: 'member promote',
  operands: [ID],
  summary: 'Make a learner a voter as soon as it has caught up',
  options: [WAIT],
  async run(invocation: Invocation): Promise<ExitCode> {
    return report(invocation, await promote(invocation, parseId(invocation.operands[0])));
  },
};

export const MEMBER_REMOVE: Command = {
  name: 'member remove',
  operands: [ID],
  summary: 'Remove a member permanently: its ID can never join again',
  options: [],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { connections, operands, signal } = invocation;
    const done = await sendToLeader(connections, {
      ...removal(parseId(operands[0])),
      timeoutMs: changeTimeoutMs(invocation),
      signal,
    });
    return report(invocation, done);
  },
};

export const TRANSFER: Command = {
  name: 'transfer',
  operands: [{ name: 'ID', optional: true }],
  summary: 'Transfer leadership to voter ID, or to any voter that has caught up',
  options: [],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { connections, operands, signal } = invocation;
    const done = await sendToLeader(connections, {
      method: 'POST',
      path: '/v1/transfer',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify(operands[0] === undefined ? {} : { to: parseId(operands[0]) }),
      timeoutMs: changeTimeoutMs(invocation),
      signal,
    });
    return report(invocation, done);
  },
};

export function report({ output }: Invocation, { endpoint, body }: LeaderResponse): ExitCode {
  const { detail } = body;
  output.result({ ...body, endpoint }, typeof detail === 'string' ? detail : 'done');
  return EXIT.ok;
}

export function changeTimeoutMs({ connections }: Invocation): number {
  return Math.max(connections.timeoutMs, CHANGE_TIMEOUT_MS_MIN);
}

/** Retries until the learner has caught up. */
async function promote(invocation: Invocation, id: string): Promise<LeaderResponse> {
  const { connections, line, output, signal } = invocation;
  const deadline = performance.now() + (line.durationMs('wait') ?? 0);
  const progress = new Progress(output.streams, 'promote');
  try {
    for (;;) {
      try {
        return await sendToLeader(connections, {
          ...promotion(id),
          timeoutMs: changeTimeoutMs(invocation),
          signal,
        });
      } catch (error) {
        const isEarly = error instanceof CommandFailure && error.problem === 'not-caught-up';
        if (!isEarly || performance.now() > deadline || signal.aborted) throw error;
      }
      progress.show(undefined, await lagText(invocation, id));
      // Ctrl-C aborts the pause, which is not an error.
      await pause(RETRY_MS, undefined, { signal }).catch(() => undefined);
    }
  } finally {
    progress.end();
  }
}

async function lagText({ connections, signal }: Invocation, id: string): Promise<string> {
  const { leader } = await survey(connections, signal);
  const lag = leader?.status.members.find((member) => member.id === id)?.lagSlots;
  return lag === undefined ? `waiting for ${id} to catch up` : `${id} is ${lag} slots behind`;
}

/**
 * Checks that the replica at the address has this ID, because a member with a wrong ID would never catch up.
 * The request omits the cluster secret, since the address may be wrong.
 */
async function requireIdentity(
  { connections, output, signal }: Invocation,
  id: string,
  addresses: Addresses,
): Promise<void> {
  const [like = ''] = connections.endpoints;
  const endpoint = endpointOf(like, addresses, addresses.adminPort);
  let found: unknown;
  try {
    const { body } = await connections.send('admin', endpoint, {
      path: '/livez',
      signal,
      withoutSecret: true,
    });
    found = jsonObject(body)?.['id'];
    if (typeof found !== 'string') throw unreachable(endpoint, 'another program is listening there', '');
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    // The replicas must be able to reach the address, but this machine need not.
    output.note(`cannot check that ${endpoint} is replica ${id}: ${error.message}`);
    return;
  }
  if (found === id) return;
  throw refused(
    `the replica at ${endpoint} is ${found}, not ${id}`,
    `if you mean this replica, use paxosctl member add ${found} …`,
  );
}

/** Throws `InvalidInput` for an invalid id. */
export function parseId(text: string | undefined): string {
  if (text !== undefined && /^[0-9a-f]{12}$/.test(text) && !/^0+$/.test(text)) return text;
  throw new InvalidInput('ID', text, 'must be 12 hexadecimal digits, as paxosctl status shows it');
}
