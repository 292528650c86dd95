--------------------------- MODULE TraceValidation ---------------------------
(* Checks that recorded runs of the code are behaviours of MultiPaxos.      *)
(*                                                                          *)
(* The generated module Recorded defines Runs, a sequence of pairs of the   *)
(* first configuration and the lines of a trace. A line has the form        *)
(* <<action, replica, state afterwards or <<>>, arguments ...>>. It is      *)
(* written by node/simulation/spec-trace/process-recorder.ts.               *)
EXTENDS Invariants, Recorded

VARIABLES run, position

Lines == Runs[run][2]

ValueOf(name) ==
    CASE Len(name) = 0 -> Noop
      [] Len(name) = 2 -> Commands(name[1], name[2])
      [] Len(name) = 3 ->
            [kind |-> "configuration", alpha |-> name[1], voters |-> name[2], removed |-> name[3]]
EntryOf(pair) == [ballot |-> pair[1], value |-> ValueOf(pair[2])]
EntriesOf(pairs) == [i \in DOMAIN pairs |-> EntryOf(pairs[i])]

HasAccepted(r, slot, pair) == acceptor'[r].acceptedThrough = slot /\ acceptor'[r].log[slot] = EntryOf(pair)
Check(condition) == condition /\ UNCHANGED vars

\* A promise in the code leaves out the slots before the first one that the candidate asks for.
Reported(a, chosen, first, pairs) ==
    chosen = a.chosen /\ EntriesOf(pairs) = Above(a.log, Max({chosen, first - 1}))

\* An acceptor may have sent several promises in one ballot, so the line has each sender's chosen mark.
Received(r, senders) ==
    {p \in promises : p.ballot = acceptor[r].promised /\ <<p.from, p.chosen>> \in senders}

OldDisk(promised, chosen, pairs) ==
    [promised |-> promised, log |-> Snapshot(0, chosen) \o EntriesOf(pairs), snapshot |-> 0, isCopy |-> TRUE]

Perform(action, r, after, x, y, z) ==
    CASE action = "Sync" -> Sync(r)
      [] action = "Accept" -> Accept(r) /\ HasAccepted(r, x, y)
      [] action = "LearnChosenMark" -> LearnChosenMark(r, x)
      [] action = "ReplyToHeartbeat" -> y = acceptor[r].promised /\ ReplyToHeartbeat(r, x)
      [] action = "Propose" -> Propose(r, ValueOf(y[2])) /\ HasAccepted(r, x, y)
      [] action = "AdvanceChosen" -> AdvanceChosen(r, x)
      [] action = "AnnounceDurable" -> y = acceptor[r].promised /\ AnnounceDurable(r, x)
      [] action = "LearnByVotes" -> LearnByVotes(r, x)
      [] action = "LearnChosenEntry" -> x = acceptor[r].chosen + 1 /\ LearnChosenEntries(r, <<EntryOf(y)>>)
      [] action = "ReadArrives" -> ReadArrives(x)
      [] action = "ConfirmLeader" -> ConfirmLeader(r)
      [] action = "StartReadRound" -> StartReadRound(r)
      [] action = "AnswerRead" -> \E usesLease \in {FALSE, z} : AnswerRead(r, x, y, usesLease)
      [] action = "ConfirmDurable" ->
            x <= acceptor[r].acceptedThrough /\ y = acceptor[r].promised /\ ConfirmDurable(r)
      [] action = "RaisePromise" -> RaisePromise(r, x)
      [] action = "Prepare" -> Prepare(r, x, y)
      [] action = "Promise" ->
            /\ Reported(acceptor[r], x, y, z)
            /\ \E prepare \in prepares : prepare.ballot = acceptor[r].promised /\ Promise(r, prepare)
      [] action = "BecomeLeader" -> BecomeLeader(r, Received(r, x))
      [] action = "SaveSnapshot" -> SaveSnapshot(r, x)
      [] action = "InstallSnapshot" ->
            x <= Len(learned) /\ LearnChosenEntries(r, Snapshot(acceptor[r].chosen, x))
      [] action = "EndQuarantine" -> EndQuarantine(r)
      [] action = "HasSentPrepare" -> Check([ballot |-> x, isUnanimous |-> y] \in prepares)
      [] action = "HasSentPromise" -> Check(PromiseOf(r, acceptor[r]) \in promises)
      [] action = "MaySync" -> UNCHANGED vars
      [] action = "Restart" ->
            /\ disk[r].promised = y /\ Restart(r, after[2])
            /\ ~quarantine'[r].isCopy /\ Above(acceptor'[r].log, after[2]) = EntriesOf(x)
      [] action = "StartFromCopy" ->
            after[2] <= Len(learned) /\ StartFromCopy(r, OldDisk(y, after[2], x), after[2])

NextLine ==
    \E line \in {Lines[position]} :
        \/ /\ Perform(line[1], line[2], line[3], line[4], line[5], line[6])
           /\ line[3] # <<>> =>
                LET a == acceptor'[line[2]] IN line[3] = <<a.promised, a.chosen, a.acceptedThrough>>
           /\ position' = position + 1
        \* TLC finds out how many of its last writes a replica had on disk when it crashed.
        \/ line[1] = "MaySync" /\ Sync(line[2]) /\ UNCHANGED position

TraceInit == run \in DOMAIN Runs /\ position = 1 /\ InitWith(ValueOf(Runs[run][1]))

TraceNext == position <= Len(Lines) /\ NextLine /\ UNCHANGED run

TraceSpec == TraceInit /\ [][TraceNext]_<<vars, run, position>>

\* One state for each position is enough, so TLC need not compare the logs.
Progress == <<run, position, [r \in Replicas |-> Len(unsynced[r])]>>

\* Reports how far each run gets without violating an invariant. `learned` only grows, so Agreement is checked
\* once, at the end.
Reaches ==
    /\ ReadAfterRound /\ ChosenWithinMark /\ (position > Len(Lines) => Agreement)
    /\ PrintT(<<run, position>>)
=============================================================================
