/* receipts.c - see receipts.h. A receipt is an empty file, whose name is a hash of what it says. */
#include "engine/strong/ledger/receipts.h"

#include "base/os/file_replace.h"
#include "engine/strong/ledger/git_engine.h"
#include "engine/strong/ledger/rewritten_entries.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#define TWINS_FILE "twins"
#define NAME_SIZE  16

/* A sweep reads all leases, so only one request in so many pays for it. */
#define SWEEP_REQUESTS 64
/* No row names the receipt of a request that is under way, and none takes this long. */
#define SWEEP_AGE_MS (60ull * 60 * 1000)

enum receipt_kind { OF_TOKEN, OF_REQUEST, OF_RUN };

static uint64_t name_of(enum receipt_kind kind, uint64_t number, struct st_str agent)
{
    const uint64_t parts[] = {kind, number, agent.n > 0 ? st_checksum(agent.p, agent.n) : 0};
    return st_checksum(parts, sizeof parts);
}

static uint64_t token_name(uint64_t token)
{
    return name_of(OF_TOKEN, token, ST_STR(""));
}

static uint64_t run_name(uint64_t run)
{
    return name_of(OF_RUN, run, ST_STR(""));
}

static struct st_pathname directory(const struct st_ledger *s)
{
    return st_path_in(st_file_of(s->order)->state_dir, ST_GIT_LEDGER_DIR "/receipts");
}

static struct st_pathname path_of(const struct st_ledger *s, uint64_t name)
{
    return st_path_in(directory(s).text, "%016" PRIx64, name);
}

static bool is_kept(const struct st_ledger *s, uint64_t name)
{
    return st_exists(path_of(s, name).text);
}

/* Returns 0, or a negative errno. */
static int keep(const struct st_ledger *s, uint64_t name)
{
    const struct st_env *env = s->env;
    if (is_kept(s, name))
        return 0;

    (void)env->mkdir(env->ctx, directory(s).text);
    int fd = env->open(env->ctx, path_of(s, name).text, ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (fd < 0)
        return fd;
    st_fd_close(&fd);
    return env->sync_directory(env->ctx, directory(s).text);
}

static bool are_used(struct st_ledger *s)
{
    return st_machine_numbers(s) != NULL;
}

/* --- grants without a receipt ----------------------------------------------------------------- */

static bool precedes_twins(const struct st_ledger *s, uint64_t token)
{
    uint64_t last = 0;
    struct st_pathname path = st_path_in(directory(s).text, TWINS_FILE);
    int size = st_read_start(s->env, path.text, &last, sizeof last);
    return size == -ENOENT || (size == sizeof last && token <= last);
}

static bool asks_for_grant(const struct st_command *c)
{
    return c->kind == ST_CMD_LEASE_ACQUIRE || c->kind == ST_CMD_RESERVE || c->kind == ST_CMD_GRANT;
}

bool st_receipt_is_needed(struct st_ledger *s, const struct st_entry *entry)
{
    struct st_command c;
    bool has_origin = st_command_decode(st_entry_command(entry, 0), &s->scratch, &c) == ST_OK &&
                      c.kind == ST_CMD_ORIGIN;
    if (!has_origin || !st_ledger_is_own(s, c.machine))
        return false;

    for (size_t i = 1; i < entry->count; i++)
        if (st_command_decode(st_entry_command(entry, i), &s->scratch, &c) == ST_OK &&
            asks_for_grant(&c))
            return true;
    return false;
}

enum st_code st_receipts_require(struct st_ledger *s, const struct st_head *head)
{
    struct st_pathname path = st_path_in(directory(s).text, TWINS_FILE);
    if (st_exists(path.text))
        return ST_OK;

    uint64_t last = head->generation << ST_TOKEN_NUMBER_BITS | head->number;
    (void)s->env->mkdir(s->env->ctx, directory(s).text);
    return st_file_put(s->env, path.text, (struct st_str){(const char *)&last, sizeof last}, true,
                       s->fault);
}

/* --- judging ---------------------------------------------------------------------------------- */

bool st_receipt_shows_lease(struct st_ledger *s, const struct st_lease *lease)
{
    /* The receipt of the token is written before that of the request is removed. So it is read later. */
    return !are_used(s) || precedes_twins(s, lease->token) ||
           is_kept(s, name_of(OF_REQUEST, lease->since_ms, lease->holder)) ||
           is_kept(s, token_name(lease->token));
}

bool st_receipt_shows_end(struct st_ledger *s, uint64_t run, uint64_t token)
{
    if (!are_used(s) || is_kept(s, run_name(run)))
        return true;

    /* A process that writes no receipts ends a run by removing its file. */
    return precedes_twins(s, token) && !is_kept(s, token_name(token));
}

/* --- sweeping --------------------------------------------------------------------------------- */

struct receipt_sweep {
    struct st_ledger *s;
    struct st_buf needed; /* names */
    uint64_t old_ns;
};

static void add_needed(struct receipt_sweep *w, uint64_t name)
{
    st_buf_add(&w->needed, &name, sizeof name);
}

static enum st_code add_of_lease(void *sweep, const struct st_lease *lease)
{
    bool may_be_revived = lease->kind == ST_LEASE_CLAIM && lease->outcome == ST_CLAIM_NONE;
    if (!lease->held && !may_be_revived)
        return ST_OK;

    add_needed(sweep, token_name(lease->token));
    add_needed(sweep, name_of(OF_REQUEST, lease->since_ms, lease->holder));
    add_needed(sweep, run_name(lease->run));
    return ST_OK;
}

static enum st_code add_of_operation(void *sweep, const struct st_operation *o)
{
    add_needed(sweep, token_name(o->token));
    add_needed(sweep, run_name(o->run));
    return ST_OK;
}

static enum st_code find_needed(struct receipt_sweep *w)
{
    static const enum st_operation_state unfinished[] = {
        ST_OPERATION_GRANTED, ST_OPERATION_EXECUTING, ST_OPERATION_IN_DOUBT};
    struct st_rules *rules = st_ledger_rules(w->s);
    enum st_code code = st_ledger_peek(w->s);
    if (code != ST_OK)
        return code;

    for (enum st_lease_kind kind = 0; code == ST_OK && kind < ST_LEASE_NONE; kind++)
        code = st_lease_each(rules, kind, add_of_lease, w);
    for (size_t i = 0; code == ST_OK && i < sizeof unfinished / sizeof *unfinished; i++)
        code = st_operation_each(rules, unfinished[i], ST_STR(""), add_of_operation, w);
    st_ledger_end(w->s);
    return w->needed.failed ? ST_NO_MEMORY : code;
}

static int compare_receipt_names(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(uint64_t));
}

static int remove_if_spent(void *sweep, const char *text)
{
    const struct receipt_sweep *w = sweep;
    const struct st_env *env = w->s->env;
    uint64_t name;
    if (strlen(text) != NAME_SIZE || !st_parse_hex64(text, &name))
        return 0;
    if (bsearch(&name, w->needed.p, w->needed.n / sizeof name, sizeof name,
                compare_receipt_names) != NULL)
        return 0;

    struct st_file_info info;
    struct st_pathname path = path_of(w->s, name);
    if (env->look(env->ctx, path.text, &info) >= 0 && info.changed_ns < w->old_ns)
        (void)env->unlink(env->ctx, path.text);
    return 0;
}

static void sweep_receipts(struct st_ledger *s)
{
    const struct st_env *env = s->env;
    struct receipt_sweep w = {.s = s,
                              .needed = st_buf_new(),
                              .old_ns = (env->wall_ms(env->ctx) - SWEEP_AGE_MS) * ST_NS_PER_MS};
    add_needed(&w, 0); /* qsort() and bsearch() take no null pointer */
    if (find_needed(&w) == ST_OK) {
        qsort(w.needed.p, w.needed.n / sizeof(uint64_t), sizeof(uint64_t), compare_receipt_names);
        (void)env->list(env->ctx, directory(s).text, remove_if_spent, &w);
    }
    st_buf_release(&w.needed);
}

/* --- writing ---------------------------------------------------------------------------------- */

/* 0: the commands ask for no lease. An operation's run file is evidence enough. */
static uint64_t request_name(struct st_str agent, const struct st_command *commands, size_t count)
{
    for (const struct st_command *c = commands; c < commands + count; c++)
        if (asks_for_grant(c) && c->kind != ST_CMD_GRANT)
            return name_of(OF_REQUEST, c->time_ms, agent);
    return 0;
}

enum st_code st_receipt_ask(struct st_ledger *s, struct st_str agent,
                            const struct st_command *commands, size_t count)
{
    uint64_t request = are_used(s) ? request_name(agent, commands, count) : 0;
    int error = request != 0 ? keep(s, request) : 0;
    if (error < 0)
        return st_fail_system(s->fault, error, "cannot write %s", path_of(s, request).text);
    return ST_OK;
}

/* Whoever shows the token takes the lease along, also to another machine. */
static bool gives_token(const struct st_command *c, const struct st_ledger_result *result)
{
    bool renews = c->kind == ST_CMD_LEASE_RENEW || c->kind == ST_CMD_CLAIM_CHECKPOINT;
    return result->verdict == ST_VERDICT_DONE && (asks_for_grant(c) || renews);
}

void st_receipt_answer(struct st_ledger *s, struct st_str agent, const struct st_command *commands,
                       const struct st_ledger_result *results, size_t count)
{
    if (!are_used(s))
        return;

    bool has_all = true, is_sweep_due = false;
    for (size_t i = 0; results != NULL && i < count; i++) {
        if (!gives_token(&commands[i], &results[i]))
            continue;
        uint64_t name = token_name(results[i].token);
        has_all &= keep(s, name) >= 0;
        is_sweep_due |= asks_for_grant(&commands[i]) && name % SWEEP_REQUESTS == 0;
    }

    uint64_t request = request_name(agent, commands, count);
    if (request != 0 && has_all)
        (void)s->env->unlink(s->env->ctx, path_of(s, request).text);
    if (is_sweep_due)
        sweep_receipts(s);
}

bool st_receipt_end_run(struct st_ledger *s, uint64_t run)
{
    return !are_used(s) || keep(s, run_name(run)) >= 0;
}
