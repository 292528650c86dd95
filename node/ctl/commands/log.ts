/** `paxosctl log`: prints the logs of replicas, record by record. */
import type { LogRecord } from '../../src/codec/wal-record.ts';
import { valueSummary } from '../../src/codec/value-checksum.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { parseInteger } from '../../lib/cli/command-line.ts';
import { ballotText, replicaText } from '../../src/paxos/ballot.ts';
import { recordText } from '../../src/storage/log-printer.ts';
import { requireKnownVersion } from '../../src/process/stored-version.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { endpointOf } from '../client/endpoint.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import { readRecords } from '../offline/log-records.ts';
import { stepsIn } from '../offline/logged-steps.ts';
import { requireDirectory } from '../offline/read-only-files.ts';
import type { Row } from '../../lib/cli/output.ts';
import { jsonObject, problemOf, Refusal } from '../client/problem.ts';
import { type Reached, survey } from '../client/cluster-status.ts';
import { suggestedCommand } from '../../lib/suggested-command.ts';

const KINDS = [
  'header',
  'joined',
  'promise',
  'entry',
  'chosen',
  'trimmed',
  'skipped',
  'start',
  'noop',
  'commands',
  'configuration',
  'replication',
];
const SLOT_MAX = 2 ** 48 - 1;

export const LOG: Command = {
  name: 'log',
  operands: [{ name: 'FILE', optional: true }],
  summary: 'List the log files of all replicas, or print one file or directory',
  notes:
    'With FILE, prints that log file from the replica given by --replica. With --dir, prints the whole log ' +
    'in that directory, whether or not a replica is running on it.\n' +
    `KIND: ${KINDS.join(', ')}.`,
  options: [
    { name: 'replica', value: 'ID', help: 'replica to read FILE from (ID or ID prefix)' },
    { name: 'dir', value: 'DIR', help: 'directory of a replica' },
    { name: 'from', value: 'SLOT', help: 'with --dir: start at this slot' },
    { name: 'limit', value: 'N', help: 'with --dir: print at most N records' },
    { name: 'kind', value: 'KIND,...', help: 'with --dir: print only these kinds of records' },
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { line, operands } = invocation;
    const directory = line.text('dir');
    if (directory !== undefined) return printDirectory(invocation, directory);
    line.refuseOptions(
      [{ name: 'from' }, { name: 'limit' }, { name: 'kind' }],
      'must be given together with --dir',
    );
    const [file] = operands;
    return file === undefined ? await listFiles(invocation) : await printFile(invocation, file);
  },
};

function printDirectory({ line, output }: Invocation, directory: string): ExitCode {
  const from = line.has('from') ? line.integer('from', 1, SLOT_MAX) : undefined;
  const limit = line.has('limit') ? parseInteger('--limit', line.text('limit'), 1, SLOT_MAX) : Infinity;
  const kinds = line.text('kind')?.split(',');
  const unknown = kinds?.find((kind) => !KINDS.includes(kind));
  if (unknown !== undefined) throw new InvalidInput('--kind', unknown, `must be among ${KINDS.join(', ')}`);
  requireDirectory(directory);
  requireKnownVersion(directory);
  let printed = 0;
  for (const found of readRecords(directory)) {
    if (found.kind === 'damage')
      throw new CommandFailure(
        EXIT.no,
        found.text,
        suggestedCommand(['paxosctl', 'verify', '--dir', directory]),
      );
    const { record, file, offset } = found;
    if (from !== undefined && !((slotOf(record) ?? 0) >= from)) continue;
    const steps = stepsIn(record);
    if (kinds !== undefined && !kindsOf(record, steps).some((kind) => kinds.includes(kind))) continue;
    const [row, text] = [{ file, offset, ...recordRow(record) }, `${file} ${offset} ${recordText(record)}`];
    if (steps.length === 0) output.row(row, text);
    else output.row({ ...row, steps }, `${text}, replication: ${steps.join(', ')}`);
    printed += 1;
    if (printed === limit) break;
  }
  return EXIT.ok;
}

function slotOf(record: LogRecord): number | undefined {
  if (record.kind === 'entry') return record.entry.slot;
  return record.kind === 'chosen' || record.kind === 'trimmed' || record.kind === 'skipped'
    ? record.slot
    : undefined;
}

function kindsOf(record: LogRecord, steps: readonly string[]): string[] {
  if (record.kind !== 'entry') return [record.kind];
  return ['entry', record.entry.value.kind, ...(steps.length === 0 ? [] : ['replication'])];
}

function recordRow(record: LogRecord): Row {
  switch (record.kind) {
    case 'entry': {
      const { slot, ballot, value } = record.entry;
      const { kind, bytes, checksum } = valueSummary(record.entry);
      const configuration = value.kind === 'configuration' ? { configuration: value.configuration } : {};
      return {
        kind: 'entry',
        slot,
        ballot: ballotText(ballot),
        value: kind,
        bytes,
        checksum,
        ...configuration,
      };
    }
    case 'promise':
      return { kind: 'promise', ballot: ballotText(record.ballot) };
    case 'header':
      return { ...record, replica: replicaText(record.replica) };
    default:
      return { ...record };
  }
}

async function listFiles({ connections, output, signal }: Invocation): Promise<ExitCode> {
  const found = await survey(connections, signal);
  const rows: Row[] = [];
  for (const each of found.reached) {
    const { status } = each;
    const answer = await askHttp({ connections, signal }, each, '/log/print');
    const files = (jsonObject(answer)?.['files'] ?? []) as readonly string[];
    const { id, role, ballot, chosen, applied } = status;
    rows.push({ id, role, ballot, chosen, applied, files });
  }
  output.rows(rows, [
    { field: 'id' },
    { field: 'role' },
    { field: 'ballot' },
    { field: 'chosen', align: 'right' },
    { field: 'applied', align: 'right' },
    { field: 'files' },
  ]);
  for (const { endpoint, failure } of found.unreached) output.note(`${endpoint}: ${failure.message}`);
  return EXIT.ok;
}

async function printFile(invocation: Invocation, file: string): Promise<ExitCode> {
  const { line, connections, output, signal } = invocation;
  const wanted = line.text('replica');
  const { reached } = await survey(connections, signal);
  const matching = reached.filter(({ status }) => wanted === undefined || status.id.startsWith(wanted));
  const [only] = matching;
  if (only === undefined || matching.length > 1) {
    const ids = reached.map(({ status }) => status.id).join(', ');
    throw refused(`--replica must name one replica: it is ${wanted ?? 'not given'}`, `one of ${ids}`);
  }
  const text = await askHttp({ connections, signal }, only, `/log/print/${encodeURIComponent(file)}`);
  for (const each of text.toString('utf8').trimEnd().split('\n')) {
    const [, offset, record] = /^(\d+) (.*)$/.exec(each) ?? [];
    output.row({ offset: offset === undefined ? null : Number(offset), record: record ?? each }, each);
  }
  return EXIT.ok;
}

/** Sends a request to a replica's HTTP port. */
async function askHttp(
  { connections, signal }: Pick<Invocation, 'connections' | 'signal'>,
  { endpoint, status }: Reached,
  path: string,
): Promise<Buffer> {
  const member = status.members.find((each) => each.id === status.id);
  if (member === undefined) {
    throw refused(
      `${endpoint} is not a member of a cluster, so its HTTP port is unknown`,
      'read its directory with --dir',
    );
  }
  const http = endpointOf(endpoint, member.addresses, member.addresses.httpPort);
  const answer = await connections.send('client', http, { path, signal });
  if (answer.status !== 200) throw new Refusal(http, problemOf(answer.status, answer.body));
  return answer.body;
}
