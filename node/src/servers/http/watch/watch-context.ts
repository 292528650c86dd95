/** The state that all watch connections share. */
import type { WatchHub } from '../../../watch/watch-hub.ts';
import type { WatchConnections } from './watch-connections.ts';
import type { WatchBatching } from './watch-batching.ts';
import type { WatchJson } from './watch-json.ts';

export interface WatchContext {
  readonly hub: WatchHub;
  readonly connections: WatchConnections;
  readonly texts: WatchJson;
  readonly batching: WatchBatching;
}
