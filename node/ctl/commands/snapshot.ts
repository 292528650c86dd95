/** `paxosctl snapshot`: takes snapshots immediately, so that the log can be trimmed. */
import type { Command, Invocation } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import type { Row } from '../../lib/cli/output.ts';
import { jsonObject, problemOf, Refusal } from '../client/problem.ts';
import { survey } from '../client/cluster-status.ts';
import { warnOfOtherShards } from '../cluster/shard-notes.ts';

/** A gigabyte takes seconds, and much longer on a busy machine. */
const SNAPSHOT_TIMEOUT_MS = 600_000;

export const SNAPSHOT: Command = {
  name: 'snapshot',
  operands: [],
  summary: 'Take a snapshot now, on all replicas or on one',
  options: [{ name: 'replica', value: 'ID', help: 'only this replica (ID or ID prefix)' }],
  async run({ line, connections, output, signal }: Invocation): Promise<ExitCode> {
    const wanted = line.text('replica');
    const found = await survey(connections, signal);
    warnOfOtherShards(found, output);
    const chosen = found.reached.filter(({ status }) => wanted === undefined || status.id.startsWith(wanted));
    if (chosen.length === 0) {
      throw refused(
        `no replica ${wanted} responds`,
        `use one of ${found.reached.map(({ status }) => status.id).join(', ')}`,
      );
    }
    const rows: Row[] = [];
    let worst: ExitCode = EXIT.ok;
    for (const { endpoint, status } of chosen) {
      try {
        const question = { method: 'POST', path: '/v1/snapshot', timeoutMs: SNAPSHOT_TIMEOUT_MS, signal };
        const answer = await connections.send('admin', endpoint, question);
        if (answer.status !== 200) throw new Refusal(endpoint, problemOf(answer.status, answer.body));
        rows.push({
          id: status.id,
          slot: jsonObject(answer.body)?.['slot'] ?? null,
          state: 'taken',
          reason: '',
        });
      } catch (error) {
        if (!(error instanceof CommandFailure)) throw error;
        worst = error.exitCode;
        rows.push({ id: status.id, slot: null, state: 'failed', reason: error.message });
      }
    }
    output.rows(rows, [
      { field: 'id' },
      { field: 'slot', align: 'right' },
      { field: 'state' },
      { field: 'reason' },
    ]);
    return worst;
  },
};
