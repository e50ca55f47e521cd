(* Display.v - two copies with one version vector show the same, although their items are in different orders. *)
From Strata Require Export Delivery.

Definition same_set {A} (a b : list A) := forall x, In x a <-> In x b.

Definition show_the_same s t := forall k,
  same_set (attribute s k) (attribute t k) /\
  (forall times, shown times (attribute s k) = shown times (attribute t k)) /\
  (forall times, pending times (attribute s k) = pending times (attribute t k)) /\
  (forall all, total s k all = total t k all).

Lemma existsb_set {A} (f g : A -> bool) a b : same_set a b -> (forall x, f x = g x) -> existsb f a = existsb g b.
Proof.
  intros S E. apply eq_true_iff_eq. rewrite !existsb_exists. unfold same_set in S.
  setoid_rewrite S. now setoid_rewrite E.
Qed.

Lemma below_total : forall a b, length a = length b -> below a b = false -> below b a = false -> a = b.
Proof.
  induction a as [|x a IH]; intros [|y b]; simpl; try easy.
  intros [= L] [X A]%orb_false_iff [Y B]%orb_false_iff. logic. assert (x = y) as -> by lia.
  rewrite Nat.eqb_refl in *. f_equal; auto.
Qed.

Section Log.
Variable log : dot -> record.

(* The rank has no ties. *)
Lemma one_winner times l x y : (forall z, In z l -> written log z) ->
  In x l -> In y l -> wins times l x = true -> wins times l y = true -> x = y.
Proof.
  unfold wins; intros W X Y; logic. rewrite !no_witness. intros [MX BX] [MY BY].
  specialize (BX y Y); specialize (BY x X). rewrite MY in BX; rewrite MX in BY.
  assert (E : rank times x = rank times y) by now apply below_total.
  injection E; intros. apply (written_unique log); auto. now apply injective_projections.
Qed.

Lemma shown_set times a b : (forall z, In z b -> written log z) -> same_set a b -> shown times a = shown times b.
Proof.
  intros W S. assert (E : forall f, existsb f a = existsb f b) by (intros; now apply existsb_set).
  assert (same_wins : forall x, wins times a x = wins times b x) by (intros; unfold wins; now rewrite E).
  unfold shown. rewrite !E. destruct (_ && _); [easy|].
  destruct (find _ a) as [x|] eqn:A, (find _ b) as [y|] eqn:B; trivial.
  - apply find_some in A as [X%S A], B as [Y B]. f_equal. apply (one_winner times b); auto; congruence.
  - apply find_some in A as [X%S A]. apply (find_none _ _ B) in X. congruence.
  - apply find_some in B as [Y%S B]. apply (find_none _ _ A) in Y. congruence.
Qed.

Lemma received_within s t x : within s t -> received log s x -> received log t x.
Proof. intros W [X H]. split; eauto using within_has. Qed.

Lemma superseded_within s t x : within s t -> superseded log s x -> superseded log t x.
Proof. intros W (w & H & K). exists w; eauto using received_within. Qed.

Lemma same_items s t x : valid log s -> valid log t -> within s t -> within t s -> In x (items s) -> In x (items t).
Proof.
  intros S T ST TS (R & L & N)%(only_live log s S).
  destruct (all_live log t T x); eauto using received_within. destruct N; eauto using superseded_within.
Qed.

Lemma vector_decides s t : valid log s -> valid log t -> within s t -> within t s -> show_the_same s t.
Proof.
  intros S T ST TS k.
  assert (E : same_set (attribute s k) (attribute t k)).
  { intros x; unfold attribute; logic. split; intros [I K]; split; trivial; revert I; now apply same_items. }
  split; [exact E | repeat split].
  - intros. apply shown_set; trivial. now intros z [[[W _] _]%(only_live log t T) _]%filter_In.
  - intros. apply existsb_set; trivial. intros. now apply existsb_set.
  - induction all as [|w all IH]; simpl; [easy|].
    now rewrite IH, (follows_log log s S), (follows_log log t T), (Nat.le_antisymm _ _ (ST w) (TS w)).
Qed.

End Log.
