/** Cluster clients that only listen follow a shard channel that a split moves. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { poll } from '../testing/poll.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { ApplicationProcess } from './testing/application-process.ts';
import { type CommandLine, folderOf, installAll, type Language, PYTHON } from './testing/languages.ts';

/** After the split, each belongs to the shard whose number is its index. */
const CHANNELS = ['bar', 'foo'];

const SUBSCRIBERS: readonly (readonly [name: string, language: Language, application: CommandLine])[] = [
  ['ioredis', 'node', [process.execPath, 'shard-subscriber.mjs', 'ioredis', ...CHANNELS]],
  ['node-redis', 'node', [process.execPath, 'shard-subscriber.mjs', 'node-redis', ...CHANNELS]],
  ['redis-py', 'python', [PYTHON, 'shard_subscriber.py', ...CHANNELS]],
];

const skipped = await installAll(SUBSCRIBERS.map(([, language]) => language));

/** Publishes to both channels until the subscriber has printed the message for each. */
async function untilHeard(
  cluster: ShardedCluster,
  output: ReadonlySet<string>,
  message: string,
): Promise<void> {
  for (const [index, channel] of CHANNELS.entries()) {
    const shard = Math.min(index, cluster.shards.length - 1);
    const publisher = await RespConnection.open(cluster.address(shard).clusterPort);
    await poll(`the subscriber gets "${message}" on ${channel}`, async () => {
      await publisher.ask('SPUBLISH', channel, message);
      return output.has(`${channel} ${message}`);
    }).finally(() => publisher.close());
  }
}

test('subscribers have both the channel that stays and the one that moves after a split', async (t) => {
  const cluster = await ShardedCluster.start(t, { ...LIMITED_REPLICAS, shards: 1, replicas: 3 });
  const outputs = new Map<string, { readonly lines: Set<string>; readonly program: ApplicationProcess }>();
  for (const [name, language, application] of SUBSCRIBERS) {
    if (skipped.get(language) !== undefined) continue;
    const lines = new Set<string>();
    const { clusterPort } = cluster.address(0);
    const program = new ApplicationProcess(application, folderOf(language), clusterPort, (line) =>
      lines.add(line),
    );
    t.after(() => program.stop());
    outputs.set(name, { lines, program });
    await untilHeard(cluster, lines, 'before');
  }
  await cluster.growTo(2);
  for (const [name, language] of SUBSCRIBERS) {
    await t.test(name, { skip: skipped.get(language) ?? false }, async () => {
      const { lines, program } = outputs.get(name) ?? assert.fail('it has not started');
      await untilHeard(cluster, lines, `after-${name}`);
      assert.equal(program.starts, 1, [...lines].join('\n'));
    });
  }
});
