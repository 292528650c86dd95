/** Checks that closed connections and dead gateways leave nothing behind. Each function describes a leak. */
import { gatewayId } from '../../src/servers/gateway/link/gateway-link.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { SimulatedGateway } from './gateway-process.ts';
import type { GatewayWorld } from './world.ts';

/** A running gateway has sessions only for its open connections, and keeps no replies while it is idle. */
export function leakOfRunning(
  { cluster }: GatewayWorld<Cluster>,
  gateways: readonly SimulatedGateway[],
): string | undefined {
  const table = cluster.leader?.replica?.applier.store.state.gateways;
  if (table === undefined) return 'Liveness: no leader after the faults have ended';
  for (const { request, core } of gateways) {
    const stored = table.get(gatewayId(request.key));
    const open = new Set([...core.connections].map(({ number }) => number));
    const leaked = stored?.sessions
      .values()
      .find(({ connection, keptBytes }) => !open.has(connection) || keptBytes > 0);
    if (leaked !== undefined)
      return `NoSessionLeaks: connection ${leaked.connection} of ${request.name} still has a session with ${leaked.keptBytes} bytes of replies`;
  }
  return undefined;
}

export function leakAfterStop(
  { cluster, ports }: GatewayWorld<Cluster>,
  gateways: readonly SimulatedGateway[],
): string | undefined {
  for (const { request, process, core, isDraining } of gateways) {
    if (!process.ended) return `Liveness: ${request.name} has not finished draining`;
    if (isDraining && core.budget.usedBytes !== 0)
      return `BuffersAreCounted: ${request.name} stopped with ${core.budget.usedBytes} bytes`;
  }
  for (const machine of cluster.members) {
    const port = ports.of(machine);
    const table = machine.replica?.applier.store.state.gateways;
    const remains = {
      gateways: table?.size,
      'bytes of kept replies': table?.keptBytes,
      deliveries: machine.replica?.applier.store.state.deliveries.size,
      clients: port?.clients.size,
      'blocked clients': port?.statistics.blockedClients,
      'bytes of client memory': port?.memory.bytes,
      'bytes of credit': port?.links?.memory.lentBytes,
      'bytes of frames': port?.links?.memory.bufferedBytes,
      'bytes of states': port?.links?.memory.stateBytes,
    };
    const leak = Object.entries(remains).find(([, amount]) => amount !== 0);
    if (leak !== undefined) return `NoSessionLeaks: replica ${machine.place} still has ${leak[1]} ${leak[0]}`;
  }
  return undefined;
}
