(* Model.v - layer 1 as functions that run. They follow src/engine/core/state.c and fact_crdt.c.
   Numbers stand for all names and values. A writer's counters begin at 0 here, and at 1 in C. *)
From Coq Require Export Arith Bool List ZArith.
Export ListNotations.

(** Records *)

Notation writer := nat (only parsing).
Notation dot := (writer * nat)%type (only parsing). (* names one record *)
Notation key := (nat * nat)%type (only parsing). (* an entity and an attribute *)
Definition vector := list (writer * nat). (* how many records of each writer *)

Definition same (a b : nat * nat) := (fst a =? fst b) && (snd a =? snd b).
Definition covers (v : vector) (d : dot) := existsb (fun e => (fst e =? fst d) && (snd d <? snd e)) v.

Inductive action := Assign (value : nat) | Unset | Insert (member : nat) | Remove (member : nat) | Count (delta : Z).

(* [only] is the "at" of the format: it narrows what the operation replaces to some records. *)
Record operation := { target : key; act : action; only : option (list dot) }.

(* [seen] is empty in most records. It tells what the writer has received from others. *)
Record record := { time : nat; seen : vector; operations : list operation }.

(* An operation with its place in the log. *)
Record write := { origin : dot; index : nat; stamp : nat; op : operation }.

Fixpoint number (d : dot) (t i : nat) (ops : list operation) :=
  match ops with
  | [] => []
  | o :: rest => {| origin := d; index := i; stamp := t; op := o |} :: number d t (S i) rest
  end.

Definition writes d r := number d (time r) 0 (operations r).

(** What replaces what *)

(* Whether the write stays in the state, as a value, an absence or a member. *)
Definition stays x := match act (op x) with Assign _ | Unset | Insert _ => true | _ => false end.

Definition overrides (new old : operation) :=
  same (target new) (target old) &&
  match act new, act old with
  | (Assign _ | Unset), _ | Insert _, Unset => true
  | (Insert a | Remove a), Insert b => a =? b
  | _, _ => false
  end.

(* Whether the author of [w] knew [x]. [c] joins the [seen] vectors of its writer so far. *)
Definition knows (c : vector) (w x : write) :=
  if same (origin w) (origin x) then index x <? index w else covers (origin w :: c) (origin x).

Definition aims (w x : write) :=
  match only (op w) with
  | None => true
  | Some dots => negb (same (origin w) (origin x)) && existsb (same (origin x)) dots
  end.

Definition replaces c w x := knows c w x && (aims w x && overrides (op w) (op x)).

(** The state of a copy. It has no tombstones: a replaced write is gone. *)

Record progress := { applied : nat; context : vector; sum : key -> Z }.
Record state := { writers : writer -> progress; items : list write }.

Definition no_progress := {| applied := 0; context := []; sum := fun _ => 0%Z |}.
Definition empty := {| writers := fun _ => no_progress; items := [] |}.

Definition version s w := applied (writers s w). (* the version vector *)
Definition has s (d : dot) := snd d <? version s (fst d).

Definition count k total o :=
  match act o with Count delta => if same k (target o) then (total + delta)%Z else total | _ => total end.

Definition advance p r :=
  {| applied := S (applied p); context := seen r ++ context p;
     sum := fun k => fold_left (count k) (operations r) (sum p k) |}.

Definition apply_write c old w := filter stays [w] ++ filter (fun x => negb (replaces c w x)) old.

Definition ready s (d : dot) r :=
  (snd d =? version s (fst d)) && forallb (fun e => snd e <=? version s (fst e)) (seen r).

Definition apply_record s (d : dot) r :=
  let p := advance (writers s (fst d)) r in
  {| writers := fun w => if w =? fst d then p else writers s w;
     items := fold_left (apply_write (context p)) (writes d r) (items s) |}.

(* Applies the records that have arrived, until none is ready. They may be in any order, repeat, or lack their causes. *)
Fixpoint deliver (log : dot -> record) (steps : nat) s (arrived : list dot) :=
  match steps, find (fun d => ready s d (log d)) arrived with
  | S more, Some d => deliver log more (apply_record s d (log d)) arrived
  | _, _ => s
  end.

Definition receive log s arrived := deliver log (length arrived) s arrived.

(** Snapshots. A snapshot is a state without the records that made it. *)

Definition holds s x := existsb (fun y => same (origin x) (origin y) && (index x =? index y)) (items s).

(* If a side has the record of an item but not the item, it knows that the item was replaced. *)
Definition merge s t :=
  {| writers := fun w => if version s w <? version t w then writers t w else writers s w;
     items := filter (fun x => negb (has t (origin x)) || holds t x) (items s) ++
              filter (fun x => negb (has s (origin x))) (items t) |}.

(** What a copy shows *)

Definition attribute s k := filter (fun x => same k (target (op x))) (items s).
Definition total s k (all : list writer) := fold_right (fun w => Z.add (sum (writers s w) k)) 0%Z all.

Definition is_value x := match act (op x) with Assign _ => true | _ => false end.
Definition is_member x := match act (op x) with Insert _ => true | _ => false end.

(* [times]: the attribute's name ends in "_at", so its greatest value is shown. *)
Definition rank (times : bool) x :=
  [match act (op x) with Assign v => if times then S v else 0 | _ => 0 end;
   stamp x; fst (origin x); snd (origin x); index x].

Fixpoint below (a b : list nat) :=
  match a, b with
  | x :: a, y :: b => (x <? y) || (x =? y) && below a b
  | _, _ => false
  end.

Definition wins times l x :=
  negb (is_member x) && negb (existsb (fun y => negb (is_member y) && below (rank times x) (rank times y)) l).

(* The value or absence to show. None: the attribute is a set, or was never written. *)
Definition shown times l :=
  if existsb is_member l && negb (existsb is_value l) then None else find (wins times l) l.

Definition conflict (times : bool) x y :=
  match act (op x), act (op y) with
  | Assign a, Assign b => negb times && negb (a =? b)
  | Assign _, _ => true
  | _, _ => false
  end.

(* Whether a person has to decide. *)
Definition pending times l := existsb (fun x => existsb (conflict times x) l) l.
