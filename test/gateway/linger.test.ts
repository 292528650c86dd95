/** A gateway that gets SIGTERM together with its applications, as when their machine shuts down. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { suite, test, type TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { GATEWAY_PROGRAM, RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';

/** Starts a gateway with one client, and sends it SIGTERM. */
async function lingering(t: TestContext, ...variables: string[]) {
  const cluster = await RealCluster.start(t, 1);
  const program = ['env', 'PAXOSKV_LINGER_TIME=10m', ...variables, process.execPath, GATEWAY_PROGRAM];
  const gateway = await RealGateway.start(cluster, { t, program });
  const worker = await RespConnection.open(gateway.port);
  assert.equal(await worker.ask('INCR', 'n'), ':1\r\n');
  process.kill(gateway.pid, 'SIGTERM');
  await gateway.logged(/will stop when/);
  const stopsBecause = async (reason: RegExp): Promise<void> => {
    assert.equal(await gateway.stop(), 0);
    assert.match(gateway.output, reason);
  };
  return { cluster, gateway, worker, stopsBecause };
}

suite('a lingering gateway', { concurrency: true }, () => {
  test('serves old and new connections until the applications are gone', async (t) => {
    const { gateway, worker, stopsBecause } = await lingering(t);
    assert.equal(await worker.ask('BLPOP', 'empty', '12'), '*-1\r\n');
    assert.equal((await gateway.get('/readyz')).code, 200);
    worker.close();
    const late = await RespConnection.open(gateway.port);
    assert.equal(await late.ask('INCR', 'n'), ':2\r\n');
    late.close();
    await stopsBecause(/no application uses it/);
  });

  test('stops for a ready successor, and does not take itself for one', async (t) => {
    let [target, probes] = [0, 0];
    const service = createServer((socket) => {
      probes += 1;
      if (target === 0) socket.destroy();
      else pipeline(socket, connect(target, '127.0.0.1'), socket, () => socket.destroy());
    });
    t.after(() => service.close());
    await once(service.listen(0, '127.0.0.1'), 'listening');
    const address = `127.0.0.1:${(service.address() as AddressInfo).port}`;
    const { cluster, gateway, worker, stopsBecause } = await lingering(t, `PAXOSKV_SUCCESSOR=${address}`);
    const args = [`--cluster-id=${'0'.repeat(32)}`];
    const unready = await RealGateway.start(cluster, { t, args, awaitsReadiness: false });
    const ready = await RealGateway.start(cluster, { t });
    const isProbedAgain = (): boolean => probes >= 2;
    for (const port of [0, gateway.adminPort, unready.adminPort]) {
      [target, probes] = [port, 0];
      await eventually('the gateway keeps looking for a successor', isProbedAgain);
    }
    assert.equal(await worker.ask('INCR', 'n'), ':2\r\n');
    target = ready.adminPort;
    await stopsBecause(/its successor is ready/);
  });

  test('keeps its clients through an outage that is shorter than the quorum timeout', async (t) => {
    const { cluster, worker } = await lingering(t, 'PAXOSKV_QUORUM_TIMEOUT=5m');
    await cluster.kill(0);
    // The outage lasts longer than an unused gateway would linger.
    await pause(12_000);
    cluster.restart(0);
    await cluster.allReady();
    assert.equal(await worker.ask('INCR', 'n'), ':2\r\n');
    worker.close();
  });

  test('stops when the cluster is gone', async (t) => {
    const { cluster, stopsBecause } = await lingering(t, 'PAXOSKV_QUORUM_TIMEOUT=5s');
    await cluster.kill(0);
    await stopsBecause(/the cluster is unavailable/);
  });

  test('stops at the end of its time, although a client stays connected', async (t) => {
    const { stopsBecause } = await lingering(t, 'PAXOSKV_LINGER_TIME=1s');
    await stopsBecause(/--linger-time has passed/);
  });
});
