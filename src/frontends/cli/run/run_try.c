/* run_try.c - shows the points of a trial, and asks whether a run is to go on; see run_try.h. */
#include "frontends/cli/run/run_try.h"

#include "frontends/cli/run/run_offers.h"
#include "runner/scheduler/trial.h"

/* Lines below a point begin where its text does. */
#define INDENT "                  "

static struct cli *cli_of(const struct trial *t)
{
    return t->h->front_end;
}

static const char *result_word(enum trial_result result)
{
    if (result == TRIAL_OK)
        return "ok";
    return result == TRIAL_WARNING ? "warning" : "failed";
}

static void print_output(FILE *stream, const char *indent, const char *output)
{
    for (struct st_str rest = st_str_of(output != NULL ? output : ""); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        (void)fprintf(stream, "%s| %.*s\n", indent, (int)line.n, line.p);
    }
}

static void print_point(struct trial *t, const struct trial_point *point)
{
    say_line(stdout, "%-8s %-8s %s", result_word(point->result), point->name, point->text);
    print_output(stdout, INDENT, point->output);
    if (point->remedy != NULL)
        say_line(stdout, INDENT "remedy: %s", point->remedy);
    (void)cli_flush(cli_of(t));
}

static void set_text(json_t *object, const char *key, const char *text)
{
    if (text != NULL && text[0] != '\0')
        out_need_memory(json_object_set_new(object, key, cli_string(text)) == 0);
}

static void add_json(struct trial *t, const struct trial_point *point)
{
    json_t *entry =
        json_pack("{s:s,s:s}", "point", point->name, "result", result_word(point->result));
    out_need_memory(entry != NULL);

    set_text(entry, "text", point->text);
    set_text(entry, "target", t->rule != NULL ? t->rule->parts.rule.target : NULL);
    set_text(entry, "remedy", point->remedy);
    set_text(entry, "output", point->output);
    if (point->is_timed) {
        json_t *duration = json_integer((json_int_t)point->duration_ms);
        out_need_memory(json_object_set_new(entry, "duration_ms", duration) == 0);
    }
    out_need_memory(cli_append(t->arg, entry) == 0);
}

static void warn(struct trial *t, const struct trial_point *point)
{
    cli_warn(cli_of(t), "%s", point->text);
    if (!cli_of(t)->json)
        print_output(stderr, "  ", point->output);
    if (point->remedy != NULL)
        cli_note(cli_of(t), "%s", point->remedy);
}

/* With --try. */
static int show_each(struct trial *t, const struct trial_point *point)
{
    struct cli *c = cli_of(t);
    if (c->json)
        add_json(t, point);
    else if (point->result != TRIAL_OK || !c->quiet)
        print_point(t, point);
    return 0;
}

/* Before a run. */
static int show_if_wrong(struct trial *t, const struct trial_point *point)
{
    struct cli *c = cli_of(t);
    if (point->result == TRIAL_HOPELESS) {
        if (!c->json)
            print_output(stderr, "  ", point->output);
        return cli_error(c, STRATA_INVALID, point->remedy, "%s", point->text);
    }

    if (point->result != TRIAL_OK)
        warn(t, point);

    bool would_cost_attempts = point->result == TRIAL_UNPREPARED && t->rule->task != NULL;
    if (!would_cost_attempts)
        return 0;
    (void)cli_error(c, STRATA_INVALID, "no attempt was used; remove the cause, and run this again",
                    "no agent can start on task %s, because its worktree cannot be prepared",
                    t->rule->task);
    return 1;
}

static void print_conclusion(const struct trial *t)
{
    if (t->failures > 0)
        say_line(stdout, "The run would not work.");
    else if (t->warnings > 0)
        say_line(stdout, "The run would work, but read the %s above.",
                 t->warnings == 1 ? "warning" : "warnings");
    else
        say_line(stdout, "The run would work.");
}

int run_try(struct cli *c, const struct work_settings *settings,
            const struct trial_point *of_rules_file)
{
    json_t *points = cli_array(c);
    struct trial t = {.h = cli_host(c),
                      .settings = settings,
                      .is_asked_for = true,
                      .of_rules_file = *of_rules_file,
                      .names_commands = !c->json,
                      .show = show_each,
                      .arg = points};
    trial_run(&t);
    if (t.status != 0)
        return t.status;

    bool would_work = t.failures == 0;
    int status = 0;
    if (c->json)
        status = cli_pack(c, "{s:b,s:O}", "would_work", would_work, "points", points);
    else if (!c->quiet)
        print_conclusion(&t);

    if (status != 0)
        return status;
    return would_work ? run_offer_check_jobs(c, settings, t.check_ms) : 1;
}

int run_try_before_agents(struct cli *c, const struct work_settings *settings)
{
    struct trial t = {.h = cli_host(c),
                      .settings = settings,
                      .names_commands = !c->json && st_is_terminal(stderr),
                      .show = show_if_wrong};
    trial_run(&t);
    if (t.status != 0)
        return t.status;
    if (t.failures == 0)
        return run_offer_check_jobs(c, settings, t.check_ms);

    if (!c->json && cli_can_ask()) {
        say_put(stderr, "Unless a task fixes this, no work may land. Start the agents anyway?");
        enum cli_answer answer = cli_confirm_in_time();
        if (answer != CLI_ANSWER_NONE)
            return answer == CLI_ANSWER_YES ? 0 : 1;
    }

    cli_warn(c, "the run continues, since a task may be the fix");
    return 0;
}
