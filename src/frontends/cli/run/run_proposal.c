/*
 * run_proposal.c - see run_proposal.h.
 *
 * The commands will run in fresh work trees. So only committed files count, and no command relies on
 * a venv or a build that the person has.
 */
#include "frontends/cli/run/run_proposal.h"

#include "api/internal/remote_ledger.h"
#include "base/util/alloc.h"
#include "frontends/cli/common/git_call.h"
#include "runner/merge_queue/guard_patterns.h"
#include "runner/scheduler/preflight.h"

struct project {
    struct cli *c;
    struct tree_caller caller;
    const char *root;
    const char *folder;    /* "" or "packages/web" */
    const char *workspace; /* the folder above whose lock file serves it; NULL: none */
};

/* Whether a committed file that fits the glob has a line that fits the regular expression. */
static bool has_line(struct project *p, const char *glob, const char *expression)
{
    const char *dir = cli_format(p->c, "%s/%s", p->root, p->folder);
    const char *files = cli_format(p->c, ":(glob)%s", glob);
    return st_git_do(tree_git_in(&p->caller, dir), "grep", "-qE", "-e", expression, "HEAD", "--",
                     files);
}

/* Leaves its text in p->caller.out. */
static bool has_file_in(struct project *p, const char *folder, const char *name)
{
    const char *slash = folder[0] != '\0' ? "/" : "";
    const char *object = cli_format(p->c, "HEAD:%s%s%s", folder, slash, name);
    return st_git_do(tree_git_in(&p->caller, p->root), "cat-file", "blob", object);
}

static bool has_file(struct project *p, const char *name)
{
    return has_file_in(p, p->folder, name);
}

/* --- a package of a workspace ----------------------------------------------------------------- */

/* A workspace has these once, at its top. */
static const char *const shared_files[] = {"pnpm-lock.yaml",
                                           "pnpm-workspace.yaml",
                                           ".yarnrc.yml",
                                           "yarn.lock",
                                           "package-lock.json",
                                           "uv.lock",
                                           NULL};

static bool is_workspace(struct project *p, const char *folder)
{
    if (has_file_in(p, folder, "pnpm-workspace.yaml"))
        return true;
    if (has_file_in(p, folder, "package.json") && strstr(p->caller.out.p, "\"workspaces\"") != NULL)
        return true;
    return has_file_in(p, folder, "pyproject.toml") &&
           strstr(p->caller.out.p, "[tool.uv.workspace]") != NULL;
}

static const char *find_workspace(struct project *p)
{
    for (const char *const *name = shared_files; *name != NULL; name++)
        if (has_file(p, *name))
            return NULL;

    for (const char *folder = p->folder; folder[0] != '\0';) {
        const char *slash = strrchr(folder, '/');
        folder = cli_format(p->c, "%.*s", slash != NULL ? (int)(slash - folder) : 0, folder);
        if (is_workspace(p, folder))
            return folder;
    }
    return NULL;
}

static const char *folder_of(const struct project *p, const char *file)
{
    for (const char *const *name = shared_files; p->workspace != NULL && *name != NULL; name++)
        if (strcmp(*name, file) == 0)
            return p->workspace;
    return p->folder;
}

/* In one package, npm would leave out the tools that the top names for all. */
static const char *npm_arguments(struct project *p)
{
    return p->workspace != NULL ? " --include-workspace-root" : "";
}

/* --- the kinds of project --------------------------------------------------------------------- */

/* `npm init` writes a script that only fails. */
static bool has_test_script(struct project *p)
{
    if (!has_file(p, "package.json"))
        return false;

    json_t *package = json_loads(p->caller.out.p, 0, NULL);
    const char *script = out_json_get(json_object_get(package, "scripts"), "test");
    bool is_real = script[0] != '\0' && strstr(script, "no test specified") == NULL;
    json_decref(package);
    return is_real;
}

static bool has_pytest(struct project *p)
{
    return has_file(p, "pytest.ini") || has_line(p, "pyproject.toml", "pytest") ||
           has_line(p, "setup.cfg", "pytest") || has_line(p, "requirements*.txt", "pytest") ||
           has_line(p, "test*/**/test_*.py", "def test") || has_line(p, "test_*.py", "def test");
}

static bool has_make_test(struct project *p)
{
    return has_line(p, "[Mm]akefile", "^test *:([^=]|$)");
}

static bool has_make_check(struct project *p)
{
    return has_line(p, "[Mm]akefile", "^check *:([^=]|$)");
}

/* The project itself, its extras for tests, and its lists of requirements. */
static const char *pip_arguments(struct project *p)
{
    static const char *const extras[] = {"test", "tests", "testing", "dev"};
    static const char *const lists[] = {"requirements.txt", "requirements-dev.txt",
                                        "requirements-test.txt"};
    const char *arguments = "";
    if (has_file(p, "setup.py") || has_line(p, "pyproject.toml", "^\\[(project|build-system)\\]"))
        arguments = " -e .";

    bool has_extras = has_line(p, "pyproject.toml", "optional-dependencies");
    for (size_t i = 0; has_extras && i < sizeof extras / sizeof *extras; i++) {
        const char *definition =
            cli_format(p->c, "^(optional-dependencies\\.)?%s *= *\\[", extras[i]);
        if (has_line(p, "pyproject.toml", definition)) {
            arguments = cli_format(p->c, " -e '.[%s]'", extras[i]);
            break;
        }
    }

    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++)
        if (has_file(p, lists[i]))
            arguments = cli_format(p->c, "%s -r %s", arguments, lists[i]);
    return arguments;
}

/* The first row that fits counts. A build must not be committed, so CMake's folder ignores itself. */
/* clang-format off */
static const struct project_kind {
    const char *file;                     /* NULL: any */
    bool (*has_tests)(struct project *p); /* NULL: always */
    const char *setup, *check;
    const char *(*setup_arguments)(struct project *p); /* may be NULL */
} kinds[] = {
    {"pnpm-lock.yaml", has_test_script, "pnpm install --frozen-lockfile", "pnpm test", NULL},
    {"pnpm-workspace.yaml", has_test_script, "pnpm install --no-lockfile", "pnpm test", NULL},
    {".yarnrc.yml", has_test_script, "yarn install", "yarn test", NULL},
    {"yarn.lock", has_test_script, "yarn install --frozen-lockfile", "yarn test", NULL},
    {"package-lock.json", has_test_script, "npm ci", "npm test", npm_arguments},
    {"package.json", has_test_script, "npm install --no-package-lock", "npm test", npm_arguments},
    {"uv.lock", has_pytest, "uv sync --all-extras", "uv run --with pytest python -m pytest", NULL},
    {"Cargo.toml", NULL, "cargo fetch", "cargo test --workspace", NULL},
    {"go.mod", NULL, "go mod download", "go test ./...", NULL},
    {NULL, has_pytest, "python3 -m venv .venv && .venv/bin/pip install pytest",
     ".venv/bin/python -m pytest", pip_arguments},
    {"CMakeLists.txt", NULL, "cmake -S . -B .build && echo '*' >.build/.gitignore",
     "cmake --build .build && ctest --test-dir .build --output-on-failure", NULL},
    {NULL, has_make_test, NULL, "make test", NULL},
    {NULL, has_make_check, NULL, "make check", NULL},
};
/* clang-format on */

static const struct project_kind *kind_of(struct project *p)
{
    p->workspace = find_workspace(p);
    for (const struct project_kind *k = kinds; k < kinds + sizeof kinds / sizeof *kinds; k++) {
        bool has_its_file = k->file == NULL || has_file_in(p, folder_of(p, k->file), k->file);
        if (has_its_file && (k->has_tests == NULL || k->has_tests(p)))
            return k;
    }
    return NULL;
}

static bool has_commitlint(struct project *p)
{
    return has_line(p, "*commitlint*", ".") || has_line(p, "package.json", "\"@?commitlint");
}

/* A check proves little if the work may change what it runs. */
static void propose_guards(struct project *p, strata_landing_change *rule)
{
    ST_AUTO(st_buf_release) struct st_buf patterns = {.alloc = st_alloc_libc()};
    guard_add_tool_files(&patterns, rule->check);
    st_buf_add_text(&patterns, GUARD_AUTOMATION);
    out_need_memory(!patterns.failed);

    rule->guard = cli_format(p->c, "%.*s", (int)patterns.n, patterns.p);
    rule->guard_existing = GUARD_TESTS;
}

/* Looks in the person's folder first, and then at the top. */
static void read_project(struct project *p, strata_landing_change *rule)
{
    const struct project_kind *kind = kind_of(p);
    if (kind == NULL && p->folder[0] != '\0') {
        p->folder = "";
        kind = kind_of(p);
    }

    if (p->folder[0] != '\0')
        rule->folder = p->folder;
    if (kind != NULL) {
        rule->setup = kind->setup;
        rule->check = kind->check;
        propose_guards(p, rule);
    }
    if (kind != NULL && kind->setup_arguments != NULL)
        rule->setup = cli_format(p->c, "%s%s", kind->setup, kind->setup_arguments(p));

    bool lints_messages = has_commitlint(p);
    p->folder = "";
    if (lints_messages || has_commitlint(p))
        rule->message = "feat: {{subject}}";
}

static void show_part(const char *name, const char *value)
{
    if (value != NULL)
        say_line(stderr, "  %-9s %s", name, value);
}

static void show_patterns(const char *name, const char *patterns, const char *meaning)
{
    if (patterns == NULL)
        return;

    say_put(stderr, "  %-9s", name);
    for (struct st_str rest = st_str_of(patterns); rest.n > 0;) {
        struct st_str pattern = st_take_until(&rest, '\n');
        say_put(stderr, " %.*s", (int)pattern.n, pattern.p);
    }
    say_line(stderr, " (%s)", meaning);
}

static void show_rule(const strata_landing_change *rule)
{
    say_line(stderr,
             "This repository has no rule of landing. With this one, each task gets its own");
    say_line(stderr, "work tree, and is done only when its work is on the branch:");
    show_part("--land", rule->target);
    show_part("--folder", rule->folder);
    show_part("--setup", rule->setup);
    show_part("--check", rule->check);
    show_part("--message", rule->message);
    show_patterns("--guard", rule->guard, "work that touches these waits for you");
    show_patterns("--guard-existing", rule->guard_existing, "the same, but new files are free");
    if (rule->check == NULL)
        say_line(stderr,
                 "No tests were found, so work would land unchecked. To add a check: strata "
                 "rules --check COMMAND");
}

static int note_rule(void *found, const char *channel, const char *task,
                     const strata_landing_rule *rule)
{
    (void)channel;
    (void)task;
    *(bool *)found |= rule->lands || rule->checks;
    return STRATA_OK;
}

static bool should_propose(struct cli *c)
{
    if (c->json || c->quiet || !cli_can_ask())
        return false;

    bool has_rule = false;
    return strata_landing_rule_each(c->s, note_rule, &has_rule) == STRATA_OK && !has_rule;
}

/* It is offered only where it works. */
static bool wants_confinement(struct cli *c)
{
    struct task_trees trees;
    struct tree_rules rules = {.confines = true, .confine = STRATA_BUBBLEWRAP};
    ST_AUTO(tree_caller_release) struct tree_caller caller = {0};
    if (!task_trees_find(cli_host(c), &trees) || !tree_confine_try(&caller, &trees, &rules)) {
        cli_note(c, "with bubblewrap, agents could run any command, and write only to their tree: "
                    "strata rules --confine");
        return false;
    }

    say_line(stderr,
             "With --confine, agents may run any command, but write only to their own tree,");
    say_line(stderr, "and do not see your keys and logins. Without it, they may run only a few.");
    say_put(stderr, "Confine them?");
    return cli_confirm_in_time() == CLI_ANSWER_YES;
}

/* Machines that share the ledger need each other's code too. */
static const char *target_for(struct cli *c, const char *branch)
{
    const char *remote = st_remote_ledger_name(c->s);
    if (remote == NULL)
        return branch;

    const char *shared = cli_format(c, "%s/%s", remote, branch);
    bool is_pushed =
        cli_git_line(c, ST_GIT_ARGS("rev-parse", "--verify", "--quiet", shared)) != NULL;
    return is_pushed ? shared : branch;
}

int run_propose_rule(struct cli *c, const struct work_settings *settings)
{
    char root[STRATA_PATH_SIZE];
    if (!should_propose(c) || !strata_work_tree(cli_dir(c), root))
        return 0;

    /* Outside Git, before the first commit and on a detached HEAD, there is no branch to propose. */
    const char *head = cli_git_line(c, ST_GIT_ARGS("rev-parse", "--symbolic-full-name", "HEAD"));
    if (head == NULL || strncmp(head, "refs/heads/", strlen("refs/heads/")) != 0)
        return 0;

    struct project project = {
        .c = c, .root = root, .folder = run_current_folder(cli_host(c), root)};
    strata_landing_change rule = {.size = sizeof rule,
                                  .target = target_for(c, head + strlen("refs/heads/"))};
    read_project(&project, &rule);
    tree_caller_release(&project.caller);
    if (settings->setup != NULL)
        rule.setup = settings->setup;

    show_rule(&rule);
    say_line(stderr,
             "If you say no, all jobs share this directory, and nothing is checked or committed.");
    say_put(stderr, "Set this rule?");
    if (cli_confirm_in_time() != CLI_ANSWER_YES)
        return 0;

    if (wants_confinement(c))
        rule.confine = STRATA_BUBBLEWRAP;

    int code = strata_landing_rule_set(c->s, &rule);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    cli_note(c, "the rule is set; `strata rules` shows and changes it");
    return 0;
}
