/** The ports of a pod, which are the replicas' defaults. */
export const PORTS = { redis: 6379, peer: 7379, http: 8379, admin: 9379, cluster: 5379 } as const;

/** It is open only with `spec.sentinel`, so other containers may use it otherwise. */
export const SENTINEL_PORT = 26_379;
