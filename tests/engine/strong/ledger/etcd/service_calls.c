/*
 * service_calls.c - makes the calls of the service, in order and on one handle, in the current directory.
 *
 *   service_calls CALL[=ARGUMENT]...
 *
 * It stops at the first call that fails, and prints the error's name and message.
 */
#include "support/lib_world.h"

#include "api/coordination/ledger_access.h"
#include "api/internal/service_ledger.h"
#include "engine/strong/ledger/etcd_cluster.h"

#include <signal.h>
#include <stdlib.h>

static strata *s;
static const char *die_at, *stop_at, *then_at;
static uint64_t steps_left;

static void at_point(const char *label)
{
    if (stop_at != NULL && strcmp(label, stop_at) == 0) {
        stop_at = then_at;
        then_at = NULL;
        raise(SIGSTOP);
    }
    if (die_at != NULL && strstr(label, die_at) != NULL && --steps_left == 0)
        raise(SIGKILL);
}

static int lock(const char *name)
{
    strata_lock l;
    return strata_lock_acquire(s, name, 24 * 3600 * 1000, 0, 0, &l);
}

/* Takes locks with new names, and prints those that were acknowledged. */
static int locks(uint64_t count)
{
    static unsigned next;
    int code = STRATA_OK;
    while (code == STRATA_OK && count-- > 0) {
        char name[64];
        snprintf(name, sizeof name, "%u-%u", s->log.process_id, next++);
        if ((code = lock(name)) == STRATA_OK)
            puts(name);
    }
    return code;
}

static int state(void)
{
    static const char *const names[] = {"none", "moving", "open", "ended", "stopped", "newer"};
    struct st_cluster_ledger l;
    int code = st_cluster_ledger(s, &l);
    printf("%s%s%s\n", names[l.state], l.cut_off ? " cut-off" : "", l.full ? " full" : "");
    return code;
}

static struct st_command acquire(void)
{
    return (struct st_command){.kind = ST_CMD_LEASE_ACQUIRE,
                               .lease = ST_LEASE_LOCK,
                               .key = ST_STR("conditional"),
                               .deadline = st_lib_deadline(s, 60000)};
}

static enum st_code if_gone(uint64_t machine)
{
    struct st_ledger_result result;
    struct st_command c = acquire();
    enum st_code code = st_ledger_submit_if_gone(s->ledger, machine, &c, &result);
    printf("%s %s\n", st_ledger_is_gone(s->ledger, machine) ? "gone" : "present",
           st_verdict_name(result.verdict));
    return code;
}

static enum st_code is_unknown(void *name, struct st_rules *rules, bool *holds)
{
    struct st_lease lease;
    *holds = st_lease_read(rules, ST_LEASE_LOCK, st_str_of(name), &lease) == ST_NOT_FOUND;
    return ST_OK;
}

static enum st_code unless(char *name)
{
    struct st_ledger_result result;
    struct st_command c = acquire();
    enum st_code code = st_ledger_submit_if(s->ledger, is_unknown, name, &c, &result);
    puts(st_verdict_name(result.verdict));
    return code;
}

#define CALL(name, expression)                                                                     \
    if (strcmp(word, name) == 0)                                                                   \
    return (expression)

static enum st_code ledger_call(const char *word, char *text)
{
    CALL("republish", st_ledger_republish(s->ledger));
    CALL("confirm", st_ledger_confirm(s->ledger));
    CALL("clock", st_ledger_check_clock(s->ledger));
    CALL("if-gone", if_gone(strtoull(text, NULL, 16)));
    CALL("unless", unless(text));
    abort();
}

static int call(const char *word, char *text)
{
    uint64_t n = strtoull(text, NULL, 10);
    CALL("in", st_cluster_move_in(s, n, "pat"));
    CALL("attach", st_cluster_attach(s, n));
    CALL("detach", st_cluster_detach(s));
    CALL("out", st_cluster_move_out(s, "pat"));
    CALL("force", st_cluster_force(s, "pat", "the others are lost"));
    CALL("force-here", strata_coordinator_force(s, "pat", "the cluster is lost"));
    CALL("follow", st_cluster_follow(s, n));
    CALL("announce", st_cluster_announce(s, text));
    CALL("upkeep", st_cluster_upkeep(s));
    CALL("room", st_cluster_make_room(s));
    CALL("state", state());
    CALL("lock", lock(text));
    CALL("locks", locks(n));
    CALL("pause", raise(SIGSTOP));
    CALL("wait", (s->log.wait_ms = n, 0));
    CALL("later", (world_term_ms += n, 0));
    CALL("clock-ahead", (world_clock_ms = (int64_t)n, 0));
    CALL("stop-at", (stop_at = text, 0));
    CALL("then-at", (then_at = text, 0));
    CALL("die-at", (steps_left = n, die_at = strchr(text, ':') + 1, 0)); /* COUNT:LABEL */
    int code = st_lib_ledger_open(s);
    return code == STRATA_OK ? st_lib_ledger_code(s, ledger_call(word, text)) : code;
}

int main(int argc, char **argv)
{
    strata_options options = {.size = sizeof options, .wait_ms = 60000};
    strata_error error;
    options.read_only = argc > 1 && strcmp(argv[1], "read-only") == 0;
    world_at_point = at_point;
    setlinebuf(stdout);
    if (strata_open(".", &options, &s, &error) != STRATA_OK)
        abort();
    int code = STRATA_OK;
    for (int i = 1 + options.read_only; i < argc && code == STRATA_OK; i++) {
        char *text = argv[i], *word = strsep(&text, "=");
        code = call(word, text != NULL ? text : "");
    }
    if (code != STRATA_OK)
        printf("%s: %s\n", st_code_name(code), strata_last_error(s)->message);
    strata_close(s);
    return code != STRATA_OK;
}
