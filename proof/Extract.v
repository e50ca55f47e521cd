(* Extract.v - writes the functions of Model.v and FileModel.v to model.ml, for the comparisons. *)
From Coq Require Import Extraction ExtrOcamlBasic ExtrOcamlNatInt ExtrOcamlZInt.
From Strata Require Import FileModel.

(* Coq compares numbers by counting down, and a hash is too large for that. *)
Extract Inlined Constant Nat.ltb => "(fun (a : int) b -> a < b)".
Extract Inlined Constant Nat.eqb => "Stdlib.Int.equal".

Extraction "model.ml" empty receive merge attribute shown pending total new_replica receive_all present lines content.
