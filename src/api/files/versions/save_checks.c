/* save_checks.c - what `doctor` checks of the saves of tracked files. See saves.h. */
#include "api/files/versions/save_checks.h"

#include "api/files/versions/presence.h"
#include "api/files/versions/readable_saves.h"
#include "api/files/versions/save_sets.h"

#include <stdio.h>

/* Each check builds a text. A wrong line stays in all later texts that keep it, so the newest saves of a file
 * reveal any damage that the file still shows. */
#define SAVES_CHECKED_MAX 8

static enum st_code check_file(strata *s, const char *path, st_save_fault_visit *visit, void *arg)
{
    char entity[ST_NAME_SIZE_MAX + 1];
    snprintf(entity, sizeof entity, ST_DOCUMENT_PREFIX "%s", path);
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_reading(s, st_str_of(entity));
    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(&t, UINT64_MAX);

    /* After a reset, each read compares the checksums, and a save that fails is pending until it is sent again. */
    size_t count = h.resets.last_edit == 0 ? SAVES_CHECKED_MAX : 0;
    for (size_t age = 0; age < count && st_saves_reach(&h, age); age++) {
        if (st_save_has_wrong_checksum(&h, st_saves_get(&h, age)) && h.code == ST_OK) {
            visit(arg, ST_SAVE_WRONG_CHECKSUM, path, h.list[age]);
            break;
        }
    }

    struct st_save_list heads = st_saves_heads(&h, ST_ALL_SAVES);
    for (size_t i = 0; heads.count > 1 && i < heads.count; i++)
        if (heads.list[i]->header.rules > ST_RULES_CURRENT)
            visit(arg, ST_SAVE_OTHER_RULES, path, heads.list[i]);
    return h.code;
}

enum st_code st_saves_check_all(strata *s, st_save_fault_visit *visit, void *arg)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new();
    enum st_code code = st_tracked_paths_below(s, "./", &paths);
    for (size_t at = 0; code == ST_OK && at < paths.n; at += strlen(paths.p + at) + 1)
        code = check_file(s, paths.p + at, visit, arg);
    return code;
}
