/*
 * rules_file.h - the committed rules file: saving it, and asking an operator to approve it.
 *
 * The file of the caller's worktree is only a proposal. What applies is the text that was last approved
 * for this clone, on whatever branch. The file is read once, so what is approved is what was shown.
 */
#ifndef ST_ACTIONS_RULES_FILE_H
#define ST_ACTIONS_RULES_FILE_H

#include "actions/dispatch/action.h"
#include "api/internal/front_rules.h"

extern const struct param param_save_rules, param_approve_rules;

enum rules_file_state {
    RULES_FILE_NONE,
    RULES_FILE_APPROVED,
    RULES_FILE_NEW,
    RULES_FILE_CHANGED,
    RULES_FILE_DELETED,
    RULES_FILE_INVALID,
};

/* All texts live as long as the call. */
struct rules_file {
    enum rules_file_state state;
    const char *top, *path;
    const char *text;     /* as UTF-8 with LF; NULL: it is missing or unreadable */
    const char *approved; /* NULL: nothing is */
    const char *hash;     /* Git's, of `text`; NULL: there is no valid file */
    strata_landing_change rules;
    const char *problem, *remedy; /* NULL: the operator has nothing to do */
};

/* These return a code. A mistake in the file is no error, but a state. */

int rules_file_read(struct action_call *call, struct rules_file *file);
/* Shows a new, changed or deleted file through call->confirm. A yes approves it, and ends file->problem. */
int rules_file_ask(struct action_call *call, struct rules_file *file);
/* Refuses a file whose rules cannot be used in this clone. */
int rules_file_check(struct action_call *call, const struct rules_file *file);

/* If the target branch has a newer file than the worktree and the approval, that becomes file->problem. */
void rules_file_compare_target(struct action_call *call, struct rules_file *file, bool fetches);

/* The parts of the action `rules`: --approve, --save, and the end of the listing. */
int rules_file_approve(struct action_call *call);
[[nodiscard]] int rules_file_save(struct action_call *call);
/* Call it before any rule changes, so that a refusal changes nothing. */
int rules_file_check_save(struct action_call *call);
/* Sets *json to a new object, or to NULL if there is no file. */
int rules_file_describe(struct action_call *call, json_t **json);

#endif
