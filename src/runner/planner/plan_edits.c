/* plan_edits.c - see plan_edits.h. */
#include "runner/planner/plan_edits.h"

#include "actions/output/plan_files.h"
#include "base/git/git.h"
#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "engine/markdown/plan_text.h"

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

    struct st_fault fault;
    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_LANDING, root, &fault);
    const char *names = "";
    for (struct st_str rest = st_buf_str(&design), line; st_line_next(&rest, &line);) {
        const char *name = host_format(h, "%.*s", (int)line.n, line.p);
        ST_AUTO(st_buf_release) struct st_buf changes = st_buf_new();
        bool is_known = st_git_read(&git, &changes, "--literal-pathspecs", "status", "--porcelain",
                                    "--ignored", "--untracked-files=all", "--", name);
        if (is_known && changes.n > 0)
            names = host_format(h, "%s%s%s", names, names[0] != '\0' ? ", " : "", name);
    }
    st_git_release(&git);

    if (names[0] != '\0')
        host_warn(h, "agents read the plan's design in their own worktrees, so commit it first: %s",
                  names);
}
