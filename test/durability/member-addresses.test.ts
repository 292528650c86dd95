/**
 * Members restart with other ports, singly or all at once, and clients are redirected to the new addresses.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { SingleReplica } from '../testing/single-replica.ts';

/** The wait includes the start of processes. This limit only ends a test that has failed. */
const RESTART_MS_MAX = 120_000;

/** Waits until `asked` redirects its clients to exactly these replicas. */
async function sendsTo(asked: SingleReplica, replicas: readonly SingleReplica[]): Promise<void> {
  const ports = replicas.map(({ addresses }) => addresses.clusterPort).toSorted((one, other) => one - other);
  await eventually(
    () => asked.lines.join('\n'),
    async () => {
      if ((await asked.status())?.ready !== true) return undefined;
      const connection = await RespConnection.open(asked.addresses.clusterPort);
      const reply = (await connection.ask('CLUSTER', 'SLOTS')) ?? '';
      connection.close();
      const told = [...reply.matchAll(/127\.0\.0\.1\r\n:(\d+)/g)].map(([, port]) => Number(port));
      return told.toSorted((one, other) => one - other).join() === ports.join() ? true : undefined;
    },
    RESTART_MS_MAX,
  );
}

test('members that come back with other ports, one or all at once, are found, and clients are sent there', async (t) => {
  const [one, two, ...spare] = await SingleReplica.several(t, 5);
  assert(one && two && spare[0] && spare[1] && spare[2]);
  const list = () => `--peers=127.0.0.1:${one.peerPort},127.0.0.1:${two.peerPort}`;
  for (const replica of [one, two]) replica.start(list());
  await sendsTo(one, [one, two]);

  await two.kill();
  two.addresses = spare[0].addresses;
  two.start('--join');
  await sendsTo(one, [one, two]);
  await sendsTo(two, [one, two]);

  await Promise.all([one.kill(), two.kill()]);
  one.addresses = spare[1].addresses;
  two.addresses = spare[2].addresses;
  for (const replica of [one, two]) replica.start(list());
  await sendsTo(one, [one, two]);
  await sendsTo(two, [one, two]);
});
