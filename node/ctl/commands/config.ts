/** `paxosctl config get`, `set` and `unset`: the settings of the cluster. */
import type { HttpRequest } from '../../lib/admin-api/http-client.ts';
import { listOf, object, type Parsed, parseResponse, text } from '../../lib/admin-api/response-fields.ts';
import { ONE_SHARD } from '../../lib/admin-api/shard-changes.ts';
import { shardOf } from '../../lib/admin-api/shards.ts';
import type { OptionSpec } from '../../lib/cli/command-line.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { settingName } from '../../src/kv/state/settings.ts';
import { Glob } from '../../lib/redis/glob.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { sendToLeader } from '../client/admin-call.ts';
import { replicationOf, visitShards } from '../cluster/cluster-shards.ts';
import { survey } from '../client/cluster-status.ts';

const SETTING_ROW = object({ name: text, value: text, source: text });
type SettingRow = Parsed<typeof SETTING_ROW>;
const SETTINGS = object({ settings: listOf(SETTING_ROW) });

const COLUMNS = [{ field: 'name' }, { field: 'value' }, { field: 'source' }];
const FORCE: OptionSpec = {
  name: 'force',
  help: 'also change a managed setting; a running operator reverts the change',
};

export const CONFIG_GET: Command = {
  name: 'config get',
  operands: [{ name: 'PATTERN', optional: true }],
  summary: 'Show the settings of the cluster, and where each value comes from',
  notes:
    'The SOURCE column shows "default", "flag" (from --data-quota), "set" (by CONFIG SET or paxosctl) or ' +
    '"managed" (by the operator, from the PaxosCluster resource). ' +
    'Per-database settings are listed only if they are set.',
  examples: ["'*maxmemory*'"],
  options: [],
  async run(invocation: Invocation): Promise<ExitCode> {
    const [pattern = '*'] = invocation.operands;
    const glob = new Glob(settingName(pattern));
    const rows = (await ask(invocation, { method: 'GET' })).filter(({ name }) => glob.matches(name));
    if (rows.length === 0)
      throw refused(`no setting matches ${pattern}`, 'paxosctl config get lists them all');
    invocation.output.rows(rows, COLUMNS);
    return EXIT.ok;
  },
};

export const CONFIG_SET: Command = {
  name: 'config set',
  operands: [{ name: 'NAME' }, { name: 'VALUE', variadic: true }],
  summary: 'Change settings of the cluster, as CONFIG SET does',
  notes:
    'You can give several name and value pairs, which take effect together. Sizes use the same units as ' +
    'Redis, such as 512mb. In a sharded cluster, every shard gets the same values. See docs/operate/settings.md.',
  examples: ['databases 32', 'db1-maxmemory 256mb db1-maxmemory-policy allkeys-lru'],
  options: [FORCE],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { operands } = invocation;
    if (operands.length % 2 === 1)
      throw new InvalidInput('NAME', operands.at(-1), 'must be followed by a value');
    const changes = operands.flatMap((name, index) =>
      index % 2 === 0 ? [[name, operands[index + 1] as string] as const] : [],
    );
    return await change(invocation, changes);
  },
};

export const CONFIG_UNSET: Command = {
  name: 'config unset',
  operands: [{ name: 'NAME', variadic: true }],
  summary: 'Reset settings to their defaults',
  notes:
    'maxmemory defaults to the --data-quota flag of the replicas. The eviction policy of a database ' +
    'defaults to the value of maxmemory-policy.',
  options: [FORCE],
  run: (invocation) =>
    change(
      invocation,
      invocation.operands.map((name) => [name, null]),
    ),
};

async function change(
  invocation: Invocation,
  changes: readonly (readonly [name: string, value: string | null])[],
): Promise<ExitCode> {
  const body = JSON.stringify({ settings: Object.fromEntries(changes), force: invocation.line.has('force') });
  const all = await ask(invocation, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', ...ONE_SHARD },
    body,
  });
  const rows = changes.map(([given]) => {
    const name = settingName(given);
    return all.find((row) => row.name === name) ?? { name, value: '', source: 'default' };
  });
  invocation.output.rows(rows, COLUMNS);
  return EXIT.ok;
}

/** In a sharded cluster, it asks every shard and returns the settings of shard 0. */
async function ask(
  invocation: Invocation,
  request: Omit<HttpRequest, 'path'>,
): Promise<readonly SettingRow[]> {
  const { connections, signal, output } = invocation;
  if (shardOf(replicationOf(await survey(connections, signal))) === undefined)
    return await askGroup(invocation, request);
  const answers = new Map<number, readonly SettingRow[]>();
  await visitShards(connections, signal, async (each) => {
    answers.set(each.shard, await askGroup({ ...invocation, connections: each.connections }, request));
  }).catch((cause: unknown) => {
    if (!(cause instanceof CommandFailure) || answers.size === 0 || request.method === 'GET') throw cause;
    const message = `${cause.message}; the change has reached only these shards: ${[...answers.keys()].join(', ')}`;
    throw new CommandFailure(EXIT.unknown, message, 'repeat the command', { cause });
  });
  const first = answers.get(0) ?? (await askGroup(invocation, request));
  for (const [shard, rows] of answers) {
    for (const name of new Set([...first, ...rows].map((row) => row.name))) {
      const [usual, own] = [first, rows].map(
        (list) => list.find((row) => row.name === name)?.value ?? 'unset',
      );
      if (own !== usual) output.warn(`${name} is ${own} on shard ${shard}, but ${usual} on shard 0`);
    }
  }
  return first;
}

async function askGroup(
  { connections, signal }: Invocation,
  request: Omit<HttpRequest, 'path'>,
): Promise<readonly SettingRow[]> {
  const { body } = await sendToLeader(connections, { ...request, path: '/v1/settings', signal });
  return parseResponse(SETTINGS, body).settings;
}
