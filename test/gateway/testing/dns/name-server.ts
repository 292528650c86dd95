/** The name server of a Kubernetes cluster, with a cache that expires only when the test says so. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import type { TestContext } from 'node:test';

export const RESOLV_CONF = `nameserver 127.0.0.1
search shop.svc.cluster.local svc.cluster.local cluster.local
options ndots:5
`;

/** In the network of the scenes, packets to this address are dropped. */
export const SILENT_IP = '192.0.2.1';
/** That network has no route to this address. */
export const UNREACHABLE_IP = '192.0.2.2';

const HEADER_BYTES = 12;
const TYPE_A = 1;
const FLAGS = { found: 0x81_80, noSuchName: 0x81_83 };
/** An A record without its address: a pointer to the question's name, the type, class, TTL and length. */
const RECORD = Buffer.from('c00c000100010000001e0004', 'hex');

export class NameServer {
  /** The addresses of the pods, by names such as `kv-0.kv-peers.shop.svc`. */
  readonly pods = new Map<string, string>();
  /** The name in each query so far. */
  readonly queries: string[] = [];
  #cached = new Map<string, string>();

  static async start(t: TestContext): Promise<NameServer> {
    const server = new NameServer();
    const socket = createSocket('udp4', (query, { port, address }) =>
      socket.send(server.#answer(query), port, address),
    );
    await once(socket.bind(53, '127.0.0.1'), 'listening');
    t.after(() => once(socket.close(), 'close'));
    return server;
  }

  expireCache(): void {
    this.#cached = new Map(this.pods);
  }

  #answer(query: Buffer): Buffer {
    const labels: string[] = [];
    let offset = HEADER_BYTES;
    for (let length = query.readUInt8(offset); length > 0; length = query.readUInt8(offset)) {
      labels.push(query.toString('latin1', offset + 1, offset + 1 + length));
      offset += 1 + length;
    }
    const name = labels.join('.').toLowerCase();
    this.queries.push(name);
    // The name of a headless Service has the addresses of all its pods.
    const found = [...this.#cached].filter(([pod]) => `.${pod}.cluster.local`.endsWith(`.${name}`));
    const records = query.readUInt16BE(offset + 1) === TYPE_A ? found : [];
    const question = Buffer.from(query.subarray(0, offset + 5));
    question.writeUInt16BE(found.length > 0 ? FLAGS.found : FLAGS.noSuchName, 2);
    question.writeUInt16BE(records.length, 6);
    question.writeUInt32BE(0, 8);
    const answers = records.flatMap(([, ip]) => [RECORD, Buffer.from(ip.split('.').map(Number))]);
    return Buffer.concat([question, ...answers]);
  }
}
