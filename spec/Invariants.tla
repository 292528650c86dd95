----------------------------- MODULE Invariants -----------------------------
(* The properties of MultiPaxos, named as in docs/internals/invariants.md.  *)
EXTENDS MultiPaxos

ChosenValues == [slot \in DOMAIN learned |-> (CHOOSE entry \in learned[slot] : TRUE).value]
ChosenHistory == WithValues({}, 0, ChosenValues)

\* A slot has the same value for all replicas and across restarts.
Agreement == \A slot \in DOMAIN learned : \A entry \in learned[slot] : entry.value = ChosenValues[slot]

\* Catch-up may store a learned entry over any other, so no proposal from that entry's ballot on may differ.
ChosenIsFinal ==
    \A slot \in DOMAIN learned : \A entry \in learned[slot] : \A ballot \in DOMAIN leaderships :
        LET leadership == leaderships[ballot]
        IN ballot >= entry.ballot /\ slot \in leadership.first .. LastProposed(leadership) =>
            leadership.values[slot - leadership.first + 1] = entry.value

\* A read waits for every slot that any replica had learned when the read arrived.
ReadAfterRound == answer.index >= answer.needed

\* A quorum has each learned value on disk. A quarantined copy counts, because no election relies on it.
ChosenIsHeld ==
    \A slot \in DOMAIN learned \ {1} :
        LET Holds(log) == slot <= Len(log) /\ log[slot].value = ChosenValues[slot]
        IN IsQuorum(At(ChosenHistory, slot), {r \in Replicas : disk[r].isCopy \/ Holds(disk[r].log)})

\* Above its chosen mark and up to its own mark, a replica has only proposals of the promised ballot.
MarkPerBallot ==
    \A a \in Range(acceptor) : \A slot \in a.chosen + 1 .. a.acceptedThrough :
        LET leadership == leaderships[a.promised]
        IN a.log[slot] = [ballot |-> a.promised, value |-> leadership.values[slot - leadership.first + 1]]

ChosenWithinMark ==
    \A a \in Range(acceptor) : a.chosen <= a.acceptedThrough /\ a.acceptedThrough <= Len(a.log)

\* The next `accept` therefore never replaces an entry of a higher ballot.
AcceptedGrows ==
    \A a \in Range(acceptor) : \A entry \in Range(Above(a.log, a.chosen)) : entry.ballot <= a.promised

\* No leader gets further than alpha slots beyond the chosen ones.
AlphaWindow ==
    \A leadership \in Range(leaderships) : LastProposed(leadership) <= Len(learned) + Founding.alpha

\* A change begins after the previous one is complete, and affects at most one voter.
OneChange ==
    \A active \in ChosenHistory : active.from > FirstConfigured =>
        LET before == At(ChosenHistory, active.from - 1).voters  after == active.configuration.voters IN
        /\ Cardinality((before \ after) \cup (after \ before)) <= 1
        /\ \A later \in ChosenHistory :
            later.from > active.from => later.from >= active.from + 2 * Founding.alpha

\* Once any replica regards a change as complete, a quorum of the new voters can prove from their disks that
\* all slots of the old configuration are chosen.
QuorumTakesOver ==
    \A a \in Range(acceptor) : \A active \in a.configurations :
        active.from > FirstConfigured /\ Settled(a) + 1 >= active.from =>
            IsQuorum(active.configuration,
                     {r \in Replicas : disk[r].isCopy \/ ProvenChosen(disk[r].log) >= active.from - 1})

\* A disk has every ballot in which its replica has sent a promise or a vote.
Remembers(r) ==
    /\ \A promise \in promises : promise.from = r => promise.ballot <= disk[r].promised
    /\ \A ballot \in DOMAIN leaderships : leaderships[ballot].marks[r] > 0 => ballot <= disk[r].promised
=============================================================================
