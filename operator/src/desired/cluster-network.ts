/** The properties of the Kubernetes cluster's network on which the generated objects depend. */
export interface ClusterNetwork {
  /** The DNS suffix of Services, after `.svc.`. */
  readonly domain: string;
  /**
   * The address on which pods listen. `::` covers both IP families, but IPv4 clusters keep `0.0.0.0`: a
   * change would restart their pods.
   */
  readonly listenHost: '0.0.0.0' | '::';
}

export const DEFAULT_NETWORK: ClusterNetwork = { domain: 'cluster.local', listenHost: '0.0.0.0' };
