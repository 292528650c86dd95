/** Turns the events of the core into log messages. */
import type { Logger } from '../lib/logging/logger.ts';
import type { CloseReason, GatewayEvent } from './core/gateway-io.ts';

/** The reasons for which the gateway itself gives up a connection. */
const FAILURES: ReadonlySet<CloseReason> = new Set(['not_resumable', 'quorum_timeout', 'memory']);

export function logEvent(logger: Logger, event: GatewayEvent): void {
  switch (event.kind) {
    case 'moved': {
      const { client, reason, detail } = event;
      return logger.log('debug', 'connection-moved', `moving the connection of ${client}: ${detail}`, {
        client,
        reason,
      });
    }
    case 'closed': {
      const { client, reason, detail } = event;
      const message = `closed the connection of ${client}: ${detail}`;
      if (FAILURES.has(reason)) return logger.log('warn', 'connection-failed', message, { client, reason });
      return logger.log('debug', 'connection-closed', message, { client, reason });
    }
    case 'preferred': {
      const { address, shard } = event;
      const scope = shard === undefined ? '' : ` for shard ${shard}`;
      if (address === undefined)
        return logger.log(
          'warn',
          'unavailable',
          `no primary with a quorum can be reached, so requests${scope} wait`,
        );
      return logger.log('info', 'replica-preferred', `using the replica at ${address}${scope}`, { address });
    }
    case 'nearest':
    case 'left':
      return logChoice(logger, event);
    case 'primary': {
      const { cluster } = event;
      return logger.log('info', 'primary-changed', `the cluster ${cluster} is now the primary`, { cluster });
    }
    case 'ambiguity':
      return logger.log('error', 'cluster-ambiguous', event.detail);
    case 'slowed': {
      const { client, isLogged } = event;
      if (!isLogged) return;
      const message =
        `a pipeline of ${client} is slow, because it waits for the replies of one shard before it uses the next. ` +
        'Its client may time out and repeat it. Set pipeline-order to slot if no application needs the order ' +
        'of pipelined requests for different hash slots, or give the keys a common hash tag';
      return logger.log('warn', 'pipelines-slowed', message, { client });
    }
    case 'retry': {
      const { client } = event;
      const message = `refused a write of ${client}, because it may be the retry of one that has been executed`;
      return logger.log('debug', 'retry-refused', message, { client });
    }
    case 'divided':
      return;
    case 'promotion':
      return logger.log(
        'warn',
        'standby-promoted',
        'a standby has been promoted by force, so the connections to the former primary are closed',
      );
    case 'cluster': {
      const { cluster, previous } = event;
      if (previous === undefined)
        return logger.log('info', 'cluster-found', `found the cluster ${cluster}`, { cluster });
      const message = `the cluster ${cluster} has replaced the cluster ${previous}, whose connections are closed`;
      return logger.log('warn', 'cluster-replaced', message, { cluster });
    }
  }
}

function logChoice(logger: Logger, event: Extract<GatewayEvent, { kind: 'nearest' | 'left' }>): void {
  const { address } = event;
  if (event.kind === 'left') {
    const message = `leaving the nearest replica at ${address}, because ${event.detail}`;
    return logger.log('info', 'replica-left', message, { address });
  }
  const roundTripMs = Number(event.roundTripMs.toFixed(2));
  const leaderRoundTripMs = Number(event.leaderRoundTripMs.toFixed(2));
  const message =
    `${event.hasLed ? 'staying with' : 'moving to'} the replica at ${address}, which is nearer than the ` +
    `leader: a round trip takes ${roundTripMs} ms instead of ${leaderRoundTripMs} ms`;
  logger.log('info', 'replica-nearest', message, { address, roundTripMs, leaderRoundTripMs });
}
