/** Divides the memory of this machine among the processes of `npm start`. */
import { MEMORY_LIMIT_BYTES_MIN as GATEWAY_BYTES_MIN } from '../gateway/memory-plan.ts';

const MIB = 1024 * 1024;
/** With less, clients can exhaust the memory of a replica. */
const REPLICA_BYTES_MIN = 256 * MIB;
/** Another `npm start` may add a standby, which needs as much as its primary. Shards have none. */
const GROUPS_MIN = 2;

export interface MemoryShares {
  readonly replicaBytes: number;
  readonly gatewayBytes: number;
}

/**
 * Each replica gets one part. A further part is for the gateways of the primary and the standby, whether they
 * run or not, so that both clusters arrive at the same size.
 */
export function divideMemory(
  machineBytes: number,
  replicasPerShard: number,
  allReplicas: number,
): MemoryShares {
  const parts = Math.max(allReplicas, GROUPS_MIN * replicasPerShard) + 1;
  const partBytes = Math.floor(machineBytes / parts / MIB) * MIB;
  return {
    replicaBytes: Math.max(partBytes, REPLICA_BYTES_MIN),
    gatewayBytes: Math.max(partBytes / GROUPS_MIN, GATEWAY_BYTES_MIN),
  };
}
