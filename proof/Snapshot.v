(* Snapshot.v - the merge of two valid states is valid, and has the records of both. *)
From Strata Require Export Display.

Lemma version_merge s t w : version (merge s t) w = max (version s w) (version t w).
Proof. unfold version at 1; simpl. destruct (Nat.ltb_spec (version s w) (version t w)); unfold version in *; lia. Qed.

Lemma has_merge s t d : has (merge s t) d = true <-> has s d = true \/ has t d = true.
Proof. unfold has; logic. rewrite version_merge. lia. Qed.

Section Merge.
Variables (log : dot -> record) (s t : state).
Hypotheses (S : valid log s) (T : valid log t).

Lemma superseded_merge x : superseded log (merge s t) x <-> superseded log s x \/ superseded log t x.
Proof.
  unfold superseded, received. setoid_rewrite has_merge. split.
  - intros (w & [W [H|H]] & K); eauto.
  - intros [(w & H)|(w & H)]; exists w; tauto.
Qed.

Lemma holds_in x : written log x -> holds t x = true <-> In x (items t).
Proof.
  intros W. unfold holds. rewrite existsb_exists. split.
  - intros (y & Y & E). logic. rewrite same_eq in E.
    rewrite (written_unique log x y); try easy. now apply (only_live log t T).
  - intros X; exists x. logic. now rewrite same_eq.
Qed.

Lemma valid_merge : valid log (merge s t).
Proof.
  split.
  - intros w. unfold version; simpl. destruct (_ <? _); now apply follows_log.
  - intros d e. rewrite !has_merge. intros [H|H] C; eauto using has_causes.
  - intros x. rewrite superseded_merge. unfold received. rewrite has_merge. simpl; logic.
    intros [[([W H] & L & N)%(only_live log s S) [O|O]]|[([W H] & L & N)%(only_live log t T) O]].
    + pose proof (superseded_has log t x T). intuition congruence.
    + apply holds_in, (only_live log t T) in O; tauto.
    + pose proof (superseded_has log s x S). intuition congruence.
  - intros x [W H%has_merge] L. rewrite superseded_merge. simpl; logic. rewrite holds_in by easy.
    pose proof (all_live log s S x); pose proof (all_live log t T x). unfold received in *.
    destruct (has s _), (has t _); intuition congruence.
Qed.

End Merge.
