/* new_folders.c - see new_folders.h. */
#include "api/files/rules/new_folders.h"

#include "api/files/list/entry_state.h"
#include "base/os/trace.h"

#include <inttypes.h>

/* A folder with a busy log is never quiet. With the pause until the next scan, it waits under a minute. */
#define WAIT_MS_MAX 55000

static struct st_pathname service_lock(const strata *s)
{
    const char *root = s->files->root;
    return st_path_in(s->log.dir, "watch-%016" PRIx64 ".lock", st_checksum(root, strlen(root)));
}

int st_files_announce_service(strata *s)
{
    return st_files_find(s) ? st_file_lock_shared(service_lock(s).text) : -1;
}

bool st_files_has_service(const strata *s)
{
    return st_file_is_locked(service_lock(s).text);
}

static struct st_pathname waiting_file(const strata *s)
{
    return st_path_in(s->files->home, "new-folders");
}

bool st_new_folders_are_waiting(strata *s)
{
    return st_files_find(s) && st_exists(waiting_file(s).text);
}

/* Maps each waiting folder to its time. The keys point into `text`. */
static void load_waiting(const strata *s, struct st_buf *text, struct st_map *out)
{
    struct st_fault ignored; /* then the waits begin anew */
    (void)st_file_get(waiting_file(s).text, ST_FILE_SIZE_MAX, text, NULL, &ignored);
    for (struct st_str rest = st_buf_str(text); rest.n > 0;) {
        struct st_str item = st_take_until(&rest, '\0');
        uint64_t since_ms;
        if (st_take_digits(&item, UINT64_MAX / 16, &since_ms) && st_take_text(&item, " "))
            *st_map_at(out, 0, item) = since_ms;
    }
}

bool st_new_folders_contain(strata *s, const char *path)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_map waiting = {0};
    load_waiting(s, &text, &waiting);

    bool contains = false;
    for (size_t i = 0; i < waiting.count; i++)
        contains |= st_path_is_within(path, waiting.list[i].text.p);
    (void)st_map_release(&waiting);
    return contains;
}

/* 1 if anything at or below this name has just changed. `tar` restores modification times, so change times count. */
static int has_just_changed(void *folder, const char *name)
{
    struct st_pathname path = st_path_in(folder, "%s", name);
    struct st_file_stamp stamp = {0};
    enum st_file_type type = st_file_stamp_at(-1, path.text, &stamp);
    int64_t age_ns = st_clock_ns(ST_CLOCK_WALL) - stamp.ctime_ns;
    if (age_ns < (int64_t)(ST_NEW_FOLDER_QUIET_MS * ST_NS_PER_MS))
        return 1;
    return type == ST_TYPE_DIRECTORY &&
           st_env_posix()->list(NULL, path.text, has_just_changed, path.text) > 0;
}

void st_new_folders_defer(strata *s, struct st_path_candidates *found, bool may_wait)
{
    ST_AUTO(st_buf_release) struct st_buf before = st_buf_new(), after = st_buf_new();
    struct st_map waiting = {0};
    load_waiting(s, &before, &waiting);

    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);
    bool is_watched = may_wait && found->count > 0 && st_files_has_service(s);
    for (size_t i = 0; is_watched && i < found->count; i++) {
        struct st_path_candidate *c = &found->list[i];
        if (c->scope == ST_SCOPE_NONE || !st_path_is_directory(c->path))
            continue;

        uint64_t since_ms = st_map_get(&waiting, 0, st_str_of(c->path));
        if (since_ms == 0 || since_ms > now_ms)
            since_ms = now_ms;
        if (now_ms - since_ms >= WAIT_MS_MAX || !has_just_changed(s->files->root, c->path))
            continue;

        ST_TRACE("files: the new folder %s waits until it is quiet", c->path);
        c->scope = ST_SCOPE_NONE;
        s->files->registry.list[c->source].looked_ns = 0;
        st_buf_printf(&after, "%" PRIu64 " %s", since_ms, c->path);
        st_buf_add_char(&after, '\0');
    }
    (void)st_map_release(&waiting);

    struct st_fault ignored;
    if (after.n > 0)
        (void)st_file_put(s->log.env, waiting_file(s).text, st_buf_str(&after), false, &ignored);
    else
        (void)st_file_remove(waiting_file(s).text);
}
