/* task_grant.c - what follows when the ledger has granted a claim: the task's rules are applied. */
#include "api/tasks/task_duplicates.h"
#include "api/tasks/task_pauses.h"
#include "engine/core/stored_phrases.h"

#include <inttypes.h>
#include <stdio.h>

enum st_code st_grant_read(strata *s, struct st_grant *g)
{
    const char *entity = g->claim.name;
    struct st_str left = {0}, ahead = {0};
    struct st_attribute a;
    enum st_code code = st_task_rules(s, entity, &g->rules);
    if (code == ST_OK)
        code = st_task_shown(s, entity, "left", &left, &a);
    if (code == ST_OK)
        code = st_task_shown(s, entity, "ahead", &ahead, &a);
    if (code == ST_OK && g->rules.attempts != 0)
        code = st_task_shown_number(s, entity, "retries", &g->retries, NULL);
    if (code == ST_OK && !g->goes_on)
        code = st_task_is_paused(s, entity, &g->paused);
    g->left = left.n > 0;
    g->was_ahead = ahead.n > 0;

    struct st_task t;
    if (code == ST_OK)
        code = st_task_summary(s, entity, &t);
    g->shares_key = code == ST_OK && t.twin.shares_key;
    return code;
}

int st_grant_give_back(strata *s, const struct st_grant *g, int why)
{
    strata_error kept = s->error;
    int code = st_claims_release(s, g->claim.name, g->claim.token);
    /* A conflict: the term is over already, and another agent has the task. */
    if (code == STRATA_OK || code == STRATA_CONFLICT) {
        s->error = kept;
        return why;
    }
    st_lib_fail(s, ST_OUTCOME_UNKNOWN,
                "%s was claimed for you, but could be neither confirmed nor given back (%s)",
                g->claim.name + 1, strata_code_name(code));
    st_lib_hint_format(s, "do not work on it yet: `strata release %s` gives it back",
                       g->claim.name + 1);
    st_lib_recommend(s, "release");
    return STRATA_OUTCOME_UNKNOWN;
}

static int note_loss(strata *s, struct st_grant *g)
{
    const struct st_claim_lost *lost = &g->claim.lost;
    char text[400], id[STRATA_TASK_SIZE];
    if (lost->holder[0] == '\0' || st_lib_is_caller(s, lost->holder, lost->here))
        return STRATA_OK;
    g->left = true;
    if (lost->why != NULL)
        return st_task_leave(s, g->claim.name, lost->holder, lost->here, lost->why);
    snprintf(text, sizeof text, ST_PHRASE_TAKEOVER "%s. Please stop working on it.",
             g->claim.name + 1);
    if (strata_message_send(s, lost->holder, text, STRATA_NUL, true, id) == STRATA_OK)
        st_lib_notice(s, "Strata has sent %s a message that you took over; you need not tell it",
                      lost->holder);
    snprintf(text, sizeof text, "%s took it over (%s: %s)", st_agent_shown(s->agent), lost->holder,
             strata_agent_presence(s, lost->holder).text);
    return st_task_leave(s, g->claim.name, lost->holder, lost->here, text);
}

/* If a rule limits the attempts, a lapse counts as one. Else a task that kills its agents would
 * never fail. */
static int count_lapse(strata *s, const struct st_grant *g)
{
    const struct st_claim *c = &g->claim;
    char reason[200];
    if (g->rules.attempts == 0 || c->lost.why == NULL)
        return STRATA_OK;
    snprintf(reason, sizeof reason, "%s" ST_PHRASE_UNFINISHED " it: %s",
             st_agent_shown(c->lost.holder), c->lost.why);
    if (!st_task_last_attempt(&g->rules, g->retries))
        return st_task_write_retry(s, c->name, g->retries, st_str_of(reason));
    int code = st_task_attempt_failed(s, c->name, c->token, reason);
    if (code != STRATA_OK)
        return code;
    st_lib_fail(s, ST_CONFLICT, "%s has failed in its last attempt: %s", c->name + 1, reason);
    return ST_GRANT_REFUSED;
}

/* A pause may have begun between the choice of the task and the grant. */
static int check_pause(strata *s, const struct st_grant *g)
{
    int code = g->paused ? st_pause_check_task(s, g->claim.name) : STRATA_OK;
    return code == STRATA_TIMEOUT ? ST_GRANT_REFUSED : code;
}

static int check_room(strata *s, const struct st_grant *g)
{
    char entity[1][ST_NUMBERED_SIZE + 1];
    size_t count = 1;
    if (g->rules.at_once == 0)
        return STRATA_OK;
    snprintf(entity[0], sizeof entity[0], "%s", g->claim.name);
    /* Work ahead leaves one place to the tasks that it waits for. */
    int code = st_at_once_filter(s, entity, &count, g->claim.token, g->ahead);
    return code == STRATA_OK && count == 0 ? ST_GRANT_REFUSED : code;
}

/* A process learns only from the grant which of several tasks it gets, and so which term. */
static int correct_term(strata *s, struct st_grant *g)
{
    struct st_claim *c = &g->claim;
    uint64_t usual_ms = g->rules.term_ms != 0 ? g->rules.term_ms : ST_TASK_TERM_MS;
    uint64_t term_ms = g->asked_ms != 0 ? g->asked_ms : usual_ms;
    bool renews_itself = c->run != 0 || (g->by_script && g->asked_ms != 0);
    if (!renews_itself && (term_ms != c->term_ms || term_ms < ST_TERM_SHORT_MS))
        st_leases_schedule(s, term_ms);
    if (term_ms == c->term_ms)
        return STRATA_OK;
    c->deadline = st_lib_deadline(s, term_ms);
    return st_claims_renew(s, c->name, c->token, term_ms);
}

static int note_attempt(strata *s, const struct st_grant *g)
{
    char text[48];
    int code = STRATA_OK;
    if (g->ahead != g->was_ahead)
        code = st_task_note(s, g->claim.name, "ahead", st_str_of(g->ahead ? "yes" : ""));
    if (code != STRATA_OK || g->rules.timeout_ms == 0)
        return code;
    snprintf(text, sizeof text, "%" PRIu64 " %" PRIu64,
             g->ahead ? 0 : s->log.env->wall_ms(s->log.env->ctx), g->claim.token);
    return st_task_note(s, g->claim.name, "attempt", st_str_of(text));
}

int st_grant_keep(strata *s, struct st_grant *g, strata_task_taken *out)
{
    int code = g->shares_key ? st_twins_check_grant(s, g->claim.name) : STRATA_OK;
    if (code == STRATA_OK)
        code = note_loss(s, g);
    if (code == STRATA_OK)
        code = count_lapse(s, g);
    if (code == STRATA_OK)
        code = check_pause(s, g);
    if (code == STRATA_OK)
        code = check_room(s, g);
    if (code == STRATA_OK)
        code = correct_term(s, g);
    if (code == STRATA_OK)
        code = note_attempt(s, g);
    if (code != STRATA_OK)
        return st_grant_give_back(s, g, code);
    if (g->left)
        st_task_inherit_paths(s, g->claim.name);
    snprintf(out->id, sizeof out->id, "%s", g->claim.name + 1);
    out->token = g->claim.token;
    /* The steps since the grant may have waited for long. */
    out->left_ms = st_ledger_term(s->ledger, &(struct st_term){{g->claim.deadline}}).left_ms;
    return STRATA_OK;
}
