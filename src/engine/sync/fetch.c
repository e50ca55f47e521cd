/*
 * fetch.c - fetches the references of other replicas, into one name space for each remote.
 */
#include "engine/sync/sync_internal.h"

#include "base/util/text_scan.h"

#include <stdio.h>

/* Fetches the listed references that are neither here nor received. */
static enum st_code fetch(struct st_sync *y)
{
    const char *const args[] = {ST_GIT_FETCH, "--stdin", "--", y->remote, NULL};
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
    return code == ST_OK ? st_sync_local_refs(y) : code;
}

/* --- references to nothing -------------------------------------------------------------------- */

/*
 * A concurrent `git gc --prune=now` can delete the objects of a new reference. Git then refuses to
 * fetch anything, so delete the reference. Ours is published again from the log, and the others are
 * fetched again.
 */
static bool drop_if_gone(struct st_sync *y, const char *ref, char id[ST_OBJECT_ID_SIZE])
{
    char tree[ST_OBJECT_ID_SIZE + 8];
    snprintf(tree, sizeof tree, "%s^{tree}", id);
    const char *const there[] = {"cat-file", "-e", tree, NULL};
    const char *const drop[] = {"update-ref", "--no-deref", "-d", ref, id, NULL};
    struct st_git_call look = {.args = there}, away = {.args = drop};
    if (id[0] == '\0' || st_git_run(&y->git, &look) != ST_OK)
        return false;
    bool was_killed = look.status > 128;
    if (look.status == 0 || was_killed)
        return false;
    if (st_git_run(&y->git, &away) != ST_OK || away.status != 0)
        return false;
    id[0] = '\0';
    return true;
}

static bool drop_gone(struct st_sync *y)
{
    char ref[ST_REMOTE_SIZE + sizeof(struct st_ref_name)];
    bool own = drop_if_gone(y, y->own_ref, y->local_value), any = own;
    for (size_t i = 0; i < y->ref_count; i++) {
        struct st_remote_ref *r = &y->refs[i];
        snprintf(ref, sizeof ref, "%s%s", y->space, st_ref_name(r->replica, r->generation).text);
        any = drop_if_gone(y, ref, r->fetched) || any;
        if (own && r->own)
            r->taken = false;
    }
    if (own) {
        y->local[0] = '\0';
        y->remote_ahead = y->remote_own[0] != '\0';
    }
    return any;
}

enum st_code st_sync_fetch(struct st_sync *y)
{
    enum st_code code = fetch(y);
    y->outdated = code != ST_OK && y->git.lacks_remote_ref;
    if (code == ST_OK || code == ST_NO_MEMORY || y->outdated)
        return code;
    struct st_fault fault = y->fault;
    if (drop_gone(y))
        return fetch(y);
    y->fault = fault;
    return code;
}
