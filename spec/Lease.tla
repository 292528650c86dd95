------------------------------- MODULE Lease --------------------------------
(* Why a leader may read without a quorum round: lease.ts,                  *)
(* leader-stickiness.ts, and their callers in leader.ts and paxos.ts.       *)
(*                                                                          *)
(* A message may arrive at any later time, repeatedly or never. Each time   *)
(* is a countdown on the clock of the replica that keeps it.                *)
EXTENDS Integers, FiniteSets

CONSTANTS
    Replicas, Ballots,
    LeaseMs,
    AdvancesMs      \* What a clock may gain in one tick. The least is at least four fifths of the most.

VARIABLES
    promised, role,
    grantMs,        \* For each replica, the rest of its `LeaseGrant`.
    prepares,       \* The `prepare` messages: [ballot, transferredFrom]
    campaignNows,   \* The `campaignNow` messages: [ballot, to]
    elected         \* The ballots that have had a leader. Their `accept` and `heartbeat` messages may arrive.

vars == <<promised, role, grantMs, prepares, campaignNows, elected>>

\* Ballot 302 is round 3 of replica 2.
BallotNone == 0
Owner(ballot) == ballot % 100
IsQuorum(granted) == 2 * Cardinality(granted) > Cardinality(Replicas)
Everywhere(value) == [r \in Replicas |-> value]

\* LEASE_DRIFT_SHARE
UsableMs == LeaseMs - LeaseMs \div 5

Following == [kind |-> "following"]
PreVoting(ballot) == [kind |-> "preVoting", ballot |-> ballot]
Preparing(ballot, promises) == [kind |-> "preparing", ballot |-> ballot, promises |-> promises]

\* The times are what is left of UsableMs since a heartbeat was sent: the newest one, the newest that each
\* acceptor has answered, and the newest whose answer has arrived. Older ones could only give a shorter lease.
Leading(ballot) ==
    [kind |-> "leading", ballot |-> ballot, isEnded |-> FALSE,
     sentMs |-> UsableMs, repliedMs |-> Everywhere(0), countedMs |-> Everywhere(0)]

Is(r, kind, ballot) == role[r].kind = kind /\ role[r].ballot = ballot
AsksForLease(r) == role[r].kind = "leading" /\ ~role[r].isEnded

Init ==
    /\ promised = Everywhere(BallotNone) /\ role = Everywhere(Following) /\ grantMs = Everywhere(0)
    /\ prepares = {} /\ campaignNows = {} /\ elected = {}

-----------------------------------------------------------------------------
(* The rules                                                                *)

\* The leader counts itself, because it stops leading when it promises another ballot.
IsValid(r) == AsksForLease(r) /\ IsQuorum({r} \cup {peer \in Replicas : role[r].countedMs[peer] > 0})
RoleAfterPromise(r) == Following

\* The acceptor counts from the arrival of the heartbeat, and the leader from when it was sent.
GrantedMs == LeaseMs
CountedMs(repliedMs) == repliedMs

Holds(r) == grantMs[r] > 0
Forbids(r, prepare) == Holds(r) /\ prepare.transferredFrom # promised[r]

\* The lease is not checked again when a pre-vote succeeds, so a message of the leader must end the pre-vote.
MayPreVote(r) == ~Holds(r)
RoleAfterLeaderMessage(r) == Following

WaitAfterStartMs(r) == IF promised[r] = BallotNone THEN 0 ELSE LeaseMs

Ended(leading) == [Leading(leading.ballot) EXCEPT !.isEnded = TRUE, !.sentMs = 0]
IsOfItsLeader(r, campaignNow) == campaignNow.ballot = promised[r]

-----------------------------------------------------------------------------
(* Elections and transfers                                                  *)

\* A higher promise ends the grant.
Raise(r, ballot) ==
    /\ promised' = [promised EXCEPT ![r] = ballot]
    /\ grantMs' = [grantMs EXCEPT ![r] = IF ballot > promised[r] THEN 0 ELSE @]

IsNextBallot(r, ballot) == Owner(ballot) = r /\ ballot > promised[r]

PreVote(r, ballot) ==
    /\ IsNextBallot(r, ballot) /\ MayPreVote(r)
    /\ role' = [role EXCEPT ![r] = PreVoting(ballot)]
    /\ UNCHANGED <<promised, grantMs, prepares, campaignNows, elected>>

Prepare(r, ballot, transferredFrom) ==
    /\ IsNextBallot(r, ballot) /\ Raise(r, ballot)
    /\ role' = [role EXCEPT ![r] = Preparing(ballot, {r})]
    /\ prepares' = prepares \cup {[ballot |-> ballot, transferredFrom |-> transferredFrom]}
    /\ UNCHANGED <<campaignNows, elected>>

\* The replies to a pre-vote may be outdated, so it may always succeed. A unanimous `prepare` names its own
\* ballot. Its candidate needs more than a quorum, which only removes behaviours.
Campaign(r, ballot) ==
    \/ Is(r, "preVoting", ballot) /\ \E from \in {BallotNone, ballot} : Prepare(r, ballot, from)
    \/ \E m \in campaignNows : m.to = r /\ IsOfItsLeader(r, m) /\ Prepare(r, ballot, m.ballot)

\* The candidate has the promise at once, but may act on it at any later time.
Promise(r, prepare) ==
    LET ballot == prepare.ballot  candidate == Owner(ballot) IN
    /\ r # candidate /\ (ballot = promised[r] \/ (ballot > promised[r] /\ ~Forbids(r, prepare)))
    /\ Raise(r, ballot)
    /\ role' = [role EXCEPT
                   ![r] = IF ballot > promised[r] THEN RoleAfterPromise(r) ELSE @,
                   ![candidate] = IF Is(candidate, "preparing", ballot)
                                  THEN Preparing(ballot, @.promises \cup {r}) ELSE @]
    /\ UNCHANGED <<prepares, campaignNows, elected>>

BecomeLeader(r, ballot) ==
    /\ Is(r, "preparing", ballot) /\ IsQuorum(role[r].promises)
    /\ role' = [role EXCEPT ![r] = Leading(ballot)] /\ elected' = elected \cup {ballot}
    /\ UNCHANGED <<promised, grantMs, prepares, campaignNows>>

\* The leader goes on leading, and may later try another target.
Transfer(r, to) ==
    /\ role[r].kind = "leading" /\ to # r
    /\ role' = [role EXCEPT ![r] = Ended(@)]
    /\ campaignNows' = campaignNows \cup {[ballot |-> role[r].ballot, to |-> to]}
    /\ UNCHANGED <<promised, grantMs, prepares, elected>>

-----------------------------------------------------------------------------
(* Heartbeats, restarts and time                                            *)

SendHeartbeat(r) ==
    /\ AsksForLease(r) /\ role' = [role EXCEPT ![r].sentMs = UsableMs]
    /\ UNCHANGED <<promised, grantMs, prepares, campaignNows, elected>>

\* The messages of a leader raise the promise regardless of any lease.
AdmitsLeader(r, ballot) == Owner(ballot) # r /\ ballot >= promised[r]

OnAccept(r, ballot) ==
    /\ AdmitsLeader(r, ballot) /\ Raise(r, ballot)
    /\ role' = [role EXCEPT ![r] = RoleAfterLeaderMessage(r)]
    /\ UNCHANGED <<prepares, campaignNows, elected>>

OnHeartbeat(r, ballot) ==
    LET leader == Owner(ballot) IN
    /\ AdmitsLeader(r, ballot)
    /\ promised' = [promised EXCEPT ![r] = ballot] /\ grantMs' = [grantMs EXCEPT ![r] = GrantedMs]
    /\ role' = [role EXCEPT
                   ![r] = RoleAfterLeaderMessage(r),
                   ![leader] = IF Is(leader, "leading", ballot)
                               THEN [@ EXCEPT !.repliedMs[r] = role[leader].sentMs] ELSE @]
    /\ UNCHANGED <<prepares, campaignNows, elected>>

OnHeartbeatReply(r, from) ==
    /\ AsksForLease(r) /\ role[r].repliedMs[from] > role[r].countedMs[from]
    /\ role' = [role EXCEPT ![r].countedMs[from] = CountedMs(role[r].repliedMs[from])]
    /\ UNCHANGED <<promised, grantMs, prepares, campaignNows, elected>>

Restart(r) ==
    /\ role' = [role EXCEPT ![r] = Following] /\ grantMs' = [grantMs EXCEPT ![r] = WaitAfterStartMs(r)]
    /\ UNCHANGED <<promised, prepares, campaignNows, elected>>

\* The rate of each clock may change from one tick to the next.
Tick(advanceMs) ==
    LET Less(r, ms) == IF ms > advanceMs[r] THEN ms - advanceMs[r] ELSE 0
        AllLess(r, times) == [peer \in Replicas |-> Less(r, times[peer])] IN
    /\ grantMs' = [r \in Replicas |-> Less(r, grantMs[r])]
    /\ role' = [r \in Replicas |->
                   IF role[r].kind # "leading" THEN role[r]
                   ELSE [role[r] EXCEPT !.sentMs = Less(r, @), !.repliedMs = AllLess(r, @),
                                        !.countedMs = AllLess(r, @)]]
    /\ UNCHANGED <<promised, prepares, campaignNows, elected>>

Disturb(r) ==
    Restart(r) \/ (\E to \in Replicas : Transfer(r, to)) \/ (\E ballot \in Ballots : PreVote(r, ballot))

Communicate(r) ==
    \/ SendHeartbeat(r) \/ (\E from \in Replicas : OnHeartbeatReply(r, from))
    \/ \E prepare \in prepares : Promise(r, prepare)
    \/ \E ballot \in Ballots : Campaign(r, ballot) \/ BecomeLeader(r, ballot)
    \/ \E ballot \in elected : OnAccept(r, ballot) \/ OnHeartbeat(r, ballot)

Next ==
    \/ \E advanceMs \in [Replicas -> AdvancesMs] : Tick(advanceMs)
    \/ \E r \in Replicas : Disturb(r) \/ Communicate(r)

Spec == Init /\ [][Next]_vars

\* While a leader regards its lease as valid, no higher ballot has had a leader.
LeaseIsKept == \A r \in Replicas : IsValid(r) => \A ballot \in elected : ballot <= role[r].ballot
=============================================================================
