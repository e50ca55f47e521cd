/* plan_edits.c - see plan_edits.h. */
#include "runner/planner/plan_edits.h"

#include "actions/output/plan_files.h"
#include "base/git/git_changes.h"
#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "engine/markdown/plan_text.h"
#include "runner/planner/plan_version.h"

/* Enough to show which folder needs a commit. */
#define UNCOMMITTED_NAMED_MAX 8

struct plans_in_use {
    struct host *h;
    struct st_map files;
    struct st_map unfinished; /* from a file to the count of its unfinished or failed tasks */
    bool has_counted;
};

static size_t *count_of(struct plans_in_use *plans, struct st_map *counts, struct st_str file)
{
    if (st_map_get(counts, 0, file) == 0)
        file = st_str_of(host_format(plans->h, "%.*s", (int)file.n, file.p));
    return st_map_at(counts, 0, file);
}

static int take_place(void *arg, const strata_attribute *a)
{
    struct plans_in_use *plans = arg;
    struct st_str place = st_str_of(a->shown != NULL ? a->shown->value : NULL);
    struct st_str file = st_plan_place_of(place).file;
    if (a->entity[0] == '#' && file.n > 0)
        ++*count_of(plans, &plans->files, file);
    return 0;
}

static int take_task(void *arg, const strata_task *t)
{
    struct plans_in_use *plans = arg;
    struct st_str file = st_plan_place_of(st_str_of(strata_task_value(t, ST_IN_PLAN_FIELD))).file;
    enum strata_stage stage = strata_task_stage(t);
    bool is_settled = stage == STRATA_STAGE_DONE || stage == STRATA_STAGE_CANCELLED ||
                      stage == STRATA_STAGE_DUPLICATE;
    if (file.n > 0 && !t->group && !is_settled)
        ++*count_of(plans, &plans->unfinished, file);
    return 0;
}

/* Most runs find no edited plan, and need not read all tasks. */
static size_t count_unfinished(struct plans_in_use *plans, const char *file)
{
    strata_task_query query = {.size = sizeof query, .view = STRATA_TASKS_ALL};
    if (!plans->has_counted)
        (void)strata_task_each(plans->h->s, &query, take_task, plans);
    plans->has_counted = true;
    return st_map_get(&plans->unfinished, 0, st_str_of(file));
}

static void warn_of_edit(struct plans_in_use *plans, const char *root, const char *file,
                         struct plan_file_state state)
{
    struct host *h = plans->h;
    size_t count = count_unfinished(plans, file);
    if (count == 0 && !state.has_grown)
        return;

    struct plan_digest digest;
    struct plan_version_verdict version = {.is = PLAN_VERSION_CURRENT};
    if (plan_digest_of_file(root, file, &digest))
        version = plan_version_judge(h, file, NULL, digest.text);
    if (version.is != PLAN_VERSION_CURRENT) {
        host_note(h, "%s, and agents get that version; to get it too, %s", version.text,
                  version.remedy);
        return;
    }

    const char *effect = "no task has its new lines; to add them";
    if (count > 0)
        effect = host_format(h, "agents get the old text of its %s; to update them",
                             say_count(count, "unfinished task", "unfinished tasks").text);
    host_warn(h, "%s has changed since it was %s, and %s: strata %s %s", file,
              state.was_split ? "split" : "imported", effect,
              state.was_split ? "plan CLIENT" : "import", say_name(file).text);
}

void plan_warn_of_edits(struct host *h)
{
    char root[STRATA_PATH_SIZE];
    struct plans_in_use plans = {.h = h};
    strata_fact_query query = {.size = sizeof query, .attribute = ST_IN_PLAN_FIELD};
    if (h->s != NULL && strata_work_tree(h->dir, root))
        (void)strata_fact_each(h->s, &query, take_place, &plans);

    for (size_t i = 0; i < plans.files.count; i++) {
        const char *file = plans.files.list[i].text.p;
        struct plan_file_state state = plan_file_state(h->s, root, file);
        if (state.is_edited)
            warn_of_edit(&plans, root, file, state);
    }
    out_need_memory(st_map_release(&plans.files) && st_map_release(&plans.unfinished));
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
