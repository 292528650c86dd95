----------------------------- MODULE MultiPaxos -----------------------------
(* The consensus of PaxosKV: node/src/paxos, and the order in which the     *)
(* replica performs a step. docs/internals/consensus.md explains the rules. *)
(*                                                                          *)
(* A message that has been sent may arrive at any later time, repeatedly or *)
(* never. Timeouts and pre-votes only delay actions, so they do not appear. *)
EXTENDS Acceptor, TLC

CONSTANTS
    Replicas,           \* Numbers below 100. A replica that loses its disk returns under a new id.
    Ballots,
    Founding,           \* The first configuration.
    Changes,            \* The configurations that a leader may propose.
    ReadIds

VARIABLES
    \* Each of these is a function of the replica.
    acceptor,           \* See the module Acceptor.
    role,               \* following, preparing or leading
    quarantine,         \* Trusted, or what was true when a copy started.
    unsynced,           \* The steps whose writes are not on disk yet, with their `messagesAfterSync`.
    disk,               \* [promised, log, snapshot, isCopy]
    copy,               \* An earlier state of the disk, from which an operator may start the replica.
    \* The network.
    prepares,           \* The `prepare` messages: [ballot, isUnanimous]
    promises,           \* The `promise` messages: [ballot, from, chosen, entries]
    leaderships,        \* All messages of phase 2, by ballot: see BecomeLeader.
    learned,            \* By slot, the entries that any replica has held as chosen. Catch-up delivers them.
    \* The clients.
    reads,              \* The reads that have arrived and have no answer yet, by id.
    answer              \* The last answer to a read.

replicaVariables == <<acceptor, role, quarantine, unsynced, disk, copy>>
network == <<prepares, promises, leaderships>>
clients == <<reads, answer>>
vars == <<replicaVariables, network, learned, clients>>

Noop == [kind |-> "noop"]
\* A batch of commands is identified by its first proposal.
Commands(ballot, slot) == [kind |-> "commands", ballot |-> ballot, slot |-> slot]

Following == [kind |-> "following"]
Trusted == [isCopy |-> FALSE]
EmptyDisk == [promised |-> BallotNone, log |-> <<>>, snapshot |-> 0, isCopy |-> FALSE]
Everywhere(state) == [r \in Replicas |-> state]
Range(f) == {f[x] : x \in DOMAIN f}

\* The founder learns slot 1 as if it had fetched it.
InitWith(founding) ==
    /\ acceptor = Everywhere(Unjoined) /\ role = Everywhere(Following) /\ quarantine = Everywhere(Trusted)
    /\ unsynced = Everywhere(<<>>) /\ disk = Everywhere(EmptyDisk) /\ copy = Everywhere(EmptyDisk)
    /\ prepares = {} /\ promises = {} /\ leaderships = <<>>
    /\ learned = <<{[ballot |-> BallotNone, value |-> founding]}>>
    /\ reads = <<>> /\ answer = [index |-> 0, needed |-> 0]

Init == InitWith(Founding)

-----------------------------------------------------------------------------
(* Steps and disks: step.ts, and replica/replica.ts                         *)

\* A step writes the promise and any new entries. Its messages vouch for everything that was written so far.
NewStep(r) ==
    [promised |-> acceptor'[r].promised, from |-> 1, entries |-> <<>>, isCopy |-> quarantine'[r].isCopy,
     prepares |-> {}, promises |-> {}, mark |-> 0]
Writing(r, from, through) ==
    [NewStep(r) EXCEPT !.from = from, !.entries = SubSeq(acceptor'[r].log, from, through)]
VotingFor(r, slot) == [Writing(r, slot, slot) EXCEPT !.mark = slot]

\* A mark votes for all slots up to it, so the highest one stands for all `accepted` messages of a replica.
WithMark(all, r, ballot, mark) == IF mark = 0 THEN all ELSE [all EXCEPT ![ballot].marks[r] = Max({@, mark})]

\* `all` is the new value of `leaderships`, with the messages that are sent at once.
Begin(r, step, all) ==
    /\ unsynced' = [unsynced EXCEPT ![r] = Append(@, step)]
    /\ leaderships' = all
    /\ UNCHANGED <<disk, prepares, promises>>

Complete(r, step, all) ==
    /\ disk' = [disk EXCEPT ![r] = [@ EXCEPT !.promised = step.promised, !.isCopy = step.isCopy,
                                             !.log = Overwrite(@, step.from, step.entries)]]
    /\ prepares' = prepares \cup step.prepares
    /\ promises' = promises \cup step.promises
    /\ leaderships' = WithMark(all, r, step.promised, step.mark)

Sync(r) ==
    /\ unsynced[r] # <<>>
    /\ Complete(r, Head(unsynced[r]), leaderships)
    /\ unsynced' = [unsynced EXCEPT ![r] = Tail(@)]
    /\ UNCHANGED <<acceptor, role, quarantine, copy, learned, clients>>

Become(r, a, newRole) == acceptor' = [acceptor EXCEPT ![r] = a] /\ role' = [role EXCEPT ![r] = newRole]

\* Adds the entries of the slots `from` to `through` of a log to `learned`.
NoteLearned(log, from, through) ==
    LET before(slot) == IF slot <= Len(learned) THEN learned[slot] ELSE {}
    IN learned' = Overwrite(learned, from, [i \in 1 .. through - from + 1 |->
                                               before(from + i - 1) \cup {log[from + i - 1]}])

-----------------------------------------------------------------------------
(* Quarantine: quarantine.ts                                                *)

LastProposed(leadership) == leadership.first + Len(leadership.values) - 1

\* The least that a peer or a leader can report to a process that starts now.
NewQuarantine ==
    [isCopy |-> TRUE,
     reports |-> [r \in Replicas |-> disk[r].promised],
     leaders |-> [b \in DOMAIN leaderships |->
                     [chosen |-> leaderships[b].chosen, last |-> LastProposed(leaderships[b])]]]

\* The reports that the replica waits for. A voter counts until its removal is complete.
Reports(r) ==
    {quarantine[r].reports[peer] :
        peer \in VotersFrom(acceptor[r].configurations, Settled(acceptor[r]) + 1) \ {r}}

KnowsPromises(r) == quarantine[r].isCopy => \A report \in Reports(r) : report <= acceptor[r].promised

HasCaughtUp(r) ==
    LET a == acceptor[r]  leaders == quarantine[r].leaders
    IN a.chosen >= IF a.promised \in DOMAIN leaders THEN leaders[a.promised].chosen
                   ELSE leaderships[a.promised].first - 1

MayAnswerLeader(r) ==
    /\ IsJoined(acceptor[r])
    /\ acceptor[r].promised \in DOMAIN leaderships /\ Owner(acceptor[r].promised) # r
    /\ quarantine[r].isCopy => KnowsPromises(r) /\ HasCaughtUp(r)

MayElect(r, prepare) == quarantine[r].isCopy => KnowsPromises(r) /\ prepare.isUnanimous

\* The replicas at the addresses that `--peers`, `npm start` or the operator names. A model may replace this.
Named == {}

\* Such copies may all have forgotten the changes that added further voters.
CopiesAreQuorum(a) ==
    \E configuration \in From(a.configurations, a.chosen + 1) :
        IsQuorum(configuration, {peer \in Replicas : quarantine[peer].isCopy})

\* CopiesAwaitNamedPeers: copies that are a quorum by themselves elect one of them, and only with the promises
\* of all named replicas, except those that are empty or known to be removed.
HasNamedPromises(r, complete) ==
    LET a == acceptor[r]
        removed == At(a.configurations, LatestFrom(a.configurations)).removed
        awaited == {peer \in Named : IsJoined(acceptor[peer])} \ removed
    IN Named # {} /\ CopiesAreQuorum(a) => quarantine[r].isCopy /\ awaited \subseteq complete

\* A copy may have led before, and its peers then report that ballot.
HasUnusedBallot(r) == quarantine[r].isCopy => acceptor[r].promised \notin Reports(r)

\* The replica has applied a slot that was proposed after its start.
HasNewSlot(r) ==
    LET leaders == quarantine[r].leaders
    IN \E slot \in 1 .. acceptor[r].chosen :
        LET value == acceptor[r].log[slot].value
        IN /\ value.kind = "commands"
           /\ value.ballot \in DOMAIN leaders => value.slot > leaders[value.ballot].last

EndQuarantine(r) ==
    /\ quarantine[r].isCopy /\ IsJoined(acceptor[r]) /\ KnowsPromises(r) /\ HasNewSlot(r)
    /\ quarantine' = [quarantine EXCEPT ![r] = Trusted]
    /\ UNCHANGED <<acceptor, role, copy, learned, clients>>
    /\ Begin(r, NewStep(r), leaderships)

-----------------------------------------------------------------------------
(* Phase 1: candidate.ts                                                    *)

PromiseOf(r, a) ==
    [ballot |-> a.promised, from |-> r, chosen |-> a.chosen, entries |-> Above(a.log, a.chosen)]
Promising(r) == [NewStep(r) EXCEPT !.promises = {PromiseOf(r, acceptor'[r])}]

\* A leader's message raises the promise in this way, and so does a report to a quarantined replica.
RaisePromise(r, ballot) ==
    /\ ballot > acceptor[r].promised /\ IsJoined(acceptor[r])
    /\ Become(r, Promised(acceptor[r], ballot), Following)
    /\ UNCHANGED <<quarantine, copy, learned, clients>>
    /\ Begin(r, NewStep(r), leaderships)

\* The ballot is on the candidate's disk before the `prepare` leaves, so that it is never used again.
Prepare(r, ballot, isUnanimous) ==
    /\ Owner(ballot) = r /\ ballot > acceptor[r].promised
    /\ IsJoined(acceptor[r]) /\ r \in VotersFrom(acceptor[r].configurations, FirstConfigured)
    /\ Become(r, Promised(acceptor[r], ballot), [kind |-> "preparing", isUnanimous |-> isUnanimous])
    /\ UNCHANGED <<quarantine, copy, learned, clients>>
    /\ Begin(r, [Promising(r) EXCEPT !.prepares = {[ballot |-> ballot, isUnanimous |-> isUnanimous]}],
             leaderships)

Promise(r, prepare) ==
    /\ Owner(prepare.ballot) # r /\ prepare.ballot >= acceptor[r].promised
    /\ MayPromiseTo(acceptor[r], Owner(prepare.ballot)) /\ MayElect(r, prepare)
    /\ Become(r, Promised(acceptor[r], prepare.ballot), Following)
    /\ UNCHANGED <<quarantine, copy, learned, clients>>
    /\ Begin(r, Promising(r), leaderships)

HighestBallotWins(entries) == CHOOSE entry \in entries : \A other \in entries : other.ballot <= entry.ballot

\* The values to propose again. HolesFilled: a slot that no promise reports gets a no-op.
RecoveredValues(received, chosen) ==
    LET last(p) == p.chosen + Len(p.entries)
        holders(slot) == {p \in received : slot \in p.chosen + 1 .. last(p)}
        reported(slot) == {p.entries[slot - p.chosen] : p \in holders(slot)}
    IN [i \in 1 .. Max({last(p) : p \in received}) - chosen |->
           IF reported(chosen + i) = {} THEN Noop ELSE HighestBallotWins(reported(chosen + i)).value]

\* A promise omits the slots up to its chosen mark, so the candidate must have fetched them.
HasFetched(a, received) == \A promise \in received : promise.chosen <= a.chosen

ExtendedToRecovered(a, recovered) == WithValues(a.configurations, a.chosen, recovered)

\* A leadership holds the values that its leader has sent in `accept` messages, from the slot `first` on, the
\* chosen mark and the durable mark that the leader has announced, and the mark of each replica's votes.
BecomeLeader(r, received) ==
    LET a == acceptor[r]
        complete == {promise.from : promise \in received}
        recovered == RecoveredValues(received, a.chosen)
        ahead == ExtendedToRecovered(a, recovered)
        leadership == [first |-> a.chosen + 1, values |-> <<>>, chosen |-> a.chosen, durable |-> 0,
                       marks |-> Everywhere(0)] IN
    /\ role[r].kind = "preparing" /\ r \in complete /\ \A promise \in received : promise.ballot = a.promised
    /\ HasFetched(a, received)
    /\ IsQuorumFrom(ahead, a.chosen + 1, complete)
    /\ role[r].isUnanimous => VotersFrom(ahead, a.chosen + 1) \subseteq complete
    /\ MayElect(r, role[r]) /\ HasUnusedBallot(r) /\ HasNamedPromises(r, complete)
    /\ Become(r, a, [kind |-> "leading", recovered |-> recovered, barrier |-> a.chosen + Len(recovered) + 1])
    /\ leaderships' = (a.promised :> leadership) @@ leaderships
    /\ UNCHANGED <<quarantine, unsynced, disk, copy, prepares, promises, learned, clients>>

-----------------------------------------------------------------------------
(* Phase 2: leader.ts, and `#onAccept` and `#onHeartbeat` in paxos.ts       *)

Leads(r) == role[r].kind = "leading"
BarrierChosen(r) == acceptor[r].chosen >= role[r].barrier
RoomInWindow(a) == a.acceptedThrough < a.chosen + Alpha(a.configurations)

ChangeUnderWay(a) ==
    LET from == LatestFrom(WithValues(a.configurations, a.chosen, ValuesOf(Above(a.log, a.chosen))))
    IN from > FirstConfigured /\ from - 1 > Settled(a)

MayConfigure(r, configuration) ==
    LET a == acceptor[r]  current == At(a.configurations, a.chosen + 1) IN
    /\ BarrierChosen(r) /\ ~ChangeUnderWay(a) /\ configuration.alpha = current.alpha
    /\ Cardinality((configuration.voters \ current.voters) \cup (current.voters \ configuration.voters)) <= 1
    /\ current.removed \cup (current.voters \ configuration.voters) \subseteq configuration.removed
    /\ configuration.voters \cap configuration.removed = {}

\* The `accept` leaves at once. The leader's own vote waits for the sync, like any other.
Propose(r, value) ==
    LET a == acceptor[r]  recovered == role[r].recovered IN
    /\ Leads(r) /\ RoomInWindow(a)
    /\ IF recovered # <<>> THEN value = Head(recovered) ELSE IsConfiguration(value) => MayConfigure(r, value)
    /\ Become(r, Accepted(a, value), [role[r] EXCEPT !.recovered = Above(@, 1)])
    /\ UNCHANGED <<quarantine, copy, learned, clients>>
    /\ Begin(r, VotingFor(r, a.acceptedThrough + 1),
             [leaderships EXCEPT ![a.promised].values = Append(@, value)])

\* An acceptor takes the entries of a stream in slot order. Each comes with a chosen mark of the leader, so
\* the acceptor stays within the window too.
Accept(r) ==
    LET a == acceptor[r]  leadership == leaderships[a.promised]  slot == a.acceptedThrough + 1 IN
    /\ MayAnswerLeader(r)
    /\ slot \in leadership.first .. LastProposed(leadership) /\ RoomInWindow(a)
    /\ Become(r, Accepted(a, leadership.values[slot - leadership.first + 1]), Following)
    /\ UNCHANGED <<quarantine, copy, learned, clients>>
    /\ Begin(r, VotingFor(r, slot), leaderships)

\* The reply to an `accept` without new entries. Its mark includes fetched entries.
ConfirmDurable(r) ==
    /\ MayAnswerLeader(r)
    /\ UNCHANGED <<acceptor, role, quarantine, copy, learned, clients>>
    /\ Begin(r, [NewStep(r) EXCEPT !.mark = acceptor[r].acceptedThrough], leaderships)

IsOnDisk(r, slot) ==
    \/ slot <= disk[r].snapshot
    \/ /\ slot <= Len(disk[r].log)
       /\ disk[r].log[slot] = acceptor[r].log[slot] \/ disk[r].log[slot].ballot = acceptor[r].promised

\* The slots that the leader has announced as chosen need no further vote.
NeedsNoVote(a) == Min({a.chosen, leaderships[a.promised].chosen})

\* A heartbeat reply does not wait for a sync, so it votes only for what is on disk already.
VotedThrough(r, mark) ==
    /\ disk[r].promised = acceptor[r].promised /\ mark <= acceptor[r].acceptedThrough
    /\ {slot \in NeedsNoVote(acceptor[r]) + 1 .. mark : ~IsOnDisk(r, slot)} = {}

ReplyToHeartbeat(r, mark) ==
    /\ MayAnswerLeader(r) /\ VotedThrough(r, mark)
    /\ leaderships' = WithMark(leaderships, r, acceptor[r].promised, mark)
    /\ UNCHANGED <<replicaVariables, prepares, promises, learned, clients>>

-----------------------------------------------------------------------------
(* Learning: votes.ts, acceptor.ts and catch-up.ts                          *)

HasQuorum(a, slot) ==
    IsQuorum(At(a.configurations, slot), {r \in Replicas : leaderships[a.promised].marks[r] >= slot})

AdvanceChosen(r, through) ==
    LET a == acceptor[r] IN
    /\ Leads(r) /\ through \in a.chosen + 1 .. a.acceptedThrough
    /\ {slot \in a.chosen + 1 .. through : ~HasQuorum(a, slot)} = {}
    /\ Become(r, AdvancedChosen(a, through), role[r]) /\ NoteLearned(a.log, a.chosen + 1, through)
    /\ leaderships' = [leaderships EXCEPT ![a.promised].chosen = through]
    /\ UNCHANGED <<quarantine, unsynced, disk, copy, prepares, promises, clients>>

\* The leader sends its own vote to followers.
AnnounceDurable(r, mark) ==
    LET ballot == acceptor[r].promised IN
    /\ Leads(r) /\ mark \in leaderships[ballot].durable + 1 .. leaderships[ballot].marks[r]
    /\ leaderships' = [leaderships EXCEPT ![ballot].durable = mark]
    /\ UNCHANGED <<replicaVariables, prepares, promises, learned, clients>>

AnnouncedMark(ballot) == leaderships[ballot].durable

\* A follower counts the vote that the leader has announced, and its own once that is on disk.
KnownVotes(r, slot) ==
    LET ballot == acceptor[r].promised
    IN (IF AnnouncedMark(ballot) >= slot THEN {Owner(ballot)} ELSE {})
           \cup (IF VotedThrough(r, slot) THEN {r} ELSE {})

\* Reads wait only for the announced mark, so even a sole voter must not learn beyond it.
KnowsQuorum(r, slot) ==
    LET votes == KnownVotes(r, slot)
    IN Owner(acceptor[r].promised) \in votes /\ IsQuorum(At(acceptor[r].configurations, slot), votes)

LearnByVotes(r, through) ==
    LET a == acceptor[r] IN
    /\ through \in a.chosen + 1 .. a.acceptedThrough /\ MayAnswerLeader(r)
    /\ {slot \in a.chosen + 1 .. through : ~KnowsQuorum(r, slot)} = {}
    /\ Become(r, AdvancedChosen(a, through), Following) /\ NoteLearned(a.log, a.chosen + 1, through)
    /\ UNCHANGED <<quarantine, unsynced, disk, copy, network, clients>>

\* ChosenWithinMark: above its own mark, the log of a follower may hold values of other ballots.
TrustedThrough(a) == Min({leaderships[a.promised].chosen, a.acceptedThrough})

LearnChosenMark(r, through) ==
    LET a == acceptor[r] IN
    /\ a.promised \in DOMAIN leaderships /\ Owner(a.promised) # r
    /\ through \in a.chosen + 1 .. TrustedThrough(a)
    /\ Become(r, AdvancedChosen(a, through), Following) /\ NoteLearned(a.log, a.chosen + 1, through)
    /\ UNCHANGED <<quarantine, unsynced, disk, copy, network, clients>>

\* InstallGoesForward: a leader fetches nothing, because its chosen mark vouches for its own proposals.
RoleAfterCatchUp(r) == IF Leads(r) THEN Following ELSE role[r]

LearnChosenEntries(r, entries) ==
    LET a == acceptor[r] IN
    /\ a.chosen + Len(entries) <= Len(learned)
    /\ {i \in DOMAIN entries : entries[i] \notin learned[a.chosen + i]} = {}
    /\ Become(r, LearnedEntries(a, entries), RoleAfterCatchUp(r))
    /\ UNCHANGED <<quarantine, copy, learned, clients>>
    /\ Begin(r, Writing(r, a.chosen + 1, a.chosen + Len(entries)), leaderships)

\* A replica stores its own snapshot, or that of a peer before it installs it with LearnChosenEntries.
SaveSnapshot(r, slot) ==
    /\ slot \in disk[r].snapshot + 1 .. Len(learned)
    /\ disk' = [disk EXCEPT ![r].snapshot = slot]
    /\ UNCHANGED <<acceptor, role, quarantine, unsynced, copy, network, learned, clients>>

\* A snapshot stands for chosen entries whose ballots no longer matter.
Snapshot(after, through) == [i \in 1 .. through - after |-> CHOOSE entry \in learned[after + i] : TRUE]

-----------------------------------------------------------------------------
(* Crashes and copies: replica/start.ts                                     *)

\* The chosen mark forces no write, so a replica may start with any true chosen mark from the one that its log
\* and its snapshot prove. The storage layer is trusted to have the chosen values up to that mark.
Start(r, stored, chosen, others) ==
    LET proven == ProvenChosen(stored.log)
        log == Overwrite(stored.log, proven + 1, Snapshot(proven, chosen)) IN
    /\ chosen \in Max({proven, stored.snapshot}) .. Max({proven, Len(learned)})
    /\ Become(r, Restored(stored.promised, log, chosen), Following) /\ NoteLearned(stored.log, 1, proven)
    /\ disk' = [disk EXCEPT ![r] = [stored EXCEPT !.log = acceptor'[r].log]]
    /\ quarantine' = [others EXCEPT ![r] = IF stored.isCopy THEN NewQuarantine ELSE Trusted]
    \* A promise that only an entry implies is written first.
    /\ unsynced' = [unsynced EXCEPT ![r] = IF acceptor'[r].promised = stored.promised THEN <<>>
                                           ELSE <<NewStep(r)>>]
    /\ UNCHANGED <<copy, network, clients>>

Restart(r, chosen) == Start(r, disk[r], chosen, quarantine)

TakeCopy(r) ==
    /\ copy' = [copy EXCEPT ![r] = disk[r]]
    /\ UNCHANGED <<acceptor, role, quarantine, unsynced, disk, network, learned, clients>>

\* ForgottenNeverVotes: the replica recognizes its disk as a copy.
AsCopy(stored) == [stored EXCEPT !.isCopy = TRUE]

\* Other quarantined replicas may get the old promise as the report of this one.
StartFromCopy(r, stored, chosen) ==
    Start(r, AsCopy(stored), chosen,
          [peer \in Replicas |-> IF ~quarantine[peer].isCopy THEN Trusted
                                 ELSE [quarantine[peer] EXCEPT !.reports[r] = Min({@, stored.promised})]])

-----------------------------------------------------------------------------
(* Linearizable reads: read-rounds.ts, read-index.ts and leader.ts          *)

\* Any slot that some replica has learned may have been acknowledged, so the read must see it.
ReadArrives(id) ==
    /\ id \notin DOMAIN reads
    /\ reads' = (id :> [needed |-> Len(learned), confirmed |-> {}, indexes |-> <<>>]) @@ reads
    /\ UNCHANGED <<replicaVariables, network, learned, answer>>

\* A heartbeat reply confirms the promised ballot for all reads that have arrived. So does the request of a
\* follower for a read index.
ConfirmLeader(r) ==
    /\ IsJoined(acceptor[r]) /\ (quarantine[r].isCopy => MayAnswerLeader(r))
    /\ reads' = [id \in DOMAIN reads |->
                    [reads[id] EXCEPT !.confirmed = @ \cup {<<r, acceptor[r].promised>>}]]
    /\ UNCHANGED <<replicaVariables, network, learned, answer>>

\* A follower may have learned and acknowledged any slot up to the announced mark.
ReadIndex(r) == Max({acceptor[r].chosen, AnnouncedMark(acceptor[r].promised)})

\* The leader notes the slot for which the reads that have arrived must wait.
StartReadRound(r) ==
    /\ Leads(r) /\ BarrierChosen(r)
    /\ reads' = [id \in DOMAIN reads |->
                    [reads[id] EXCEPT !.indexes = @ @@ (acceptor[r].promised :> ReadIndex(r))]]
    /\ UNCHANGED <<replicaVariables, network, learned, answer>>

IsConfirmed(r, read) ==
    LET a == acceptor[r]
    IN IsQuorumFrom(a.configurations, a.chosen + 1,
                    {r} \cup {peer \in Replicas : <<peer, a.promised>> \in read.confirmed})

\* The module Lease shows that this holds while a leader regards its lease as valid.
LeaseIsKept(r) == \A ballot \in DOMAIN leaderships : ballot <= acceptor[r].promised

AnswerRead(r, id, index, usesLease) ==
    /\ Leads(r) /\ id \in DOMAIN reads
    /\ acceptor[r].promised \in DOMAIN reads[id].indexes /\ index >= reads[id].indexes[acceptor[r].promised]
    /\ IF usesLease THEN LeaseIsKept(r) ELSE IsConfirmed(r, reads[id])
    /\ answer' = [index |-> index, needed |-> reads[id].needed]
    /\ reads' = [other \in DOMAIN reads \ {id} |-> reads[other]]
    /\ UNCHANGED <<replicaVariables, network, learned>>

-----------------------------------------------------------------------------
Slots == 1 .. Max({Len(acceptor[r].log) : r \in Replicas} \cup {Len(learned)})

Elect(r) ==
    \/ \E ballot \in Ballots, isUnanimous \in BOOLEAN : Prepare(r, ballot, isUnanimous)
    \/ \E prepare \in prepares : Promise(r, prepare)
    \/ \E received \in SUBSET {p \in promises : p.ballot = acceptor[r].promised} : BecomeLeader(r, received)

Proposals(r) ==
    IF ~Leads(r) THEN {}
    ELSE {Noop, Commands(acceptor[r].promised, acceptor[r].acceptedThrough + 1)}
         \cup Changes \cup Range(role[r].recovered)

Learn(r) ==
    \E slot \in Slots :
        \/ AdvanceChosen(r, slot) \/ LearnChosenMark(r, slot)
        \/ AnnounceDurable(r, slot) \/ LearnByVotes(r, slot) \/ SaveSnapshot(r, slot)
        \/ /\ slot = acceptor[r].chosen + 1 /\ slot <= Len(learned)
           /\ \E entry \in learned[slot] : LearnChosenEntries(r, <<entry>>)

Read(r) ==
    \/ ConfirmLeader(r) \/ StartReadRound(r)
    \/ \E id \in DOMAIN reads, index \in Slots, usesLease \in BOOLEAN : AnswerRead(r, id, index, usesLease)

Next ==
    \/ \E id \in ReadIds : ReadArrives(id)
    \/ \E r \in Replicas :
        \/ Elect(r) \/ Accept(r) \/ ConfirmDurable(r) \/ Learn(r) \/ Read(r) \/ Sync(r)
        \/ TakeCopy(r) \/ EndQuarantine(r)
        \/ \E ballot \in Ballots \cup DOMAIN leaderships : RaisePromise(r, ballot)
        \/ \E value \in Proposals(r) : Propose(r, value)
        \/ \E slot \in Slots \cup {0} :
            ReplyToHeartbeat(r, slot) \/ Restart(r, slot) \/ StartFromCopy(r, copy[r], slot)

Spec == Init /\ [][Next]_vars
=============================================================================
