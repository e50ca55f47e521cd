/* ledger_trace.c - see ledger_trace.h. */
#include "engine/strong/ledger/ledger_trace.h"

#include "base/os/trace.h"
#include "base/util/alloc.h"
#include "engine/strong/rules/command.h"

static bool only_keeps_books(const struct st_command *c)
{
    return c->kind == ST_CMD_ORIGIN || c->kind == ST_CMD_DESCRIBE || c->kind == ST_CMD_CLAIM_COPIED;
}

/* Why a command about a deadline was submitted; NULL for any other command. */
static const char *cause_of(const struct st_command *c)
{
    switch (c->kind) {
    case ST_CMD_REARM:
    case ST_CMD_LEASE_REARM:
        return "its lease was timed on another clock, and starts again";
    case ST_CMD_EXPIRE:
        return "it was not started in time";
    case ST_CMD_LAPSE:
    case ST_CMD_LEASE_LAPSE:
        return c->deadline.clock != 0 ? "its lease has expired"
                                      : "its holder has ended, or gives way";
    default:
        return NULL;
    }
}

static const char *verdict_words(enum st_verdict verdict)
{
    static const char *const words[] = {
        [ST_VERDICT_DONE] = "accepted",
        [ST_VERDICT_SAME] = "nothing to do",
        [ST_VERDICT_REFUSED] = "refused: its state does not allow it",
        [ST_VERDICT_MISMATCH] = "refused: the key is known with other parameters",
        [ST_VERDICT_STALE] = "refused: the fencing token is stale",
        [ST_VERDICT_HELD] = "refused: another agent holds it",
        [ST_VERDICT_PRUNED] = "refused: the key was pruned",
        [ST_VERDICT_PERSON] = "refused: only an operator may do it",
        [ST_VERDICT_SEALED] = "refused: the ledger is sealed",
        [ST_VERDICT_INVALID] = "refused: over a limit, or not well-formed",
        [ST_VERDICT_SKIPPED] = "not needed: an earlier one was granted",
        [ST_VERDICT_ENDED] = "refused: the task has ended",
    };
    bool is_known = (size_t)verdict < sizeof words / sizeof *words;
    return is_known ? words[verdict] : "unknown verdict";
}

/* A process also records the expiries of other agents. Their keys are not the caller's, so only the
 * token stands for them. The name of a claim is just the ID of a task. */
static struct st_str shown_key(const struct st_command *c)
{
    bool may_be_foreign = cause_of(c) != NULL && st_command_lease(c) != ST_LEASE_CLAIM;
    return may_be_foreign ? ST_STR("") : c->key;
}

static void add_word(struct st_buf *line, struct st_str word)
{
    if (word.n > 0)
        st_buf_add_char(line, ' ');
    st_buf_add_str(line, word);
}

static void trace_command(const struct st_command *c, const struct st_ledger_result *result)
{
    ST_AUTO(st_buf_release) struct st_buf line = {.alloc = st_alloc_libc()};
    const char *class, *lease, *outcome;
    st_command_words(c, &class, &lease, &outcome);

    st_buf_add_text(&line, st_command_name(c->kind));
    add_word(&line, st_str_of(lease));
    add_word(&line, shown_key(c));
    if (cause_of(c) != NULL) {
        st_buf_add_text(&line, " (");
        st_buf_add_text(&line, cause_of(c));
        st_buf_add_char(&line, ')');
    }

    st_buf_add_text(&line, ": ");
    st_buf_add_text(&line, verdict_words(result->verdict));
    if (result->token != 0 && result->verdict == ST_VERDICT_DONE) {
        st_buf_add_text(&line, "; token ");
        st_buf_add_u64(&line, result->token);
    }
    if (result->state != ST_OPERATION_NONE) {
        st_buf_add_text(&line, "; now ");
        st_buf_add_text(&line, st_operation_state_name(result->state));
    }

    if (!line.failed)
        st_trace_line("ledger: %.*s", (int)line.n, line.p);
}

void st_ledger_trace_entry(const struct st_command *commands,
                           const struct st_ledger_result *results, size_t count)
{
    if (!st_trace_is_on())
        return;

    for (size_t i = 0; i < count; i++)
        if (!only_keeps_books(&commands[i]) && results[i].verdict != ST_VERDICT_SKIPPED)
            trace_command(&commands[i], &results[i]);
}
