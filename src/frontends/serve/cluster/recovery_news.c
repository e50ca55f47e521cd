/* recovery_news.c - see recovery_news.h. */
#include "frontends/serve/cluster/recovery_news.h"

#include "base/os/file_replace.h"

#include <gnutls/crypto.h>
#include <stdlib.h>

#define PATH         "/cluster/recovery"
#define SECRET_BYTES 16
#define SHA256_SIZE  32
/* A machine that wakes up in its old cluster decides for about this long. */
#define ASK_MS 2000
/* A start waits for this long if a machine neither answers nor refuses. */
#define ANSWER_MS 2000
/* After several missed answers, a machine is away again. */
#define AWAY_MS (3 * (ASK_MS + ANSWER_MS))

static struct {
    /* Constant once threads run. */
    struct cluster_text hash;
    json_t *own_secrets; /* of this machine in its earlier clusters */

    /* Under the monitor. */
    struct st_monitor monitor;
    json_t *left;     /* as in RECOVERY_LEFT_FILE */
    json_t *told;     /* by hash: when we last heard its secret in this process, or 0 */
    json_t *returned; /* by name, of the absent machines: {"ms", "stopped", "recovered"} */
} news;

static struct cluster_text hash_of(const char *secret)
{
    unsigned char digest[SHA256_SIZE];
    struct cluster_text out = {"none"};
    if (gnutls_hash_fast(GNUTLS_DIG_SHA256, secret, strlen(secret), digest) != 0)
        return out;
    for (size_t i = 0; i < sizeof digest; i++)
        (void)snprintf(out.text + 2 * i, 3, "%02x", digest[i]);
    return out;
}

static bool is_fresh(uint64_t ms)
{
    return ms != 0 && cluster_now_ms() - ms < AWAY_MS;
}

/* --- the files -------------------------------------------------------------------------------- */

enum st_code recovery_prepare(const struct cluster_service *v, struct st_fault *fault)
{
    const struct machine *m = &v->machine;
    struct cluster_text secret = recovery_secret(m);
    if (secret.text[0] == '\0') {
        secret = cluster_random(SECRET_BYTES);
        if (st_file_put(st_env_posix(), machine_file(m, RECOVERY_SECRET_FILE).text,
                        st_str_of(secret.text), true, fault) != ST_OK)
            return fault->code;
    }

    st_monitor_init(&news.monitor);
    news.hash = hash_of(secret.text);
    news.left = cluster_read(machine_file(m, RECOVERY_LEFT_FILE).text);
    news.own_secrets = json_deep_copy(json_object_get(news.left, "secrets"));
    news.returned = json_object();
    news.told = json_object();

    json_auto_t *kept = cluster_read(machine_file(m, RECOVERY_TOLD_FILE).text);
    const char *hash;
    json_t *value;
    json_object_foreach(kept, hash, value)
    {
        json_object_set_new(news.told, hash, json_integer(0));
    }
    return ST_OK;
}

const char *recovery_hash(void)
{
    return news.hash.text;
}

/* --- under the monitor ------------------------------------------------------------------------ */

/* A person who removes a machine has withdrawn the trust in it, even if that is not yet complete. */
static const char *trusted_hash(const json_t *entry)
{
    return cluster_flag(entry, "leaving") ? "" : out_json_get(entry, "recovery_hash");
}

static const char *find_successor(const json_t *roster)
{
    const char *name;
    json_t *entry;
    roster_foreach (roster, name, entry) {
        if (json_object_get(news.told, trusted_hash(entry)) != NULL)
            return name;
    }
    return NULL;
}

static bool is_hash_in(const json_t *roster, const char *hash)
{
    const char *name;
    json_t *entry;
    roster_foreach (roster, name, entry) {
        if (strcmp(trusted_hash(entry), hash) == 0)
            return true;
    }
    return false;
}

/* The news must outlast a restart, because the other side may be off by then. */
static void keep_told(const struct machine *m, const char *hash)
{
    struct st_fault fault;
    bool is_new = json_object_get(news.told, hash) == NULL;
    json_object_set_new(news.told, hash, json_integer((json_int_t)cluster_now_ms()));
    if (is_new || !st_exists(machine_file(m, RECOVERY_TOLD_FILE).text))
        (void)cluster_write(machine_file(m, RECOVERY_TOLD_FILE).text, news.told, true, &fault);
}

/* A machine that has joined is never looked for again, even if it leaves later. */
static void forget_joined(const struct machine *m, const json_t *roster)
{
    struct st_fault fault;
    json_t *absent = json_object_get(news.left, "machines"), *entry;
    size_t count = json_object_size(absent);
    const char *name;
    roster_foreach (roster, name, entry) {
        if (roster_has_joined(entry))
            json_object_del(absent, name);
    }
    if (json_object_size(absent) < count)
        (void)cluster_write(machine_file(m, RECOVERY_LEFT_FILE).text, news.left, true, &fault);
}

/* --- telling and hearing ---------------------------------------------------------------------- */

static json_t *current_roster(struct cluster_service *v)
{
    st_monitor_enter(&v->monitor);
    json_t *roster = json_incref(v->roster);
    st_monitor_leave(&v->monitor);
    return roster;
}

const char *recovery_successor(const json_t *roster)
{
    st_monitor_enter(&news.monitor);
    const char *name = find_successor(roster);
    st_monitor_leave(&news.monitor);
    return name;
}

static json_t *tell(struct cluster_service *v)
{
    json_auto_t *roster = current_roster(v);
    return json_pack("{s:o*,s:b}", "secrets", json_deep_copy(news.own_secrets), "stopped",
                     recovery_successor(roster) != NULL);
}

static struct cluster_text hash_at(const json_t *message, size_t index)
{
    const char *secret =
        json_string_value(json_array_get(json_object_get(message, "secrets"), index));
    return secret != NULL ? hash_of(secret) : (struct cluster_text){"none"};
}

static size_t count_secrets(const json_t *message)
{
    size_t count = json_array_size(json_object_get(message, "secrets"));
    return count < RECOVERY_SECRETS_MAX ? count : RECOVERY_SECRETS_MAX;
}

static void hear(struct cluster_service *v, const json_t *message)
{
    json_auto_t *roster = current_roster(v);
    for (size_t i = 0; i < count_secrets(message); i++) {
        struct cluster_text hash = hash_at(message, i);
        if (!is_hash_in(roster, hash.text))
            continue;

        st_monitor_enter(&news.monitor);
        keep_told(&v->machine, hash.text);
        st_monitor_leave(&news.monitor);
    }
}

static unsigned answer(void *arg, const struct peer_request *request, struct st_buf *out)
{
    json_auto_t *message = json_loadb(request->body.p, request->body.n, 0, NULL);
    hear(arg, message);
    return reports_reply(out, PEER_OK, tell(arg));
}

struct peer_route recovery_route(struct cluster_service *v)
{
    return (struct peer_route){.path = PATH, .answer = answer, .arg = v, .for_strangers = true};
}

/* --- asking ----------------------------------------------------------------------------------- */

struct recovery_call {
    struct cluster_service *service;
    const char *name;
    const json_t *entry;
    bool is_absent; /* the entry is of an earlier cluster */
    struct st_thread thread;
};

/* Anyone may answer at that address. So this only feeds the advice, and stops nothing. */
static void note_return(const struct recovery_call *call, const json_t *message)
{
    bool has_recovered = false;
    for (size_t i = 0; i < count_secrets(message); i++)
        has_recovered |= cluster_text_is(call->entry, "recovery_hash", hash_at(message, i).text);

    st_monitor_enter(&news.monitor);
    json_object_set_new(news.returned, call->name,
                        json_pack("{s:I,s:b,s:b}", "ms", (json_int_t)cluster_now_ms(), "stopped",
                                  cluster_flag(message, "stopped"), "recovered", has_recovered));
    st_monitor_leave(&news.monitor);
}

static void *ask_one(void *arg)
{
    const struct recovery_call *call = arg;
    struct st_fault fault;
    struct peer_client *client = peer_client_new(&(struct peer_keys){.anonymous = true});
    json_auto_t *ours = tell(call->service);
    json_auto_t *theirs = reports_post(client, roster_endpoint(call->entry, PORT_OF_SERVICE).text,
                                       PATH, ours, ANSWER_MS, &fault);
    peer_client_free(client);

    hear(call->service, theirs);
    if (call->is_absent && json_object_get(theirs, "stopped") != NULL)
        note_return(call, theirs);
    return NULL;
}

/* A machine whose reports arrive is still in this cluster. */
static bool sends_reports(struct cluster_service *v, const char *name)
{
    st_monitor_enter(&v->monitor);
    uint64_t ms = cluster_number(json_object_get(v->heard, name), "ms");
    st_monitor_leave(&v->monitor);
    return ms != 0 && cluster_now_ms() - ms < SILENCE_MS;
}

static json_t *absent_machines(const struct cluster_service *v, const json_t *roster)
{
    st_monitor_enter(&news.monitor);
    forget_joined(&v->machine, roster);
    json_t *absent = json_deep_copy(json_object_get(news.left, "machines"));
    st_monitor_leave(&news.monitor);
    return absent;
}

/* All at once, so that the machines that are off delay none of the others. */
static void ask_all(struct cluster_service *v)
{
    struct recovery_call calls[2 * ROSTER_MACHINES_MAX];
    json_auto_t *roster = current_roster(v);
    json_auto_t *absent = absent_machines(v, roster);
    size_t count = 0;
    const char *name;
    json_t *entry;
    roster_foreach (roster, name, entry) {
        bool is_other = roster_has_joined(entry) && strcmp(name, v->machine.name) != 0;
        if (is_other && !sends_reports(v, name) && count < ROSTER_MACHINES_MAX)
            calls[count++] = (struct recovery_call){.service = v, .name = name, .entry = entry};
    }
    json_object_foreach(absent, name, entry)
    {
        if (count < sizeof calls / sizeof calls[0])
            calls[count++] = (struct recovery_call){
                .service = v, .name = name, .entry = entry, .is_absent = true};
    }

    for (size_t i = 0; i < count; i++)
        if (!st_thread_start(&calls[i].thread, ask_one, &calls[i]))
            (void)ask_one(&calls[i]);
    for (size_t i = 0; i < count; i++)
        st_thread_join(&calls[i].thread);
}

static void *keep_asking(void *v)
{
    for (;;) {
        st_sleep_ms(ASK_MS);
        ask_all(v);
    }
    return NULL;
}

bool recovery_start(struct cluster_service *v)
{
    ask_all(v);
    return st_thread_start(&(struct st_thread){0}, keep_asking, v);
}

/* --- for people ------------------------------------------------------------------------------- */

static json_t *offer_to_join(const json_t *roster, const char *successor)
{
    return out_json_line(
        "the cluster was recovered without this machine, so it can no longer use the ledger; join "
        "again with `strata cluster join USER@%s`, or with an invitation from %s",
        out_json_get(roster_entry(roster, successor), "address"), successor);
}

static json_t *judge_return(const char *name, const json_t *note)
{
    if (cluster_flag(note, "recovered"))
        return out_json_line("%s is in another recovery of this cluster; if two clusters are "
                             "active, an operation can run twice, so let one join the other",
                             name);
    if (cluster_flag(note, "stopped"))
        return out_json_line("%s is back, and has stopped its old cluster; run `strata cluster "
                             "join` there",
                             name);
    return out_json_line("%s is back, and its old cluster may still be active, so an operation can "
                         "run twice; run `strata cluster join` there now",
                         name);
}

static bool is_still_absent(const json_t *roster, const char *name)
{
    return json_object_get(json_object_get(news.left, "machines"), name) != NULL &&
           !roster_has_joined(roster_entry(roster, name));
}

json_t *recovery_advice(const struct cluster_view *view, json_t *advice)
{
    const char *successor = recovery_successor(view->roster), *name;
    json_t *note;
    if (successor != NULL) {
        json_array_clear(advice); /* it would ask a person to bring the old members back */
        json_array_append_new(advice, offer_to_join(view->roster, successor));
        return advice;
    }

    st_monitor_enter(&news.monitor);
    json_object_foreach(news.returned, name, note)
    {
        if (is_fresh(cluster_number(note, "ms")) && is_still_absent(view->roster, name))
            json_array_append_new(advice, judge_return(name, note));
    }
    st_monitor_leave(&news.monitor);
    return advice;
}

json_t *recovery_status(const struct cluster_view *view)
{
    json_t *absent = json_array(), *entry;
    const char *name;
    st_monitor_enter(&news.monitor);
    json_object_foreach(json_object_get(news.left, "machines"), name, entry)
    {
        if (is_still_absent(view->roster, name))
            json_array_append_new(absent, json_string(name));
    }

    const char *successor = find_successor(view->roster);
    entry = successor != NULL ? roster_entry(view->roster, successor) : NULL;
    bool answers = is_fresh(cluster_number(news.told, trusted_hash(entry)));
    st_monitor_leave(&news.monitor);
    return json_pack("{s:o,s:s*}", "absent", absent, "successor", answers ? successor : NULL);
}
