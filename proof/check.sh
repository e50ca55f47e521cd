#!/bin/sh
# check.sh - compiles the proof, and compares its functions with the C core on $HISTORIES random
# histories of facts, and as many of files. Each comparison must also catch deliberate defects; see tests/defects/README.md.
# BUILD is the build directory.
if ! command -v coqc >/dev/null || ! command -v ocamlopt >/dev/null; then
    echo "Coq is not installed: \`make proof\` installs it"
    [ -z "${STRATA_MUST_INSTALL:-}" ] || exit 1
    exit 77
fi
set -eu
cd "$(dirname "$0")/.."
build=${BUILD:-build}
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT INT TERM

coq=$dir/coq
mkdir "$coq"
cp proof/*.v proof/*.ml "$coq"
(
    cd "$coq"
    for part in Model Invariant Delivery Display Snapshot Theorems \
        FileModel FileText FileWriters FileInvariant FileTheorems Extract; do
        coqc -Q . Strata $part.v
    done
    # A lemma without a proof counts as an assumption, too.
    echo 'From Strata Require Import FileTheorems.' >Assumptions.v
    sed -n 's/^Theorem \([a-z_]*\).*/Print Assumptions \1./p' Theorems.v FileTheorems.v >>Assumptions.v
    assumptions=$(coqc -Q . Strata Assumptions.v | sort -u)
    echo "$(grep -c ^Print Assumptions.v) theorems: $assumptions"
    [ "$assumptions" = "Closed under the global context" ]
    ocamlopt -w -a -c model.mli model.ml
    for program in compare compare_files; do
        ocamlopt -warn-error +a model.cmx trace.ml $program.ml -o $program
    done
)

"$build/tests/project/proof_histories" "${HISTORIES:-1000}" | "$coq/compare"
"$build/tests/project/proof_file_histories" "${HISTORIES:-1000}" | "$coq/compare_files"

tests/defects/try.py --build "$build" --by "build/tests/project/proof_histories 1000 | $coq/compare" --saying differ \
    AT_COVERS COMPARE_CLOCKS EARLY_SHOWN FORGET_SEEN IGNORE_AT REMOVE_NO_DOT
tests/defects/try.py --build "$build" --by "build/tests/project/proof_file_histories 1000 | $coq/compare_files" \
    --saying differ CUT_FORGOTTEN CUT_TAKES_UNSEEN_TWIN FOUND_MOVES ORDER_OF_EXCHANGE PLACE_BEHIND TWINS_APART \
    TWINS_TWICE TWIN_STAYS DELETION_BEATS_EDIT SUM_OF_FIRST_TWIN SUM_OF_REMOVED_TWIN
