/* once_tool_look.c - a hook's first question about a tool. It may have to open the workspace, which
 * lib/tasks cannot do. */
#include "api/tasks/once_tool_list.h"

#include "api/internal/remote_ledger.h"
#include "engine/strong/ledger/git_ledger.h"

/* Asks the rules themselves, and repairs the list for the next hook. If they cannot be read, nothing
 * hints at a rule. So the damage does not stop a tool that never had one. */
static bool has_rule(const char *dir, const char *state_dir, const char *tool)
{
    const strata_options options = {.size = sizeof options, .state_dir = state_dir};
    strata_error ignored;
    strata *s = NULL;
    if (strata_open(dir, &options, &s, &ignored) != STRATA_OK)
        return false;

    (void)strata_once_tools_refresh(s);
    strata_once_tool rule;
    int code = strata_once_tool_find(s, tool, &rule);
    strata_close(s);
    return code == STRATA_OK || code == STRATA_INVALID;
}

/* A state that has lost its identity is no workspace any more. But its list still says which calls must
 * not pass unchecked. So this also finds the place where a state would be. */
static bool find_list(const char *dir, char out[ST_PATH_SIZE])
{
    struct st_fault ignored;
    return st_find_state(dir, false, out, &ignored) == ST_OK ||
           st_find_state(dir, true, out, &ignored) == ST_OK;
}

bool strata_once_tool_is_listed(const char *dir, const char *state_dir, const char *tool)
{
    char found[ST_PATH_SIZE];
    if (state_dir == NULL && !find_list(dir != NULL ? dir : ".", found))
        return false;

    const char *state = state_dir != NULL ? state_dir : found;
    struct st_once_listing listing = st_once_list_look(state, tool);

    /* A call that may fit is checked against the rules anyway, and there a deadline protects it. */
    if (listing.is_sealed || listing.may_fit)
        return listing.may_fit;
    return st_is_state(state) && has_rule(dir, state, tool);
}

bool st_remote_ledger_is_at(const char *dir, const char *state_dir)
{
    char found[ST_PATH_SIZE];
    if (state_dir != NULL)
        return st_git_ledger_is_used(state_dir);
    return find_list(dir != NULL ? dir : ".", found) && st_git_ledger_is_used(found);
}
