/** A Redis server on a random port of the loopback interface, for one test. */
import type { TestContext } from 'node:test';
import type { ReplicaApi } from '../../../replica/replica-api.ts';
import { Saves } from '../saves.ts';
import { RespServer } from '../../redis-port/server.ts';
import type { RespServerOptions } from '../../redis-port/server.ts';
import { Store } from '../../../kv/store.ts';
import { RdbTransfers } from '../rdb-transfers.ts';
import type { OpenView } from '../../../storage/snapshot/backup.ts';

export const NOW_MS = 1_800_000_000_123;

/** Sends the contents of a store, or an empty file. */
export function transfersOf(store?: Store, tickMs?: number): RdbTransfers {
  const openView = (): OpenView => {
    const view = (store ?? new Store()).openView();
    return { view, stampMs: NOW_MS, close: () => view.close() };
  };
  return new RdbTransfers({ mustWait: false, openView }, undefined, tickMs);
}

export async function runServer(
  context: TestContext,
  replica: ReplicaApi,
  changes: Partial<RespServerOptions> = {},
): Promise<RespServer> {
  const server = new RespServer({
    replica,
    mode: 'plain',
    clock: () => NOW_MS,
    saves: new Saves(
      replica,
      (done) => done(undefined, 1),
      () => NOW_MS,
    ),
    rdbTransfers: transfersOf(),
    observer: undefined,
    listenHost: '127.0.0.1',
    listenPort: 0,
    passwords: undefined,
    tls: undefined,
    ...changes,
  });
  await new Promise<void>((resolve, reject) => {
    server.listen((error) => (error === undefined ? resolve() : reject(error)));
  });
  context.after(async () => {
    // Connections that the test has left open: the server would wait until they have read their replies.
    for (const handle of server.clients.values()) handle.kill();
    await new Promise<void>((resolve) => {
      server.close(resolve);
    });
  });
  return server;
}
