/*
 * task_reports.c - ends of tasks that are reported on a copy that does not decide.
 *
 * A report is the attribute `reported` of a task: "WORD TOKEN AGENT\nTEXT". WORD is done, failed or
 * retry. AGENT is "-" if there is none. tasks.h describes the text of a retry. The report travels
 * with the log. The copy that decides submits it to the ledger, and then removes it, whatever
 * the ledger answers. In a cluster, a machine that is cut off reports, and decides once it is back.
 * With a slow ledger, the background process usually decides, and nobody watches. So a refused
 * report becomes a message to its author, and a pending item.
 */
#include "api/tasks/task_reports.h"

#include "api/internal/saved_outcomes.h"
#include "engine/core/agent_address.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static const char *const words[] = {
    [ST_OUTCOME_COMMITTED] = "done", [ST_OUTCOME_FAILED] = "failed", [ST_OUTCOME_RETRY] = "retry"};

/* Parses the first line of a report. False: it is malformed. */
static bool report_head(const char *text, char word[16], uint64_t *token,
                        char agent[ST_AGENT_SIZE_MAX + 1])
{
    word[0] = agent[0] = '\0';
    return sscanf(text, "%15[a-z] %" SCNu64 " %64[A-Za-z0-9._-]", word, token, agent) >= 2;
}

/* The latest report that no removal has seen, lent; its value is "" if there is none. Within a read. */
static int read_report(strata *s, const char *entity, struct st_item *out)
{
    struct st_str shown;
    struct st_attribute a;
    enum st_code code = st_task_shown(s, entity, "reported", &shown, &a);
    *out = (struct st_item){.value = ST_STR("")};
    for (size_t i = 0; code == ST_OK && i < a.count; i++) {
        bool is_later = out->value.n == 0 || st_item_compare_shown(&a.items[i], out, false) > 0;
        if (a.items[i].kind == ST_ITEM_VALUE && is_later)
            *out = a.items[i];
    }
    return st_task_code(s, code);
}

static int reported(strata *s, const char *entity, struct st_str *out)
{
    struct st_item report;
    int code = read_report(s, entity, &report);
    *out = report.value;
    return code;
}

bool st_task_is_reported(const strata_task *t)
{
    char word[16], agent[ST_AGENT_SIZE_MAX + 1];
    uint64_t token;
    return report_head(strata_task_value(t, "reported"), word, &token, agent) && token >= t->token;
}

bool st_task_waits_for_remote(strata *s, const char *id)
{
    if (!st_lib_is_slow(s))
        return false;

    strata_error kept = s->error;
    strata_task t;
    bool waits = strata_task_get(s, id, &t) == STRATA_OK && st_task_is_reported(&t);
    s->error = kept;
    return waits;
}

/* --- reporting -------------------------------------------------------------------------------- */

struct report {
    const char *entity;
    uint64_t token; /* of the claim that it ends */
    struct st_str text;
};

/* A stored report stands, unless it belongs to an earlier claim. A repeated one is stored once. */
static int check_report(strata *s, void *arg)
{
    const struct report *r = arg;
    struct st_str v;
    int code = reported(s, r->entity, &v);
    if (code != STRATA_OK)
        return code;
    char kept[ST_AGENT_SIZE_MAX + 48], word[16], agent[ST_AGENT_SIZE_MAX + 1];
    uint64_t token;
    if (st_str_equal(v, r->text))
        return STRATA_EXISTS;
    snprintf(kept, sizeof kept, "%.*s", (int)v.n, v.p);
    if (!report_head(kept, word, &token, agent) || token < r->token)
        return STRATA_OK;
    bool named = agent[0] != '\0' && strcmp(agent, "-") != 0;
    st_lib_fail(s, ST_CONFLICT, "not accepted: %s is reported as %s already%s%s", r->entity + 1,
                word, named ? " by " : "", named ? agent : "");
    if (st_lib_is_slow(s))
        return st_lib_hint(s, "nothing was recorded; the first outcome is saved, and waits for the "
                              "remote. `strata sync` sends it");

    st_lib_hint(s, "nothing was recorded; the coordinator has yet to accept that report: run this "
                   "there, or here after a sync has brought its decision");
    return ST_CONFLICT;
}

static int spell_report(strata *s, const struct st_claim_end *end, struct st_buf *text)
{
    st_buf_add_text(text, words[end->outcome]);
    st_buf_add_char(text, ' ');
    st_buf_add_u64(text, end->token);
    st_buf_add_char(text, ' ');
    st_buf_add_line(text, st_task_submitter(s->agent));
    return st_lib_fit(s, "report", (struct st_str){end->result, end->result_size},
                      ST_VALUE_SIZE_MAX - text->n, text);
}

int st_task_may_report(strata *s, const struct st_claim_end *end)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    int code = spell_report(s, end, &text);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    code = check_report(s, &(struct report){end->name, end->token, st_buf_str(&text)});
    st_lib_end(s);
    return code == STRATA_EXISTS ? STRATA_OK : code;
}

int st_task_report(strata *s, const struct st_claim_end *end)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    int code = spell_report(s, end, &text);
    if (code != STRATA_OK)
        return code;

    struct report x = {end->name, end->token, st_buf_str(&text)};
    struct st_op op = st_task_op(ST_OP_SET, end->name, "reported", x.text);
    struct st_record r = st_task_record(s, &op, 1);
    code = st_lib_append(s, &r, check_report, &x, 0);
    return code == STRATA_EXISTS ? STRATA_OK : code;
}

/* Another replica may be sending its own report. And one with a token ends an agent's work. */
static int check_withdrawal(strata *s, void *entity)
{
    struct st_item report;
    int code = read_report(s, entity, &report);
    if (code != STRATA_OK)
        return code;

    struct st_str rest = report.value;
    (void)st_take_until(&rest, ' ');
    bool has_token = !st_text_starts(rest, "0 ");
    bool is_own = report.dot.writer.replica == s->log.identity.replica;
    return is_own && !has_token ? STRATA_OK : STRATA_CONFLICT;
}

int st_task_report_withdraw(strata *s, const char *entity)
{
    struct st_op op = st_task_op(ST_OP_UNSET, entity, "reported", st_str_of(NULL));
    struct st_record r = st_task_record(s, &op, 1);
    return st_lib_append(s, &r, check_withdrawal, (void *)entity, 0);
}

/* --- deciding --------------------------------------------------------------------------------- */

/* Of the message about a refusal. */
#define SENDER "strata"

/* Checks that the decided report is still the stored one. A newer report must stay. */
static int check_decided(strata *s, void *arg)
{
    const struct report *x = arg;
    struct st_str v;
    int code = reported(s, x->entity, &v);
    return code != STRATA_OK || st_str_equal(v, x->text) ? code : STRATA_EXISTS;
}

/* Whether the ledger already has this end: a process submitted it, and died before it removed the
 * report. */
static bool is_kept(strata *s, const struct st_claim_end *end)
{
    struct st_claim_kept kept;
    strata_error error = s->error;
    bool is = st_claims_kept(s, end->name, &kept) == STRATA_OK &&
              kept.outcome == st_claim_outcome_of(end->outcome) &&
              (end->token == 0 || end->token == kept.token) &&
              st_str_equal(kept.result, (struct st_str){end->result, end->result_size});
    s->error = error;
    return is;
}

/* A report without a token is accepted only if no agent has claimed the task. But on a Git remote,
 * each tick in a view is a report. So there it is enough that the task is free, as for `done`. */
static int report_unclaimed(strata *s, const struct st_claim_end *end)
{
    struct st_claim claim;
    int code = st_task_complete_reopening(s, end->name);
    if (code == STRATA_OK)
        code = st_claims_look(s, end->name, &claim);
    if (code != STRATA_OK)
        return code;
    return claim.token == 0 || st_ledger_traits(s->ledger).is_slow
               ? st_claims_finish(s, end)
               : st_lib_fail(s, ST_CONFLICT,
                             "%s was claimed meanwhile, so the outcome reported without a claim "
                             "was not accepted",
                             end->name + 1);
}

/* *out borrows from `text`. */
static bool report_parse(const char *text, bool last, struct st_claim_end *out,
                         char agent[ST_AGENT_SIZE_MAX + 1])
{
    char word[16];
    const char *rest = strchr(text, '\n');
    size_t i = 0;
    if (rest == NULL || !report_head(text, word, &out->token, agent))
        return false;
    while (i < sizeof words / sizeof *words && strcmp(word, words[i]) != 0)
        i++;
    out->outcome = (enum st_outcome)i;
    struct st_str reason = st_str_of(rest + 1);
    uint64_t unused;
    if (out->outcome == ST_OUTCOME_RETRY && last) {
        st_task_retry_parse(reason, &unused, &reason);
        out->outcome = ST_OUTCOME_FAILED;
    }
    out->result = reason.p;
    out->result_size = reason.n;
    return i < sizeof words / sizeof *words;
}

/* What tells the operator and the author of a refused report. Several machines may decide one report, so
 * the fact has nothing but the report. */
struct refusal_notice {
    char attribute[ST_NUMBERED_SIZE + 24];
    struct st_buf fact, message;
    struct st_address to; /* "": the report names no agent */
};

static void refusal_notice_release(struct refusal_notice *n)
{
    st_buf_release(&n->fact);
    st_buf_release(&n->message);
}

/* False: the report cannot be read. */
static bool spell_notice(const struct report *x, const char *refusal, struct refusal_notice *out)
{
    char agent[ST_AGENT_SIZE_MAX + 1];
    struct st_claim_end end = {0};
    if (!report_parse(x->text.p, true, &end, agent)) /* to the reader, a retry is a failure */
        return false;

    bool done = end.outcome == ST_OUTCOME_COMMITTED;
    const char *id = x->entity + 1;
    const char *author = strcmp(agent, "-") != 0 ? agent : "";
    if (st_agent_check(st_str_of(author)) == ST_OK)
        out->to = st_agent_address(author);
    snprintf(out->attribute, sizeof out->attribute, "%s/%" PRIu64, id, end.token);
    st_buf_printf(&out->fact, "%s%s\n%s", author, done ? "" : " failed", end.result);
    st_buf_printf(&out->message,
                  "Your `%s` of task %s was saved offline, and then refused (%s). Undo nothing. "
                  "The operator sees your text in `strata pending`; say where your work is with "
                  "`strata comment %s \"...\"`.",
                  done ? "done" : "fail", id, refusal, id);
    return true;
}

/* One record removes the report and tells of its refusal, so that a crash cannot lose the news. */
static int report_end(strata *s, struct report *x, const char *refusal)
{
    ST_AUTO(refusal_notice_release)
    struct refusal_notice notice = {.fact = st_buf_new(), .message = st_buf_new()};
    bool tells = refusal != NULL && st_lib_is_slow(s) && spell_notice(x, refusal, &notice);
    if (notice.fact.failed || notice.message.failed)
        return st_lib_no_memory(s);

    struct st_op ops[5];
    size_t count = 0;
    if (notice.to.text[0] != '\0') {
        ops[count++] = st_task_op(ST_OP_SET, NULL, "to", st_str_of(notice.to.text));
        ops[count++] = st_task_op(ST_OP_SET, NULL, "message", st_buf_str(&notice.message));
    }
    ops[count++] = st_task_op(ST_OP_UNSET, x->entity, "reported", st_str_of(NULL));
    if (refusal != NULL)
        ops[count++] = st_task_op(ST_OP_SET, x->entity, "refused", st_str_of(refusal));
    if (tells)
        ops[count++] = st_task_op(ST_OP_SET, ST_LATE_RESULTS_ENTITY, notice.attribute,
                                  st_buf_str(&notice.fact));

    /* The agent whose command has found the report is not the sender. */
    struct st_record r = {.agent = st_str_of(tells ? SENDER : s->agent),
                          .ops = ops,
                          .op_count = count,
                          .new_count = ops[0].new_entity};
    int code = st_lib_append(s, &r, check_decided, x, STRATA_NO_FLUSH);
    return code == STRATA_EXISTS ? STRATA_OK : code; /* another process has decided, too */
}

/* The ledger's refusal speaks of the claim as it is now. The author reads it later, and needs to know
 * what has happened to the task. */
int st_report_explain_lost_claim(strata *s, const struct st_claim_end *end)
{
    const char *id = end->name + 1;
    struct st_claim claim;
    const char *why = st_task_loss(s, end->name);
    if (why != NULL)
        return st_lib_fail(s, ST_CONFLICT, "%s lost task %s meanwhile: %.300s", s->agent, id, why);

    int code = st_claims_look(s, end->name, &claim);
    if (code != STRATA_OK)
        return code;
    if (claim.token == end->token && claim.outcome == ST_CLAIM_RETRY)
        return st_lib_fail(s, ST_CONFLICT, "task %s was released meanwhile", id);
    if (st_claim_is_over(claim.outcome))
        return st_lib_fail(s, ST_CONFLICT, "task %s was ended as %s by %s meanwhile", id,
                           st_claim_outcome_name(claim.outcome), st_agent_shown(claim.holder));
    if (claim.held)
        return st_lib_fail(s, ST_CONFLICT, "task %s was claimed by %s meanwhile", id,
                           st_agent_shown(claim.holder));
    return st_lib_fail(s, ST_CONFLICT, "task %s was claimed again meanwhile, and is free now", id);
}

static int submit(strata *s, const struct st_claim_end *end)
{
    return end->token != 0 ? st_claims_finish(s, end) : report_unclaimed(s, end);
}

/* The push may have brought a cancellation. If that stands, the ledger's "yes" is of no use. */
static int refuse_if_cancelled(strata *s, const char *entity)
{
    struct st_task_now now;
    int code = st_task_mirror_all(s);
    if (code == STRATA_OK)
        code = st_task_as_logged(s, entity, &now);
    if (code == STRATA_OK && st_task_is(&now.t, ST_TASK_CANCELLED))
        return st_task_over(s, &now.t);
    return code;
}

/* In a cluster, a report is left to its machine for a while. Within a read. */
static bool is_for_another(strata *s, const char *entity)
{
    struct st_item report;
    if (!strata_ledger_is_shared(s) || read_report(s, entity, &report) != STRATA_OK ||
        report.value.n == 0)
        return false;
    return report.dot.writer.replica != s->log.identity.replica &&
           s->log.env->wall_ms(s->log.env->ctx) < report.time.ms + ST_RECORDS_OVERDUE_MS;
}

int st_report_decision_read(strata *s, const char *entity, struct st_arena *arena,
                            struct st_report_decision *out)
{
    struct st_str v;
    uint64_t retried;
    strata_rules rules;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    if (is_for_another(s, entity))
        return st_lib_end_with(s, ST_OK);
    code = st_task_code(s, st_task_shown_number(s, entity, "retries", &retried, NULL));
    if (code == STRATA_OK)
        code = st_task_code(s, st_task_rules(s, entity, &rules));
    if (code == STRATA_OK)
        code = reported(s, entity, &v);
    if (code != STRATA_OK || v.n == 0) {
        st_lib_end(s);
        return code;
    }

    out->entity = out->end.name = st_arena_text(arena, st_str_of(entity));
    out->text = st_arena_text(arena, v);
    st_lib_end(s);
    if (out->entity == NULL || out->text == NULL)
        return st_lib_no_memory(s);
    out->is_readable =
        report_parse(out->text, st_task_last_attempt(&rules, retried), &out->end, out->agent);
    return STRATA_OK;
}

int st_report_decision_submit(strata *s, const struct st_report_decision *d)
{
    if (!d->is_readable)
        return st_lib_fail(
            s, ST_CONFLICT,
            "the outcome that another replica reported for this task cannot be read");

    struct st_acting reporter = st_act_as(s, d->agent);
    int code = st_lib_is_slow(s) ? st_task_check_saved_end(s, &d->end) : STRATA_OK;
    if (code == STRATA_OK)
        code = submit(s, &d->end);
    st_acting_end(&reporter);
    return code;
}

int st_report_decision_end(strata *s, const struct st_report_decision *d, int code)
{
    if (code == STRATA_CONFLICT && d->is_readable && is_kept(s, &d->end))
        code = STRATA_OK;
    if (code == STRATA_OK && st_lib_is_slow(s))
        code = refuse_if_cancelled(s, d->entity);
    if (code != STRATA_OK && code != STRATA_CONFLICT)
        return code;

    char refusal[sizeof s->error.message];
    snprintf(refusal, sizeof refusal, "%s", s->error.message);
    struct report x = {.entity = d->entity, .text = st_str_of(d->text)};
    return report_end(s, &x, code == STRATA_OK ? NULL : refusal);
}
