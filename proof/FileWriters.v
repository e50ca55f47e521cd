(* FileWriters.v - the words that FileTheorems.v uses, and what it assumes of those who write records. *)
From Strata Require Export FileText.

Section History.
Variable h : history.

Inductive reachable : replica -> Prop :=
| begins : reachable new_replica
| applies s d : reachable s -> ready (facts s) d (records h d) = true -> reachable (apply_all h s d).

Definition got s (d : dot) := has (facts s) d = true.

(* The writer of record [d] had record [e]. *)
Definition saw (d e : dot) := covers (d :: context_at (records h) d) e = true.

(* [base] is a state that the writer of [d] can have read. It need not be the latest. *)
Definition could_read d base := reachable base /\ forall e, got base e -> saw d e.

Definition adds_run d f r := adds d (time (records h d)) (edits h d f) r.
Definition adds_line d f (l : line) := adds_run d f (fst l) /\ snd l < length (contents (fst l)).
Definition removes d f id := In id (flat_map cuts (edits h d f)).
Definition deletes_file d f ids :=
  exists w, written (records h) w /\ origin w = d /\ target (op w) = presence_key f /\ mark_of h w = Some (Deleted ids).

(* The writer of [d] had a record that added the line. *)
Definition saw_line d f (l : line) := exists e, saw d e /\ adds_run e f (fst l).

Definition same_directory s t := forall f, present h s f = present h t f /\ lines s f = lines t f.

(* compare_files.ml checks these on the records that the C code writes. *)
Record well_written := {
  (* The hashes of found runs do not collide, and the operations of a record have different numbers. *)
  one_run_per_name : forall d e f a b, adds_run d f a -> adds_run e f b -> name a = name b -> a = b;
  (* A writer invents no names. *)
  cuts_from_base : forall d f id, removes d f id ->
    exists base, could_read d base /\ has_run (documents base f) (fst id) = true;
  deletion_from_base : forall d f ids, deletes_file d f ids ->
    exists base n, could_read d base /\ same_set ids (map id_of (listing n (documents base f))) }.

End History.
