/** Formats a message as one readable line, for `--verbose`, traces and golden scenarios. */
import { bundleHeader } from '../../codec/command-batch.ts';
import type { PeerMessage } from '../../codec/peer-message.ts';
import { isPubSubMessage, listBytes } from '../../codec/pubsub-message.ts';
import { wordsBytes } from '../../codec/query-message.ts';
import { type Ballot, replicaText } from '../../paxos/ballot.ts';
import type { Entry } from '../../paxos/entry.ts';
import { isUnanimous } from '../../paxos/quarantine.ts';

/** `nameOf` formats a replica. The default is its id. */
export function messageText(message: PeerMessage, nameOf: (id: number) => string = replicaText): string {
  const ballot = (value: Ballot) => (value.round === 0 ? 'none' : `${value.round}.${nameOf(value.replica)}`);
  if (isPubSubMessage(message))
    return `${message.kind}${'number' in message ? ` ${message.number}` : ''}, ${listBytes(message)} bytes`;
  switch (message.kind) {
    case 'preVote':
      return `preVote ${ballot(message.ballot)}`;
    case 'preVoteReply':
      return `${message.granted ? 'would promise' : 'would not promise'} ${ballot(message.ballot)}, promised ${ballot(message.promised)}`;
    case 'prepare': {
      if (isUnanimous(message))
        return `prepare ${ballot(message.ballot)} from slot ${message.first}, needs all voters`;
      const transfer =
        message.transferredFrom.round === 0 ? '' : `, transfer from ${ballot(message.transferredFrom)}`;
      return `prepare ${ballot(message.ballot)} from slot ${message.first}${transfer}`;
    }
    case 'promise': {
      const part = message.parts === 1 ? '' : ` part ${message.part + 1} of ${message.parts}`;
      return `promise ${ballot(message.ballot)}${part} chosen ${message.chosen}, accepted ${entriesText(message.entries, ballot)}`;
    }
    case 'refuse':
      return `refuse ${ballot(message.refused)}, promised ${ballot(message.promised)}`;
    case 'accept':
      return `accept ${entriesText(message.entries, ballot)}, chosen ${message.chosen}, stream from ${message.from}`;
    case 'accepted':
      return `accepted ${ballot(message.ballot)} up to ${message.mark}${message.gap ? ' with a gap' : ''}`;
    case 'heartbeat':
      return `heartbeat ${ballot(message.ballot)} round ${message.round}, chosen ${message.chosen}, stream from ${message.from}${message.leaseMs === 0 ? '' : ', lease requested'}`;
    case 'heartbeatReply':
      return `heartbeat reply ${ballot(message.ballot)} round ${message.round}, mark ${message.mark}${message.leaseGranted ? ', lease granted' : ''}`;
    case 'campaignNow':
      return `campaign now, from the leader of ${ballot(message.ballot)}`;
    case 'full':
      return 'my disk is full';
    case 'behind':
      return `behind, applied ${message.applied}`;
    case 'query':
    case 'answer':
      return `${message.kind} ${message.id}, ${wordsBytes(message)} bytes`;
    case 'usage':
      return `usage of ${message.hints.length} keys`;
    case 'logTime':
      return `the time of the log is ${message.timeMs}`;
    case 'readIndexRequest':
      return `read index request ${message.id}`;
    case 'readIndexReply':
      return `read index reply ${message.id}: ${message.index}`;
    case 'fetch':
      return `fetch from slot ${message.from}`;
    case 'chosen':
      return `chosen ${entriesText(message.entries, ballot)}`;
    case 'forward': {
      const { first, count } = bundleHeader(message.bundle);
      return `forward to ${ballot(message.ballot)} requests ${first} to ${first + count - 1}`;
    }
    case 'snapshotOffer':
      return `offer of the snapshot at slot ${message.slot}, ${message.bytes} bytes`;
    case 'snapshotFetch':
      return `fetch of the snapshot at slot ${message.slot}, ${message.length} bytes from ${message.offset} on`;
    case 'snapshotChunk':
      return `snapshot at slot ${message.slot}, ${message.bytes.length} bytes from ${message.offset} on`;
  }
}

function entriesText(entries: readonly Entry[], ballot: (value: Ballot) => string): string {
  const first = entries[0];
  const last = entries.at(-1);
  if (first === undefined || last === undefined) return 'nothing';
  const what = first.value.kind === 'commands' ? `${first.value.bytes.length} bytes` : first.value.kind;
  if (entries.length === 1) return `slot ${first.slot} in ${ballot(first.ballot)} (${what})`;
  return `slots ${first.slot} to ${last.slot}`;
}
