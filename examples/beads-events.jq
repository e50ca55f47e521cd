# Converts the event log of beads for `strata audit`. See docs/reference/audit.md.
#
#   jq -c -f beads-events.jq events.jsonl | strata audit -

def fields: (try fromjson catch null | objects) // {};
def held: . == "hooked" or . == "in_progress";

(.old_value | fields) as $old
| (if .event_type == "closed" then {status: "closed"} else .new_value | fields end) as $new
| .issue_id as $task
| {id, time: .created_at, agent: .actor, key: $task} + (
    if .event_type == "created" then {type: "other", id: "creation of \($task)"}
    else {type: "other", after: "creation of \($task)"} end,

    # The tracker read the old row, and the agent did not. So these reads have no agent.
    (("status", "assignee", "description", "notes") as $field | {key: "\($task) \($field)"} + (
        (select($old != {}) | {type: "read", agent: null, value: ($old[$field] // "")}),
        (select($new | has($field)) | {type: "write", value: ($new[$field] // "")}))),

    (select(.event_type == "reopened") | {type: "reopen"}),
    if $new.status == "closed" then {type: "finish"}
    elif $new.status | held then
        select($new.assignee or ($old.status | held | not))
        | {type: "acquire", agent: first($new.assignee, $old.assignee, .actor | select(length > 0))}
    elif $new.status then {type: "expire"}
    else empty end)
