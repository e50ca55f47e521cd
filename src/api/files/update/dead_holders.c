/* dead_holders.c - see dead_holders.h. */
#include "api/files/update/dead_holders.h"

#include "api/coordination/ledger_access.h"
#include "api/facts/facts.h"
#include "api/files/rules/stuck_files.h"
#include "api/files/update/files_update.h"
#include "api/internal/run_sharing.h"
#include "base/os/utf8_snprintf.h"
#include "engine/strong/ledger/ledger_notes.h"

#include <inttypes.h>

#define ATTRIBUTE      "recorded-%" PRIu64
#define ATTRIBUTE_SIZE 32

bool st_dead_holder_is_settled(strata *s, uint64_t token)
{
    char name[ATTRIBUTE_SIZE];
    st_format_whole(name, sizeof name, ATTRIBUTE, token);
    if (st_lib_begin(s) != STRATA_OK)
        return false;

    struct st_attribute fact;
    bool is_settled = st_fact_read(s, ST_REPLICAS_ENTITY, name, &fact) == ST_OK && fact.present;
    st_lib_end(s);
    return is_settled;
}

/* After an update. */
static bool is_recorded(strata *s, const char *path)
{
    struct st_file_stamp stamp;
    const struct st_file_entry *e = st_files_entry(s, path);
    if (e != NULL)
        return st_entry_why_stuck(e) == NULL && !st_entry_is_unshared(e);
    return st_files_stamp(s, path, &stamp) == ST_TYPE_MISSING || st_path_is_excepted(s, path);
}

static bool are_recorded(strata *s, struct st_str files)
{
    char path[ST_PATH_SIZE];
    while (files.n > 0) {
        struct st_str line = st_take_until(&files, '\n');
        st_format_whole(path, sizeof path, "%.*s", (int)line.n, line.p);
        if (!is_recorded(s, path))
            return false;
    }
    return true;
}

static void settle_if_own(void *arg, const struct st_guard *holder)
{
    strata *s = arg;
    if (!holder->is_dead || !st_ledger_is_own(s->ledger, holder->machine) ||
        st_dead_holder_is_settled(s, holder->token))
        return;

    int code = strata_files_update(s, STRATA_FILES_EDITS | ST_FILES_AWAIT_LOCK, NULL);
    if (code != STRATA_OK || !are_recorded(s, holder->files))
        return;

    char name[ATTRIBUTE_SIZE];
    st_format_whole(name, sizeof name, ATTRIBUTE, holder->token);
    strata_op op = {.kind = STRATA_SET,
                    .entity = ST_REPLICAS_ENTITY,
                    .attribute = name,
                    .value = "yes",
                    .value_size = STRATA_NUL};
    (void)strata_write(s, &op, 1, 0, NULL, NULL); /* after a failure, the next call tries again */
}

void st_dead_holders_settle(strata *s)
{
    ST_ENTER_VOID(s);
    bool has_files = st_files_are_tracked(s) && st_files_find(s) && st_files_is_main_worktree(s);
    if (has_files && !s->files->is_locked && st_lib_ledger_open_writable(s) == STRATA_OK)
        (void)st_guard_each(s->ledger, settle_if_own, s);
}
