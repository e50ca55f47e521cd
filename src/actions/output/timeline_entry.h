/* timeline_entry.h - what a record or a command of the ledger means, as an entry of the timeline.
 * Each entry is a new reference, or NULL if memory ran out. JSON null means "nothing to tell". */
#ifndef ST_OUTPUT_TIMELINE_ENTRY_H
#define ST_OUTPUT_TIMELINE_ENTRY_H

#include "actions/output/json.h"
#include "actions/output/task_events.h"
#include "api/internal/file_history.h"

/* What it takes to name the author of a record. */
struct out_entry_names {
    struct st_git_users users;
    bool has_peers; /* otherwise only the entries of files name the replica */
};

json_t *out_entry_of_event(const strata_event *e, const struct out_entry_names *names);
json_t *out_entry_of_task(const struct task_events *t, const struct out_entry_names *names);
json_t *out_entry_of_command(const strata_command *k);
/* The kind of that entry; "" if the command has none. */
const char *out_kind_of_command(const strata_command *k);

/* Whether a STRATA_SEEN event is the first record of a later epoch. That one names what the copy
 * had before, and does not mean that anything arrived. */
bool out_event_begins_epoch(const strata_event *e);

#endif
