/** While a database holds this key, a copy of a Redis server into the cluster is unfinished. */
export const IMPORT_STATE_KEY = 'paxosctl-import:state';
