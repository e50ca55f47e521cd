/* cmd_claim.c - taking tasks, keeping them and passing them on: next, wait, claim, checkpoint,
 * release, handoff, free. */
#include "cli/tasks/cmd_task.h"

#include "output/idle_advice.h"
#include "output/message_text.h"

static const struct cli_option opt_more = {"--more", 0, NULL,
                                           "take a task even if you hold one already", 0};
static const struct cli_option opt_one = {
    "--one", 0, NULL, "take no task while you hold one; the default, except with --json or --quiet",
    0};
static const struct cli_option opt_take_over = {"--take-over", 0, NULL,
                                                "take the task from the agent that holds it", 0};
static const struct cli_option opt_ahead = {
    "--ahead", 0, NULL, "work ahead on a task that still waits; hand it in later", 0};
static const struct cli_option opt_no_reviews = {"--no-reviews", 0, NULL,
                                                 "leave reviews to other agents or a person", 0};
static const struct cli_option opt_any_claim = {"--force", 0, NULL,
                                                "end the claim of another agent", 0};

/* Clients end an agent's shell command after about two minutes. */
#define WAIT_MS_DEFAULT 90000

static uint64_t read_term(struct cli *c)
{
    if (cli_ms(c, &opt_term, TASK_TERM_MS_MIN) < TASK_TERM_MS_MIN)
        cli_usage(c, "--term is at least 1s");
    return cli_ms(c, &opt_term, 0);
}

static strata_task_query read_query(const struct cli *c, bool one)
{
    bool extended = one || !(c->json || c->quiet);
    return (strata_task_query){.size = sizeof(strata_task_query),
                               .channel = cli_value(c, &opt_channel),
                               .agent = c->agent,
                               .flags =
                                   (one && !cli_given(c, &opt_more) ? STRATA_QUERY_ONE : 0U) |
                                   (cli_given(c, &opt_no_reviews) ? 0U : STRATA_QUERY_REVIEWS) |
                                   (extended ? STRATA_QUERY_EXTENDED : 0U)};
}

/* --- answers ---------------------------------------------------------------------------------- */

static json_t *taken_json(const struct cli *c, const strata_task_details *d,
                          const strata_task_taken *taken)
{
    bool claimed = taken->token != 0;
    json_t *o = out_json_task_details(d);
    o = out_json_set(o, "token", claimed ? json_integer((json_int_t)taken->token) : json_null());
    o = out_json_set(o, "lease_until", out_json_time(claimed ? out_now_ms() + taken->left_ms : 0));
    if (d->task.agent[0] == '\0' && c->agent != NULL)
        o = out_json_set(o, "agent", json_string(c->agent));
    return taken->ended ? out_json_set(o, "ended", out_json_task_name(c->args[0])) : o;
}

static int print_taken(struct cli *c, const strata_task_taken *taken, int news)
{
    static const char *const kinds[] = {[STRATA_NEWS_HAND_IN] = "hand_in",
                                        [STRATA_NEWS_TASK] = "task",
                                        [STRATA_NEWS_REVIEW] = "review"};
    strata_task_details d = {.size = sizeof d};
    const strata_task *t = &d.task;
    if (strata_task_describe(c->s, taken->id, c->quiet && !c->json ? 0 : STRATA_DETAILS_CODE, &d) !=
        STRATA_OK)
        return cli_recorded(c);
    if (c->json) {
        json_t *o = news == STRATA_NEWS_TASK ? taken_json(c, &d, taken) : out_json_task_details(&d);
        return cli_json(c,
                        cli_is(c, "wait") ? out_json_set(o, "kind", json_string(kinds[news])) : o);
    }
    cli_done(c, t->id, "%s  P%d  %s", t->id, t->priority, t->title);
    if (c->quiet)
        return 0;
    if (news == STRATA_NEWS_HAND_IN)
        cli_line("it no longer waits: check your work, and hand it in with `strata done %s`",
                 t->id);
    else if (news == STRATA_NEWS_REVIEW)
        cli_line("review this work: `strata accept %s`, or `strata reject %s \"why\"`; to leave it "
                 "to others: `strata wait --no-reviews`",
                 t->id, t->id);
    else if (taken->token != 0) /* rounded up, because a part of the term has passed */
        cli_line("yours for %s; any command of yours extends that",
                 say_span(taken->left_ms + 999).text);
    if (t->waits > 0)
        cli_line("you work ahead: save checkpoints; `strata wait` tells you when to hand it in");
    out_put_field(stdout, "data", t->data, t->data_size);
    out_put_field(stdout, "checkpoint", t->checkpoint, t->checkpoint_size);
    out_put_field(stdout, "result", t->result, t->result_size);
    out_put_briefing(stdout, &d, false);
    return 0;
}

static int nothing_came(struct cli *c, const strata_error *e, const char *lead, bool waited)
{
    struct out_advice advice = out_idle_advice(c->s, cli_value(c, &opt_channel), OUT_COMMANDS);
    const char *hint = cli_format(c, "%s%s", advice.text[0] != '\0' ? advice.text : e->hint,
                                  waited ? "" : "; to wait: --wait 60s, or `strata wait`");
    return cli_error(c, STRATA_TIMEOUT, e->hint[0] != '\0' ? hint : NULL, "%s%s%s", lead,
                     e->message, out_bottleneck(c->s).text);
}

/* --- next, wait, claim ------------------------------------------------------------------------ */

static int count_message(void *count, const strata_message *m)
{
    (void)m;
    ++*(uint64_t *)count;
    return 0;
}

static void note_messages(struct cli *c)
{
    uint64_t count = 0;
    if (strata_message_each(c->s, c->agent, 0, count_message, &count) == STRATA_OK && count > 0)
        cli_note(c, "%s for you: strata inbox --ack",
                 say_count(count, "message waits", "messages wait").text);
}

/* A note, so that standard output begins with the next task. */
static void note_end(struct cli *c, const char *id)
{
    strata_task_details d = {.size = sizeof d};
    if (strata_task_describe(c->s, id, STRATA_DETAILS_EFFECTS, &d) == STRATA_OK)
        cli_note(c, "%s is %s%s%s", d.task.id, out_task_state(&d.task).text,
                 d.effect_count > 0 ? "; " : "", out_effects(&d).text);
}

/* Scripts may run several workers under one name, so they get a task with each call. */
int task_take_next(struct cli *c, const strata_task_end *end)
{
    bool script = c->json || c->quiet;
    strata_task_query q = read_query(c, (!script && end == NULL) || cli_given(c, &opt_one));
    strata_task_taken taken;
    uint64_t wait_ms = cli_ms(c, &opt_wait, 0), term_ms = read_term(c);
    if (c->status != 0 || cli_need_agent(c) != 0)
        return c->status;
    int code = strata_task_next(c->s, &q, wait_ms, term_ms, 0, end, &taken);
    if (code != STRATA_OK && code != STRATA_TIMEOUT)
        return taken.ended ? cli_recorded(c) : cli_fail(c, code);
    strata_error error = *strata_last_error(c->s);
    if (end != NULL && !script)
        note_end(c, end->id);
    if (wait_ms > 0)
        note_messages(c);
    if (code == STRATA_OK)
        return print_taken(c, &taken, STRATA_NEWS_TASK);
    if (taken.id[0] != '\0')
        return cli_fail_with(c, code, &error);
    return nothing_came(c, &error, end != NULL ? cli_format(c, "%s has ended; ", end->id) : "",
                        wait_ms > 0);
}

static int cmd_next(struct cli *c)
{
    return task_take_next(c, NULL);
}

struct first_message {
    struct cli *c;
    const char *id;
};

static int print_message(void *arg, const strata_message *m)
{
    struct first_message *x = arg;
    const char *kind = m->question ? "question" : m->answers[0] != '\0' ? "answer" : "message";
    x->id = cli_format(x->c, "%s", m->id);
    if (x->c->json)
        return cli_json(x->c, out_json_set(out_json_message(m), "kind", json_string(kind))) == 0
                   ? 0
                   : STRATA_NO_MEMORY;
    cli_put("%s ", kind);
    out_put_message(stdout, m);
    return 0;
}

static int cmd_wait(struct cli *c)
{
    strata_task_query q = read_query(c, true);
    struct first_message message = {c, NULL};
    uint64_t wait_ms = cli_ms(c, &opt_wait, WAIT_MS_DEFAULT), term_ms = read_term(c);
    strata_task_taken taken;
    int news, code = STRATA_OK;
    if (c->status != 0)
        return c->status;
    while (code == STRATA_OK && message.id == NULL) { /* a hook may deliver the message first */
        code = strata_wait(c->s, &q, wait_ms, term_ms, 0, &news, &taken);
        strata_error error = *strata_last_error(c->s);
        if (code == STRATA_TIMEOUT)
            return nothing_came(c, &error, "no message; ", true);
        if (code == STRATA_OK && news != STRATA_NEWS_MESSAGE)
            return print_taken(c, &taken, news);
        if (code == STRATA_OK)
            code = strata_message_each(c->s, c->agent, 1, print_message, &message);
    }
    if (code == STRATA_OK && cli_flush(c) == 0) /* it counts as read once it is written out */
        code = strata_message_ack(c->s, &message.id, 1);
    return code == STRATA_OK ? 0 : cli_fail(c, code);
}

static int cmd_claim(struct cli *c)
{
    strata_task_taken taken;
    uint64_t term_ms = read_term(c);
    unsigned flags = (cli_given(c, &opt_take_over) ? STRATA_CLAIM_TAKE_OVER : 0U) |
                     (cli_given(c, &opt_ahead) ? STRATA_CLAIM_AHEAD : 0U);
    if (cli_open(c) != 0)
        return c->status;
    int code = strata_task_claim_as(c->s, c->args[0], flags, term_ms, 0, &taken);
    return code == STRATA_OK ? print_taken(c, &taken, STRATA_NEWS_TASK) : cli_fail(c, code);
}

/* --- with a claim ----------------------------------------------------------------------------- */

static int answer(struct cli *c, int code, const char *what)
{
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:o}", "seq", out_json_task_name(task_number(c, c->args[0])));
    return cli_done(c, NULL, "%s: %s", task_number(c, c->args[0]), what);
}

static int cmd_release(struct cli *c)
{
    uint64_t token = task_token(c);
    if (cli_open(c) != 0)
        return c->status;
    if (cli_given(c, &opt_any_claim))
        return answer(c, strata_task_free(c->s, c->args[0]), "no longer claimed");
    return answer(c, strata_task_release(c->s, c->args[0], token), "given back");
}

static int cmd_checkpoint(struct cli *c)
{
    uint64_t token = task_token(c);
    struct st_str text = cli_text_option(c, &opt_checkpoint_data);
    if (text.p == NULL)
        cli_usage(c, "checkpoint needs --data");
    if (cli_open(c) != 0)
        return c->status;
    return answer(c, strata_task_checkpoint(c->s, c->args[0], token, text.p, text.n, 0),
                  "checkpoint kept");
}

static int cmd_handoff(struct cli *c)
{
    strata_task_details d = {.size = sizeof d};
    const char *note = cli_text(c, "TEXT", c->args[2], STRATA_VALUE_SIZE_MAX).p;
    if (cli_open(c) != 0)
        return c->status;
    int code = strata_task_handoff(c->s, c->args[0], c->args[1], note);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    task_note_unknown(c, c->args[1]);
    if (strata_task_describe(c->s, c->args[0], STRATA_DETAILS_CODE, &d) != STRATA_OK)
        return cli_recorded(c);
    if (c->json)
        return cli_json(c, out_json_task_details(&d));
    cli_done(c, d.task.id, "%s is handed over to %s", d.task.id, c->args[1]);
    if (!c->quiet)
        out_put_briefing(stdout, &d, false);
    return 0;
}

static int cmd_free(struct cli *c)
{
    strata_freed freed;
    int code = strata_agent_free(c->s, c->args[0], cli_value(c, &opt_reason), &freed);
    if (code != STRATA_OK)
        return cli_fail_midway(c, code, (size_t)freed.tasks);
    if (c->json)
        return cli_pack(c, "{s:s,s:I,s:I,s:I}", "agent", c->args[0], "tasks",
                        (json_int_t)freed.tasks, "reservations", (json_int_t)freed.reservations,
                        "locks", (json_int_t)freed.locks);
    task_note_unknown(c, c->args[0]);
    return cli_done(c, NULL, "freed from %s: %s, %s, %s", c->args[0],
                    say_count(freed.tasks, "task", "tasks").text,
                    say_count(freed.reservations, "reservation", "reservations").text,
                    say_count(freed.locks, "lock", "locks").text);
}

/* clang-format off */
const struct cli_command cli_claim_commands[] = {
    {"next", "", 0, 0, {&opt_channel, &opt_term, &opt_more, &opt_one},
     "take the most urgent ready task",
     "Claims the task, so that no other agent gets it. The claim lasts 10 minutes, and each of "
     "your commands extends it. If an agent worked on the task before, the answer includes its "
     "checkpoint, its reserved files and its uncommitted changes. It also names the commits of "
     "earlier tasks that your work tree lacks.\n\n"
     "If you get no task within --wait, the exit status is 5, and the error names the task that "
     "blocks the most.",
     {{"strata next --agent ann", "take ann's next task"},
      {"strata next --wait 60s --json",
       "for scripts: data.seq, data.title, data.token, data.checkpoint"}},
     cmd_next, CLI_OPENS},
    {"wait", "", 0, 0, {&opt_channel, &opt_term, &opt_more, &opt_no_reviews},
     "wait for the first thing that concerns you: a message, a task or a review",
     "Returns a message, a question or an answer, and marks it as read. Or it says that you can "
     "hand in a task that you worked ahead on. Or it claims a ready task, unless you hold one that "
     "you can work on. If none is ready, it offers another agent's work for review. Your claims "
     "last while you wait.\n\n"
     "After 90 seconds, or --wait, the exit status is 5.",
     {{"strata wait", "when you have nothing to do"},
      {"strata wait --wait 1h --json", "data.kind says what came"}},
     cmd_wait, CLI_OPENS | CLI_AGENT},
    {"claim", "N", 1, 1, {&opt_term, &opt_take_over, &opt_ahead}, "take a specific task",
     "If another agent holds the task, the error says what is known about that agent. After "
     "--take-over, Strata tells that agent, and refuses its token.",
     {{"strata claim 143", "exit 5 if another agent holds it"},
      {"strata claim 143 --take-over", "its holder will not finish it"},
      {"strata claim 144 --ahead", "begin while 144 waits for 143"}},
     cmd_claim, CLI_AGENT},
    {"release", "N", 1, 1, {&opt_task_token, &opt_any_claim},
     "give a task back, for others to take", "The holder's reserved files go with the task.",
     {{"strata release 143", "end your claim"}}, cmd_release, CLI_PAGE_ACTS},
    {"handoff", "N AGENT [TEXT]", 2, 3, {NULL}, "pass your task on to another agent",
     "Assigns the task, ends your claim, and sends a message. The agent gets the task from "
     "`next`, with your text, your reserved files and a list of your uncommitted changes.",
     {{"strata handoff 143 bob \"the parser works, tests are missing\"", "bob goes on"}},
     cmd_handoff, 0},
    {"free", "AGENT", 1, 1, {&opt_reason}, "free all tasks, reservations and locks of an agent",
     "Use it for an agent that will not come back. A lock stays while its command runs.",
     {{"strata free claude-2", "other agents can take its work"}}, cmd_free, CLI_OPENS | CLI_PAGE_ACTS},
    {"checkpoint", "N", 1, 1, {&opt_task_token, &opt_checkpoint_data},
     "save the progress of a task",
     "The next agent that takes the task continues from this checkpoint. If the task is no longer "
     "yours, the exit status is 3.",
     {{"strata checkpoint 143 --data @progress.md", "from a file"}}, cmd_checkpoint, 0},
    {0},
};
/* clang-format on */
