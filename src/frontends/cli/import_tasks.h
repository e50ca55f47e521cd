/* import_tasks.h - the half of `strata import` that writes tasks, and tells what became of them. */
#ifndef ST_CLI_IMPORT_TASKS_H
#define ST_CLI_IMPORT_TASKS_H

#include "actions/import_export/import.h"
#include "actions/import_export/import_changes.h"
#include "frontends/cli/common/cli.h"

extern const struct cli_option opt_import_plan, opt_import_in_order;

struct cli_task_import {
    const char *path; /* of the plan, from the current directory; "-": it is in no file */
    const char *file; /* its name in messages */
    const char *name; /* the name that the user gave the plan; NULL: it is known by its path */
    bool dry_run;
    bool in_order; /* each task waits for the one before it */
    /* See struct st_import_merge. */
    bool overwrites, is_new_plan, is_same_plan, is_silent;
    bool keeps_split, is_guessed, is_distinct; /* see struct st_import_merge */
    const char *former_name, *source;
};

/* Imports the tasks into c->s, and prints the answer. Returns the exit status. */
[[nodiscard]] int cli_import_tasks(struct cli *c, const struct cli_task_import *request,
                                   struct import *im);
/* The same, but prints only errors, and replaces *changes. */
[[nodiscard]] int cli_import_merge(struct cli *c, const struct cli_task_import *request,
                                   struct import *im, struct import_changes *changes);
/* Names each changed task in a note, or in a warning if it loses a hold or an edit. */
void cli_import_tell_changes(struct cli *c, const struct import_changes *changes);
/* Notes the tasks that are on hold, and the like. Returns their count. */
size_t cli_import_tell_surprises(struct cli *c, const struct import *im,
                                 const struct import_changes *changes);
/* The name of the plan in this file: its path, within the worktree from the top. */
const char *cli_import_path_name(struct cli *c, const char *path, struct import *im);
/* Notes the unread lines, from this one in their list on. */
void cli_import_tell_unread(struct cli *c, const char *file, const struct import *im, size_t first);
/* The field `unread` of the answer. */
json_t *cli_import_unread(const struct import *im);

#endif
