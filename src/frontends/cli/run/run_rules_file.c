/* run_rules_file.c - see run_rules_file.h. */
#include "frontends/cli/run/run_rules_file.h"

#include "actions/table.h"
#include "actions/tasks/rules_file.h"
#include "frontends/cli/run/work_options.h"

static int approve_by_hash(struct action_call *call, struct rules_file *file, const char *hash,
                           struct st_run_approval *approval)
{
    int code = rules_file_check(call, file);
    if (code != STRATA_OK)
        return code;
    if (file->hash == NULL)
        return action_refuse(call, STRATA_DENIED,
                             "check out a branch that has it, or leave out --rules-hash",
                             "there is no %s", file->path);
    if (strcmp(hash, file->hash) != 0)
        return action_refuse(call, STRATA_DENIED,
                             "`strata rules` shows its changes, and its full hash",
                             ST_RULES_FILE " does not have the hash %s", say_shown(hash).text);

    file->problem = NULL;
    return st_run_approval_begin(call->s, &file->rules, approval);
}

static int seek_approval(struct cli *c, struct action_call *call, struct rules_file *file,
                         struct st_run_approval *approval)
{
    if (cli_given(c, &opt_work_rules_hash))
        return approve_by_hash(call, file, cli_value(c, &opt_work_rules_hash), approval);

    /* An older branch may just lack the file, so a run never offers to remove the rules. */
    bool has_news = file->state == RULES_FILE_NEW || file->state == RULES_FILE_CHANGED;
    bool may_ask = !c->json && !c->quiet && cli_can_ask();
    return has_news && may_ask ? rules_file_ask(call, file) : STRATA_OK;
}

/* Without a rule, agents would work unchecked in the operator's directory, which the project does not want. */
static bool can_do_without(struct cli *c, const struct rules_file *file)
{
    strata_landing_rule rule;
    if (strata_landing_rule_get(c->s, NULL, &rule) != STRATA_OK || !rule.known)
        return false;
    return rule.lands || rule.checks || file->approved != NULL;
}

int run_settle_rules_file(struct cli *c, struct st_run_approval *approval,
                          struct trial_point *point)
{
    struct action_caller caller = {.dir = cli_dir(c),
                                   .is_known_agent = cli_agent_variable() != NULL};
    ST_AUTO(action_release) struct action_call call;
    action_begin(&call, action_find("rules", TO_CLI), &caller);
    call.s = c->s;
    call.confirm = cli_confirm_text_in_time;
    *point = (struct trial_point){.name = "rules"};

    struct rules_file file;
    int code = rules_file_read(&call, &file);
    if (code == STRATA_OK)
        code = seek_approval(c, &call, &file, approval);
    if (code != STRATA_OK) {
        (void)action_fail(&call, code);
        return cli_fail_action(c, &call.error);
    }

    rules_file_compare_target(&call, &file, true);
    if (file.problem == NULL)
        return 0;

    point->result = can_do_without(c, &file) ? TRIAL_WARNING : TRIAL_HOPELESS;
    point->text = cli_format(c, "%s", file.problem);
    point->remedy = cli_format(c, "%s", file.remedy);
    return 0;
}
