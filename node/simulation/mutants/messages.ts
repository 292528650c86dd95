/** Mutants of pub/sub and client-side caching. */
import type { Mutant } from './mutant.ts';

const QUEUE = 'src/pubsub/delivery-queue.ts';

export const MESSAGE_MUTANTS: readonly Mutant[] = [
  {
    name: 'message delivered before its slot',
    file: QUEUE,
    replace: 'batch.slot > this.#log.applied &&',
    by: 'false &&',
    why: 'replicas order the message differently relative to the messages in the log',
  },
  {
    name: 'message delivered though it is late',
    file: QUEUE,
    replace: 'if (isLate || ',
    by: 'if (',
    why: 'the message follows a logged message here, but precedes it on other replicas',
    // The batch must be overtaken by a chosen slot with a message, and by no other batch.
    seenBy: {
      file: 'src/pubsub/delivery-queue.test.ts',
      name: 'a late batch is dropped only if a message of a later slot has been delivered',
    },
  },
  {
    name: 'message passed on each time it comes',
    file: 'src/pubsub/sequencer.ts',
    replace: 'this.#numbers.set(batch.process, batch.number);',
    by: '',
    why: 'a resent batch is delivered twice',
  },
  {
    // The leader must fail after a broadcast that reached a subscriber, but not the publisher's replica.
    name: 'message sent again to the next leader',
    file: 'src/replica/pubsub/pending-messages.ts',
    replace: 'else this.#endBatch(0);',
    by: 'else this.#inFlight = undefined;',
    why: 'some subscribers have already received the message from the first leader',
    seenBy: {
      file: 'src/replica/pubsub/pending-messages.test.ts',
      name: 'an unconfirmed message is not sent to the next leader, and reports no receivers',
    },
  },
  {
    name: 'subscriber counts not logged for a script',
    file: 'src/replica/writes/subscriber-count-proposer.ts',
    replace: 'else differences.set(name, proposed);',
    by: '',
    why: 'scripts keep the counts that the first script of the leadership saw',
  },
  {
    name: 'subscribers of a dead replica kept in the log',
    file: 'src/replica/writes/subscriber-count-proposer.ts',
    replace: '[...logged.names(kind), ...this.#live.names(kind)]',
    by: 'this.#live.names(kind)',
    why: 'a new leader leaves the names that have lost their last subscriber',
    // The name must stay without subscribers until the end of the run.
    seenBy: {
      file: 'src/replica/writes/subscriber-count-proposer.test.ts',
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
      file: 'src/resp/client/pushes.test.ts',
      name: 'a snapshot of a peer empties caches and disconnects subscribers',
    },
  },
];
