/*
 * trial_variables.c - refuses a check that lacks an environment variable which the project reads.
 *
 * Tests often skip without their database or key. The check then passes in the sandbox, although the user's own fails.
 */
#include "runner/scheduler/trial.h"

#include "base/util/text_scan.h"
#include "engine/privacy/file_names.h"
#include "engine/privacy/work_names.h"

/* Each login has these, and they lead to sockets that the sandbox hides anyway. */
#define OF_SESSION "SSH_* GPG_* DBUS_* VSCODE_* TMUX* *DISPLAY XAUTHORITY *ASKPASS*"
/* Many users set these for all their projects, whose scripts need them to deploy. So only a test's use counts. */
#define OF_ACCOUNTS                                                                                \
    "GH_* GITHUB_* GITLAB_* GITEA_* NPM_* NODE_AUTH_* CARGO_* TWINE_* DOCKER_* KUBECONFIG "        \
    "VAULT_* AWS_* AZURE_* ARM_* GOOGLE_* CLOUDSDK_* *_API_KEY *_API_TOKEN HF_TOKEN"
/* No check runs the documents, the settings of CI and editors, or the tests of dependencies. */
#define NOT_RUN "*.md *.mdx *.rst *.txt .* */.* docs/* */docs/* vendor/* */vendor/* *node_modules/*"

/* One on each line. If the check sets or unsets a variable, the user's value does not matter. */
static void list_hidden(struct trial *t, const struct confinement *c, struct st_buf *names)
{
    ST_AUTO(confined_view_release) struct confined_view view = {0};
    sandbox_client_needs(c, &view.client);
    const char *check = host_format(t->h, " %s", c->rules->rule.check);
    for (const char *const *setting = st_process_environment(); *setting != NULL; setting++) {
        const char *name = host_format(t->h, "%.*s", (int)strcspn(*setting, "="), *setting);
        bool is_settled = strstr(check, host_format(t->h, "unset %s;", name)) != NULL ||
                          strstr(check, host_format(t->h, " %s=", name)) != NULL;
        if (!is_settled && !st_name_is_one_of(st_str_of(name), OF_SESSION) &&
            confined_view_hides_variable(c, &view, st_str_of(*setting)))
            st_buf_add_line(names, st_str_of(name));
    }
}

void trial_of_variables(struct trial *t, struct own_tree *tree)
{
    const struct tree_rules *rules = tree->rules;
    struct confinement c = {.caller = &tree->caller,
                            .root = t->trees.root,
                            .rules = rules,
                            .command = {NULL, t->settings->client, t->settings->arguments}};
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new(), uses = st_buf_new();
    if (rules->confines && rules->rule.checks)
        list_hidden(t, &c, &names);
    if (names.n == 0 || !task_tree_find_target(tree, false))
        return;

    sandbox_prefetch(&c, tree->start);
    struct st_git_call grep = {ST_GIT_ARGS("grep", "-zIowF", "--no-line-number", "--no-column",
                                           "--no-color", "-f", "-", tree->start, "--"),
                               .input = st_buf_str(&names), .out = &uses};
    (void)st_git_run(task_root_git(tree), &grep);

    /* The option replaces its list, so the command repeats that. */
    const char *found = "", *options = "", *unsets = "";
    for (struct st_str rest = st_str_of(rules->confine_env), line; st_line_next(&rest, &line);)
        options = host_format(t->h, "%s --confine-env '%.*s'", options, (int)line.n, line.p);

    for (struct st_str rest = st_buf_str(&uses); rest.n > 0;) {
        (void)st_take_until(&rest, ':');
        struct st_str path = st_take_until(&rest, '\0'), name = st_take_until(&rest, '\n');
        const char *unset = host_format(t->h, "unset %.*s;", (int)name.n, name.p);
        bool may_matter = st_path_is_test(path.p) || !st_name_is_one_of(name, OF_ACCOUNTS);
        if (!may_matter || st_name_is_one_of(path, NOT_RUN) || strstr(unsets, unset) != NULL)
            continue;

        found = host_format(t->h, "%s, %.*s (in %s)", found, (int)name.n, name.p, path.p);
        options = host_format(t->h, "%s --confine-env %.*s", options, (int)name.n, name.p);
        unsets = host_format(t->h, "%s %s", unsets, unset);
    }
    if (found[0] == '\0')
        return;

    struct trial_point point = {.name = "confine", .result = TRIAL_HOPELESS};
    point.text = host_format(t->h,
                             "the check may skip tests, because the sandbox hides environment "
                             "variables that the project uses: %s",
                             found + strlen(", "));
    point.remedy = host_format(t->h,
                               "give them to the check and the agents with `strata rules%s`. If "
                               "the tests do not need them, begin the check with `%s`",
                               options, unsets + strlen(" "));
    trial_tell(t, point);
}
