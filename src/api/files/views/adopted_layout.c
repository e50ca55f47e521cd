/*
 * adopted_layout.c - records and reads the layout that all replicas of an adopted queue share. See
 * engine/markdown/queue_layout.h.
 */
#include "api/files/views/adopted_layout.h"

#include "api/files/recording/appending.h"
#include "api/files/recording/writers.h"
#include "api/files/views/views.h"
#include "api/internal/front_sharing.h"
#include "base/git/git_layout.h"

bool st_adopted_shares_layout(const strata *s, const struct st_file_entry *e)
{
    bool is_linked_worktree = st_exists(st_git_own_file(s->files->root, "commondir").text);
    return !e->view.committed && !is_linked_worktree;
}

bool st_adopted_is_shared(const strata *s, const struct st_file_entry *e)
{
    return e->kind == ST_ENTRY_VIEW && st_view_find(e->view.name) == &st_view_adopted_queue &&
           st_exists(st_path_in(s->log.dir, ST_SHARE_FILE).text) && st_adopted_shares_layout(s, e);
}

/* One read of the state. */
struct layout_read {
    struct st_view_source source;
    struct st_view_call call;
    struct st_queue_layout layout;
};

static int begin_layout_read(strata *s, const struct st_file_entry *e, struct st_file_ops *ops,
                             struct layout_read *r)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    r->source = st_view_source(s, e->view.subject);
    r->call = st_view_call_begin(&r->source, ops);
    st_layout_load(&r->call, e->path, st_log_writer(&s->log).replica, &r->layout);
    return STRATA_OK;
}

static int end_layout_read(strata *s, struct layout_read *r)
{
    st_layout_release(&r->layout);
    return st_lib_end_with(s, st_view_call_end(&r->call));
}

int st_adopted_layout_record(strata *s, const struct st_file_entry *e, struct st_layout_edit edit,
                             struct st_layout_outcome *out)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    struct layout_read r;
    int code = begin_layout_read(s, e, &ops, &r);
    if (code != STRATA_OK)
        return code;

    edit.replaces_all = edit.replaces_all && !r.layout.has_other_authors;
    out->has_replaced = edit.replaces_all;
    out->dropped = st_layout_record(&r.call, &r.layout, edit);
    code = end_layout_read(s, &r);
    (void)st_view_presume_editor(s, e->path, &ops);

    size_t written;
    return code == STRATA_OK && ops.count > 0 ? st_files_append(s, &ops, &written) : code;
}

/* If `lacks` is not NULL and the layout lacks some of `local`, it only reports that. */
static int compose_once(strata *s, const struct st_file_entry *e, const struct st_queue_file *local,
                        bool *lacks, struct st_queue_version *out)
{
    struct layout_read r;
    int code = begin_layout_read(s, e, NULL, &r);
    if (code != STRATA_OK)
        return code;

    if (lacks != NULL)
        *lacks = st_layout_lacks(&r.call, &r.layout, local);
    if (lacks == NULL || !*lacks)
        st_layout_compose(&r.call, &r.layout, local, out);
    return end_layout_read(s, &r);
}

int st_adopted_layout_compose(strata *s, const struct st_file_entry *e,
                              const struct st_queue_file *local, struct st_queue_version *out)
{
    bool lacks = false;
    int code = compose_once(s, e, local, &lacks, out);
    if (code != STRATA_OK || !lacks)
        return code;

    struct st_layout_outcome ignored;
    code = st_adopted_layout_record(s, e, (struct st_layout_edit){.saved = local}, &ignored);
    return code == STRATA_OK ? compose_once(s, e, local, NULL, out) : code;
}
