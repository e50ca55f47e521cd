(* Theorems.v - what is proved. README.md explains each statement. *)
From Strata Require Export Snapshot.

Section Log.
Variable log : dot -> record.

(* [becomes s t]: a copy gets from state [s] to state [t], through records and the snapshots of other copies. *)
Inductive becomes : state -> state -> Prop :=
| waits s : becomes s s
| gets_records s t arrived : becomes s t -> becomes s (receive log t arrived)
| gets_snapshot s t other : becomes s t -> becomes empty other -> becomes s (merge t other).

Definition possible := becomes empty.

Lemma becomes_valid s t : becomes s t -> valid log s -> valid log t.
Proof. induction 1; auto using valid_receive, valid_merge, valid_empty. Qed.

Lemma possible_valid s : possible s -> valid log s.
Proof. eauto using becomes_valid, valid_empty. Qed.

Lemma becomes_grows s t : becomes s t -> within s t.
Proof.
  induction 1 as [|s t a _ IH|s t o _ IH _ _]; intros w; [easy|..]; rewrite (IH w).
  - apply receive_grows.
  - rewrite version_merge; lia.
Qed.

Lemma receive_within s t a b : incl a b -> within s (receive log t b) -> within (receive log s a) (receive log t b).
Proof. intros I. apply receive_least. intros d D. now apply receive_settles, I. Qed.

Theorem same_vector_same_state s t :
  possible s -> possible t -> (forall w, version s w = version t w) -> show_the_same s t.
Proof. intros S T E. apply (vector_decides log); auto using possible_valid; intros w; now rewrite E. Qed.

Theorem order_does_not_matter s a b :
  possible s -> same_set a b -> show_the_same (receive log s a) (receive log s b).
Proof.
  intros S E. apply (vector_decides log); auto using valid_receive, possible_valid;
    (apply receive_within; [intros d; apply E | apply receive_grows]).
Qed.

Theorem no_write_is_lost s x : possible s -> received log s x -> stays x = true ->
  In x (items s) \/ exists w, received log s w /\ had_seen log w x = true /\ overrides (op w) (op x) = true.
Proof.
  intros V%possible_valid R L. destruct (all_live log s V x R L) as [|(w & W & K)]; [auto|].
  right; exists w. unfold supersedes, replaces in K; logic. easy.
Qed.

Theorem no_write_disappears s t x : possible s -> becomes s t -> In x (items s) ->
  In x (items t) \/ exists w, received log t w /\ had_seen log w x = true /\ overrides (op w) (op x) = true.
Proof.
  intros S B (R & L & _)%(only_live log s (possible_valid s S)).
  apply no_write_is_lost; eauto using received_within, becomes_grows.
  clear R. unfold possible in *. induction B; auto using becomes.
Qed.

Theorem nothing_comes_back s t x : possible s -> becomes s t -> superseded log s x -> ~ In x (items t).
Proof.
  intros S%possible_valid B K (_ & _ & N)%(only_live log t (becomes_valid s t B S)).
  eauto using superseded_within, becomes_grows.
Qed.

(* A copy with the records [own] takes in a snapshot of the records [early], and then the records [late].
   Those must include what neither side has applied yet; all other records may be gone. *)
Theorem snapshot_equals_records own early late :
  let joined := merge (receive log empty own) (receive log empty early) in
  (forall d, In d (own ++ early) -> has joined d = true \/ In d late) ->
  show_the_same (receive log joined late) (receive log empty ((own ++ early) ++ late)).
Proof.
  intros joined kept. apply (vector_decides log); unfold joined; auto 6 using valid_receive, valid_merge, valid_empty.
  - apply receive_within; [auto with datatypes|]. intros w. rewrite version_merge.
    apply Nat.max_lub; apply receive_within; auto using receive_grows with datatypes.
  - apply receive_least; [|intros w; apply Nat.le_0_l].
    intros d [[H|L]%kept|L]%in_app_iff; try now apply receive_settles.
    destruct (ready _ _ _) eqn:R; [apply ready_is_new in R | easy].
    now rewrite (within_has joined _ d (receive_grows log _ _) H) in R.
Qed.

End Log.
