/**
 * Binds a server to a host. Node.js binds only the first address of a name, but clients may choose the other
 * family, so a name is bound in both.
 */
import dns, { type LookupAddress } from 'node:dns';
import { type AddressInfo, createServer, isIP, type Server } from 'node:net';
import { hostToBind } from '../addresses.ts';
import { descriptorOf, forwardAccepted } from './socket-handles.ts';

/** The address belongs to another machine, is link-local, or is of a family that the kernel lacks. */
const UNUSABLE_ADDRESS = new Set(['EADDRNOTAVAIL', 'EINVAL', 'EAFNOSUPPORT']);

/** The servers that accept the connections of the other address family. */
const secondServers = new WeakMap<Server, Server>();

export interface ListenOptions {
  readonly host: string;
  /** 0 lets the kernel choose. */
  readonly port: number;
  readonly backlog?: number;
}

/**
 * Replaces `server.listen`, and likewise reports a failure with the event 'error'. The connections to both
 * addresses belong to `server`, and `server.close` releases both.
 */
export function listenAt(server: Server, options: ListenOptions, listening: () => void): void {
  const { host } = options;
  if (host === '' || isIP(host) !== 0) {
    server.listen({ ...options, host: hostToBind(host) }, listening);
    return;
  }

  const second = createServer();
  secondServers.set(server, second);
  const close = server.close.bind(server);
  let isClosed = false;
  server.close = (done) => {
    isClosed = true;
    second.close();
    return close(done);
  };

  const bindSecond = ([next, ...rest]: readonly LookupAddress[]): void => {
    if (next === undefined) return listening();
    second.removeAllListeners();
    second.once('error', (error: NodeJS.ErrnoException) => {
      // The kernel chooses a port that is free at the first address, and nobody expects it at the second.
      if (UNUSABLE_ADDRESS.has(error.code ?? '') || options.port === 0) return bindSecond(rest);
      server.close();
      server.emit('error', error);
    });
    second.listen({ ...options, host: next.address, port: (server.address() as AddressInfo).port }, () => {
      forwardAccepted(second, server);
      listening();
    });
  };

  // The name is resolved first, so that no connection is accepted before `listening` is called.
  dns.lookup(host, { all: true }, (error, addresses) => {
    if (isClosed) return;
    if (error !== null) return void server.emit('error', error);
    server.listen(options, () => {
      const { address } = server.address() as AddressInfo;
      bindSecond(addresses.filter(({ family }) => family !== isIP(address)));
    });
  });
}

/** Like `listenAt`, but rejects with the system's error. */
export function listeningAt(server: Server, options: ListenOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    listenAt(server, options, () => {
      server.off('error', reject);
      resolve();
    });
  });
}

/** Returns the descriptors of all sockets on which the server listens. There are none on Windows. */
export function listeningDescriptors(server: Server): number[] {
  return [server, secondServers.get(server)].flatMap((each) => (each && descriptorOf(each)) ?? []);
}
