/* init_join.c - the second half of joining a workspace: its records and its ledger. It can be repeated. */
#include "api/internal/ledger_home.h"
#include "api/internal/remote_ledger.h"
#include "api/remote_ledger_sync.h"

bool st_join_is_unfinished(const char *state_dir, char remote[STRATA_PATH_SIZE])
{
    return st_file_head(st_path_in(state_dir, ST_JOINING_FILE).text, remote, STRATA_PATH_SIZE) > 0;
}

int st_join_finish(strata *s, strata_sync_options sync, strata_sync_result *out)
{
    struct st_ledger_sync ledger = {0};
    sync.take_only = true;
    int code = st_lib_sync(s, &sync, out, &ledger);

    /* Neither one replica's damaged ref nor a stopped ledger goes away if the join is repeated. */
    if (code == STRATA_DAMAGED && out->refused_count > 0) {
        st_lib_notice(s, "%s", s->error.message);
        code = STRATA_OK;
    }
    if (code != STRATA_OK)
        return code;
    if (ledger.error.code != STRATA_OK) {
        bool is_stopped = st_remote_ledger_is_stopped(s) && !st_ledger_home_get(s).is_sealed_for_it;
        s->error = ledger.error;
        if (!is_stopped)
            return s->error.code;
        st_lib_notice(s, "%s", s->error.message);
    }

    code = st_remote_ledger_consent(s);
    if (code == STRATA_OK)
        (void)st_file_remove(st_path_in(s->log.dir, ST_JOINING_FILE).text);
    return code;
}
