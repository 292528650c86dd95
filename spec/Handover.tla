------------------------------ MODULE Handover ------------------------------
(* How a range (a split) or the role of the primary (a switchover) moves    *)
(* between Paxos groups: node/src/replication. docs/internals/standby.md    *)
(* and sharding.md explain the steps.                                       *)
(*                                                                          *)
(* Each group is one atomic log, written as the sequence of its states. A   *)
(* replicator may act on any state that a group has ever had, so every step *)
(* may arrive late, repeatedly or never.                                    *)
EXTENDS Integers, Sequences

CONSTANTS
    IsSplit,        \* TRUE for the splits of one range, and FALSE for switchovers.
    Groups,         \* The cluster IDs, as numbers from 1 on.
    Numbers,        \* The numbers of handovers.
    Requests        \* The sequence numbers of the writes of one session.

VARIABLES
    log,            \* By group. It is empty until the group is created.
    acknowledged,   \* The last write that any group has executed.
    lost            \* The group that a forced recovery has replaced, or None.

vars == <<log, acknowledged, lost>>

None == 0
Range(f) == {f[x] : x \in DOMAIN f}

\* The first two lines are what a standby replays. `owns` says whether the range is among the group's hash
\* slots, and `target` is the number of the split for which the group was seeded.
Initial == [number |-> 0, phase |-> "none", from |-> None, to |-> None,
            store |-> <<>>, session |-> 0,
            role |-> "primary", owns |-> TRUE, needsJoin |-> FALSE,
            primary |-> None, position |-> 0, target |-> 0, declined |-> 0, taken |-> 0]

Init == log = [g \in Groups |-> IF g = 1 THEN <<Initial>> ELSE <<>>] /\ acknowledged = 0 /\ lost = None

Created == {g \in Groups : log[g] # <<>>}
Running == Created \ {lost}
First(g) == log[g][1]
State(g) == log[g][Len(log[g])]
Seen(g) == Range(log[g])

\* An entry without an effect is left out.
Log(g, s) == s # State(g) /\ log' = [log EXCEPT ![g] = Append(@, s)]
Create(s) == \E g \in Groups \ Created : g - 1 \in Created /\ log' = [log EXCEPT ![g] = <<s>>]

-----------------------------------------------------------------------------
(* The conditions of the steps: steps.ts and sharding/shard-steps.ts        *)

Serves(s) == s.role = "primary" /\ s.owns /\ ~s.needsJoin
IsInProgress(s) == s.phase \in {"open", "given"}
IsAt(s, phase, n) == s.phase = phase /\ s.number = n
IsGivenTo(s, n, to) == IsAt(s, "given", n) /\ s.to = to

\* The splits of the new shard are not modelled.
MayOpen(s, n) == Serves(s) /\ ~IsInProgress(s) /\ n = s.number + 1 /\ (IsSplit => s.phase # "completed")
MayAbort(s, n) == s.role = "primary" /\ IsAt(s, "open", n)
MayGive(s, n, to) == Serves(s) /\ IsAt(s, "open", n) /\ (IsSplit \/ s.to = to)
HasReplayedGive(g, s, n) == IsGivenTo(s, n, g)
IsUndecided(s, n) == n > s.declined
MayTake(g, s, n) ==
    s.role = "standby" /\ HasReplayedGive(g, s, n) /\ IsUndecided(s, n) /\ (IsSplit => s.target = n)
MayDecline(s, n) == s.role = "standby" /\ n > s.taken
MayClose(s, n, to) == s.role = (IF IsSplit THEN "primary" ELSE "giving") /\ IsGivenTo(s, n, to)
MayJoin(s, owns) ==
    IF s.target > 0 THEN s.needsJoin /\ s.number = s.target /\ IsInProgress(s)
    ELSE s.phase # "given" /\ (owns => s.owns)

-----------------------------------------------------------------------------
(* Their effects: transitions.ts, sharding/shard-transitions.ts, seeds.ts   *)

Opened(g, s, n, to) == [s EXCEPT !.number = n, !.phase = "open", !.from = g, !.to = to]
Given(s, to) ==
    IF IsSplit THEN [s EXCEPT !.phase = "given", !.to = to, !.owns = FALSE]
    ELSE [s EXCEPT !.phase = "given", !.role = "giving"]
Serving(s, phase) ==
    [s EXCEPT !.phase = phase, !.role = "primary", !.owns = TRUE,
              !.primary = None, !.position = 0, !.target = 0]
Taken(s, n) == [Serving(s, "completed") EXCEPT !.taken = n]

\* The source of a split sweeps its keys at once. A former primary follows its successor from the receipt on.
Dropped(s, receipt) ==
    IF IsSplit THEN [s EXCEPT !.phase = "completed", !.store = <<>>]
    ELSE [s EXCEPT !.phase = "completed", !.role = "standby", !.primary = s.to, !.position = receipt]

\* StandbyEqualsPrimary is assumed. If the primary has become a standby, both follow its successor.
Replayed(s, primary, position) ==
    LET p == log[primary][position]  hasDropped == p.role = "standby"
    IN [s EXCEPT !.number = p.number, !.phase = p.phase, !.from = p.from, !.to = p.to,
                 !.store = p.store, !.session = p.session,
                 !.primary = IF hasDropped THEN p.primary ELSE primary,
                 !.position = IF hasDropped THEN p.position ELSE position]

AwaitingJoin(s) == [s EXCEPT !.needsJoin = TRUE, !.declined = IF s.target > 0 THEN s.target ELSE @]
Joined(s, owns) ==
    IF s.target > 0 THEN [Serving(s, "completed") EXCEPT !.needsJoin = FALSE]
    ELSE [s EXCEPT !.needsJoin = FALSE, !.owns = owns,
                   !.phase = IF @ = "open" /\ (s.needsJoin \/ owns # s.owns) THEN "aborted" ELSE @]

-----------------------------------------------------------------------------
(* What replicators may send: plan/, and node/lib/shard-status/join-plan.ts *)
(* The steps `open`, `abort` and `take` need no reason.                     *)

IsTargetOf(t, g, n) == First(t).primary = g /\ First(t).target = n /\ ~First(t).needsJoin
PlansGive(g, n, to) == IsSplit => IsTargetOf(to, g, n)
PlansDecline(g, n) ==
    IF IsSplit THEN n = First(g).target ELSE \E p \in Created : \E s \in Seen(p) : s.number = n /\ s.to = g

\* A receipt names the position of `take`.
Receipts(t, n) == {i \in 2 .. Len(log[t]) : log[t][i].taken = n /\ log[t][i - 1].taken # n}
HasDeclined(t, n) == \E s \in Seen(t) : s.declined >= n /\ s.taken < n
IsTakeLost(t, n) == t = lost /\ \A g \in Running : State(g).taken # n
PlansReclaim(n, to) == HasDeclined(to, n) \/ IsTakeLost(to, n)

MayDiscard(t) ==
    \E g \in Created : \E s \in Seen(g) :
        /\ IsSplit /\ s.from = g /\ IsTargetOf(t, g, s.number)
        /\ s.phase \in {"aborted", "reclaimed"} \/ (s.phase # "open" /\ s.to # t)

\* A recovered source waits for the verdicts of all former targets. A recovered target that has forgotten its
\* `take` gets the range only after the source has dropped it, and all other targets have declined.
Rivals(g) == {t \in Running \ {g} : First(t).target > 0 /\ First(t).primary # g}
AllHaveDeclined(g) == \A t \in Rivals(g) : HasDeclined(t, First(t).target)
AnyHasTaken(g) == \E t \in Rivals(g) : State(t).taken > 0
SourceHasDropped(g) == State(First(g).primary).phase = "completed"
PlansJoin(g, owns) ==
    /\ First(g).needsJoin
    /\ CASE First(g).taken > 0 -> owns
         [] First(g).target > 0 -> owns /\ SourceHasDropped(g) /\ AllHaveDeclined(g)
         [] OTHER -> IF owns THEN AllHaveDeclined(g) ELSE AnyHasTaken(g)

-----------------------------------------------------------------------------
Step(g, n) ==
    LET s == State(g)  peers == Created \ {g} IN
    \/ MayOpen(s, n) /\ \E to \in (IF IsSplit THEN {None} ELSE peers) : Log(g, Opened(g, s, n, to))
    \/ MayAbort(s, n) /\ Log(g, [s EXCEPT !.phase = "aborted"])
    \/ MayTake(g, s, n) /\ Log(g, Taken(s, n))
    \/ MayDecline(s, n) /\ n > s.declined /\ PlansDecline(g, n) /\ Log(g, [s EXCEPT !.declined = n])
    \/ \E to \in peers :
        \/ MayGive(s, n, to) /\ PlansGive(g, n, to) /\ Log(g, Given(s, to))
        \/ MayClose(s, n, to) /\ \E receipt \in Receipts(to, n) : Log(g, Dropped(s, receipt))
        \/ MayClose(s, n, to) /\ PlansReclaim(n, to) /\ Log(g, Serving(s, "reclaimed"))

\* A run may still arrive after its primary has been lost.
MayFollow(s) == s.role = "standby" /\ ~s.needsJoin
Follow(g) ==
    LET s == State(g)
    IN MayFollow(s) /\ s.position < Len(log[s.primary]) /\ Log(g, Replayed(s, s.primary, s.position + 1))

Join(g, owns) == PlansJoin(g, owns) /\ MayJoin(State(g), owns) /\ Log(g, Joined(State(g), owns))

\* Every position of a log may have a backup.
Backups(g) == DOMAIN log[g]
Seed(g) ==
    \E i \in Backups(g) :
        LET s == log[g][i]  target == IF IsSplit THEN s.number ELSE 0 IN
        /\ IsSplit => Serves(s) /\ s.phase = "open"
        /\ Create(Replayed([Initial EXCEPT !.role = "standby", !.target = target], g, i))

\* The new group has another cluster ID, and may have forgotten any number of entries.
MayRecover == IsSplit /\ lost = None
Recover(g) == MayRecover /\ lost' = g /\ UNCHANGED acknowledged /\ \E s \in Seen(g) : Create(AwaitingJoin(s))

\* The client may repeat any of its writes at any group.
ExecutesWrites(s) == Serves(s)
Write(g, request) ==
    LET s == State(g) IN
    /\ ExecutesWrites(s) /\ request \in s.session + 1 .. acknowledged + 1
    /\ Log(g, [s EXCEPT !.store = Append(@, request), !.session = request])
    /\ acknowledged' = (IF request > acknowledged THEN request ELSE acknowledged) /\ UNCHANGED lost

Apply(g) == Follow(g) \/ (\E n \in Numbers : Step(g, n)) \/ (\E owns \in BOOLEAN : Join(g, owns))

\* A backup outlives its group.
Next ==
    \/ \E g \in Running : Recover(g) \/ \E request \in Requests : Write(g, request)
    \/ (\E g \in Running : Apply(g)) /\ UNCHANGED <<acknowledged, lost>>
    \/ (\E g \in Created : Seed(g)) /\ UNCHANGED <<acknowledged, lost>>

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Invariants                                                               *)

OneOwner == \A g, h \in Running : Serves(State(g)) /\ Serves(State(h)) => g = h
OnePrimary == OneOwner

GivenIsHeld ==
    \A g \in Running :
        LET s == State(g) IN
        /\ s.from = g /\ s.phase = "completed" => \E t \in Seen(s.to) : t.taken = s.number
        /\ s.from = g /\ s.phase = "given" => ~MayDiscard(s.to)
        /\ s.role = "primary" => ~MayDiscard(g)

\* A forced recovery may lose writes.
IsCurrent(s) == lost = None => 1 .. acknowledged \subseteq Range(s.store)
AcknowledgedIsKept == \A g \in Running : Serves(State(g)) => IsCurrent(State(g))

ExactlyOnce == \A g \in Running : LET w == State(g).store IN \A i, j \in DOMAIN w : w[i] = w[j] => i = j

\* A read that arrives now runs on a replica that has applied at least the read index. If it runs after
\* further entries, it needs no more than a read that arrives then.
ReadIndex(g) == Len(log[g])
ExecutesReads(s) == Serves(s)
RealTime ==
    \A g \in Running : \A i \in ReadIndex(g) .. Len(log[g]) : ExecutesReads(log[g][i]) => IsCurrent(log[g][i])
=============================================================================
