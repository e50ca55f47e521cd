/*
 * collect.c - checks the fetched publications, and lays them out in <state>/sync/in like the logs
 * of a state directory. The log receives them from there.
 *
 * Only segments with new records are laid out, each from its beginning. A reference speaks only for
 * its own replica. An unusable reference is refused as a whole, with the reason; the others are
 * still received.
 */
#include "sync/sync_internal.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

struct st_collection {
    struct st_sync *y;
    struct st_vector context; /* what we have */
    uint64_t tail;            /* of our current epoch */
};

/* --- one reference ---------------------------------------------------------------------------- */

static enum st_code manifest_read(struct st_sync *y, struct st_remote_ref *ref,
                                  const struct st_catalog *c)
{
    struct st_str text;
    enum st_code code = st_git_object_read(&y->git, c->manifest, ST_MANIFEST_SIZE_MAX, &text);
    if (code == ST_OK)
        code = st_manifest_parse(text.p, &ref->manifest);
    if (code == ST_VERSION)
        st_fail(&y->fault, ST_VERSION, "it was made by a newer Strata, update this one");
    else if (code == ST_DAMAGED)
        st_fail(&y->fault, ST_DAMAGED, "its entry `strata` is not readable");
    else if (code == ST_OK && ref->manifest.replica != ref->replica)
        code = st_fail(&y->fault, ST_DAMAGED, "it says that it belongs to another copy");
    return code;
}

/* Whether our log has a different record at the end of this piece. Then the state was rolled back,
 * and written to since. */
static enum st_code is_other(struct st_collection *k, const struct st_piece *last, bool *yes)
{
    struct st_log *log = k->y->log;
    struct st_log_reader r;
    bool same = true;
    enum st_code code = st_log_reader_open(&r, log->env, log->alloc, log->dir, last->writer);
    if (code == ST_OK)
        code = st_sync_has_end(&r, last, &same);
    *yes = !same;
    if (code != ST_OK)
        k->y->fault = r.fault;
    st_log_reader_close(&r);
    return code;
}

/* Whether a later epoch of ours is published. Then a fork of this epoch is already known. */
static bool is_followed(const struct st_collection *k, const struct st_catalog *c,
                        struct st_writer w)
{
    for (size_t i = 0; i < c->piece_count; i++) {
        struct st_writer other = c->pieces[i].writer;
        if (c->pieces[i].kind == ST_LOG_MAIN && other.replica == w.replica &&
            st_epoch_ordinal(other.epoch) > st_epoch_ordinal(w.epoch) &&
            st_vector_get(&k->context, other) > 0)
            return true;
    }
    return false;
}

/* Whether our log of this epoch lacks published records, or differs. Then the two must be
 * compared. */
static enum st_code is_own_life(struct st_collection *k, const struct st_catalog *c,
                                const struct st_piece *last, bool *yes)
{
    uint64_t known = st_vector_get(&k->context, last->writer);
    *yes = last->last > known;
#ifdef ST_DEFECT_SYNC_OWN_UNCOMPARED
    *yes = *yes && st_writer_compare(last->writer, st_log_writer(k->y->log)) != 0;
    return ST_OK;
#endif
    if (*yes || is_followed(k, c, last->writer))
        return ST_OK;
    return is_other(k, last, yes);
}

/* Wants a writer's segments that have new records; of our own log, all or none. */
static enum st_code want_writer(struct st_collection *k, struct st_remote_ref *ref,
                                const struct st_catalog *c, size_t from, size_t end)
{
    const struct st_piece *last = &c->pieces[end - 1];
    uint64_t known = st_vector_get(&k->context, last->writer);
    if (last->writer.replica == k->y->log->identity.replica) {
        bool all = false;
        enum st_code code = is_own_life(k, c, last, &all);
        if (code != ST_OK || !all)
            return code;
        known = 0;
    }
    if (last->last <= known)
        return ST_OK;
    for (size_t i = from; i < end && c->pieces[i].first <= known + 1; i++)
        if (c->pieces[i].first == c->pieces[i].segment)
            from = i;
    return st_catalog_add(&ref->wanted, &c->pieces[from], end - from, &k->y->fault);
}

static enum st_code want_all(struct st_collection *k, struct st_remote_ref *ref,
                             const struct st_catalog *c)
{
    enum st_code code = ST_OK;
    for (size_t from = 0, end; code == ST_OK && from < c->piece_count; from = end) {
        end = st_catalog_end(c, from);
        if (c->pieces[from].kind != ST_LOG_MAIN)
            continue; /* st_sync_stage_ledger() */
#ifndef ST_DEFECT_SYNC_SPEAKS_FOR_OTHERS
        if (ref != &k->y->mine && c->pieces[from].writer.replica != ref->replica)
            return st_fail(&k->y->fault, ST_DAMAGED,
                           "it has records under the name of another copy (%016" PRIx64 ")",
                           c->pieces[from].writer.replica);
#endif
        code = want_writer(k, ref, c, from, end);
    }
    return code;
}

static bool refusable(enum st_code code)
{
    return code == ST_DAMAGED || code == ST_LIMIT || code == ST_VERSION || code == ST_NOT_FOUND;
}

static enum st_code look_at(struct st_collection *k, struct st_remote_ref *ref)
{
    struct st_sync *y = k->y;
    struct st_catalog c;
    enum st_code code = st_catalog_read(&y->git, ref->fetched, &c);
    if (code == ST_OK)
        code = manifest_read(y, ref, &c);
    if (code == ST_OK)
        code = want_all(k, ref, &c);
    ref->ledger = code == ST_OK && st_catalog_has_ledger(&c);
    memcpy(ref->board, c.board, sizeof ref->board);
    st_catalog_release(&c);
    return refusable(code) ? st_sync_refuse(y, ref) : code;
}

/* --- whose workspace -------------------------------------------------------------------------- */

static enum st_code other_workspace(struct st_collection *k, uint64_t other)
{
    struct st_sync *y = k->y;
    st_fail(&y->fault, ST_CONFLICT,
            "%s carries another workspace (%016" PRIx64 "; here %016" PRIx64 ")", y->remote, other,
            y->log->identity.workspace);
    return st_hint(&y->fault,
                   "nothing was exchanged; a clone joins the workspace of its remote when "
                   "`strata init` makes its state");
}

/* Refuses the references of other workspaces. If no reference remains, refuses the remote, unless
 * this replica is empty: then it joins that workspace. */
static enum st_code check_workspaces(struct st_collection *k)
{
    struct st_sync *y = k->y;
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
    if (!found && (k->tail > 0 || mixed))
        return other_workspace(k, other);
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

enum st_code st_sync_has_end(struct st_log_reader *r, const struct st_piece *piece, bool *yes)
{
    struct st_str line;
    struct st_record head;
    enum st_code code = st_log_reader_find(r, piece->last);
    if (code == ST_OK)
        code = st_log_reader_next(r, &line, &head);
    *yes = code == ST_OK && head.checksum == piece->checksum;
    return code == ST_NOT_FOUND ? ST_OK : code;
}

/* Checks our own publication. If it is ahead of the log, or differs, the state was rolled back. */
static enum st_code look_at_own(struct st_collection *k)
{
    struct st_sync *y = k->y;
    for (size_t i = 0; i < y->ref_count; i++)
        if (y->refs[i].own && y->remote_ahead && !y->refs[i].refused) {
            memcpy(y->remote_own, y->refs[i].fetched, sizeof y->remote_own);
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
    return code == ST_OK ? want_all(k, &y->mine, &y->base) : code;
}

/* Lays out what we want of a reference. If anything is wrong with it, nothing of it stays. */
static enum st_code lay_out(struct st_sync *y, const char *root, struct st_remote_ref *ref)
{
    if (ref->refused || ref->wanted.piece_count == 0)
        return ST_OK;
    if (!y->staged)
        st_sync_say(y, "unpacking");
    y->staged = true;
    enum st_code code = st_layout_write(y, root, &ref->wanted);
    st_point(y->log, "sync.laid-out");
    if (code != ST_OK)
        return code;
#ifndef ST_DEFECT_SYNC_UNVERIFIED
    code = st_layout_verify(y, root, &ref->wanted);
#endif
    if (code != ST_DAMAGED && code != ST_VERSION)
        return code;
    return ref != &y->mine ? st_sync_refuse(y, ref) : ST_OK;
}

/* Empties the stage, and makes <root>/log in it. */
static enum st_code stage_begin(struct st_sync *y, const char *name, char root[ST_PATH_SIZE])
{
    char path[ST_PATH_SIZE];
    enum st_code code = st_sync_directory(y, st_sync_stage_name(y), path);
    if (code == ST_OK)
        code = st_path(&y->fault, root, path, name, NULL);
    if (code == ST_OK)
        code = st_path(&y->fault, path, root, "log", NULL);
    if (code == ST_OK && (!st_directory_make(root, 0777) || !st_directory_make(path, 0777)))
        code = st_fail_system(&y->fault, -errno, "cannot create %s", path);
    return code;
}

static enum st_code collect(struct st_collection *k)
{
    struct st_sync *y = k->y;
    char root[ST_PATH_SIZE];
    enum st_code code = st_sync_fetch(y);
    for (size_t i = 0; code == ST_OK && i < y->ref_count; i++)
        if (!y->refs[i].taken)
            code = look_at(k, &y->refs[i]);
    if (code == ST_OK)
        code = check_workspaces(k);
    if (code == ST_OK)
        code = look_at_own(k);
    if (code == ST_OK)
        code = stage_begin(y, "main", root);
    for (size_t i = 0; code == ST_OK && i < y->ref_count; i++)
        code = lay_out(y, root, &y->refs[i]);
    if (code == ST_OK)
        code = lay_out(y, root, &y->mine);
    /* An empty replica may have a workspace to join, though there are no records yet. */
    y->staged = code == ST_OK && (y->staged || y->workspace != y->log->identity.workspace);
    st_point(y->log, "sync.verified");
    return code;
}

enum st_code st_sync_collect(struct st_sync *y)
{
    struct st_collection k = {.y = y};
    struct st_tail tail = {0};
    st_vector_init(&k.context, y->log->alloc);
    enum st_code code = st_log_context(y->log, &k.context);
    if (code == ST_OK)
        code = st_log_tail(y->log, &tail);
    if (code != ST_OK)
        y->fault = y->log->fault;
    k.tail = tail.counter;
    if (code == ST_OK)
        code = collect(&k);
    st_vector_release(&k.context);
    return code;
}

enum st_code st_sync_stage(struct st_sync *y, char out[ST_PATH_SIZE])
{
    return st_path(&y->fault, out, y->dir, st_sync_stage_name(y), "main");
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
    enum st_code code = stage_begin(y, "strong", root);
    if (code == ST_OK)
        code = st_layout_write(y, root, &c);
#ifndef ST_DEFECT_SYNC_LEDGER_UNVERIFIED
    if (code == ST_OK)
        code = st_layout_verify(y, root, &c);
#endif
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
