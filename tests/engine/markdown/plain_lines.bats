#!/usr/bin/env bats
# plain_lines.bats - a line that begins with marks is a task.

load ../../support/helpers
load task_lists

# type_into FILE TEXT: puts the text at the end of the file's view
type_into() {
    text=$2 awk '/^<!--/ && seen++ { print ENVIRON["text"] } { print }' "$1" >typed
    cat typed >"$1"
}

@test "each line with marks is a task: below a heading, a paragraph, an item or a table" {
    plan <<'END'
# Queue
[seq:1] [agent:packer] a
[seq:2] [depends:1] b

Some words
[agent:bob] c
[priority:1] d
- [x] e
[seq:6] f
- [seq:7] g
1. \[seq:8] h

| x |
|---|
[seq:9] i
---
END
    column title '["a","b","c","d","e","f","g","h","i"]'
    column state '["ready","waiting","ready","ready","done","ready","ready","ready","ready"]'
    column parent '[null,null,null,null,null,null,null,null,null]'
}

@test "wrapped marks, links and code begin no task" {
    plan <<'END'
- [ ] [seq:1]
      [agent:bob] a
- [ ] b
  [depends:1]

[seq:3] c
  and more
A remark.
  - Depends on: 1

[agent:bob](bob.md) wrote this.

```
[seq:4] an example
```
END
    column title '["a","b","c and more"]'
    column depends '[[],[1],[1]]'
    same "$(notes 3)" $'A remark.\n\n[agent:bob](bob.md) wrote this.\n\n```\n[seq:4] an example\n```'
}

@test "plain lines in a view" {
    strata add first
    strata view add queue
    type_into QUEUE.md $'[seq:57] [agent:packer] pack\n[seq:58] [depends:57] load\n[agent:bob] drive'
    column title '["first","pack","load","drive"]'
    column state '["ready","ready","waiting","ready"]'
}

@test "plain lines on both sides of a merge" {
    strata add first
    strata view add queue
    mkdir ../sides
    for side in base ours theirs; do cp QUEUE.md "../sides/$side"; done
    type_into ../sides/ours $'[agent:ann] pack\n[agent:ann] load'
    type_into ../sides/theirs '[agent:bob] drive'
    strata merge-driver ../sides/base ../sides/ours ../sides/theirs 7 QUEUE.md
    cp ../sides/ours QUEUE.md
    column title '["first","pack","load","drive"]'
}
