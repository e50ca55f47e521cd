/* member_process.c - runs this machine's etcd while the roster gives it a seat. */
#include "frontends/serve/cluster/cluster_service.h"

#include "base/util/alloc.h"
#include "frontends/serve/cluster/known_keys.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

/* etcd wants a port even in the name of a Unix socket. */
#define SOCKET "etcd:0"

#define QUOTA_MB_DEFAULT 4000
/* Only a rollback by more than this is sure to be noticed. Each mark costs a flush. */
#define MARK_MS 3000
/* A leader uses it to hand over. After that, etcd only waits for its open watches. */
#define STOP_MS 500
/* After this many failed starts, Strata reports it, and pauses between them. */
#define FAILURES_MAX   3
#define RETRY_MS       3000
#define RETRY_GUEST_MS 120000
/* The preferred member has to be healthy for this long. Each lead that it loses soon doubles that. */
#define STEADY_MS      5000u
#define SHORT_LEAD_MS  60000
#define LOST_LEADS_MAX 6
/* After a shorter cut, TCP tries again within seconds. */
#define CUT_OFF_MS 10000
/* Enough for etcd to load a full quota. */
#define HANG_MS      300000
#define LOG_SIZE_MAX ((uint64_t)4 * 1024 * 1024)
#define WORDS_MAX    48

uint64_t member_quota(const struct cluster_service *v)
{
    uint64_t mb = cluster_number(v->machine.config, "quota_mb");
    return (mb != 0 || machine_uses_existing_etcd(&v->machine) ? mb : QUOTA_MB_DEFAULT) * 1000000;
}

bool member_keeps_failing(const struct local_member *m)
{
    return m->failures >= FAILURES_MAX;
}

bool member_is_able(const struct cluster_service *v)
{
    return v->member.installed && !cluster_flag(v->machine.config, "guest") &&
           !member_keeps_failing(&v->member);
}

bool member_is_outdated(const struct local_member *m)
{
    return m->running && m->installed &&
           (m->started_from.inode != m->program.stamp.inode ||
            m->started_from.mtime_ns != m->program.stamp.mtime_ns);
}

bool member_is_steady(const struct local_member *m)
{
    return m->healthy_since_ms != 0 &&
           cluster_now_ms() - m->healthy_since_ms >= (uint64_t)STEADY_MS << m->lost_leads;
}

/* --- the command line ------------------------------------------------------------------------- */

#define add_word(words, ...) json_array_append_new(words, json_sprintf(__VA_ARGS__))

static void add_addresses(json_t *words, const struct cluster_service *v)
{
    uint64_t port = cluster_number(v->machine.config, "port");
    const char *at = v->listens_at != NULL ? v->listens_at : "0.0.0.0", *address = v->address.text;
    add_word(words, "--listen-client-urls=https://%s,unix://" SOCKET,
             cluster_endpoint(at, port + PORT_OF_CLIENTS).text);
    add_word(words, "--advertise-client-urls=https://%s",
             cluster_endpoint(address, port + PORT_OF_CLIENTS).text);
    add_word(words, "--listen-peer-urls=https://%s",
             cluster_endpoint(at, port + PORT_OF_MEMBERS).text);
    add_word(words, "--initial-advertise-peer-urls=https://%s",
             cluster_endpoint(address, port + PORT_OF_MEMBERS).text);
}

static void add_keys(json_t *words, const char *side, const struct cluster_service *v)
{
    add_word(words, "--%scert-file=%s", side, v->keys.certificate);
    add_word(words, "--%skey-file=%s", side, v->keys.key);
    add_word(words, "--%strusted-ca-file=%s", side, keys_file_for_etcd(v).text);
    add_word(words, "--%sclient-cert-auth", side);
}

/* etcd reads these only while it has no data. */
static void add_members(json_t *words, const struct cluster_service *v, const json_t *roster)
{
    const char *name;
    json_t *entry, *list = json_sprintf(
                       "--initial-cluster=%s=https://%s", v->machine.name,
                       cluster_endpoint(v->address.text,
                                        cluster_number(v->machine.config, "port") + PORT_OF_MEMBERS)
                           .text);
    roster_foreach (roster, name, entry) {
        if (list == NULL || !roster_has_member(entry) || strcmp(name, v->machine.name) == 0)
            continue;
        json_auto_t *before = list;
        list = json_sprintf("%s,%s=https://%s", json_string_value(before), name,
                            roster_endpoint(entry, PORT_OF_MEMBERS).text);
    }
    json_array_append_new(words, list);
    add_word(words, "--initial-cluster-state=%s",
             cluster_number(roster, "version") == 0 ? "new" : "existing");
    add_word(words, "--initial-cluster-token=%s", out_json_get(v->machine.config, "roster"));
}

static json_t *command_line(const struct cluster_service *v, const json_t *roster)
{
    const char *dir = v->machine.private_dir.text;
    json_t *words =
        json_pack("[sssss]", "/bin/sh", "-c", "exec \"$@\" >>\"$0\" 2>&1",
                  machine_file(&v->machine, "etcd.log").text, v->member.program.path.text);
    add_word(words, "--name=%s", v->machine.name);
    add_word(words, "--data-dir=%s/data", dir);
    add_addresses(words, v);
    add_members(words, v, roster);
    add_keys(words, "", v);
    add_keys(words, "peer-", v);
    /* A machine with several interfaces connects from another address than it listens on. */
    add_word(words, "--%speer-skip-client-san-verification",
             strncmp(v->member.program.version, "3.5.", 4) == 0 ? "experimental-" : "");
    /* An election begins 0.4 to 0.8 s after the leader's last word. */
    add_word(words, "--heartbeat-interval=40");
    add_word(words, "--election-timeout=400");
    add_word(words, "--pre-vote");
    add_word(words, "--auto-compaction-retention=1h");
    add_word(words, "--snapshot-count=10000"); /* entries in memory */
    add_word(words, "--quota-backend-bytes=%" PRIu64, member_quota(v));
    add_word(words, "--log-level=warn");
    return words;
}

/* --- starting and stopping -------------------------------------------------------------------- */

/* "NAME=VALUE", or only the name if it is not set. */
static struct cluster_text variable_of(const char *name)
{
    struct cluster_text variable;
    const char *value = getenv(name);
    if (value == NULL)
        (void)snprintf(variable.text, sizeof variable.text, "%s", name);
    else
        (void)snprintf(variable.text, sizeof variable.text, "%s=%.100s", name, value);
    return variable;
}

/* Its gateway calls etcd itself, at the addresses where it listens. Those need no tunnel. */
static const char *const *choose_route(struct local_member *m, const struct cluster_view *view)
{
    static const char *const direct[] = {"NO_PROXY=*", "no_proxy=*", NULL};
    static char proxy[64];
    static const char *const detoured[] = {proxy, "https_proxy", "NO_PROXY=0.0.0.0,::,etcd",
                                           "no_proxy", NULL};
    uint16_t port = detour_is_needed(view) ? detour_open(view) : 0;
    (void)snprintf(proxy, sizeof proxy, "HTTPS_PROXY=http://127.0.0.1:%u", port);
    m->detoured = port != 0;
    return m->detoured ? detoured : direct;
}

/* etcd inherits the lock. So if a service was killed, the next one waits for the old etcd to end.
 * After SIGTERM alone, that may never happen. */
static void start(struct cluster_service *v, const struct cluster_view *view)
{
    const json_t *roster = view->roster;
    /* etcd takes each flag from a variable too, even the one that turns off flushing. Only the
     * consent to run on a rare processor is the user's to give. */
    struct cluster_text consent = variable_of("ETCD_UNSUPPORTED_ARCH");
    const char *const environment[] = {"ETCD_*", consent.text, NULL};
    const struct st_env *env = st_env_posix();
    struct local_member *m = &v->member;
    ST_AUTO(st_fd_close)
    int lock = env->open(env->ctx, machine_file(&v->machine, "etcd.lock").text,
                         ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (lock >= 0 && env->lock_try(env->ctx, lock) != 0)
        return;
    json_auto_t *words = command_line(v, roster);
    const char *argv[WORDS_MAX + 1] = {0};
    for (size_t i = 0; i < WORDS_MAX; i++)
        argv[i] = json_string_value(json_array_get(words, i));
    (void)st_file_remove(SOCKET);
    m->process = (struct st_process){.kind = ST_PROCESS_DETACHED,
                                     .argv = argv,
                                     .environment = {environment, choose_route(m, view)},
                                     .kill_orphan = true,
                                     .inherit_fd = lock};
    m->running = lock >= 0 && words != NULL && keys_prepare_etcd(v, roster) &&
                 member_data_mark(v) && st_process_start(&m->process);
    if (!m->running) {
        st_fail_system(&m->failure, -errno, "cannot start etcd in %s", v->machine.private_dir.text);
        m->failures++;
    }
    m->process.argv = m->process.environment[0] = NULL;
    m->started_from = m->program.stamp;
    m->started_ms = cluster_now_ms();
}

void member_stop(struct local_member *m)
{
    if (!m->running)
        return;
    (void)st_file_remove(ST_CLUSTER_MEMBER_SOCKET);
    st_process_end(&m->process, STOP_MS);
    m->running = false;
    m->healthy_since_ms = m->in_touch_ms = 0;
}

/* The last line of etcd's log usually says why it ended. */
static void note_failure(struct cluster_service *v)
{
    struct st_pathname path = machine_file(&v->machine, "etcd.log");
    size_t size = 0;
    char *log = st_file_read(path.text, 2 * LOG_SIZE_MAX, &size);
    const char *before = log != NULL && size > 1 ? memrchr(log, '\n', size - 1) : NULL;
    const char *line = log != NULL ? log : "";
    if (before != NULL)
        line = before + 1;

    json_auto_t *fields = json_loads(line, 0, NULL);
    const char *reason = out_json_get(fields, "error");
    if (reason[0] == '\0')
        reason = out_json_get(fields, "msg");
    if (reason[0] == '\0')
        reason = line;
    json_auto_t *text = out_json_line("%.*s", (int)strcspn(reason, "\n"), reason);
    st_alloc_free(st_alloc_libc(), log);

    if (json_string_length(text) > 0)
        st_fail(&v->member.failure, ST_IO, "etcd keeps exiting: %.400s", json_string_value(text));
    else
        st_fail(&v->member.failure, ST_IO, "etcd keeps exiting, with code %d and no message",
                v->member.process.status);
    v->member.failures++;
}

/* --- the upgrade path ------------------------------------------------------------------------- */

/* A new etcd that has never worked has not changed the cluster's version. So it is not noted, and
 * the user can go back. The note is among the data, and goes with them. */
static void note_data_version(struct cluster_service *v, const struct cluster_view *view)
{
    struct local_member *m = &v->member;
    struct st_pathname path = machine_file(&v->machine, "data/etcd-version");
    const char *running = out_json_get(view->etcd, "version");
    struct st_fault fault;
    if (st_file_head(path.text, m->data_version, sizeof m->data_version) < 0)
        m->data_version[0] = '\0';
    if (!view->healthy || strcmp(running, m->data_version) == 0)
        return;
    (void)st_file_put(st_env_posix(), path.text, st_str_of(running), true, &fault);
    (void)snprintf(m->data_version, sizeof m->data_version, "%s", running);
}

/* Before one member takes the next minor version, all have to be ready for it. */
static bool keeps_to_upgrade_path(struct cluster_service *v, const struct cluster_view *view)
{
    struct local_member *m = &v->member;
    const char *name;
    json_t *entry;
    if (m->data_version[0] == '\0' ||
        etcd_versions_share_minor(m->program.version, m->data_version))
        return true;
    if (!etcd_program_may_follow(&m->program, m->data_version, v->machine.name))
        return false;
    roster_foreach (view->roster, name, entry) {
        const char *theirs = out_json_get(json_object_get(view->reports, name), "etcd");
        bool other_voter = entry != view->entry && cluster_flag(entry, "voter");
        if (other_voter && !etcd_program_may_follow(&m->program, theirs, name))
            return false;
    }
    return true;
}

/* --- watching --------------------------------------------------------------------------------- */

/* Members restart for a new etcd one at a time, in the order of their names. */
static bool may_restart(const struct cluster_service *v, const struct cluster_view *view)
{
    const char *name;
    json_t *entry;
    roster_foreach (view->roster, name, entry) {
        const json_t *report = json_object_get(view->reports, name);
        int order = strcmp(name, v->machine.name);
        if (order != 0 && cluster_flag(entry, "voter") &&
            (!cluster_flag(report, "healthy") || (order < 0 && cluster_flag(report, "outdated"))))
            return false;
    }
    return cluster_now_ms() - v->member.current_ms >=
           SILENCE_MS; /* the others know of it by then */
}

static void note_health(struct local_member *m, bool healthy, bool leads)
{
    uint64_t now_ms = cluster_now_ms();
    if (healthy || now_ms - m->started_ms >= RETRY_GUEST_MS)
        m->failures = 0;
    if (healthy)
        m->in_touch_ms = now_ms;
    if (!member_is_outdated(m))
        m->current_ms = now_ms;
    if (!leads && m->leads_since_ms != 0) {
        m->lost_leads = now_ms - m->leads_since_ms >= SHORT_LEAD_MS
                            ? 0
                            : m->lost_leads + (m->lost_leads < LOST_LEADS_MAX);
        m->healthy_since_ms = 0;
    }
    if (healthy != (m->healthy_since_ms != 0))
        m->healthy_since_ms = healthy ? now_ms : 0;
    if (leads != (m->leads_since_ms != 0))
        m->leads_since_ms = leads ? now_ms : 0;
}

/* Whether the cluster has long worked without this member. */
static bool hangs(struct local_member *m, const struct cluster_view *view)
{
    if (view->healthy || !view->others_healthy || !m->running ||
        !cluster_flag(view->entry, "voter"))
        m->sound_ms = cluster_now_ms();
    return cluster_now_ms() - m->sound_ms >= HANG_MS;
}

/* etcd keeps its connections through a cut, and TCP pauses for up to two minutes between its tries.
 * So the member would stay away long after the network is back. A new process starts as soon as
 * a majority is heard, and dials at once. If only some links were cut, the member restarts when all
 * machines are heard again. */
static bool has_dead_connections(const struct local_member *m, const struct cluster_view *view)
{
    const char *name;
    json_t *entry;
    if (m->in_touch_ms == 0 || cluster_now_ms() - m->in_touch_ms < CUT_OFF_MS)
        return false;
    roster_foreach (view->roster, name, entry) {
        if (entry != view->entry && cluster_flag(entry, "voter") &&
            json_object_get(view->reports, name) == NULL)
            return !view->others_healthy;
    }
    return view->etcd != NULL && cluster_number(view->etcd, "leader") == 0;
}

/* A member that was started before the others were found dials in vain. While the cluster works, the
 * majority enters the new addresses instead. */
static bool dials_old_addresses(const struct local_member *m, const struct cluster_view *view)
{
    uint64_t hopeful_ms = m->in_touch_ms != 0 ? m->in_touch_ms : m->started_ms;
    return !m->detoured && !view->others_healthy && cluster_now_ms() - hopeful_ms >= SILENCE_MS &&
           detour_is_needed(view);
}

void member_step(struct cluster_service *v, const struct cluster_view *view)
{
    struct local_member *m = &v->member;
    struct st_pathname log = machine_file(&v->machine, "etcd.log");
    note_data_version(v, view);
    m->installed = etcd_program_find(&m->program) && keeps_to_upgrade_path(v, view);
    note_health(m, view->healthy,
                view->leads && cluster_text_is(view->roster, "preferred", v->machine.name));
    detour_aim(view);
    if (hangs(m, view) || has_dead_connections(m, view) || dials_old_addresses(m, view))
        member_stop(m);
    if (m->running && st_process_ended(&m->process)) {
        member_stop(m);
        note_failure(v);
    }
    keys_stop_stale_etcd(v, view);
    if (st_file_stamp_follow(log.text).size > LOG_SIZE_MAX)
        (void)st_file_write(log.text, ST_FILE_OVERWRITE, ST_STR(""));
    if (!roster_has_member(view->entry))
        member_data_remove(v);
    else if (!member_data_is_fit(v, view) || (member_is_outdated(m) && may_restart(v, view)))
        member_stop(m);
    else if (!m->running && m->installed &&
             (!member_keeps_failing(m) || cluster_now_ms() - m->started_ms >= RETRY_MS))
        start(v, view);
    else if (m->running && cluster_now_ms() - m->marked_ms >= MARK_MS)
        (void)member_data_mark(v);
    if (m->running && cluster_flag(view->entry, "voter")) /* a learner refuses commands */
        (void)st_link_make(ST_CLUSTER_MEMBER_SOCKET, SOCKET);
}
