/* kind_outdated.c - the pending item of a lock or key that was refused because of an outdated file. */
#include "actions/output/escapes_and_times.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/refused_grants.h"

struct outdated_items {
    struct case_search *all;
    int code;
};

static void add_outdated(void *arg, const struct st_refused_grant *r)
{
    struct outdated_items *items = arg;
    json_t *evidence =
        json_pack("{s:s,s:s,s:s,s:s,s:s,s:s,s:{s:s,s:s,s:s}}", "problem", "outdated", "file",
                  r->path, "grant", r->grant, "cause", r->cause, "reason", r->reason, "remedy",
                  r->remedy, "facts", "go-on", r->go_on, "move", r->move, "dismiss", r->dismiss);
    json_t *title = out_json_line("the %s is refused here: %s %s", r->grant, r->path, r->reason);
    if (case_add(items->all, CASE_FILE, NULL, r->path, r->since_ms, title, evidence) != STRATA_OK)
        items->code = STRATA_NO_MEMORY;
}

int outdated_cases_find(struct case_search *all)
{
    struct outdated_items items = {all, STRATA_OK};
    st_refused_grant_each(all->s, add_outdated, &items);
    return items.code;
}

static void offer_if_given(struct found_case *c, const char *name, const char *label)
{
    const char *attribute = out_json_get(json_object_get(c->evidence, "facts"), name);
    struct case_call set = {{"fact", "set"},
                            {ST_GRANT_ANSWERS_ENTITY, attribute, "yes"},
                            .subject = "",
                            .unguarded = true};
    struct case_call unset = {
        {"fact", "unset"}, {ST_GRANT_ANSWERS_ENTITY, attribute}, .subject = "", .unguarded = true};
    if (attribute[0] != '\0')
        case_offer(c, (struct case_answer[]){{name, label, set, .undo = unset}, {0}});
}

int outdated_case_describe(struct found_case *c)
{
    case_show(c, "remedy", out_json_get(c->evidence, "remedy"));
    offer_if_given(c, "go-on", "Go on with the file as it is here, after you have checked it");
    offer_if_given(c, "move", "Move the lock to this machine, after you have copied the file");
    offer_if_given(c, "dismiss", "The command does not depend on this file");
    (void)json_object_del(c->evidence, "facts");
    case_say_meanwhile(c, "No command starts under it in this worktree.");
    return STRATA_OK;
}
