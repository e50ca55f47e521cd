/* cmd_plan.c - `strata plan`: reads the options, shows the proposal, and asks the user (runner/planner/plan.h). */
#include "actions/import_export/plan_proposal.h"
#include "actions/output/plan_files.h"
#include "frontends/cli/common/remote_open.h"
#include "frontends/cli/common/shared_tasks.h"
#include "frontends/cli/import_identity.h"
#include "frontends/cli/plan_input.h"
#include "frontends/cli/run/plan_screen.h"
#include "frontends/cli/run/run_budget.h"
#include "frontends/cli/run/work_options.h"
#include "runner/clients/client.h"
#include "runner/host/child.h"

#include <errno.h>
#include <stdlib.h>

/* A model takes a few minutes for a long plan. */
#define TIMEOUT_MS_DEFAULT (20ull * 60 * 1000)

static const struct cli_option opt_save = {
    "--save", 0, "FILE", "write the proposal to FILE, to edit it and import it", 0};
static const struct cli_option opt_order_files = {
    "--order-same-files", 0, NULL, "let tasks that change the same file wait for each other", 0};
static const struct cli_option opt_split_again = {
    "--split-again", 0, NULL, "take the model's new split, also of lines that have not changed", 0};
static const struct cli_option opt_timeout = {
    "--timeout", 0, "DURATION", "stop the client after this time; 0: never; default: 20m", 0};
static const struct cli_option opt_budget = {"--budget", 0, "BUDGET",
                                             "count the client's cost against this budget", 0};
static const struct cli_option opt_up_to = {"--up-to", 0, "AMOUNT",
                                            "set this much aside for each start of the client", 0};

/* --- the arguments ---------------------------------------------------------------------------- */

/* `plan claude PLAN.md ARGUMENT` names a client, and `plan PLAN.md -- COMMAND` names none. Returns the
 * file or the idea. */
static const char *read_command(struct planning *g)
{
    struct cli *c = g->c;
    const struct client *named = client_named(c->args[0]);
    if (named == NULL && c->args_before_dashes == 1 && c->arg_count > 1) {
        g->client.arguments = c->args + 1;
        return c->args[0];
    }

    if (named == NULL && c->args_before_dashes > 1 && c->args[1][0] == '-')
        cli_usage(c, "`%s` is no option of `strata plan`; the command follows --",
                  say_shown(c->args[1]).text);
    else if (named == NULL)
        cli_usage(
            c, "`%s` is no client; use `strata plan claude FILE`, or `strata plan FILE -- COMMAND`",
            say_shown(c->args[0]).text);
    else if (named->add_reading_options == NULL)
        cli_refuse(
            c, STRATA_USAGE,
            "use claude, codex or copilot; or start it with options of your own: strata plan "
            "FILE -- COMMAND",
            "Strata cannot make sure that %s only reads", named->name);
    else if (c->arg_count < 2 || (c->args[1][0] == '-' && c->args[1][1] != '\0'))
        cli_usage(c, "name the plan's file or folder, or an idea in quotes, directly after `%s`",
                  named->name);
    else if (c->arg_count > 2 && out_ends_with(c->args[2], ".md") && st_is_file(c->args[2]))
        cli_warn(c,
                 "only %s is split, and %s is passed to %s; for a plan in several files, name "
                 "their folder",
                 c->args[1], c->args[2], named->name);

    g->client.client = named;
    g->client.arguments = c->args + (c->arg_count < 2 ? 1 : 2);
    return c->args[1];
}

/* The answer costs money, so a wrong place shows before the question. */
static void check_place_to_save(struct cli *c, const char *path)
{
    char start[128];
    const char *slash = strrchr(path, '/');
    (void)st_file_head(path, start, sizeof start);
    bool is_taken =
        start[0] != '\0' ? !import_is_proposal(st_str_of(start)) : st_is_directory(path);

    if (slash != NULL && !st_is_directory(cli_format(c, "%.*s", (int)(slash - path + 1), path)))
        cli_refuse(c, STRATA_NOT_FOUND, NULL, "cannot save %s: there is no such folder", path);
    else if (is_taken)
        cli_refuse(c, STRATA_CONFLICT, "give --save another name", "%s exists, and is no proposal",
                   path);
}

static void read_options(struct planning *g)
{
    struct cli *c = g->c;
    if (remote_is_used())
        (void)cli_needs_state(c, "plan");

    const char *subject = read_command(g);
    if (c->status == 0)
        planning_read_plan(g, subject);
    if (cli_given(c, &opt_save))
        check_place_to_save(c, cli_value(c, &opt_save));

    (void)cli_plan_choice(c);
    bool reads_input = g->path == NULL && g->idea == NULL;
    g->can_ask = cli_can_ask() && !reads_input && !c->json && !cli_given(c, &opt_yes) &&
                 !cli_given(c, &opt_save) && !cli_given(c, &opt_dry_run);
    g->client.timeout_ms = cli_ms(c, &opt_timeout, TIMEOUT_MS_DEFAULT);
    g->client.progress = plan_show_progress;
    g->client.arg = c;
}

/* --- files ------------------------------------------------------------------------------------ */

/* Replaces no file: "STEM-2.md" follows "STEM.md". NULL after an error. */
static const char *write_new_file(struct cli *c, const char *stem, const char *ending,
                                  struct st_str text)
{
    const char *path = cli_format(c, "%s%s", stem, ending);
    for (unsigned n = 2; !st_file_write(path, ST_FILE_NEW, text); n++) {
        if (errno != EEXIST) {
            c->status = cli_cannot_write(c, path);
            return NULL;
        }
        path = cli_format(c, "%s-%u%s", stem, n, ending);
    }
    return path;
}

static int write_plan_for_idea(struct planning *g)
{
    struct cli *c = g->c;
    struct plan *p = &g->plan;
    cli_note(c, "no file has this name, so %s first writes a plan for the idea",
             g->client.budget.command);
    int status =
        plan_ask(cli_host(c), &g->client, p, plan_prompt_for_idea(p, g->idea), plan_read_written);
    if (status != 0)
        return status;

    const char *stem =
        cli_format(c, "plan-%s", plan_slug(p, g->idea, PLANNING_SLUG_SIZE_MAX, false));
    if (c->dir != NULL)
        stem = cli_format(c, "%s/%s", c->dir, stem);

    g->path = write_new_file(c, stem, ".md", p->text);
    if (g->path == NULL)
        return c->status;

    planning_take_digest(g, p->text);
    cli_note(c, "the plan is saved as %s", g->path);
    return 0;
}

/* `path` NULL: a new file beside the plan. */
static int save_proposal(struct planning *g, const char *path, struct st_str text)
{
    struct cli *c = g->c;
    if (path != NULL && !st_file_write(path, ST_FILE_OVERWRITE, text))
        return cli_cannot_write(c, path);

    g->saved = path != NULL ? path : write_new_file(c, g->path, ".proposal.json", text);
    if (g->saved == NULL)
        return c->status;

    /* The import decides anew which plan this is, so it needs to know of a choice. */
    const char *choice = NULL;
    if (g->plan.is_chosen)
        choice = g->plan.is_new ? opt_new_plan.name : opt_same_plan.name;
    cli_note(c, "the proposal is saved; edit it as you like, and add its tasks with: %s",
             cli_shell_line(c, (const char *const[]){"strata", "import", g->saved, choice, NULL}));
    return 0;
}

/* --- the proposal ----------------------------------------------------------------------------- */

static bool agrees(struct planning *g, const char *question)
{
    if (!g->can_ask)
        return false;

    (void)cli_flush(g->c);
    (void)fputs(question, stderr);
    return cli_confirm();
}

static struct st_str text_of(struct cli *c, const json_t *proposal)
{
    char *dumped = json_dumps(proposal, JSON_INDENT(2) | JSON_PRESERVE_ORDER);
    out_need_memory(dumped != NULL);
    struct st_str text = st_str_of(cli_format(c, "%s\n", dumped));
    free(dumped);
    return text;
}

/* An import of a saved proposal takes it as the user's word, and the preview has to show that. */
static bool keeps_split(struct cli *c)
{
    return !cli_given(c, &opt_split_again) && !cli_given(c, &opt_save);
}

/* Whether the tasks were made from this very text, and the user has asked for nothing new. */
static bool is_up_to_date(struct planning *g)
{
    const struct plan *p = &g->plan;
    bool has_own_tasks = g->path != NULL && p->earlier_count > 0 && p->former_name == NULL;
    if (!has_own_tasks || !keeps_split(g->c) || cli_given(g->c, &opt_order_files))
        return false;

    for (size_t i = 0; i < p->earlier_count; i++)
        if (p->earlier[i].is_ticked)
            return false;

    char root[STRATA_PATH_SIZE] = ".";
    (void)strata_work_tree(g->c->dir, root);
    struct plan_file_state state = plan_file_state(g->c->s, root, p->name);
    return state.is_unchanged && state.was_split;
}

static size_t count_earlier(const struct plan *p)
{
    size_t count = 0;
    for (size_t i = 0; i < p->earlier_count; i++)
        count += !p->earlier[i].is_replaced;
    return count;
}

/* The preview is this very import, as a dry run. */
static int import_proposal(struct planning *g, bool dry_run)
{
    struct cli *c = g->c;
    json_auto_t *proposal = plan_proposal(&g->plan);
    struct st_str text = text_of(c, proposal);
    ST_AUTO(import_release) struct import im = {0};
    if (import_parse(&im, IMPORT_PROPOSAL, text.p, text.n) != STRATA_OK)
        return cli_error(c, im.code, "nothing was added", "%s: %s", planning_source(g), im.error);

    struct cli_task_import request =
        cli_request_for_proposal(c, &im,
                                 (struct cli_task_import){.file = planning_source(g),
                                                          .dry_run = dry_run,
                                                          .is_silent = dry_run,
                                                          .keeps_split = keeps_split(c)});
    cli_request_for_plan(c, &g->plan, &request);
    int status = dry_run ? 0 : cli_check_replaced(c, &request, &im);
    if (status == 0)
        status = cli_import_merge(c, &request, &im, dry_run ? &g->preview : &g->result);

    if (status == 0 && dry_run)
        plan_take_outcome(&g->plan, &g->preview);
    else if (status == 0)
        (void)cli_import_tell_surprises(c, &im, &g->result);
    return status;
}

static bool shows_preview(const struct planning *g)
{
    return !g->c->json && (!g->c->quiet || g->can_ask);
}

static int preview(struct planning *g, bool orders_clashes)
{
    if (orders_clashes)
        plan_order_clashes(&g->plan);

    int status = import_proposal(g, true);
    if (status == 0 && shows_preview(g))
        plan_show(&g->plan);
    return status;
}

static int show_and_order(struct planning *g)
{
    struct cli *c = g->c;
    struct plan *p = &g->plan;
    int status = preview(g, cli_given(c, &opt_order_files));
    if (status == 0 && p->clash_count > 0 &&
        agrees(g, "Put the tasks with the same files in order?")) {
        putchar('\n');
        status = preview(g, true);
    }
    if (status != 0)
        return status;

    const char *cost = plan_cost_text(c, &g->client);
    if (shows_preview(g))
        printf("Cost: %s\n", cost[0] != '\0' ? cost : "not reported");
    (void)cli_flush(c);
    if (!c->json)
        plan_warn_of_flaws(c, p);
    if (p->clash_count > 0 && !g->can_ask)
        cli_note(c, "with --order-same-files, tasks with the same files wait for each other");
    return 0;
}

/* Agents may have gone on since the preview. Then it no longer tells what has happened. */
static void tell_result(struct planning *g)
{
    bool is_as_shown = import_changes_agree(&g->preview, &g->result);
    if (shows_preview(g) && !is_as_shown)
        cli_warn(g->c, "tasks have changed since the preview, so the result differs from it");
    if (!shows_preview(g) || !is_as_shown)
        cli_import_tell_changes(g->c, &g->result);
}

/* The proposal is not applied, so what it would do is of no interest. */
static void drop_effects(json_t *data)
{
    (void)json_object_del(data, "changes");
    (void)json_object_del(data, "stages");
    (void)json_array_clear(json_object_get(data, "replaces"));
    out_need_memory(json_object_set_new(data, "unchanged", json_true()) == 0);
}

static int report(struct planning *g, json_t *proposal, bool is_agreed)
{
    struct cli *c = g->c;
    strata_task_imported counts = g->result.counts;
    if (c->json) {
        json_t *data = json_pack(
            "{s:O,s:b,s:I,s:I,s:I,s:o,s:o*}", "proposal", proposal, "agreed", is_agreed, "added",
            (json_int_t)counts.added, "changed", (json_int_t)counts.changed, "same",
            (json_int_t)counts.same, "saved", g->saved != NULL ? cli_string(g->saved) : json_null(),
            "changes", import_changes_json(is_agreed ? &g->result : &g->preview));
        out_need_memory(json_object_update_new(data, plan_overview_json(&g->plan, &g->client)) ==
                        0);
        if (g->is_up_to_date)
            drop_effects(data);
        return cli_json(c, data);
    }

    if (is_agreed) {
        if (!g->is_up_to_date)
            tell_result(g);
        return cli_done(c, NULL, "%s added, %zu changed, %zu as before",
                        say_count(counts.added, "task", "tasks").text, (size_t)counts.changed,
                        (size_t)counts.same);
    }
    if (g->can_ask || g->saved != NULL)
        return cli_done(c, NULL, "nothing was added");
    return cli_done(c, NULL,
                    "nothing was added; pass --yes to add the tasks, or --save FILE to edit them");
}

/* The model has not seen the tasks that were made of the plan, under any name, since it was asked. */
static int import_unless_overtaken(struct planning *g)
{
    struct cli *c = g->c;
    const struct plan *p = &g->plan;
    const char *name;
    int status = planning_find_current_name(g, &name);
    if (status != 0)
        return status;

    struct plan_source now = plan_source_of(c->s, name);
    bool is_overtaken =
        now.digest.text[0] != '\0' && strcmp(now.digest.text, g->source.digest.text) != 0;
    if (!is_overtaken)
        return import_proposal(g, false);

    if (strcmp(now.digest.text, p->digest) != 0)
        return cli_error(c, STRATA_CONFLICT, "nothing was added; run `git pull`, and plan again",
                         "another version of %s was planned on %s meanwhile", name, now.replica);

    cli_warn(c, "the same %s was planned on %s meanwhile, so this proposal is not needed", name,
             now.replica);
    g->is_up_to_date = true;
    g->result.counts.same = p->task_count;
    return 0;
}

static int import_for_all_clones(struct planning *g)
{
    uint64_t token;
    int status = shared_tasks_lock(g->c, &token);
    if (status != 0)
        return status;

    status = import_unless_overtaken(g);
    shared_tasks_unlock(g->c, token);
    return status;
}

static int decide(struct planning *g)
{
    struct cli *c = g->c;
    plan_choose_keys(&g->plan);
    plan_find_flaws(&g->plan);
    int status = show_and_order(g);
    if (status != 0)
        return status;

    json_auto_t *proposal = plan_proposal(&g->plan);
    const char *question = g->plan.earlier_count > 0 ? "Apply these changes?" : "Add these tasks?";
    bool is_agreed = cli_given(c, &opt_yes) || agrees(g, question);
    if (cli_given(c, &opt_save) || (!is_agreed && agrees(g, "Save the proposal, to edit it?")))
        status = save_proposal(g, cli_value(c, &opt_save), text_of(c, proposal));

    if (status == 0 && is_agreed && g->is_up_to_date)
        g->result.counts.same = count_earlier(&g->plan);
    else if (status == 0 && is_agreed)
        status = import_for_all_clones(g);
    return status != 0 ? status : report(g, proposal, is_agreed);
}

/* --- the command ------------------------------------------------------------------------------ */

static int show_prompt(struct planning *g)
{
    struct cli *c = g->c;
    int status = g->idea != NULL ? 0 : planning_name_plan(g);
    if (status != 0)
        return status;

    const char *prompt =
        g->idea != NULL ? plan_prompt_for_idea(&g->plan, g->idea) : plan_prompt_for_tasks(&g->plan);
    struct headless_command command = plan_command(cli_host(c), &g->client);
    json_t *words = cli_array(c);
    for (char **word = command.argv; *word != NULL; word++)
        (void)cli_append(words, cli_string(*word));

    if (c->json)
        status = cli_pack(c, "{s:O,s:o}", "command", words, "input", cli_string(prompt));
    else
        printf("Strata would run: %s\n\nWith this on standard input:\n\n%s\n",
               cli_shell_line(c, (const char *const *)command.argv), prompt);
    headless_command_release(&command);
    return status;
}

/* A plan that is up to date costs nothing, so this comes right before the client starts. */
static int choose_budget(struct planning *g, struct budget_settings *budget)
{
    int status = run_budget_choose_for_plan(g->c, budget);
    g->client.budget.name = budget->name;
    return status;
}

static int split(struct planning *g, struct budget_settings *budget)
{
    struct cli *c = g->c;
    struct plan *p = &g->plan;
    int status = g->idea != NULL ? choose_budget(g, budget) : 0;
    if (status == 0 && g->idea != NULL)
        status = write_plan_for_idea(g);
    if (status == 0)
        status = planning_name_plan(g);
    if (status != 0)
        return status;

    /* With --json, programs expect a proposal in any case. */
    g->is_up_to_date = is_up_to_date(g);
    if (g->is_up_to_date)
        cli_note(c, "%s has not changed since it was split; for a new split, pass --split-again",
                 p->name);
    if (g->is_up_to_date && !c->json)
        return 0;

    status = g->idea == NULL ? choose_budget(g, budget) : 0;
    if (status != 0)
        return status;

    cli_note(c, "asking `%s` to split %s (%s)", g->client.budget.command, planning_source(g),
             say_count(p->line_count, "line", "lines").text);
    return plan_ask(cli_host(c), &g->client, p, plan_prompt_for_tasks(p), plan_read_answer);
}

static int run_planning(struct planning *g)
{
    struct cli *c = g->c;
    read_options(g);
    struct budget_settings budget = work_budget_settings_of(c, &opt_budget, &opt_up_to);
    if (cli_open(c) != 0)
        return c->status;

    shared_tasks_fetch(c);
    int status = planning_read_rules(g);
    if (status != 0)
        return status;
    if (cli_given(c, &opt_dry_run))
        return show_prompt(g);

    budget.command = g->client.client != NULL ? g->client.client->name : g->client.arguments[0];
    if (cli_refuse_program(c, budget.command, child_check(cli_host(c), budget.command)) != 0)
        return c->status;

    budget.client = g->client.client;
    g->client.budget = work_budget_of(cli_host(c), &budget);
    status = split(g, &budget);
    if (status == 0 && g->is_up_to_date)
        shared_tasks_push(c); /* the split may have been made offline */
    if (status == 0 && g->is_up_to_date && !c->json)
        return cli_done(c, NULL, "0 tasks added, 0 changed, %zu as before",
                        count_earlier(&g->plan));
    if (status == 0)
        return decide(g);

    const char *cost = plan_cost_text(c, &g->client);
    if (cost[0] != '\0')
        cli_note(c, "cost: %s", cost);
    return status;
}

static int cmd_plan(struct cli *c)
{
    struct planning g = {.c = c};
    int status = run_planning(&g);
    plan_release(&g.plan);
    import_changes_release(&g.preview);
    import_changes_release(&g.result);
    return status;
}

/* clang-format off */
const struct cli_command cli_plan_commands[] = {
    {"plan", "CLIENT PLAN|IDEA [ARGUMENT ...] | PLAN|IDEA -- COMMAND [ARGUMENT ...]", 1, 4096,
     {&opt_yes, &opt_save, &opt_order_files, &opt_new_plan, &opt_same_plan, &opt_split_again,
      &opt_dry_run, &opt_timeout, &opt_budget, &opt_up_to, &opt_work_rate},
     "turn any plan or idea into tasks, with your own model",
     "CLIENT is claude, codex or copilot. It runs headless, and may only read the repository. "
     "Further arguments reach the client; put -- before one that Strata has too. Any other "
     "command follows --. It gets the prompt on standard input and prints the answer, and "
     "Strata does not sandbox it. --dry-run prints the command and the prompt.\n\n"
     "PLAN is a file, `-` for standard input, or a folder with a tasks.md, as Spec Kit, OpenSpec "
     "and Kiro write it. Agents are pointed to the design documents beside that file.\n\n"
     "The model says which lines of PLAN form each task, what the task needs, which files it "
     "will probably change, and whether you must decide something first. Such a task is put "
     "on hold. "
     "For an IDEA, the model first writes a plan, which Strata saves as a new file.\n\n"
     "Strata copies the text of the tasks from the plan. Each line must be in one task, common "
     "to all, or listed as left out. If the answer has a gap, an overlap, a cycle or an unknown "
     "reference, the client gets its errors once. No answer sets a rule or a command.\n\n"
     "Strata shows the proposal and its cost, and adds nothing until you agree or pass --yes. "
     "`strata import` reads what --save writes.\n\n"
     "If you plan a file again, its running and done tasks stay as they are. The others take the "
     "new text, or are cancelled if their lines are gone. A failed task opens again if its text "
     "has changed. What you changed in Strata stays, and the preview names each conflict. An "
     "unchanged file changes nothing, unless you pass --split-again.",
     {{"strata plan claude PLAN.md", "see the proposal, and agree"},
      {"strata plan claude specs/001-cart", "a folder of Spec Kit"},
      {"strata plan codex \"add CSV export to the reports page\"", "begin with an idea"},
      {"strata plan claude PLAN.md --save tasks.json --model opus", "edit the proposal first"},
      {"strata plan PLAN.md --yes -- ./ask-model.sh", "any other command"}},
     cmd_plan, CLI_COLLECTS | CLI_PASSES_ON},
    {0},
};
/* clang-format on */
