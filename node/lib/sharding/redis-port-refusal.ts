/** The beginning of the errors with which the Redis port of a sharded cluster sends a client elsewhere. */
export const SHARDED_ERROR_PREFIX = 'ERR this cluster is sharded';
