/* landing_setting.c - see landing_setting.h. */
#include "actions/tasks/landing_setting.h"

#include "actions/output/commit_message.h"
#include "actions/output/landing_output.h"
#include "actions/tasks/field_params.h"
#include "actions/tasks/pull_request_setting.h"
#include "actions/tasks/task_answers.h"
#include "api/commits/git_target.h"
#include "api/commits/git_tree.h"
#include "api/internal/composed_rule.h"
#include "api/internal/front_rules.h"
#include "base/git/git_members.h"
#include "base/os/file_io.h"
#include "base/util/text_scan.h"

#include <stdlib.h>

const struct param param_target = {
    .name = "land",
    .option = "--land",
    .placeholder = "BRANCH",
    .help = "a task is done when its commit is on this branch, such as main or origin/main; for "
            "several repositories: lib:main,api:master",
    .type = PARAM_WORD,
};
const struct param param_check = {
    .name = "check",
    .option = "--check",
    .placeholder = "COMMAND",
    .help = "a task is done when this shell command has passed on its result",
    .type = PARAM_TEXT,
};
const struct param param_check_timeout = {
    .name = "check_timeout_ms",
    .option = "--check-timeout",
    .placeholder = "DURATION",
    .help = "a check is stopped after this time; default: 30m",
    .type = PARAM_DURATION,
};
const struct param param_check_retries = {
    .name = "check_retries",
    .option = "--check-retries",
    .placeholder = "N",
    .help = "retry a failed check up to N times; the report marks a pass on a retry as flaky",
    .type = PARAM_NUMBER,
};
const struct param param_check_jobs = {
    .name = "check_jobs",
    .option = "--check-jobs",
    .placeholder = "N",
    .help = "check up to N queued tasks in parallel; default: 1",
    .type = PARAM_NUMBER,
};
const struct param param_method = {
    .name = "method",
    .option = "--method",
    .placeholder = "rebase|merge|squash",
    .help = "how a commit gets onto the branch; default: rebase",
    .type = PARAM_WORD,
};
const struct param param_setup = {
    .name = "setup",
    .option = "--setup",
    .placeholder = "COMMAND",
    .help = "a shell command that prepares the worktree of each task, and of each check",
    .type = PARAM_TEXT,
};
const struct param param_setup_when = {
    .name = "setup_when",
    .option = "--setup-when",
    .placeholder = "PATH",
    .help = "rerun the setup in a worktree only if such a file has changed; can be repeated",
    .type = PARAM_WORD,
    .traits = PARAM_LIST,
};
const struct param param_reuse_trees = {
    .name = "reuse_trees",
    .option = "--reuse-trees",
    .help = "reuse the worktrees of landed tasks, with their dependencies and build caches",
    .type = PARAM_FLAG,
};
const struct param param_no_reuse_trees = {
    .name = "no_reuse_trees",
    .option = "--no-reuse-trees",
    .help = "remove that rule, or exempt a channel or a task from it",
    .type = PARAM_FLAG,
};
const struct param param_folder = {
    .name = "folder",
    .option = "--folder",
    .placeholder = "DIR",
    .help = "the agents, the setup and the check start in this folder of the repository",
    .type = PARAM_WORD,
};
const struct param param_commit_message = {
    .name = "message",
    .option = "--message",
    .placeholder = "TEMPLATE",
    .help = "the message of Strata's commits, such as 'feat: {{subject}}'; default: the title",
    .type = PARAM_TEXT,
};
const struct param param_confine = {
    .name = "confine",
    .option = "--confine",
    .help = "sandbox the agents: they may run any command, but write only to their worktree; "
            "needs bubblewrap",
    .type = PARAM_FLAG,
};
const struct param param_no_confine = {
    .name = "no_confine",
    .option = "--no-confine",
    .help = "use no sandbox, not even the default one of a named client",
    .type = PARAM_FLAG,
};
const struct param param_confine_with = {
    .name = "confine_with",
    .option = "--confine-with",
    .placeholder = "COMMAND",
    .help = "sandbox them with this wrapper instead",
    .type = PARAM_TEXT,
};
const struct param param_confine_read = {
    .name = "confine_read",
    .option = "--confine-read",
    .placeholder = "PATH",
    .help = "sandboxed agents may also read this; can be repeated",
    .type = PARAM_WORD,
    .traits = PARAM_LIST,
};
const struct param param_confine_write = {
    .name = "confine_write",
    .option = "--confine-write",
    .placeholder = "PATH",
    .help = "sandboxed agents may also write to this; can be repeated",
    .type = PARAM_WORD,
    .traits = PARAM_LIST,
};
const struct param param_confine_env = {
    .name = "confine_env",
    .option = "--confine-env",
    .placeholder = "NAME",
    .help = "pass this environment variable into the sandbox, even if it looks like a "
            "credential; can be repeated",
    .type = PARAM_WORD,
    .traits = PARAM_LIST,
};
const struct param param_guard = {
    .name = "guard",
    .option = "--guard",
    .placeholder = "PATTERN",
    .help = "adding, changing or removing such a file needs your approval; can be repeated",
    .type = PARAM_WORD,
    .traits = PARAM_LIST,
};
const struct param param_guard_existing = {
    .name = "guard_existing",
    .option = "--guard-existing",
    .placeholder = "PATTERN",
    .help = "the same, but new files may be added; can be repeated",
    .type = PARAM_WORD,
    .traits = PARAM_LIST,
};
const struct param param_hold_added = {
    .name = "hold_added",
    .option = "--hold-added",
    .help = "a task that an agent adds during `strata run` waits for your approval",
    .type = PARAM_FLAG,
};
const struct param param_no_hold_added = {
    .name = "no_hold_added",
    .option = "--no-hold-added",
    .help = "remove that rule, or exempt a channel or a task from it",
    .type = PARAM_FLAG,
};
const struct param param_ruled_task = {
    .name = "task",
    .option = "--task",
    .placeholder = "N",
    .help = "set the landing rules of this task or group",
    .type = PARAM_TASK,
};

bool landing_is_changed(const struct action_call *call)
{
    static const struct param *const parts[] = {
        &param_target,         &param_check,          &param_check_timeout, &param_method,
        &param_setup,          &param_setup_when,     &param_folder,        &param_commit_message,
        &param_check_retries,  &param_check_jobs,     &param_confine,       &param_no_confine,
        &param_confine_with,   &param_confine_read,   &param_confine_write, &param_confine_env,
        &param_guard,          &param_guard_existing, &param_from_branch,   &param_via,
        &param_auto_merge,     &param_no_auto_merge,  &param_open_requests, &param_reuse_trees,
        &param_no_reuse_trees, &param_hold_added,     &param_no_hold_added, NULL};
    for (const struct param *const *part = parts; *part != NULL; part++)
        if (action_given(call, *part))
            return true;
    return false;
}

/* 0 removes the other rules, so it does that here too. */
static const char *or_removal(const char *text)
{
    return text != NULL && strcmp(text, "0") == 0 ? "" : text;
}

static const char *text_or_removal(const struct action_call *call, const struct param *param)
{
    return or_removal(action_text(call, param));
}

static uint64_t number_or_removal(const struct action_call *call, const struct param *param)
{
    uint64_t number = action_number(call, param, 0);
    return action_given(call, param) && number == 0 ? STRATA_RULE_REMOVE : number;
}

bool landing_names_something(const char *text)
{
    return text != NULL && text[0] != '\0' && strcmp(text, "none") != 0;
}

/* One on each line. NULL: none is given. */
static const char *lines_or_removal(struct action_call *call, const struct param *param)
{
    if (!action_given(call, param))
        return NULL;

    const char *const *words = action_list(call, param);
    const char *lines = words[0];
    for (size_t i = 1; words[i] != NULL; i++)
        lines = action_format(call, "%s\n%s", lines, words[i]);
    return or_removal(lines);
}

/* What a channel or a task does not set, it inherits. */
static bool inherits(const struct action_call *call)
{
    return action_given(call, &param_task_channel) || action_given(call, &param_ruled_task);
}

static int find_wrapper(struct action_call *call, const char **wrapper)
{
    *wrapper = text_or_removal(call, &param_confine_with);
    if (*wrapper == NULL && action_given(call, &param_confine))
        *wrapper = STRATA_BUBBLEWRAP;
    if (!action_given(call, &param_no_confine))
        return STRATA_OK;

    if (*wrapper != NULL)
        return action_refuse(call, STRATA_USAGE, "nothing was changed",
                             "--no-confine contradicts --confine and --confine-with");
    *wrapper = "none";
    return STRATA_OK;
}

static int find_flag(struct action_call *call, const struct param *on, const struct param *off,
                     const char **text)
{
    *text = action_given(call, on) ? "yes" : NULL;
    if (!action_given(call, off))
        return STRATA_OK;

    if (*text != NULL)
        return action_refuse(call, STRATA_USAGE, "nothing was changed", "%s contradicts %s",
                             off->option, on->option);
    bool is_inherited = inherits(call) || st_rules_file_sets(call->s, on->name);
    *text = is_inherited ? "none" : "";
    return STRATA_OK;
}

/* --- the folder ------------------------------------------------------------------------------- */

/* The path of `dir` from the top of the caller's work tree: "" for the top itself. NULL: it is no
 * directory in that tree. */
static const char *from_the_top(struct action_call *call, const char *top, const char *dir)
{
    char real_top[ST_PATH_SIZE];
    char real[ST_PATH_SIZE];
    if (!st_real_path(top, real_top) || !st_real_path(dir, real) || !st_is_directory(real))
        return NULL;

    struct st_str rest = st_str_of(real);
    bool is_inside = st_take_text(&rest, real_top) && (rest.n == 0 || st_take_text(&rest, "/"));
    return is_inside ? action_format(call, "%s", rest.p) : NULL;
}

/* A person may name the folder from where they are, or from the top, as the listing shows it. */
static int find_folder(struct action_call *call, const char **folder)
{
    const char *here = call->caller.dir;
    char top[STRATA_PATH_SIZE];
    if (!landing_names_something(*folder) || here == NULL || !strata_work_tree(here, top))
        return STRATA_OK;

    const char *typed = *folder;
    *folder = from_the_top(call, top, typed[0] == '/' ? typed : st_path_in(here, "%s", typed).text);
    if (*folder == NULL)
        *folder = from_the_top(call, top, st_path_in(top, "%s", typed).text);
    if (*folder == NULL)
        return action_refuse(call, STRATA_INVALID, "nothing was changed",
                             "`%s` is not a folder of this repository", say_shown(typed).text);

    /* A channel or a task that asks for the top must not inherit a folder. */
    if ((*folder)[0] == '\0' && inherits(call))
        *folder = "none";
    return STRATA_OK;
}

/* Who gives a command in a folder has probably tried it there. */
static void offer_folder(struct action_call *call, const strata_landing_change *change)
{
    const char *here = call->caller.dir;
    char top[STRATA_PATH_SIZE];
    bool gives_command =
        landing_names_something(change->check) || landing_names_something(change->setup);
    bool starts_commands = gives_command || landing_names_something(change->target);
    if (!starts_commands || change->folder != NULL || here == NULL || !strata_work_tree(here, top))
        return;

    const char *folder = from_the_top(call, top, here);
    strata_landing_settings now = {.size = sizeof now};
    if (folder == NULL || folder[0] == '\0' ||
        strata_landing_settings_get(call->s, change->task, &now) != STRATA_OK ||
        now.folder[0] != '\0')
        return;

    action_note(call,
                "the agents, the setup and the check start at the root of the repository. To start "
                "them here, in %s, give the same command with: --folder .",
                say_shown(folder).text);
}

/* --- confinement and guards ------------------------------------------------------------------- */

/* "/Makefile" begins at the top of the repository. So only the top's own path gives a full path away. */
static bool is_full_path(struct action_call *call, const char *pattern)
{
    char top[STRATA_PATH_SIZE];
    if (pattern[0] != '/' || call->caller.dir == NULL || !strata_work_tree(call->caller.dir, top))
        return false;

    for (const char *end = pattern; *end != '\0';) {
        end += 1 + strcspn(end + 1, "/");
        const char *start = action_format(call, "%.*s", (int)(end - pattern), pattern);
        if (st_is_same_file(start, top))
            return !st_exists(st_path_in(top, "%s", start + 1).text);
    }
    return false;
}

/* NULL: it can match what the person means. */
static const char *fault_of_pattern(struct action_call *call, const char *pattern)
{
    if (pattern[0] == '!' && !st_text_starts(st_str_of(pattern), ST_GUARD_EXEMPTION))
        return "patterns cannot be negated with !, except below .github/";

    const char *brace = strchr(pattern, '{');
    const char *comma = brace != NULL ? strchr(brace, ',') : NULL;
    if (comma != NULL && strchr(comma, '}') != NULL)
        return "braces are not expanded, so repeat the option for each alternative";

    bool goes_up = strstr(action_format(call, "/%s/", pattern), "/../") != NULL;
    if (goes_up || strncmp(pattern, "~/", 2) == 0 || is_full_path(call, pattern))
        return "give the path from the top of the repository";
    return NULL;
}

static int check_patterns(struct action_call *call, const struct param *param)
{
    if (!action_given(call, param))
        return STRATA_OK;

    for (const char *const *pattern = action_list(call, param); *pattern != NULL; pattern++) {
        const char *fault = fault_of_pattern(call, *pattern);
        if (fault != NULL)
            return action_refuse(call, STRATA_INVALID, "nothing was changed",
                                 "`%s` would guard nothing: %s", say_shown(*pattern).text, fault);
    }
    return STRATA_OK;
}

static bool is_home(const char *path)
{
    const char *named = getenv("HOME");
    char home[ST_PATH_SIZE], real[ST_PATH_SIZE];
    if (named == NULL || !st_real_path(named, home))
        return false;

    struct st_str rest = st_str_of(path);
    if (strcmp(path, "~") == 0)
        return true;
    if (st_take_text(&rest, "~/"))
        return st_real_path(st_path_in(home, "%s", rest.p).text, real) && strcmp(real, home) == 0;
    return path[0] == '/' && st_real_path(path, real) && strcmp(real, home) == 0;
}

static int check_not_home(struct action_call *call, const struct param *param)
{
    if (!action_given(call, param))
        return STRATA_OK;

    for (const char *const *path = action_list(call, param); *path != NULL; path++)
        if (is_home(*path))
            return action_refuse(call, STRATA_INVALID,
                                 "nothing was changed; name a file or a folder in it",
                                 "%s is your home, which always stays hidden from sandboxed agents",
                                 say_shown(*path).text);
    return STRATA_OK;
}

struct target_search {
    const char *channel; /* NULL: any rule counts */
    bool is_found;
};

static int note_target(void *arg, const char *channel, const char *task,
                       const strata_landing_settings *settings)
{
    struct target_search *search = arg;
    bool is_of_workspace = channel[0] == '\0' && task[0] == '\0';
    bool applies =
        search->channel == NULL || is_of_workspace || strcmp(channel, search->channel) == 0;
    search->is_found |= applies && settings->rule.lands;
    return 0;
}

/* If the rules cannot be read, their listing says so. */
static bool lacks_target(struct action_call *call, const strata_landing_change *change)
{
    strata_landing_settings now = {.size = sizeof now};
    if (change->task != NULL)
        return strata_landing_settings_get(call->s, change->task, &now) == STRATA_OK &&
               !now.rule.lands;

    struct target_search search = {.channel = change->channel};
    return strata_landing_settings_each(call->s, note_target, &search) == STRATA_OK &&
           !search.is_found;
}

struct skip_search {
    const char *channel; /* "": the workspace */
    bool is_skipped, is_same;
    const char *setup;
};

static int note_setup(void *arg, const char *channel, const char *task,
                      const strata_landing_settings *settings)
{
    struct skip_search *search = arg;
    bool is_own = task[0] == '\0' && strcmp(channel, search->channel) == 0;
    bool is_above = task[0] == '\0' && channel[0] == '\0';
    bool is_below = search->channel[0] == '\0' && settings->setup[0] == '\0';
    search->is_same |= is_own && strcmp(settings->setup, search->setup) == 0;
    search->is_skipped |=
        (is_own || is_above || is_below) && landing_names_something(settings->setup_when);
    return 0;
}

/* Call it before the change. If the rules cannot be read, their listing says so. */
static bool keeps_setup_when(struct action_call *call, const strata_landing_change *change)
{
    if (!landing_names_something(change->setup) || change->setup_when != NULL)
        return false;

    strata_landing_settings now = {.size = sizeof now};
    if (change->task != NULL)
        return strata_landing_settings_get(call->s, change->task, &now) == STRATA_OK &&
               now.setup_when[0] != '\0' && strcmp(now.setup, change->setup) != 0;

    struct skip_search search = {.channel = change->channel != NULL ? change->channel : "",
                                 .setup = change->setup};
    return strata_landing_settings_each(call->s, note_setup, &search) == STRATA_OK &&
           search.is_skipped && !search.is_same;
}

static void name_gaps(struct action_call *call, const strata_landing_change *change)
{
    bool guards =
        landing_names_something(change->guard) || landing_names_something(change->guard_existing);
    if (guards && lacks_target(call, change))
        action_warn(call, "nothing is guarded yet, because no work lands. Set a target branch: "
                          "strata rules --land BRANCH");

    if ((guards || landing_names_something(change->confine)) && inherits(call))
        action_warn(call,
                    "an agent can add a task outside this %s, where this rule's sandbox and guards "
                    "do not apply. To cover all tasks, set it for the workspace",
                    change->task != NULL ? "task" : "channel");
}

/* --- the change ------------------------------------------------------------------------------- */

static bool is_in_repository(const char *dir)
{
    char real[ST_PATH_SIZE];
    struct st_git_tree tree;
    return st_real_path(dir, real) && st_git_tree_open(real, &tree);
}

/* Work lands in the repository of the workspace's folder, also if the caller is in one below it.
 * A caller may name the workspace from anywhere, so the place of its state counts too. */
static int check_repository(struct action_call *call, const char *target)
{
    const char *here = call->caller.dir != NULL ? call->caller.dir : ".";
    char top[STRATA_PATH_SIZE];
    if (!landing_names_something(target) || !strata_work_tree(here, top))
        return STRATA_OK;
    if (st_target_has_members(target) || is_in_repository(top) ||
        is_in_repository(strata_state_dir(call->s)))
        return STRATA_OK;

    return action_refuse(
        call, STRATA_INVALID,
        "nothing was changed; name the repositories below it, as in `--land lib:main,api:master`, "
        "or give one a workspace of its own with `strata init --new`. --check alone works without "
        "Git",
        "--land needs a Git repository, and the workspace's folder %s is not in one",
        say_shown(top).text);
}

/* The branch may come later, so this only warns. A remote's branch may not be fetched yet. */
static void name_missing_target(struct action_call *call, const char *name)
{
    const char *here = call->caller.dir;
    char top[STRATA_PATH_SIZE];
    struct st_git_tree tree;
    bool is_in_git = here != NULL && strata_work_tree(here, top) && st_git_tree_open(top, &tree);
    if (!landing_names_something(name) || st_target_has_members(name) || !is_in_git)
        return;

    st_git_tree_read_head(&tree);
    if (strcmp(tree.branch, name) == 0)
        return;

    struct st_git_target target;
    bool is_local =
        st_git_target_find(&tree.git, name, &target) == ST_OK && target.remote[0] == '\0';
    if (is_local && !st_git_has_commit(&tree.git, target.ref) &&
        st_git_answered(&tree.git) == ST_OK)
        action_warn(
            call,
            "there is no branch %s, so nothing can land yet. `git branch --all` lists the branches",
            say_shown(name).text);
}

static int check_message(struct action_call *call, const char *template)
{
    struct st_str unknown = commit_message_unknown_part(template != NULL ? template : "");
    if (unknown.n == 0)
        return STRATA_OK;
    return action_refuse(call, STRATA_INVALID,
                         "nothing was changed; the placeholders are " COMMIT_MESSAGE_PARTS,
                         "the message has the unknown placeholder %.*s", (int)unknown.n, unknown.p);
}

const char *landing_fault_of_value(struct action_call *call, const strata_landing_change *one)
{
    const char *pattern = one->guard != NULL ? one->guard : one->guard_existing;
    const char *fault = pattern != NULL ? fault_of_pattern(call, pattern) : NULL;
    if (fault != NULL)
        return action_format(call, "`%s` would guard nothing: %s", say_shown(pattern).text, fault);

    const char *path = one->confine_read != NULL ? one->confine_read : one->confine_write;
    if (path != NULL && is_home(path))
        return "your home always stays hidden from sandboxed agents; name a file or a folder in it";

    if (one->message != NULL && commit_message_unknown_part(one->message).n > 0)
        return "the placeholders of a message are " COMMIT_MESSAGE_PARTS;
    return st_rules_check(call->s, one) == STRATA_OK ? NULL : strata_last_error(call->s)->message;
}

int landing_change(struct action_call *call)
{
    strata_landing_change change = {
        .size = sizeof change,
        .channel = action_text(call, &param_task_channel),
        .task = action_text(call, &param_ruled_task),
        .target = text_or_removal(call, &param_target),
        .check = text_or_removal(call, &param_check),
        .method = text_or_removal(call, &param_method),
        .check_timeout_ms = number_or_removal(call, &param_check_timeout),
        .setup = text_or_removal(call, &param_setup),
        .setup_when = lines_or_removal(call, &param_setup_when),
        .folder = text_or_removal(call, &param_folder),
        .message = text_or_removal(call, &param_commit_message),
        .check_retries = number_or_removal(call, &param_check_retries),
        .check_jobs = number_or_removal(call, &param_check_jobs),
        .confine_read = lines_or_removal(call, &param_confine_read),
        .confine_write = lines_or_removal(call, &param_confine_write),
        .confine_env = lines_or_removal(call, &param_confine_env),
        .guard = lines_or_removal(call, &param_guard),
        .guard_existing = lines_or_removal(call, &param_guard_existing),
        .from = text_or_removal(call, &param_from_branch),
        .via = text_or_removal(call, &param_via),
        .open_requests = number_or_removal(call, &param_open_requests),
    };

    int code = check_message(call, change.message);
    if (code == STRATA_OK)
        code = check_patterns(call, &param_guard);
    if (code == STRATA_OK)
        code = check_patterns(call, &param_guard_existing);
    if (code == STRATA_OK)
        code = check_not_home(call, &param_confine_read);
    if (code == STRATA_OK)
        code = check_not_home(call, &param_confine_write);
    if (code == STRATA_OK)
        code = find_wrapper(call, &change.confine);
    if (code == STRATA_OK)
        code = find_flag(call, &param_reuse_trees, &param_no_reuse_trees, &change.reuse_trees);
    if (code == STRATA_OK)
        code = find_flag(call, &param_hold_added, &param_no_hold_added, &change.hold_added);
    if (code == STRATA_OK)
        code = st_composed_check_change(call->s, &change);
    if (code == STRATA_OK)
        code = check_repository(call, change.target);
    if (code == STRATA_OK)
        code = find_folder(call, &change.folder);
    if (code == STRATA_OK)
        code = request_rules_complete(call, &change);

    bool may_skip_setup = code == STRATA_OK && keeps_setup_when(call, &change);
    if (code == STRATA_OK)
        code = strata_landing_rule_set(call->s, &change);

    call->wrote = code == STRATA_OK;
    if (call->wrote) {
        code = st_composed_follow_rule(call->s);
        name_missing_target(call, change.target);
        request_rules_make_branch(call, &change);
        offer_folder(call, &change);
        name_gaps(call, &change);
    }
    if (call->wrote && may_skip_setup)
        action_warn(call,
                    LANDING_SETUP_WHEN_STAYS ". Move a build into --check, or repeat this "
                                             "command with: --setup-when %s",
                    inherits(call) ? "none" : "0");
    return code;
}
