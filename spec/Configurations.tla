--------------------------- MODULE Configurations ---------------------------
(* Who votes on which slot: configuration.ts and configuration-history.ts.  *)
(*                                                                          *)
(* A configuration is a value in the log, of the form                       *)
(* [kind |-> "configuration", alpha, voters, removed]. Every other replica  *)
(* is a learner. A history is a set of records [from, configuration].       *)
EXTENDS Integers, FiniteSets, Sequences

Max(set) == CHOOSE x \in set : \A y \in set : y <= x
Min(set) == CHOOSE x \in set : \A y \in set : x <= y

IsConfiguration(value) == value.kind = "configuration"

\* The bootstrap writes the first configuration to slot 1.
FirstConfigured == 2
FirstSlotOf(configuration, slot) == IF slot = 1 THEN FirstConfigured ELSE slot + configuration.alpha

\* The history that results if `values` are chosen in the slots after `chosen`.
WithValues(history, chosen, values) ==
    history \cup {[from |-> FirstSlotOf(values[i], chosen + i), configuration |-> values[i]] :
                     i \in {j \in DOMAIN values : IsConfiguration(values[j])}}

Alpha(history) == (CHOOSE active \in history : TRUE).configuration.alpha
LatestFrom(history) == Max({active.from : active \in history})

\* The configuration that applies to a slot.
At(history, slot) ==
    LET from == Max({active.from : active \in {each \in history : each.from <= slot}} \cup {FirstConfigured})
    IN (CHOOSE active \in history : active.from = from).configuration

\* The configurations that apply to any slot from `slot` on.
From(history, slot) ==
    {At(history, slot)} \cup {active.configuration : active \in {each \in history : each.from > slot}}

IsQuorum(configuration, granted) ==
    2 * Cardinality(granted \cap configuration.voters) > Cardinality(configuration.voters)

IsQuorumFrom(history, slot, granted) ==
    \A configuration \in From(history, slot) : IsQuorum(configuration, granted)

VotersFrom(history, slot) == UNION {configuration.voters : configuration \in From(history, slot)}
=============================================================================
