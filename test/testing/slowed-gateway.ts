/** Plays a gateway whose pipelines are slowed down. */
import { connect } from 'node:net';
import type { TestContext } from 'node:test';
import { GatewayFrameWriter } from '../../node/lib/gateway-protocol/frame-writer.ts';
import { encodeLinkRequest } from '../../node/lib/gateway-protocol/handshake.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import type { RealCluster } from './real-cluster.ts';

/** Resolves when the status of the first replica lists the gateway. The cluster must need no password. */
export async function reportSlowed(t: TestContext, cluster: RealCluster, name: string): Promise<void> {
  const frames = new GatewayFrameWriter();
  frames.slowed();
  const link = connect(cluster.address(0).redisPort, '127.0.0.1').resume();
  t.after(() => link.destroy());
  link.write(encodeLinkRequest({ key: '0'.repeat(32), name, timeoutMs: 30_000 }));
  link.once('data', () => link.end(frames.take(), 'latin1'));
  await eventually('the gateway is listed', async () =>
    JSON.stringify(await cluster.status(0)).includes(`"slowedGateways":["${name}"]`),
  );
}
