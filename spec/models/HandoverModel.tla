--------------------------- MODULE HandoverModel ----------------------------
(* Bounds, random behaviours and broken rules for the module Handover.      *)
(* scripts/spec/models/handover.ts says what each definition replaces.      *)
EXTENDS Handover

NoRecovery == FALSE

\* A later backup equals one of these, followed by a replay.
BackupsAtOpen(g) == {i \in 2 .. Len(log[g]) : log[g][i].number # log[g][i - 1].number}
FirstBackup(g) == IF g = 1 THEN {1} ELSE {}

\* A target that can no longer take its split replays nothing more.
FollowsUntilDecline(s) == s.role = "standby" /\ s.declined = 0 /\ s.number = s.target /\ IsInProgress(s)

\* If all steps were equally likely, the groups and the numbers would be used up before any handover ends. TLC
\* chooses among the copies of an action that a quantifier makes.
Cancels(g) ==
    \/ State(g)'.declined # State(g).declined
    \/ State(g).role = "primary" /\ State(g)'.phase = "aborted"
Advance(g) == g \in Running /\ Apply(g) /\ UNCHANGED <<acknowledged, lost>> /\ ~Cancels(g)
RandomNext ==
    \/ Next
    \/ \E copy \in 1 .. 2, g \in Groups : g \in Running /\ \E request \in Requests : Write(g, request)
    \/ \E copy \in 1 .. 3 : (\E g \in Created : Seed(g)) /\ UNCHANGED <<acknowledged, lost>>
    \/ \E copy \in 1 .. 8, g \in Groups : Advance(g)
RandomSpec == Init /\ [][RandomNext]_vars

-----------------------------------------------------------------------------
(* Broken rules                                                             *)

MayAbortGiven(s, n) == s.role = "primary" /\ IsInProgress(s) /\ s.number = n
MayGiveAborted(s, n, to) == Serves(s) /\ s.number = n
GivesToAnyTarget(g, n, to) == TRUE

SourceShowsGive(g, s, n) == IsGivenTo(State(s.primary), n, g)
HasReplayedAnyGive(g, s, n) == IsAt(s, "given", n)
IgnoresDecline(s, n) == TRUE
TakenWithoutSession(s, n) == [Serving(s, "completed") EXCEPT !.taken = n, !.session = 0]

MayAlwaysDecline(s, n) == TRUE
HasEverDeclined(t, n) == \E s \in Seen(t) : s.declined >= n
ReclaimsAfterTimeout(n, to) == TRUE
MayCloseForAnyTarget(s, n, to) == s.role = "primary" /\ IsAt(s, "given", n)
MayCloseAnyNumber(s, n, to) == s.role = "giving" /\ s.to = to
AnyReceipt(t, n) == {1}
DiscardsAfterDecline(t) == State(t).declined > 0

IsPrimary(s) == s.role = "primary"

\* The planner trusts an observation of each target that may precede its `take`.
NoneWasSeenToTake(g) == \A t \in Rivals(g) : \E s \in Seen(t) : s.taken = 0
IgnoresSource(g) == TRUE
IsLost(t, n) == t = lost
=============================================================================
