/*
 * collect.c - checks the fetched publications. collect_stage.c then lays out what is new in them.
 *
 * An unusable reference is refused as a whole, with the reason; the others are still received.
 */
#include "engine/sync/sync_internal.h"

#include "engine/core/ephemeral.h"

#include <inttypes.h>
#include <stdio.h>

/* --- one reference ---------------------------------------------------------------------------- */

static enum st_code manifest_read(struct st_sync *y, struct st_remote_ref *ref,
                                  const struct st_catalog *c)
{
    struct st_str text;
    enum st_code code = st_git_object_read(&y->git, c->manifest, ST_MANIFEST_SIZE_MAX, &text);
    if (code == ST_OK)
        code = st_manifest_parse(text.p, &ref->manifest);
    if (code == ST_VERSION)
        st_fail(&y->fault, ST_VERSION,
                "the Git ref with a replica's records was made by a newer Strata; update Strata on "
                "this machine");
    else if (code == ST_DAMAGED)
        st_fail(&y->fault, ST_DAMAGED, "its entry `strata` is not readable");
    else if (code == ST_OK && ref->manifest.replica != ref->replica)
        code = st_fail(&y->fault, ST_DAMAGED, "it says that it belongs to another replica");
    return code;
}

/* The records of another replica have to be marked as relayed. */
static enum st_code check_writers(struct st_sync *y, const struct st_remote_ref *ref)
{
    for (size_t i = 0; i < ref->catalog.piece_count; i++) {
        const struct st_piece *p = &ref->catalog.pieces[i];
        if (p->kind == ST_LOG_MAIN && p->writer.replica != ref->replica)
            return st_fail(&y->fault, ST_DAMAGED,
                           "it has records under the name of another replica (%016" PRIx64 ")",
                           p->writer.replica);
    }
    return ST_OK;
}

static bool refusable(enum st_code code)
{
    return code == ST_DAMAGED || code == ST_LIMIT || code == ST_VERSION || code == ST_NOT_FOUND;
}

static enum st_code look_at(struct st_sync *y, struct st_remote_ref *ref)
{
    enum st_code code = st_catalog_read(&y->git, ref->fetched, &ref->catalog);
    if (code == ST_OK)
        code = manifest_read(y, ref, &ref->catalog);
    if (code == ST_OK)
        code = check_writers(y, ref);
    ref->ledger = code == ST_OK && st_catalog_has_ledger(&ref->catalog);
    return refusable(code) ? st_sync_refuse(y, ref) : code;
}

/* --- whose workspace -------------------------------------------------------------------------- */

static enum st_code other_workspace(struct st_sync *y, uint64_t other)
{
    st_fail(&y->fault, ST_CONFLICT,
            "%s has a different Strata workspace (%016" PRIx64 "; here %016" PRIx64 ")", y->remote,
            other, y->log->identity.workspace);
    return st_hint(
        &y->fault,
        "nothing was exchanged; a clone joins the workspace of its remote when `strata init` first "
        "runs, so set up one machine after the other (docs/reference/sync.md says how to join "
        "now)");
}

/* Refuses the references of other workspaces. If no reference remains, refuses the remote, unless
 * this replica is empty: then it joins that workspace. */
static enum st_code check_workspaces(struct st_sync *y, bool empty)
{
    uint64_t ours = y->log->identity.workspace, other = 0;
    bool mixed = false, found = false;
    for (size_t i = 0; i < y->ref_count; i++) {
        uint64_t w = y->refs[i].manifest.workspace;
        found = found || y->refs[i].taken || (w == ours && !y->refs[i].refused);
        if (w == 0 || w == ours || y->refs[i].refused)
            continue;
        mixed = mixed || (other != 0 && other != w);
        other = w;
    }
    y->workspace = ours;
    if (other == 0)
        return ST_OK;
    if (!found && (!empty || mixed))
        return other_workspace(y, other);
    if (!found)
        y->workspace = other;
    enum st_code code = ST_OK;
    for (size_t i = 0; code == ST_OK && i < y->ref_count; i++) {
        struct st_remote_ref *ref = &y->refs[i];
        if (ref->taken || ref->refused || ref->manifest.workspace == y->workspace)
            continue;
        st_fail(&y->fault, ST_CONFLICT, "it belongs to another workspace (%016" PRIx64 ")",
                ref->manifest.workspace);
        code = st_sync_refuse(y, ref);
    }
    return code;
}

/* --- all of it -------------------------------------------------------------------------------- */

enum st_code st_sync_base(struct st_sync *y)
{
    if (y->local[0] == '\0')
        return ST_OK;
    enum st_code code = st_catalog_read(&y->git, y->local, &y->base);
    if (code != ST_NOT_FOUND)
        return code;
    y->local[0] = '\0'; /* its objects are gone: publish it again from the log */
    return ST_OK;
}

/* Reads the publication that the next commit adds to. */
static enum st_code look_at_own(struct st_sync *y)
{
    for (size_t i = 0; i < y->ref_count; i++)
        if (y->refs[i].own && y->remote_ahead && !y->refs[i].refused) {
            memcpy(y->remote_own, y->refs[i].fetched, sizeof y->remote_own);
            y->kept_from = y->refs[i].manifest.kept_from;
            return st_catalog_read(&y->git, y->remote_own, &y->base);
        }
    enum st_code code = st_sync_base(y);
    if (code != ST_OK)
        return code;
    y->mine = (struct st_remote_ref){.own = true, .replica = y->log->identity.replica};
    memcpy(y->mine.fetched, y->local, sizeof y->local);
    if (y->base.manifest[0] != '\0')
        code = manifest_read(y, &y->mine, &y->base);
    if ((refusable(code) || code == ST_IO) && !st_catalog_has_ledger(&y->base))
        code = ST_OK; /* it is said anew */
    y->mine.ledger = code == ST_OK && st_catalog_has_ledger(&y->base);
    y->kept_from = y->mine.manifest.kept_from;
    return code;
}

enum st_code st_sync_collect(struct st_sync *y)
{
    struct st_tail tail = {0};
    enum st_code code = ST_OK;
    for (size_t i = 0; code == ST_OK && i < y->ref_count; i++)
        if (!y->refs[i].taken)
            code = look_at(y, &y->refs[i]);
    if (code == ST_OK)
        code = st_sync_log_code(y, st_log_tail(y->log, &tail));
    if (code == ST_OK)
        code = check_workspaces(y, tail.counter == 0);
    if (code == ST_OK)
        code = look_at_own(y);
    if (code == ST_OK)
        code = st_sync_stage_news(y);
    /* An empty replica may have a workspace to join, though there are no records yet. */
    y->staged = code == ST_OK && (y->staged || y->workspace != y->log->identity.workspace);
    st_point(y->log, "sync.verified");
    return code;
}

enum st_code st_sync_stage(struct st_sync *y, char out[ST_PATH_SIZE])
{
    return st_path(&y->fault, out, y->dir, st_sync_stage_name(y), "main");
}

/* --- lanes ------------------------------------------------------------------------------------ */

/* A write to a lane is a whole segment. So if the log has the start of a piece, it must have that end. */
static enum st_code check_lanes_of(struct st_sync *y, const struct st_remote_ref *ref,
                                   const struct st_vector *context)
{
    struct st_writer checked = {0};
    enum st_code code = ST_OK;
    bool is_same = true;
    for (size_t i = ref->catalog.piece_count; code == ST_OK && is_same && i > 0; i--) {
        const struct st_piece *p = &ref->catalog.pieces[i - 1];
        bool is_common = p->first <= st_vector_get(context, p->writer);
        if (st_writer_is_lane(p->writer) && is_common &&
            st_writer_compare(p->writer, checked) != 0) {
            checked = p->writer;
            code = st_sync_has(y, p, &is_same);
        }
    }
    if (code != ST_OK || is_same)
        return code;

    st_fail(&y->fault, ST_CONFLICT,
            "the records of CI jobs have two versions, as after a restore of the remote: this "
            "clone has one, and the replica %.60s has the other, in " ST_REF_PREFIX "%s",
            ref->manifest.name, st_ref_name(ref->replica, ref->generation).text);
    return st_hint(&y->fault, "the version of the replica that recovers the ledger counts; an "
                              "operator replaces each clone that has the other, and removes its "
                              "ref from the remote (docs/reference/git-ledger.md has the steps)");
}

/* A version vector cannot tell two versions apart, so a new clone would take either without notice. */
enum st_code st_sync_check_lanes(struct st_sync *y)
{
    ST_AUTO(st_vector_release) struct st_vector context = {.alloc = y->log->alloc};
    enum st_code code = st_sync_log_code(y, st_log_context(y->log, &context));
    for (size_t i = 0; code == ST_OK && i < y->ref_count; i++)
        code = check_lanes_of(y, &y->refs[i], &context);
    return code;
}

/* --- the ledger ------------------------------------------------------------------------------- */

static enum st_code ledger_lay_out(struct st_sync *y, const struct st_remote_ref *ref,
                                   struct st_catalog c)
{
    const struct st_piece *last = &c.pieces[c.piece_count - 1];
    char root[ST_PATH_SIZE];
    while (c.pieces[0].kind != ST_LOG_STRONG) {
        c.pieces++;
        c.piece_count--;
    }
    if (c.pieces[0].writer.replica != last->writer.replica)
        return st_fail(&y->fault, ST_DAMAGED, "it has several writers");
    enum st_code code = st_layout_begin(y, "strong", root);
    if (code == ST_OK)
        code = st_layout_write(y, root, &c);
    if (code == ST_OK)
        code = st_layout_verify(y, root, &c);
    struct st_identity whose = {.workspace = ref->manifest.workspace,
                                .replica = last->writer.replica,
                                .epoch = last->writer.epoch,
                                .reason = "copy"};
    snprintf(whose.name, sizeof whose.name, "%s", ref->manifest.name);
    return code == ST_OK ? st_log_describe(y->log->env, root, &whose, &y->fault) : code;
}

enum st_code st_sync_stage_ledger(struct st_sync *y, const struct st_remote_ref *ref,
                                  char state_dir[ST_PATH_SIZE])
{
    struct st_catalog c;
    st_sync_say(y, "unpacking the ledger");
    enum st_code code = st_catalog_read(&y->git, ref->fetched, &c);
    if (code == ST_OK && !st_catalog_has_ledger(&c))
        code = st_fail(&y->fault, ST_NOT_FOUND, "it is not there any more");
    if (code == ST_OK)
        code = st_sync_path(y, st_sync_stage_name(y), state_dir);
    if (code == ST_OK)
        code = ledger_lay_out(y, ref, c);
    st_point(y->log, "sync.ledger");
    st_catalog_release(&c);
    return code;
}
