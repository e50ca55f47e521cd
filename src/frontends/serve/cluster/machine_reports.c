/*
 * machine_reports.c - each machine tells each other one what it knows, and gets the same in return:
 *
 *     {"report": about itself, "roster": ..., "marks": ..., "wall_ms": ...}
 *
 * This needs no majority, and only one of the two has to be reachable.
 */
#include "frontends/serve/cluster/cluster_service.h"

#include "base/util/alloc.h"
#include "frontends/serve/cluster/known_keys.h"

#include <inttypes.h>
#include <stdlib.h>

#define PATH "/cluster/report"
/* A warning comes before the ledger refuses keyed operations. */
#define CLOCKS_APART_MS 20000

unsigned reports_reply(struct st_buf *out, unsigned status, json_t *value)
{
    char *text = json_dumps(value, JSON_COMPACT);
    st_buf_add_str(out, st_str_of(text));
    free(text);
    json_decref(value);
    return status;
}

json_t *reports_post(struct peer_client *client, const char *address, const char *path,
                     const json_t *body, uint64_t silence_ms, struct st_fault *fault)
{
    ST_AUTO(st_buf_release) struct st_buf answer = {.alloc = st_alloc_libc()};
    char *text = json_dumps(body, JSON_COMPACT);
    st_fail(fault, ST_UNAVAILABLE, "%s does not answer as a machine of a cluster", address);
    bool answered = client != NULL && peer_post(client, address, path, st_str_of(text), silence_ms,
                                                &answer, fault) != 0;
    free(text);
    return answered ? json_loadb(answer.p, answer.n, 0, NULL) : NULL;
}

/* --- under the monitor ------------------------------------------------------------------------ */

static void replace(json_t **shared, json_t *value)
{
    json_decref(*shared);
    *shared = value;
}

static void keep_newer_roster(struct cluster_service *v, json_t *roster)
{
    if (cluster_number(roster, "version") <= cluster_number(v->roster, "version"))
        return;
    replace(&v->roster, json_incref(roster));
    keys_follow_roster(v);
    st_monitor_wake_all(&v->monitor);
}

static void keep_higher_marks(struct cluster_service *v, json_t *marks)
{
    const char *seat;
    json_t *mark;
    json_object_foreach(marks, seat, mark)
    {
        if (cluster_number(marks, seat) > cluster_number(v->marks, seat))
            replace(&v->marks, out_json_set(v->marks != NULL ? json_copy(v->marks) : json_object(),
                                            seat, json_incref(mark)));
    }
}

static bool is_recent(const json_t *object, const char *key)
{
    uint64_t ms = cluster_number(object, key);
    return ms != 0 && cluster_now_ms() - ms < SILENCE_MS;
}

/* --- telling and hearing ---------------------------------------------------------------------- */

static json_t *tell(struct cluster_service *v)
{
    st_monitor_enter(&v->monitor);
    json_t *news =
        json_pack("{s:I,s:O*,s:O*,s:O*}", "wall_ms", (json_int_t)st_clock_ms(ST_CLOCK_WALL),
                  "report", v->report, "roster", v->roster, "marks", v->marks);
    st_monitor_leave(&v->monitor);
    return news;
}

static void hear(struct cluster_service *v, const char *name, json_t *news, bool dialled)
{
    json_t *report = json_object_get(news, "report");
    uint64_t ours_ms = st_clock_ms(ST_CLOCK_WALL), theirs_ms = cluster_number(news, "wall_ms");
    uint64_t apart_ms = ours_ms > theirs_ms ? ours_ms - theirs_ms : theirs_ms - ours_ms;
    json_object_set_new(report, "clock_differs", json_boolean(apart_ms > CLOCKS_APART_MS));
    json_auto_t *now = json_integer((json_int_t)cluster_now_ms());
    st_monitor_enter(&v->monitor);
    v->removed |= dialled && keys_show_removal(v, news);
    keep_newer_roster(v, json_object_get(news, "roster"));
    keep_higher_marks(v, json_object_get(news, "marks"));
    if (report != NULL &&
        cluster_text_is(roster_entry(v->roster, name), "id", out_json_get(report, "id"))) {
        json_object_set_new(v->heard, name, json_pack("{s:O,s:O}", "report", report, "ms", now));
        if (dialled)
            json_object_set(v->dialled, name, now);
    }
    st_monitor_leave(&v->monitor);
}

static unsigned answer(void *arg, const struct peer_request *request, struct st_buf *out)
{
    if (request->caller[0] == '\0')
        return reports_reply(out, PEER_FORBIDDEN, keys_tell_stranger(arg, request->pin));

    json_auto_t *news = json_loadb(request->body.p, request->body.n, 0, NULL);
    hear(arg, request->caller, news, false);
    return reports_reply(out, PEER_OK, tell(arg));
}

struct peer_route reports_route(struct cluster_service *v)
{
    return (struct peer_route){.path = PATH, .answer = answer, .arg = v, .for_strangers = true};
}

void reports_call(struct cluster_service *v, struct peer_client *client, const char *name,
                  const char *endpoint)
{
    struct st_fault fault;
    json_auto_t *ours = tell(v);
    json_auto_t *theirs = reports_post(client, endpoint, PATH, ours, SILENCE_MS / 2, &fault);
    hear(v, name, theirs, true);
}

/* NULL: the machine is unreachable. */
static json_t *recent_report(struct cluster_service *v, const char *name)
{
    st_monitor_enter(&v->monitor);
    const json_t *heard = json_object_get(v->heard, name);
    json_t *report = is_recent(heard, "ms") ? json_incref(json_object_get(heard, "report")) : NULL;
    st_monitor_leave(&v->monitor);
    return report;
}

bool reports_hears(struct cluster_service *v, const char *name)
{
    json_auto_t *report = recent_report(v, name);
    return report != NULL;
}

/* Without a report, only the roster has an address. */
const json_t *reports_place(const json_t *entry, const json_t *report)
{
    return roster_has_joined(report) ? report : entry;
}

/* Calls the machine that has this index in the roster. */
struct reporter {
    struct cluster_service *service;
    size_t index;
    struct st_thread thread;
};

static void *keep_calling(void *arg)
{
    const struct reporter *reporter = arg;
    struct cluster_service *v = reporter->service;
    struct peer_client *client = peer_client_new(&v->keys);
    for (;;) {
        st_monitor_enter(&v->monitor);
        json_auto_t *roster = json_incref(v->roster);
        st_monitor_leave(&v->monitor);
        json_t *entry;
        const char *name;
        size_t index = 0;
        roster_foreach (roster, name, entry) {
            if (index++ != reporter->index || !roster_has_joined(entry) ||
                strcmp(name, v->machine.name) == 0)
                continue;
            json_auto_t *report = recent_report(v, name);
            const json_t *place = reports_place(entry, report);
            reports_call(v, client, name, roster_endpoint(place, PORT_OF_SERVICE).text);
        }
        st_monitor_enter(&v->monitor);
        if (v->roster == roster)
            st_monitor_wait(&v->monitor, REPORT_MS);
        st_monitor_leave(&v->monitor);
    }
    return NULL;
}

bool reports_find_twin(const struct cluster_service *v, const json_t *entry)
{
    struct st_fault fault;
    struct peer_client *client = peer_client_new(&v->keys);
    json_auto_t *news = reports_post(client, roster_endpoint(entry, PORT_OF_SERVICE).text, PATH,
                                     NULL, REPORT_MS, &fault);
    const json_t *report = json_object_get(news, "report");
    peer_client_free(client);
    return cluster_text_is(report, "id", v->machine.id) &&
           !cluster_text_is(report, "run", v->run.text);
}

/* --- for the main thread ---------------------------------------------------------------------- */

void reports_learn_roster(struct cluster_service *v, json_t *roster)
{
    st_monitor_enter(&v->monitor);
    keep_newer_roster(v, roster);
    st_monitor_leave(&v->monitor);
    json_decref(roster);
}

void reports_look(struct cluster_service *v, struct cluster_view *view)
{
    const char *name;
    json_t *entry;
    st_monitor_enter(&v->monitor);
    view->roster = json_incref(v->roster);
    view->marks = json_incref(v->marks);
    view->following = v->following;
    view->upkeep = v->upkeep;
    view->removed = v->removed;
    view->reports = json_object();
    roster_foreach (v->roster, name, entry) {
        const json_t *heard = json_object_get(v->heard, name);
        if (is_recent(heard, "ms"))
            json_object_set_new(view->reports, name,
                                out_json_set(json_copy(json_object_get(heard, "report")), "dialled",
                                             json_boolean(is_recent(v->dialled, name))));
    }
    st_monitor_leave(&v->monitor);
}

void reports_publish(struct cluster_service *v, json_t *report)
{
    static struct reporter reporters[ROSTER_MACHINES_MAX];
    char seat[24];
    (void)snprintf(seat, sizeof seat, "%" PRIu64, v->member.seat);
    json_auto_t *own_mark = json_pack("{s:I}", seat, (json_int_t)v->member.mark);
    st_monitor_enter(&v->monitor);
    if (!cluster_text_is(v->report, "keys", out_json_get(report, "keys")))
        st_monitor_wake_all(&v->monitor); /* the next member waits for this */
    replace(&v->report, report);
    keep_higher_marks(v, own_mark);
    size_t count = json_object_size(json_object_get(v->roster, "machines"));
    st_monitor_leave(&v->monitor);
    for (size_t i = 0; i < count && i < ROSTER_MACHINES_MAX; i++) {
        if (reporters[i].thread.started)
            continue;
        reporters[i] = (struct reporter){.service = v, .index = i};
        (void)st_thread_start(&reporters[i].thread, keep_calling, &reporters[i]);
    }
}
