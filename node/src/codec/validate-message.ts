/**
 * Checks that the fields of a message are consistent before the Paxos core sees it. The core asserts these
 * invariants, and a frame from a foreign program that violates them must not crash this process.
 */
import { Corruption } from '../../lib/errors.ts';
import { sameBallot } from '../paxos/ballot.ts';
import type { Entry } from '../paxos/entry.ts';
import type { PeerMessage } from './peer-message.ts';

/** Far more slots than alpha allows in flight. This bounds a candidate's search for holes. */
const PROMISED_SLOTS_MAX = 65_536;
/** Each part of a promise holds at least one entry, which bounds the number of parts. */
const PARTS_MAX = PROMISED_SLOTS_MAX;

/** Throws `Corruption` that says what is wrong. */
export function validateMessage(message: PeerMessage): void {
  switch (message.kind) {
    case 'accept':
      requireConsecutive(message.entries);
      if (message.entries.some((entry) => !sameBallot(entry.ballot, message.ballot))) {
        throw new Corruption('an accept holds an entry of another ballot');
      }
      return;
    case 'chosen':
      return requireConsecutive(message.entries);
    case 'promise':
      if (message.parts > PARTS_MAX || message.part >= message.parts) {
        throw new Corruption(`a promise is part ${message.part} of ${message.parts}`);
      }
      for (const { slot } of message.entries) {
        if (slot <= message.chosen || slot > message.chosen + PROMISED_SLOTS_MAX) {
          throw new Corruption(`a promise with chosen mark ${message.chosen} holds slot ${slot}`);
        }
      }
      return;
    default:
  }
}

function requireConsecutive(entries: readonly Entry[]): void {
  for (let index = 1; index < entries.length; index += 1) {
    if (entries[index]?.slot !== (entries[index - 1]?.slot ?? 0) + 1) {
      throw new Corruption('the entries of a message are not of consecutive slots');
    }
  }
}
