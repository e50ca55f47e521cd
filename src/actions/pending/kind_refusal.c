/* kind_refusal.c - the stop that a Git remote refuses this replica's fetches or pushes. */
#include "actions/pending/cases_internal.h"
#include "api/internal/git_remotes.h"
#include "api/internal/remote_ledger.h"

static int collect_remote(void *list, const char *remote)
{
    return json_array_append_new(list, json_string_nocheck(remote)) == 0 ? 0 : STRATA_NO_MEMORY;
}

static int add_if_refused(struct case_search *all, const char *remote)
{
    struct st_git_refusal refusal = st_git_refusal_read(strata_state_dir(all->s), remote);
    if (refusal.since_ms == 0)
        return STRATA_OK;

    bool has_ledger = st_str_equal(st_str_of(st_remote_ledger_name(all->s)), st_str_of(remote));
    if (!has_ledger && st_git_refusal_is_own(&refusal))
        return STRATA_OK;

    enum case_kind kind = has_ledger ? CASE_COORDINATOR : CASE_STORAGE;
    json_t *evidence =
        json_pack("{s:o,s:o}", "advice", out_json_text(refusal.advice, strlen(refusal.advice)),
                  "remote", out_json_text(remote, strlen(remote)));
    return case_add(all, kind, NULL, CASE_REMOTE_REFUSES, refusal.since_ms,
                    out_json_text(refusal.message, strlen(refusal.message)), evidence);
}

int refusal_cases_find(struct case_search *all)
{
    json_auto_t *remotes = json_array();
    int code = strata_sync_remotes(all->s, collect_remote, remotes);
    for (size_t i = 0; i < json_array_size(remotes) && code == STRATA_OK; i++)
        code = add_if_refused(all, json_string_value(json_array_get(remotes, i)));
    return code;
}

void refusal_case_describe(struct found_case *c)
{
    const char *remote = out_json_get(c->evidence, "remote");
    const char *label = strstr(remote, "://") != NULL ? "Git can now use that very URL; try again"
                                                      : "It is fixed; try again";
    const struct case_answer answers[] = {
        {"retry", label, {{"sync"}, .subject = remote, .unguarded = true}, .terminal = true}, {0}};
    case_show(c, "advice", out_json_get(c->evidence, "advice"));
    case_offer(c, answers);
    case_say_meanwhile(c, c->kind == CASE_COORDINATOR
                              ? "Where Git is refused, claims, locks and once-only operations fail."
                              : "The records of this replica do not reach that remote.");
}
