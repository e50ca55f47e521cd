#!/bin/sh
# demo-share.sh - the first part of `make demo`: `strata share` brings a script and a merged note to a second machine.
#
#   scripts/demo-share.sh STRATA DIRECTORY       makes the directory, and writes nothing outside it
set -eu

# shellcheck source=scripts/demo-home.sh
. "$(dirname "$0")/demo-home.sh"
enter_home "$1" "$2"

# The demo must leave no service behind. So these do nothing, and the scene runs `strata sync` in the service's place.
for program in systemctl loginctl launchctl; do
    printf '#!/bin/sh\n' >"bin/$program"
    chmod +x "bin/$program"
done

show() { # show MACHINE COMMAND
    echo "   $1\$ $2"
    (cd "$1" && sh -c "$2") >output
    sed 's/^/   /' output
}

share() { # share MACHINE
    echo "   $1\$ strata share ../hub.git --name $1 --yes"
    (cd "$1" && as_operator share ../hub.git --name "$1" --yes) >output 2>&1 || {
        cat output >&2
        exit 1
    }
    awk '/^[^ ]/ { is_list = /^(Leaves|Arrives|Stays)/ } is_list { print "   " $0 }' output
}

# The build directory is inside a clone, whose workspace would cover these folders. But the search for one
# ends at a workspace in the home directory, and that does not reach into repositories.
git init -q .
strata init --new --quiet >/dev/null
git init -q --bare hub.git
git init -q laptop
git init -q pi
mkdir laptop/skills
printf '%s\n' '# Memory' '- The API listens on port 8080.' >laptop/MEMORY.md
printf '%s\n' '#!/bin/sh' 'echo "The photos are backed up."' >laptop/skills/backup.sh
chmod +x laptop/skills/backup.sh
echo 'PASSWORD=demo' >laptop/.env

echo "One command shares a folder between two machines (laptop and pi, each a directory here)."
share laptop
share pi
show pi skills/backup.sh

printf '\nBoth add a line to one note, and then sync. Outside this demo, a service does that.\n'
show laptop "echo '- Deploy only from main.' >>MEMORY.md"
show pi "echo '- Backups are in /srv.' >>MEMORY.md"
for machine in pi laptop pi; do
    strata -C "$machine" sync --quiet >/dev/null
done
show pi 'strata blame MEMORY.md'

cmp laptop/MEMORY.md pi/MEMORY.md
[ "$(wc -l <pi/MEMORY.md)" -eq 4 ]
[ ! -e pi/.env ]
