/* rules_file.c - see rules_file.h. */
#include "actions/tasks/rules_file.h"

#include "actions/output/landing_output.h"
#include "actions/tasks/landing_setting.h"
#include "actions/tasks/pull_request_setting.h"
#include "actions/tasks/rules_yaml.h"
#include "api/commits/git_target.h"
#include "api/internal/ledger_home.h"
#include "api/internal/remote_ledger.h"
#include "base/git/git.h"
#include "base/os/file_replace.h"
#include "base/util/text_encoding.h"
#include "base/util/text_scan.h"
#include "engine/merge/line_merge.h"

#include <errno.h>
#include <stdlib.h>

/* The fetch only serves a warning, so it must not hold up a run. */
#define FETCH_MS_MAX 10000

const struct param param_save_rules = {
    .name = "save",
    .option = "--save",
    .help = "move the target branch, setup, check, sandbox and guards to " ST_RULES_FILE,
    .type = PARAM_FLAG,
};
const struct param param_approve_rules = {
    .name = "approve",
    .option = "--approve",
    .help = "show that file or its changes, and ask whether to use it on this machine",
    .type = PARAM_FLAG,
};

/* --- reading ---------------------------------------------------------------------------------- */

/* Returns NULL, or why the file cannot be used. A link is not followed, since its destination is not guarded. */
static const char *read_text(struct action_call *call, struct rules_file *file)
{
    ST_AUTO(st_buf_release) struct st_buf bytes = st_buf_new();
    struct st_fault fault;
    enum st_code code = st_file_get(file->path, ST_RULES_FILE_SIZE_MAX, &bytes, NULL, &fault);
    if (code == ST_NOT_FOUND)
        return NULL;
    if (code != ST_OK)
        return action_format(call, "%s", fault.message);

    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
    struct st_text_form form;
    struct st_str text = st_text_decode(st_buf_str(&bytes), &form, &store);
    out_need_memory(!store.failed);
    if (form.bad_line != 0)
        return action_format(call, ST_RULES_FILE ", line %zu: this %s", form.bad_line,
                             st_text_problem(&form));
    if (text.n > ST_RULES_FILE_SIZE_MAX)
        return action_format(call, ST_RULES_FILE " has more than %d bytes", ST_RULES_FILE_SIZE_MAX);

    file->text = action_format(call, "%.*s", (int)text.n, text.n > 0 ? text.p : "");
    return rules_yaml_read(call, file->text, &file->rules);
}

static int find_hash(struct action_call *call, struct rules_file *file)
{
    struct st_fault fault;
    struct st_git git;
    st_git_init_at(&git, ST_GIT_FOR_LANDING, file->top, &fault);

    char *hash = action_memory(call, ST_OBJECT_ID_SIZE);
    struct st_git_call hashing = {.args = ST_GIT_ARGS("hash-object", "--stdin"),
                                  .input = st_str_of(file->text)};
    if (st_git_make(&git, hashing, hash) != ST_OK)
        return action_refuse(call, STRATA_IO, NULL, "cannot hash " ST_RULES_FILE ": %s",
                             fault.message);

    file->hash = hash;
    return STRATA_OK;
}

static enum rules_file_state state_of(const struct rules_file *file)
{
    if (file->problem != NULL)
        return RULES_FILE_INVALID;
    if (file->text == NULL)
        return file->approved != NULL ? RULES_FILE_DELETED : RULES_FILE_NONE;
    if (file->approved == NULL)
        return RULES_FILE_NEW;
    return strcmp(file->text, file->approved) == 0 ? RULES_FILE_APPROVED : RULES_FILE_CHANGED;
}

/* Agents obey hints, so they get no command. */
static const char *how_to_approve(struct action_call *call, const struct rules_file *file)
{
    if (call->caller.is_known_agent)
        return "ask an operator to approve it";
    return action_format(
        call,
        "at a terminal, run `strata rules --approve`; for one unattended run, read "
        "the file, and add to `strata run`: --rules-hash %s",
        file->hash);
}

static void find_problem(struct action_call *call, struct rules_file *file)
{
    switch (file->state) {
    case RULES_FILE_NONE:
    case RULES_FILE_APPROVED:
        break;
    case RULES_FILE_NEW:
        file->problem = ST_RULES_FILE " is not approved on this machine";
        file->remedy = how_to_approve(call, file);
        break;
    case RULES_FILE_CHANGED:
        file->problem = ST_RULES_FILE " has changed, and the rules approved earlier still apply";
        file->remedy = how_to_approve(call, file);
        break;
    case RULES_FILE_DELETED:
        file->problem =
            ST_RULES_FILE " is not in this worktree, and the rules approved earlier still apply";
        file->remedy = "to remove them, an operator runs `strata rules --approve`";
        break;
    case RULES_FILE_INVALID:
        file->remedy =
            "the file is ignored until an operator fixes it, and runs `strata rules --approve`";
        break;
    }
}

int rules_file_read(struct action_call *call, struct rules_file *file)
{
    char *top = action_memory(call, STRATA_PATH_SIZE);
    *file = (struct rules_file){.top = top, .rules.size = sizeof file->rules};
    if (!strata_work_tree(call->caller.dir, top))
        return action_refuse(call, STRATA_IO, NULL, "cannot find the worktree: %s",
                             strerror(errno));

    const char *approved;
    int code = st_rules_approved_text(call->s, &approved);
    if (code != STRATA_OK)
        return action_fail(call, code);
    if (approved != NULL)
        file->approved = action_format(call, "%s", approved);

    file->path = action_format(call, "%s/" ST_RULES_FILE, top);
    file->problem = read_text(call, file);
    file->state = state_of(file);
    if (file->text != NULL && file->problem == NULL)
        code = find_hash(call, file);
    if (code == STRATA_OK)
        find_problem(call, file);
    return code;
}

int rules_file_check(struct action_call *call, const struct rules_file *file)
{
    if (file->state == RULES_FILE_INVALID)
        return action_refuse(call, STRATA_INVALID, file->remedy, "%s", file->problem);
    return request_rules_check_file(call, &file->rules);
}

static bool differs(const struct st_buf *text, const char *other)
{
    return other == NULL || strcmp(st_buf_text(text), other) != 0;
}

/* The target's file also differs while a change of this machine awaits its push. So the history decides. */
static bool has_newer_file(struct action_call *call, struct st_git *git, const char *ref,
                           const struct rules_file *file)
{
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    const char *blob = action_format(call, "%s:" ST_RULES_FILE, ref);
    if (!st_git_read(git, &out, "cat-file", "blob", blob) || !differs(&out, file->text) ||
        !differs(&out, file->approved))
        return false;
    return st_git_read(git, &out, "rev-list", "-1", ref, "^HEAD", "--", ST_RULES_FILE) && out.n > 0;
}

void rules_file_compare_target(struct action_call *call, struct rules_file *file, bool fetches)
{
    strata_landing_rule rule;
    if (!st_lib_carries_records(call->s) ||
        strata_landing_rule_get(call->s, NULL, &rule) != STRATA_OK)
        return;

    struct st_fault fault;
    struct st_git git;
    struct st_git_target target;
    st_git_init_at(&git, ST_GIT_FOR_LANDING, file->top, &fault);
    if (st_git_target_find(&git, rule.target, &target) != ST_OK || target.remote[0] == '\0')
        return;

    st_git_limit(&git, FETCH_MS_MAX);
    if (fetches)
        (void)st_git_target_fetch(&git, &target);
    if (!has_newer_file(call, &git, target.ref, file))
        return;

    file->problem = action_format(
        call, "%s has a newer " ST_RULES_FILE ", which does not apply on this machine yet",
        rule.target);
    file->remedy = call->caller.is_known_agent
                       ? "ask an operator to pull and approve it"
                       : "run `git pull`, and then `strata rules --approve`";
}

/* --- approving -------------------------------------------------------------------------------- */

static void move_line(struct st_buf *out, char sign, struct st_str *text)
{
    struct st_str line = st_take_until(text, '\n');
    st_buf_printf(out, "%c %.*s\n", sign, (int)line.n, line.p);
}

/* The meaning of a line depends on those around it, so none is left out. */
static void add_diff(struct st_buf *out, struct st_str old, struct st_str now)
{
    size_t *match = NULL;
    out_need_memory(st_lines_match(old, now, &match) == ST_OK);

    size_t now_index = 0;
    for (size_t i = 0; old.n > 0; i++) {
        if (match[i] == ST_NO_LINE) {
            move_line(out, '-', &old);
            continue;
        }

        for (; now_index <= match[i]; now_index++)
            move_line(out, now_index == match[i] ? ' ' : '+', &now);
        (void)st_take_until(&old, '\n');
    }

    while (now.n > 0)
        move_line(out, '+', &now);
    free(match);
}

static const char *diff_of(struct action_call *call, const struct rules_file *file)
{
    const char *now = file->text != NULL ? file->text : "";
    const char *old = file->approved != NULL ? file->approved : now;

    ST_AUTO(st_buf_release) struct st_buf diff = st_buf_new();
    add_diff(&diff, st_str_of(old), st_str_of(now));
    out_need_memory(!diff.failed);
    return action_format(call, "%s", st_buf_text(&diff));
}

static int approve(struct action_call *call, struct rules_file *file)
{
    int code = st_rules_approve(call->s, file->text, &file->rules);
    if (code != STRATA_OK)
        return action_fail(call, code);

    call->wrote = true;
    file->problem = NULL;
    return STRATA_OK;
}

static bool keeps_setup_when(struct action_call *call, const strata_landing_change *rules)
{
    strata_landing_settings now = {.size = sizeof now};
    if (rules->setup == NULL || rules->setup_when == NULL ||
        strata_landing_settings_get(call->s, NULL, &now) != STRATA_OK)
        return false;
    return strcmp(now.setup, rules->setup) != 0 && strcmp(now.setup_when, rules->setup_when) == 0;
}

int rules_file_ask(struct action_call *call, struct rules_file *file)
{
    int code = rules_file_check(call, file);
    if (code != STRATA_OK)
        return code;

    const char *question = "Its commands will run on this machine, as you. Approve these rules?";
    if (file->state == RULES_FILE_DELETED)
        question = "Remove these rules? Without a target branch, no replica merges tasks.";
    else if (keeps_setup_when(call, &file->rules))
        question = action_format(call, "warning: " LANDING_SETUP_WHEN_STAYS ".\n%s", question);

    const char *text =
        action_format(call, "%s:\n\n%s\n%s", file->problem, diff_of(call, file), question);
    return call->confirm(text) ? approve(call, file) : STRATA_OK;
}

int rules_file_approve(struct action_call *call)
{
    struct rules_file file;
    int code = rules_file_read(call, &file);
    if (code != STRATA_OK)
        return code;
    if (file.state == RULES_FILE_NONE)
        return action_refuse(call, STRATA_NOT_FOUND, "`strata rules --save` writes one",
                             "there is no %s", file.path);
    if (file.state == RULES_FILE_INVALID)
        return rules_file_check(call, &file);
    if (call->confirm == NULL)
        return action_refuse(call, STRATA_DENIED, file.remedy,
                             "only an operator at a terminal approves rules");

    /* Another replica may have removed the target branch from the log. This brings it back. */
    if (file.state == RULES_FILE_APPROVED)
        return approve(call, &file);

    code = rules_file_ask(call, &file);
    if (code == STRATA_OK && file.problem != NULL)
        return action_refuse(call, STRATA_DENIED, "nothing was changed",
                             "not approved: the rules in " ST_RULES_FILE " were not confirmed");
    return code;
}

/* --- saving ----------------------------------------------------------------------------------- */

static int make_text(struct action_call *call, struct rules_file *file)
{
    struct st_rule_exemptions exempt;
    strata_landing_settings now = {.size = sizeof now};
    int code = st_rules_exempt(call->s, NULL, &exempt);
    if (code == STRATA_OK)
        code = strata_landing_settings_get(call->s, NULL, &now);
    if (code != STRATA_OK)
        return code;
    if (now.missing[0] != '\0')
        return action_refuse(call, STRATA_INVALID,
                             "the file was not written; set those rules first with `strata rules`, "
                             "or save on a machine that has them",
                             "this machine lacks %s", out_landing_options(now.missing).text);

    if (exempt.of_sandbox)
        now.confine = "none";

    json_auto_t *rule = out_json_landing_settings(&now);
    out_need_memory(rule != NULL);
    file->text = rules_yaml_write(call, rule);

    /* The same call has changed a rule by now, so a refusal would be untrue. */
    if (file->text == NULL && landing_is_changed(call)) {
        action_warn(call, ST_RULES_FILE " was not written: the workspace has no landing rules");
        return STRATA_OK;
    }
    if (file->text == NULL)
        return action_refuse(call, STRATA_NOT_FOUND,
                             "set them: strata rules --land BRANCH --check COMMAND --save",
                             "the workspace has no landing rules to save");
    if (strlen(file->text) > ST_RULES_FILE_SIZE_MAX)
        return action_refuse(
            call, STRATA_LIMIT, "the file was not written; move long commands into a script",
            ST_RULES_FILE " would have more than %d bytes", ST_RULES_FILE_SIZE_MAX);

    const char *mistake = rules_yaml_read(call, file->text, &file->rules);
    if (mistake != NULL)
        return action_refuse(call, STRATA_INVALID, "the file was not written", "%s", mistake);
    return STRATA_OK;
}

int rules_file_check_save(struct action_call *call)
{
    struct rules_file file;
    int code = rules_file_read(call, &file);
    if (code != STRATA_OK)
        return code;
    if (file.problem != NULL && file.state != RULES_FILE_DELETED)
        return action_refuse(
            call, STRATA_CONFLICT,
            "nothing was changed; run `strata rules --approve` first, or move the file away",
            "--save would overwrite a " ST_RULES_FILE " that you have not approved");
    return STRATA_OK;
}

int rules_file_save(struct action_call *call)
{
    struct rules_file file;
    int code = rules_file_read(call, &file);
    if (code == STRATA_OK)
        code = make_text(call, &file);
    if (code != STRATA_OK || file.text == NULL)
        return code;

    struct st_draft draft;
    if (!st_draft_write(&draft, file.path, st_str_of(file.text), true) || !st_draft_commit(&draft))
        return action_refuse(call, STRATA_IO, NULL, "cannot write %s: %s", file.path,
                             strerror(errno));

    code = approve(call, &file);
    if (code == STRATA_OK)
        code = st_rules_drop_local(call->s);
    if (code != STRATA_OK)
        return code;

    action_note(call, "saved " ST_RULES_FILE "; commit it to share these rules");
    st_ledger_file_save(call->s);
    return STRATA_OK;
}

/* --- listing ---------------------------------------------------------------------------------- */

static void print_state(struct action_call *call, const struct rules_file *file)
{
    if (file->state == RULES_FILE_APPROVED)
        say_line(call->out, ST_RULES_FILE " is approved; its hash is %s", file->hash);
    else if (file->state == RULES_FILE_NEW || file->state == RULES_FILE_CHANGED)
        (void)fprintf(call->out, ST_RULES_FILE " awaits approval:\n%s", diff_of(call, file));
}

int rules_file_describe(struct action_call *call, json_t **json)
{
    static const char *const states[] = {[RULES_FILE_APPROVED] = "approved",
                                         [RULES_FILE_NEW] = "new",
                                         [RULES_FILE_CHANGED] = "changed",
                                         [RULES_FILE_DELETED] = "deleted",
                                         [RULES_FILE_INVALID] = "invalid"};
    struct rules_file file;
    *json = NULL;
    int code = rules_file_read(call, &file);
    if (code != STRATA_OK || file.state == RULES_FILE_NONE)
        return code;

    rules_file_compare_target(call, &file, false);
    if (call->out != NULL && !call->caller.quiet)
        print_state(call, &file);
    if (file.problem != NULL) {
        action_warn(call, "%s", file.problem);
        action_note(call, "%s", file.remedy);
    }

    *json = json_pack("{s:o,s:s,s:s?}", "path", out_json_text(file.path, strlen(file.path)),
                      "state", states[file.state], "hash", file.hash);
    out_need_memory(*json != NULL);
    return STRATA_OK;
}
