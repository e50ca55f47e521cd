/* plan_input.c - see plan_input.h. */
#include "frontends/cli/plan_input.h"

#include "actions/import_export/plan_proposal.h"
#include "actions/output/plan_files.h"
#include "engine/markdown/queue_file.h"
#include "frontends/cli/import_identity.h"
#include "runner/planner/plan_version.h"

#include <errno.h>
#include <stdlib.h>

/* --- the plan --------------------------------------------------------------------------------- */

const char *planning_source(const struct planning *g)
{
    return g->path != NULL ? g->path : "standard input";
}

/* A misspelt file must not cost a plan for an idea of one word. Some scripts have no spaces. */
static bool looks_like_path(const char *text)
{
    bool is_ascii = true;
    for (const char *at = text; *at != '\0'; at++)
        is_ascii &= (unsigned char)*at < 0x80;

    bool is_one_word = strpbrk(text, " \t\n") == NULL;
    bool has_path_sign = strpbrk(text, "./") != NULL;
    bool begins_as_path = text[0] == '/' || st_text_starts(st_str_of(text), "./");
    bool ends_as_plan = out_ends_with(text, ".md") || out_ends_with(text, ".markdown") ||
                        out_ends_with(text, ".txt");
    return begins_as_path || ends_as_plan || (is_one_word && (is_ascii || has_path_sign));
}

void planning_take_digest(struct planning *g, struct st_str bytes)
{
    g->plan.digest = plan_format(&g->plan, "%s", plan_digest_of(bytes).text);
}

static void read_text(struct planning *g)
{
    struct cli *c = g->c;
    const char *source = planning_source(g);
    size_t size = 0;
    char *bytes = st_file_read(g->path, PLAN_SIZE_MAX + 1, &size);
    struct st_str text = {bytes, size};
    const char *why = bytes != NULL ? plan_read_text(&g->plan, text) : strerror(errno);
    if (why != NULL)
        cli_refuse(c, STRATA_INVALID, NULL, "cannot plan %s: %s", source, why);
    else if (import_is_proposal(text))
        cli_refuse(c, STRATA_INVALID, "add its tasks with `strata import`",
                   "%s is a proposal already", source);
    else if (st_queue_has_marker(g->plan.text))
        cli_refuse(c, STRATA_INVALID, "edit the file to change them; `strata list` shows them",
                   "%s is an adopted queue, whose lines are tasks already", source);
    else
        planning_take_digest(g, text);
    free(bytes);
}

void planning_read_plan(struct planning *g, const char *subject)
{
    struct cli *c = g->c;
    bool is_blank = subject[strspn(subject, " \t\r\n")] == '\0';
    struct st_pathname inner;
    if (strcmp(subject, "-") == 0)
        g->path = NULL;
    else if (st_is_file(subject))
        g->path = subject;
    else if (st_is_directory(subject) && plan_file_in_folder(subject, &inner))
        g->path = cli_format(c, "%s", inner.text);
    else if (st_is_directory(subject))
        cli_refuse(c, STRATA_NOT_FOUND,
                   "name the folder of one feature, or the file that lists the work",
                   "the folder %s has no tasks.md, todo.md or plan.md", say_shown(subject).text);
    else if (!st_exists(subject) && !looks_like_path(subject) && !is_blank)
        g->idea = subject;
    else
        cli_refuse(c, STRATA_NOT_FOUND,
                   "name the file that has the plan; or put an idea of several words in quotes, "
                   "and if it ends with a file's name, add a full stop",
                   "`%s` is no file", say_shown(subject).text);

    if (c->status == 0 && g->idea == NULL)
        read_text(g);
}

/* --- what the workspace knows ----------------------------------------------------------------- */

/* A model must not exempt a task from the rules, so it is not offered such a channel. */
static int note_channel(void *plan, const char *name, const char *task,
                        const strata_landing_settings *settings)
{
    (void)task;
    struct plan *p = plan;
    const strata_landing_rule *rule = &settings->rule;
    bool is_project = rule->lands || rule->checks || settings->folder[0] != '\0';
    bool exempts = strcmp(rule->target, "none") == 0 || strcmp(rule->check, "none") == 0;
    if (name[0] == '\0' || !is_project || exempts)
        return STRATA_OK;

    struct plan_channel *channel = plan_take(p, 1, sizeof *channel);
    *channel = (struct plan_channel){.name = plan_format(p, "%s", name),
                                     .folder = plan_format(p, "%s", settings->folder),
                                     .target = plan_format(p, "%s", rule->target),
                                     .check = plan_format(p, "%s", rule->check),
                                     .next = p->channels};
    p->channels = channel;
    return STRATA_OK;
}

int planning_read_rules(struct planning *g)
{
    struct plan *p = &g->plan;
    strata_landing_settings settings = {.size = sizeof settings};
    int code = strata_landing_settings_get(g->c->s, NULL, &settings);
    if (code != STRATA_OK)
        return cli_fail(g->c, code);

    p->check = plan_format(p, "%s", settings.rule.check);
    p->guard = plan_format(p, "%s", settings.guard);
    p->guard_existing = plan_format(p, "%s", settings.guard_existing);
    code = strata_landing_settings_each(g->c->s, note_channel, p);
    return code == STRATA_OK ? 0 : cli_fail(g->c, code);
}

/* The name is that which `strata import` gives the plan: within the worktree, the path from its top. */
static int name_file(struct planning *g)
{
    char tree[STRATA_PATH_SIZE] = "";
    char path[ST_PATH_SIZE];
    (void)strata_work_tree(g->c->dir, tree);
    if (!st_real_path(g->path, path))
        return cli_error(g->c, STRATA_IO, NULL, "cannot find %s: %s", g->path, strerror(errno));

    struct st_str inside = st_str_of(path);
    bool in_tree = st_take_text(&inside, tree) && st_take_text(&inside, "/");
    const char *name = in_tree ? inside.p : path;
    if (strlen(name) > STRATA_NAME_SIZE_MAX)
        return cli_error(g->c, STRATA_LIMIT, "move the plan",
                         "the path of %s has more than %d bytes", g->path, STRATA_NAME_SIZE_MAX);

    char clean[STRATA_NAME_SIZE_MAX + 1];
    g->plan.name = cli_format(g->c, "%s", out_clean(name, clean, sizeof clean));

    ST_AUTO(st_buf_release) struct st_buf design = st_buf_new();
    plan_design_files(tree, name, &design);
    g->plan.design_files = plan_format(&g->plan, "%s", st_buf_text(&design));
    return 0;
}

/* A plan that it only resembles counts too, since the user may not know of that one yet. */
static const char *current_name(struct cli *c, const struct plan *p)
{
    const char *other = p->former_name != NULL ? p->former_name : p->doubt.name;
    return plan_current_name(cli_host(c), p->name, other);
}

/* A text without a file is named after its first line. */
int planning_name_plan(struct planning *g)
{
    struct plan *p = &g->plan;
    int status = 0;
    if (g->path != NULL) {
        status = name_file(g);
    } else {
        struct st_str first = p->lines[p->lines[1].next_filled].text;
        const char *words = plan_format(p, "%.*s", (int)first.n, first.p);
        p->name =
            plan_format(p, PLAN_OF_INPUT "%s", plan_slug(p, words, PLANNING_SLUG_SIZE_MAX, true));
    }

    struct plan_question question = {
        .text = p->text, .choice = cli_plan_choice(g->c), .is_split = true};
    if (status == 0)
        status = cli_identify_plan(g->c, p, question, g->can_ask);
    if (status == 0)
        status = cli_check_version(g->c, p, p->digest, CLI_TEXT_TO_SPLIT);
    if (status != 0)
        return status;

    plan_mark_begun(p);
    g->source = plan_source_of(g->c->s, current_name(g->c, p));
    return 0;
}

int planning_find_current_name(struct planning *g, const char **name)
{
    const struct plan *p = &g->plan;
    struct plan_question question = {.text = p->text, .choice = PLAN_IS_UNCLEAR, .is_split = true};
    if (p->is_chosen)
        question.choice = p->is_new ? PLAN_IS_NEW : PLAN_IS_SAME;

    ST_AUTO(plan_release) struct plan now = {.name = p->name};
    int status = plan_find_earlier(cli_host(g->c), &now, question);
    *name = cli_format(g->c, "%s", status == 0 ? current_name(g->c, &now) : p->name);
    return status;
}
