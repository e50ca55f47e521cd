(* Invariant.v - the version vector of a copy determines its state. Applying a ready record keeps it so. *)
From Coq Require Export Lia.
From Strata Require Export Model.

(* Turns statements about boolean tests into logic. *)
#[export] Hint Rewrite andb_true_iff orb_true_iff negb_true_iff Nat.eqb_eq Nat.ltb_lt Nat.ltb_ge Nat.leb_le
  in_app_iff filter_In : logic.
Ltac logic := autorewrite with logic in *.

Lemma same_eq a b : same a b = true <-> a = b.
Proof. destruct a, b; unfold same; simpl; logic; intuition congruence. Qed.

Lemma number_in d t ops : forall i x, In x (number d t i ops) -> origin x = d /\ i <= index x.
Proof.
  induction ops as [|o ops IH]; simpl; [easy|]. intros i x [<-|H]; [easy|].
  apply IH in H; intuition lia.
Qed.

Lemma number_unique d t ops x y : index x = index y ->
  forall i, In x (number d t i ops) -> In y (number d t i ops) -> x = y.
Proof.
  intros E; induction ops as [|o ops IH]; simpl; [easy|].
  intros i [<-|X] [<-|Y]; eauto; [apply number_in in Y | apply number_in in X]; simpl in E; lia.
Qed.

Lemma spares_later c w x : origin x = origin w -> index w <= index x -> replaces c w x = false.
Proof.
  intros O I; unfold replaces, knows. rewrite (proj2 (same_eq _ _)) by easy.
  now rewrite (proj2 (Nat.ltb_ge _ _)).
Qed.

(* After a record, the items are the old and the new ones that none of its writes replaces. *)
Lemma apply_writes c d t x ops : forall i old,
  In x (fold_left (apply_write c) (number d t i ops) old) <->
  (In x old \/ In x (number d t i ops) /\ stays x = true) /\
  existsb (fun w => replaces c w x) (number d t i ops) = false.
Proof.
  induction ops as [|o ops IH]; intros i old; [simpl; tauto|].
  assert (later : In x (number d t i (o :: ops)) -> replaces c (Build_write d i t o) x = false)
    by (intros H%number_in; now apply spares_later).
  simpl in *. rewrite IH, orb_false_iff. unfold apply_write; logic; simpl. tauto.
Qed.

Lemma no_witness {A} (f : A -> bool) l : existsb f l = false <-> forall x, In x l -> f x = false.
Proof.
  induction l as [|a l IH]; simpl; [easy|]. rewrite orb_false_iff, IH. intuition (subst; auto).
Qed.

Lemma ready_iff s d r : ready s d r = true <->
  snd d = version s (fst d) /\ forall e, In e (seen r) -> snd e <= version s (fst e).
Proof. unfold ready; logic. rewrite forallb_forall. now setoid_rewrite Nat.leb_le. Qed.

Lemma version_apply s d r w :
  version (apply_record s d r) w = if w =? fst d then S (version s w) else version s w.
Proof. unfold version; simpl. now destruct (Nat.eqb_spec w (fst d)) as [->|]. Qed.

Lemma has_apply s d r e : ready s d r = true -> has (apply_record s d r) e = true <-> has s e = true \/ e = d.
Proof.
  intros [R _]%ready_iff. rewrite <- same_eq. unfold has, same; logic. rewrite version_apply.
  destruct (Nat.eqb_spec (fst e) (fst d)) as [->|]; lia.
Qed.

Lemma ready_is_new s d r : ready s d r = true -> has s d = false.
Proof. intros [R _]%ready_iff. unfold has; logic; lia. Qed.

Section Log.

(* All records that are ever written. This assumes only that one dot never names two records. *)
Variable log : dot -> record.

Fixpoint progress_at (w : writer) (n : nat) :=
  match n with 0 => no_progress | S m => advance (progress_at w m) (log (w, m)) end.

Definition context_at (d : dot) := context (progress_at (fst d) (S (snd d))).

(* These three depend on the log alone, not on a copy. *)
Definition written x := In x (writes (origin x) (log (origin x))).
Definition had_seen w x := knows (context_at (origin w)) w x.
Definition supersedes w x := replaces (context_at (origin w)) w x.

Definition received s x := written x /\ has s (origin x) = true.
Definition superseded s x := exists w, received s w /\ supersedes w x = true.

Record valid s := {
  follows_log : forall w, writers s w = progress_at w (version s w);
  has_causes : forall d e, has s d = true -> covers (seen (log d)) e = true -> has s e = true;
  only_live : forall x, In x (items s) -> received s x /\ stays x = true /\ ~ superseded s x;
  all_live : forall x, received s x -> stays x = true -> In x (items s) \/ superseded s x }.

Lemma written_unique x y : written x -> written y -> origin x = origin y -> index x = index y -> x = y.
Proof. unfold written; intros X Y O I. rewrite O in X. eapply number_unique; eauto. Qed.

Lemma has_context s w e : valid s ->
  forall n, n <= version s w -> covers (context (progress_at w n)) e = true -> has s e = true.
Proof.
  intros V; induction n as [|n IH]; simpl; [easy|]. unfold covers; rewrite existsb_app; logic.
  intros N [C|C]; [|apply IH; [lia | exact C]].
  apply (has_causes s V (w, n)); [unfold has; logic|]; easy.
Qed.

(* Causal delivery. This is why the state needs no tombstones. *)
Lemma causes_come_first s w x : valid s -> has s (origin w) = true -> had_seen w x = true -> has s (origin x) = true.
Proof.
  unfold had_seen, knows; intros V H. destruct (same _ _) eqn:E; [apply same_eq in E; congruence|].
  unfold has in H; cbn [covers existsb]; logic. intros [[W N]|C].
  - unfold has; logic. rewrite <- W. lia.
  - eapply has_context; eauto.
Qed.

Lemma superseded_has s x : valid s -> superseded s x -> has s (origin x) = true.
Proof. intros V (w & [_ H] & [K _]%andb_true_iff). eapply causes_come_first; eauto. Qed.

Lemma valid_empty : valid empty.
Proof. split; try easy. now intros x [_ H]. Qed.

Section Step.
Variables (s : state) (d : dot).
Hypotheses (V : valid s) (R : ready s d (log d) = true).
Let next := apply_record s d (log d).
Let new := writes d (log d).

Lemma advance_follows : advance (writers s (fst d)) (log d) = progress_at (fst d) (S (snd d)).
Proof. apply ready_iff in R as [N _]. rewrite (follows_log s V), <- N. now destruct d. Qed.

Lemma received_next x : received next x <-> received s x \/ In x new.
Proof.
  unfold received, written, next, new. rewrite has_apply by easy. split.
  - intros [W [H|E]]; [|rewrite E in W]; auto.
  - intros [H|H]; [tauto|]. destruct (number_in _ _ _ _ _ H) as [-> _]; auto.
Qed.

Lemma superseded_next x :
  superseded next x <-> superseded s x \/ existsb (fun w => replaces (context_at d) w x) new = true.
Proof.
  rewrite existsb_exists. unfold superseded, supersedes. setoid_rewrite received_next. split.
  - intros (w & [H|H] & K); [eauto|]. rewrite (proj1 (number_in _ _ _ _ _ H)) in K. eauto.
  - intros [(w & H & K)|(w & H & K)]; exists w; [auto|]. rewrite (proj1 (number_in _ _ _ _ _ H)). auto.
Qed.

Lemma items_next x : In x (items next) <->
  (In x (items s) \/ In x new /\ stays x = true) /\ existsb (fun w => replaces (context_at d) w x) new = false.
Proof. unfold next, apply_record; cbn [items]. rewrite advance_follows. apply apply_writes. Qed.

Lemma valid_apply : valid next.
Proof.
  destruct (proj1 (ready_iff _ _ _) R) as [N causes]. split.
  - intros w. unfold next. rewrite version_apply; cbn [writers apply_record].
    destruct (Nat.eqb_spec w (fst d)) as [->|]; [rewrite <- N; apply advance_follows | apply V].
  - intros c e. unfold next. rewrite !has_apply by easy. intros [H | ->] C; left; [eapply has_causes; eauto|].
    apply existsb_exists in C as (v & I%causes & C). unfold has; logic. destruct C as [<- C]. lia.
  - intros x. rewrite items_next, received_next, superseded_next. intros [[H|[H S]] ->].
    + apply (only_live s V) in H. intuition congruence.
    + repeat split; auto. intros [K%superseded_has|]; try easy.
      rewrite (proj1 (number_in _ _ _ _ _ H)), (ready_is_new _ _ _ R) in K. easy.
  - intros x. rewrite items_next, received_next, superseded_next.
    pose proof (all_live s V x). destruct (existsb _ new); tauto.
Qed.

End Step.

Lemma valid_receive s arrived : valid s -> valid (receive log s arrived).
Proof.
  unfold receive. generalize (length arrived); intros n; revert s. induction n as [|n IH]; simpl; [easy|].
  intros s V. destruct (find _ _) eqn:F; [|easy]. apply find_some in F. now apply IH, valid_apply.
Qed.

End Log.
