/* unreceived.c - see unreceived.h. */
#include "api/files/rules/unreceived.h"

#include "api/files/disk/replacing.h"
#include "api/files/list/entry_state.h"
#include "api/files/list/followed_links.h"
#include "api/files/list/memory_state.h"
#include "api/files/rules/home_leaks.h"
#include "api/files/versions/known_lines.h"
#include "api/files/versions/presence.h"
#include "api/internal/folder_owners.h"

#include <inttypes.h>
#include <stdlib.h>

/* A directory without `--all` asks only for some types of files. So it lists no file that it has skipped. */
static bool is_reported(strata *s, const char *path, const char *reason)
{
    if (st_path_is_in_whole_directory(s, path))
        return true;
    return strcmp(reason, ST_NEEDS_DROPPED) == 0 && st_path_is_in_directory(s, path) &&
           !st_path_is_excepted(s, path);
}

static struct st_pathname list_file(const strata *s)
{
    return st_path_in(s->files->home, "unreceived");
}

bool st_unreceived_are_unknown(strata *s)
{
    return st_files_have_whole_directory(&s->files->registry) && s->files->preview == NULL &&
           !st_exists(list_file(s).text);
}

void st_unreceived_each(strata *s, void (*visit)(void *arg, const struct st_unreceived_file *file),
                        void *arg)
{
    char *text = st_files_find(s) ? st_file_read(list_file(s).text, SIZE_MAX, NULL) : NULL;
    for (char *rest = text; rest != NULL;) {
        char *reason = strsep(&rest, "\n");
        struct st_str head = st_str_of(strsep(&reason, "\t"));
        uint64_t cause, since_ms;
        bool is_valid = st_take_digits(&head, ST_NUMBER_MAX, &cause) && st_take_text(&head, " ") &&
                        st_take_digits(&head, ST_NUMBER_MAX, &since_ms) && st_take_text(&head, " ");
        if (is_valid && reason != NULL && cause < ST_UNRECEIVED_CAUSES &&
            is_reported(s, head.p, reason))
            visit(arg, &(struct st_unreceived_file){(enum st_unreceived_cause)cause, s->files->root,
                                                    head.p, reason, since_ms});
    }
    free(text);
}

/* --- judging again ---------------------------------------------------------------------------- */

void st_unreceived_look_again(strata *s)
{
    s->files->registry.counter = s->files->registry.cursor = 0;
    s->files->changed = s->files->left_out_may_differ = true;
}

static void recall_file(void *received, const struct st_unreceived_file *file)
{
    struct st_path_candidate c = {file->path, .is_received = true, .unreceived_ms = file->since_ms};
    c.awaits_consent = file->cause != ST_UNRECEIVED_HINDERED;
    st_path_candidates_add(received, c);
}

static int compare_listed_first(const void *one, const void *other)
{
    const struct st_path_candidate *a = one, *b = other;
    int order = strcmp(a->path, b->path);
    return order != 0 ? order : (a->unreceived_ms == 0) - (b->unreceived_ms == 0);
}

void st_unreceived_recall(strata *s, struct st_path_candidates *received)
{
    /* 0.9.0 keeps no list of what it has declined, and an upgrade is no consent. */
    bool is_upgrade = !s->files->is_adopting && st_unreceived_are_unknown(s);
    for (size_t i = 0; is_upgrade && i < received->count; i++)
        received->list[i].awaits_consent = true;

    st_unreceived_each(s, recall_file, received);
    if (received->count == 0)
        return;

    /* New records may name a listed file too, and it must get only one verdict. */
    qsort(received->list, received->count, sizeof *received->list, compare_listed_first);
    size_t count = 1;
    for (size_t i = 1; i < received->count; i++)
        if (strcmp(received->list[i].path, received->list[count - 1].path) != 0)
            received->list[count++] = received->list[i];
    received->count = count;
}

/* --- why a file is not written; without a reason, nothing is lacking --------------------------- */

static struct st_unreceived_file hindered_by(const char *reason)
{
    return (struct st_unreceived_file){ST_UNRECEIVED_HINDERED, .reason = reason};
}

/* The text of OpenClaw's own memory arrives as a copy, so that file is not lacking. */
static bool may_lack_text(const struct st_file_entry *e)
{
    if (e->kind != ST_ENTRY_FILE || e->is_dropped || e->file.unfinished_ms != 0)
        return false;
    if (e->problem == ST_PROBLEM_LEFT_OUT || st_entry_has_private_name(e))
        return e->refusal != ST_REFUSAL_OWN_MEMORY;
    return e->content == 0 && (e->problem == ST_PROBLEM_NONE || e->problem == ST_PROBLEM_UNSHARED);
}

static struct st_unreceived_file explain_entry(const struct st_tracked *t,
                                               const struct st_file_entry *e)
{
    struct st_shown shown;
    bool was_shown = e->scope == ST_SCOPE_LOCAL || e->file.base[0] != '\0';
    if (e->problem == ST_PROBLEM_NONE)
        return (struct st_unreceived_file){ST_UNRECEIVED_UNASKED,
                                           .reason = was_shown ? "deleted only here" : NULL};

    bool is_current =
        e->content != 0 && st_shown_parse(e->file.base, &shown) && shown.edits == t->now.edits;
    return hindered_by(is_current ? NULL : e->reason);
}

static struct st_unreceived_file explain_skipped(struct st_tracked *t,
                                                 const struct st_path_candidate *c)
{
    enum st_file_type type = st_files_stamp(t->s, c->path, &t->stamp);
    bool is_plain = type == ST_TYPE_MISSING || type == ST_TYPE_FILE;
    if (!is_plain || st_files_path(t->s, c->path, t->path) != STRATA_OK)
        return hindered_by("a symbolic link or a directory is in the way; move it aside");

    struct st_shared_past past = {0};
    if (type == ST_TYPE_FILE && st_files_read(t->s, t->path, &t->file, NULL) == STRATA_OK)
        (void)st_shared_past_read(t->s, c->path, st_buf_str(&t->file), &past);
    bool is_private = type == ST_TYPE_FILE && !past.has_text && !past.had_text;
    return (struct st_unreceived_file){is_private ? ST_UNRECEIVED_PRIVATE : ST_UNRECEIVED_UNASKED,
                                       .reason = c->skipped};
}

/* An edit that no deletion has seen brings the file back, even if this replica cannot read that edit yet. */
static bool exists_elsewhere(struct st_tracked *t)
{
    if (st_tracked_is_present(t))
        return true;

    /* A deletion also holds against a concurrent creation with the same lines. */
    if (t->presence.creation_count > 0 || t->presence.is_restored)
        return false;

    /* The checkpoint counts as a deletion too. */
    const struct st_file_presence *p = &t->presence;
    bool is_deleted_only_here =
        p->deleted_by == t->s->log.identity.replica && p->deletion_count <= 2;
    return t->merge.lacks_saves && (is_deleted_only_here || t->now.latest.time_ms > p->deleted_ms);
}

/* A workspace that has let go of a folder keeps its old records. So only a later edit shows that another machine
 * still shares the folder through this workspace, and only if the owner has not brought the same text. */
static struct st_unreceived_file explain_foreign(struct st_tracked *t, const char *path,
                                                 struct st_buf *words)
{
    struct st_pathname owner;
    bool is_later = t->now.latest.time_ms > st_shared_folder_since_ms(t->s->files->root);
    if (!is_later || !st_linked_path_has_owner(path, &owner))
        return hindered_by(NULL);

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_shared_past past = {0};
    struct st_fault ignored;
    if (st_file_get(st_path_in(owner.text, "%s", path).text, ST_FILE_SIZE_MAX, &text, NULL,
                    &ignored) == ST_OK)
        (void)st_shared_past_read(t->s, path, st_buf_str(&text), &past);
    if (past.has_text)
        return hindered_by(NULL);

    st_buf_printf(words,
                  "here its folder belongs to %s; let the same profile own it on each machine",
                  owner.text);
    return hindered_by(st_buf_text(words));
}

/* The reason may point into `words`. */
static struct st_unreceived_file explain(strata *s, const struct st_path_candidate *c,
                                         struct st_buf *words)
{
    const struct st_file_entry *e = st_files_entry(s, c->path);
    bool is_listed = e != NULL && strcmp(e->path, c->path) == 0;
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, c->path);
    if ((is_listed && !may_lack_text(e)) || !exists_elsewhere(&t) || t.presence.is_view)
        return hindered_by(NULL);

    if (st_path_lacks_link(s, c->path))
        return explain_foreign(&t, c->path, words);
    if (is_listed)
        return explain_entry(&t, e);
    if (e != NULL) {
        st_buf_printf(words, "this file system takes %s for the same name; rename one of them",
                      e->path);
        return hindered_by(st_buf_text(words));
    }
    if (c->skipped != NULL)
        return explain_skipped(&t, c);
    if (st_tracked_read(&t) == STRATA_OK && t.merge.lacks_saves)
        return hindered_by(ST_NEEDS_DROPPED);
    return hindered_by(NULL);
}

/* --- the list --------------------------------------------------------------------------------- */

/* A damaged replica may record a path that no command can track. No answer must name such a path. */
static bool is_wanted(strata *s, const struct st_path_candidate *c)
{
    for (struct st_str rest = st_str_of(c->path); rest.n > 0;) {
        struct st_str name = st_take_until(&rest, '/');
        if (name.n == 0 || st_name_is_one_of(name, ". .. .git .strata"))
            return false;
    }
    bool is_declined = c->skipped != NULL &&
                       (strcmp(c->skipped, ST_SKIP_ERASED) == 0 || st_path_is_excepted(s, c->path));

    is_declined |= st_path_is_of_local_project(s, c->path);

    /* Sessions and downloads are to be erased, not received, and `status` says so. */
    enum st_home_part part = st_named_home_part(s, c->path);
    is_declined |= part == ST_HOME_PART_SESSIONS || part == ST_HOME_PART_DOWNLOADS;

    /* A home that is shared without `--clients` has not asked for the linked folders. */
    bool stays_in_home = c->skipped != NULL && strstr(c->skipped, ST_OF_THIS_MACHINE) != NULL;
    is_declined |=
        stays_in_home && st_path_is_within(c->path, ST_LINKED) && !st_files_have_links(s);
    return !is_declined &&
           (c->scope == ST_SCOPE_DIRECTORY || st_path_is_in_whole_directory(s, c->path));
}

static void add_line(strata *s, const struct st_path_candidate *c, struct st_map *seen,
                     struct st_buf *out)
{
    if (++*st_map_at(seen, 0, st_str_of(c->path)) > 1 || !is_wanted(s, c))
        return;

    ST_AUTO(st_buf_release) struct st_buf words = st_buf_new();
    struct st_unreceived_file file = explain(s, c, &words);
    uint64_t since_ms =
        c->unreceived_ms != 0 ? c->unreceived_ms : s->log.env->wall_ms(s->log.env->ctx);
    if (file.reason != NULL && is_reported(s, c->path, file.reason))
        st_buf_printf(out, "%d %" PRIu64 " %s\t%s\n", (int)file.cause, since_ms, c->path,
                      file.reason);
}

int st_unreceived_store(strata *s, const struct st_path_candidates *received)
{
    ST_AUTO(st_buf_release) struct st_buf had = st_buf_new(), lines = st_buf_new();
    const struct st_file_list *r = &s->files->registry;
    struct st_map seen = {0};
    for (size_t i = 0; i < received->count; i++)
        add_line(s, &received->list[i], &seen, &lines);
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (may_lack_text(e))
            add_line(s, &(struct st_path_candidate){.path = e->path}, &seen, &lines);
    if (!st_map_release(&seen) || lines.failed)
        return st_lib_no_memory(s);

    struct st_fault fault;
    (void)st_file_get(list_file(s).text, ST_FILE_SIZE_MAX, &had, NULL, &fault);
    if (st_str_equal(st_buf_str(&had), st_buf_str(&lines)) && !st_unreceived_are_unknown(s))
        return STRATA_OK;

    s->files->left_out_may_differ = true;
    enum st_code code =
        st_file_put(s->log.env, list_file(s).text, st_buf_str(&lines), lines.n > 0, &fault);
    return code == ST_OK ? STRATA_OK : st_lib_fault(s, &fault);
}
