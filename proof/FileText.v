(* FileText.v - one document: what edits do to its rows, and which lines its text has. *)
From Coq Require Export Sorted.
From Strata Require Export Theorems FileModel.

Lemma among_in ids id : among ids id = true <-> In id ids.
Proof. unfold among. now destruct (in_dec _ _ _). Qed.

Lemma has_run_in doc n : has_run doc n = true <-> exists r, In r (runs doc) /\ name r = n.
Proof.
  unfold has_run, named. rewrite existsb_exists.
  split; intros (r & R & E); exists r; now destruct (name_eq _ _).
Qed.

Lemma any_set {A} (a b : list A) : same_set a b -> any a = any b.
Proof. destruct a as [|x a], b as [|y b]; trivial; intros S; [specialize (S y) | specialize (S x)]; simpl in S; tauto. Qed.

Lemma insert_in {A} order (x y : A) l : In y (insert order x l) <-> x = y \/ In y l.
Proof. induction l; simpl; [|destruct (below _ _); simpl]; tauto. Qed.

Lemma sort_in {A} order (y : A) l : In y (sort order l) <-> In y l.
Proof.
  unfold sort. induction l as [|x l IH]; simpl; [easy|]. rewrite <- IH, !in_map_iff. setoid_rewrite insert_in. split.
  - intros (p & E & [<-|I]); eauto.
  - intros [E|(p & E & I)]; [exists (order x, x)|]; eauto.
Qed.

(** The set of the runs determines their list. *)

Lemma below_irreflexive a : below a a = false.
Proof. induction a as [|x a IH]; simpl; [easy|]. now rewrite Nat.ltb_irrefl, IH, andb_false_r. Qed.

Lemma below_transitive : forall a b c, below a b = true -> below b c = true -> below a c = true.
Proof.
  induction a as [|x a IH]; intros [|y b] [|z c]; simpl; try easy. logic.
  intros [X|[X A]] [Y|[Y B]]; try (left; lia). right; split; [lia | eauto].
Qed.

Definition row_before a b := below (row_key a) (row_key b) = true.
Definition in_order := StronglySorted row_before.

Lemma row_total a b : name a <> name b -> below (row_key a) (row_key b) = false -> row_before b a.
Proof.
  intros N A. apply not_false_is_true. intros B. apply below_total in B; trivial; unfold row_key in *;
    destruct (name a) as [[]|[]], (name b) as [[]|[]]; trivial; congruence.
Qed.

Lemma insert_in_order r l : in_order l -> (forall x, In x l -> name r <> name x) -> in_order (insert row_key r l).
Proof.
  induction 1 as [|y l S IH F]; simpl; intros N; [repeat constructor|].
  destruct (below _ _) eqn:B; constructor; [now constructor | | apply IH; auto | ]; rewrite Forall_forall in *.
  - intros x [<-|X%F]; [exact B | exact (below_transitive _ _ _ B X)].
  - intros x [<-|X]%insert_in; auto using row_total.
Qed.

Lemma one_order a : in_order a -> forall b, in_order b -> same_set a b -> a = b.
Proof.
  assert (strict : forall x, ~ row_before x x) by (intros x; unfold row_before; now rewrite below_irreflexive).
  induction 1 as [|x a _ IH X]; intros ? [|y b B Y] S; try now apply any_set in S.
  rewrite Forall_forall in *. assert (x = y) as <-.
  { destruct (proj1 (S x)) as [|P%Y], (proj2 (S y)) as [|Q%X]; simpl; auto.
    destruct (strict x (below_transitive _ _ _ Q P)). }
  f_equal. apply IH; trivial. intros z. specialize (S z); simpl in S.
  split; intros Z; assert (x <> z) by (intros <-; apply (strict x); auto); tauto.
Qed.

(** The edits of one record *)

Section Edits.
Variables (d : dot) (t : nat).
Notation after := (fold_left (apply_edit d t)).

Definition adds es r := exists e, In e es /\ any (new_lines e) = true /\ run_of d t e = r.

Lemma after_in_order es : forall doc, in_order (runs doc) -> in_order (runs (after es doc)).
Proof.
  induction es as [|e es IH]; intros doc S; [easy|]. apply IH. cbn [apply_edit runs].
  destruct (_ && _) eqn:N; [|easy]. apply insert_in_order; trivial. intros x X E.
  rewrite (proj2 (has_run_in _ _)), andb_false_r in N; [easy | eauto].
Qed.

Lemma after_only_added r es : forall doc, In r (runs (after es doc)) -> In r (runs doc) \/ adds es r.
Proof.
  induction es as [|e es IH]; intros doc; [auto|]. intros [R|(x & X)]%IH; [|right; exists x; simpl; tauto].
  cbn [apply_edit runs] in R. destruct (_ && _) eqn:N; [|auto].
  apply insert_in in R as [R|R]; [|auto]. right; exists e. logic; simpl; tauto.
Qed.

Lemma edit_keeps_run doc e n : has_run doc n = true -> has_run (apply_edit d t doc e) n = true.
Proof.
  rewrite !has_run_in. intros (r & R & E); exists r. simpl. destruct (_ && _); rewrite ?insert_in; auto.
Qed.

Lemma after_has_run r es : forall doc, has_run doc (name r) = true \/ adds es r -> has_run (after es doc) (name r) = true.
Proof.
  induction es as [|e es IH]; intros doc; [now intros [H|(x & [] & _)]|].
  intros [H|(x & [<-|X] & N & E)]; apply IH; [auto using edit_keeps_run | left | right; now exists x].
  destruct (has_run doc (name r)) eqn:H; [now apply edit_keeps_run|].
  apply has_run_in; exists r. cbn [apply_edit runs]. rewrite E, N, H. simpl. rewrite insert_in; auto.
Qed.

Lemma after_gone id es : forall doc, (In id (flat_map cuts es) -> has_run doc (fst id) = true) ->
  In id (gone (after es doc)) <-> In id (gone doc) \/ In id (flat_map cuts es).
Proof.
  induction es as [|e es IH]; simpl; intros doc H; [tauto|].
  rewrite IH by auto using edit_keeps_run with datatypes. simpl; logic. tauto.
Qed.

End Edits.

(** The text *)

Lemma twins_contents all depth a b : twins all depth a b = true -> contents a = contents b.
Proof. destruct depth; simpl; [easy|]. unfold same_contents at 1. now destruct (list_eq_dec _ _ _). Qed.

Lemma oldest_is_twin all r : In (oldest all r) (r :: all) /\ contents (oldest all r) = contents r.
Proof.
  unfold oldest. generalize (twins_contents all (length all) r). generalize (twins all (length all) r); intros twin T.
  induction all as [|x l IH]; cbn [fold_right]; [simpl; auto|].
  destruct (_ && _) eqn:E; [apply andb_true_iff in E as [_ E%T] | ]; simpl in *; intuition.
Qed.

Lemma live_in doc l : In l (live doc) <->
  In (fst l) (runs doc) /\ snd l < length (contents (fst l)) /\ ~ In (id_of l) (gone doc).
Proof.
  unfold live, lines_of; logic. rewrite <- not_true_iff_false, among_in, in_flat_map. split.
  - now intros [(r & R & (i & <- & I%in_seq)%in_map_iff) G].
  - destruct l as [r i]; simpl. intros (R & I & G). split; trivial. exists r. split; trivial. apply in_map, in_seq; lia.
Qed.

Lemma text_in doc l : In l (text doc) <-> exists x, shown_as doc x = l /\ In x (live doc).
Proof. unfold text. now rewrite sort_in, nodup_In, in_map_iff. Qed.

Lemma oldest_live_in doc l : In (oldest_live doc l) (l :: live doc).
Proof.
  unfold oldest_live. induction (live doc) as [|x rest IH]; cbn [fold_right]; [now left|].
  destruct (_ && _); simpl in *; tauto.
Qed.

Lemma listing_run n doc l : In l (listing n doc) -> In (fst l) (runs doc).
Proof.
  intros (x & <- & [R _]%live_in)%in_map_iff. destruct n; simpl.
  - now destruct (oldest_is_twin (runs doc) (fst x)) as [[<-|] _].
  - now destruct (oldest_live_in doc x) as [<-|[L _]%live_in].
Qed.

Lemma shown_content doc l : content (shown_as doc l) = content l.
Proof. unfold content; simpl. now rewrite (proj2 (oldest_is_twin _ _)). Qed.

Lemma same_live a b : runs a = runs b -> same_set (gone a) (gone b) -> live a = live b.
Proof.
  intros R G. unfold live. rewrite R. apply filter_ext; intros l.
  f_equal. apply eq_true_iff_eq. rewrite !among_in. apply G.
Qed.

Lemma same_text a b : runs a = runs b -> live a = live b -> text a = text b.
Proof. intros R L. unfold text, shown_as. now rewrite R, L. Qed.

Lemma same_listing a b : runs a = runs b -> live a = live b -> forall n, listing n a = listing n b.
Proof. intros R L n. unfold listing, listed_as, shown_as, oldest_live, twin_lines. now rewrite R, L. Qed.
