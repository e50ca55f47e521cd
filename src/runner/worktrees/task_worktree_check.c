/* task_worktree_check.c - runs a task's set-up and check on a commit, in a fresh tree; see task_worktree.h. */
#include "api/internal/landing_exceptions.h"
#include "runner/worktrees/task_worktree.h"

#include "base/os/utf8_snprintf.h"
#include "base/util/alloc.h"

/* EX_TEMPFAIL of sysexits.h. With it, a check says that it cannot run. */
#define STATUS_CANNOT_RUN 75

struct limited_check {
    const struct tree_caller *caller;
    uint64_t until_ms; /* on ST_CLOCK_AWAKE; 0: the check has not begun */
};

static bool is_over(const struct limited_check *check)
{
    return check->until_ms != 0 && st_clock_ms(ST_CLOCK_AWAKE) >= check->until_ms;
}

static bool goes_on(void *arg)
{
    const struct limited_check *check = arg;
    const struct tree_caller *caller = check->caller;
    return (caller->goes_on == NULL || caller->goes_on(caller->arg)) && !is_over(check);
}

static int prepare_and_check(struct own_tree *fresh, struct limited_check *check)
{
    const struct tree_rules *rules = fresh->rules;
    struct tree_preparation preparation = {.caller = &fresh->caller,
                                           .root = fresh->trees->root,
                                           .tree = fresh->path.text,
                                           .rules = rules};
    ST_AUTO(st_buf_release) struct st_buf included = {.alloc = st_alloc_libc()};
    if (!tree_list_included(&preparation, &included))
        return ST_BYPASS_UNCHECKED;

    preparation.included = st_buf_str(&included);

    /* A setup also fails while a registry is down, so that is no verdict on the code. */
    if (tree_prepare(&preparation) != TREE_PREPARED || !goes_on(check))
        return ST_BYPASS_UNCHECKED;

    /* One stream keeps the order of the lines. */
    const char *const argv[] = {
        "/bin/sh", "-c", host_format(fresh->h, "exec </dev/null 2>&1; %s", rules->rule.check),
        NULL};
    check->until_ms = st_clock_ms(ST_CLOCK_AWAKE) + rules->rule.check_timeout_ms;
    fresh->caller.mark = st_mark_new();
    int status = tree_call(&fresh->caller, tree_start_dir(fresh->path.text, rules).text, argv);
    if (status == 0)
        return ST_BYPASS_PASSES;

    if (status < 0 && is_over(check)) {
        (void)tree_call_fail(&fresh->caller, "the check did not end in time");
        return ST_BYPASS_FAILS;
    }
    return status < 0 || status == STATUS_CANNOT_RUN ? ST_BYPASS_UNCHECKED : ST_BYPASS_FAILS;
}

int task_tree_check_commit(struct own_tree *t, const char *commit, char output[TREE_ERROR_SIZE])
{
    output[0] = '\0';
    if (!t->rules->rule.checks)
        return ST_BYPASS_NO_CHECK;
    if (!t->rules->rule.known)
        return ST_BYPASS_UNCHECKED;

    struct tree_environment environment = {0};
    tree_environment_make(t->h, t->trees, &environment);
    tree_environment_add(&environment, host_format(t->h, "STRATA_TASK=%s", t->task));

    struct limited_check check = {.caller = &t->caller};
    struct own_tree fresh = {
        .h = t->h,
        .s = t->s,
        .trees = t->trees,
        .task = host_format(t->h, "target-%s", t->task),
        .rules = t->rules,
        .caller = {.goes_on = goes_on, .arg = &check, .environment = environment.list}};

    int result = ST_BYPASS_UNCHECKED;
    if (task_tree_lock(&fresh, true) && task_tree_make_detached(&fresh, commit))
        result = prepare_and_check(&fresh, &check);
    if (result != ST_BYPASS_PASSES)
        st_format_whole(output, TREE_ERROR_SIZE, "%s", fresh.caller.error);

    /* It has to go also after a signal. */
    fresh.caller.goes_on = NULL;
    if (fresh.is_locked) {
        st_tree_remove(fresh.path.text);
        task_tree_forget_if_gone(&fresh);
    }
    task_tree_release(&fresh);
    tree_environment_release(&environment);
    return result;
}
