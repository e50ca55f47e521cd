/*
 * git_driver_setup.c - telling Git to merge files with `strata merge-driver`: the driver in the
 * clone's configuration, and lines of our own, between two comments, in its info/attributes.
 * Neither is tracked, both are shared by all work trees of the clone, and hooks are left alone.
 */
#include "frontends/cli/common/git_driver_setup.h"

#include "api/internal/front_files.h"
#include "api/internal/front_sharing.h"
#include "base/git/git_layout.h"
#include "base/util/alloc.h"
#include "frontends/cli/common/git_call.h"
#include "frontends/cli/common/user_file.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static const char begin_mark[] = "# strata: merged by strata (until the next comment of strata)\n";
/* Then the line end before it is ours, too. */
static const char begin_mark_cut[] = "# strata: merged by strata, the line before had no end\n";
static const char end_mark[] = "# strata: end\n";

#define STAND_IN "git merge-file"

/* If a merge has several bases, Git first merges those. Our driver would answer with the present shared text, so
 * that our side would look unchanged, and lose. Git's driver "binary" takes their common ancestor instead. */
#define BASES_KEY    "merge.strata.recursive"
#define BASES_DRIVER "binary"

/* A second driver, which a lander sets up by itself. So it hides no conflict that Git would show,
 * except that of two additions. */
#define ADDITIONS     "strata-additions"
#define ADDITIONS_KEY "merge." ADDITIONS ".driver"

/* <common git directory>/info/attributes; NULL outside a clone. */
static const char *attributes_path(struct cli *c)
{
    const char *common =
        cli_git_line(c, ST_GIT_ARGS("rev-parse", "--path-format=absolute", "--git-common-dir"));
    return common != NULL ? cli_format(c, "%s/info/attributes", common) : NULL;
}

/* An empty text takes the file away. */
static bool put_attributes(const char *path, const char *text)
{
    if (text[0] == '\0')
        return st_file_remove(path) || errno == ENOENT;
    (void)st_directory_make_above(path, 0777);
    return user_file_replace(path, text);
}

/* Where our lines are: from the first comment to behind the last. NULL: nowhere. */
static char *find_block(char *text, char **end, bool *cut)
{
    char *start = strstr(text, begin_mark);
    *cut = start == NULL;
    if (start == NULL)
        start = strstr(text, begin_mark_cut);
    char *last = start != NULL ? strstr(start, end_mark) : NULL;
    if (last == NULL)
        return NULL;
    *end = last + strlen(end_mark);
    return start;
}

static int unreadable(struct cli *c, const char *path)
{
    return cli_refuse(c, STRATA_INVALID, "it was not touched; fix it, then try again",
                      "%s cannot be changed: %s", path,
                      errno == EINVAL ? "it has a NUL byte, so it is not text" : strerror(errno));
}

static void check_pattern(struct cli *c, const char *pattern)
{
    bool good = pattern[0] != '\0' && strlen(pattern) < 1000 && strchr("#!\"[", pattern[0]) == NULL;
    const char *set = strchr(pattern, '['); /* one that is not closed matches nothing */
    good = good && (set == NULL || strchr(set, ']') != NULL);
    for (const char *p = pattern; good && *p != '\0'; p++)
        good = (unsigned char)*p > ' ';
    if (!good)
        cli_refuse(c, STRATA_INVALID, "as in .gitattributes, without spaces: '*.jsonl'",
                   "--git-merge: invalid pattern: %s", pattern);
}

/* Refuses the call unless the driver can be set up. Sets the path and text of info/attributes. */
static int check_all(struct cli *c, const char *const *patterns, size_t count, const char **path,
                     char **text)
{
    for (size_t i = 0; i < count; i++)
        check_pattern(c, patterns[i]);
    *path = attributes_path(c);
    if (*path == NULL)
        return cli_refuse(c, STRATA_USAGE, NULL, "--git-merge: there is no Git repository here");
    if (git_program(c) == NULL)
        cli_refuse(c, STRATA_INVALID, "install strata at a permanent path without ' or % in it",
                   "--git-merge: Git could not call this program under its name");
    *text = user_file_read(c, *path);
    return *text != NULL ? c->status : unreadable(c, *path);
}

int git_driver_check(struct cli *c)
{
    const char *path;
    char *text;
    return check_all(c, c->repeated, c->repeat_count, &path, &text);
}

/* The file with the patterns added to our lines. */
static const char *with_patterns(struct cli *c, char *text, const char *driver,
                                 const char *const *patterns, size_t count)
{
    struct st_buf lines = {.alloc = st_alloc_libc()};
    for (size_t i = 0; i < count; i++) {
        const char *line = cli_format(c, "\n%s merge=%s\n", patterns[i], driver);
        bool there = strstr(text, line) != NULL;
        for (size_t k = 0; k < i && !there; k++)
            there = strcmp(patterns[k], patterns[i]) == 0;
        if (!there)
            st_buf_add_text(&lines, line + 1);
    }
    st_buf_add_text(&lines, end_mark);
    out_need_memory(!lines.failed);
    char *end;
    bool cut;
    if (find_block(text, &end, &cut) != NULL)
        text = cli_format(c, "%.*s%s%s", (int)(end - strlen(end_mark) - text), text, lines.p, end);
    else if (text[0] == '\0' || out_ends_with(text, "\n"))
        text = cli_format(c, "%s%s%s", text, begin_mark, lines.p);
    else
        text = cli_format(c, "%s\n%s%s", text, begin_mark_cut, lines.p);
    st_buf_release(&lines);
    return text;
}

/* Git takes a driver that cannot start for a conflict, and leaves our side without any marker. A
 * person would then commit it, and lose the other side. So Git's own merge stands in. */
static const char *driver_command(struct cli *c, const char *options)
{
    const char *program = git_program(c);
    return cli_format(
        c,
        "p=%s; if [ -x \"$p\" ]; then \"$p\" merge-driver %s%%O %%A %%B %%L %%P; else "
        "echo \"$p is missing, so Git merges by lines\" >&2; " STAND_IN
        " --marker-size=%%L -L ours -L base -L theirs %%A %%O %%B || exit 1; fi",
        program, options);
}

static bool define_driver(struct cli *c)
{
    struct st_git *git = cli_git(c);
    return st_git_do(git, "config", "merge.strata.name", "strata: nothing is lost") &&
           st_git_do(git, "config", BASES_KEY, BASES_DRIVER) &&
           st_git_do(git, "config", "merge.strata.driver", driver_command(c, ""));
}

static int add_patterns(struct cli *c, const char *const *patterns, size_t count)
{
    const char *path;
    char *text = NULL;
    if (check_all(c, patterns, count, &path, &text) != 0 || text == NULL)
        return c->status;
    if (!define_driver(c))
        return cli_error(c, STRATA_IO, NULL, "--git-merge: cannot change Git's configuration");
    const char *wanted = with_patterns(c, text, "strata", patterns, count);
    return strcmp(text, wanted) == 0 || put_attributes(path, wanted) ? 0
                                                                     : cli_cannot_write(c, path);
}

int git_driver_add(struct cli *c)
{
    return add_patterns(c, c->repeated, c->repeat_count);
}

/* The first pattern of our lines, or NULL. */
static const char *first_pattern(struct cli *c)
{
    const char *path = attributes_path(c);
    char *text = path != NULL ? user_file_read(c, path) : NULL;
    char *end;
    bool cut;
    char *block = text != NULL ? find_block(text, &end, &cut) : NULL;
    if (block == NULL)
        return NULL;

    while (block != NULL && block < end) {
        char *line = strsep(&block, "\n");
        if (out_ends_with(line, " merge=strata"))
            return strsep(&line, " ");
    }
    return NULL;
}

bool git_driver_has_folder(struct cli *c)
{
    const char *path = attributes_path(c);
    return path != NULL && st_file_has_line(path, "/** merge=strata") &&
           cli_git_line(c, ST_GIT_ARGS("config", "--local", "--get", "merge.strata.driver")) !=
               NULL;
}

const char *git_driver_advice(struct cli *c)
{
    const char *command =
        cli_git_line(c, ST_GIT_ARGS("config", "--local", "--get", "merge.strata.driver"));
    const char *pattern = command != NULL ? first_pattern(c) : NULL;
    if (pattern == NULL)
        return NULL;

    /* Each form that Strata has written names the program first, in single quotes. */
    char *rest = cli_format(c, "%s", command);
    const char *before = strsep(&rest, "'");
    const char *program = strsep(&rest, "'");
    bool is_ours = rest != NULL && (before[0] == '\0' || strcmp(before, "p=") == 0);
    if (!is_ours)
        return NULL;

    const char *const argv[] = {"strata", "init", "--git-merge", pattern, NULL};
    if (!st_is_executable(program))
        return cli_format(c, "Git's merge driver calls %s, which is missing: `%s`", program,
                          cli_shell_line(c, argv));
    if (strstr(rest, STAND_IN) == NULL)
        return cli_format(c,
                          "Git's merge driver has an old entry, which leaves out the other side of "
                          "a merge if the program is missing: `%s`",
                          cli_shell_line(c, argv));
    if (cli_git_line(c, ST_GIT_ARGS("config", "--get", BASES_KEY)) == NULL)
        return cli_format(c,
                          "Git's merge driver has an old entry, which can lose lines in a merge "
                          "with two bases: `%s`",
                          cli_shell_line(c, argv));
    return NULL;
}

int git_driver_remove(struct cli *c, bool *removed)
{
    bool cut, good = true;
    const char *path = attributes_path(c);
    *removed = false;
    if (path == NULL)
        return 0;
    char *text = user_file_read(c, path);
    if (text == NULL)
        return unreadable(c, path);
    char *end, *start = find_block(text, &end, &cut);
    if (start != NULL) {
        if (cut && start > text && *end == '\0')
            start--;
        memmove(start, end, strlen(end) + 1);
        good = put_attributes(path, text);
        *removed = good;
    }
    struct st_git *git = cli_git(c);
    if (good && st_git_ask(git, NULL, "config", "--local", "--get", "merge.strata.driver"))
        *removed = good = st_git_do(git, "config", "--local", "--remove-section", "merge.strata");
    const char *additions_key = ADDITIONS_KEY;
    if (good && st_git_ask(git, NULL, "config", "--local", "--get", additions_key))
        *removed = good =
            st_git_do(git, "config", "--local", "--remove-section", ("merge." ADDITIONS));
    good = good && st_git_answered(git) == ST_OK;
    return good ? 0 : cli_error(c, STRATA_IO, NULL, "cannot remove the merge driver");
}

/* Patterns of info/attributes, from the top of the work tree. */
struct patterns {
    struct cli *c;
    const char **list;
    size_t count, cap;
};

/* A path as a pattern. In the place of a character that would need quotes, any one may stand. */
static const char *pattern_of(struct cli *c, const char *path)
{
    char *pattern = cli_format(c, "/%s", path);
    for (char *p = pattern; *p != '\0'; p++)
        if ((unsigned char)*p <= ' ' || strchr("\"\\[*", *p) != NULL)
            *p = '?';
    return pattern;
}

static void push_pattern(struct patterns *p, const char *pattern)
{
    out_need_memory(st_grow(&p->list, &p->cap, p->count + 1, sizeof *p->list));
    p->list[p->count++] = pattern;
}

static void add_directory(struct patterns *p, const char *path)
{
    const char *start = strcmp(path, "./") == 0 ? "/" : pattern_of(p->c, path);
    if (st_path_is_in_whole_directory(p->c->s, path)) {
        push_pattern(p, cli_format(p->c, "%s**", start));
        return;
    }
    for (struct st_str rest = ST_STR(ST_SHARED_EXTENSIONS); rest.n > 0;) {
        struct st_str extension = st_take_until(&rest, ' ');
        push_pattern(p, cli_format(p->c, "%s**/*.%.*s", start, (int)extension.n, extension.p));
    }
}

static int add_pattern(void *arg, const strata_tracked *file)
{
    struct patterns *p = arg;
    /* Git would take these for the end of the pattern. */
    bool needs_quotes = strpbrk(file->path, " \t\"") != NULL;
    if (file->directory)
        add_directory(p, file->path);
    else if (!file->in_directory && !needs_quotes)
        push_pattern(p, cli_format(p->c, "/%s", file->path));
    return 0;
}

int git_driver_tracked(struct cli *c)
{
    struct patterns p = {.c = c};
    int code = strata_file_each(c->s, add_pattern, &p), status = 0;
    if (code == STRATA_OK && p.count > 0)
        code = st_shared_files_stage(c->s);
    if (code != STRATA_OK)
        status = cli_fail(c, code);
    else if (p.count > 0)
        status = add_patterns(c, p.list, p.count);
    free(p.list);
    return status;
}

/* --- for a job ----------------------------------------------------------------------------------- */

/* As attributes_path(), but without a process. */
static const char *job_attributes_path(struct cli *c)
{
    char top[STRATA_PATH_SIZE], own[ST_PATH_SIZE], common[ST_PATH_SIZE];
    bool is_found = strata_work_tree(cli_dir(c), top) && st_git_own_dir(top, own) &&
                    st_git_common_dir(own, common);
    return is_found ? cli_format(c, "%s/info/attributes", common) : NULL;
}

static bool add_job_patterns(struct cli *c, const struct patterns *p)
{
    const char *path = job_attributes_path(c);
    char *text = path != NULL ? user_file_read(c, path) : NULL;
    if (text == NULL || git_program(c) == NULL)
        return false;

    /* The patterns come last, so the driver is defined if they are there. */
    const char *wanted = with_patterns(c, text, "strata", p->list, p->count);
    if (strcmp(text, wanted) == 0)
        return true;
    return define_driver(c) && put_attributes(path, wanted);
}

void git_driver_for_job(struct cli *c)
{
    struct patterns p = {.c = c};
    bool good = strata_file_each(c->s, add_pattern, &p) == STRATA_OK;
    if (good && p.count > 0)
        good = add_job_patterns(c, &p);
    if (!good)
        cli_warn(c, "cannot set up Git's merge driver, so shared files may conflict in `git pull`");
    free(p.list);
}

int git_driver_end_earlier_job(struct cli *c)
{
    const char *path = job_attributes_path(c);
    const char *text = path != NULL ? user_file_read(c, path) : NULL;
    bool has_patterns = text != NULL && strstr(text, end_mark) != NULL;
    bool removed;
    return has_patterns ? git_driver_remove(c, &removed) : 0;
}

/* --- for landing ------------------------------------------------------------------------------ */

struct shared_files {
    struct patterns new;    /* not in `attributes` yet */
    const char *attributes; /* the text of info/attributes */
    bool any_is_there;
};

/* If a person has chosen a driver for the file, it stays. */
static bool has_driver(struct cli *c, const char *top, const char *path)
{
    const char *answer = cli_git_line(c, ST_GIT_ARGS("-C", top, "check-attr", "merge", "--", path));
    return answer == NULL || !out_ends_with(answer, ": unspecified");
}

static int add_shared_path(void *arg, const char *path)
{
    struct shared_files *files = arg;
    struct patterns *p = &files->new;
    const char *pattern = pattern_of(p->c, path);
    if (strstr(files->attributes, cli_format(p->c, "\n%s merge=" ADDITIONS "\n", pattern)) !=
        NULL) {
        files->any_is_there = true;
        return 0;
    }

    char top[STRATA_PATH_SIZE];
    if (!strata_work_tree(p->c->dir, top) || has_driver(p->c, top, path))
        return 0;

    push_pattern(p, pattern);
    return 0;
}

static int add_shared_tracked(void *arg, const strata_tracked *file)
{
    return file->pattern || file->in_directory ? 0 : add_shared_path(arg, file->path);
}

static int add_shared_view(void *arg, const strata_view *view)
{
    return add_shared_path(arg, view->path);
}

bool git_driver_for_landing(struct cli *c, const char *common)
{
    const char *path = cli_format(c, "%s/info/attributes", common);
    char *text = user_file_read(c, path);
    if (text == NULL)
        return false;

    struct shared_files files = {.new = {.c = c}, .attributes = text};
    (void)strata_appended_each(c->s, add_shared_path, &files);
    (void)strata_file_each(c->s, add_shared_tracked, &files);
    (void)strata_view_each(c->s, add_shared_view, &files);

    /* The program may have moved since the last landing. */
    bool good = true;
    if (files.new.count > 0 || files.any_is_there)
        good = git_program(c) != NULL &&
               st_git_do(cli_git(c), "config", ADDITIONS_KEY, driver_command(c, "--additions "));
    if (good && files.new.count > 0)
        good = put_attributes(path,
                              with_patterns(c, text, ADDITIONS, files.new.list, files.new.count));
    free(files.new.list);
    return good;
}
