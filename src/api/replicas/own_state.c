/* own_state.c - the state of this replica, from the notes that its syncs have left. */
#include "api/replicas/replicas.h"

#include "api/internal/remote_ledger.h"
#include "base/git/git_refusal.h"
#include "engine/strong/ledger/git_ledger.h"
#include "engine/strong/rules/cluster_state.h"
#include "engine/sync/unsent.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

void st_own_links_release(struct st_own_links *links)
{
    st_vector_release(&links->sent);
}

const char *st_replica_own_name(const strata *s)
{
    return s->log.identity.name;
}

static bool has_ledger(strata *s, const char *remote)
{
    return st_str_equal(st_str_of(st_remote_ledger_name(s)), st_str_of(remote));
}

bool st_ledger_add_carried(strata *s, const char *remote, struct st_vector *out)
{
    return !has_ledger(s, remote) || st_git_ledger_add_carried(s->ledger, out);
}

static uint64_t count_own(const strata *s, const struct st_vector *v)
{
    uint64_t count = 0;
    for (size_t i = 0; i < v->count; i++)
        if (v->entries[i].writer.replica == s->log.identity.replica)
            count += v->entries[i].counter;
    return count;
}

static void note_trouble(strata *s, const char *remote, struct st_own_links *links)
{
    struct st_git_refusal refusal = st_git_refusal_read(s->log.dir, remote);
    struct st_unsent last = {0};
    st_unsent_read_failure(&s->log, remote, &last);

    struct st_git_contact contact = {0};
    if (has_ledger(s, remote))
        contact = st_git_ledger_contact(s->ledger);

    char *text = links->trouble;
    const size_t size = sizeof links->trouble;
    if (last.failed_ms != 0)
        (void)snprintf(text, size, "the last sync with %.200s failed: %s", remote, last.failure);
    else if (refusal.since_ms != 0)
        (void)snprintf(text, size, "%s", refusal.message);
    else if (contact.is_stopped)
        (void)snprintf(text, size, "the ledger on %.200s is stopped", remote);
    else if (contact.failed_ns > MAX(contact.heard_ns, contact.pushed_ns))
        (void)snprintf(text, size, "the last request to the ledger on %.200s failed", remote);
}

static bool add_link(strata *s, const char *remote, struct st_own_links *links)
{
    ST_AUTO(st_vector_release) struct st_vector sent = {.alloc = s->log.alloc};
    bool is_noted = st_holding_note_read(&s->log, remote, &sent);
    if (!st_ledger_add_carried(s, remote, &sent))
        return false;

    note_trouble(s, remote, links);
    bool has_least = links->count == 0 || count_own(s, &sent) < count_own(s, &links->sent);
    links->count++;
    if (!has_least)
        return true;

    (void)snprintf(links->remote, sizeof links->remote, "%s", remote);
    links->is_unsure = !is_noted && !has_ledger(s, remote);
    links->sent.count = 0;
    return st_vector_join(&links->sent, &sent);
}

int st_own_links_read(strata *s, struct st_own_links *out)
{
    ST_AUTO(st_buf_release) struct st_buf remotes = st_buf_new();
    struct st_fault fault;
    *out = (struct st_own_links){.sent.alloc = s->log.alloc};
    if (st_sync_remotes(&s->log, &remotes, &fault) != ST_OK)
        return st_lib_fault(s, &fault);

    for (char *rest = remotes.p; rest != NULL;) {
        const char *remote = strsep(&rest, "\n");
        if (remote[0] != '\0' && !add_link(s, remote, out))
            return st_lib_no_memory(s);
    }

    /* Records come by both ways, and a replica may use only one. So the older time counts. */
    uint64_t fetched_ms = st_remote_ledger_fetched_ms(s);
    out->synced_ms = st_sync_succeeded_ms(&s->log);
    if (fetched_ms != 0)
        out->synced_ms = MIN(out->synced_ms, fetched_ms);
    return STRATA_OK;
}

static enum st_code add_confirmed(strata *s, const struct st_state *state,
                                  struct st_own_links *links)
{
    struct st_other_replica *others = NULL;
    links->sent.count = 0;
    enum st_code code = st_other_replicas(s, state, &others, &links->count);
    for (size_t i = 0; code == ST_OK && i < links->count; i++) {
        ST_AUTO(st_confirmation_release) struct st_confirmation c = {0};
        code = st_confirmation_read(s, state, &others[i], &c);
        if (code == ST_OK && !st_vector_join(&links->sent, &c.has))
            code = ST_NO_MEMORY;
    }
    (void)snprintf(links->remote, sizeof links->remote, "the cluster");
    return code;
}

int st_own_sent_read(strata *s, struct st_own_links *out)
{
    int code = st_own_links_read(s, out);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    const struct st_state *state;
    enum st_code got = st_index_state(s->index, &state);
    bool is_in_cluster = st_exists(st_path_in(s->log.dir, ST_CLUSTER_DIR "/machine").text);
    if (got == ST_OK && is_in_cluster)
        got = add_confirmed(s, state, out);
    return st_lib_end_with(s, got == ST_OK ? st_vector_unfold(s, state, &out->sent) : got);
}

bool st_records_wait(const strata *s)
{
    char count[32] = "";
    (void)st_file_head(st_path_in(s->log.dir, "waiting").text, count, sizeof count);
    return strtoull(count, NULL, 10) > 0;
}

static enum st_code read_unsent(strata *s, const struct st_state *state,
                                const struct st_vector *sent, struct st_str unrecorded,
                                struct st_change_summary *out)
{
    ST_AUTO(st_vector_release) struct st_vector own = {.alloc = s->log.alloc};
    for (size_t i = 0; i < state->applied.count; i++) {
        struct st_vector_entry e = state->applied.entries[i];
        if (e.writer.replica == s->log.identity.replica &&
            !st_vector_raise(&own, e.writer, e.counter))
            return ST_NO_MEMORY;
    }
    return st_changes_unsent(s, sent, &own, unrecorded, out);
}

enum st_code st_own_state(strata *s, const struct st_state *state, struct st_own_links *links,
                          const struct st_others_have *others, struct st_str unrecorded,
                          struct st_replica_state *out)
{
    /* Without a remote, only the other replicas can show that a change has left. */
    bool has_remote = links->count > 0;
    enum st_code code = st_vector_unfold(s, state, &links->sent);
    if (code == ST_OK)
        code = read_unsent(s, state, has_remote ? &links->sent : &others->records, unrecorded,
                           &out->changes);
    out->as_of_ms = has_remote ? links->synced_ms : others->latest_ms;
    out->remote = st_arena_text(&s->arena, st_str_of(links->remote));
    out->is_unsure = links->is_unsure;

    if (links->trouble[0] != '\0') {
        out->condition = ST_REPLICA_BLOCKED;
        out->why = st_arena_text(&s->arena, st_str_of(links->trouble));
    } else if (st_records_wait(s)) {
        out->condition = ST_REPLICA_BLOCKED;
        out->why = "records wait for those of a replica that has not synced with the same remote";
    } else if (out->changes.count > 0) {
        out->condition = ST_REPLICA_UNSENT;
    } else if (out->changes.archived > 0 || out->changes.is_partial) {
        out->condition = ST_REPLICA_UNKNOWN;
        out->why = "it may not have sent some old records";
    } else if (out->as_of_ms == 0) {
        out->condition = ST_REPLICA_UNKNOWN;
        out->why = "it has not completed a `strata sync` yet";
    }
    return out->why != NULL && out->remote != NULL ? code : ST_NO_MEMORY;
}
