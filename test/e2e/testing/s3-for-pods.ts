/** The S3 server of a test, behind TLS at an address of this machine that pods can reach. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, BlockList, connect } from 'node:net';
import { networkInterfaces } from 'node:os';
import { pipeline } from 'node:stream';
import type { TestContext } from 'node:test';
import { createServer } from 'node:tls';
import type { Authority } from '../../../node/lib/tls/testing/certificates.ts';
import { mustKubectl } from '../../testing/api-server.ts';
import { type S3Server, startS3 } from '../../testing/s3-server.ts';

/** For the spec of a cluster: without keys, the AWS SDK would ask the metadata service of the node. */
export const NO_METADATA = { pod: { env: [{ name: 'AWS_EC2_METADATA_DISABLED', value: 'true' }] } };

export async function startS3ForPods(t: TestContext, authority: Authority): Promise<S3Server> {
  const [s3, address] = await Promise.all([startS3(t), addressBesideNodes()]);
  const { certificate, key } = authority.issue(`IP:${address}`);
  const { hostname, port } = new URL(s3.endpoint);
  const relay = createServer({ cert: readFileSync(certificate), key: readFileSync(key) }, (socket) => {
    pipeline(socket.unref(), connect(Number(port), hostname), socket, () => socket.destroy());
  });
  await once(relay.listen(0, address), 'listening');
  t.after(() => void relay.close());
  return { ...s3, endpoint: `https://${address}:${(relay.address() as AddressInfo).port}` };
}

async function addressBesideNodes(): Promise<string> {
  const path = '{.items[0].status.addresses[?(@.type=="InternalIP")].address}';
  const [node = ''] = (await mustKubectl(['get', 'nodes', `--output=jsonpath=${path}`])).split(' ');
  for (const { family, address, cidr } of Object.values(networkInterfaces()).flatMap((each) => each ?? [])) {
    if (family !== 'IPv4') continue;
    const network = new BlockList();
    network.addSubnet(address, Number(cidr?.split('/')[1]));
    if (network.check(node)) return address;
  }
  return assert.fail(`this machine must be in the network of the node ${node}`);
}
