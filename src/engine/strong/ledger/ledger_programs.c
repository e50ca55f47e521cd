/* ledger_programs.c - see ledger_programs.h. */
#include "engine/strong/ledger/ledger_programs.h"

#include "base/util/text_scan.h"
#include "engine/core/ephemeral.h"
#include "engine/strong/ledger/git_ledger.h"
#include "engine/strong/ledger/ledger_internal.h"
#include "engine/strong/ledger/rewrite.h"
#include "engine/strong/ledger/rewritten_entries.h"

#include <stdio.h>
#include <sys/param.h>

void st_ledger_announce_format(struct st_ledger *s)
{
    s->announces_format = true;
}

/* With a token, an acquire only renews. */
bool st_command_asks_for_grant(const struct st_command *c)
{
    return c->kind == ST_CMD_GRANT || (c->kind == ST_CMD_LEASE_ACQUIRE && c->token == 0);
}

/* --- where the recent entries begin ----------------------------------------------------------- */

static enum st_code read_time(void *time_ms, uint64_t position, const struct st_entry *e)
{
    ST_AUTO(st_buf_release) struct st_buf scratch = st_buf_new();
    struct st_command last;
    (void)position;
    if (st_command_decode(st_entry_command(e, e->count - 1), &scratch, &last) == ST_OK)
        *(uint64_t *)time_ms = last.time_ms;
    return ST_SCAN_STOP;
}

/* Goes back in growing steps, so the cost follows the recent entries and not the whole ledger. */
static enum st_code find_start(struct st_ledger *s, uint64_t since_ms, uint64_t *after)
{
    struct st_chain base = {0}, last = {0};
    enum st_code code = st_chain_base(s, &base);
    if (code == ST_OK)
        code = st_chain_read(s, &last);

    uint64_t time_ms = UINT64_MAX;
    *after = last.position;
    for (uint64_t step = ST_CHAIN_STEP;
         code == ST_OK && *after > base.position && time_ms >= since_ms; step *= 2) {
        *after -= MIN(step, *after - base.position);
        code = st_chain_each(s, *after, read_time, &time_ms);
    }
    return code;
}

/* --- silent machines -------------------------------------------------------------------------- */

struct origin_search {
    uint64_t machine, since_ms;
    bool is_heard;
};

static enum st_code stop_at_origin(void *arg, uint64_t position, const struct st_entry *e)
{
    struct origin_search *search = arg;
    ST_AUTO(st_buf_release) struct st_buf scratch = st_buf_new();
    (void)position;

    for (size_t i = 0; i < e->count && !search->is_heard; i++) {
        struct st_command c;
        if (st_command_decode(st_entry_command(e, i), &scratch, &c) != ST_OK)
            continue;
        bool is_its_entry = c.kind == ST_CMD_ORIGIN && c.machine == search->machine;
        search->is_heard = is_its_entry && c.time_ms >= search->since_ms;
    }
    return search->is_heard ? ST_SCAN_STOP : ST_OK;
}

bool st_machine_is_silent(struct st_ledger *s, uint64_t machine, uint64_t since_ms)
{
    if (since_ms == 0 || machine == 0 || st_ledger_is_own(s, machine))
        return false;

    struct origin_search search = {machine, since_ms, false};
    uint64_t after = 0;
    enum st_code code = find_start(s, since_ms, &after);
    if (code == ST_OK)
        code = st_chain_each(s, after, stop_at_origin, &search);
    return code == ST_OK && !search.is_heard;
}

/* --- requests --------------------------------------------------------------------------------- */

struct request_search {
    struct st_ledger *s;
    struct st_buf live_runs; /* numbers of the processes that hold leases, or that run here */
    st_program_visit *visit;
    void *arg;
};

static enum st_code note_live_run(void *arg, const struct st_lease *lease)
{
    struct request_search *search = arg;
    if (lease->run != 0 && lease->held && st_ledger_lease_holds(search->s, lease))
        st_buf_add(&search->live_runs, &lease->run, sizeof lease->run);
    return search->live_runs.failed ? ST_NO_MEMORY : ST_OK;
}

/* A worker lives on after its agent has ended the claim. Only its own machine can see that. */
static int note_run_file(void *arg, const char *name)
{
    struct request_search *search = arg;
    uint64_t run;
    bool is_run = strlen(name) == 16 && st_parse_hex64(name, &run);
    if (is_run && st_ledger_run_file(search->s, run) == ST_RUN_FILE_LOCKED)
        st_buf_add(&search->live_runs, &run, sizeof run);
    return 0;
}

static enum st_code find_live_runs(struct request_search *search)
{
    const struct st_env *env = search->s->env;
    (void)env->list(env->ctx, search->s->run_dir, note_run_file, search);

    struct st_rules *rules = st_ledger_rules(search->s);
    enum st_code code = st_lease_each(rules, ST_LEASE_LOCK, note_live_run, search);
    return code == ST_OK ? st_claim_held_each(rules, ST_STR(""), note_live_run, search) : code;
}

static bool is_live(const struct request_search *search, uint64_t run)
{
    const uint64_t *runs = (const void *)search->live_runs.p;
    for (size_t i = 0; i < search->live_runs.n / sizeof *runs; i++)
        if (runs[i] == run)
            return true;
    return false;
}

static enum st_code visit_entry(void *arg, uint64_t position, const struct st_entry *e)
{
    const struct request_search *search = arg;
    ST_AUTO(st_buf_release) struct st_buf scratch = st_buf_new();
    char job[ST_NAME_SIZE_MAX + 1] = "";
    struct st_program_request request = {.job = job};
    (void)position;

    for (size_t i = 0; i < e->count; i++) {
        struct st_command c;
        if (st_command_decode(st_entry_command(e, i), &scratch, &c) != ST_OK)
            continue;
        if (c.kind == ST_CMD_ORIGIN)
            request.machine = c.machine;
        if (!st_command_asks_for_grant(&c))
            continue;

        st_tag_read_job(search->s, e, job);
        job[strcspn(job, " ")] = '\0';
        request.time_ms = c.time_ms;
        request.format = st_tag_format(search->s, e);
        request.is_running = c.kind == ST_CMD_LEASE_ACQUIRE && is_live(search, c.run);
        if (request.is_running && c.lease == ST_LEASE_LOCK)
            request.lock = c.key;
        return search->visit(search->arg, &request);
    }
    return ST_OK;
}

enum st_code st_program_requests_each(struct st_ledger *s, uint64_t since_ms,
                                      st_program_visit *visit, void *arg)
{
    struct request_search search = {s, st_buf_new(), visit, arg};
    uint64_t after = 0;
    enum st_code code = find_live_runs(&search);
    if (code == ST_OK)
        code = find_start(s, since_ms, &after);
    if (code == ST_OK)
        code = st_chain_each(s, after, visit_entry, &search);
    st_buf_release(&search.live_runs);
    return code;
}

uint64_t st_dropped_jobs_seen_ms(struct st_ledger *s)
{
    struct st_chain base;
    if (st_chain_base(s, &base) != ST_OK || base.position == 0)
        return 0;
    return st_git_ledger_jobs_pushed_ms(s, base.position);
}

/* --- running work ----------------------------------------------------------------------------- */

struct running_search {
    struct st_ledger *s;
    uint64_t heard_since_ms;
    char *key;
};

static bool may_be_running(struct st_ledger *s, const struct st_operation *o)
{
    if (o->run == 0)
        return st_ledger_term(s, &o->term).state != ST_TERM_PASSED;

    enum st_run_state state = st_ledger_run_state(s, o->machine, o->run, o->token);
    return state == ST_RUN_ALIVE || state == ST_RUN_ELSEWHERE;
}

static enum st_code stop_at_running(void *arg, const struct st_operation *o)
{
    const struct running_search *search = arg;
    if (!may_be_running(search->s, o))
        return ST_OK;
    if (st_machine_is_silent(search->s, o->machine, search->heard_since_ms))
        return ST_OK;

    (void)snprintf(search->key, ST_KEY_SIZE_MAX + 1, "%.*s", (int)o->key.n, o->key.p);
    return ST_SCAN_STOP;
}

enum st_code st_running_key_find(struct st_ledger *s, uint64_t heard_since_ms,
                                 char key[ST_KEY_SIZE_MAX + 1])
{
    struct running_search search = {s, heard_since_ms, key};
    struct st_rules *rules = st_ledger_rules(s);
    key[0] = '\0';
    enum st_code code =
        st_operation_each(rules, ST_OPERATION_GRANTED, ST_STR(""), stop_at_running, &search);
    if (code != ST_OK)
        return code;
    return st_operation_each(rules, ST_OPERATION_EXECUTING, ST_STR(""), stop_at_running, &search);
}

static enum st_code stop_at_lease_of_job(void *arg, const struct st_lease *lease)
{
    const struct running_search *search = arg;
    bool is_of_job = lease->held && st_machine_is_ephemeral(lease->machine);
    if (!is_of_job || !st_ledger_lease_holds(search->s, lease))
        return ST_OK;
    if (st_machine_is_silent(search->s, lease->machine, search->heard_since_ms))
        return ST_OK;

    (void)snprintf(search->key, ST_KEY_SIZE_MAX + 1, "%.*s", (int)lease->name.n, lease->name.p);
    return ST_SCAN_STOP;
}

enum st_code st_job_lease_find(struct st_ledger *s, uint64_t heard_since_ms,
                               char name[ST_KEY_SIZE_MAX + 1])
{
    struct running_search search = {s, heard_since_ms, name};
    struct st_rules *rules = st_ledger_rules(s);
    name[0] = '\0';
    enum st_code code = st_lease_each(rules, ST_LEASE_LOCK, stop_at_lease_of_job, &search);
    if (code != ST_OK)
        return code;
    return st_claim_held_each(rules, ST_STR(""), stop_at_lease_of_job, &search);
}
