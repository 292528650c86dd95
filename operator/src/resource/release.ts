/** `npm run generate` copies this number from the root `package.json`. */
export const VERSION = '0.7.0';
export const NODE_IMAGE = `paxoskv/node:${VERSION}`;

/** The parts of names such as `paxosclusters.paxoskv.dev` and `kubectl get pxkv`. */
export const GROUP = 'paxoskv.dev';
export const API_VERSION_NAME = 'v1alpha1';
export const API_VERSION = 'paxoskv.dev/v1alpha1';
export const KIND = 'PaxosCluster';
export const PLURAL = 'paxosclusters';
