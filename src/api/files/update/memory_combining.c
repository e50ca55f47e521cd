/*
 * memory_combining.c - makes two folders of a project's memory equal: the shared one, and a local one.
 *
 * A text is replaced or removed only if both folders had it before, or if the shared history has it. Otherwise
 * the index gets the lines of both, and a local note gets another name. A private note keeps its name and its text.
 * Each step changes one file atomically, so after a crash it is enough to start again.
 */
#include "api/files/update/memory_combining.h"

#include "api/files/clients/long_indexes.h"
#include "api/files/disk/replacing.h"
#include "api/files/rules/exceptions.h"
#include "api/files/rules/file_facts.h"
#include "api/files/versions/known_lines.h"
#include "base/os/file_mode.h"
#include "base/pure/utf8_mark.h"
#include "engine/markdown/outline_union.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>

#define INDEX       "MEMORY.md"
#define IGNORE_FILE ".gitignore"

struct note_side {
    struct st_pathname path;
    enum st_file_type type;
    struct st_buf text;
};

/* What the two folders have under one name. */
struct note_pair {
    struct st_combining *m;
    const char *path; /* the shared one, below the top */
    struct note_side shared, local;
};

static int combine_path(struct st_combining *m, const char *path);

/* --- one file --------------------------------------------------------------------------------- */

static const char *within_folder(const struct st_combining *m, const char *path)
{
    return path + strlen(m->name) + 1;
}

static int read_side(strata *s, struct st_pathname path, struct note_side *out)
{
    struct st_file_stamp stamp;
    *out = (struct note_side){path, st_file_stamp_at(AT_FDCWD, path.text, &stamp), st_buf_new()};
    return out->type == ST_TYPE_FILE ? st_files_read(s, path.text, &out->text, NULL) : STRATA_OK;
}

static int read_pair(struct note_pair *p)
{
    struct st_combining *m = p->m;
    int code = read_side(m->s, st_path_in(m->s->files->root, "%s", p->path), &p->shared);
    if (code != STRATA_OK)
        return code;
    return read_side(m->s, st_path_in(m->local, "%s", within_folder(m, p->path)), &p->local);
}

static void release_pair(struct note_pair *p)
{
    st_buf_release(&p->shared.text);
    st_buf_release(&p->local.text);
}

static bool is_named(const struct note_pair *p, const char *name)
{
    return strcmp(strrchr(p->path, '/') + 1, name) == 0;
}

static bool has_text(const struct note_side *side, const struct st_buf *text)
{
    return side->type == ST_TYPE_FILE && st_str_equal(st_buf_str(&side->text), st_buf_str(text));
}

/* A session may have written since the side was read. Then its text stays, and the next update starts again. */
static int write_side(strata *s, const struct note_side *side, const struct st_buf *text,
                      bool is_owner_only)
{
    const char *path = side->path.text;
    struct st_replace replace;
    struct st_fault fault;
    if (text->failed)
        return st_lib_no_memory(s);
    if (has_text(side, text))
        return STRATA_OK;
    if (st_replace_prepare(s->log.env, path, st_buf_str(text), is_owner_only, &replace, &fault) !=
        ST_OK)
        return st_lib_fault(s, &fault);

    st_point(&s->log, "memory.write");
    ST_AUTO(st_buf_release) struct st_buf now = st_buf_new();
    if (st_files_read(s, path, &now, NULL) == STRATA_OK && !has_text(side, &now))
        return st_lib_fail(s, ST_TIMEOUT, "another program is writing %s", path);
    if (!st_file_rename(replace.beside, path))
        return st_lib_fail_system(s, -errno, "replace", path);
    return STRATA_OK;
}

static struct st_pathname sum_of(const char *path, struct st_str text)
{
    return st_path_in(path, "%016" PRIx64, st_checksum(text.p, text.n));
}

void st_memory_add_sums(const char *path, struct st_str text, struct st_buf *out)
{
    st_buf_add_line(out, st_str_of(sum_of(path, text).text));
    bool is_index = strcmp(strrchr(path, '/') + 1, INDEX) == 0;
    for (struct st_str line; is_index && st_line_next(&text, &line);)
        st_buf_add_line(out, st_str_of(sum_of(st_path_in(path, "line").text, line).text));
}

/* Whether the other side once had this text of `side`. */
static bool other_had(const struct note_pair *p, const struct note_side *side, const char *path,
                      struct st_str text)
{
    bool is_known = side == &p->shared || !p->m->was_apart;
    return is_known && st_text_lists(p->m->earlier, '\n', st_str_of(sum_of(path, text).text));
}

/* What the history under the folder's earlier name says of a text. Another machine may have taken the memory to
 * the new name first, and this one has gone on editing it under the earlier one. */
static struct st_shared_past earlier_past(const struct note_pair *p, struct st_str text)
{
    const struct st_combining *m = p->m;
    if (m->earlier_name == NULL)
        return (struct st_shared_past){0};

    struct st_shared_past past;
    struct st_pathname path = st_path_in(m->earlier_name, "%s", within_folder(m, p->path));
    int code = st_shared_past_read(m->s, path.text, text, &past);
    return code == STRATA_OK ? past : (struct st_shared_past){0};
}

/* Under its earlier name, the local file may lack an edit that has been received. Then it proves nothing. */
static bool is_local_behind(const struct note_pair *p)
{
    return earlier_past(p, st_buf_str(&p->local.text)).had_text;
}

/* Whether the local side has edited or deleted the shared text under its earlier name. */
static bool is_shared_outdated(const struct note_pair *p)
{
    if (p->shared.type != ST_TYPE_FILE)
        return false;

    struct st_shared_past past = earlier_past(p, st_buf_str(&p->shared.text));
    if (p->local.type == ST_TYPE_MISSING)
        return past.had_text && past.is_deleted;
    return (past.had_text || past.has_text) && !is_local_behind(p);
}

static bool is_unchanged(const struct note_pair *p, const struct note_side *side)
{
    return side->type == ST_TYPE_FILE && other_had(p, side, p->path, st_buf_str(&side->text));
}

static int give_both(struct note_pair *p, const struct st_buf *text)
{
    st_memory_add_sums(p->path, st_buf_str(text), p->m->sums);
    bool is_owner_only =
        st_file_is_owner_only(p->local.path.text) || st_file_is_owner_only(p->shared.path.text);
    int code = write_side(p->m->s, &p->local, text, is_owner_only);
    return code == STRATA_OK && !p->m->is_one_way
               ? write_side(p->m->s, &p->shared, text, is_owner_only)
               : code;
}

static int copy_side(struct note_pair *p, const struct note_side *from, const struct note_side *to)
{
    if (from->type == ST_TYPE_MISSING) {
        bool is_removed = st_file_remove(to->path.text);
        return is_removed ? STRATA_OK
                          : st_lib_fail_system(p->m->s, -errno, "remove", to->path.text);
    }

    /* A hard link needs no flush, for which a starting session would have to wait. */
    if (p->m->is_one_way && to == &p->local && st_file_link(from->path.text, to->path.text))
        return STRATA_OK;

    int code = give_both(p, &from->text);
    if (code == STRATA_OK && to->type == ST_TYPE_MISSING)
        st_file_set_mtime(to->path.text, st_file_mtime_ns(from->path.text));
    st_file_set_executable_bit(to->path.text, st_file_has_executable_bit(from->path.text));
    return code;
}

static bool was_local_text_shared(const struct note_pair *p)
{
    struct st_shared_past past;
    return p->shared.type == ST_TYPE_FILE && p->local.type == ST_TYPE_FILE &&
           st_shared_past_read(p->m->s, p->path, st_buf_str(&p->local.text), &past) == STRATA_OK &&
           (past.has_text || past.had_text);
}

/* What keeps the local file here might not match a copy. The list of files may still lack the newest exceptions. */
static bool is_private_here(const struct note_pair *p)
{
    strata *s = p->m->s;
    const char *root = s->files->root, *note = within_folder(p->m, p->path);
    struct st_pathname folder = st_path_in(p->m->local + strlen(root) + 1, "%s", "");
    unsigned facts = was_local_text_shared(p) ? ST_IS_SHARED_ALREADY : 0;
    return st_note_is_private(s, folder.text, st_path_in(p->m->name, "%s", "").text, note, facts) ||
           st_repository_excepts(root, p->path) ||
           st_repository_excepts_below(root, "projects/", p->local.path.text + strlen(root) + 1);
}

static bool stays_in_its_clone(const struct note_pair *p)
{
    if (p->m->is_one_way || is_named(p, IGNORE_FILE) || st_files_entry(p->m->s, p->path) != NULL)
        return false;
    if (p->shared.type == ST_TYPE_MISSING)
        return is_private_here(p);

    struct st_path_reach found;
    return st_path_reach(p->m->s, p->path, &found) != STRATA_OK || found.reach == ST_REACH_PRIVATE;
}

/* The shared note has the same name, and only an exception stops a name that is shared already. */
static int keep_private(const struct note_pair *p)
{
    const char *root = p->m->s->files->root;
    if (st_repository_excepts(root, p->path) || st_repository_add_exception(root, p->path))
        return STRATA_OK;
    return st_lib_fail_system(p->m->s, -errno, "add an exception for", p->path);
}

/* --- two texts that differ -------------------------------------------------------------------- */

/* For a line that only `side` has: whether the other side has removed it from the index. */
static bool is_removed(const struct note_pair *p, const struct note_side *side, struct st_str line)
{
    if (!is_named(p, INDEX) || line.n == 0)
        return false;

    /* The local line of a renamed note has changed, but the shared note still needs its own. */
    bool was_common = other_had(p, side, st_path_in(p->path, "line").text, line);
    if (side == &p->shared) {
        bool was_local = was_common || (earlier_past(p, line).had_all_lines && !is_local_behind(p));
        return was_local && !p->m->has_renamed;
    }

    struct st_shared_past past;
    return was_common ||
           (st_shared_past_read(p->m->s, p->path, line, &past) == STRATA_OK && past.had_all_lines);
}

static bool is_kept_locally(const void *arg, struct st_str piece)
{
    const struct note_pair *p = arg;
    return !is_removed(p, &p->local, piece);
}

/* Both texts get plain line ends and no byte order mark. The shared one loses what the local one has removed. */
static void prepare_union(const struct note_pair *p, struct st_buf *shared, struct st_buf *local)
{
    struct st_map is_local = {0};
    struct st_str rest = st_buf_str(&p->local.text), line;
    (void)st_take_text(&rest, ST_UTF8_MARK);
    while (st_line_next(&rest, &line)) {
        *st_map_at(&is_local, 0, st_line_trim(line)) = 1;
        st_buf_add_line(local, line);
    }

    rest = st_buf_str(&p->shared.text);
    (void)st_take_text(&rest, ST_UTF8_MARK);
    while (st_line_next(&rest, &line))
        if (st_map_get(&is_local, 0, st_line_trim(line)) != 0 || !is_removed(p, &p->shared, line))
            st_buf_add_line(shared, line);
    shared->failed |= !st_map_release(&is_local);
}

static int unite_lines(struct note_pair *p)
{
    ST_AUTO(st_buf_release) struct st_buf shared = st_buf_new(), local = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf united = st_buf_new(), both = st_buf_new();
    prepare_union(p, &shared, &local);
    struct st_outline_union texts = {st_buf_str(&shared), st_buf_str(&local),
                                     .is_prose = is_named(p, INDEX), is_kept_locally, p};
    st_outline_unite(&texts, &united);

    struct st_str stored = st_buf_str(&p->shared.text);
    const char *line_end = st_text_is_crlf(stored) ? "\r\n" : "\n";
    if (st_text_starts(stored, ST_UTF8_MARK))
        st_buf_add_text(&both, ST_UTF8_MARK);
    for (struct st_str rest = st_buf_str(&united), line; st_line_next(&rest, &line);)
        st_buf_printf(&both, "%.*s%s", (int)line.n, line.p, line_end);
    both.failed |= shared.failed || local.failed || united.failed;

    /* A session loads only the start of a long index. */
    bool has_grown = both.n > p->shared.text.n && both.n > p->local.text.n;
    if (has_grown && !st_index_text_fits(st_buf_str(&both)))
        st_long_index_note(p->m->s, p->path);
    return give_both(p, &both);
}

/* NOTE-MACHINE.md, with a number if either folder has that name. */
static struct st_pathname unused_path(const struct note_pair *p)
{
    const struct st_combining *m = p->m;
    const char *extension = strrchr(strrchr(p->path, '/') + 2, '.');
    int stem_size = (int)(strlen(p->path) - st_str_of(extension).n);
    char number[16] = "";
    for (unsigned next = 2;; next++) {
        struct st_pathname path;
        snprintf(path.text, sizeof path.text, "%.*s-%s%s%s", stem_size, p->path,
                 m->s->log.identity.name, number, p->path + stem_size);
        if (!st_exists(st_path_in(m->s->files->root, "%s", path.text).text) &&
            !st_exists(st_path_in(m->local, "%s", within_folder(m, path.text)).text))
            return path;
        snprintf(number, sizeof number, "-%u", next);
    }
}

static int rename_in_index(struct st_combining *m, const char *note, const char *new_name)
{
    struct st_pathname path = st_path_in(m->name, INDEX);
    ST_AUTO(release_pair) struct note_pair index = {.m = m, .path = path.text};
    int code = read_pair(&index);
    if (code != STRATA_OK || index.local.type != ST_TYPE_FILE)
        return code;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    for (struct st_str rest = st_buf_str(&index.local.text); rest.n > 0;) {
        bool begins_word = text.n == 0 || strchr("([<`\n ", text.p[text.n - 1]) != NULL;
        if (begins_word && st_take_text(&rest, "./"))
            st_buf_add_text(&text, "./");
        if (begins_word && st_take_text(&rest, note))
            st_buf_add_text(&text, new_name);
        else if (rest.n > 0)
            st_buf_add_str(&text, st_take_front(&rest, 1));
    }
    return write_side(m->s, &index.local, &text, false);
}

static int rename_local(struct note_pair *p)
{
    struct st_combining *m = p->m;
    struct st_pathname path = unused_path(p);
    const char *new_name = within_folder(m, path.text);
    int code = rename_in_index(m, within_folder(m, p->path), new_name);
    if (code != STRATA_OK)
        return code;
    st_point(&m->s->log, "memory.rename");
    if (!st_file_rename(p->local.path.text, st_path_in(m->local, "%s", new_name).text))
        return st_lib_fail_system(m->s, -errno, "rename", p->local.path.text);

    m->has_renamed = true;
    code = combine_path(m, path.text);
    return code == STRATA_OK ? combine_path(m, p->path) : code;
}

static int keep_both(struct note_pair *p)
{
    /* A text in UTF-16 has NULs, and its lines do not fit into another one. */
    bool are_texts = p->shared.type == p->local.type &&
                     strlen(st_buf_text(&p->shared.text)) == p->shared.text.n &&
                     strlen(st_buf_text(&p->local.text)) == p->local.text.n;
    if (are_texts && is_named(p, IGNORE_FILE))
        return unite_lines(p);
    if (is_private_here(p))
        return keep_private(p);
    return are_texts && is_named(p, INDEX) ? unite_lines(p) : rename_local(p);
}

static int combine_files(struct note_pair *p)
{
    const struct note_side *shared = &p->shared, *local = &p->local;

    /* The preview says that a private note stays, even if another machine has shared the same text. */
    bool is_joining = p->m->earlier.n == 0 && !is_named(p, IGNORE_FILE);
    if (is_joining && was_local_text_shared(p) && is_private_here(p))
        return keep_private(p);

    if (shared->type == ST_TYPE_FILE && has_text(local, &shared->text))
        return give_both(p, &shared->text);

    if (stays_in_its_clone(p))
        return STRATA_OK;

    bool needs_both = p->m->has_renamed && is_named(p, INDEX);
    bool is_deleted_here = local->type == ST_TYPE_MISSING && is_shared_outdated(p);
    if ((is_unchanged(p, shared) || is_deleted_here) && !needs_both)
        return copy_side(p, local, shared);
    if (local->type == ST_TYPE_MISSING || is_unchanged(p, local))
        return copy_side(p, shared, local);

    struct st_shared_past past;
    int code = st_shared_past_read(p->m->s, p->path, st_buf_str(&local->text), &past);
    bool goes_by_lines =
        is_named(p, IGNORE_FILE) || (is_named(p, INDEX) && shared->type == ST_TYPE_FILE);
    if (code == STRATA_OK && past.had_text && !goes_by_lines)
        return copy_side(p, shared, local);

    bool is_local_newer = !goes_by_lines && is_shared_outdated(p) && !is_private_here(p);
    if (shared->type == ST_TYPE_MISSING || is_local_newer)
        return copy_side(p, local, shared);
    return keep_both(p);
}

/* --- folders ---------------------------------------------------------------------------------- */

static int add_name(void *names, const char *name)
{
    bool is_skipped = strcmp(name, INDEX) == 0 || strstr(name, ".strata-") != NULL;
    if (!is_skipped && !st_text_lists(st_buf_str(names), '\0', st_str_of(name)))
        st_buf_add_item(names, st_str_of(name));
    return 0;
}

/* The ignore rules must arrive before the files that they name. A renamed note changes the index, so that is last. */
static int combine_folders(struct st_combining *m, const char *path, const char *local)
{
    const struct st_env *env = m->s->log.env;
    struct st_pathname shared = st_path_in(m->s->files->root, "%s", path);
    const char *const folders[] = {shared.text, local};
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    st_buf_add_item(&names, ST_STR(IGNORE_FILE));
    for (size_t i = 0; i < 2; i++) {
        (void)st_directory_make_above(st_path_in(folders[i], ".").text, 0700);
        int error = env->list(env->ctx, folders[i], add_name, &names);
        if (error < 0)
            return st_lib_fail_system(m->s, error, "read", folders[i]);
    }
    st_buf_add_item(&names, ST_STR(INDEX));

    int code = names.failed ? st_lib_no_memory(m->s) : STRATA_OK;
    for (struct st_str rest = st_buf_str(&names); code == STRATA_OK && rest.n > 0;)
        code = combine_path(m, st_path_in(path, "%s", st_take_until(&rest, '\0').p).text);
    for (size_t i = 0; i < 2; i++)
        (void)env->sync_directory(env->ctx, folders[i]);
    return code;
}

static int combine_path(struct st_combining *m, const char *path)
{
    ST_AUTO(release_pair) struct note_pair p = {.m = m, .path = path};
    st_point(&m->s->log, "memory.combine");
    int code = read_pair(&p);

    /* Links and devices are not shared, so each stays where it is. */
    enum st_file_type type = p.shared.type != ST_TYPE_MISSING ? p.shared.type : p.local.type;
    if (code != STRATA_OK || (type != ST_TYPE_FILE && type != ST_TYPE_DIRECTORY))
        return code;
    if (p.local.type != ST_TYPE_MISSING && p.local.type != type)
        return keep_both(&p);
    return type == ST_TYPE_FILE ? combine_files(&p) : combine_folders(m, path, p.local.path.text);
}

int st_memory_combine(struct st_combining *m)
{
    return combine_folders(m, m->name, m->local);
}
