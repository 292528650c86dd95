/**
 * `paxosctl diff`: compares the logs of replicas slot by slot. A chosen slot must have the same value
 * everywhere.
 */
import type { Command, Invocation } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { ReadOnlyFiles, requireDirectory } from '../offline/read-only-files.ts';
import { ReplicaDirectory } from '../offline/replica-directory.ts';
import type { Row } from '../../lib/cli/output.ts';
import { Progress } from '../../lib/cli/progress.ts';
import {
  directorySource,
  runningSource,
  SlotCursor,
  type SlotSource,
  type SlotValue,
} from '../offline/slot-source.ts';
import { survey } from '../client/cluster-status.ts';
import { warnOfOtherShards } from '../cluster/shard-notes.ts';

const SLOT_MAX = 2 ** 48 - 1;

interface Tally {
  compared: number;
  different: number;
  /** One row for each slot to print. */
  readonly rows: Row[];
}

export const DIFF: Command = {
  name: 'diff',
  operands: [],
  summary: 'Compare the logs of replicas or directories, slot by slot',
  notes:
    'Compares the slots that at least two logs record as chosen (committed). Compares only the values, not ' +
    'the ballots. Exits with 1 if values differ, or with 5 if a replica does not respond.',
  options: [
    {
      name: 'dir',
      value: 'DIR',
      help: 'compare data directories instead of running replicas (repeatable)',
      repeatable: true,
    },
    {
      name: 'from',
      value: 'SLOT',
      help: 'first slot (default: the lowest slot that is in at least two logs)',
    },
    { name: 'limit', value: 'N', help: 'compare at most N slots' },
    { name: 'all', help: 'also print equal slots' },
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const directories = invocation.line.texts('dir');
    const { sources, isComplete } =
      directories.length > 0 ? await directorySources(directories) : await runningSources(invocation);
    if (sources.length < 2) {
      throw new CommandFailure(
        directories.length > 0 ? EXIT.usage : EXIT.unknown,
        `diff needs at least two logs, and there ${sources.length === 1 ? 'is only one' : 'is none'}`,
        'specify two directories with --dir, or check paxosctl status',
      );
    }
    const { compared, different, rows } = await compare(invocation, sources);
    tell(invocation, sources, { compared, different, rows });
    if (different > 0) return EXIT.no;
    return isComplete ? EXIT.ok : EXIT.unknown;
  },
};

async function directorySources(names: readonly string[]) {
  const sources: SlotSource[] = [];
  for (const name of names) {
    requireDirectory(name);
    sources.push(directorySource(await ReplicaDirectory.open(name, new ReadOnlyFiles(name))));
  }
  return { sources, isComplete: true };
}

async function runningSources({ connections, output, signal }: Invocation) {
  const found = await survey(connections, signal);
  warnOfOtherShards(found, output);
  const sources: SlotSource[] = [];
  let isComplete = found.unreached.length === 0;
  for (const { endpoint, failure } of found.unreached)
    output.note(`unknown: ${endpoint}: ${failure.message}`);
  for (const { endpoint, status } of found.reached) {
    try {
      sources.push(await runningSource(connections, endpoint, status.id, signal));
    } catch (error) {
      if (!(error instanceof CommandFailure)) throw error;
      isComplete = false;
      output.note(`unknown: ${error.message}`);
    }
  }
  return { sources, isComplete };
}

async function compare({ line, output, signal }: Invocation, sources: readonly SlotSource[]): Promise<Tally> {
  const [, secondLowest = 1] = sources.map(({ firstSlot }) => firstSlot).toSorted((a, b) => a - b);
  const [, secondHighest = 0] = sources.map(({ chosen }) => chosen).toSorted((a, b) => b - a);
  const from = line.has('from') ? line.integer('from', 1, SLOT_MAX) : Math.max(1, secondLowest);
  const limit = line.has('limit') ? line.integer('limit', 1, SLOT_MAX) : SLOT_MAX;
  const through = Math.min(secondHighest, from + limit - 1);
  const cursors = sources.map((source) => new SlotCursor(source, through));
  const progress = new Progress(output.streams, 'diff');
  const tally: Tally = { compared: 0, different: 0, rows: [] };
  for (let slot = from; slot <= through && !signal.aborted; slot += 1) {
    const values: (SlotValue | undefined)[] = [];
    for (const cursor of cursors) values.push(await cursor.at(slot));
    const held = values.filter((value) => value !== undefined);
    if (held.length < 2) continue;
    tally.compared += 1;
    const isSame =
      new Set(held.map(({ kind, bytes, checksum }) => `${kind} ${bytes} ${checksum}`)).size === 1;
    if (!isSame) tally.different += 1;
    if (!isSame || line.has('all')) tally.rows.push(rowOf(slot, isSame, sources, values));
    progress.show((slot - from + 1) / (through - from + 1), `slot ${slot}`);
  }
  progress.end();
  return tally;
}

function tell({ output }: Invocation, sources: readonly SlotSource[], tally: Tally): void {
  const { compared, different, rows } = tally;
  if (output.json) {
    const logs = sources.map(({ name, firstSlot, chosen }) => ({ name, firstSlot, chosen }));
    output.value({ compared, different, logs, slots: rows });
    return;
  }
  if (rows.length > 0) {
    output.rows(rows, [
      { field: 'slot', align: 'right' },
      { field: 'state' },
      ...sources.map(({ name }) => ({ field: name, heading: name })),
    ]);
  }
  output.note(`Compared ${compared} slots, ${different} differ (${rangesText(sources)}).`);
}

function rowOf(
  slot: number,
  isSame: boolean,
  sources: readonly SlotSource[],
  values: readonly (SlotValue | undefined)[],
): Row {
  const cells = sources.map(({ name }, index) => {
    const value = values[index];
    return [
      name,
      value === undefined ? null : `${value.kind} ${value.bytes} bytes ${value.checksum} in ${value.ballot}`,
    ];
  });
  return { slot, state: isSame ? 'same' : 'different', ...(Object.fromEntries(cells) as Row) };
}

function rangesText(sources: readonly SlotSource[]): string {
  return sources
    .map(({ name, firstSlot, chosen }) => `${name} has slots ${firstSlot} to ${chosen}`)
    .join(', ');
}
