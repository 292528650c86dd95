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
    name: 'message accepted after its shard channel has moved',
    file: 'src/pubsub/broker.ts',
    replace: 'if (this.#hasMoved(message)) return new NotOwned(keySlot(message.channel));',
    by: '',
    why: 'the publisher counts subscribers that have been told to leave, and never get the message',
    seenBy: {
      file: 'src/replica/pubsub/pending-messages.test.ts',
      name: 'a message that a split has overtaken is redirected, and reaches no subscriber here',
    },
  },
  {
    name: 'message bypasses the log while logging is on',
    file: 'src/replica/pubsub/message-relay.ts',
    replace: 'if (logged.isOn) return this.#pending.cancelled(batch);',
    by: '',
    why: 'the message is in no history, so a subscriber that moves misses it',
    seenBy: {
      file: 'simulation/cluster/resumable-subscribers.test.ts',
      name: 'turning message logging on and off loses, repeats and reorders no message',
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
