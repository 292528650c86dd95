/**
 * Translates the steps of one process into actions of the specification. It reports what the core has done,
 * and never decides whether that was allowed: TLC does.
 */
import { type Ballot, BALLOT_NONE, type ReplicaId, sameBallot, type Slot } from '../../src/paxos/ballot.ts';
import type { Entry } from '../../src/paxos/entry.ts';
import type { Leader } from '../../src/paxos/leader.ts';
import type {
  Accepted,
  Event,
  HeartbeatReply,
  LogWrite,
  Message,
  PromiseMessage,
  Step,
} from '../../src/paxos/message.ts';
import type { Paxos } from '../../src/paxos/paxos.ts';
import { isUnanimous } from '../../src/paxos/quarantine.ts';
import type { RecordedReads } from './recorded-reads.ts';
import type { Line, Term, ValueNames } from './trace-lines.ts';

/** What the processes of a cluster share. */
export interface Recording {
  readonly lines: Line[];
  readonly values: ValueNames;
  readonly reads: RecordedReads;
  founding: Term | undefined;
}

/** The actions that add a step to `unsynced`. */
const WRITING_ACTIONS = new Set([
  'Accept',
  'ConfirmDurable',
  'EndQuarantine',
  'InstallSnapshot',
  'LearnChosenEntry',
  'Prepare',
  'Promise',
  'Propose',
  'RaisePromise',
]);

/** What the process has done in its promised ballot. It is kept so that repetitions need no lines. */
interface InBallot {
  readonly ballot: Ballot;
  /** The highest marks that it has sent at once, and that it has sent or will send after a sync. */
  markAtOnce: Slot;
  markAfterSync: Slot;
  /** The newest read for which it has confirmed the leader, or noted a read index as the leader. */
  readCovered: number;
  /** If the ballot is its own: the line of its campaign, and the chosen mark of each promise that it has got. */
  campaign?: Line;
  readonly promises: Map<ReplicaId, Slot>;
}

export class ProcessRecorder {
  readonly #id: ReplicaId;
  readonly #core: Paxos;
  readonly #recording: Recording;
  readonly #usesLeases: boolean;
  #writes = 0;
  #synced = 0;
  /** The state of the core as far as the lines describe it. */
  #in: InBallot;
  #chosen: Slot;
  #leadership: Leader | undefined;

  constructor(id: ReplicaId, core: Paxos, usesLeases: boolean, recording: Recording) {
    this.#usesLeases = usesLeases;
    this.#id = id;
    this.#core = core;
    this.#recording = recording;
    this.#in = newInBallot(core.promised);
    this.#chosen = core.chosen;
  }

  noteStart(isFirst: boolean): void {
    const { promised, chosen, quarantine, window, diskAtStart } = this.#core;
    this.#recording.reads.abandonAll(this.#id);
    // A crash may leave more on the disk than the process knew to be synced.
    if (!isFirst) this.#add('MaySync');
    const entries = this.#entries(window.from(chosen + 1));
    if (isFirst && chosen > 0) this.#installFirstSlot();
    this.#add(quarantine === undefined ? 'Restart' : 'StartFromCopy', entries, diskAtStart.promised);
    this.#noteState();
    if (promised.round > 0 && !sameBallot(promised, diskAtStart.promised)) this.#writes += 1;
  }

  /** The replicas of a scenario begin with the first configuration on their disks. */
  #installFirstSlot(): void {
    const configuration = this.#core.configurations.at(1);
    const value = { kind: 'configuration', configuration } as const;
    this.#onEntry({ slot: 1, ballot: BALLOT_NONE, value }, 'fetched');
    this.whenDurable()();
  }

  /** Returns the function to call once everything that has been written so far is on disk. */
  whenDurable(): () => void {
    const writes = this.#writes;
    return () => {
      for (; this.#synced < writes; this.#synced += 1) this.#add('Sync');
    };
  }

  /** Performs the step and records it. */
  record(event: Event, perform: (event: Event) => Step): Step {
    const { lines, reads } = this.#recording;
    const { leadership, quarantine } = this.#core;
    const hadBarrier = leadership?.barrierChosen === true;
    const step = perform(event);
    const linesBefore = lines.length;
    if (event.kind === 'read') lines.push(reads.arrive(this.#id, event.id));
    // A read index may be as old as the read, so it is noted before the step can raise it.
    if (hadBarrier && step.writes.length + step.messages.length > 0) this.#coverReads('StartReadRound');
    if (event.kind === 'message' && event.message.kind === 'promise')
      this.#onPromise(event.from, event.message);
    if (quarantine !== undefined && this.#core.quarantine === undefined) this.#add('EndQuarantine');
    for (const write of step.writes) this.#onWrite(write, event, step);
    this.#noteLeadership();
    for (const { to, message } of step.messagesAfterSync) this.#onMessage(to, message, event, false);
    for (const { to, message } of step.messages) this.#onMessage(to, message, event, true);
    for (const { id, index } of step.reads) {
      this.#onAnswer(this.#id, id, index);
      reads.abandon(this.#id, id);
    }
    if (lines.length > linesBefore) this.#noteState();
    return step;
  }

  #onWrite(write: LogWrite, event: Event, step: Step): void {
    const received = event.kind === 'message' ? event.message.kind : undefined;
    if (write.kind === 'promise') return this.#onNewPromise(write.ballot, step);
    if (write.kind === 'entry') {
      const isFetched = received === 'chosen' && write.entry.slot <= this.#core.chosen;
      return this.#onEntry(
        write.entry,
        isFetched ? 'fetched' : received === 'accept' ? 'accepted' : 'proposed',
      );
    }
    if (write.kind !== 'chosen' || write.slot <= this.#chosen) return;
    if (event.kind === 'installed') this.#add('SaveSnapshot', write.slot);
    if (event.kind === 'installed') this.#learn('InstallSnapshot', write.slot);
    else if (this.#leadership !== undefined) this.#learn('AdvanceChosen', write.slot);
    else this.#learn(received === 'accepted' ? 'LearnByVotes' : 'LearnChosenMark', write.slot);
  }

  #onNewPromise(ballot: Ballot, { messagesAfterSync }: Step): void {
    // After a start, the core writes the promise that an entry implies.
    if (sameBallot(ballot, this.#in.ballot)) return;
    this.#in = newInBallot(ballot);
    this.#leadership = undefined;
    const isCampaign = messagesAfterSync.some(
      ({ to, message }) => to === this.#id && message.kind === 'promise',
    );
    // A sole voter sends no `prepare` that would show whether it waits for all voters.
    if (isCampaign) this.#in.campaign = this.#add('Prepare', ballot, this.#core.quarantine !== undefined);
    else this.#add('RaisePromise', ballot);
  }

  #onEntry(entry: Entry, source: 'fetched' | 'accepted' | 'proposed'): void {
    const { values } = this.#recording;
    if (source === 'fetched') {
      if (entry.slot === 1) this.#recording.founding ??= values.value(entry);
      this.#chosen = entry.slot;
      this.#add('LearnChosenEntry', entry.slot, values.entry(entry));
      return;
    }
    if (source === 'proposed') this.#noteLeadership();
    else {
      // The core reads the chosen mark of an `accept` after its entries, but within the same step.
      const proven = Math.min(entry.slot - this.#core.configurations.alpha, this.#core.chosen);
      if (proven > this.#chosen) this.#learn('LearnChosenMark', proven);
    }
    this.#add(source === 'proposed' ? 'Propose' : 'Accept', entry.slot, values.entry(entry));
    this.#in.markAfterSync = entry.slot;
  }

  #learn(action: string, through: Slot): void {
    this.#chosen = through;
    this.#add(action, through);
  }

  /** A simulated promise always fits in one part. A candidate uses the first one from each acceptor. */
  #onPromise(from: ReplicaId, { ballot, chosen }: PromiseMessage): void {
    const { promises } = this.#in;
    if (sameBallot(ballot, this.#in.ballot) && !promises.has(from)) promises.set(from, chosen);
  }

  #noteLeadership(): void {
    const { leadership } = this.#core;
    if (leadership === this.#leadership) return;
    this.#leadership = leadership;
    if (leadership === undefined) return;
    this.#add('BecomeLeader', { set: [...this.#in.promises].map(([id, chosen]) => [{ id }, chosen]) });
  }

  #onMessage(to: ReplicaId, message: Message, event: Event, isAtOnce: boolean): void {
    if (to === this.#id) return;
    if (message.kind === 'prepare') {
      const args = [message.ballot, isUnanimous(message)];
      if (this.#in.campaign !== undefined) this.#in.campaign.args = args;
      if (isAtOnce) this.#add('HasSentPrepare', ...args);
    } else if (message.kind === 'promise') {
      const first = event.kind === 'message' && event.message.kind === 'prepare' ? event.message.first : 0;
      this.#add('Promise', message.chosen, first, this.#entries(message.entries));
      if (isAtOnce) this.#add('HasSentPromise');
    } else if (message.kind === 'accepted' || message.kind === 'heartbeatReply') {
      this.#onVote(message, isAtOnce);
      if (message.kind === 'heartbeatReply') this.#coverReads('ConfirmLeader');
    } else if (message.kind === 'readIndexRequest') {
      if (message.promised.round > 0) this.#coverReads('ConfirmLeader');
    } else if (message.kind === 'readIndexReply') this.#onAnswer(to, message.id, message.index);
  }

  #onVote({ ballot, mark }: Accepted | HeartbeatReply, isAtOnce: boolean): void {
    const key = isAtOnce ? 'markAtOnce' : 'markAfterSync';
    if (mark <= this.#in[key] && sameBallot(ballot, this.#in.ballot)) return;
    this.#in[key] = mark;
    if (!isAtOnce) this.#add('ConfirmDurable', mark, ballot);
    else this.#add(this.#leadership === undefined ? 'ReplyToHeartbeat' : 'AnnounceDurable', mark, ballot);
  }

  #coverReads(action: 'ConfirmLeader' | 'StartReadRound'): void {
    const { newestOpen } = this.#recording.reads;
    if (newestOpen <= this.#in.readCovered) return;
    this.#in.readCovered = newestOpen;
    this.#add(action);
  }

  /** Index 0 tells the reader to ask again. A follower that only uses its leader's answer gets no line. */
  #onAnswer(reader: ReplicaId, id: number, index: Slot): void {
    const { reads } = this.#recording;
    if (index === 0 || !reads.needsAnswer(reader, id, index)) return;
    this.#coverReads('StartReadRound');
    this.#add('AnswerRead', reads.answer(reader, id, index), index, this.#usesLeases);
  }

  #entries(entries: Iterable<Entry>): Term {
    return Array.from(entries, (entry) => this.#recording.values.entry(entry));
  }

  #noteState(): void {
    const { promised, chosen, acceptedThrough } = this.#core;
    const last = this.#recording.lines.at(-1);
    if (last !== undefined) last.after = [promised, chosen, acceptedThrough];
  }

  #add(action: string, ...args: Term[]): Line {
    const line = { action, replica: this.#id, args };
    this.#recording.lines.push(line);
    if (WRITING_ACTIONS.has(action)) this.#writes += 1;
    return line;
  }
}

function newInBallot(ballot: Ballot): InBallot {
  return { ballot, markAtOnce: 0, markAfterSync: 0, readCovered: 0, promises: new Map() };
}
