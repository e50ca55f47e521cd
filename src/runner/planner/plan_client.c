/*
 * plan_client.c - asks a client, and gives it its errors once.
 *
 * Each question starts the client anew, with all that it needs to know. So any command can answer,
 * and none has to resume a session. Each start is one spend of the budget.
 */
#include "runner/planner/plan.h"

#include "runner/clients/client.h"
#include "runner/host/child.h"

#include <errno.h>

/* With all its events, a client prints far less. More is an endless loop. Bytes. */
#define PRINTED_SIZE_MAX ((size_t)64 * 1024 * 1024)

#define TICK_MS       250
#define STATUS_SIGNAL 128
#define NOTHING_ADDED "nothing was added; "

struct start {
    struct plan_client *client;
    struct child child;
    struct headless_result result;
    uint64_t began_ms;
    size_t printed_size;
};

struct headless_command plan_command(struct host *h, const struct plan_client *client)
{
    char here[ST_PATH_SIZE] = ".";
    (void)st_real_path(host_dir(h), here);
    struct headless_request request = {.client = client->client,
                                       .directory = here,
                                       .only_reads = true,
                                       .dollars_max = client->budget.dollars_max,
                                       .arguments = client->arguments};
    return headless_command_make(&request);
}

/* --- the budget ------------------------------------------------------------------------------- */

static int begin_spend(struct host *h, struct plan_client *client)
{
    struct work_budget *b = &client->budget;
    int code = work_budget_check(b, NULL);
    if (code != STRATA_OK)
        return host_fail(h, code);
    if (b->name != NULL && b->amount > b->ask_above)
        return host_error(h, STRATA_DENIED, "use a lower --up-to, or another budget",
                          "planning may cost %s, but an operator must approve any amount above %s",
                          strata_amount_text(b->amount).text,
                          strata_amount_text(b->ask_above).text);

    /* Running agents need their shares too. */
    strata_task_totals totals;
    bool is_alone = strata_task_totals_get(h->s, &totals) == STRATA_OK && totals.claimed == 0;
    work_budget_divide(b, client->arguments, is_alone ? 1 : 2);

    /* No two processes read the same nanosecond, so each spend has a new key. */
    code = work_budget_begin(b, NULL, (uint64_t)st_clock_ns(ST_CLOCK_WALL));
    if (code != STRATA_OK)
        return host_fail(h, code);
    if (b->grant.answer != STRATA_OP_RUN)
        return host_error(h, STRATA_DENIED, "see: strata pending",
                          "the spend %s waits for an operator", b->key);
    return 0;
}

/* The money is gone by now, so a failure here must not cost the answer too. */
static void end_spend(struct host *h, struct start *s)
{
    struct work_budget *b = &s->client->budget;
    uint64_t cost = s->child.process.error != 0 ? 0 : work_budget_cost(b);
    bool was_stopped = child_was_stopped(&s->child);
    if (b->name != NULL && was_stopped && !work_cost_is_known(cost, was_stopped))
        cost = work_budget_assume(b, b->command);

    for (enum cost_measure m = 0; m < COST_MEASURES; m++) {
        uint64_t *sum = &s->client->costs[m];
        s->client->has_cost[m] |= b->costs.found[m];
        if (__builtin_add_overflow(*sum, agent_costs_sum(&b->costs, m), sum))
            *sum = STRATA_AMOUNT_MAX;
    }

    bool is_booked = work_budget_end(b, cost) == STRATA_OK && cost != STRATA_AMOUNT_NONE;
    if (b->name != NULL && !is_booked)
        host_warn(h,
                  "no cost in the unit of the budget was recorded; to record it: strata spend "
                  "settle %s COST",
                  b->key);
}

/* --- one start -------------------------------------------------------------------------------- */

/* A client may ignore the signal that was passed on to it. */
static void tick(void *arg)
{
    struct start *s = arg;
    s->child.stop |= st_process_was_asked_to_end();
    s->client->progress(s->client->arg, st_clock_ms(ST_CLOCK_AWAKE) - s->began_ms);
}

static void see_output(void *arg, int stream, struct st_str bytes)
{
    struct start *s = arg;
    s->printed_size += bytes.n;
    s->child.stop |= s->printed_size > PRINTED_SIZE_MAX;
    if (stream == 1)
        headless_result_add(&s->result, bytes, out_now_ms());
}

static void run_child(struct host *h, struct start *s)
{
    struct plan_client *client = s->client;
    const struct work_budget *b = &client->budget;
    const char *amount = host_format(h, "STRATA_AMOUNT=%s", strata_amount_text(b->amount).text);
    const char *variables[] = {b->amount_is_fixed ? amount : NULL, NULL};
    struct headless_command command = plan_command(h, client);

    s->child = (struct child){
        .process = {.argv = (const char *const *)command.argv,
                    .environment = {variables, (const char *const *)command.environment},
                    .dir = h->dir},
        .timeout_ms = client->timeout_ms,
        .tick = tick,
        .see = see_output,
        .tick_arg = s,
        .tick_ms = TICK_MS,
        .failure_stops = true,
        .success_stops = true,
        .silent = true,
        .keep = PLAN_ANSWER_SIZE_MAX + 1,
        .costs = &client->budget.costs,
    };
    s->began_ms = st_clock_ms(ST_CLOCK_AWAKE);
    s->result.started = client->client;
    client->starts++;

    agent_costs_begin(&client->budget.costs);
    (void)child_run(h, &s->child);
    agent_costs_end(&client->budget.costs);
    headless_result_end(&s->result, s->child.process.status);

    client->progress(client->arg, UINT64_MAX);
    headless_command_release(&command);
}

/* What the client says about its failure, on one line. */
static const char *complaint_of(struct host *h, const struct start *s)
{
    if (s->result.error[0] != '\0')
        return s->result.error;

    const struct st_buf *printed = s->child.err.n > 0 ? &s->child.err : &s->child.out;
    struct st_str last = ST_STR("it printed nothing");
    struct st_str line;
    for (struct st_str rest = st_buf_str(printed); st_line_next(&rest, &line);)
        if (st_line_trim(line).n > 0)
            last = line;
    return host_format(h, "%s", say_cut(last.p, last.n, HEADLESS_ERROR_SIZE).text);
}

static int judge_end(struct host *h, const struct start *s)
{
    const struct st_process *process = &s->child.process;
    const char *name = s->client->budget.command;

    if (process->forwarded != 0) {
        host_warn(h, "interrupted; nothing was added");
        return STATUS_SIGNAL + process->forwarded;
    }
    if (process->error != 0)
        return host_error(h, STRATA_IO, NULL, "cannot start %s: %s", name,
                          strerror(process->error));
    if (s->child.timed_out)
        return host_error(h, STRATA_TIMEOUT, NOTHING_ADDED "allow more time with --timeout",
                          "%s has not answered within %s", name,
                          say_span(s->child.timeout_ms).text);
    if (s->printed_size > PRINTED_SIZE_MAX)
        return host_error(h, STRATA_LIMIT, NOTHING_ADDED "see whether it works by itself",
                          "%s was stopped, because it has printed more than %zu bytes", name,
                          PRINTED_SIZE_MAX);
    if (s->result.cause == CAUSE_USAGE_LIMIT)
        return host_error(h, STRATA_UNAVAILABLE, NOTHING_ADDED "plan later, or with another client",
                          "%s is at its usage limit: %s", name, s->result.error);
    if (s->result.is_at_spending_limit && s->client->budget.dollars_max != 0)
        return host_error(h, STRATA_DENIED, NOTHING_ADDED "raise the budget's limit, or --up-to",
                          "%s has spent its share of the budget before it could answer", name);
    if (process->status != 0 || s->result.failed)
        return host_error(h, STRATA_IO,
                          NOTHING_ADDED "see whether it works by itself, and is logged in; "
                                        "--dry-run prints the command",
                          "%s has failed (exit code %d): %s", name, process->status,
                          complaint_of(h, s));
    return 0;
}

/* A command may state its cost on a line of its own, which is no part of its answer. */
static struct st_str answer_of(struct plan *p, const struct start *s)
{
    struct st_str rest = st_buf_str(s->result.has_answer ? &s->result.answer : &s->child.out);
    bool is_whole = rest.n <= PLAN_ANSWER_SIZE_MAX;
    char *answer = plan_take(p, rest.n, 1);
    size_t size = 0;

    while (rest.n > 0) {
        const char *end = memchr(rest.p, '\n', rest.n);
        struct st_str line =
            st_take_front(&rest, end != NULL ? (size_t)(end - rest.p) + 1 : rest.n);
        if (is_whole && st_text_starts(line, "{\"strata_cost\""))
            continue;

        memcpy(answer + size, line.p, line.n);
        size += line.n;
    }
    return (struct st_str){answer, size};
}

/* The client reads our standard input, from which the person has yet to answer. So that comes back. */
static int ask_once(struct host *h, struct plan_client *client, struct plan *p, const char *prompt,
                    struct st_str *answer)
{
    int own_input = st_input_keep();
    int status = 0;
    if (own_input < 0 || !st_input_replace(prompt))
        status = host_error(h, STRATA_IO, NULL, "cannot give the plan to the client: %s",
                            strerror(errno));
    if (status == 0)
        status = begin_spend(h, client);

    if (status == 0) {
        struct start s = {.client = client};
        headless_result_begin(&s.result);
        s.result.answer_size_max = PLAN_ANSWER_SIZE_MAX;
        run_child(h, &s);
        end_spend(h, &s);

        status = judge_end(h, &s);
        *answer = answer_of(p, &s);
        headless_result_release(&s.result);
        child_release(&s.child);
    }

    st_input_restore(own_input);
    return status;
}

/* --- a question ------------------------------------------------------------------------------- */

int plan_ask(struct host *h, struct plan_client *client, struct plan *p, const char *prompt,
             bool (*read)(struct plan *p, struct st_str answer))
{
    const char *name = client->budget.command;
    struct st_str answer = {0};
    int status = ask_once(h, client, p, prompt, &answer);
    if (status != 0 || read(p, answer))
        return status;

    host_note(h, "the answer has %s, which %s gets once; the first: %s",
              say_count(p->fault_count, "error", "errors").text, name, p->faults[0]);
    status = ask_once(h, client, p, plan_prompt_again(p, prompt, answer), &answer);
    if (status != 0 || read(p, answer))
        return status;

    for (size_t i = 1; i < p->fault_count; i++)
        host_warn(h, "in the second answer: %s", p->faults[i]);
    return host_error(h, STRATA_INVALID,
                      NOTHING_ADDED "try again, perhaps with a stronger model or a shorter plan",
                      "the second answer of %s is refused too: %s", name, p->faults[0]);
}
