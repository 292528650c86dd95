/** What the links of gateways need from their port. */
import type { Observer } from '../../../events/replica-events.ts';
import type { EventLoop } from '../../../flow/event-loop.ts';
import type { ReplicaApi } from '../../../replica/replica-api.ts';
import type { SessionsApi } from '../../../replica/resumable/sessions-api.ts';
import type { ClusterClients } from '../../resp/client/cluster-clients.ts';
import type { ServerContext } from '../../resp/server-context.ts';
import type { LinkStream } from './link-stream.ts';

/** The connection that a stream carries. */
export interface StreamConnection {
  readonly client: { readonly authenticated: boolean; shardChannelsElsewhere: number };
  readonly awaitsJob: boolean;
  /** Whether a move would lose the reply to a write, which is too long to keep. */
  readonly hasFinalRequest: boolean;
  /** See `GracefulClose`. */
  closeGracefully(elapsedMs: number, mayGetJob: boolean): void;
  /** See `AttachedSession.noteSilence`. */
  noteSilence(isSilent: boolean): void;
}

export interface LinkHost extends Pick<ServerContext, 'sharding'> {
  readonly replica: Pick<ReplicaApi, 'status' | 'staleness' | 'definitions'>;
  readonly loop: EventLoop;
  readonly observer: Observer | undefined;
  readonly memory: { readonly limitBytes: number };
  readonly clients: { readonly size: number };
  readonly clusterClients: Pick<ClusterClients, 'delayJobs' | 'awaitsJobDelay'>;
  readonly clientsMax: number;
  readonly unauthenticated: { readonly max: number };
  /** Whether a new client has to authenticate. */
  readonly needsPassword: boolean;
  /** Runs the callback when the current event has been handled. */
  readonly atEndOfTurn: (callback: () => void) => void;
  /** Returns undefined if the port has too many clients. */
  acceptStream(stream: LinkStream, sessions: SessionsApi): StreamConnection | undefined;
}
