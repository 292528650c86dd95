/** `cli`: Redis commands at a prompt, from the arguments or from standard input. */
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { EXIT, type ExitCode } from '../../../node/lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../../node/lib/cli/failure.ts';
import { InvalidInput } from '../../../node/lib/errors.ts';
import { DATABASES_MAX } from '../../../node/src/kv/limits.ts';
import { passwordSources } from '../../src/desired/password-sources.ts';
import { isSharded } from '../../src/desired/shard-labels.ts';
import type { PaxosCluster } from '../../src/resource/paxos-cluster.ts';
import { readAwakeCluster } from '../cluster.ts';
import { CLUSTER_NAME, type Command, type Invocation } from '../command.ts';
import { asFailure } from '../kubectl.ts';
import type { Route } from '../pod-socket.ts';
import { isReady, namedPod, type Pod, replicaPods, whyNotRunning } from '../pods.ts';
import { prompt } from '../prompt.ts';
import {
  bytesOf,
  type RedisPort,
  RedisSession,
  type Session,
  type Words,
  wordsOf,
} from '../redis-session.ts';
import { readPassword, readTls } from '../secrets.ts';
import { ShardedSession } from '../sharding/sharded-session.ts';
import { noteSingleShard, readShardOfPod, readShards, SHARD_OPTION } from '../sharding/shards.ts';

/** The error with which a replica reports that a write may or may not have taken effect. */
const UNKNOWN_OUTCOME = /^UNKNOWNOUTCOME /;

export const CLI: Command = {
  name: 'cli',
  operands: [CLUSTER_NAME, { name: 'COMMAND', optional: true, variadic: true }],
  summary: 'Run Redis commands, or open a prompt',
  notes:
    "Reads the password and the CA from the cluster's Secrets. Without COMMAND, opens a prompt, or reads one command per line from a pipe. Stops at the first error and exits with 1, or with 5 if the command may have been executed. Put -- before a command whose arguments look like options.",
  examples: ['demo', 'demo SET greeting hello', 'demo < commands.txt'],
  options: [
    {
      name: 'pod',
      value: 'POD',
      help: 'connect to this pod (default: the leader, or any pod that responds)',
    },
    { ...SHARD_OPTION, help: 'use only this shard, or "all" to run COMMAND on each (default: by key)' },
    { name: 'db', value: 'N', help: 'the database', fallback: '0' },
    { name: 'redis-user', value: 'NAME', help: 'log in as this user of spec.users' },
    { name: 'tls-cert-file', value: 'FILE', help: 'client certificate, if the cluster requires one' },
    { name: 'tls-key-file', value: 'FILE', help: 'private key of the client certificate' },
  ],
  async run(invocation) {
    const { kubectl, name, operands, line, output } = invocation;
    const first = line.integer('db', 0, DATABASES_MAX - 1);
    const cluster = await readAwakeCluster(kubectl, name);
    const [tls, login] = await Promise.all([tlsOf(invocation, cluster), loginOf(invocation, cluster)]);
    const route = { kubectl, cluster, tls };
    if (line.text('shard') === 'all' && cluster.spec.shards !== undefined)
      return await runOnAll(invocation, route, login);
    noteSingleShard(invocation, cluster);
    const isChosen = line.has('shard') || line.has('pod');
    const chosen = isChosen ? await readShardOfPod(invocation, cluster, line.text('pod')) : cluster;
    const connect = (database = first): Promise<Session> =>
      connectTo(invocation, { ...route, cluster: chosen }, login, database);
    if (operands.length > 0 || !process.stdin.isTTY) return await runCommands(invocation, await connect());
    await prompt(chosen.metadata.name, connect, output);
    return EXIT.ok;
  },
};

async function connectTo(
  invocation: Invocation,
  route: Route,
  login: Words,
  database: number,
): Promise<Session> {
  const { kubectl, line, output } = invocation;
  const { cluster } = route;
  const open = async (name: string, port: RedisPort): Promise<RedisSession> => {
    const shard = name === cluster.metadata.name ? cluster : await readAwakeCluster(kubectl, name);
    return await openSession(invocation, { ...route, cluster: shard }, login, port);
  };
  if (isSharded(cluster)) {
    if (line.has('pod')) output.note('With --pod, commands reach only the shard of that pod.');
    const isPinned = line.has('shard') || line.has('pod') || cluster.spec.shardOf !== undefined;
    return await ShardedSession.open({ cluster, isPinned, open }, database);
  }
  const session = await open(cluster.metadata.name, 'redis');
  await session.select(database);
  return session;
}

/** Connects to all shards first, so that a shard without running pods stops the command before any change. */
async function runOnAll(invocation: Invocation, route: Route, login: Words): Promise<ExitCode> {
  const { kubectl, name, operands, line, output } = invocation;
  if (operands.length === 0 || line.has('pod') || line.text('db') !== '0')
    throw new CommandFailure(EXIT.usage, '--shard all needs a COMMAND, and allows neither --pod nor --db');
  if (/^(?:scan|monitor|[ps]?subscribe)$/i.test(operands[0] ?? ''))
    throw new CommandFailure(EXIT.usage, `${operands[0]} works on one shard at a time`, 'use --shard N');
  const shards = await readShards(kubectl, route.cluster);
  if (shards.filter(({ isNew }) => !isNew).length !== route.cluster.spec.shards)
    throw refused(`${name} is being split, so the command could miss a shard`, kubectl.suggestStatus(name));
  const sessions: Session[] = [];
  try {
    for (const shard of shards) {
      const cluster = shard.cluster ?? (await readAwakeCluster(kubectl, shard.name));
      sessions.push(await connectTo(invocation, { ...route, cluster }, login, 0));
    }
    for (const [shard, session] of sessions.entries()) {
      output.note(`Shard ${shard}:`);
      const code = await runCommands(invocation, session);
      if (code !== EXIT.ok) return code;
    }
    return EXIT.ok;
  } finally {
    for (const session of sessions) session.close();
  }
}

async function runCommands({ operands, output }: Invocation, session: Session): Promise<ExitCode> {
  try {
    for await (const words of commandsOf(operands)) {
      const [error] = await session.run(words, output);
      if (error !== undefined) return UNKNOWN_OUTCOME.test(error) ? EXIT.unknown : EXIT.no;
    }
    if (session.inTransaction)
      throw new CommandFailure(EXIT.no, 'MULTI without EXEC: the transaction was discarded');
    return EXIT.ok;
  } finally {
    session.close();
  }
}

async function* commandsOf(operands: readonly string[]): AsyncGenerator<Words> {
  if (operands.length > 0) return yield operands.map(bytesOf);
  try {
    for await (const line of createInterface({ input: process.stdin.setEncoding('latin1') })) {
      const words = wordsOf(line);
      if (words.length > 0) yield words;
    }
  } finally {
    process.stdin.destroy();
  }
}

async function tlsOf({ kubectl, name, line }: Invocation, cluster: PaxosCluster): Promise<Route['tls']> {
  const tls = await readTls(kubectl, cluster);
  if (tls === undefined || cluster.spec.tls?.clientAuthoritySecretName === undefined) return tls;
  const [cert, key] = [line.text('tls-cert-file'), line.text('tls-key-file')];
  if (cert === undefined || key === undefined)
    throw new CommandFailure(
      EXIT.usage,
      `${name} requires a client certificate`,
      'add --tls-cert-file and --tls-key-file',
    );
  return { ...tls, cert: readFileSync(cert), key: readFileSync(key) };
}

async function loginOf({ kubectl, line }: Invocation, cluster: PaxosCluster): Promise<Words> {
  const wanted = line.text('redis-user') ?? 'default';
  const { users = [] } = cluster.spec;
  const user = users.find((each) => each.name === wanted);
  if (user === undefined && wanted !== 'default')
    throw new InvalidInput(
      '--redis-user',
      wanted,
      `must be ${['default', ...users.map((each) => each.name)].join(' or ')}`,
    );
  const source = passwordSources(cluster).get(wanted);
  return source === undefined
    ? ['PING']
    : ['AUTH', wanted, await readPassword(kubectl, source.secretName, source.key)];
}

/** Every replica accepts every command, so an outdated leader in the status does no harm. */
async function openSession(
  { kubectl, line }: Invocation,
  route: Route,
  login: Words,
  port: RedisPort,
): Promise<RedisSession> {
  const { name } = route.cluster.metadata;
  const all = await replicaPods(kubectl, name);
  const wanted = line.text('pod');
  const rank = (pod: Pod): number =>
    2 * Number(isReady(pod)) + Number(pod.metadata.name === route.cluster.status.leader);
  const pods =
    wanted === undefined
      ? all
          .filter((pod) => whyNotRunning(pod) === undefined)
          .toSorted((left, right) => rank(right) - rank(left))
      : [namedPod('--pod', wanted, all)];
  let failure: CommandFailure | undefined;
  for (const pod of pods) {
    const session = await RedisSession.open(route, pod.metadata.name, login, port).catch(asFailure);
    if (session instanceof RedisSession) return session;
    failure ??= session;
  }
  throw (
    failure ??
    new CommandFailure(EXIT.unreachable, `no pod of ${name} is running`, kubectl.suggestStatus(name))
  );
}
