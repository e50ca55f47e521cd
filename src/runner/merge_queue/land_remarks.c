/* land_remarks.c - finds what the report points out about work that has landed; see actions/output/remarks.h. */
#include "actions/output/remarks.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "runner/merge_queue/guard_patterns.h"
#include "runner/merge_queue/lander.h"

#include <stdlib.h>

/* Sources are hardly ever this large, and every clone keeps the file for good. Bytes. */
#define LARGE_SIZE (5ull * 1024 * 1024)
#define NAMES_MAX  5

/* These also list a project's packages. So they count only if a line about tests has changed. */
#define MANIFESTS                                                                                  \
    "package.json\npyproject.toml\nCargo.toml\ngo.mod\nCMakeLists.txt\nmeson.build\nMakefile."     \
    "am\nconfigure.ac\npom.xml\n*.gradle*"
/* How the usual frameworks turn a test off, or all others. */
#define SKIP_LINE                                                                                  \
    "-G[.@]([Ss]kip|only\\(|xfail|Disabled|Ignore)|#\\[ignore|^[[:space:]]*(xit|skip)[ (]"

#define JUNK                                                                                       \
    "nohup.out\n*.pid\n*.log\n*.bak\n*.orig\n*.rej\n*.swp\n*~\n.DS_Store\n*.pyc\n*.o\na."          \
    "out\nnode_modules"
#define DEPENDENCY_FILES                                                                           \
    "package.json\n*-lock.json\n*-lock.yaml\nnpm-shrinkwrap.json\n*.lock\nbun."                    \
    "lockb\nrequirements*.txt\n"                                                                   \
    "**/requirements/"                                                                             \
    "*.txt\nPipfile\npyproject.toml\nCargo.toml\ngo.mod\ngo.sum\nGemfile\ncomposer.json\npom."     \
    "xml\n"                                                                                        \
    "build.gradle*\n.gitmodules"

struct remarking {
    struct lander *lander;
    const strata_landing *task;
    struct land_range work;
    const char *names; /* for the next remark */
    size_t count;
};

static void note_name(struct remarking *r, const char *path)
{
    struct land_git *g = &r->lander->git;
    r->count++;
    if (r->count == 1)
        r->names = land_format(g, "%s", out_excerpt(path).text);
    else if (r->count <= NAMES_MAX)
        r->names = land_format(g, "%s, %s", r->names, out_excerpt(path).text);
}

static void remark(struct remarking *r, const char *kind, const char *deed)
{
    struct land_git *g = &r->lander->git;
    if (r->count == 0)
        return;

    const char *more =
        r->count > NAMES_MAX ? land_format(g, " and %zu more", r->count - NAMES_MAX) : "";
    remark_write(r->lander->host->s, r->task->id, kind,
                 land_format(g, "%s: %s%s", deed, r->names, more));
    r->count = 0;
}

/* The paths, each with a NUL behind it, until the next call of Git. */
static struct st_str changed_files(struct remarking *r, const char *option, const char *other)
{
    struct land_git *g = &r->lander->git;
    bool is_listed = st_git_do(land_root(g), "diff-tree", "-r", "-z", "--name-only", option, other,
                               r->work.from, r->work.to, "--");
    return is_listed ? st_buf_str(&g->out) : (struct st_str){0};
}

static void note_matches(struct remarking *r, struct st_str paths, struct st_str patterns)
{
    while (paths.n > 0) {
        const char *path = st_take_until(&paths, '\0').p;
        if (guard_matches(patterns, path, false))
            note_name(r, path);
    }
}

/* Work that only adds lines to tests is the usual case, and gets no remark. */
static void look_at_test_lines(struct remarking *r)
{
    struct land_git *g = &r->lander->git;
    if (!st_git_do(land_root(g), "diff-tree", "-r", "-z", "--numstat", "--find-renames",
                   "--diff-filter=MRT", r->work.from, r->work.to, "--"))
        return;

    unsigned long total = 0;
    for (struct st_str rest = st_buf_str(&g->out); rest.n > 0;) {
        /* "ADDED\tREMOVED\tPATH". For a rename, the path is empty, and the old and the new one follow. */
        struct st_str path = st_take_until(&rest, '\0');
        (void)st_take_until(&path, '\t');
        unsigned long removed = strtoul(st_take_until(&path, '\t').p, NULL, 10);
        if (path.n == 0) {
            path = st_take_until(&rest, '\0');
            (void)st_take_until(&rest, '\0');
        }

        if (removed > 0 && guard_matches(ST_STR(GUARD_TESTS), path.p, false)) {
            total += removed;
            note_name(r, path.p);
        }
    }
    remark(r, "test_lines",
           land_format(g, "changed or removed %lu test line%s", total, total == 1 ? "" : "s"));

    note_matches(r, changed_files(r, "--diff-filter=M", SKIP_LINE), ST_STR(GUARD_TESTS));
    remark(r, "skips", "changed which tests are skipped");
}

/* As "sh scripts/check.sh" does. The check starts in the rule's folder. */
static bool check_names(const struct tree_rules *rules, const char *path)
{
    struct st_str name = st_str_of(path);
    if (st_take_text(&name, rules->folder))
        (void)st_take_text(&name, "/");

    for (struct st_str rest = st_str_of(rules->rule.check); rest.n > 0;) {
        struct st_str word = st_take_until(&rest, ' ');
        (void)st_take_text(&word, "./");
        if (st_str_equal(word, name))
            return true;
    }
    return false;
}

static void look_at_check(struct remarking *r, struct st_str paths)
{
    const struct tree_rules *rules = &r->lander->rules;
    ST_AUTO(st_buf_release) struct st_buf tools = {.alloc = st_alloc_libc()};
    guard_add_tool_files(&tools, rules->rule.check);

    bool has_manifest = false;
    while (paths.n > 0) {
        const char *path = st_take_until(&paths, '\0').p;
        bool is_of_tool = guard_matches(st_buf_str(&tools), path, false);
        if (is_of_tool && guard_matches(ST_STR(MANIFESTS), path, false))
            has_manifest = true;
        else if (is_of_tool || check_names(rules, path))
            note_name(r, path);
    }

    if (has_manifest)
        note_matches(r, changed_files(r, "--no-renames", "-G[Tt]est"), ST_STR(MANIFESTS));
    remark(r, "check", "changed what the check runs");
}

/* Git counts no lines in a binary file. */
static void note_programs(struct remarking *r, const json_t *executables)
{
    struct land_git *g = &r->lander->git;
    if (json_object_size(executables) == 0 ||
        !st_git_do(land_root(g), "diff-tree", "-r", "-z", "--numstat", "--no-renames",
                   "--diff-filter=A", r->work.from, r->work.to, "--"))
        return;

    for (struct st_str rest = st_buf_str(&g->out); rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        if (st_take_text(&entry, "-\t-\t") && json_object_get(executables, entry.p) != NULL)
            note_name(r, entry.p);
    }
}

/* `objects` has a line "HASH PATH" for each file. Git repeats the path behind the size. */
static void look_at_sizes(struct remarking *r, struct st_str objects)
{
    struct land_git *g = &r->lander->git;
    const char *const args[] = {"cat-file", "--batch-check=%(objectsize) %(rest)", NULL};
    if (!st_git_do_call(land_root(g), (struct st_git_call){.args = args, .input = objects}))
        return;

    for (struct st_str rest = st_buf_str(&g->out); rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\n');
        if (strtoull(st_take_until(&path, ' ').p, NULL, 10) >= LARGE_SIZE)
            note_name(r, land_format(g, "%.*s", (int)path.n, path.p));
    }
    remark(r, "large", "added a very large file");
}

/* A landing spares the file only in a checkout of the target branch. Elsewhere, Git will delete it. */
static void look_at_taken_out(struct remarking *r)
{
    struct land_git *g = &r->lander->git;
    const char *work_dir = r->task->dir;
    json_auto_t *removed = tree_name_set(changed_files(r, "--no-renames", "--diff-filter=D"));
    if (work_dir == NULL || work_dir[0] == '\0' || !st_git_do(land_root(g), "ls-files", "-z"))
        return;

    for (struct st_str rest = st_buf_str(&g->out); rest.n > 0;) {
        const char *path = st_take_until(&rest, '\0').p;
        if (json_object_get(removed, path) != NULL &&
            st_is_file(st_path_in(work_dir, "%s", path).text))
            note_name(r, path);
    }
    remark(r, "taken_out",
           land_format(g,
                       "took files out of Git; after a pull or switch has deleted your copy, run "
                       "`git restore --source=%.12s FILE`",
                       r->work.from));
}

void land_remark(struct lander *l, const strata_landing *task, struct land_range work)
{
    struct land_git *g = &l->git;
    if (work.from == NULL || !st_git_do(land_root(g), "diff-tree", "-r", "-z", "--no-renames",
                                        "--no-abbrev", work.from, work.to, "--"))
        return;

    ST_AUTO(st_buf_release) struct st_buf paths = {.alloc = st_alloc_libc()};
    ST_AUTO(st_buf_release) struct st_buf added = {.alloc = st_alloc_libc()};
    ST_AUTO(st_buf_release) struct st_buf new_paths = st_buf_new();
    json_auto_t *executables = tree_name_set(ST_STR(""));
    bool has_removed = false;
    bool touches_tests = false;
    for (struct st_str rest = st_buf_str(&g->out); rest.n > 0;) {
        /* ":OLD_MODE NEW_MODE OLD_OBJECT NEW_OBJECT STATUS" */
        struct st_str head = st_take_until(&rest, '\0');
        struct st_str path = st_take_until(&rest, '\0');
        if (st_text_starts(head, ":000000 100755 "))
            tree_name_set_add(executables, path.p);
        for (int skipped = 0; skipped < 3; skipped++)
            (void)st_take_until(&head, ' ');
        struct st_str object = st_take_until(&head, ' ');

        st_buf_add(&paths, path.p, path.n + 1);
        touches_tests |= guard_matches(ST_STR(GUARD_TESTS), path.p, false);
        has_removed |= st_str_equal(head, ST_STR("D"));
        if (st_str_equal(head, ST_STR("A"))) {
            st_buf_add(&new_paths, path.p, path.n + 1);
            st_buf_printf(&added, "%.*s %s\n", (int)object.n, object.p, out_excerpt(path.p).text);
        }
    }

    struct remarking r = {.lander = l, .task = task, .work = work};
    if (has_removed)
        note_matches(&r, changed_files(&r, "--find-renames", "--diff-filter=D"),
                     ST_STR(GUARD_TESTS));
    remark(&r, "tests", "deleted tests");
    if (has_removed)
        look_at_taken_out(&r);
    if (touches_tests)
        look_at_test_lines(&r);

    look_at_check(&r, st_buf_str(&paths));
    note_matches(&r, st_buf_str(&paths), ST_STR(DEPENDENCY_FILES));
    remark(&r, "dependencies",
           "changed dependency files, so install the packages again in your checkout");
    if (added.n == 0)
        return;

    note_matches(&r, st_buf_str(&new_paths), ST_STR(JUNK));
    note_programs(&r, executables);
    remark(&r, "junk", "added what looks like junk");

    look_at_sizes(&r, st_buf_str(&added));
}
