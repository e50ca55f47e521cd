#!/bin/sh
# memory_dir.sh - prints a directory in memory for temporary files, or fails if there is none.
# In a container, /dev/shm is often small, and runs no programs.
set -eu
[ "$(df -Pk /dev/shm | awk 'NR == 2 {print $4}')" -gt 2000000 ]
probe=$(mktemp /dev/shm/strata-XXXXXX)
trap 'rm -f "$probe"' EXIT
echo '#!/bin/sh' >"$probe"
chmod +x "$probe"
"$probe"
echo /dev/shm
