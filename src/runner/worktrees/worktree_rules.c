/* worktree_rules.c - where the work trees are, and the rules by which they are prepared. */
#include "runner/worktrees/worktree_setup.h"

#include "actions/output/landing_output.h"
#include "actions/output/remarks.h"
#include "api/internal/composed_rule.h"
#include "api/internal/front_rules.h"
#include "engine/core/own_entities.h"

#include <inttypes.h>
#include <stdlib.h>

/* Keeps the array sorted. */
static int insert_name(void *names, const char *name)
{
    size_t at = json_array_size(names);
    while (at > 0 && strcmp(json_string_value(json_array_get(names, at - 1)), name) > 0)
        at--;

    out_need_memory(json_array_insert_new(names, at, json_string_nocheck(name)) == 0);
    return 0;
}

json_t *tree_names_in(const char *dir)
{
    const struct st_env *env = st_env_posix();
    json_t *names = json_array();
    (void)env->list(env->ctx, dir, insert_name, names);
    return names;
}

bool task_trees_dir_of(strata *s, const char *state, struct st_pathname *dir)
{
    struct st_pathname home;
    strata_status status;
    if (!st_user_state_dir(&home) || strata_status_get(s, &status) != STRATA_OK)
        return false;

    /* A clone has the same workspace, and a new workspace may have the path of an earlier one. */
    uint64_t mark =
        st_checksum(state, strlen(state)) ^ st_checksum(status.workspace, strlen(status.workspace));
    *dir = st_path_in(home.text, "trees/%012" PRIx64, mark >> 16);
    return true;
}

bool task_trees_find(struct host *h, struct task_trees *trees)
{
    char state[ST_PATH_SIZE];
    if (!strata_work_tree(host_dir(h), trees->folder))
        return false;

    struct st_pathname composed;
    bool is_composed = st_composed_is_used(h->s, &composed);
    (void)snprintf(trees->root, sizeof trees->root, "%.4095s",
                   is_composed ? composed.text : trees->folder);
    return st_real_path(strata_state_dir(h->s), state) &&
           task_trees_dir_of(h->s, state, &trees->dir);
}

static int add_default_sandbox(strata *s, const char *task, struct tree_rules *rules)
{
    const char *tried = getenv(DEFAULT_SANDBOX_VARIABLE);
    if (tried == NULL || tried[0] == '\0' || rules->confines || !rules->rule.lands)
        return STRATA_OK;

    struct st_rule_exemptions exempt;
    int code = st_rules_exempt(s, task, &exempt);
    if (code != STRATA_OK || exempt.of_sandbox)
        return code;

    rules->wants_default_sandbox = true;
    rules->confines = strcmp(tried, DEFAULT_SANDBOX_WORKS) == 0;
    if (rules->confines)
        rules->confine = STRATA_BUBBLEWRAP;
    return STRATA_OK;
}

int tree_rules_read(strata *s, const char *task, const char *run_setup, struct tree_rules *rules)
{
    strata_landing_settings settings = {.size = sizeof settings};
    int code = strata_landing_settings_get(s, task, &settings);
    if (code != STRATA_OK)
        return code;

    tree_rules_release(rules);
    *rules = (struct tree_rules){.rule = settings.rule,
                                 .setup = run_setup != NULL ? run_setup : settings.setup,
                                 .setup_when = settings.setup_when,
                                 .folder = settings.folder,
                                 .message = settings.message,
                                 .check_retries = (unsigned)settings.check_retries,
                                 .check_jobs = (unsigned)settings.check_jobs,
                                 .confines = settings.confines,
                                 .confine = settings.confine,
                                 .confine_read = settings.confine_read,
                                 .confine_write = settings.confine_write,
                                 .confine_env = settings.confine_env,
                                 .guard = settings.guard,
                                 .guard_existing = settings.guard_existing,
                                 .from = settings.from,
                                 .via = settings.via,
                                 .missing = settings.missing,
                                 .reuses_trees = strcmp(settings.reuse_trees, "yes") == 0,
                                 .auto_merge = strcmp(settings.auto_merge, "yes") == 0,
                                 .open_requests = settings.open_requests != 0
                                                      ? (unsigned)settings.open_requests
                                                      : STRATA_OPEN_REQUESTS,
                                 .setup_runs_once = run_setup != NULL};

    const char **texts[] = {
        &rules->rule.target,    &rules->rule.check,    &rules->rule.method, &rules->setup,
        &rules->setup_when,     &rules->folder,        &rules->message,     &rules->confine,
        &rules->confine_read,   &rules->confine_write, &rules->confine_env, &rules->guard,
        &rules->guard_existing, &rules->from,          &rules->via,         &rules->missing};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        *texts[i] = st_arena_text(&rules->texts, st_str_of(*texts[i]));
        out_need_memory(*texts[i] != NULL);
    }

    code = add_default_sandbox(s, task, rules);
    if (code != STRATA_OK)
        return code;

    json_auto_t *failures = json_object();
    code = remarks_find_fresh_failures(s, rules->rule.target, failures);
    rules->is_cold = rules->rule.checks && json_object_size(failures) > 0;
    rules->reuses_trees &= !rules->is_cold;
    if (code != STRATA_OK || task == NULL || rules->from[0] == '\0')
        return code;

    strata_task t;
    code = strata_task_get(s, task, &t);
    rules->merges_source =
        code == STRATA_OK && strncmp(t.key, ST_MERGE_KEY_PREFIX, strlen(ST_MERGE_KEY_PREFIX)) == 0;
    return code;
}

const char *tree_rules_lack(struct host *h, const struct tree_rules *rules)
{
    if (rules->missing[0] == '\0')
        return "this machine's approval of the rules file is unreadable or outdated";
    return host_format(h, "this machine lacks %s of the landing rules",
                       out_landing_options(rules->missing).text);
}

void tree_rules_release(struct tree_rules *rules)
{
    st_arena_reset(&rules->texts);
}

uint64_t tree_rules_mark(const struct tree_rules *rules)
{
    const uint64_t sums[] = {st_checksum(rules->rule.check, strlen(rules->rule.check)),
                             st_checksum(rules->setup, strlen(rules->setup)),
                             st_checksum(rules->folder, strlen(rules->folder))};
    uint64_t mark = st_checksum(sums, sizeof sums);
    if (!rules->confines)
        return mark;

    const char *const limits[] = {rules->confine, rules->confine_read, rules->confine_write,
                                  rules->confine_env};
    for (size_t i = 0; i < sizeof limits / sizeof *limits; i++)
        mark = 31 * mark + st_checksum(limits[i], strlen(limits[i]));
    return mark;
}

struct st_pathname tree_start_dir(const char *tree, const struct tree_rules *rules)
{
    struct st_pathname dir = st_path_in(tree, "%s", rules->folder);
    if (rules->folder[0] == '\0')
        (void)snprintf(dir.text, sizeof dir.text, "%s", tree);
    return dir;
}
