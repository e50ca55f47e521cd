/*
 * landing_state.h - what a workspace knows about landing; it implements include/strata/landing.h.
 *
 * A person's rule says that work is done only when it has passed a check, or has reached a branch, the
 * target. This folder keeps the rules and the queue. The lander, which runs checks and moves branches, is
 * in src/runner/merge_queue/. Tasks reach this folder only through api/tasks/task_hooks.h.
 *
 *   landing_rule_change.c  a person sets a rule       landing_rules.c    which rule applies to a task
 *   task_git_advice.c      Git commands for an agent  landing_hand_in.c  `done` pins and records the work
 *   landing_queue.c        a lander takes the work, and ends the task or sends it back
 *   landing_presence.c     whether a lander runs      landing_cases.c    a halted queue
 *   landing_queue_order.c        lists in the index, so that no reader passes all tasks
 *   landing_skipped.c      tasks that were finished without landing
 *   landing_bypass.c       the case of an agent that has moved the target
 *   landing_guarded.c      the case of work that touches guarded files, and a person's answer
 *   landing_pull_requests.c     the pull request of a task
 *   landing_second_done.c  a later `done` brings a fix
 *   landing_range.c        which commits are a task's change
 *   landing_undo.c         a person takes a task off the target; with undo_survey.c and undo_record.c
 *   landing_guard.c        refuses any other way to "done", and any other way to change a rule
 *
 * For the ledger, landing work is done, as work in review is. Only the log says "landing". The
 * attributes of a task:
 *
 *   work_tree   where it was handed in under a rule       no_code   it has nothing to land
 *   landing     the agent whose work it is                landed    how it became done under a rule
 *   sent_back   its `reason` tells why it did not land
 *   work_bases, as_one   see include/strata/landing.h     checked   the commit that passed the check
 *   land_step   "BASE RESULT COMMIT": the target was about to move
 *   restrained  written with `landed`: the lander knew that the rule confines or guards
 *
 * Any word can hold a task, also "landing". So `landing` and `landed` count only if the record that
 * wrote the state wrote them too. That record is also what the token of a landing stands for.
 */
#ifndef ST_LANDING_STATE_H
#define ST_LANDING_STATE_H

#include "api/tasks/tasks.h"
#include "engine/core/own_entities.h"

/* --- landing_rules.c -------------------------------------------------------------------------- */

enum st_landing_part {
    ST_LAND_TARGET,
    ST_LAND_CHECK,
    ST_LAND_METHOD,
    ST_LAND_TIMEOUT,
    ST_LAND_SETUP,
    ST_LAND_SETUP_WHEN,
    ST_LAND_FOLDER,
    ST_LAND_MESSAGE,
    ST_LAND_RETRIES,
    ST_LAND_JOBS,
    ST_LAND_FROM,
    ST_LAND_AUTO_MERGE,
    ST_LAND_OPEN_REQUESTS,
    ST_LAND_REUSE_TREES,
    /* The parts from here on restrain agents. */
    ST_LAND_CONFINE,
    ST_LAND_CONFINE_READ,
    ST_LAND_CONFINE_WRITE,
    ST_LAND_CONFINE_ENV,
    ST_LAND_GUARD,
    ST_LAND_GUARD_EXISTING,
    ST_LAND_VIA,
    ST_LAND_HOLD_ADDED,
    ST_LAND_PARTS
};

/* What a rule is set for: "" is the workspace; then "channel NAME", or a task's entity. */
#define ST_SCOPE_SIZE (ST_NAME_SIZE_MAX + 16)

/* Other rules end at ST_GROUP_DEPTH_MAX. This one must not end where an agent can nest its way to. */
#define ST_LANDING_GROUPS_MAX 4096

/* A way up through the groups of a task. It begins zeroed. */
struct st_group_climb {
    unsigned depth;
    char passed[ST_SCOPE_SIZE]; /* one of the groups so far */
};

/* Whether `group` is to be looked at next. Two copies can make groups parts of each other, so the way also
 * ends once it has gone around. */
bool st_group_climb_enters(struct st_group_climb *climb, const char *group);

/* The rule of a task, as far as the log knows it. */
struct st_landing_rule {
    bool lands, checks;
    struct {
        char scope[ST_SCOPE_SIZE];
        char value[24]; /* "": no scope sets it */
        uint64_t since_ms;
    } parts[ST_LAND_PARTS];
};

static inline bool st_landing_applies(const struct st_landing_rule *rule)
{
    return rule->lands || rule->checks;
}

/* Since when the rule confines agents, guards files, or asks for pull requests. 0: it does none of that. */
uint64_t st_landing_restrains_since_ms(const struct st_landing_rule *rule);

static inline bool st_landing_restrains(const struct st_landing_rule *rule)
{
    return st_landing_restrains_since_ms(rule) != 0;
}

/* These are for use within a read. They leave s->read and the arena alone. */

/* Whether any rule or halt was ever written. Most workspaces pay only for this. */
bool st_landing_is_used(strata *s);
/* The rule of a task; entity NULL: of the workspace. */
enum st_code st_landing_rule_read(strata *s, const char *entity, struct st_landing_rule *out);
/* Whether that rule has a target or a check. */
enum st_code st_landing_is_required(strata *s, const char *entity, bool *out);
/* The rule that the task would have after this record. */
enum st_code st_landing_rule_after(strata *s, const struct st_record *r, const char *entity,
                                   struct st_landing_rule *out);
/* The rule of a task that this record makes. */
enum st_code st_landing_rule_of_new(strata *s, const struct st_record *r, struct st_str parent,
                                    struct st_str channel, struct st_landing_rule *out);
/* Where the task stands after this record, which may be NULL. `parent` "": it has none. */
enum st_code st_landing_place_after(strata *s, const struct st_record *r, const char *entity,
                                    bool *is_group, char parent[ST_SCOPE_SIZE]);
/* The record's last word on an attribute of the task, or NULL. So it is if `r` is NULL. */
const struct st_op *st_landing_written(const struct st_record *r, struct st_str entity,
                                       const char *attribute);
/* Adds what this machine knows. The strings are in the arena. */
enum st_code st_landing_rule_lend(strata *s, const struct st_landing_rule *rule,
                                  strata_landing_rule *out);

/* --- landing_queue.c -------------------------------------------------------------------------- */

/* Within a read: what "done" means for this task now. It is the state, and an operation for the same
 * record, which has no attribute if no rule applies. `agent` is borrowed by the operation. */
enum st_code st_landing_instead_of_done(strata *s, const char *entity, const char *agent,
                                        const char **state, struct st_op *marker);

/* --- landing_hand_in.c ------------------------------------------------------------------------ */

/* Checks, pins and records the work of a task that ends as done under a rule. */
[[nodiscard]] int st_landing_hand_in(strata *s, const struct st_task_now *now,
                                     const strata_task_end *end);

/* --- landing_cases.c -------------------------------------------------------------------------- */

/* Sets an attribute of ST_LANDING_ENTITY; an empty value removes it. A repeat writes nothing. */
[[nodiscard]] int st_landing_case_write(strata *s, const char *attribute, struct st_str value);
/* Appends each TASK, with a NUL, for which that entity has the attribute "PREFIXTASK". If `is_wanted` is
 * not NULL, it must also accept the value. */
int st_landing_case_tasks(strata *s, const char *prefix, bool (*is_wanted)(struct st_str value),
                          struct st_buf *tasks);
/* Takes a word off the front, and returns its number; 0 if it is none. */
uint64_t st_landing_take_number(struct st_str *line);

/* --- landing_second_done.c -------------------------------------------------------------------- */

/* The hook `hand_in_again`. */
[[nodiscard]] int st_landing_hand_in_again(strata *s, const struct st_task_now *now,
                                           const strata_task_end *end, const char *text,
                                           bool *is_repeat);

/* --- landing_guard.c -------------------------------------------------------------------------- */

/* Makes st_lib_append() refuse the records that would get around a rule. */
void st_landing_guard_install(strata *s);

#endif
