#!/bin/sh
# summary.sh - what `meson test` found, from its logs: the slowest tests, the skipped ones, and the failed ones with
# the last lines of their output. The last line is "N passed, N failed". Failures come late, because some CI services
# keep only the end of a log. The exit code is 1 if something failed or nothing ran.
#
# A compatibility check that is skipped protects no promise. So its test counts as failed.
#
#   scripts/summary.sh MORE_FAILURES BUILD_DIR...
set -eu

more=${1:?the number of other failures}
shift
for dir; do
    for log in "$dir"/meson-logs/testlog*.json; do
        [ ! -f "$log" ] || jq --arg dir "$dir" '.name += " in " + $dir' "$log"
    done
done | jq -nrj --argjson more "$more" '
    def skipped_cases: (.stdout // "") | split("\n") | map(select(test("^ok [0-9]+ .* # skip")));
    def is_skipped_compat: (.name | test("compat-")) and (.result == "SKIP" or (skipped_cases | length) > 0);
    def failed_for_skipping: .result = "must not be skipped" | .stdout = (skipped_cases | map("not " + .) | join("\n"));

    [inputs | if (.result | IN("OK", "SKIP")) and is_skipped_compat then failed_for_skipping else . end] as $tests
    | ($tests | map(select(.result | IN("OK", "EXPECTEDFAIL")))) as $passed
    | ($tests | map(select(.result | IN("SKIP")))) as $skipped
    | ($tests | map(select(.result | IN("OK", "EXPECTEDFAIL", "SKIP") | not))) as $failed
    | "the slowest tests, of \($tests | map(.duration) | add // 0 | round) s in all; several ran in parallel:\n",
      ($tests | sort_by(-.duration) | .[:60][] | "    \(.duration | round) s  \(.name)\n"),
      ($skipped[] | "skipped: \(.name)\n"),
      ($failed[] | "failed: \(.name) (\(.result))\n",
           ((.stdout // "") + (.stderr // "") | split("\n") | map(select(test("\\S") and
             (test("^ok |^caught|\\[ RUN |\\[ +OK ") | not))) | .[-8:][] | "    \(.[:200])\n")),
      (($failed | length) + $more | if . == 0 and ($passed | length) == 0 then 1 else . end
       | "\($passed | length) passed, \(.) failed\n", if . > 0 then halt_error(1) else empty end)
    ' 2>/dev/null
