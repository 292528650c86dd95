/**
 * The Redis version whose commands and messages this server follows. Clients use it to decide which commands
 * to send.
 */
export const REDIS_VERSION = '7.4.0';

/** `npm run generate` copies this number from the root `package.json`. */
export const PAXOSKV_VERSION = '0.7.0';
