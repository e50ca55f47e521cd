/* ledger_threads.c - the work on the ledger, which may wait for the majority. */
#include "frontends/serve/cluster/cluster_service.h"

#include "api/internal/service_local_reports.h"

#define FOLLOW_MS   2000
#define RETRY_MS    100
#define TEND_MS     1000
#define ANNOUNCE_MS 5000
#define UPKEEP_MS   60000
/* It rewrites etcd's whole file. */
#define MAKE_ROOM_MS 15000
/* etcd's tokens last five minutes. */
#define LOG_IN_MS 60000

static bool is_due(uint64_t *next_ms, uint64_t interval_ms)
{
    if (cluster_now_ms() < *next_ms)
        return false;
    *next_ms = cluster_now_ms() + interval_ms;
    return true;
}

/* Keeps the handle, unless the code says that the trouble is on this machine. */
static strata *handle_after(const struct cluster_service *v, strata *s, int code)
{
    struct st_fault fault;
    if (s != NULL && (code == STRATA_OK || code == STRATA_UNAVAILABLE))
        return s;
    strata_close(s);
    while ((s = cluster_open_workspace(v, &fault)) == NULL)
        st_sleep_ms(TEND_MS);
    return s;
}

static void share_result(struct cluster_service *v, struct st_fault *shared, strata *s, int code)
{
    st_monitor_enter(&v->monitor);
    if ((shared->code == ST_OK) != (code == STRATA_OK))
        st_monitor_wake_all(&v->monitor);
    st_fail(shared, (enum st_code)code, "%s",
            code != STRATA_OK ? strata_last_error(s)->message : "");
    st_monitor_leave(&v->monitor);
}

static void *follow(void *arg)
{
    struct cluster_service *v = arg;
    int code = STRATA_UNAVAILABLE;
    for (strata *s = NULL;;) {
        s = handle_after(v, s, code);
        code = st_cluster_follow(s, code == STRATA_OK ? FOLLOW_MS : 0);
        share_result(v, &v->following, s, code);
        if (code != STRATA_OK)
            st_sleep_ms(RETRY_MS);
    }
    return NULL;
}

static void *keep_up(void *arg)
{
    struct cluster_service *v = arg;
    uint64_t announce_ms = 0, upkeep_ms = 0, room_ms = 0;
    struct st_tending tending = {.place_size = 0};
    int code = STRATA_OK;
    for (strata *s = NULL;;) {
        st_monitor_enter(&v->monitor);
        st_monitor_wait(&v->monitor, TEND_MS);
        bool following = v->following.code == ST_OK;
        bool full = cluster_flag(v->report, "full") && cluster_flag(v->report, "healthy");
        st_monitor_leave(&v->monitor);
        s = handle_after(v, s, code);
        if (full && is_due(&room_ms, MAKE_ROOM_MS))
            (void)st_cluster_make_room(s);
        if (!following)
            continue;
        if (is_due(&announce_ms, ANNOUNCE_MS) || code != STRATA_OK) {
            code = st_cluster_announce(s, v->machine.name);
            share_result(v, &v->upkeep, s, code);
        }
        st_service_tend(s, &tending);
        if (is_due(&upkeep_ms, UPKEEP_MS))
            (void)st_cluster_upkeep(s);
    }
    return NULL;
}

bool ledger_threads_start(struct cluster_service *v)
{
    return st_thread_start(&(struct st_thread){0}, follow, v) &&
           st_thread_start(&(struct st_thread){0}, keep_up, v);
}

enum st_code ledger_log_in(struct cluster_service *v, bool refused, struct st_fault *fault)
{
    static uint64_t next_ms;
    struct st_str password =
        st_str_of(out_json_get(json_object_get(v->machine.config, "existing"), "login"));
    struct st_str user = st_take_until(&password, ':');
    if (user.n == 0 || (!is_due(&next_ms, LOG_IN_MS) && !refused))
        return ST_OK;
    if (refused) /* etcd would refuse this request, too */
        (void)st_file_remove(ST_CLUSTER_TOKEN_FILE);
    json_auto_t *answer = cluster_ask_etcd(
        v->s, "/v3/auth/authenticate",
        json_pack("{s:s%,s:s%}", "name", user.p, user.n, "password", password.p, password.n),
        fault);
    if (answer == NULL)
        return fault->code;
    return st_file_put(st_env_posix(), ST_CLUSTER_TOKEN_FILE,
                       st_str_of(out_json_get(answer, "token")), false, fault);
}
