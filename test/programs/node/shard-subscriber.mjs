/** Prints the messages of shard channels: node shard-subscriber.mjs ioredis|node-redis CHANNEL... */
import { Cluster } from 'ioredis';
import { createCluster } from 'redis';
import { address, logError } from './driver.mjs';

const [library, ...channels] = process.argv.slice(2);
if (library === 'ioredis') {
  const client = new Cluster([address], { shardedSubscribers: true, slotsRefreshTimeout: 30_000 });
  client.on('error', logError).on('smessage', (channel, message) => console.log(channel, message));
  await client.ping();
  for (const channel of channels) await client.ssubscribe(channel);
} else {
  const client = createCluster({ rootNodes: [{ socket: { ...address } }] }).on('error', logError);
  await client.connect();
  for (const channel of channels)
    await client.sSubscribe(channel, (message) => console.log(channel, message));
}
