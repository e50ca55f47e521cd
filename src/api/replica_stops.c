/* replica_stops.c - the states in which a whole copy refuses work until a person acts. Each check reads at
 * most a few small files, because `status` and `prime` run it. */
#include "api/coordination/ledger_access.h"
#include "base/os/disk_space.h"
#include "base/os/file_replace.h"
#include "engine/store/log/log_probe.h"
#include "engine/strong/ledger/ledger_probe.h"
#include "engine/strong/rules/cluster_state.h"

#include <errno.h>

/* The file that names the copy that decides. A move rewrites it, and a restore creates it anew. */
#define ROLE_FILE "strong/coordinator"

struct stop_search {
    strata *s;
    int (*visit)(void *arg, const strata_stop *stop);
    void *arg;
    int result;
};

static uint64_t changed_ms(const strata *s, const char *name)
{
    int64_t changed_ns = st_file_stamp_follow(st_path_in(s->log.dir, "%s", name).text).ctime_ns;
    return (uint64_t)changed_ns / ST_NS_PER_MS;
}

/* No record dates a stop. So it counts from the last change of the file `witness`, or else from that
 * of the state directory. */
static void report(struct stop_search *x, int kind, const char *witness)
{
    strata_stop stop = {.kind = kind, .since_ms = changed_ms(x->s, witness)};
    if (stop.since_ms == 0)
        stop.since_ms = changed_ms(x->s, ".");
    if (x->result == 0)
        x->result = x->visit(x->arg, &stop);
}

static void check_log(struct stop_search *x)
{
    struct st_log *log = &x->s->log;
    if (st_log_is_damaged(log))
        report(x, STRATA_STOP_DAMAGED, "log");
    if (log->epochs_used_up)
        report(x, STRATA_STOP_EPOCHS, "log");
    if (log->full || (!log->read_only && st_disk_is_full(log->dir)))
        report(x, STRATA_STOP_DISK_FULL, "page");
}

static bool service_is_down(const strata *s)
{
    const struct st_env *env = s->log.env;
    if (!st_exists(st_path_in(s->log.dir, ST_CLUSTER_DIR "/machine").text))
        return false;

    int fd = env->open(env->ctx, st_path_in(s->log.dir, ST_CLUSTER_DIR "/service.lock").text,
                       ST_OPEN_READ);
    if (fd < 0)
        return fd == -ENOENT;
    bool unlocked = env->lock_try(env->ctx, fd) == 0;
    env->close(env->ctx, fd);
    return unlocked;
}

/* Only the founder gives out numbers without a suffix, and that outlasts a reboot. */
static bool has_founded_workspace(const strata *s)
{
    return s->log.identity.number_suffix[0] == '\0';
}

/* A replica that gives the role up has no inode in its role file, and one that has joined has no such
 * file. Strata never leaves the file empty. */
static bool had_the_role(strata *s)
{
    char role[512];
    ssize_t size = st_file_head(st_path_in(s->log.dir, ROLE_FILE).text, role, sizeof role);
    if (size < 0)
        return has_founded_workspace(s);
    return size == 0 || strstr(role, "\"inode\":") != NULL;
}

static int check_ledger(struct stop_search *x)
{
    strata *s = x->s;
    strata_coordinator ledger;
    int code = strata_coordinator_get(s, &ledger);
    if (code != STRATA_OK)
        return code == STRATA_UNAVAILABLE ? STRATA_OK : code; /* a copy without a ledger */

    const struct st_fault *damage = st_ledger_damage(s->ledger);
    if (damage != NULL)
        return st_lib_fault(s, damage);

    if (ledger.here && ledger.doubt)
        report(x, STRATA_STOP_NEW_KEYS, ROLE_FILE);
    if (ledger.sealed) {
        bool for_this_copy = strcmp(ledger.successor, ledger.place) == 0;
        report(x, for_this_copy ? STRATA_STOP_SEALED_FOR_HERE : STRATA_STOP_SEALED, ROLE_FILE);
    }
    if (ledger.here || ledger.sealed || strata_ledger_is_shared(s))
        return STRATA_OK;

    /* `here` is also false if the disk failed to read the role. */
    code = st_lib_decides(s);
    if (code != STRATA_UNAVAILABLE)
        return code;

    /* A place is NAME:ID. One with our name is this copy before its restore. */
    size_t name_size = strcspn(ledger.place, ":") + 1;
    bool successor_known =
        ledger.successor[0] != '\0' && strncmp(ledger.successor, ledger.place, name_size) != 0;
    if (!successor_known && had_the_role(s))
        report(x, STRATA_STOP_ROLE_LOST, ROLE_FILE);
    return STRATA_OK;
}

int strata_stop_each(strata *s, int (*visit)(void *arg, const strata_stop *stop), void *arg)
{
    ST_ENTER(s);
    struct stop_search x = {.s = s, .visit = visit, .arg = arg};
    check_log(&x);
    if (service_is_down(s))
        report(&x, STRATA_STOP_SERVICE_DOWN, ST_CLUSTER_DIR "/status.json");
    int code = check_ledger(&x);
    return code == STRATA_OK && x.result < 0 ? x.result : code;
}
