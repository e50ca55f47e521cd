/* dead_holders.c - see dead_holders.h. */
#include "api/files/update/dead_holders.h"

#include "api/coordination/ledger_access.h"
#include "api/facts/facts.h"
#include "api/files/recording/appending.h"
#include "api/files/rules/stuck_files.h"
#include "api/files/update/files_update.h"
#include "api/internal/run_sharing.h"
#include "base/os/utf8_snprintf.h"
#include "engine/eventual/tracked_text_presence.h"
#include "engine/strong/ledger/ledger_notes.h"

#include <inttypes.h>

#define ENTITY     ST_FILE_DATA_PREFIX "dead-holders"
#define TOKEN_SIZE 24

bool st_dead_holder_is_settled(strata *s, uint64_t token)
{
    char name[TOKEN_SIZE];
    st_format_whole(name, sizeof name, "%" PRIu64, token);
    if (st_lib_begin(s) != STRATA_OK)
        return false;

    struct st_attribute fact;
    bool is_settled = st_fact_read(s, ENTITY, name, &fact) == ST_OK && fact.present;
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

static void settle_if_own(void *arg, const struct st_dead_holder *holder)
{
    strata *s = arg;
    if (!st_ledger_is_own(s->ledger, holder->machine) ||
        st_dead_holder_is_settled(s, holder->token))
        return;

    int code = strata_files_update(s, STRATA_FILES_EDITS | ST_FILES_AWAIT_LOCK, NULL);
    if (code != STRATA_OK || !is_recorded(s, holder->path))
        return;

    char name[TOKEN_SIZE];
    st_format_whole(name, sizeof name, "%" PRIu64, holder->token);
    struct st_op op = {.kind = ST_OP_SET,
                       .entity = ST_STR(ENTITY),
                       .attribute = st_str_of(name),
                       .value = ST_STR("recorded")};
    struct st_file_ops ops = {0};
    if (st_file_ops_add(&ops, ST_STR(""), &op, NULL, 0))
        (void)st_files_write(s, &ops); /* after a failure, the next call tries again */
    st_file_ops_release(&ops);
}

void st_dead_holders_settle(strata *s)
{
    ST_ENTER_VOID(s);
    bool has_files = st_files_are_tracked(s) && st_files_find(s) && st_files_is_main_worktree(s);
    if (has_files && !s->files->is_locked && st_lib_ledger_open_writable(s) == STRATA_OK)
        (void)st_dead_holder_each(s->ledger, settle_if_own, s);
}
