/*
 * fetch.c - fetches the references of other replicas, into one name space for each remote.
 */
#include "engine/sync/sync_internal.h"

#include "base/git/git_refusal.h"
#include "base/git/git_repair.h"
#include "base/util/text_scan.h"

#include <stdio.h>

/* Fetches the listed references that are neither here nor received. */
static enum st_code fetch(struct st_sync *y)
{
    const char *const args[] = {ST_GIT_FETCH, "--stdin", "--", y->address, NULL};
    struct st_buf specs = {.alloc = y->log->alloc};
    for (size_t i = 0; i < y->ref_count; i++) {
        const struct st_remote_ref *r = &y->refs[i];
        struct st_ref_name name = st_ref_name(r->replica, r->generation);
        if (!r->taken && strcmp(r->fetched, r->id) != 0)
            st_buf_printf(&specs, "+" ST_REF_PREFIX "%s:%s%s\n", name.text, y->space, name.text);
    }
    if (specs.n == 0 && !specs.failed)
        return ST_OK;
    st_sync_say(y, "fetching");
    st_point(y->log, "sync.listed");
    enum st_code code =
        st_sync_feed(y, (struct st_git_call){.args = args, .network = true}, &specs);
    st_point(y->log, "sync.fetched");
    return code == ST_OK ? st_sync_fetched_refs(y) : code;
}

/* After a repair has removed some references of the clone. */
static enum st_code fetch_again(struct st_sync *y)
{
    bool had_own = y->local_value[0] != '\0';
    for (size_t i = 0; i < y->ref_count; i++)
        y->refs[i].fetched[0] = '\0';
    enum st_code code = st_sync_local_refs(y);
    if (code != ST_OK)
        return code;

    if (had_own && y->local_value[0] == '\0') {
        y->remote_ahead = y->remote_own[0] != '\0';
        for (size_t i = 0; i < y->ref_count; i++)
            y->refs[i].taken &= !y->refs[i].own;
    }
    return fetch(y);
}

enum st_code st_sync_fetch(struct st_sync *y)
{
    enum st_code code = fetch(y);
    y->outdated = code != ST_OK && y->git.lacks_remote_ref;
    if (code == ST_OK || y->outdated)
        return code;
    if (st_git_is_refusal(y->git.answer))
        return st_hint(&y->fault, "%s", st_git_refusal_advice(y->git.answer, y->remote));
    return st_git_repair_after(y->git.dir, code, y->git.answer) ? fetch_again(y) : code;
}
