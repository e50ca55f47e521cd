#!/bin/bash
# serial-shell.sh - runs in the guest as root, and executes the commands that guest.py sends on the second serial line.
#
# A command ends with a zero byte. Its answer is a line "EXIT_CODE SIZE", and then that many bytes of output.
# The first line after a boot is "ready". Nothing here writes to a disk.
LC_ALL=C # so that a length counts bytes
exec </dev/ttyS1 >/dev/ttyS1
stty raw -echo
echo ready

while IFS= read -r -d '' command; do
    output=$(exec 2>&1 </dev/null && set -e && eval "$command")
    printf '%d %d\n%s' $? "${#output}" "$output"
done
