----------------------------- MODULE LeaseModel -----------------------------
(* A view, random behaviours and broken rules for the module Lease.         *)
(* scripts/spec/models/lease.ts says what each definition replaces.         *)
EXTENDS Lease

Highest == CHOOSE ballot \in Ballots : \A other \in Ballots : other <= ballot

MayHaveLease(ballot) ==
    LET r == Owner(ballot)
    IN promised[r] < ballot \/ Is(r, "preparing", ballot) \/ (Is(r, "leading", ballot) /\ AsksForLease(r))

\* No ballot can break the lease of the highest one. The view omits that lease, and messages without effect.
View ==
    IF \A ballot \in Ballots \ {Highest} : ~MayHaveLease(ballot) THEN <<>>
    ELSE <<promised, elected,
           [r \in Replicas |-> IF Is(r, "leading", Highest) THEN Leading(Highest) ELSE role[r]],
           [r \in Replicas |-> IF promised[r] = Highest THEN 0 ELSE grantMs[r]],
           {m \in prepares : \E r \in Replicas \ {Owner(m.ballot)} : promised[r] <= m.ballot},
           {m \in campaignNows : \E ballot \in Ballots : IsNextBallot(m.to, ballot)}>>

\* If all steps were equally likely, few leaders would last long enough to get a lease. TLC chooses among the
\* copies of an action that a quantifier makes. With RandomElement, it could not print a counterexample.
RandomNext == Next \/ \E copy \in 1 .. 5, r \in Replicas : Communicate(r)
RandomSpec == Init /\ [][RandomNext]_vars

-----------------------------------------------------------------------------
(* Broken rules                                                             *)

WholeLeaseMs == LeaseMs
CountedFromReplyMs(repliedMs) == UsableMs

NothingGrantedMs == 0
\* The acceptor counts from a reading of its clock that is one tick old.
GrantedAtLastTickMs == LeaseMs - (CHOOSE ms \in AdvancesMs : TRUE)
NoWaitMs(r) == 0

ForbidsNothing(r, prepare) == FALSE
ForbidsNoTarget(r, prepare) == Holds(r) /\ prepare.transferredFrom \in {BallotNone, prepare.ballot}

MayAlwaysPreVote(r) == TRUE
KeepsPreVoting(r) == IF role[r].kind = "preVoting" THEN role[r] ELSE Following
KeepsLeading(r) == IF role[r].kind = "leading" THEN role[r] ELSE Following

\* The leader forgets its grants, but asks for new ones.
EndedForNow(leading) == Leading(leading.ballot)
IsOfAnyLeader(r, campaignNow) == TRUE
=============================================================================
