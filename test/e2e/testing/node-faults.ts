/** Makes Kubernetes nodes fail through a command. For kind, that is `scripts/kubernetes/kind.sh node`. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const COMMAND_TIMEOUT_MS = 180_000;

/** `start` undoes `kill`, which is a power loss. `rejoin` undoes `isolate`, which is a network partition. */
export type NodeVerb = 'kill' | 'start' | 'isolate' | 'rejoin';
export type NodeFaults = (verb: NodeVerb, node: string) => Promise<void>;

/** Returns undefined if the environment provides no way to make a node fail. */
export function nodeFaults(): NodeFaults | undefined {
  const command = process.env['E2E_NODE_COMMAND'];
  if (!command) return undefined;
  return async (verb, node) => {
    await promisify(execFile)('sh', ['-c', `${command} "$@"`, 'sh', verb, node], {
      timeout: COMMAND_TIMEOUT_MS,
    });
  };
}
