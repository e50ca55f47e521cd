/* plan_edits.c - see plan_edits.h. */
#include "runner/planner/plan_edits.h"

#include "actions/output/plan_files.h"
#include "base/git/git_changes.h"
#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "engine/markdown/plan_text.h"

/* Enough to show which folder needs a commit. */
#define UNCOMMITTED_NAMED_MAX 8

struct plans_in_use {
    struct host *h;
    struct st_map files; /* to the count of their unfinished tasks */
};

static int take_task(void *arg, const strata_task *t)
{
    struct plans_in_use *plans = arg;
    struct st_str file = st_plan_place_of(st_str_of(strata_task_value(t, ST_IN_PLAN_FIELD))).file;
    if (file.n == 0 || t->group)
        return 0;

    if (st_map_get(&plans->files, 0, file) == 0)
        file = st_str_of(host_format(plans->h, "%.*s", (int)file.n, file.p));
    ++*st_map_at(&plans->files, 0, file);
    return 0;
}

void plan_warn_of_edits(struct host *h)
{
    char root[STRATA_PATH_SIZE];
    struct plans_in_use plans = {.h = h};
    strata_task_query query = {.size = sizeof query, .view = STRATA_TASKS_UNFINISHED};
    if (h->s != NULL && strata_work_tree(h->dir, root))
        (void)strata_task_each(h->s, &query, take_task, &plans);

    for (size_t i = 0; i < plans.files.count; i++) {
        const char *file = plans.files.list[i].text.p;
        enum plan_file_state state = plan_file_state(h->s, root, file);
        bool was_split = state == PLAN_FILE_EDITED_SINCE_SPLIT;
        if (was_split || state == PLAN_FILE_EDITED_SINCE_IMPORT)
            host_warn(
                h,
                "%s has changed since it was %s, and agents get the old text of its %s; to "
                "update them: strata %s %s",
                file, was_split ? "split" : "imported",
                say_count(plans.files.list[i].value, "unfinished task", "unfinished tasks").text,
                was_split ? "plan CLIENT" : "import", say_name(file).text);
    }
    out_need_memory(st_map_release(&plans.files));
}

void plan_warn_of_uncommitted_design(struct host *h, const char *file)
{
    char root[STRATA_PATH_SIZE];
    if (file[0] == '/' || !strata_work_tree(h->dir, root) ||
        !st_exists(st_path_in(root, ".git").text))
        return;

    ST_AUTO(st_buf_release) struct st_buf design = st_buf_new();
    plan_design_files(root, file, &design);

    const char *paths[ST_GIT_CHANGES_PATHS_MAX];
    struct st_git_changes_query query = {.paths = paths};
    struct st_str rest = st_buf_str(&design);
    for (struct st_str line;
         query.path_count < ST_GIT_CHANGES_PATHS_MAX && st_line_next(&rest, &line);)
        paths[query.path_count++] = host_format(h, "%.*s", (int)line.n, line.p);
    if (query.path_count == 0)
        return;

    struct st_fault fault;
    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_LANDING, root, &fault);
    ST_AUTO(st_git_changes_release) struct st_git_changes changes = {0};
    bool is_known = st_git_changes_read(&git, &query, &changes) == ST_OK;
    st_git_release(&git);

    const char *names = "";
    size_t count = 0;
    for (struct st_git_change change; is_known && st_git_changes_next(&changes, &change);)
        if (count++ < UNCOMMITTED_NAMED_MAX)
            names = host_format(h, "%s%s%s", names, count > 1 ? ", " : "", change.path);
    if (count > 0)
        host_warn(h,
                  "agents read the plan's design in their own worktrees, so commit it first: %s%s",
                  names, count > UNCOMMITTED_NAMED_MAX ? " and more" : "");
}
