/* task_text.c - what people and agents read about a task. */
#include "actions/output/task_output.h"

#include "actions/output/job_instructions.h"
#include "actions/output/plan_context.h"
#include "actions/output/recurring_output.h"
#include "engine/causal/task_fields.h"

#include <inttypes.h>
#include <stdlib.h>

/* A briefing has to fit into an agent's context; `show` and --json have more. */
#define COMMENTS_SHOWN     10
#define COMMENT_SIZE_SHOWN 2000
#define PATHS_SHOWN        20
#define READY_SHOWN        10

/* Further lines may hold a check's output, or commands to copy. The bar keeps them from posing as ours.
 * The last line stays open. */
static void put_lines(FILE *f, struct st_str rest)
{
    struct st_str line = st_take_until(&rest, '\n');
    out_put_text(f, line.p, line.n, 0);
    while (rest.n > 0) {
        line = st_take_until(&rest, '\n');
        (void)fputs("\n         | ", f);
        out_put_text(f, line.p, line.n, 0);
    }
}

void out_put_field(FILE *f, const char *name, const char *text, size_t size)
{
    if (size == 0)
        return;

    (void)fprintf(f, "%-10s ", name);
    put_lines(f, (struct st_str){text, size});
    (void)fputc('\n', f);
}

void out_put_reason(FILE *f, const strata_task *t)
{
    bool was_sent_back = strata_task_value(t, "sent_back")[0] != '\0';
    out_put_field(f, was_sent_back ? "not landed" : "reason", t->reason, strlen(t->reason));
}

void out_put_checkpoint_origin(FILE *f, const strata_task_details *d)
{
    out_put_origin(f, out_now_ms(), d->checkpoint_by, "", d->checkpoint_ms, false);
}

void out_put_progress(FILE *f, const strata_task_details *d)
{
    const strata_task *t = &d->task;
    if (d->result_is_newer)
        out_put_field(f, "result", t->result, t->result_size);

    if (t->checkpoint_size > 0) {
        (void)fputs("checkpoint ", f);
        put_lines(f, (struct st_str){t->checkpoint, t->checkpoint_size});
        (void)fputs("  (", f);
        out_put_checkpoint_origin(f, d);
        (void)fputs(d->result_is_newer ? ", before the result)\n" : ")\n", f);
    }

    if (!d->result_is_newer)
        out_put_field(f, "result", t->result, t->result_size);
}

static void put_command(FILE *f, const char *name, const char *purpose, const char *command)
{
    if (command[0] == '\0')
        return;

    (void)fprintf(f, "%-10s %s: ", name, purpose);
    out_put_text(f, command, strlen(command), 0);
    (void)fputc('\n', f);
}

bool out_put_rules(FILE *f, const char *before, const strata_rules *r)
{
    const uint64_t values[] = {r->review, r->term_ms, r->timeout_ms, r->attempts, r->at_once};
    static const char *const names[] = {"review", "lease", "timeout", "attempts", "at once"};
    char words[sizeof names / sizeof *names][OUT_AGE_SIZE];
    bool any = false;
    (void)snprintf(words[0], OUT_AGE_SIZE, "%s", r->review == STRATA_YES ? "yes" : "no");
    out_span(r->term_ms, words[1]);
    out_span(r->timeout_ms, words[2]);
    (void)snprintf(words[3], OUT_AGE_SIZE, "%" PRIu64, r->attempts);
    (void)snprintf(words[4], OUT_AGE_SIZE, "%" PRIu64, r->at_once);
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (values[i] != 0)
            (void)fprintf(f, "%s%s: %s", any ? ", " : before, names[i], words[i]);
        any = any || values[i] != 0;
    }
    (void)fputs(any ? "\n" : "", f);
    return any;
}

static void put_comments(FILE *f, const strata_task_details *d, bool all)
{
    size_t first =
        all || d->comment_count <= COMMENTS_SHOWN ? 0 : d->comment_count - COMMENTS_SHOWN;
    if (first > 0)
        (void)fprintf(f, "comments   %zu earlier ones: strata comment %s\n", first, d->task.id);
    for (size_t i = first; i < d->comment_count; i++) {
        const strata_comment *c = &d->comments[i];
        (void)fputs("comment    ", f);
        out_put_origin(f, out_now_ms(), c->author, "", c->time_ms, false);
        (void)fputs(": \"", f);
        if (all)
            put_lines(f, st_str_of(c->text));
        else
            out_put_text(f, c->text, strlen(c->text), COMMENT_SIZE_SHOWN);
        (void)fputs("\"\n", f);
    }
}

static void put_paths(FILE *f, const char *lines)
{
    for (int i = 0; i < PATHS_SHOWN && *lines != '\0'; i++) {
        size_t n = strcspn(lines, "\n");
        out_put_field(f, "", lines, n);
        lines += n + (lines[n] != '\0');
    }
    if (*lines != '\0')
        out_put_field(f, "", "and more", strlen("and more"));
}

static void put_left(FILE *f, const strata_task_details *d)
{
    (void)fprintf(f, "left by    %s\nwhy        %s\n", out_excerpt(d->left_by).text,
                  out_excerpt(d->left_why).text);
    if (d->left_paths[0] != '\0')
        (void)fputs("reserved   these paths go with the task:\n", f);
    put_paths(f, d->left_paths);
    if (d->uncommitted[0] != '\0')
        (void)fprintf(f, "changes    uncommitted in %s, where other agents may work too:\n",
                      out_excerpt(d->left_tree).text);
    put_paths(f, d->uncommitted);
}

static void put_plain_fields(FILE *f, const strata_task *t)
{
    for (size_t i = 0; i < st_task_field_count; i++) {
        const strata_task_field *field = &st_task_fields[i];
        if ((field->flags & STRATA_FIELD_PLAIN) == 0)
            continue;

        const char *text = strata_task_value(t, field->name);
        if (text[0] == '\0')
            continue;

        char span[OUT_AGE_SIZE];
        if (field->type == STRATA_FIELD_DURATION) {
            out_span(strtoull(text, NULL, 10), span);
            text = span;
        }

        /* A span names its unit, so the label does not. */
        char label[STRATA_TASK_SIZE];
        size_t size = strlen(field->name);
        if (out_ends_with(field->name, "_ms"))
            size -= strlen("_ms");
        (void)snprintf(label, sizeof label, "%.*s", (int)size, field->name);
        out_put_field(f, label, text, strlen(text));
    }
}

void out_put_briefing(FILE *f, const strata_task_details *d, bool all,
                      const struct st_job_note *job)
{
    put_plain_fields(f, &d->task);
    plan_context_put_pointer(f, &d->task, job_interface(job));
    out_put_recurrence(f, &d->task, job);
    (void)out_put_rules(f, "rules      ", &d->rules);
    if (d->rules.review == STRATA_YES && !d->task.finished && !strata_task_is_landing(&d->task))
        (void)fputs(
            "review     once the work is submitted, another agent or an operator must accept it\n",
            f);

    /* With `all`, the caller prints the reason itself. */
    if (!all && strata_task_value(&d->task, "sent_back")[0] != '\0')
        out_put_reason(f, &d->task);

    put_comments(f, d, all);
    bool handed_in = d->task.in_review || strata_task_is_landing(&d->task);
    if (d->left_by[0] != '\0' && !d->task.finished && !handed_in)
        put_left(f, d);

    out_put_field(f, "reviewer", d->reviewer, strlen(d->reviewer));
    put_command(f, "diff", "to see the work", d->diff_command);
    put_command(f, "first", "to get the work that has landed", d->update_command);
    for (size_t i = 0; i < d->missing_count; i++) {
        const strata_commit *c = &d->missing[i];
        char command[OUT_COMMAND_SIZE];
        out_commit_command(c, command);
        (void)fprintf(
            f, "missing    this worktree lacks the commit of task %s%s%s; to get it: %s\n", c->task,
            c->branch[0] != '\0' ? " on " : "", out_excerpt(c->branch).text, command);
    }
    put_command(f, "bring", "to bring the uncommitted changes into this worktree",
                d->bring_command);
}

#define APPEND(sentence, ...)                                                                      \
    (void)snprintf((sentence).text + strlen((sentence).text),                                      \
                   sizeof(sentence).text - strlen((sentence).text), __VA_ARGS__)

struct out_sentence out_effects(const strata_task_details *d)
{
    struct out_sentence out = {""};
    size_t ready = 0;
    for (size_t i = 0; i < d->effect_count; i++)
        if (!d->effects[i].group && ++ready <= READY_SHOWN)
            APPEND(out, "%s%s", ready > 1 ? ", " : "", d->effects[i].id);
    if (ready > 0)
        APPEND(out, "%s %s ready now", ready > READY_SHOWN ? " and more" : "",
               ready > 1 ? "are" : "is");
    for (size_t i = 0; i < d->effect_count; i++) {
        const strata_task *t = &d->effects[i];
        if (t->group)
            APPEND(out, "%sgroup %s is %s", out.text[0] != '\0' ? "; " : "", t->id,
                   out_task_state(t).text);
    }
    return out;
}

/* Idle agents ask often, and the search only improves a message. */
#define BOTTLENECK_TASKS_MAX 500

struct out_sentence out_bottleneck(strata *s)
{
    struct out_sentence out = {""};
    uint64_t count;
    strata_task t;
    bool exact;
    if (strata_task_bottleneck_within(s, BOTTLENECK_TASKS_MAX, &t, &count, &exact) != STRATA_OK ||
        count == 0)
        return out;

    /* The parts of a rule are a pattern. They wait for ever, and no agent can help that. */
    const strata_recurrence *recurrence = strata_task_recurrence(&t);
    if (recurrence != NULL && recurrence->is_rule)
        return out;

    char left[OUT_AGE_SIZE];
    out_span(t.left_ms, left);
    APPEND(out, ". Task %s blocks %s%" PRIu64 " task%s): it is %s", t.id,
           exact ? "the most (" : "others (at least ", count, count == 1 ? "" : "s",
           t.group && t.waits > 0 && strata_task_stage(&t) == STRATA_STAGE_WAITING
               ? "a group without open subtasks"
               : out_task_state(&t).text);
    if (strata_task_stage(&t) == STRATA_STAGE_CLAIMED)
        APPEND(out, " by %s (%s)", out_holder(t.holder), strata_agent_presence(s, t.holder).text);
    else if (t.in_review)
        APPEND(out, ", until another agent or an operator runs `strata accept %s`", t.id);
    else if (t.finished)
        APPEND(out, ", until it is reopened or cancelled");
    else if (t.agent[0] != '\0')
        APPEND(out, ", for %s (%s)", out_excerpt(t.agent).text,
               strata_agent_presence(s, t.agent).text);
    if (t.left_ms > 0)
        APPEND(out, ". Without a heartbeat from that agent, it is free in %s", left);
    return out;
}
