(* FileInvariant.v - a replica has exactly the runs and the cuts of its records, in whatever order they came. *)
From Strata Require Export FileWriters.

Section History.
Variable h : history.

Lemma reachable_valid s : reachable h s -> valid (records h) (facts s).
Proof. induction 1; [apply valid_empty | now apply valid_apply]. Qed.

Lemma receive_all_reachable s arrived : reachable h s -> reachable h (receive_all h s arrived).
Proof.
  unfold receive_all. generalize (length arrived); intros n; revert s. induction n as [|n IH]; simpl; [easy|].
  intros s S. destruct (find _ _) eqn:F; [|easy]. apply find_some in F. now apply IH, applies.
Qed.

Lemma receive_all_facts s arrived : facts (receive_all h s arrived) = receive (records h) (facts s) arrived.
Proof.
  unfold receive_all, receive. generalize (length arrived); intros n; revert s.
  induction n as [|n IH]; simpl; intros s; [easy|]. destruct (find _ _); [apply IH | easy].
Qed.

Lemma got_next s d e : ready (facts s) d (records h d) = true -> got (apply_all h s d) e <-> got s e \/ e = d.
Proof. apply has_apply. Qed.

(* Causal delivery. This is why a cut always finds its run. *)
Lemma seen_came_first s d e : reachable h s -> ready (facts s) d (records h d) = true -> saw h d e -> got s e.
Proof.
  intros V%reachable_valid [N causes]%ready_iff. destruct d as [w n]. unfold saw, got, context_at, covers; simpl in *.
  rewrite existsb_app; logic. intros [[W C]|[C|C]].
  - unfold has; logic. rewrite <- W. lia.
  - apply existsb_exists in C as (v & I%causes & C). unfold has; logic. destruct C as [<- C]. lia.
  - apply (has_context _ _ w e V n); [lia | exact C].
Qed.

Lemma runs_in_order s f : reachable h s -> in_order (runs (documents s f)).
Proof. induction 1; [constructor | now apply after_in_order]. Qed.

Lemma only_added s f r : reachable h s -> In r (runs (documents s f)) -> exists d, got s d /\ adds_run h d f r.
Proof.
  induction 1 as [|s d S IH R]; [easy|].
  intros [(e & E & A)%IH|A]%after_only_added; [exists e | exists d]; rewrite got_next; auto.
Qed.

Lemma added_has_run s d f r : reachable h s -> adds_run h d f r -> got s d -> has_run (documents s f) (name r) = true.
Proof.
  intros S A. induction S as [|s e S IH R]; [easy|].
  rewrite got_next by easy. intros [G| <-]; apply after_has_run; auto.
Qed.

Lemma base_was_seen d base f r : could_read h d base -> In r (runs (documents base f)) ->
  exists e, saw h d e /\ adds_run h e f r.
Proof. intros [B seen] (e & E & A)%only_added; eauto. Qed.

Hypothesis W : well_written h.

Lemma runs_iff s f r : reachable h s -> In r (runs (documents s f)) <-> exists d, got s d /\ adds_run h d f r.
Proof.
  intros S. split; [now apply only_added|]. intros (d & G & A).
  apply (added_has_run s d f r S A), has_run_in in G as (x & X & N).
  destruct (only_added s f x S X) as (e & _ & B). now rewrite <- (one_run_per_name h W e d f x r).
Qed.

Lemma cut_was_seen d f id : removes h d f id -> exists e r, saw h d e /\ adds_run h e f r /\ name r = fst id.
Proof.
  intros (base & B & (r & R & N)%has_run_in)%(cuts_from_base h W).
  destruct (base_was_seen d base f r B R) as (e & E & A). eauto.
Qed.

Lemma gone_iff s f id : reachable h s -> In id (gone (documents s f)) <-> exists d, got s d /\ removes h d f id.
Proof.
  induction 1 as [|s d S IH R]; [split; [easy | now intros (d & G & _)]|].
  cbn [apply_all documents]. rewrite after_gone, IH.
  - setoid_rewrite (fun e => got_next s d e R). split; [intros [(e & G & C)|C] | intros (e & [G| ->] & C)]; eauto.
  - intros (e & r & E & A & <-)%cut_was_seen. eauto using added_has_run, seen_came_first.
Qed.

Lemma same_lines s t f : reachable h s -> reachable h t -> (forall d, got s d <-> got t d) ->
  runs (documents s f) = runs (documents t f) /\ live (documents s f) = live (documents t f).
Proof.
  intros S T E. assert (R : runs (documents s f) = runs (documents t f)).
  { apply one_order; auto using runs_in_order. intros r. rewrite !runs_iff by easy. now setoid_rewrite E. }
  split; trivial. apply same_live; trivial. intros id. rewrite !gone_iff by easy. now setoid_rewrite E.
Qed.

(* An id means the same line on all replicas. *)
Lemma line_by_id s n t m f l : reachable h s -> reachable h t -> In l (listing n (documents s f)) ->
  In (id_of l) (map id_of (listing m (documents t f))) -> In l (listing m (documents t f)).
Proof.
  intros S T (d & _ & A)%listing_run%(only_added s f _ S) (x & [= N I] & X)%in_map_iff.
  destruct (only_added t f _ T (listing_run _ _ _ X)) as (e & _ & B).
  replace l with x; trivial. apply injective_projections; eauto using one_run_per_name.
Qed.

End History.
