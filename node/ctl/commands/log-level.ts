/** `paxosctl log-level`: shows and changes the log level of replicas. */
import { InvalidInput } from '../../lib/errors.ts';
import { isLevel, LEVELS } from '../../lib/logging/level.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import type { Row } from '../../lib/cli/output.ts';
import { jsonObject, problemOf, Refusal } from '../client/problem.ts';
import { survey } from '../client/cluster-status.ts';
import { warnOfOtherShards } from '../cluster/shard-notes.ts';

export const LOG_LEVEL: Command = {
  name: 'log-level',
  operands: [{ name: 'LEVEL', optional: true }],
  summary: 'Show or change the log level of all replicas, or of one',
  // A getter, so that only the help loads the locale data.
  get notes() {
    const levels = new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(LEVELS);
    return `LEVEL: ${levels}. It applies until the replica restarts.`;
  },
  options: [{ name: 'replica', value: 'ID', help: 'only this replica (ID or ID prefix)' }],
  async run({ line, operands, connections, output, signal }: Invocation): Promise<ExitCode> {
    const [level] = operands;
    if (level !== undefined && !isLevel(level))
      throw new InvalidInput('LEVEL', level, `must be one of ${LEVELS.join(', ')}`);
    const wanted = line.text('replica');
    const found = await survey(connections, signal);
    const { reached } = found;
    if (wanted === undefined) warnOfOtherShards(found, output);
    const chosen = reached.filter(({ status }) => wanted === undefined || status.id.startsWith(wanted));
    if (chosen.length === 0) {
      throw refused(
        `no replica ${wanted} responds`,
        `use one of ${reached.map(({ status }) => status.id).join(', ')}`,
      );
    }
    const change =
      level === undefined ? { method: 'GET' } : { method: 'PUT', body: JSON.stringify({ level }) };
    const rows: Row[] = [];
    let worst: ExitCode = EXIT.ok;
    for (const { endpoint, status } of chosen) {
      try {
        const answer = await connections.send('admin', endpoint, {
          ...change,
          path: '/v1/log-level',
          signal,
        });
        if (answer.status !== 200) throw new Refusal(endpoint, problemOf(answer.status, answer.body));
        rows.push({ id: status.id, level: jsonObject(answer.body)?.['level'] ?? null, reason: '' });
      } catch (error) {
        if (!(error instanceof CommandFailure)) throw error;
        worst = error.exitCode;
        rows.push({ id: status.id, level: null, reason: error.message });
      }
    }
    output.rows(rows, [{ field: 'id' }, { field: 'level' }, { field: 'reason' }]);
    return worst;
  },
};
