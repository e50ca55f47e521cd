/* screen.c - decides whether the records of a handle are screened for secrets. */
#include "api/handle/handle.h"

#include "base/os/file_io.h"
#include "engine/store/log/lanes.h"
#include "engine/strong/rules/cluster_state.h"

enum st_screening st_screening_set(strata *s, enum st_screening how)
{
    if (s == NULL)
        return how;

    enum st_screening before = s->screening;
    s->screening = how;
    return before;
}

/* Each way to another machine leaves one of these in the state. */
static bool has_had_remote(const strata *s)
{
    static const char *const signs[] = {"sync/remotes", "git-records",
                                        ST_CLUSTER_DIR "/" ST_CLUSTER_LEDGER_FILE};
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++)
        if (st_exists(st_path_in(s->log.dir, "%s", signs[i]).text))
            return true;
    return st_log_is_ephemeral(&s->log);
}

bool st_screen_is_on(const strata *s)
{
    return s == NULL || (s->screening != ST_SECRETS_ALLOWED && has_had_remote(s));
}
