/** The version of Redis whose commands and texts this server follows; clients choose their commands by it. */
export const REDIS_VERSION = '7.2.0';

/** `npm run manifests` copies this number from the root `package.json`. */
export const PAXOSKV_VERSION = '0.3.0';
