#!/bin/sh
# check.sh [DEFECT...] - compiles the proof, and compares its functions with the C core on $HISTORIES random
# histories. The comparison must also catch the core's deliberate defects; see tests/defects.sh.
if ! command -v coqc >/dev/null || ! command -v ocamlopt >/dev/null; then
    echo "Coq is not installed: \`make proof\` installs it"
    exit 77
fi
# shellcheck source=tests/defects.sh
. "$(dirname "$0")/../tests/defects.sh"
coq=$dir/coq
mkdir "$coq"
cp proof/*.v proof/compare.ml "$coq"
(
    cd "$coq"
    for part in Model Invariant Delivery Display Snapshot Theorems Extract; do
        coqc -Q . Strata $part.v
    done
    # A lemma without a proof counts as an assumption, too.
    echo 'From Strata Require Import Theorems.' >Assumptions.v
    sed -n 's/^Theorem \([a-z_]*\).*/Print Assumptions \1./p' Theorems.v >>Assumptions.v
    assumptions=$(coqc -Q . Strata Assumptions.v | sort -u)
    echo "$(grep -c ^Print Assumptions.v) theorems: $assumptions"
    [ "$assumptions" = "Closed under the global context" ]
    ocamlopt -w -a -c model.mli model.ml
    ocamlopt -warn-error +a model.cmx compare.ml -o compare
)

library
link histories '' proof/histories.c
"$dir/histories" "${HISTORIES:-1000}" | "$coq/compare"

defects=${wanted:-AT_COVERS COMPARE_CLOCKS EARLY_SHOWN FORGET_SEEN IGNORE_AT REMOVE_NO_DOT}
caught_by() {
    link histories "$1" proof/histories.c
    "$dir/histories" 1000 | "$coq/compare" | sed -n '/differ/p'
}
try_all
