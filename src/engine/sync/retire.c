/*
 * retire.c - deletes the earlier generations of our reference from a remote.
 *
 * Each copy lists the generations that it has received, in its entry `taken`. A copy that misses an
 * earlier reference loses only history. So the deletion does not wait for a retired copy, nor for any
 * copy after a redaction. It never happens before our newest reference has all records of the old one.
 */
#include "engine/sync/sync_internal.h"

#include "base/util/text_scan.h"
#include "engine/core/ephemeral.h"

#include <stdio.h>
#include <stdlib.h>

/* --- the entry `taken`, as a vector of replicas and their generations ------------------------- */

static struct st_vector taken_read(struct st_sync *y, const char *commit)
{
    struct st_vector taken = {.alloc = y->log->alloc};
    for (struct st_str rest = st_sync_entry(y, commit, "taken"); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        struct st_ref_name name;
        struct st_writer w = {0};
        uint64_t generation;
        snprintf(name.text, sizeof name.text, "%.*s", (int)line.n, line.p);
        if (st_ref_name_parse(name.text, &w.replica, &generation) && generation > 0)
            (void)st_vector_raise(&taken, w, generation);
    }
    return taken;
}

bool st_sync_taken_entry(struct st_sync *y, struct st_buf *out)
{
    ST_AUTO(st_vector_release) struct st_vector taken = taken_read(y, y->local);
    bool more = false;
    for (size_t i = 0; i < y->ref_count; i++) {
        const struct st_remote_ref *r = &y->refs[i];
        struct st_writer w = {.replica = r->replica};
        if (r->taken && r->replica != y->log->identity.replica &&
            r->generation > st_vector_get(&taken, w))
            more = st_vector_raise(&taken, w, r->generation) || more;
    }
    for (size_t i = 0; i < taken.count; i++)
        st_buf_printf(out, "%s\n",
                      st_ref_name(taken.entries[i].writer.replica, taken.entries[i].counter).text);
    return more;
}

/* --- deleting --------------------------------------------------------------------------------- */

/* 0: the commit cannot be read. */
static uint64_t committed_ms(struct st_sync *y, const char *commit)
{
    struct st_str text;
    (void)st_git_object_read(&y->git, commit, ST_MANIFEST_SIZE_MAX, &text);
    const char *line = strstr(text.p, "\ncommitter "),
               *address_end = line != NULL ? strchr(line, '>') : NULL;
    return address_end != NULL ? strtoull(address_end + 1, NULL, 10) * 1000 : 0;
}

bool st_sync_is_newest_of_another(const struct st_sync *y, size_t index)
{
    const struct st_remote_ref *r = &y->refs[index];
    return r->replica != y->log->identity.replica && !st_replica_is_ephemeral(r->replica) &&
           (index + 1 == y->ref_count || r[1].replica != r->replica);
}

static bool is_ours_and_old(const struct st_sync *y, const struct st_remote_ref *r)
{
    return r->replica == y->log->identity.replica && r->generation < y->generation;
}

/* The lowest generation of ours that another copy may still want. */
static uint64_t wanted_from(struct st_sync *y, struct st_retired *out)
{
    const struct st_writer self = {.replica = y->log->identity.replica};
    uint64_t lowest = y->generation;
    for (size_t i = 0; y->kept_from < y->generation && i < y->ref_count; i++) {
        const struct st_remote_ref *r = &y->refs[i];
        if (!st_sync_is_newest_of_another(y, i))
            continue;
        ST_AUTO(st_vector_release) struct st_vector taken = taken_read(y, r->id);
        uint64_t has = st_vector_get(&taken, self);
        if (has >= y->generation || y->is_retired(y->retired_arg, r->id))
            continue;
        uint64_t last_ms = committed_ms(y, r->id);
        if (out->awaited_count++ == 0 || last_ms < out->awaited_ms) {
            out->awaited = r->replica;
            out->awaited_ms = last_ms;
        }
        lowest = has < lowest ? has : lowest;
    }
    return lowest > y->kept_from ? lowest : y->kept_from;
}

bool st_sync_is_held_back(struct st_sync *y)
{
    for (size_t i = 0; i < y->ref_count; i++)
        if (is_ours_and_old(y, &y->refs[i]))
            return wanted_from(y, &(struct st_retired){0}) < y->generation;
    return false;
}

static bool records_of(struct st_sync *y, const char *commit, struct st_vector *out)
{
    ST_AUTO(st_catalog_release) struct st_catalog c = {0};
    return st_catalog_read(&y->git, commit, &c) == ST_OK && st_catalog_vector(&c, out);
}

/* A copy of this clone may have added records to the old reference that we could not pass on yet. */
static bool is_replaced(struct st_sync *y, const struct st_remote_ref *old)
{
    ST_AUTO(st_vector_release) struct st_vector then = {.alloc = y->log->alloc};
    ST_AUTO(st_vector_release) struct st_vector now = {.alloc = y->log->alloc};
    bool replaced = records_of(y, old->id, &then) && records_of(y, y->commit, &now);
    for (size_t i = 0; replaced && i < then.count; i++)
        replaced = then.entries[i].writer.replica != old->replica ||
                   then.entries[i].counter <= st_vector_get(&now, then.entries[i].writer);
    return replaced;
}

enum st_code st_sync_retire(struct st_sync *y, struct st_retired *out)
{
    enum st_code code = ST_OK;
    uint64_t wanted = UINT64_MAX; /* not asked yet */
    *out = (struct st_retired){0};
    for (size_t i = 0; code == ST_OK && i < y->ref_count; i++) {
        struct st_remote_ref *r = &y->refs[i];
        char spec[sizeof y->own_ref + 1];
        if (!is_ours_and_old(y, r))
            continue;
        if (wanted == UINT64_MAX)
            wanted = wanted_from(y, out);
        if (r->generation >= wanted || !is_replaced(y, r))
            continue;
        snprintf(spec, sizeof spec, ":" ST_REF_PREFIX "%s",
                 st_ref_name(r->replica, r->generation).text);
        st_point(y->log, "sync.retiring");
        code = st_sync_push_spec(y, spec);
        if (code == ST_OK) {
            r->id[0] = '\0';
            out->deleted++;
        }
    }
    enum st_code dropped = y->leftovers || out->deleted > 0 ? st_sync_drop_leftovers(y) : ST_OK;
    return code != ST_OK ? code : dropped;
}
