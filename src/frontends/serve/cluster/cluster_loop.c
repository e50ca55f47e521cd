/* cluster_loop.c - the start of the cluster's service, and its rounds. See cluster_service.h. */
#include "frontends/serve/cluster/cluster_service.h"

#include "base/os/service_calls.h"
#include "base/os/this_process.h"
#include "frontends/serve/cluster/certificates.h"
#include "frontends/serve/cluster/known_keys.h"
#include "frontends/serve/cluster/recovery_news.h"

#include <signal.h>

/* Between two rounds. A change of the roster or of the ledger's state begins one at once. */
#define ROUND_MS      500
#define BUSY_ROUND_MS 100
#define FAILED_MS     3000
/* At the end of a cluster, the members stay for this long, so that all machines learn of it. */
#define FAREWELL_MS 3000
#define WAIT_MS     3000

static volatile sig_atomic_t ending;

static void end_soon(int number)
{
    ending = number;
}

strata *cluster_open_workspace(const struct cluster_service *v, struct st_fault *fault)
{
    strata_options options = {.size = sizeof options,
                              .state_dir = v->machine.state_dir,
                              .program = "strata serve",
                              .wait_ms = WAIT_MS};
    strata_error error;
    strata *s = NULL;
    int code = strata_open(v->tree, &options, &s, &error);
    if (code != STRATA_OK)
        st_fail(fault, (enum st_code)code, "%s", error.message);
    return s;
}

/* --- this machine's address and entry --------------------------------------------------------- */

/* Without --address, the machine keeps its `last` address while it has it, or has no other. */
static struct cluster_text choose_address(const struct machine *m, const json_t *roster,
                                          const char *last)
{
    const char *given = out_json_get(m->config, "address"), *name;
    struct cluster_text out;
    json_t *entry;
    (void)snprintf(out.text, sizeof out.text, "%s", given[0] != '\0' ? given : last);
    if (given[0] != '\0' || (last[0] != '\0' && st_address_is_local(last)))
        return out;
    roster_foreach (roster, name, entry) {
        if (roster_has_joined(entry) && strcmp(name, m->name) != 0 &&
            st_address_towards(out_json_get(entry, "address"), out.text))
            return out;
    }
    (void)st_address_first(out.text);
    return out;
}

static const char *loopback_of(const char *host)
{
    if (strcmp(host, "localhost") == 0)
        return "127.0.0.1";
    return strncmp(host, "127.", 4) == 0 || strcmp(host, "::1") == 0 ? host : NULL;
}

static bool is_listed(const struct cluster_service *v, const json_t *entry)
{
    return keys_are_entered(v, entry) && cluster_text_is(entry, "address", v->address.text) &&
           cluster_number(entry, "port") == cluster_number(v->machine.config, "port");
}

static void enter_address(struct cluster_service *v, const json_t *known)
{
    struct st_fault fault;
    json_auto_t *roster = json_deep_copy(known);
    keys_enter(v, roster_entry(roster, v->machine.name));
    json_object_set_new(roster_entry(roster, v->machine.name), "recovery_hash",
                        json_string(recovery_hash()));
    json_object_update_new(roster_entry(roster, v->machine.name),
                           json_pack("{s:s,s:O,s:s}", "address", v->address.text, "port",
                                     json_object_get(v->machine.config, "port"), "host",
                                     search_own_host(v).text));
    if (roster_replace(v->s, &v->machine, roster, &fault) == ST_OK)
        reports_learn_roster(v, json_incref(roster));
}

static enum st_code refuse_twin(const struct cluster_service *v, const json_t *entry,
                                struct st_fault *fault)
{
    if (!roster_has_joined(entry) || !reports_find_twin(v, entry))
        return ST_OK;
    st_fail(fault, ST_CONFLICT, "this machine is a copy of %s, which runs at %s", v->machine.name,
            out_json_get(entry, "address"));
    return st_hint(
        fault,
        "an operator must run `strata cluster leave --force` here, and join under a new name");
}

/* --- a round ---------------------------------------------------------------------------------- */

static void view_release(struct cluster_view *view)
{
    json_decref(view->roster);
    json_decref(view->marks);
    json_decref(view->reports);
    json_decref(view->etcd);
}

static void ask_etcd(struct cluster_service *v, struct cluster_view *view)
{
    static bool refused;
    json_t *roster = ledger_log_in(v, refused, &view->why) == ST_OK
                         ? roster_fetch(v->s, &v->machine, &view->why)
                         : NULL;
    refused = roster == NULL;
    reports_learn_roster(v, roster);
    if (!refused)
        view->etcd = cluster_ask_etcd(v->s, "/v3/maintenance/status", json_object(), &view->why);
}

static void take_view(struct cluster_service *v, struct cluster_view *view)
{
    const char *name;
    json_t *entry;
    ask_etcd(v, view);
    reports_look(v, view);
    (void)st_cluster_ledger(v->s, &view->ledger);
    uint64_t leader = cluster_number(view->etcd, "leader");
    uint64_t answered = cluster_number(json_object_get(view->etcd, "header"), "member_id");
    view->entry = roster_entry(view->roster, v->machine.name);
    roster_foreach (view->roster, name, entry) {
        uint64_t id = cluster_number(entry, "member");
        bool alone = id == 0 && cluster_flag(entry, "founder");
        if (leader != 0 && (alone || id == leader))
            view->leader = name;
        if (leader != 0 && (alone || id == answered) && entry == view->entry)
            view->healthy = true;
        view->others_healthy |= cluster_flag(json_object_get(view->reports, name), "healthy");
    }
    view->leads = view->healthy && leader == answered;
    view->listed = is_listed(v, view->entry);
    view->informed = cluster_now_ms() - v->began_ms >= SILENCE_MS;
    view->available = (leader != 0 || view->others_healthy) && view->following.code == ST_OK &&
                      view->ledger.state == ST_CLUSTER_OPEN;
}

/* Returns whether it is new. */
static bool save_if_new(const struct machine *m, const char *name, json_t *value, json_t **saved)
{
    struct st_fault fault;
    if (value == *saved)
        return false;
    if (cluster_write(machine_file(m, name).text, value, true, &fault) == ST_OK) {
        json_decref(*saved);
        *saved = json_incref(value);
    }
    return true;
}

static void apply_roster(const struct cluster_service *v, const json_t *roster)
{
    struct exchange_peer peers[ROSTER_MACHINES_MAX];
    struct cluster_text endpoints[ROSTER_MACHINES_MAX];
    size_t n = 0;
    const char *name;
    json_t *entry;
    roster_foreach (roster, name, entry) {
        if (n == ROSTER_MACHINES_MAX || !cluster_name_valid(name))
            continue;
        endpoints[n] = roster_endpoint(entry, PORT_OF_SERVICE);
        peers[n] =
            (struct exchange_peer){name, roster_has_joined(entry) ? endpoints[n].text : NULL};
        n++;
        if (roster_has_joined(entry))
            (void)st_file_remove(machine_invitation(&v->machine, name).text);
    }
    exchange_set_peers(v->exchange, peers, n);
}

/* With the file `ending`, the command `cluster end` cleans up instead. */
static bool is_dismissed(const struct cluster_service *v, const struct cluster_view *view)
{
    static uint64_t open_ms;
    if (view->ledger.state != ST_CLUSTER_ENDED ||
        st_exists(machine_file(&v->machine, "ending").text))
        open_ms = cluster_now_ms();
    return view->removed || !cluster_text_is(view->entry, "id", v->machine.id) ||
           cluster_now_ms() - open_ms >= FAREWELL_MS;
}

/* Faults that `cluster start` reports at once. */
static enum st_code check_etcd(const struct cluster_service *v, const struct cluster_view *view,
                               struct st_fault *fault)
{
    const char *version = out_json_get(view->etcd, "version");
    if (view->etcd != NULL && !etcd_version_is_safe(version))
        return st_fail(fault, ST_UNAVAILABLE,
                       "etcd %s is too old; Strata needs " ETCD_VERSION_MIN " or newer", version);
    if (cluster_number(view->roster, "version") > 0)
        return ST_OK;
    if (member_keeps_failing(&v->member))
        return st_fail(fault, ST_UNAVAILABLE, "%s", v->member.failure.message);
    struct cluster_text trouble = forwarder_trouble();
    if (machine_uses_existing_etcd(&v->machine) && view->etcd == NULL && view->informed)
        return st_fail(fault, ST_UNAVAILABLE, "%s",
                       trouble.text[0] != '\0' ? trouble.text : view->why.message);
    return ST_OK;
}

/* Waits for the next round. News that came during this one would wake nobody, so it is checked for. */
static void rest(struct cluster_service *v, const struct cluster_view *view, bool look_again_soon)
{
    st_monitor_enter(&v->monitor);
    bool has_news = v->roster != view->roster || v->following.code != view->following.code;
    if (!has_news && !ending)
        st_monitor_wait(&v->monitor, look_again_soon ? BUSY_ROUND_MS : ROUND_MS);
    st_monitor_leave(&v->monitor);
}

/* Keeps what the cluster says of its machines for the next start, and acts on a new roster. */
static enum st_code follow_roster(struct cluster_service *v, const struct cluster_view *view,
                                  struct st_fault *fault)
{
    static json_t *saved_roster, *saved_marks;
    (void)save_if_new(&v->machine, "marks.json", view->marks, &saved_marks);

    bool is_new = save_if_new(&v->machine, "roster.json", view->roster, &saved_roster);
    if (!is_new)
        return ST_OK;

    keys_note_newest(v, view->roster);
    if (!view->listed && refuse_twin(v, view->entry, fault) != ST_OK)
        return fault->code;
    apply_roster(v, view->roster);
    return ST_OK;
}

/* Tells the other machines, and `cluster status`, how this machine is. */
static void report_state(struct cluster_service *v, struct cluster_view *view)
{
    json_t *report = cluster_make_report(v, view);
    json_object_set(view->reports, v->machine.name, report);
    reports_publish(v, report);
    cluster_write_status(v, view);
}

/* The cluster was recovered elsewhere. This machine still hears the others, because a newer roster may
 * show that the news came from a removed machine. */
static void stand_aside(struct cluster_service *v, struct cluster_view *view)
{
    member_stop(&v->member);
    view->available = view->healthy = false;
    view->leader = NULL;
    report_state(v, view);
    rest(v, view, !view->informed);
}

/* ST_INTERRUPTED: the process has to end, and nothing is wrong. */
static enum st_code run_round(struct cluster_service *v, struct st_fault *fault)
{
    ST_AUTO(view_release) struct cluster_view view = {0};
    take_view(v, &view);

    if (is_dismissed(v, &view)) {
        member_stop(&v->member);
        former_cluster_remember(&v->machine);
        if (st_cluster_detach(v->s) == STRATA_OK)
            machine_forget(&v->machine);
        return ST_INTERRUPTED;
    }

    if (follow_roster(v, &view, fault) != ST_OK)
        return fault->code;

    struct cluster_text address = choose_address(&v->machine, view.roster, v->address.text);
    bool address_changed = strcmp(address.text, v->address.text) != 0;
    if (address_changed || keys_need_new_process(v, view.roster))
        return ST_INTERRUPTED;

    if (check_etcd(v, &view, fault) != ST_OK)
        return fault->code;

    forwarder_aim(v, &view);
    if (recovery_successor(view.roster) != NULL) {
        stand_aside(v, &view);
        return ST_OK;
    }

    if (!machine_uses_existing_etcd(&v->machine))
        member_step(v, &view);

    report_state(v, &view);
    bool entry_is_current = view.listed &&
                            cluster_text_is(view.entry, "host", search_own_host(v).text) &&
                            cluster_text_is(view.entry, "recovery_hash", recovery_hash());
    if (!entry_is_current && view.etcd != NULL)
        enter_address(v, view.roster);

    bool work_left = false;
    if (view.listed && view.leads)
        work_left = leader_step(v, &view);

    bool look_again_soon = work_left || !view.informed;
    rest(v, &view, look_again_soon);
    return ST_OK;
}

/* --- the process ------------------------------------------------------------------------------ */

/* After a join, or a move of the workspace. `join` cannot do it: until this process starts, the
 * sockets may lead to the machine's last cluster. */
static enum st_code attach_once(const struct cluster_service *v, struct st_fault *fault)
{
    const struct machine *m = &v->machine;
    struct st_pathname done = machine_file(m, "attached");
    bool moved = !cluster_text_is(m->config, "state_dir", m->state_dir);
    if (!moved && (!cluster_flag(m->config, "invited") || st_exists(done.text)))
        return ST_OK;
    int code = st_cluster_attach(v->s, cluster_number(m->config, "cluster"));
    if (code != STRATA_OK)
        return st_fail(fault, (enum st_code)code, "%s", strata_last_error(v->s)->message);
    return moved ? machine_save(m, fault)
                 : st_file_put(st_env_posix(), done.text, ST_STR(""), true, fault);
}

static enum st_code load(struct cluster_service *v, const char *state_dir, struct st_fault *fault)
{
    struct machine *m = &v->machine;
    if (machine_open(state_dir, m, fault) != ST_OK)
        return fault->code;
    v->roster = cluster_read(machine_file(m, "roster.json").text);
    v->marks = cluster_read(machine_file(m, "marks.json").text);
    const json_t *entry = roster_entry(v->roster, m->name);
    if (entry == NULL)
        return st_fail(fault, ST_DAMAGED,
                       "the list of machines is damaged; join the cluster again");
    v->address = choose_address(m, v->roster, out_json_get(entry, "address"));
    v->listens_at = loopback_of(v->address.text);
    if (v->address.text[0] == '\0')
        return st_fail(fault, ST_UNAVAILABLE,
                       "this machine has no network address; give one with --address");
    v->s = cluster_open_workspace(v, fault);
    if (v->s == NULL || certificates_prepare(v, fault) != ST_OK)
        return fault->code;
    keys_drop_removed(v);
    keys_follow_roster(v);
    if (recovery_prepare(v, fault) != ST_OK || refuse_twin(v, entry, fault) != ST_OK)
        return fault->code;
    return attach_once(v, fault);
}

static enum st_code start_threads(struct cluster_service *v, struct st_fault *fault)
{
    uint16_t port = (uint16_t)cluster_number(v->machine.config, "port");
    st_monitor_init(&v->monitor);
    st_fail(&v->following, ST_UNAVAILABLE,
            "this machine is still reading the ledger; try again in a moment");
    v->began_ms = cluster_now_ms();
    v->heard = json_object();
    v->dialled = json_object();
    if (forwarder_start(v, fault) != ST_OK)
        return fault->code;
    v->exchange = exchange_start(v->machine.name, v->tree, v->machine.state_dir, &v->keys);
    if (v->exchange == NULL || !ledger_threads_start(v) || !search_start(v))
        return st_fail(fault, ST_NO_MEMORY,
                       "cannot start the cluster's service: no memory or thread is left");
    const struct peer_route routes[] = {exchange_route(v->exchange), reports_route(v),
                                        admission_route(v), recovery_route(v)};
    if (peer_server_start(v->listens_at, &port, &v->keys, routes, sizeof routes / sizeof routes[0],
                          fault) == NULL)
        return st_hint(fault, "`strata cluster start --port N` chooses another port");

    /* The first round starts etcd. By then, each machine that can tell of a recovery has done so. */
    if (!recovery_start(v))
        return st_fail(fault, ST_NO_MEMORY,
                       "cannot start the cluster's service: no thread is left");
    return ST_OK;
}

/* False after a command has changed the config, or a restore has replaced the directory. */
static bool may_go_on(const struct cluster_service *v, const char *state_dir, int lock)
{
    const struct st_env *env = st_env_posix();
    ST_AUTO(machine_release) struct machine now = {0};
    struct st_fault fault;
    struct st_file_info info;
    (void)machine_open(state_dir, &now, &fault);
    return !ending && strcmp(now.id, v->machine.id) == 0 &&
           (now.config == v->machine.config || json_equal(now.config, v->machine.config)) &&
           st_is_same_file(".", cluster_file(state_dir, "").text) &&
           env->fstat(env->ctx, lock, &info) == 0 && !info.unlinked;
}

void cluster_run(const char *tree, const char *state_dir)
{
    static struct cluster_service service;
    struct cluster_service *v = &service;
    struct st_fault fault = {0};
    if (!st_directory_enter(cluster_file(state_dir, "").text))
        return;
    (void)st_file_remove("status.json");
    int lock = st_file_lock("service.lock");
    if (lock < 0)
        return;
    (void)st_file_remove(ST_CLUSTER_MEMBER_SOCKET);
    st_on_end_signals(end_soon);
    v->tree = tree;
    v->run = cluster_random(8);
    enum st_code code = load(v, state_dir, &fault);
    if (code == ST_OK)
        code = start_threads(v, &fault);
    while (code == ST_OK && may_go_on(v, state_dir, lock) && st_exists(ST_CLUSTER_FORWARD_SOCKET))
        code = run_round(v, &fault);
    member_stop(&v->member);
    (void)st_file_remove(ST_CLUSTER_FORWARD_SOCKET);
    bool failed = code != ST_OK && code != ST_INTERRUPTED;
    for (uint64_t ms = 0; failed && ms < FAILED_MS && may_go_on(v, state_dir, lock);
         ms += BUSY_ROUND_MS) {
        cluster_write_failure(v, &fault);
        st_sleep_ms(BUSY_ROUND_MS);
    }
    st_end_with_threads();
}
