(* FileModel.v - a directory of tracked files, as functions that run. They follow src/engine/eventual/tracked_text*.c
   and src/api/files/recording/presence_write.c. Numbers stand for paths, and for the contents of lines. *)
From Strata Require Export Model.

(** Edits *)

Notation file := nat (only parsing).

(* A run is the lines that one edit adds. It is named after that edit. But several replicas may find the same lines,
   in a newly tracked file or in a commit. So those are named by a hash of their text and place. *)
Inductive run_id := Written (d : dot) (slot : nat) | Found (hash : nat * nat).
Notation line_id := (run_id * nat)%type (only parsing).

Inductive place := Start | Before (l : line_id) | After (l : line_id).

(* [slot] is the number of the operation in its record. [new_lines] may be empty. *)
Record edit := { slot : nat; cuts : list line_id; found : option (nat * nat); new_place : place; new_lines : list nat }.

Record run := { name : run_id; born : nat; anchor : place; contents : list nat }.
Notation line := (run * nat)%type (only parsing).

Definition id_of (l : line) : line_id := (name (fst l), snd l).
Definition content (l : line) := nth (snd l) (contents (fst l)) 0.

Definition run_of (d : dot) (time : nat) e :=
  {| name := match found e with Some hash => Found hash | None => Written d (slot e) end;
     born := match found e with Some _ => 0 | None => S time end;
     anchor := new_place e; contents := new_lines e |}.

(** Equality and sorting *)

Definition name_eq (a b : run_id) : {a = b} + {a <> b}.
Proof. pose Nat.eq_dec. repeat decide equality. Defined.
Definition id_eq (a b : line_id) : {a = b} + {a <> b}.
Proof. decide equality; auto using Nat.eq_dec, name_eq. Defined.
Definition line_eq (a b : line) : {a = b} + {a <> b}.
Proof. pose Nat.eq_dec; pose name_eq. repeat decide equality. Defined.

Definition named n r := if name_eq (name r) n then true else false.
Definition among (ids : list line_id) id := if in_dec id_eq id ids then true else false.
Definition same_contents a b := if list_eq_dec Nat.eq_dec (contents a) (contents b) then true else false.
Definition any {A} (l : list A) := match l with [] => false | _ => true end.

Fixpoint insert {A} (order : A -> list nat) x l :=
  match l with
  | [] => [x]
  | y :: rest => if below (order x) (order y) then x :: l else y :: insert order x rest
  end.

Definition sort {A} (order : A -> list nat) l :=
  map snd (fold_right (fun x => insert fst (order x, x)) [] l).

(** What a replica stores of one file. A removed line stays in its run, because later lines may hang on it. *)

Record document := { runs : list run; gone : list line_id }.

Definition row_key r := match name r with Found (a, b) => [0; a; b; 0] | Written (w, n) i => [1; w; n; i] end.
Definition has_run doc n := existsb (named n) (runs doc).

(* A cut of an unknown run does nothing, and neither does a second run of one name. So edits do not commute. *)
Definition apply_edit d time doc e :=
  let r := run_of d time e in
  {| runs := if any (new_lines e) && negb (has_run doc (name r)) then insert row_key r (runs doc) else runs doc;
     gone := filter (fun id => has_run doc (fst id)) (cuts e) ++ gone doc |}.

(** The tree of runs. No branch is longer than the list of [all] runs, so that bounds each [depth]. *)

Section Tree.
Variable all : list run.

Definition parent r := match anchor r with Start => None | Before l | After l => find (named (fst l)) all end.

Definition same_side a b :=
  match anchor a, anchor b with
  | Start, Start => true
  | Before x, Before y | After x, After y => snd x =? snd y
  | _, _ => false
  end.

Definition earlier_in_record a b :=
  match name a, name b with Written d i, Written e j => same d e && (i <? j) | _, _ => false end.

(* Twins have the same lines at the same place, and count as one run. But a record that repeats a run means each
   repeat. So its second is only the twin of another record's second. *)
Fixpoint twins depth a b :=
  match depth with
  | 0 => false
  | S less =>
    let alike x y :=
      same_contents x y && same_side x y &&
      match parent x, parent y with
      | Some p, Some q => named (name p) q || twins less p q
      | None, None => true
      | _, _ => false
      end in
    let repeats x := length (filter (fun y => earlier_in_record y x && alike y x) all) in
    alike a b && (repeats a =? repeats b)
  end.

Definition older a b := below (born a :: row_key a) (born b :: row_key b).

(* The twin that stands for all. *)
Definition oldest r := fold_right (fun x best => if older x best && twins (length all) r x then x else best) r all.

(* The way from the root to a run. In a run, each line follows what hangs before it. Then comes what hangs after the
   lines, from the last line to the first. At one place, the oldest run is next to the line. *)
Fixpoint path depth r :=
  let first := oldest r in
  let elders := length (filter (fun x => older x first) all) in
  match depth, parent r, anchor r with
  | S less, Some p, Before l => path less p ++ [0; snd l; 0; length all - elders]
  | S less, Some p, After l => path less p ++ [1; length (contents p) - snd l; elders]
  | _, _, _ => [elders]
  end.

Definition position (l : line) := path (length all) (fst l) ++ [0; snd l; 1].

End Tree.

(** The text. It has a line, once, while one of the twins has it. *)

Definition lines_of r : list line := map (pair r) (seq 0 (length (contents r))).
Definition live doc := filter (fun l => negb (among (gone doc) (id_of l))) (flat_map lines_of (runs doc)).
Definition shown_as doc (l : line) : line := (oldest (runs doc) (fst l), snd l).
Definition text doc := sort (position (runs doc)) (nodup line_eq (map (shown_as doc) (live doc))).

(* A replica that drops old versions forgets removed twins. So a deletion lists the lines in two ways: each by its
   oldest twin, and each by its oldest twin that is not removed. *)
Inductive naming := Oldest | OldestLive.

Definition twin_lines doc (a b : line) := (snd a =? snd b) && twins (runs doc) (length (runs doc)) (fst a) (fst b).
Definition oldest_live doc (l : line) : line :=
  fold_right (fun x best => if older (fst x) (fst best) && twin_lines doc l x then x else best) l (live doc).

Definition listed_as n doc l := match n with Oldest => shown_as doc l | OldestLive => oldest_live doc l end.
Definition listing n doc := map (listed_as n doc) (live doc).

(** The directory *)

(* A member of a file's attribute "presence", which is a set of Model.v. A deletion removes no line: it lists the
   lines that the file had. The C code stores a hash of that list. *)
Inductive mark := Deleted (ids : list line_id) | Returned | Restored | View.

(* All that is ever written. A record has operations on facts, and edits of any number of files. *)
Record history := { records : dot -> record; edits : dot -> file -> list edit; meaning : nat -> mark }.

Record replica := { facts : state; documents : file -> document }.

Definition new_replica := {| facts := empty; documents := fun _ => {| runs := []; gone := [] |} |}.

Section Directory.
Variable h : history.

Definition apply_all s d :=
  {| facts := apply_record (facts s) d (records h d);
     documents := fun f => fold_left (apply_edit d (time (records h d))) (edits h d f) (documents s f) |}.

(* As [deliver] and [receive] of Model.v. *)
Fixpoint deliver_all (steps : nat) s (arrived : list dot) :=
  match steps, find (fun d => ready (facts s) d (records h d)) arrived with
  | S more, Some d => deliver_all more (apply_all s d) arrived
  | _, _ => s
  end.

Definition receive_all s arrived := deliver_all (length arrived) s arrived.

Definition lines s f := text (documents s f).

Definition presence_key (f : file) : key := (f, 0).
Definition presence s f := attribute (facts s) (presence_key f).
Definition mark_of w := match act (op w) with Insert m => Some (meaning h m) | _ => None end.
Definition is_view w := match mark_of w with Some View => true | _ => false end.

Definition deletes ids w :=
  match mark_of w with Some (Deleted had) => forallb (among had) ids && forallb (among ids) had | _ => false end.

(* An empty file has no run, so a write to its presence creates it. *)
Definition created s f := any (runs (documents s f)) || any (presence s f) && negb (existsb is_view (presence s f)).
Definition deleted_by n s f := existsb (deletes (map id_of (listing n (documents s f)))) (presence s f).
Definition deleted s f := deleted_by Oldest s f || deleted_by OldestLive s f.
Definition present s f := created s f && negb (deleted s f).

End Directory.
