(* FileTheorems.v - what is proved of tracked files. README.md explains each statement. *)
From Strata Require Export FileInvariant.

Section History.
Variable h : history.
Hypothesis W : well_written h.

Theorem same_records_same_files s t : reachable h s -> reachable h t ->
  (forall w, version (facts s) w = version (facts t) w) -> same_directory h s t.
Proof.
  intros S T E f. destruct (same_lines h W s t f S T) as [R L]; [intros d; unfold got, has; now rewrite E|].
  assert (P : same_set (presence s f) (presence t f)).
  { apply (vector_decides (records h)); auto using reachable_valid; intros w; now rewrite E. }
  split; [|now apply same_text]. unfold present, created, deleted, deleted_by.
  now rewrite R, !(same_listing _ _ R L), (any_set _ _ P), !(fun g => existsb_set g g _ _ P (fun _ => eq_refl)).
Qed.

Theorem any_order_same_files s a b : reachable h s -> same_set a b ->
  same_directory h (receive_all h s a) (receive_all h s b).
Proof.
  intros S E. apply same_records_same_files; auto using receive_all_reachable. intros w. rewrite !receive_all_facts.
  apply Nat.le_antisymm; (apply receive_within; [intros d; apply E | apply receive_grows]).
Qed.

Theorem removal_takes_only_seen_lines s d f l : reachable h s -> got s d -> adds_line h d f l ->
  let shown := shown_as (documents s f) l in
  (In shown (lines s f) /\ content shown = content l) \/
  (exists e, got s e /\ removes h e f (id_of l) /\ saw_line h e f l).
Proof.
  intros S G [A I]. destruct (in_dec id_eq (id_of l) (gone (documents s f))) as [C|C]; [right | left].
  - apply (gone_iff h W) in C as (e & E & C); trivial. exists e. repeat split; trivial.
    apply (cut_was_seen h W) in C as (c & r & K & B & N). exists c. now rewrite <- (one_run_per_name h W c d f r (fst l)).
  - split; [|apply shown_content]. apply text_in. exists l. rewrite live_in, (runs_iff h W); eauto 6.
Qed.

Theorem deletion_takes_only_seen_lines s f : reachable h s -> deleted h s f = true ->
  exists d ids base, got s d /\ deletes_file h d f ids /\ could_read h d base /\
                     exists n m, same_set (listing n (documents s f)) (listing m (documents base f)).
Proof.
  intros S either%orb_true_iff.
  assert (exists n, deleted_by h n s f = true) as (n & (w & [I K%same_eq]%filter_In & D)%existsb_exists)
    by (destruct either; eauto).
  apply (only_live _ _ (reachable_valid h s S)) in I as [[X G] _].
  unfold deletes in D. destruct (mark_of h w) as [[ids| | |]|] eqn:M; try easy.
  rewrite andb_true_iff, !forallb_forall in D. setoid_rewrite among_in in D. destruct D as [all_had all_left].
  assert (F : deletes_file h (origin w) f ids) by now exists w.
  destruct (deletion_from_base h W _ _ _ F) as (base & m & B & E). exists (origin w), ids, base. do 3 (split; trivial).
  destruct B as [B _]. exists n, m. intros l; split; intros L.
  - apply (line_by_id h W s n); trivial. now apply E, all_had, in_map.
  - apply (line_by_id h W base m); trivial. now apply all_left, E, in_map.
Qed.

Theorem unseen_line_keeps_file s f l : reachable h s -> In l (live (documents s f)) ->
  (forall d ids n, got s d -> deletes_file h d f ids -> ~ saw_line h d f (listed_as n (documents s f) l)) ->
  present h s f = true.
Proof.
  intros S L unseen. unfold present. destruct (deleted h s f) eqn:D.
  - apply deletion_takes_only_seen_lines in D as (d & ids & base & G & F & B & n & m & E); trivial.
    destruct (unseen d ids n G F). apply (base_was_seen h d base); trivial. now apply (listing_run m), E, in_map.
  - apply live_in in L as [L _]. unfold created. now destruct (runs _).
Qed.

Theorem no_line_from_nowhere s f shown : reachable h s -> In shown (lines s f) ->
  exists d l, got s d /\ adds_line h d f l /\ shown_as (documents s f) l = shown /\
              forall e, got s e -> ~ removes h e f (id_of l).
Proof.
  intros S (l & E & ((d & G & A)%(only_added h s f _ S) & I & N)%live_in)%text_in.
  exists d, l. repeat split; trivial. intros e K C. apply N, (gone_iff h W); eauto.
Qed.

End History.
