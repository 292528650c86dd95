/** Where the servers of a system run. They are numbered from 0. */
export interface Placement {
  /** The words before a command that make it run beside the given server. */
  launcher(server: number): readonly string[];
  /** Lets the other servers, their clients and the harness reach these ports of a server on 127.0.0.1. */
  publish(server: number, ports: readonly number[]): Promise<void>;
}

export const ONE_HOST: Placement = { launcher: () => [], publish: () => Promise.resolve() };
