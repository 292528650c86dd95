------------------------------ MODULE Acceptor ------------------------------
(* What one replica has in memory, as pure functions: acceptor.ts.          *)
(*                                                                          *)
(* An acceptor is a record                                                  *)
(* [promised, log, chosen, acceptedThrough, configurations]. Its log is a   *)
(* sequence of entries [ballot, value], indexed by slot and never trimmed.  *)
EXTENDS Configurations

\* Ballot 302 is round 3 of replica 2.
BallotNone == 0
Owner(ballot) == ballot % 100

\* Replaces the items from the position `from` on, and keeps any later ones.
Overwrite(sequence, from, items) ==
    SubSeq(sequence, 1, from - 1) \o items \o SubSeq(sequence, from + Len(items), Len(sequence))

Above(log, slot) == SubSeq(log, slot + 1, Len(log))
ValuesOf(entries) == [i \in DOMAIN entries |-> entries[i].value]

Unjoined ==
    [promised |-> BallotNone, log |-> <<>>, chosen |-> 0, acceptedThrough |-> 0, configurations |-> {}]
IsJoined(a) == a.chosen > 0

\* MarkPerBallot: a new promise resets the mark to the chosen mark.
Promised(a, ballot) ==
    IF ballot = a.promised THEN a ELSE [a EXCEPT !.promised = ballot, !.acceptedThrough = a.chosen]

\* AcceptAsPromised: the entry for the next slot gets the promised ballot.
Accepted(a, value) ==
    [a EXCEPT !.log = Overwrite(@, a.acceptedThrough + 1, <<[ballot |-> a.promised, value |-> value]>>),
              !.acceptedThrough = @ + 1]

AdvancedChosen(a, through) ==
    [a EXCEPT !.chosen = through,
              !.acceptedThrough = Max({@, through}),
              !.configurations = WithValues(@, a.chosen, ValuesOf(SubSeq(a.log, a.chosen + 1, through)))]

\* Catch-up keeps the ballots that the sender has stored, although this replica may never have promised them.
\* InstallKeepsVotes: the promise and the entries of later slots stay.
LearnedEntries(a, entries) ==
    AdvancedChosen([a EXCEPT !.log = Overwrite(@, a.chosen + 1, entries)], a.chosen + Len(entries))

\* RemovedIsNotElected
MayPromiseTo(a, candidate) == IsJoined(a) /\ candidate \notin At(a.configurations, a.chosen + 1).removed

\* A quorum of the current voters can prove from their disks that the slots up to this one are chosen.
Settled(a) == a.chosen - Alpha(a.configurations)

\* An entry proves that the entries which are alpha or more slots below it are chosen.
ProvenChosen(log) == IF log = <<>> THEN 0 ELSE Max({1, Len(log) - log[1].value.alpha})

\* The acceptor after a start. An entry above the chosen mark counts as a promise of its ballot.
Restored(promised, log, chosen) ==
    LET open == chosen + 1 .. Len(log)
        highest == Max({promised} \cup {log[slot].ballot : slot \in open})
        older == {slot \in open : log[slot].ballot # highest}
    IN [AdvancedChosen([Unjoined EXCEPT !.log = log], chosen)
           EXCEPT !.promised = highest, !.acceptedThrough = Min(older \cup {Len(log) + 1}) - 1]
=============================================================================
