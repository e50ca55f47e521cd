(* Extract.v - writes the functions of Model.v to model.ml, for compare.ml. *)
From Coq Require Import Extraction ExtrOcamlBasic ExtrOcamlNatInt ExtrOcamlZInt.
From Strata Require Import Model.

Extraction "model.ml" empty receive merge attribute shown pending total.
