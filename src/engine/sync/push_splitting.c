/*
 * push_splitting.c - publishes and pushes until the remote has all, in as many pushes as it needs.
 *
 * Hosts limit the size of a push, and do not tell the limit. So after a push that was too large or too
 * slow, the next ones carry a quarter of it. Each is a valid publication of a part of the log.
 *
 * A push carries all commits that the remote lacks. If one of them must not go there, because it is
 * too large, was declined or has the ledger, the next commit builds on the remote's commit instead of on ours. That
 * loses nothing, as the log has the records. It needs no force, as the remote's reference only grows.
 */
#include "base/os/trace.h"
#include "engine/sync/sync_internal.h"
#include "engine/sync/unsent.h"

#include <inttypes.h>
#include <stdio.h>

#define MIB ((uint64_t)1024 * 1024)
/* Far below the 2 GB that GitHub takes, and a few minutes on a slow line. Bytes before compression. */
#define PUSH_SIZE_MAX (256 * MIB)
/* If a host refuses even this much, the size is not the cause. Bytes. */
#define PUSH_SIZE_MIN ((uint64_t)16 * 1024)
/* The same for a time-out, where each further attempt may cost minutes. Bytes. */
#define SLOW_SIZE_MIN ((uint64_t)256 * 1024)

struct sending {
    struct st_sync *y;
    struct st_holding there;
    struct st_sent *out;
    uint64_t refused_size; /* of the last push, if it was too large or too slow; else UINT64_MAX */
    bool has_old_commits;  /* that an earlier sync could not push */
};

/* Lets the next commit build on the remote's. */
static enum st_code build_on_remote(struct st_sync *y)
{
    memcpy(y->local, y->remote_own, sizeof y->local);
    y->remote_ahead = false;
    y->mine.manifest = (struct st_manifest){0};
    st_catalog_release(&y->base);
    if (y->local[0] == '\0')
        return ST_OK;

    (void)st_manifest_parse(st_sync_entry(y, y->local, "strata").p, &y->mine.manifest);
    return st_catalog_read(&y->git, y->local, &y->base);
}

/* Leaves out our commits that the remote lacks. `c` is the catalog of the last one. */
static enum st_code set_aside(struct st_sync *y, const struct st_catalog *c)
{
    ST_AUTO(st_vector_release) struct st_vector logged = {.alloc = y->log->alloc};
    ST_AUTO(st_holding_release) struct st_holding published = {0};
    enum st_code code = st_sync_log_code(y, st_log_context(y->log, &logged));
    if (code == ST_OK)
        code = st_holding_of(y, c, &published);
    if (code != ST_OK)
        return code;

    if (st_vector_within(&published.records, &logged))
        return build_on_remote(y);
    st_fail(&y->fault, ST_UNAVAILABLE, "%s has records that this replica's log lacks", y->own_ref);
    return st_hint(&y->fault, "nothing was sent; sync with the other remotes first");
}

/* All remotes share our reference in the clone, but a person agrees to the ledger for each. */
static enum st_code keep_ledger_back(struct sending *g)
{
    ST_AUTO(st_catalog_release) struct st_catalog ours = {0};
    struct st_sync *y = g->y;
    if (y->local[0] == '\0' || strcmp(y->local, y->remote_own) == 0)
        return ST_OK;

    enum st_code code = st_catalog_read(&y->git, y->local, &ours);
    if (code == ST_NOT_FOUND) { /* its objects are gone, so it cannot be pushed anyway */
        y->local[0] = '\0';
        return ST_OK;
    }
    if (code != ST_OK || st_holding_surplus(y, &ours, &g->there).entries == 0)
        return code;
    return set_aside(y, &ours);
}

/* Whether a smaller push may succeed, after one of `size` bytes has failed with `code`. */
static bool may_be_smaller(const struct sending *g, enum st_code code, uint64_t size)
{
    const struct st_sync *y = g->y;
    bool has_shrunk = size < g->refused_size;
    if (y->push_answer == ST_GIT_TOO_LARGE) /* at first, an earlier commit may be the large one */
        return has_shrunk && (size > PUSH_SIZE_MIN || g->refused_size == UINT64_MAX);

    bool too_slow = code == ST_TIMEOUT || y->push_answer == ST_GIT_CUT_OFF;
    bool time_is_left = y->git.until_ms == 0;
    return too_slow && time_is_left && has_shrunk && size > SLOW_SIZE_MIN;
}

static enum st_code explain_size(struct st_sync *y, enum st_code code, uint64_t size)
{
    uint64_t size_kb = (size + 999) / 1000;
    if (y->push_answer == ST_GIT_TOO_LARGE)
        st_hint(&y->fault,
                "the records are kept here; a push of %" PRIu64
                " kB is too large for the host, and a record or a snapshot cannot be split; its "
                "administrator has to raise the limit",
                size_kb);
    else if (code == ST_TIMEOUT)
        st_hint(&y->fault,
                "the records are kept here; the push had %" PRIu64
                " kB; check whether the remote can be reached, or allow more time with --wait",
                size_kb);
    return code;
}

static enum st_code count_as_sent(struct sending *g, const struct st_catalog *c,
                                  struct st_surplus more)
{
    struct st_sync *y = g->y;
    g->out->records += more.records;
    g->out->entries += more.entries;
    g->refused_size = UINT64_MAX;
    memcpy(y->remote_own, y->commit, sizeof y->remote_own);

    enum st_code code = st_holding_of(y, c, &g->there);
    if (code == ST_OK)
        st_holding_note(y, &g->there);
    return code;
}

/* One commit and one push. Sets *again if more is to be sent. */
static enum st_code send_step(struct sending *g, bool *again)
{
    ST_AUTO(st_catalog_release) struct st_catalog c = {0};
    struct st_sync *y = g->y;
    *again = false;
    enum st_code code = st_sync_publish(y);
    if (code != ST_OK)
        return code;
    if (strcmp(y->commit, y->remote_own) == 0) {
        ST_TRACE("sync: nothing to send: the remote has %s", y->own_ref);
        return st_sync_push(y); /* the ledger may have a push of its own */
    }

    code = st_catalog_read(&y->git, y->commit, &c);
    if (code != ST_OK)
        return code;
    struct st_surplus more = st_holding_surplus(y, &c, &g->there);
    if (y->partial || more.size > ST_JOINT_SIZE_MAX)
        st_git_joint_push_end(&y->joint, ST_GIT_UNREACHED);

    if (more.size >= MIB)
        (void)snprintf(y->push_step, sizeof y->push_step, "sending up to %" PRIu64 " MiB",
                       more.size / MIB + 1);
    code = st_sync_push(y);
    y->push_step[0] = '\0';
    y->git.progress.step = NULL;
    ST_TRACE("sync: %s %s: records %" PRIu64 ", entries of the ledger %" PRIu64 ", bytes %" PRIu64,
             code == ST_OK ? "sent" : "could not send", y->own_ref, more.records, more.entries,
             more.size);
    if (code == ST_OK) {
        *again = y->partial;
        code = count_as_sent(g, &c, more);
        return code == ST_OK && y->partial ? build_on_remote(y) : code;
    }

    /* The host may object to the author of an old commit, which a new one does not have. */
    if (y->push_answer == ST_GIT_DECLINED && g->has_old_commits) {
        *again = true;
        g->has_old_commits = false;
        return set_aside(y, &c);
    }
    if (!may_be_smaller(g, code, more.size))
        return explain_size(y, code, more.size);

    *again = true;
    g->refused_size = more.size;
    y->push_size_max = more.size / 4 + 1;
    y->small_pieces = true;
    ST_TRACE("sync: tries again with at most %" PRIu64 " bytes in a push", y->push_size_max);
    return set_aside(y, &c);
}

enum st_code st_sync_send(struct st_sync *y, bool ledger_allowed, struct st_sent *out)
{
    struct sending g = {.y = y, .out = out, .refused_size = UINT64_MAX};
    y->push_size_max = PUSH_SIZE_MAX;
    y->small_pieces = false;

    enum st_code code = st_holding_of_remote(y, &g.there);
    if (code == ST_OK)
        st_holding_note(y, &g.there);
    if (code == ST_OK && out->before != NULL && !st_vector_join(out->before, &g.there.records))
        code = st_sync_no_memory(y);
    if (code == ST_OK && !ledger_allowed)
        code = keep_ledger_back(&g);

    g.has_old_commits = y->local[0] != '\0' && strcmp(y->local, y->remote_own) != 0;
    if (code == ST_OK && y->joint.ledger != NULL)
        st_git_joint_push_begin(&y->joint, &y->git, &y->config);
    for (bool again = true; code == ST_OK && again;) {
        code = send_step(&g, &again);
        st_git_joint_push_end(&y->joint, ST_GIT_UNREACHED); /* if the step has failed early */
    }
    if (code == ST_OK && out->after != NULL && !st_vector_join(out->after, &g.there.records))
        code = st_sync_no_memory(y);
    st_holding_release(&g.there);
    return code;
}
