/*
 * memory_folders.c - decides to which of Claude Code's folders the link of a project leads.
 *
 * Claude Code asks for permission to use memory behind a link, so each clone needs a real folder. The clone in
 * which a session has started last gets the link. The others are *mirrors*, which are combined with it whenever
 * the lock of the files is taken or released.
 *
 * A request is removed last, and an update follows it first. So if a process dies, the next
 * one finishes its work before it records anything.
 */
#include "api/files/update/memory_folders.h"

#include "api/files/git/encrypted_paths.h"
#include "api/files/git/ignored_paths.h"
#include "api/files/list/followed_links.h"
#include "api/files/list/memory_state.h"
#include "api/files/rules/exceptions.h"
#include "api/files/rules/ignore_rules.h"
#include "api/files/rules/rule_store.h"
#include "api/files/rules/scan.h"
#include "api/files/saves/file_update.h"
#include "api/files/saves/observe.h"
#include "api/files/update/locking.h"
#include "api/files/update/memory_combining.h"
#include "api/internal/folder_owners.h"
#include "api/internal/project_memory.h"
#include "base/git/git_layout.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* A name that has got no memory for so long is no longer in use. */
#define UNUSED_NS (7 * 24 * 3600 * INT64_C(1000000000))

static struct st_pathname folder_of(const char *root, const char *slug)
{
    return st_path_in(root, "projects/%s/memory", slug);
}

static struct st_pathname link_of(const char *name)
{
    return st_path_in(ST_LINKED "memory", "%s", name);
}

static struct st_pathname shared_folder(const char *root, const char *name)
{
    return st_path_in(root, "%s/.", link_of(name).text);
}

bool st_memory_folder_is_excepted(const char *root, const char *slug, const char *name)
{
    return st_repository_excepts_below(root, "projects/",
                                       st_path_in("projects", "%s/memory/", slug).text) ||
           st_repository_excepts(root, link_of(name).text);
}

/* No rule is meant for a note with this name, so one that matches it matches all notes. */
bool st_memory_folder_is_ignored(strata *s, const char *folder, const char *name)
{
    const struct st_str any_note = ST_STR("-.md\0");
    if (!st_files_find(s))
        return false;

    ST_AUTO(st_buf_release) struct st_buf ignored = st_buf_new();
    struct st_pathname links = st_path_in(st_files_real_root(s), ST_LINKED);
    struct st_pathname shared_note = st_path_in(link_of(name).text, "%s", any_note.p);
    int code = st_git_ignored_around(s, st_path_in(folder, "%s", "").text, any_note, &ignored);
    if (code == STRATA_OK)
        code = st_git_ignored_around(s, links.text, st_str_of(shared_note.text + strlen(ST_LINKED)),
                                     &ignored);
    if (code == STRATA_OK)
        code = st_kept_rules_match(s, "", st_str_of(shared_note.text), &ignored, &ignored);
    if (code == STRATA_OK)
        code = st_git_encrypted_below(s, st_path_in(folder, "%s", "").text, any_note, &ignored);
    return code != STRATA_OK || ignored.n > 0;
}

bool st_memory_exceptions_copy(const char *root, const char *from, const char *to)
{
    ST_AUTO(st_buf_release) struct st_buf stored = st_buf_new();
    st_rule_file_read(st_git_own_file(root, "info/" ST_STORED_EXCEPTIONS).text, &stored);
    bool is_stored = !stored.failed;
    for (struct st_str rest = st_buf_str(&stored), line; is_stored && st_line_next(&rest, &line);)
        if (st_take_text(&line, from) && (line.n == 0 || st_take_text(&line, "/")))
            is_stored =
                st_repository_add_exception(root, st_path_in(to, "%.*s", (int)line.n, line.p).text);
    return is_stored;
}

bool st_memory_folder_is_linked(const char *root, const char *slug, const char *name)
{
    return st_is_same_file(shared_folder(root, name).text, folder_of(root, slug).text);
}

bool st_memory_folder_is_mirror(const char *root, const char *slug, const char *name)
{
    ST_AUTO(st_arena_reset) struct st_arena texts = {0};
    struct st_memory_base mirror = st_memory_base_read(&texts, root, ST_MEMORY_MIRRORS, slug);
    return name[0] != '\0' && strcmp(mirror.name, name) == 0;
}

/* --- combining -------------------------------------------------------------------------------- */

struct stamp_walk {
    const char *folder;
    uint64_t *sum;
};

static int add_stamps(void *arg, const char *name)
{
    const struct stamp_walk *walk = arg;
    struct st_pathname path = st_path_in(walk->folder, "%s", name);
    struct st_file_stamp stamp = {0};
    if (st_file_stamp_at(AT_FDCWD, path.text, &stamp) == ST_TYPE_DIRECTORY)
        (void)st_env_posix()->list(NULL, path.text, add_stamps,
                                   &(struct stamp_walk){path.text, walk->sum});
    *walk->sum += st_checksum(&stamp, sizeof stamp);

    /* A second write within one tick of the disk's clock leaves the same stamp. So a fresh one must match no later sum. */
    int64_t now_ns = st_clock_ns(ST_CLOCK_WALL);
    if (llabs(now_ns - stamp.ctime_ns) < ST_STAMP_GRAIN_NS)
        *walk->sum += (uint64_t)now_ns;
    return 0;
}

static uint64_t sum_stamps(const char *root, const char *slug, const char *name)
{
    uint64_t sum = 0;
    (void)add_stamps(&(struct stamp_walk){folder_of(root, slug).text, &sum}, ".");
    (void)add_stamps(&(struct stamp_walk){shared_folder(root, name).text, &sum}, ".");
    return sum;
}

static uint64_t folder_id(const char *path)
{
    struct st_file_info info = {0};
    (void)st_env_posix()->stat(NULL, path, &info);
    return info.inode + info.birth_ns;
}

/* The link that the folder had before the name of its current request; "": there is none. */
static struct st_pathname link_just_left(const char *root, const char *slug, uint64_t id)
{
    ST_AUTO(st_arena_reset) struct st_arena texts = {0};
    struct st_memory_request request;
    bool is_renamed = st_memory_request_read(&texts, root, slug, &request) &&
                      request.earlier_name[0] != '\0' &&
                      strcmp(request.earlier_name, request.name) != 0;
    if (!is_renamed)
        return (struct st_pathname){""};

    struct st_memory_base former =
        st_memory_base_read(&texts, root, ST_MEMORY_FORMER, request.earlier_name);
    return former.folder_ids == id ? link_of(request.earlier_name) : (struct st_pathname){""};
}

/* `mirror` is the slug of the one of the two folders that is a mirror from now on; NULL: neither is. */
static int combine(strata *s, const char *slug, const char *name, const char *mirror)
{
    const char *root = s->files->root;
    struct st_pathname link = link_of(name), local = folder_of(root, slug);
    uint64_t local_id = folder_id(local.text);
    struct st_memory_base next = {.name = name,
                                  .stamps = sum_stamps(root, slug, name),
                                  .folder_ids =
                                      local_id + folder_id(shared_folder(root, name).text)};
    ST_AUTO(st_buf_release) struct st_buf sums = st_buf_new();
    struct st_combining m = {.s = s,
                             .name = link.text,
                             .local = local.text,
                             .is_one_way = mirror == NULL,
                             .sums = &sums};

    /* If a folder was made anew, as after `claude purge`, nobody has deleted the single notes that it lacks. */
    ST_AUTO(st_arena_reset) struct st_arena texts = {0};
    struct st_memory_base last = st_memory_base_read(&texts, root, ST_MEMORY_MIRRORS, slug);
    struct st_memory_base former = st_memory_base_read(&texts, root, ST_MEMORY_FORMER, name);
    m.was_apart = former.folder_ids == local_id;
    if (m.was_apart)
        m.earlier = former.sums;
    else if (last.folder_ids == next.folder_ids)
        m.earlier = last.sums;

    struct st_pathname left = link_just_left(root, slug, local_id);
    m.earlier_name = left.text[0] != '\0' ? left.text : NULL;

    int code = st_memory_combine(&m);
    if (code != STRATA_OK || mirror == NULL)
        return code;

    next.sums = st_buf_str(&sums);
    if (sums.failed || !st_memory_base_write(root, ST_MEMORY_MIRRORS, mirror, &next))
        return st_lib_fail_system(s, -errno, "write to", s->log.dir);
    return STRATA_OK;
}

/* --- leaving a name --------------------------------------------------------------------------- */

struct text_walk {
    const char *root, *folder; /* the second is below the first */
    struct st_buf *sums;
};

static int add_texts(void *arg, const char *name)
{
    const struct text_walk *walk = arg;
    struct st_pathname path = st_path_in(walk->folder, "%s", name);
    struct st_pathname place = st_path_in(walk->root, "%s", path.text);
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_fault fault;
    if (st_file_get(place.text, ST_FILE_SIZE_MAX, &text, NULL, &fault) == ST_OK)
        st_memory_add_sums(path.text, st_buf_str(&text), walk->sums);
    else if (!st_is_link(place.text))
        (void)st_env_posix()->list(NULL, place.text, add_texts,
                                   &(struct text_walk){walk->root, path.text, walk->sums});
    return 0;
}

/* Without this file, a note that is edited meanwhile is only kept twice. So a failure does little harm. */
static void note_leaving(void *root, const struct st_followed_link *link)
{
    struct st_str name = st_str_of(link->name);
    if (!st_take_text(&name, ST_LINKED_MEMORY))
        return;

    ST_AUTO(st_buf_release) struct st_buf sums = st_buf_new();
    struct text_walk walk = {root, link->name, &sums};
    if (st_env_posix()->list(NULL, shared_folder(root, name.p).text, add_texts, &walk) != 0 ||
        sums.failed)
        return;

    struct st_memory_base base = {
        .name = name.p, .folder_ids = folder_id(link->target), .sums = st_buf_str(&sums)};
    (void)st_memory_base_write(root, ST_MEMORY_FORMER, name.p, &base);
}

void st_memory_folders_leave(const char *root)
{
    st_followed_links_each(root, note_leaving, (void *)root);
}

uint64_t st_memory_folder_left_ms(const char *root, const char *folder,
                                  const struct st_followed_link *link)
{
    ST_AUTO(st_arena_reset) struct st_arena texts = {0};
    struct st_str name = st_str_of(link->name);
    if (!st_take_text(&name, ST_LINKED_MEMORY) ||
        st_memory_base_read(&texts, root, ST_MEMORY_FORMER, name.p).folder_ids != folder_id(folder))
        return 0;
    return (uint64_t)st_file_mtime_ns(st_memory_state_file(root, ST_MEMORY_FORMER, name.p).text) /
           ST_NS_PER_MS;
}

bool st_memory_link_is_left_behind(const char *root, const struct st_followed_link *link)
{
    if (strstr(link->target, "/projects/" ST_SPARE_SLUG) == NULL)
        return false;

    int64_t left_ns = st_file_mtime_ns(
        st_memory_state_file(root, ST_MEMORY_FORMER, strrchr(link->name, '/') + 1).text);
    int64_t changed_ns = st_file_mtime_ns(link->target);
    return left_ns != 0 && changed_ns > left_ns &&
           st_clock_ns(ST_CLOCK_WALL) < changed_ns + UNUSED_NS;
}

/* --- moving the link -------------------------------------------------------------------------- */

static int take_link(strata *s, const char *slug, const char *name)
{
    const char *root = s->files->root;
    struct st_pathname link = link_of(name), folder = folder_of(root, slug);
    (void)st_directory_make_above(st_path_in(folder.text, ".").text, 0700);

    char target[ST_PATH_SIZE];
    const char *holder = NULL;
    if (st_link_read(st_path_in(root, "%s", link.text).text, target) && st_path_cut_name(target))
        holder = st_take_last(&(struct st_str){target, strlen(target)}, '/').p;

    int code = STRATA_OK;
    bool has_shared_folder = holder != NULL ? st_memory_folder_is_linked(root, holder, name)
                                            : st_exists(shared_folder(root, name).text);
    if (has_shared_folder && !st_memory_folder_is_linked(root, slug, name))
        code = combine(s, slug, name, holder);
    st_point(&s->log, "memory.link");
    if (code == STRATA_OK)
        code = st_followed_link_make(s, link.text, folder.text);
    if (code != STRATA_OK)
        return code;

    st_point(&s->log, "memory.linked");
    ST_AUTO(st_arena_reset) struct st_arena texts = {0};
    struct st_memory_base former = st_memory_base_read(&texts, root, ST_MEMORY_FORMER, name);
    if (former.folder_ids == folder_id(folder.text))
        (void)st_file_remove(st_memory_state_file(root, ST_MEMORY_FORMER, name).text);
    (void)st_file_remove(st_memory_state_file(root, ST_MEMORY_MIRRORS, slug).text);
    st_folders_look_again(s, st_path_in(link.text, "%s", "").text);
    return STRATA_OK;
}

/* If the folder has the link of another project, that moves to a spare folder. */
static int leave_other_project(strata *s, const char *slug, const struct st_memory_request *request)
{
    const char *root = s->files->root;
    struct st_pathname folder = folder_of(root, slug), real = folder, link;
    if (!st_real_path(folder.text, real.text))
        real = folder;

    int code = STRATA_OK;
    bool has_link = st_linked_path_of(s, real.text, &link) &&
                    st_text_starts(st_str_of(link.text), ST_LINKED_MEMORY);
    const char *other = link.text + strlen(ST_LINKED_MEMORY);
    if (has_link && strcmp(other, request->name) != 0) {
        char spare[32];
        snprintf(spare, sizeof spare, ST_SPARE_SLUG "%016" PRIx64,
                 st_checksum(other, strlen(other)));
        code = take_link(s, spare, other);
    }

    ST_AUTO(st_arena_reset) struct st_arena texts = {0};
    struct st_memory_base mirror = st_memory_base_read(&texts, root, ST_MEMORY_MIRRORS, slug);
    if (code != STRATA_OK || mirror.name[0] == '\0' || strcmp(mirror.name, request->name) == 0)
        return code;

    bool is_other_clone = strcmp(mirror.name, request->earlier_name) != 0;
    struct st_pathname aside =
        st_path_in(root, "projects/%s/memory-until-%" PRIu64, slug, st_clock_ms(ST_CLOCK_WALL));
    if (is_other_clone && !st_file_rename(folder.text, aside.text) && errno != ENOENT)
        return st_lib_fail_system(s, -errno, "rename", folder.text);
    if (!is_other_clone && has_link)
        note_leaving((void *)root, &(struct st_followed_link){link.text, folder.text});
    st_point(&s->log, "memory.aside");
    (void)st_file_remove(st_memory_state_file(root, ST_MEMORY_MIRRORS, slug).text);
    return STRATA_OK;
}

/* A purge concerns only its own clone, so a new one gets the memory. The notes come back before the link moves,
 * because afterwards they would look deleted. Without its link, they do not return to a folder that is gone. */
static int restore_for_new_clone(strata *s, const char *slug, const char *name)
{
    const char *root = s->files->root;
    struct st_pathname link = link_of(name), prefix = st_path_in(link.text, "%s", "");
    const char *target = st_followed_target(s, link.text);
    bool is_holder =
        target != NULL && strstr(target, st_path_in("", "%s/memory", slug).text) != NULL;
    if (is_holder || st_memory_folder_is_mirror(root, slug, name))
        return STRATA_OK;

    int code =
        target != NULL && !st_exists(target) ? st_followed_link_remove(s, link.text) : STRATA_OK;
    struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; code == STRATA_OK && i < r->count; i++) {
        struct st_file_entry *e = &r->list[i];
        bool is_note = e->kind == ST_ENTRY_FILE && !e->is_dropped && !st_entry_is_unshared(e) &&
                       st_text_starts(st_str_of(e->path), prefix.text);
        if (is_note && st_entry_has_lost_folder(s, e))
            code = st_document_update(s, e, ST_VIEW_DIRTY | ST_VIEW_FORCE);
    }
    return code;
}

/* --- all folders ------------------------------------------------------------------------------ */

struct folder_pass {
    strata *s;
    int code;
};

/* The name of a half-written file has a dot. */
static int is_request(void *arg, const char *slug)
{
    (void)arg;
    return strchr(slug, '.') == NULL;
}

/* An ignore rule does not stop what is shared already. */
static bool may_link(strata *s, const char *slug, const char *name)
{
    const char *root = s->files->root;
    bool is_in_doubt = st_exists(st_memory_state_file(root, ST_MEMORY_DOUBTS, slug).text);
    if (name[0] == '\0' || is_in_doubt || st_path_is_of_local_project(s, link_of(name).text))
        return false;
    if (!st_project_owner_is_agreed(root, name))
        return false;

    /* Two profiles may have one projects/, through a link of the user's. */
    struct st_pathname real, owner;
    if (st_real_path(folder_of(root, slug).text, real.text) &&
        st_folder_has_other_owner(root, real.text, &owner)) {
        st_lib_notice(s, ST_OTHER_OWNER, real.text, owner.text);
        return false;
    }
    return st_memory_folder_is_linked(root, slug, name) ||
           st_memory_folder_is_mirror(root, slug, name) ||
           !st_memory_folder_is_ignored(s, folder_of(root, slug).text, name);
}

static int follow_request(void *arg, const char *slug)
{
    struct folder_pass *f = arg;
    const char *root = f->s->files->root;
    if (!is_request(f, slug))
        return 0;

    ST_AUTO(st_arena_reset) struct st_arena texts = {0};
    struct st_memory_request request;
    bool is_read = st_memory_request_read(&texts, root, slug, &request);
    int code = is_read ? leave_other_project(f->s, slug, &request) : st_lib_no_memory(f->s);
    bool links = code == STRATA_OK && may_link(f->s, slug, request.name);
    if (links)
        code = restore_for_new_clone(f->s, slug, request.name);
    if (links && code == STRATA_OK)
        code = take_link(f->s, slug, request.name);
    if (code == STRATA_OK)
        (void)st_file_remove(st_memory_state_file(root, ST_MEMORY_REQUESTS, slug).text);
    else
        f->code = code;
    return 0;
}

static int is_due_mirror(void *arg, const char *slug)
{
    const char *root = ((struct folder_pass *)arg)->s->files->root;
    ST_AUTO(st_arena_reset) struct st_arena texts = {0};
    struct st_memory_base mirror = st_memory_base_read(&texts, root, ST_MEMORY_MIRRORS, slug);
    return mirror.name[0] != '\0' && st_is_directory(folder_of(root, slug).text) &&
           mirror.stamps != sum_stamps(root, slug, mirror.name) &&
           !st_memory_folder_is_linked(root, slug, mirror.name) &&
           !st_memory_folder_is_excepted(root, slug, mirror.name);
}

static int follow_mirror(void *arg, const char *slug)
{
    struct folder_pass *f = arg;
    const char *root = f->s->files->root;
    if (!is_due_mirror(f, slug) ||
        st_exists(st_memory_state_file(root, ST_MEMORY_REQUESTS, slug).text))
        return 0;

    ST_AUTO(st_arena_reset) struct st_arena texts = {0};
    struct st_memory_base mirror = st_memory_base_read(&texts, root, ST_MEMORY_MIRRORS, slug);
    bool has_holder = st_followed_target(f->s, link_of(mirror.name).text) != NULL &&
                      st_exists(shared_folder(root, mirror.name).text);
    int code =
        has_holder ? combine(f->s, slug, mirror.name, slug) : take_link(f->s, slug, mirror.name);
    if (code != STRATA_OK)
        f->code = code;
    return 0;
}

static bool visit_all(struct folder_pass *f, const char *kind,
                      int (*visit)(void *arg, const char *slug))
{
    strata *s = f->s;
    return s->files->preview == NULL && st_files_have_links(s) &&
           st_path_is_in_whole_directory(s, ST_LINKED) &&
           st_env_posix()->list(NULL, st_git_own_file(s->files->root, kind).text, visit, f) > 0;
}

bool st_memory_folders_are_due(strata *s)
{
    struct folder_pass f = {.s = s};
    return visit_all(&f, ST_MEMORY_REQUESTS, is_request) ||
           visit_all(&f, ST_MEMORY_MIRRORS, is_due_mirror);
}

int st_memory_folders_follow(strata *s)
{
    if (!st_memory_folders_are_due(s))
        return STRATA_OK;

    struct folder_pass f = {.s = s};
    (void)visit_all(&f, ST_MEMORY_MIRRORS, follow_mirror);
    (void)visit_all(&f, ST_MEMORY_REQUESTS, follow_request);

    /* A private note may have got an exception. */
    int code = st_exceptions_follow(s);
    return code != STRATA_OK ? code : f.code;
}

void st_memory_mirrors_refresh(strata *s)
{
    struct folder_pass f = {.s = s};
    strata_error earlier = s->error;
    (void)visit_all(&f, ST_MEMORY_MIRRORS, follow_mirror);
    if (f.code != STRATA_OK)
        st_lib_notice(s, "the memory of a second clone may be out of date: %s", s->error.message);
    s->error = earlier;
}

int st_memory_folders_link(strata *s)
{
    ST_ENTER(s);
    int code = st_files_begin(s);
    return code == STRATA_OK ? st_files_end(s, st_memory_folders_follow(s)) : code;
}
