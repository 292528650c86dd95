/** Mutants of pub/sub, client-side caching and `CLIENT PAUSE`. */
import type { Mutant } from './mutant.ts';

export const MESSAGE_MUTANTS: readonly Mutant[] = [
  {
    name: 'subscriber kept across a snapshot of a peer',
    file: 'src/pubsub/broker.ts',
    replace: 'this.tracking.invalidateAll();\n    this.missedMessages();',
    by: 'this.tracking.invalidateAll();',
    why: 'the subscriber is not told of the messages in the slots that the snapshot skips',
  },
  {
    name: 'subscriber kept while its replica skips replayed messages',
    file: 'src/pubsub/broker.ts',
    replace: 'of this.subscriptions.localReceivers(message))',
    by: 'of [] as Subscriber[])',
    why: 'a client that subscribed at a replica which started without a quorum misses later messages',
  },
  {
    name: 'pause not enforced by the log',
    file: 'src/kv/execution/admission.ts',
    replace: 'return isEnforced && ',
    by: 'return false && ',
    why: 'a replica that has missed the pause writes after it was confirmed',
    seenBy: {
      file: 'simulation/cluster/client-pause.test.ts',
      name: 'a pause stops a replica that has missed it, outlasts its leader, and ends in time',
    },
  },
  {
    name: 'subscriber resumed across a gap',
    file: 'src/pubsub/message-history.ts',
    replace: 'isBefore(position, this.#start) || ',
    by: '',
    why: 'the subscriber is not told of the messages that the history no longer has',
    seenBy: {
      file: 'src/pubsub/resumable-subscriber.test.ts',
      name: 'a subscriber cannot continue across messages that the replica does not know',
    },
  },
  {
    name: 'subscriber of notifications resumed from the published messages',
    file: 'src/pubsub/logged-messages.ts',
    replace: 'if (wantsEvents) return',
    by: 'if (false) return',
    why: 'the subscriber misses the notifications from the time of its move',
    subject: 'gateways',
  },
  {
    name: 'subscriber counts not logged for a script',
    file: 'src/replica/proposals/subscriber-count-proposer.ts',
    replace: 'else differences.set(name, proposed);',
    by: '',
    why: 'scripts keep the counts that the first script of the leadership saw',
  },
  {
    name: 'subscribers of a dead replica kept in the log',
    file: 'src/replica/proposals/subscriber-count-proposer.ts',
    replace: '[...logged.names(kind), ...this.#live.names(kind)]',
    by: 'this.#live.names(kind)',
    why: 'a new leader leaves the names that have lost their last subscriber',
    // The name must stay without subscribers until the end of the run.
    seenBy: {
      file: 'src/replica/proposals/subscriber-count-proposer.test.ts',
      name: 'a new leadership corrects what is in the log, and removes names before it adds any',
    },
  },
  {
    name: 'cache kept across a snapshot of a peer',
    file: 'src/pubsub/broker.ts',
    replace: 'this.tracking.invalidateAll();',
    by: '',
    why: 'clients get no invalidations for the slots that the snapshot skips',
    // A replica that needs a snapshot has usually flushed the caches already, because it was lagging.
    seenBy: {
      file: 'src/servers/resp/client/pushes.test.ts',
      name: 'a snapshot of a peer empties caches and disconnects subscribers',
    },
  },
];
