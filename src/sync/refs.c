/* refs.c - the references of the replicas: on a remote, fetched from it, and our own. */
#include "sync/sync_internal.h"

#include <stdio.h>
#include <stdlib.h>

/* The replica of "refs/strata/<16 hex>" behind `prefix`. */
static bool ref_replica(const char *ref, const char *prefix, uint64_t *replica)
{
    size_t n = strlen(prefix);
    return strncmp(ref, prefix, n) == 0 && strlen(ref) == n + 16 &&
           st_parse_hex64(ref + n, replica) && *replica != 0;
}

static enum st_code add_ref(struct st_sync *y, const char *id, uint64_t replica)
{
    if (y->ref_count == ST_SYNC_REPLICAS_MAX)
        return st_fail(&y->fault, ST_LIMIT, "%s has more than %d copies", y->remote,
                       ST_SYNC_REPLICAS_MAX);
    if (y->refs == NULL)
        y->refs = calloc(ST_SYNC_REPLICAS_MAX, sizeof *y->refs);
    if (y->refs == NULL)
        return st_fail(&y->fault, ST_NO_MEMORY, "out of memory");
    struct st_remote_ref *r = &y->refs[y->ref_count++];
    r->replica = replica;
    snprintf(r->id, sizeof r->id, "%s", id);
    r->own = replica == y->log->identity.replica;
    if (r->own)
        snprintf(y->remote_own, sizeof y->remote_own, "%s", id);
    return ST_OK;
}

/* The call prints lines of <id> <tab> <reference>. Visits each that is well-formed. */
static enum st_code refs_read(struct st_sync *y, struct st_git_call call,
                              enum st_code (*visit)(struct st_sync *y, const char *id,
                                                    const char *ref))
{
    struct st_buf text = {.alloc = y->log->alloc};
    call.out = &text;
    enum st_code code = st_git_must(&y->git, &call);
    char *rest = text.p, *line;
    while (code == ST_OK && (line = strsep(&rest, "\n")) != NULL) {
        const char *id = strsep(&line, "\t");
        if (line != NULL && st_object_id_valid(id))
            code = visit(y, id, line);
    }
    st_buf_release(&text);
    return code;
}

static enum st_code visit_remote(struct st_sync *y, const char *id, const char *ref)
{
    uint64_t replica;
    return ref_replica(ref, ST_REF_PREFIX, &replica) ? add_ref(y, id, replica) : ST_OK;
}

/* What was fetched may be newer than what was listed. */
static enum st_code visit_local(struct st_sync *y, const char *id, const char *ref)
{
    uint64_t replica;
    if (strcmp(ref, y->own_ref) == 0)
        snprintf(y->local_value, sizeof y->local_value, "%s", id);
    if (!ref_replica(ref, y->space, &replica))
        return ST_OK;
    for (size_t i = 0; i < y->ref_count; i++)
        if (y->refs[i].replica == replica)
            snprintf(y->refs[i].fetched, sizeof y->refs[i].fetched, "%s", id);
    return ST_OK;
}

enum st_code st_sync_local_refs(struct st_sync *y)
{
    const char *const args[] = {"for-each-ref", "--format=%(objectname)\t%(refname)", y->own_ref,
                                y->space, NULL};
    struct st_git_call call = {.args = args};
    y->local_value[0] = '\0';
    enum st_code code = refs_read(y, call, visit_local);
    memcpy(y->local, y->local_value, sizeof y->local);
    return code;
}

/* Whether ours descends from theirs, so that nothing of theirs has to be looked at. */
static bool descends(struct st_sync *y, const char *theirs, const char *ours)
{
    const char *const args[] = {"merge-base", "--is-ancestor", theirs, ours, NULL};
    struct st_git_call call = {.args = args};
    return strcmp(theirs, ours) == 0 || (st_git_run(&y->git, &call) == ST_OK && call.status == 0);
}

enum st_code st_sync_list(struct st_sync *y)
{
    static const char ours[] = ST_REF_PREFIX "*";
    const char *const args[] = {"ls-remote", "--refs", "--quiet", "--", y->remote, ours, NULL};
    struct st_git_call call = {.args = args, .network = true};
    st_sync_forget(y);
    st_sync_say(y, "asking the remote");
    enum st_code code = refs_read(y, call, visit_remote);
    if (code == ST_UNAVAILABLE)
        st_hint(&y->fault, "nothing was exchanged; check whether `git ls-remote %.200s` works here",
                y->remote);
    return code == ST_OK ? st_sync_local_refs(y) : code;
}

/* Decides which of the listed references to receive. */
static enum st_code compare(struct st_sync *y)
{
    if (y->remote_own[0] != '\0')
        y->remote_ahead = y->local[0] == '\0' || !descends(y, y->remote_own, y->local);
    return st_sync_taken_read(y);
}

enum st_code st_sync_look(struct st_sync *y)
{
    enum st_code code = st_sync_list(y);
    return code == ST_OK ? compare(y) : code;
}

/* --- what was fetched ------------------------------------------------------------------------- */

static enum st_code visit_fetched(struct st_sync *y, const char *id, const char *ref)
{
    uint64_t replica;
    return ref_replica(ref, y->space, &replica) ? add_ref(y, id, replica) : ST_OK;
}

enum st_code st_sync_look_fetched(struct st_sync *y, const char *space)
{
    const char *const args[] = {"for-each-ref", "--format=%(objectname)\t%(refname)", space, NULL};
    struct st_git_call call = {.args = args};
    st_sync_forget(y);
    snprintf(y->space, sizeof y->space, "%s", space);
    snprintf(y->remote, sizeof y->remote, "%.*s", (int)(strlen(space) - sizeof ST_REMOTE_PREFIX),
             space + sizeof ST_REMOTE_PREFIX - 1);
    enum st_code code = refs_read(y, call, visit_fetched);
    if (code == ST_OK)
        code = st_sync_local_refs(y);
    return code == ST_OK ? compare(y) : code;
}

enum st_code st_sync_spaces(struct st_sync *y, struct st_buf *out)
{
    const char *const args[] = {"for-each-ref", "--format=%(refname)", ST_REMOTE_PREFIX, NULL};
    struct st_buf text = {.alloc = y->log->alloc};
    struct st_git_call call = {.args = args, .out = &text};
    enum st_code code = st_git_must(&y->git, &call);
    char *rest = text.p, *line;
    size_t last = 0, last_size = 0; /* git sorts them: those of a remote are together */
    while (code == ST_OK && !out->failed && (line = strsep(&rest, "\n")) != NULL) {
        char *slash = strrchr(line, '/');
        size_t n = slash != NULL ? (size_t)(slash - line) + 1 : 0;
        if (n < sizeof ST_REMOTE_PREFIX || n >= ST_REMOTE_SIZE ||
            (n == last_size && memcmp(out->p + last, line, n) == 0))
            continue;
        last = out->n;
        last_size = n;
        st_buf_add(out, line, n);
        st_buf_add_char(out, '\n');
    }
    if (last_size == 0) /* an empty one, so that our own reference is looked at */
        st_buf_add_str(out, ST_STR(ST_REMOTE_PREFIX "none/\n"));
    st_buf_release(&text);
    return code == ST_OK && out->failed ? st_fail(&y->fault, ST_NO_MEMORY, "out of memory") : code;
}
