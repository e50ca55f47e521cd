/* taking_back.h - takes back the changes of one author or one period, and keeps all others. It is not installed. */
#ifndef ST_TAKING_BACK_H
#define ST_TAKING_BACK_H

#include "api/internal/file_history.h"

/* `by` is NAME, NAME@MACHINE or @MACHINE; NULL: everybody. NAME is the machine, the stored agent, or the author of
 * st_git_user_of() (NULL: none). A client stands for its sessions, and a session for its sub-agents. */
bool st_author_fits(const char *by, const char *agent, const char *author, const char *replica);
bool st_is_machine_name(strata *s, const char *name);
bool st_is_client_name(struct st_str name);

enum st_taken_kind {
    ST_TAKEN_FILE,
    ST_TAKEN_TASK,
    ST_TAKEN_FACT,
    ST_TAKEN_QUEUE_LINE,
    ST_TAKEN_ON_HOLD, /* a file that stays as it is in this worktree, whatever is recorded for it */
};

/* docs/reference/json.md lists the words of `change` and `why`. */
struct st_taken_item {
    enum st_taken_kind kind;
    const char *name, *detail;        /* a path; a task and its title; an entity and an attribute */
    const char *change, *why;         /* NULL: nothing goes back; nothing stays */
    struct st_str present, remaining; /* the texts of a file */
    struct st_str overlaps;           /* a line for each; it is empty if the whole file stays */
    bool is_presumed;                 /* the author of one of the selected saves */
};

struct st_take_back {
    const char *by;
    uint64_t since_ms, until_ms; /* inclusive; 0: no end */
    const char *const
        *paths; /* as typed, then NULL. Without one, or with the top: also all tasks and facts. */
    bool only_queues; /* of the paths; `revert --to` has the other files */
    bool is_dry_run;
    int (*visit)(void *arg, const struct st_taken_item *item); /* returns a code */
    void *arg;
    struct st_buf *diff; /* gets the values and a queue's lines: + goes, - returns. May be NULL. */

    /* Set by the call. */
    bool has_queue;
    const char *agent;          /* of its records; lent by the handle */
    uint64_t first_ms, last_ms; /* of those; 0: there are none */
};

[[nodiscard]] int st_take_back(strata *s, struct st_take_back *request);

#endif
