------------------------- MODULE MultiPaxosVariants -------------------------
(* Wrong versions of the rules of MultiPaxos. Each broken variant in        *)
(* scripts/spec/models/multi-paxos.ts substitutes one of them.              *)
EXTENDS MultiPaxosModel

Always(r) == TRUE
Regardless(x, y) == TRUE

\* Phase 1

LowestBallotWins(entries) == CHOOSE entry \in entries : \A other \in entries : other.ballot >= entry.ballot

NothingRecovered(received, chosen) == <<>>

IsHalf(configuration, granted) ==
    2 * (Cardinality(granted \cap configuration.voters) + 1) > Cardinality(configuration.voters)

IsHalfFrom(history, slot, granted) ==
    \A configuration \in From(history, slot) : IsHalf(configuration, granted)

LowerPromise(r) ==
    \E ballot \in DOMAIN leaderships :
        /\ ballot < acceptor[r].promised /\ Owner(ballot) # r
        /\ Become(r, Promised(acceptor[r], ballot), Following)
        /\ UNCHANGED <<quarantine, unsynced, disk, copy, network, learned, clients>>

\* Phase 2 and learning

HasHalf(a, slot) ==
    IsHalf(At(a.configurations, slot), {r \in Replicas : leaderships[a.promised].marks[r] >= slot})

LeaderHasVoted(r, slot) == Owner(acceptor[r].promised) \in KnownVotes(r, slot)
BothHaveVoted(r, slot) == KnownVotes(r, slot) = {r, Owner(acceptor[r].promised)}
ProposedMark(ballot) == LastProposed(leaderships[ballot])

PromisedKeepingMark(a, ballot) == [a EXCEPT !.promised = ballot]

TrustedBeyondMark(a) == Min({leaderships[a.promised].chosen, Len(a.log)})

FetchWhileLeading(r) ==
    LET a == acceptor[r] IN
    /\ Leads(r) /\ a.chosen < Len(learned)
    /\ Become(r, LearnedEntries(a, Snapshot(a.chosen, a.chosen + 1)), role[r])
    /\ UNCHANGED <<quarantine, copy, learned, clients>>
    /\ Begin(r, Writing(r, a.chosen + 1, a.chosen + 1),
             [leaderships EXCEPT ![a.promised].chosen = a.chosen + 1])

LearnedWithoutBallots(a, entries) ==
    LET stripped == [i \in DOMAIN entries |-> [entries[i] EXCEPT !.ballot = BallotNone]]
    IN AdvancedChosen([a EXCEPT !.log = Overwrite(@, a.chosen + 1, stripped)], a.chosen + Len(entries))

LearnedDroppingVotes(a, entries) ==
    LET kept == [a EXCEPT !.log = SubSeq(@, 1, a.chosen) \o entries, !.acceptedThrough = a.chosen]
    IN AdvancedChosen(kept, a.chosen + Len(entries))

\* Disks

\* A candidate counts its own promise when its `prepare` leaves.
SendPrepareEarly(r) ==
    \E step \in Range(unsynced[r]) :
        /\ step.prepares # {}
        /\ prepares' = prepares \cup step.prepares /\ promises' = promises \cup step.promises
        /\ UNCHANGED <<replicaVariables, leaderships, learned, clients>>

SendPromiseEarly(r) ==
    \E step \in Range(unsynced[r]) :
        /\ step.prepares = {} /\ promises' = promises \cup step.promises
        /\ UNCHANGED <<replicaVariables, prepares, leaderships, learned, clients>>

VoteEarly(r) ==
    \E step \in Range(unsynced[r]) :
        /\ leaderships' = WithMark(leaderships, r, step.promised, step.mark)
        /\ UNCHANGED <<replicaVariables, prepares, promises, learned, clients>>

SendVoteEarly(r) == ~Leads(r) /\ VoteEarly(r)
CountOwnVoteEarly(r) == Leads(r) /\ VoteEarly(r)

RestoredWithoutPromise(promised, log, chosen) ==
    [AdvancedChosen([Unjoined EXCEPT !.log = log], chosen) EXCEPT !.promised = 101]

RestoredWithOldMark(promised, log, chosen) ==
    [AdvancedChosen([Unjoined EXCEPT !.log = log], chosen)
        EXCEPT !.promised = promised, !.acceptedThrough = Len(log)]

RestoredIgnoringEntries(promised, log, chosen) ==
    [AdvancedChosen([Unjoined EXCEPT !.log = log], chosen) EXCEPT !.promised = promised]

OwnChosenMark(a) == a.chosen

LoseDisk(r) == Start(r, EmptyDisk, 0, quarantine)

ProvenTooFar(log) == IF log = <<>> THEN 0 ELSE Max({1, Len(log) - log[1].value.alpha + 1})

\* Membership

IsQuorumWithLearners(configuration, granted) == 2 * Cardinality(granted) > Cardinality(configuration.voters)

KnownOnly(a, recovered) == a.configurations

HasFoundingQuorum(a, slot) == IsQuorum(Founding, {r \in Replicas : leaderships[a.promised].marks[r] >= slot})

Never(a) == FALSE

SettledAtOnce(a) == a.chosen

\* Copies

Unmarked(stored) == stored

ElectsWithAnyQuorum(r, prepare) == KnowsPromises(r)

PromisesToRemoved(a, candidate) == IsJoined(a)

\* Reads

ChosenMark(r) == acceptor[r].chosen

ConfirmedBeforeArrival(r) ==
    \E id \in ReadIds \ DOMAIN reads :
        /\ reads' = id :> [needed |-> Len(learned), indexes |-> <<>>,
                           confirmed |-> {<<p, b>> \in Replicas \X DOMAIN leaderships :
                                            leaderships[b].marks[p] > 0}]
        /\ UNCHANGED <<replicaVariables, network, learned, answer>>

IsConfirmedInAnyBallot(r, read) ==
    IsQuorumFrom(acceptor[r].configurations, acceptor[r].chosen + 1,
                 {r} \cup {pair[1] : pair \in read.confirmed})
=============================================================================
