# kill_points.bash - the points at which a search kills the program.

# Sets `points` to two of those that a run has passed, as KILL_SEED chooses. Each is a label and the number of its passage.
choose_points() { # choose_points FILE_OF_LABELS
    mapfile -t points < <(awk -v seed="$KILL_SEED" 'BEGIN { srand(seed) } { print rand(), $0 ":" ++seen[$0] }' "$1" |
        sort | head -n 2 | cut -d ' ' -f 2-)
}
