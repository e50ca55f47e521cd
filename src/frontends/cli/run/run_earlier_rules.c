/* run_earlier_rules.c - see run_earlier_rules.h. */
#include "frontends/cli/run/run_earlier_rules.h"

#include "actions/output/landing_output.h"
#include "api/commits/git_target.h"
#include "api/internal/front_rules.h"
#include "base/util/text_scan.h"
#include "frontends/cli/common/git_call.h"
#include "frontends/cli/run/run_offers.h"
#include "runner/scheduler/merged_target.h"

/* --- rules that this clone lacks -------------------------------------------------------------- */

static const char *const flags[] = {"auto_merge", "reuse_trees", "hold_added", NULL};
static const char *const lists[] = {
    "setup_when", "confine_read", "confine_write", "confine_env", "guard", "guard_existing", NULL};

/* " --guard a --guard b" */
static void add_options(struct st_buf *out, const char *name, const char *text)
{
    struct say_words option = out_landing_options(name);
    bool is_sandbox = strcmp(name, "confine") == 0;
    bool is_flag = is_sandbox ? strcmp(text, STRATA_BUBBLEWRAP) == 0
                              : st_text_is_one_of(st_str_of(name), flags);
    if (is_flag) {
        st_buf_printf(out, " %s", option.text);
        return;
    }

    char separator = st_text_is_one_of(st_str_of(name), lists) ? '\n' : '\0';
    for (struct st_str rest = st_str_of(text); rest.n > 0;) {
        ST_AUTO(st_buf_release) struct st_buf word = st_buf_new();
        st_buf_add_str(&word, st_take_until(&rest, separator));
        st_buf_printf(out, " %s%s ", option.text, is_sandbox ? "-with" : "");
        out_add_shell_word(out, st_buf_text(&word));
    }
}

static const char *options_for(struct cli *c, const char *name, const char *text)
{
    ST_AUTO(st_buf_release) struct st_buf options = st_buf_new();
    add_options(&options, name, text);
    out_need_memory(!options.failed);
    return cli_format(c, "%s", st_buf_text(&options));
}

static const char *command_start(struct cli *c, const strata_landing_change *change)
{
    if (change->channel != NULL)
        return cli_format(c, "strata rules%s", options_for(c, "channel", change->channel));
    return change->task != NULL ? cli_format(c, "strata rules --task %s", change->task)
                                : "strata rules";
}

static const char *origin_of(const struct st_earlier_rule *rule)
{
    if (rule->is_from_log)
        return "the workspace has a record of the rule that was accepted on another machine";
    return "this machine has the rule of another clone, or from before the folder was moved";
}

/* Without this, an offer would look like the whole rule. */
static void warn_of_lacking_parts(struct cli *c, const struct st_earlier_rule *rule)
{
    if (rule->lacking_count == 0)
        return;

    const char *options = "";
    for (size_t i = 0; i < rule->lacking_count; i++)
        options = cli_format(c, "%s%s%s", options, i > 0 ? ", " : "",
                             out_landing_options(rule->lacking[i]).text);
    cli_warn(c, "this is not the whole rule: it lacks %s, which you must also set here", options);
}

static void note_as_command(struct cli *c, const struct st_earlier_rule *rule)
{
    const char *command = command_start(c, &rule->change);
    for (size_t i = 0; i < rule->count; i++)
        command = cli_format(c, "%s%s", command,
                             options_for(c, rule->parts[i].name, rule->parts[i].text));
    cli_note(c, "%s; an operator can set it here with: %s", origin_of(rule), command);
    warn_of_lacking_parts(c, rule);
}

/* Whoever can push can write a record. So Enter accepts only what an operator has given on this machine. */
static bool is_accepted(struct cli *c, const struct st_earlier_rule *rule)
{
    say_line(stderr, "This clone lacks landing rules, but %s:", origin_of(rule));
    say_line(stderr, "  %s \\", command_start(c, &rule->change));
    for (size_t i = 0; i < rule->count; i++)
        say_line(stderr, "   %s%s", options_for(c, rule->parts[i].name, rule->parts[i].text),
                 i + 1 < rule->count ? " \\" : "");

    warn_of_lacking_parts(c, rule);
    say_put(stderr, "Its commands will run on this machine, as you. Use it here?");
    enum cli_answer answer = rule->is_from_log ? cli_confirm_in_time() : cli_recommend_in_time();
    return answer == CLI_ANSWER_YES;
}

static int note_incomplete(void *scopes, const char *channel, const char *task,
                           const strata_landing_settings *rule)
{
    if (rule->missing[0] == '\0')
        return 0;
    return cli_append(scopes, json_pack("{s:s,s:s}", "channel", channel, "task", task));
}

static int offer_scope(struct cli *c, const json_t *scope)
{
    struct st_earlier_rule rule;
    int code = st_earlier_rule_find(c->s, out_json_get(scope, "channel"),
                                    out_json_get(scope, "task"), &c->texts, &rule);
    if (code != STRATA_OK)
        return code;

    bool is_of_workspace = rule.change.channel == NULL && rule.change.task == NULL;
    if (rule.lacking_count > 0 && is_of_workspace)
        cli_note(c, "rules that were typed stay on their machine; there, `strata rules --save` "
                    "writes them to a file for all");
    if (rule.count == 0)
        return STRATA_OK;

    if (!run_may_ask(c))
        note_as_command(c, &rule);
    else if (is_accepted(c, &rule))
        code = strata_landing_rule_set(c->s, &rule.change);
    return code;
}

int run_offer_earlier_rules(struct cli *c)
{
    json_t *scopes = cli_array(c);
    int code = strata_landing_settings_each(c->s, note_incomplete, scopes);
    for (size_t i = 0; i < json_array_size(scopes) && code == STRATA_OK; i++)
        code = offer_scope(c, json_array_get(scopes, i));
    return code == STRATA_OK ? 0 : cli_fail(c, code);
}

/* --- a target branch that is finished --------------------------------------------------------- */

/* Other machines need the work if they got that of the old target branch. NULL: there is no branch to offer. */
static const char *successor_of(struct cli *c, const char *target)
{
    const char *branch = cli_git_line(c, ST_GIT_ARGS("branch", "--show-current"));
    struct st_git_target old;
    if (branch == NULL || branch[0] == '\0' ||
        st_git_target_find(cli_git(c), target, &old) != ST_OK)
        return NULL;
    if (old.remote[0] == '\0')
        return branch;

    const char *shared = cli_format(c, "%s/%s", old.remote, branch);
    return st_git_has_commit(cli_git(c), shared) ? shared : NULL;
}

int run_offer_new_target(struct cli *c)
{
    strata_landing_settings now = {.size = sizeof now};
    if (!run_may_ask(c) || strata_landing_settings_get(c->s, NULL, &now) != STRATA_OK ||
        !now.rule.lands || !now.rule.known || now.from[0] != '\0')
        return 0;

    const char *target = cli_format(c, "%s", now.rule.target);
    const char *finding = merged_target_find(cli_host(c), target);
    const char *successor = finding != NULL ? successor_of(c, target) : NULL;
    if (successor == NULL)
        return 0;

    say_line(stderr, "The target branch %s.", finding);
    say_put(stderr, "Land on %s from now on (strata rules --land %s)?", successor, successor);
    if (cli_recommend_in_time() != CLI_ANSWER_YES)
        return 0;

    strata_landing_change change = {.size = sizeof change, .target = successor};
    int code = strata_landing_rule_set(c->s, &change);
    if (code == STRATA_OK)
        code = st_rules_publish(c->s, &change);
    return code == STRATA_OK ? 0 : cli_fail(c, code);
}
