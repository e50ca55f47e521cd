/* once_tool_list.c - see once_tool_list.h. */
#include "api/tasks/once_tool_list.h"

#include "base/os/file_replace.h"

#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define LIST_FILE "once-tools"
#define SEAL_FILE "once-tools.seal"
/* Room for thousands of names. Bytes. */
#define LIST_SIZE_MAX (1024 * 1024)

struct seal {
    char text[96];
};

static struct seal seal_for(const char *list_path, struct st_str names)
{
    struct st_file_stamp stamp = st_file_stamp_follow(list_path);
    uint64_t checksum = names.n > 0 ? st_checksum(names.p, names.n) : 0;

    struct seal seal;
    snprintf(seal.text, sizeof seal.text, "%zu %016" PRIx64 " %" PRIu64 " %" PRId64 "\n", names.n,
             checksum, stamp.inode, stamp.ctime_ns);
    return seal;
}

/* Empty if there is none. */
static struct seal stored_seal(const char *state_dir)
{
    struct seal seal;
    if (st_file_head(st_path_in(state_dir, SEAL_FILE).text, seal.text, sizeof seal.text) <= 0)
        seal.text[0] = '\0';
    return seal;
}

/* --- reading ---------------------------------------------------------------------------------- */

bool st_once_name_fits(const char *pattern, const char *plain_name)
{
    if (strchr(pattern, '*') == NULL)
        return strcmp(pattern, plain_name) == 0;
    return fnmatch(pattern, plain_name, 0) == 0;
}

struct st_once_listing st_once_list_look(const char *state_dir, const char *tool)
{
    struct st_pathname path = st_path_in(state_dir, LIST_FILE);
    char *names = st_file_read(path.text, LIST_SIZE_MAX, NULL);
    bool is_unreadable = names == NULL && errno != ENOENT && st_exists(path.text);

    struct seal stored = stored_seal(state_dir);
    bool has_lost_names = strtoull(stored.text, NULL, 10) > st_str_of(names).n;
    struct st_once_listing listing = {
        .is_sealed = strcmp(stored.text, seal_for(path.text, st_str_of(names)).text) == 0,
        .may_fit = is_unreadable || has_lost_names,
    };

    char plain_name[STRATA_ONCE_TOOL_SIZE];
    strata_once_tool_plain_name(tool, plain_name);
    for (char *rest = names; !listing.may_fit && rest != NULL;)
        listing.may_fit = st_once_name_fits(strsep(&rest, "\n"), plain_name);

    free(names);
    return listing;
}

bool st_once_list_has(const strata *s, struct st_str names)
{
    char *stored = st_file_read(st_path_in(s->log.dir, LIST_FILE).text, LIST_SIZE_MAX, NULL);
    bool is_same = st_str_equal(st_str_of(stored), names);
    free(stored);
    return is_same;
}

/* --- writing ---------------------------------------------------------------------------------- */

static int store_names(strata *s, const char *path, struct st_str names)
{
    if (names.n == 0) {
        bool gone = st_file_remove(path) || errno == ENOENT;
        return gone ? STRATA_OK : st_lib_fail_system(s, -errno, "remove", path);
    }

    struct st_fault fault;
    enum st_code got = st_file_put_shared(s->log.env, path, names, true, &fault);
    return got == ST_OK ? STRATA_OK : st_lib_fault(s, &fault);
}

int st_once_list_store(strata *s, struct st_str names, bool *changed)
{
    struct st_pathname path = st_path_in(s->log.dir, LIST_FILE);
    *changed = !st_once_list_has(s, names);
    int code = *changed ? store_names(s, path.text, names) : STRATA_OK;
    if (code != STRATA_OK) {
        st_once_list_unseal(s); /* or hooks would trust the old list */
        return code;
    }

    struct seal seal = seal_for(path.text, names);
    if (strcmp(seal.text, stored_seal(s->log.dir).text) == 0)
        return STRATA_OK;

    /* A seal that is lost only makes the next hook slower. So it needs no flush, and may fail. */
    struct st_fault ignored;
    struct st_pathname seal_path = st_path_in(s->log.dir, SEAL_FILE);
    if (st_file_put_shared(s->log.env, seal_path.text, st_str_of(seal.text), false, &ignored) ==
        ST_OK)
        *changed = true;
    return STRATA_OK;
}

void st_once_list_unseal(const strata *s)
{
    if (!s->log.read_only)
        (void)st_file_remove(st_path_in(s->log.dir, SEAL_FILE).text);
}
