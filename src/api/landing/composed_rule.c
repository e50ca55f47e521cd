/* composed_rule.c - see api/internal/composed_rule.h. */
#include "api/internal/composed_rule.h"

#include "api/commits/composed.h"
#include "api/internal/front_rules.h"
#include "api/landing/landing_hand_in.h"
#include "api/landing/landing_rule_parts.h"
#include "base/git/git_layout.h"

#include <errno.h>
#include <stdio.h>

/* A sandboxed agent can write to the workspace's state. Git runs commands that its configuration names, so the
 * repository must lie elsewhere. */
bool st_composed_place(const strata *s, struct st_pathname *root)
{
    struct st_pathname rules;
    if (!st_landing_local_dir(s, &rules))
        return false;

    char name[ST_PATH_SIZE];
    (void)snprintf(name, sizeof name, "%s", strrchr(rules.text, '/') + 1);
    (void)st_path_cut_name(rules.text);
    (void)st_path_cut_name(rules.text);
    *root = st_path_in(rules.text, "composed/%s", name);
    return true;
}

bool st_composed_is_used(const strata *s, struct st_pathname *root)
{
    return st_composed_place(s, root) &&
           st_exists(st_path_in(root->text, ".git/" ST_COMPOSED_FILE).text);
}

bool st_landing_tree_open(const strata *s, struct st_git_tree *t)
{
    struct st_pathname root;
    bool is_open = st_git_tree_open(s->dir, t);
    if (is_open && st_exists(st_path_in(t->git.dir, ST_MEMBERS_FILE).text))
        return true;
    return st_composed_is_used(s, &root) ? st_git_tree_open(root.text, t) : is_open;
}

bool st_composed_find_move(const strata *s, char task[STRATA_NAME_SIZE_MAX + 1])
{
    struct st_pathname root;
    if (!st_composed_is_used(s, &root))
        return false;

    struct st_git git;
    struct st_fault fault;
    struct st_composed_move move;
    st_git_init_at(&git, ST_GIT_FOR_LANDING, root.text, &fault);
    if (st_composed_move_read(&git, &move) != ST_OK)
        return false;

    memcpy(task, move.task, sizeof move.task);
    return true;
}

int st_composed_refuse_move(strata *s, const char *task)
{
    st_lib_fail(s, ST_CONFLICT, "task %s may have landed in only some of its repositories", task);
    return st_lib_hint(s, "nothing was recorded; `strata land` completes its landing, and `strata "
                          "undo` can then revert it");
}

/* --- what the first version cannot do --------------------------------------------------------- */

static int refuse(strata *s, const char *subject, const char *reason)
{
    st_lib_fail(s, ST_INVALID, "a task cannot land in several repositories: %.80s %s", subject,
                reason);
    return st_lib_hint(s, "see docs/guides/several-repositories.md");
}

/* NULL: it can be a member. */
static const char *fault_of_member(const char *folder, const struct st_member *m,
                                   char tip[ST_OBJECT_ID_SIZE])
{
    struct st_git git;
    struct st_fault fault;
    struct st_pathname dir = st_path_in(folder, "%s", m->name);
    st_git_init_at(&git, ST_GIT_FOR_LANDING, dir.text, &fault);
    if (!st_exists(st_path_in(dir.text, ".git").text))
        return "is no Git repository in the workspace's folder";
    if (!st_git_resolve(&git, st_path_in("refs/heads", "%s", m->branch).text, tip))
        return "has no local branch of that name. Strata lands on local branches, which you push";

    ST_AUTO(st_buf_release) struct st_buf said = st_buf_new();
    if (st_git_read(&git, &said, "rev-parse", "--is-shallow-repository") && said.p[0] == 't')
        return "is a shallow clone; run `git fetch --unshallow` there";
    if (st_git_ask(&git, NULL, "config", "--get-regexp", "^remote\\..*\\.promisor$"))
        return "is a partial clone, and so lacks files";
    if (st_git_read(&git, &said, "ls-tree", tip) && said.n == 0)
        return "has no file yet; commit one";
    if (st_git_ask(&git, NULL, "--no-literal-pathspecs", "grep", "-qE",
                   "^[^#]*[[:space:]]filter=", tip, "--", ":(glob)**/.gitattributes"))
        return "uses a filter, such as Git LFS or git-crypt";

    st_git_init_at(&git, ST_GIT_FOR_LANDING, folder, &fault);
    bool has_parent = st_exists(st_path_in(folder, ".git").text);
    if (has_parent && st_git_read(&git, &said, "ls-files", "--", m->name) && said.n > 0)
        return "is tracked by the repository around it";
    return NULL;
}

static int check_members(strata *s, const char *folder, const struct st_members *members)
{
    size_t hash_size = 0;
    ST_EACH_MEMBER (m, members) {
        char tip[ST_OBJECT_ID_SIZE];
        const char *fault = fault_of_member(folder, m, tip);
        if (fault != NULL)
            return refuse(s, m->name, fault);
        if (hash_size != 0 && strlen(tip) != hash_size)
            return refuse(s, m->name, "has another hash format than the others");
        hash_size = strlen(tip);
    }
    return STRATA_OK;
}

static bool is_set(const char *text)
{
    return text != NULL && text[0] != '\0' && strcmp(text, "none") != 0;
}

/* NULL: the rule has no such part. */
static const char *unfit_part(const strata_landing_change *rule)
{
    if (is_set(rule->via))
        return "--via";
    if (is_set(rule->from))
        return "--from";
    if (is_set(rule->reuse_trees))
        return "--reuse-trees";
    if (rule->method != NULL && strcmp(rule->method, "merge") == 0)
        return "--method merge";
    bool is_for_some = is_set(rule->channel) || is_set(rule->task);
    return is_for_some && is_set(rule->target) ? "--land for a channel or a task" : NULL;
}

struct rule_search {
    const strata_landing_change *change;
    const char *unfit;
};

/* A part that the change gives for the same scope replaces the stored one. */
static int note_rule(void *arg, const char *channel, const char *task,
                     const strata_landing_settings *settings)
{
    struct rule_search *search = arg;
    const strata_landing_change *change = search->change;
    bool is_changed = strcmp(channel, change->channel != NULL ? change->channel : "") == 0 &&
                      strcmp(task, change->task != NULL ? change->task : "") == 0;
    strata_landing_change kept = {.channel = channel, .task = task};
    if (!is_changed || change->target == NULL)
        kept.target = settings->rule.target;
    if (!is_changed || change->via == NULL)
        kept.via = settings->via;
    if (!is_changed || change->from == NULL)
        kept.from = settings->from;
    if (!is_changed || change->method == NULL)
        kept.method = settings->rule.method;
    if (!is_changed || change->reuse_trees == NULL)
        kept.reuse_trees = settings->reuse_trees;

    if (search->unfit == NULL)
        search->unfit = unfit_part(&kept);
    return STRATA_OK;
}

/* `members` gets those of the workspace after the change, which may be none. */
static int check_rules(strata *s, const strata_landing_change *change, struct st_members *members)
{
    strata_landing_rule now;
    int code = strata_landing_rule_get(s, NULL, &now);
    if (code != STRATA_OK)
        return code;

    bool is_for_all = !is_set(change->channel) && !is_set(change->task);
    const char *target = is_for_all && change->target != NULL ? change->target : now.target;
    members->count = 0;
    if (!st_target_has_members(target) && !st_target_has_members(change->target))
        return STRATA_OK;

    (void)st_members_parse(target, members);
    struct rule_search search = {change, unfit_part(change)};
    code = strata_landing_settings_each(s, note_rule, &search);
    if (code == STRATA_OK && search.unfit != NULL)
        return refuse(s, search.unfit, "works only with one repository");
    if (code == STRATA_OK && strata_ledger_is_shared(s))
        return refuse(s, "the workspace",
                      "shares its ledger, and other machines could not finish a landing");
    return code;
}

int st_composed_check_change(strata *s, const strata_landing_change *change)
{
    char task[STRATA_NAME_SIZE_MAX + 1];
    if (change->target != NULL && st_composed_find_move(s, task))
        return st_composed_refuse_move(s, task);

    char folder[STRATA_PATH_SIZE];
    struct st_members members;
    int code = st_target_has_members(change->target) ? st_rules_check(s, change) : STRATA_OK;
    if (code == STRATA_OK)
        code = check_rules(s, change, &members);
    if (code != STRATA_OK || !st_target_has_members(change->target) ||
        !strata_work_tree(s->dir, folder))
        return code;
    return check_members(s, folder, &members);
}

int st_composed_follow_rule(strata *s)
{
    char folder[STRATA_PATH_SIZE], state[ST_PATH_SIZE];
    struct st_pathname root;
    if (!st_composed_place(s, &root) || !strata_work_tree(s->dir, folder) ||
        !st_real_path(s->log.dir, state) ||
        st_exists(st_git_own_file(folder, ST_MEMBERS_FILE).text))
        return STRATA_OK;

    struct st_members members;
    int code = check_rules(s, &(strata_landing_change){0}, &members);
    if (code != STRATA_OK)
        return code;
    if (members.count == 0) {
        struct st_pathname file = st_path_in(root.text, ".git/" ST_COMPOSED_FILE);
        bool is_gone = !st_exists(file.text) || st_file_remove(file.text);
        return is_gone ? STRATA_OK : st_lib_fail_system(s, -errno, "remove", file.text);
    }

    struct st_fault fault;
    code = check_members(s, folder, &members);
    if (code == STRATA_OK &&
        st_composed_set_up(root.text, state, folder, &members, &fault) != ST_OK)
        return st_lib_fault(s, &fault);
    return code;
}
