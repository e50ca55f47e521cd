/*
 * run_proposal.c - see run_proposal.h.
 *
 * The commands will run in fresh work trees. So only committed files count, and no command relies on
 * a venv or a build that the person has.
 */
#include "frontends/cli/run/run_proposal.h"

#include "actions/output/commit_message.h"
#include "api/commits/git_tree.h"
#include "api/internal/composed_rule.h"
#include "api/internal/front_rules.h"
#include "api/internal/remote_ledger.h"
#include "base/git/git_members.h"
#include "base/util/text_scan.h"
#include "frontends/cli/common/git_call.h"
#include "frontends/cli/coordination/cli_ledger.h"
#include "frontends/cli/run/run_budget.h"
#include "frontends/cli/run/run_offers.h"
#include "frontends/cli/run/work_options.h"
#include "runner/merge_queue/guard_patterns.h"
#include "runner/scheduler/preflight.h"

struct codebase {
    struct cli *c;
    struct tree_caller caller;
    const char *root;
    const char *folder;    /* "" or "packages/web" */
    const char *workspace; /* the folder above whose lock file serves it; NULL: none */
    bool is_plain;         /* a folder above members, without commits; only has_target() reads it */
};

/* Whether a committed file that fits the glob has a line that fits the regular expression. */
static bool has_line(struct codebase *p, const char *glob, const char *expression)
{
    const char *dir = cli_format(p->c, "%s/%s", p->root, p->folder);
    const char *files = cli_format(p->c, ":(glob)%s", glob);
    return st_git_do(tree_git_in(&p->caller, dir), "grep", "-qE", "-e", expression, "HEAD", "--",
                     files);
}

/* Leaves its text in p->caller.out. */
static bool has_file_in(struct codebase *p, const char *folder, const char *name)
{
    const char *slash = folder[0] != '\0' ? "/" : "";
    const char *object = cli_format(p->c, "HEAD:%s%s%s", folder, slash, name);
    return st_git_do(tree_git_in(&p->caller, p->root), "cat-file", "blob", object);
}

static bool has_file(struct codebase *p, const char *name)
{
    return has_file_in(p, p->folder, name);
}

/* --- a package of a workspace ----------------------------------------------------------------- */

/* A workspace has these once, at its top. */
static const char *const shared_files[] = {"pnpm-lock.yaml", "pnpm-workspace.yaml", ".yarnrc.yml",
                                           "yarn.lock",      "package-lock.json",   "uv.lock",
                                           "bun.lock",       "bun.lockb",           NULL};

static bool is_workspace(struct codebase *p, const char *folder)
{
    if (has_file_in(p, folder, "pnpm-workspace.yaml"))
        return true;
    if (has_file_in(p, folder, "package.json") && strstr(p->caller.out.p, "\"workspaces\"") != NULL)
        return true;
    return has_file_in(p, folder, "pyproject.toml") &&
           strstr(p->caller.out.p, "[tool.uv.workspace]") != NULL;
}

static const char *find_workspace(struct codebase *p)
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

static const char *folder_of(const struct codebase *p, const char *file)
{
    for (const char *const *name = shared_files; p->workspace != NULL && *name != NULL; name++)
        if (strcmp(*name, file) == 0)
            return p->workspace;
    return p->folder;
}

/* In one package, npm would leave out the tools that the top names for all. */
static const char *npm_arguments(struct codebase *p)
{
    return p->workspace != NULL ? " --include-workspace-root" : "";
}

/* --- the kinds of project --------------------------------------------------------------------- */

/* `npm init` writes a script that only fails. */
static bool has_script(struct codebase *p, const char *folder, const char *name)
{
    if (!has_file_in(p, folder, "package.json"))
        return false;

    json_t *package = json_loads(p->caller.out.p, 0, NULL);
    const char *script = out_json_get(json_object_get(package, "scripts"), name);
    bool is_real = script[0] != '\0' && strstr(script, "no test specified") == NULL;
    json_decref(package);
    return is_real;
}

static bool packages_have_tests(struct codebase *p)
{
    const char *dir = cli_format(p->c, "%s/%s", p->root, p->folder);
    return is_workspace(p, p->folder) &&
           st_git_do(tree_git_in(&p->caller, dir), "grep", "-qE", "-e", "\"test\" *: *\"", "--and",
                     "--not", "-e", "no test specified", "HEAD", "--", ":(glob)*/**/package.json");
}

static bool has_test_script(struct codebase *p)
{
    return has_script(p, p->folder, "test") || packages_have_tests(p);
}

static bool has_pytest(struct codebase *p)
{
    return has_file(p, "pytest.ini") || has_line(p, "pyproject.toml", "pytest") ||
           has_line(p, "setup.cfg", "pytest") || has_line(p, "requirements*.txt", "pytest") ||
           has_line(p, "test*/**/test_*.py", "def test") || has_line(p, "test_*.py", "def test");
}

static bool has_target(struct codebase *p, const char *name)
{
    const char *dir = cli_format(p->c, "%s/%s", p->root, p->folder);
    const char *definition = cli_format(p->c, "^%s *:([^=]|$)", name);
    return st_git_do(tree_git_in(&p->caller, dir), "grep", "-qE", "-e", definition,
                     p->is_plain ? "--no-index" : "HEAD", "--", "Makefile", "makefile");
}

static bool has_make_test(struct codebase *p)
{
    return has_target(p, "test");
}

static bool has_make_check(struct codebase *p)
{
    return has_target(p, "check");
}

static bool has_ctest(struct codebase *p)
{
    return has_line(p, "**/CMakeLists.txt", "enable_testing|ENABLE_TESTING|CTest");
}

/* ctest passes if the project defines no test. Then a Makefile's tests are the better check. */
static bool suits_ctest(struct codebase *p)
{
    return has_ctest(p) || !(has_make_test(p) || has_make_check(p));
}

/* The project itself, its extras for tests, and its lists of requirements. */
static const char *pip_arguments(struct codebase *p)
{
    static const char *const extras[] = {"test", "tests", "testing", "dev"};
    static const char *const lists[] = {"requirements.txt",      "requirements-dev.txt",
                                        "requirements-test.txt", "test-requirements.txt",
                                        "requirements/test.txt", "requirements/tests.txt"};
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

static bool has_bun_tests(struct codebase *p)
{
    return has_line(p, "**/*[._]test.*", ".") || has_line(p, "**/*[._]spec.*", ".");
}

static bool has_rake_test(struct codebase *p)
{
    return has_line(p, "Rakefile", "TestTask|task[ (]+[:\"']?test|Rails.application");
}

static bool has_rake_spec(struct codebase *p)
{
    return has_line(p, "Rakefile", "RSpec::|task[ (]+[:\"']?spec");
}

/* What a setup reads. Each name also stands for longer ones that end in it, in any folder. */
#define NODE_INPUTS                                                                                \
    "package.json package-lock.json pnpm-*.yaml yarn.lock bun.lock* .npmrc .yarnrc* .patch"
#define PYTHON_INPUTS "pyproject.toml setup.py setup.cfg requirements*.txt uv.lock"
#define RUBY_INPUTS   "Gemfile* .gemspec"

/* In a workspace, ./... leaves out the other modules. */
#define GO_MODULES "$(go list -m -f '{{.Path}}/...')"

#define BUNDLE_INSTALL                                                                             \
    "bundle config set --local path .bundle && echo '*' >.bundle/.gitignore && bundle install"

/* The first row that fits counts. A build must not be committed, so its folder ignores itself.
 * CMake and Meson keep the options of their first run, and would hide a task's new defaults. */
/* clang-format off */
static const struct project_kind {
    const char *file;                     /* NULL: any */
    bool (*has_tests)(struct codebase *p); /* NULL: always */
    const char *setup, *check;
    const char *(*setup_arguments)(struct codebase *p); /* may be NULL */
    const char *inputs;
} kinds[] = {
    {"pnpm-lock.yaml", has_test_script, "pnpm install --frozen-lockfile", "pnpm test", NULL, NODE_INPUTS},
    {"pnpm-workspace.yaml", has_test_script, "pnpm install --no-lockfile", "pnpm test", NULL, NODE_INPUTS},
    {"bun.lock", has_test_script, "bun install --frozen-lockfile", "bun run test", NULL, NODE_INPUTS},
    {"bun.lockb", has_test_script, "bun install --frozen-lockfile", "bun run test", NULL, NODE_INPUTS},
    {"bun.lock", has_bun_tests, "bun install --frozen-lockfile", "bun test", NULL, NODE_INPUTS},
    {"bun.lockb", has_bun_tests, "bun install --frozen-lockfile", "bun test", NULL, NODE_INPUTS},
    {".yarnrc.yml", has_test_script, "yarn install", "yarn test", NULL, NODE_INPUTS},
    {"yarn.lock", has_test_script, "yarn install --frozen-lockfile", "yarn test", NULL, NODE_INPUTS},
    {"package-lock.json", has_test_script, "npm ci", "npm test", npm_arguments, NODE_INPUTS},
    {"package.json", has_test_script, "npm install --no-package-lock", "npm test", npm_arguments, NODE_INPUTS},
    {"uv.lock", has_pytest, "uv sync --all-extras", "uv run --with pytest python -m pytest", NULL, PYTHON_INPUTS},
    {"Cargo.toml", NULL, "cargo fetch", "cargo build --workspace && cargo test --workspace", NULL, "Cargo.toml Cargo.lock"},
    {"go.work", NULL, "go mod download", "go build -o /dev/null " GO_MODULES " && go test " GO_MODULES, NULL, "go.work go.mod go.sum"},
    {"go.mod", NULL, "go mod download", "go build -o /dev/null ./... && go test ./...", NULL, "go.mod go.sum"},
    {"mvnw", NULL, NULL, "./mvnw -B test", NULL, ""},
    {"gradlew", NULL, NULL, "./gradlew --no-daemon test", NULL, ""},
    {"pom.xml", NULL, NULL, "mvn -B test", NULL, ""},
    {"build.gradle", NULL, NULL, "gradle --no-daemon test", NULL, ""},
    {"build.gradle.kts", NULL, NULL, "gradle --no-daemon test", NULL, ""},
    {"Gemfile", has_rake_test, BUNDLE_INSTALL, "bundle exec rake test", NULL, RUBY_INPUTS},
    {"Gemfile", has_rake_spec, BUNDLE_INSTALL, "bundle exec rake spec", NULL, RUBY_INPUTS},
    {"Rakefile", has_rake_test, NULL, "rake test", NULL, ""},
    {"Rakefile", has_rake_spec, NULL, "rake spec", NULL, ""},
    {NULL, has_pytest, "python3 -m venv .venv && .venv/bin/pip install pytest",
     ".venv/bin/python -m pytest", pip_arguments, PYTHON_INPUTS},
    {"CMakeLists.txt", suits_ctest, "rm -f .build/CMakeCache.txt && cmake -S . -B .build && echo '*' >.build/.gitignore",
     "cmake --build .build && ctest --test-dir .build --output-on-failure", NULL, "CMakeLists.txt .cmake"},
    {NULL, has_make_test, NULL, "make test", NULL, ""},
    {NULL, has_make_check, NULL, "make check", NULL, ""},
    {"meson.build", NULL, "rm -rf .build && meson setup .build",
     "meson compile -C .build && meson test -C .build --print-errorlogs", NULL, "meson.build meson_options.txt meson.options .wrap"},
    {"configure.ac", NULL, "autoreconf -i && mkdir -p .build && cd .build && echo '*' >.gitignore && ../configure",
     "make -C .build check", NULL, "configure.ac Makefile.am .m4 .in"},
};
/* clang-format on */

static const struct project_kind *kind_of(struct codebase *p)
{
    p->workspace = find_workspace(p);
    for (const struct project_kind *k = kinds; k < kinds + sizeof kinds / sizeof *kinds; k++) {
        bool has_its_file = k->file == NULL || has_file_in(p, folder_of(p, k->file), k->file);
        if (has_its_file && (k->has_tests == NULL || k->has_tests(p)))
            return k;
    }
    return NULL;
}

static bool has_commitlint(struct codebase *p)
{
    return has_line(p, "*commitlint*", ".") || has_line(p, "package.json", "\"@?commitlint");
}

/* --- the build -------------------------------------------------------------------------------- */

static const char *tool_of(struct codebase *p, const struct project_kind *kind)
{
    return cli_format(p->c, "%.*s", (int)strcspn(kind->check, " "), kind->check);
}

/* Yarn 1 fails at a package without the script, but npm can run the scripts of its workspaces. */
static const char *in_all_packages(struct codebase *p, const struct project_kind *kind,
                                   const char *script)
{
    const char *tool = tool_of(p, kind);
    if (strcmp(tool, "pnpm") == 0)
        return cli_format(p->c, "pnpm --recursive --if-present run %s", script);
    if (strcmp(tool, "bun") == 0)
        return cli_format(p->c, "bun run --filter '*' %s", script);
    if (strcmp(kind->file, ".yarnrc.yml") == 0)
        return cli_format(p->c, "yarn workspaces foreach --all --topological-dev run %s", script);
    return cli_format(p->c, "npm run %s --workspaces --if-present", script);
}

/* The tests of one package may load the build of another, so a workspace is built from its top. */
static const char *node_build(struct codebase *p, const struct project_kind *kind)
{
    const char *tool = tool_of(p, kind);
    struct codebase top = {.c = p->c, .root = p->root, .folder = p->folder};
    if (p->workspace != NULL)
        top.folder = p->workspace;

    const char *build = NULL;
    if (has_script(&top, top.folder, "build"))
        build = cli_format(p->c, "%s run build", tool);
    else if (is_workspace(&top, top.folder) &&
             has_line(&top, "*/**/package.json", "\"build\" *: *\""))
        build = in_all_packages(p, kind, "build");
    else if (has_script(&top, top.folder, "compile"))
        build = cli_format(p->c, "%s run compile", tool);
    tree_caller_release(&top.caller);
    if (build == NULL || p->workspace == NULL)
        return build;

    const char *up = "..";
    const char *below = p->folder + strlen(p->workspace) + 1;
    for (const char *slash = strchr(below, '/'); slash != NULL; slash = strchr(slash + 1, '/'))
        up = cli_format(p->c, "%s/..", up);
    return cli_format(p->c, "(cd %s && %s)", up, build);
}

/* The first target of a Makefile may do anything, such as deploy. So only these two names count. */
static const char *make_build(struct codebase *p)
{
    if (has_target(p, "build"))
        return "make build";
    return has_target(p, "all") ? "make all" : NULL;
}

static bool uses_make(const struct project_kind *kind)
{
    return kind->has_tests == has_make_test || kind->has_tests == has_make_check;
}

/* The build belongs to the check, because --setup-when may skip the setup. */
static const char *check_of(struct codebase *p, const struct project_kind *kind)
{
    /* An option that is off by default may hide all tests. */
    if (kind->has_tests == suits_ctest && has_ctest(p))
        return cli_format(p->c, "%s --no-tests=error", kind->check);

    const char *tests = kind->check;
    if (kind->has_tests == has_test_script && !has_script(p, p->folder, "test"))
        tests = in_all_packages(p, kind, "test");

    const char *build = NULL;
    if (strcmp(kind->inputs, NODE_INPUTS) == 0)
        build = node_build(p, kind);
    else if (uses_make(kind))
        build = make_build(p);
    return build != NULL ? cli_format(p->c, "%s && %s", build, tests) : tests;
}

/* --- the rule --------------------------------------------------------------------------------- */

/* If such a setup were skipped, the check would test an old build. */
static bool setup_reads_sources(struct codebase *p, const struct project_kind *kind)
{
    if (strcmp(kind->inputs, PYTHON_INPUTS) == 0)
        return has_line(p, "setup.py", "ext_modules|cffi|rust") ||
               has_line(p, "pyproject.toml", "ext-modules|maturin|scikit.build|mesonpy");
    if (strcmp(kind->inputs, NODE_INPUTS) != 0)
        return has_line(p, "**/CMakeLists.txt", "GLOB|aux_source_directory");

    return has_file(p, "binding.gyp") ||
           st_git_do(tree_git_in(&p->caller, p->root), "grep", "-qE", "-e",
                     "\"(prepare|prepublish|(post)?install)\" *:", "--and", "--not", "-e",
                     "\"(husky|lefthook|simple-git-hooks|patch-package)( install)?\"", "HEAD", "--",
                     ":(glob)**/package.json");
}

/* If a pattern matches nothing, the setup always runs. So this lists only those that match. NULL: none. */
static const char *find_inputs(struct codebase *p, const char *names)
{
    const char *from_top = p->folder[0] != '\0' ? ":/" : "";
    const char *lines = "";
    for (struct st_str rest = st_str_of(names); rest.n > 0;) {
        struct st_str name = st_take_until(&rest, ' ');
        const char *pattern = cli_format(p->c, "%s*%.*s", from_top, (int)name.n, name.p);
        if (st_git_do(tree_git_in(&p->caller, p->root), "ls-files", "--error-unmatch", "--",
                      pattern))
            lines = cli_format(p->c, "%s\n%s", lines, pattern);
    }
    return lines[0] != '\0' ? lines + 1 : NULL;
}

static void propose_setup(struct codebase *p, const struct project_kind *kind,
                          strata_landing_change *rule)
{
    if (kind != NULL && kind->setup != NULL) {
        const char *arguments = kind->setup_arguments != NULL ? kind->setup_arguments(p) : "";
        rule->setup = cli_format(p->c, "%s%s", kind->setup, arguments);
        if (!setup_reads_sources(p, kind))
            rule->setup_when = find_inputs(p, kind->inputs);
    }
    if (!has_file_in(p, "", ".gitmodules"))
        return;

    const char *update = "git submodule update --init --recursive";
    if (rule->setup != NULL) {
        rule->setup = cli_format(p->c, "%s && %s", update, rule->setup);
    } else {
        rule->setup = update;
        rule->setup_when = find_inputs(p, ".gitmodules");
    }
}

/* A script "test" in whose JSON string a word begins with "test:" or "test*". */
#define TEST_NAMES_SUBSCRIPT                                                                       \
    "\"test\"[[:space:]]*:[[:space:]]*\"(([^\"\\]|\\\\.)*([^\"\\[:alnum:]]|\\\\.))?test[:*]"

/* A check proves little if the work may change what it runs. */
static void propose_guards(struct codebase *p, strata_landing_change *rule)
{
    ST_AUTO(st_buf_release) struct st_buf patterns = {.alloc = st_alloc_libc()};
    guard_add_definition(&patterns, rule->check);
    p->folder = rule->folder != NULL ? rule->folder : "";
    bool runs_test_script =
        st_text_lists(st_buf_str(&patterns), '\n', ST_STR("package.json::test"));
    if (runs_test_script && has_line(p, "**/package.json", TEST_NAMES_SUBSCRIPT))
        st_buf_add_text(&patterns, "package.json::test:*\n");

    guard_add_scripts(&patterns, rule->setup);
    st_buf_add_text(&patterns, GUARD_AUTOMATION);
    out_need_memory(!patterns.failed);

    rule->guard = cli_format(p->c, "%.*s", (int)patterns.n, patterns.p);
}

/* Looks in the person's folder first, and then at the top. */
static void read_project(struct codebase *p, strata_landing_change *rule)
{
    const struct project_kind *kind = kind_of(p);
    if (kind == NULL && p->folder[0] != '\0') {
        p->folder = "";
        kind = kind_of(p);
    }

    if (p->folder[0] != '\0')
        rule->folder = p->folder;
    if (kind != NULL)
        rule->check = check_of(p, kind);
    propose_setup(p, kind, rule);

    bool lints_messages = has_commitlint(p);
    p->folder = "";
    rule->message = "{{title}}" COMMIT_MESSAGE_BODY;
    if (lints_messages || has_commitlint(p))
        rule->message = "feat: {{subject}}" COMMIT_MESSAGE_BODY;
}

/* --- several repositories --------------------------------------------------------------------- */

/* `list` may be NULL or "". */
static const char *with_item(struct cli *c, const char *list, const char *separator,
                             const char *item)
{
    bool is_first = list == NULL || list[0] == '\0';
    return is_first ? item : cli_format(c, "%s%s%s", list, separator, item);
}

/* "lib:main,api:master", of the repositories directly below the folder. NULL: it is no such folder. */
static const char *find_members(struct cli *c, const char *root)
{
    const char *list = NULL;
    size_t count = 0;
    json_auto_t *names = tree_names_in(root);
    for (size_t i = 0; i < json_array_size(names); i++) {
        struct st_git_tree tree;
        const char *name = json_string_value(json_array_get(names, i));
        struct st_pathname dir = st_path_in(root, "%s", name);
        if (name[0] == '.' || !st_is_directory(st_path_in(dir.text, ".git").text) ||
            !st_git_tree_open(dir.text, &tree))
            continue;

        st_git_tree_read_head(&tree);
        const char *member = cli_format(c, "%s:%s", name, tree.branch);
        const char *longer = with_item(c, list, ",", member);
        strata_landing_change rule = {.size = sizeof rule, .target = longer};
        if (st_composed_check_change(c->s, &rule) == STRATA_OK) {
            list = longer;
            count++;
        }
    }

    /* A repository with one clone in it is rather a project with a dependency. */
    return count > 1 || !st_exists(st_path_in(root, ".git").text) ? list : NULL;
}

static const char *with_command(struct cli *c, const char *all, const char *folder,
                                const char *command)
{
    if (command == NULL)
        return all;

    const char *quoted = cli_shell_line(c, ST_GIT_ARGS(folder));
    return with_item(c, all, " && ", cli_format(c, "(cd %s && %s)", quoted, command));
}

/* A pattern with a slash before its end is relative to the top. No exemption can name a file in a member. */
static const char *with_guards(struct cli *c, const char *all, const char *folder,
                               const char *patterns)
{
    for (struct st_str rest = st_str_of(patterns); rest.n > 0;) {
        struct st_str pattern = st_take_until(&rest, '\n');
        if (st_text_starts(pattern, ST_GUARD_EXEMPTION))
            continue;

        bool is_anchored = pattern.n > 0 && memchr(pattern.p, '/', pattern.n - 1) != NULL;
        (void)st_take_text(&pattern, "/");
        const char *line = cli_format(c, "%.*s", (int)pattern.n, pattern.p);
        if (is_anchored)
            line = cli_format(c, "%s/%s", folder, line);
        if (!st_text_lists(st_str_of(all), '\n', st_str_of(line)))
            all = with_item(c, all, "\n", line);
    }
    return all;
}

/* NULL: the folder above the members has no Makefile with tests. */
static const char *check_of_combination(struct cli *c, const char *root)
{
    struct codebase top = {c, .root = root, .folder = ""};
    top.is_plain = !st_exists(st_path_in(root, ".git").text);

    const char *check = NULL;
    for (size_t i = 0; check == NULL && i < sizeof kinds / sizeof *kinds; i++)
        if (uses_make(&kinds[i]) && kinds[i].has_tests(&top))
            check = check_of(&top, &kinds[i]);
    tree_caller_release(&top.caller);
    return check;
}

static void read_members(struct cli *c, const char *root, strata_landing_change *rule)
{
    struct st_members members;
    (void)st_members_parse(rule->target, &members);
    rule->guard = "";
    ST_EACH_MEMBER (m, &members) {
        strata_landing_change own = {0};
        struct codebase project = {c, .root = cli_format(c, "%s/%s", root, m->name), .folder = ""};
        read_project(&project, &own);
        propose_guards(&project, &own);
        tree_caller_release(&project.caller);

        rule->setup = with_command(c, rule->setup, m->name, own.setup);
        rule->check = with_command(c, rule->check, m->name, own.check);
        rule->guard = with_guards(c, rule->guard, m->name, own.guard);
        if (rule->message == NULL || strstr(own.message, "{{subject}}") != NULL)
            rule->message = own.message;
    }

    /* A member's own tests may load the released version of another, and so miss the task's change. */
    const char *check = check_of_combination(c, root);
    if (check != NULL)
        rule->check = check;
}

/* --- asking ----------------------------------------------------------------------------------- */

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
    say_line(stderr, "This %s has no landing rule. With this one, each task gets its own",
             st_target_has_members(rule->target) ? "folder" : "repository");
    say_line(stderr, "worktree, and is done only when its work is on the branch:");
    show_part("--land", rule->target);
    show_part("--folder", rule->folder);
    show_part("--setup", rule->setup);
    show_patterns("--setup-when", rule->setup_when, "other changes skip the setup");
    show_part("--check", rule->check);
    show_part("--message", rule->message);
    show_patterns("--guard", rule->guard, "work that touches these waits for you");
    if (rule->reuse_trees != NULL)
        show_part("--reuse-trees", "(worktrees keep their dependencies and build caches)");
    show_part("--hold-added", "(tasks that agents add wait for you)");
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

static bool lacks_rule(struct cli *c)
{
    bool has_rule = false;
    struct st_rule_exemptions exempt;
    return strata_landing_rule_each(c->s, note_rule, &has_rule) == STRATA_OK && !has_rule &&
           st_rules_exempt(c->s, NULL, &exempt) == STRATA_OK && !exempt.of_target;
}

static int allow_sharing(struct cli *c)
{
    strata_landing_change none = {.size = sizeof none, .target = "none"};
    int code = strata_landing_rule_set(c->s, &none);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    cli_note(c, "the rule is now `--land none`; to get the proposal again: strata rules --land 0");
    return 0;
}

/* The rule tells no more than the committed files do, so teammates may have it. But a typed setup may have a secret. */
static int publish(struct cli *c, strata_landing_change rule, const struct work_settings *settings)
{
    if (settings->setup != NULL)
        rule.setup = NULL;
    return st_rules_publish(c->s, &rule);
}

static int ask_and_set(struct cli *c, strata_landing_change *rule,
                       const struct work_settings *settings)
{
    strata_budget_change limit = run_budget_proposed(c, settings);
    show_rule(rule);
    if (limit.budget != NULL)
        say_line(stderr, "Runs stop at a spending limit: strata budget set %s %s %s --per day",
                 limit.budget, strata_amount_text(limit.amount).text, limit.unit);
    say_line(stderr,
             "If you say no, all jobs share this directory, and nothing is checked or committed.");
    say_put(stderr, "Set this rule?");
    enum cli_answer answer = cli_recommend_in_time();
    if (answer == CLI_ANSWER_NO && settings->jobs > 1)
        return allow_sharing(c);
    if (answer != CLI_ANSWER_YES)
        return 0;

    if (run_wants_sandbox(c))
        rule->confine = STRATA_BUBBLEWRAP;
    if (rule->check != NULL && run_wants_guarded_tests())
        rule->guard_existing = GUARD_TESTS;

    /* Once there is a rule, nothing is proposed again. So the limit comes first. */
    int code = STRATA_OK;
    if (limit.budget != NULL) {
        limit.person = cli_need_person(c, "budget");
        code = strata_budget_set(c->s, &limit);
    }
    if (code == STRATA_OK)
        code = strata_landing_rule_set(c->s, rule);
    if (code == STRATA_OK)
        code = publish(c, *rule, settings);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    cli_note(c, "the rule is set; `strata rules` shows and changes it");
    return 0;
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
    if (!run_may_ask(c) || !strata_work_tree(cli_dir(c), root))
        return 0;
    if (!lacks_rule(c))
        return run_offer_sandbox(c);

    const char *members = find_members(c, root);
    if (members != NULL) {
        strata_landing_change rule = {.size = sizeof rule, .hold_added = "yes", .target = members};
        read_members(c, root, &rule);
        if (settings->setup != NULL)
            rule.setup = settings->setup;
        return ask_and_set(c, &rule, settings);
    }

    /* Outside Git, before the first commit and on a detached HEAD, there is no branch to propose. */
    const char *head = cli_git_line(c, ST_GIT_ARGS("rev-parse", "--symbolic-full-name", "HEAD"));
    if (head == NULL || strncmp(head, "refs/heads/", strlen("refs/heads/")) != 0)
        return 0;

    struct codebase project = {
        .c = c, .root = root, .folder = run_current_folder(cli_host(c), root)};
    strata_landing_change rule = {.size = sizeof rule,
                                  .reuse_trees = "yes",
                                  .hold_added = "yes",
                                  .target = target_for(c, head + strlen("refs/heads/"))};

    /* The proposal comes from committed files. So without the shared code, it would miss the tests. */
    int status = run_need_shared_code(cli_host(c), root, rule.target, rule.target);
    if (status != 0)
        return cli_given(c, &opt_work_try) ? 1 : status;

    read_project(&project, &rule);
    if (settings->setup != NULL) {
        rule.setup = settings->setup;
        rule.setup_when = NULL;
    }
    propose_guards(&project, &rule);
    tree_caller_release(&project.caller);
    return ask_and_set(c, &rule, settings);
}
