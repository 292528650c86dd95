-------------------------- MODULE MultiPaxosModel --------------------------
(* Bounds for MultiPaxos, and its broken variants. The constants of each    *)
(* model are in scripts/spec/models/multi-paxos.ts.                         *)
EXTENDS Invariants

CONSTANTS
    ModelAlpha,
    Founders,
    LaterVoters,        \* The sets of voters that leaders may propose. A voter that leaves is removed.
    SlotMax,
    UnsyncedMax,        \* The steps that may wait for the disk of one replica.
    CrashesMax,         \* Restarts in all, without the starts from a copy.
    OpeningSteps,       \* The length of a fixed beginning of all behaviours: see Opening.
    Pace,               \* An election or a start may begin only at every Pace-th step.
    Snapshotting,       \* The replicas that may store snapshots.
    Copied              \* The replicas that may start from a copy, once each.

VARIABLES opened, crashes, restored, phase

counters == <<opened, crashes, restored>>

WithVoters(voters) ==
    [kind |-> "configuration", alpha |-> ModelAlpha, voters |-> voters, removed |-> Founders \ voters]
ModelFounding == WithVoters(Founders)
ModelChanges == {WithVoters(voters) : voters \in LaterVoters}

\* The state in which replica 1 has won the first election, all founders know that, and all disks are synced.
\* Slot 1 stands for all slots up to the barrier.
Elected ==
    LET log == <<[ballot |-> BallotNone, value |-> Founding]>>
        stored == [promised |-> 101, log |-> log, snapshot |-> 0, isCopy |-> FALSE]
        disks == [r \in Replicas |-> IF r \in Founders THEN stored ELSE EmptyDisk] IN
    /\ acceptor = [r \in Replicas |-> IF r \in Founders THEN Restored(101, log, 1) ELSE Unjoined]
    /\ role = [Everywhere(Following) EXCEPT ![1] = [kind |-> "leading", recovered |-> <<>>, barrier |-> 1]]
    /\ quarantine = Everywhere(Trusted) /\ unsynced = Everywhere(<<>>)
    /\ disk = disks /\ copy = disks
    /\ prepares = {} /\ promises = {}
    /\ leaderships = 101 :> [first |-> 2, values |-> <<>>, chosen |-> 1, durable |-> 0,
                             marks |-> Everywhere(0)]
    /\ learned = <<{log[1]}>> /\ reads = <<>> /\ answer = [index |-> 0, needed |-> 0]

\* Replaces AnnouncedMark in the models without reads. An announcement then only enables more actions, so the
\* leader may as well announce each vote at once.
OwnMark(ballot) == leaderships[ballot].marks[Owner(ballot)]

\* Replaces Named.
AllReplicas == Replicas

\* Replaces MayConfigure where a change may affect any number of voters.
AnyChange(r, configuration) == BarrierChosen(r) /\ ~ChangeUnderWay(acceptor[r])

\* Replaces Begin in the models whose writes are on disk at once.
BeginAndComplete(r, step, all) == UNCHANGED unsynced /\ \E each \in {step} : Complete(r, each, all)

-----------------------------------------------------------------------------
(* The actions of Next within the bounds. Steps that only repeat a message  *)
(* are left out, and so are no-ops, for which batches of commands stand in. *)

IsNewPromise(r, ballot) ==
    LET promise == PromiseOf(r, Promised(acceptor[r], ballot))
    IN promise \notin promises /\ \A step \in Range(unsynced[r]) : promise \notin step.promises

IsNewMark(r, mark) ==
    /\ acceptor[r].promised \in DOMAIN leaderships
    /\ mark > Max({leaderships[acceptor[r].promised].marks[r], leaderships[acceptor[r].promised].first - 1})

\* A random behaviour would otherwise use up all ballots and crashes before anything is chosen.
DueBallots ==
    LET round == Max({a.promised : a \in Range(acceptor)}) \div 100
    IN IF Pace = 1 THEN Ballots ELSE {ballot \in Ballots : phase = 0 /\ ballot \div 100 <= round + 1}

Writes(r) ==
    LET a == acceptor[r] IN
    \/ \E ballot \in DueBallots, isUnanimous \in {FALSE, Copied # {}} : Prepare(r, ballot, isUnanimous)
    \/ \E prepare \in prepares : IsNewPromise(r, prepare.ballot) /\ Promise(r, prepare)
    \/ \E ballot \in DOMAIN leaderships \cup (IF quarantine[r].isCopy THEN DueBallots ELSE {}) :
        RaisePromise(r, ballot)
    \/ /\ a.acceptedThrough < SlotMax
       /\ \E value \in Proposals(r) : (value = Noop => role[r].recovered # <<>>) /\ Propose(r, value)
    \/ Accept(r)
    \/ /\ unsynced[r] # <<>> /\ IsNewMark(r, a.acceptedThrough)
       /\ \A step \in Range(unsynced[r]) : step.mark < a.acceptedThrough
       /\ ConfirmDurable(r)
    \/ a.chosen < Len(learned) /\ \E entry \in learned[a.chosen + 1] : LearnChosenEntries(r, <<entry>>)
    \/ EndQuarantine(r)

OtherActions(r) ==
    LET a == acceptor[r] IN
    \/ Sync(r)
    \/ /\ role[r].kind = "preparing"
       /\ \E received \in SUBSET {p \in promises : p.ballot = a.promised} : BecomeLeader(r, received)
    \/ \E mark \in 1 .. a.acceptedThrough : IsNewMark(r, mark) /\ ReplyToHeartbeat(r, mark)
    \/ \E slot \in a.chosen + 1 .. Len(a.log) :
        AdvanceChosen(r, slot) \/ LearnChosenMark(r, slot) \/ LearnByVotes(r, slot)
    \/ ReadIds # {} /\ \E mark \in a.chosen + 1 .. a.acceptedThrough : AnnounceDurable(r, mark)
    \/ r \in Snapshotting /\ SaveSnapshot(r, Len(learned))
    \/ r \in Copied \ restored /\ OpeningSteps = 0 /\ TakeCopy(r)
    \/ reads # <<>> /\ ((MayAnswerLeader(r) /\ ConfirmLeader(r)) \/ StartReadRound(r))
    \/ \E id \in DOMAIN reads : \E index \in Range(reads[id].indexes) :
        \E usesLease \in BOOLEAN : AnswerRead(r, id, index, usesLease)

\* Broken variants replace this with an action that the specification does not have.
WrongAction(r) == FALSE

ReplicaStep(r) ==
    \/ Len(unsynced[r]) < UnsyncedMax /\ Writes(r) /\ UNCHANGED counters
    \/ (OtherActions(r) \/ WrongAction(r)) /\ UNCHANGED counters
    \/ /\ phase = 0 /\ crashes < CrashesMax /\ crashes' = crashes + 1 /\ UNCHANGED <<opened, restored>>
       /\ \E chosen \in 0 .. SlotMax : Restart(r, chosen)
    \/ /\ phase = 0 /\ r \in Copied \ restored
       /\ restored' = restored \cup {r} /\ UNCHANGED <<opened, crashes>>
       /\ StartFromCopy(r, copy[r], Max({ProvenChosen(copy[r].log), copy[r].snapshot}))

\* A model with many replicas replaces this, to allow only some of their steps.
IsExplored(r) == TRUE

FreeStep ==
    \/ \E id \in ReadIds : ReadArrives(id) /\ UNCHANGED counters
    \/ \E r \in Replicas : ReplicaStep(r) /\ IsExplored(r)

\* Some rules matter only after so many steps that a search cannot begin at the start. Their models replace
\* Opening with one of the openings below, and explore all continuations.
Opening(step) == FALSE

ChangeProposed(step) == \E configuration \in Changes : Propose(1, configuration)

\* Replica 2 learns of a change before its leader does, and campaigns.
ChangeLearnedByVotes(step) ==
    CASE step = 1 -> ChangeProposed(step)
      [] step = 2 -> Accept(2)
      [] step = 3 -> AnnounceDurable(1, 2)
      [] step = 4 -> LearnByVotes(2, 2)
      [] step = 5 -> Prepare(2, 202, FALSE)

\* Replica 4 campaigns and gets the promise of replica 2. The others then complete the removal of replica 4.
RemovedCandidate(step) ==
    CASE step = 1 -> Propose(1, WithVoters({1, 2, 3}))
      [] step = 2 -> Accept(2)
      [] step = 3 -> Accept(3)
      [] step = 4 -> Prepare(4, 204, FALSE)
      [] step = 5 -> \E prepare \in prepares : Promise(2, prepare)
      [] step = 6 -> AdvanceChosen(1, 2)
      [] step = 7 -> Propose(1, Commands(101, 3))
      [] step = 8 -> LearnChosenMark(3, 2)
      [] step = 9 -> Accept(3)
      [] step = 10 -> AdvanceChosen(1, 3)
      [] step = 11 -> LearnChosenEntries(4, Snapshot(1, 3))

\* Replica 4 learns of its promotion, campaigns, and gets the promise of replica 2. Replica 1 goes on leading.
PromotedCandidate(step) ==
    CASE step = 1 -> Propose(1, WithVoters({1, 2, 3, 4}))
      [] step = 2 -> Accept(2)
      [] step = 3 -> AdvanceChosen(1, 2)
      [] step = 4 -> LearnChosenEntries(4, Snapshot(0, 2))
      [] step = 5 -> Prepare(4, 204, FALSE)
      [] step = 6 -> \E prepare \in prepares : Promise(2, prepare)
      [] step = 7 -> Accept(3)
      [] step = 8 -> LearnChosenMark(3, 2)
      [] step = 9 -> Propose(1, Commands(101, 3))

\* Replica 1 makes replicas 2 and 3 voters, one after the other. Its copy is older than both changes.
Grown(step) ==
    CASE step = 1 -> Propose(1, WithVoters({1, 2}))
      [] step = 2 -> AdvanceChosen(1, 2)
      [] step = 3 -> LearnChosenEntries(2, Snapshot(0, 2))
      [] step = 4 -> RaisePromise(2, 101)
      [] step = 5 -> Propose(1, Commands(101, 3))
      [] step = 6 -> Accept(2)
      [] step = 7 -> AdvanceChosen(1, 3)
      [] step = 8 -> LearnChosenMark(2, 3)
      [] step = 9 -> Propose(1, WithVoters({1, 2, 3}))
      [] step = 10 -> Accept(2)
      [] step = 11 -> AdvanceChosen(1, 4)
      [] step = 12 -> LearnChosenEntries(3, Snapshot(0, 4))

\* After that opening, replica 1 starts from its copy at once, and replica 3 does nothing but promise.
CopyCampaigns(r) == restored' # {} /\ (r = 3 => promises' # promises)

\* Three of seven voters accept a value, and replica 7 gets two promises. Replica 6 then has the value chosen.
\* Only replica 4 can still vote for replica 1, and only it can give replica 7 a quorum.
ReplacedLeader(step) ==
    LET PromiseTo(r, ballot) == Promise(r, [ballot |-> ballot, isUnanimous |-> FALSE]) IN
    CASE step = 1 -> Propose(1, Commands(101, 2))
      [] step \in {2, 3} -> Accept(step)
      [] step = 4 -> Prepare(7, 207, FALSE)
      [] step \in {5, 6} -> PromiseTo(step, 207)
      [] step = 7 -> Prepare(6, 306, FALSE)
      [] step \in 8 .. 10 -> PromiseTo(<<2, 3, 5>>[step - 7], 306)
      [] step = 11 -> BecomeLeader(6, {promise \in promises : promise.ballot = 306})
      [] step = 12 -> Propose(6, Commands(101, 2))
      [] step \in 13 .. 15 -> Accept(<<2, 3, 5>>[step - 12])
      [] step = 16 -> AdvanceChosen(6, 2)

\* After that opening, replica 4 may do anything, and replicas 1 and 7 pursue their ballots.
PursuesBallot(r) ==
    \/ r = 4
    \/ r \in {1, 7} /\ role'[r] # Following /\ (r = 7 => acceptor'[r].chosen = 1)

\* Each step of an opening is synced before the next.
OpeningStep ==
    IF \E r \in Replicas : unsynced[r] # <<>> THEN (\E r \in Replicas : Sync(r)) /\ UNCHANGED counters
    ELSE Opening(opened + 1) /\ opened' = opened + 1 /\ UNCHANGED <<crashes, restored>>

ModelNext ==
    /\ phase' = (phase + 1) % Pace
    /\ IF opened = OpeningSteps THEN FreeStep \/ (phase > 0 /\ UNCHANGED <<vars, counters>>)
       ELSE OpeningStep

NothingCounted == opened = 0 /\ crashes = 0 /\ restored = {} /\ phase = 0

FromElected == Elected /\ NothingCounted /\ [][ModelNext]_<<vars, counters, phase>>

ToldIsKept == \A r \in Replicas \ restored : Remembers(r)

\* States that differ only in what no later action can use count as one.
Essentials ==
    LET Is(ballot, kind) == acceptor[Owner(ballot)].promised = ballot /\ role[Owner(ballot)].kind = kind
    IN <<acceptor, role, quarantine, unsynced, disk, prepares, learned, reads, counters,
         ReadAfterRound, ToldIsKept,
         [r \in Copied \ restored |-> copy[r]],
         {promise \in promises : Copied # restored \/ Is(promise.ballot, "preparing")},
         [b \in DOMAIN leaderships |->
             IF Is(b, "leading") THEN leaderships[b]
             ELSE [leaderships[b] EXCEPT !.marks = AnnouncedMark(b)]]>>

\* The bounded actions are those of the specification.
FollowsNext == [][Next]_vars
=============================================================================
