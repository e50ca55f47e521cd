(* Delivery.v - the set of the records that arrived determines the version vector. *)
From Strata Require Export Invariant.

Section Log.
Variable log : dot -> record.

Definition within s t := forall w, version s w <= version t w.

(* No record that has arrived is ready. *)
Definition settled s arrived := forall d, In d arrived -> ready s d (log d) = false.

Lemma within_has s t d : within s t -> has s d = true -> has t d = true.
Proof. intros W. specialize (W (fst d)). unfold has; logic; lia. Qed.

Lemma receive_grows s arrived : within s (receive log s arrived).
Proof.
  unfold receive. generalize (length arrived); intros n; revert s. induction n as [|n IH]; simpl; intros s w; [easy|].
  destruct (find _ _); [|easy]. rewrite <- (IH _ w), version_apply. destruct (w =? _); lia.
Qed.

(* [receive] takes enough steps, because each one uses up a record. *)
Lemma receive_settles s arrived : settled (receive log s arrived) arrived.
Proof.
  enough (G : forall n s rest, length rest <= n -> (forall d, In d arrived -> has s d = true \/ In d rest) ->
              settled (deliver log n s arrived) arrived) by (apply (G _ s arrived); auto).
  clear s. induction n as [|n IH]; simpl; intros s rest L H.
  - intros d I. destruct (ready _ _ _) eqn:R; [apply ready_is_new in R | easy].
    destruct rest; [|easy]. destruct (H d I) as [|[]]; congruence.
  - destruct (find _ _) as [d|] eqn:F; [|exact (find_none _ _ F)]. apply find_some in F as [I R].
    destruct (H d I) as [K|(a & b & ->)%in_split]; [apply ready_is_new in R; congruence|].
    apply (IH _ (a ++ b)); [rewrite app_length in *; simpl in L; lia|].
    intros e E%H. rewrite has_apply by easy. rewrite in_app_iff in *. simpl in E. intuition.
Qed.

(* No order of delivery gets further than a copy that has settled. *)
Lemma receive_least s t arrived : settled t arrived -> within s t -> within (receive log s arrived) t.
Proof.
  intros T. unfold receive. generalize (length arrived); intros n; revert s.
  induction n as [|n IH]; simpl; intros s W; [easy|].
  destruct (find _ _) as [d|] eqn:F; [|easy]. apply find_some in F as [I%T [N causes]%ready_iff].
  apply IH; intros w. rewrite version_apply. destruct (Nat.eqb_spec w (fst d)) as [->|]; [|apply W].
  destruct (Nat.eq_dec (snd d) (version t (fst d))); [|specialize (W (fst d)); lia].
  rewrite (proj2 (ready_iff _ _ _)) in I; [easy|]. split; [easy|]. intros v C%causes. rewrite C. apply W.
Qed.

End Log.
