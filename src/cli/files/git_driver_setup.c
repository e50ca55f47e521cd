/*
 * git_driver_setup.c - telling Git to merge files with `strata merge-driver`: the driver in the
 * clone's configuration, and lines of our own, between two comments, in its info/attributes.
 * Neither is tracked, both are shared by all work trees of the clone, and hooks are left alone.
 */
#include "cli/files/git_driver_setup.h"

#include "cli/base/git_call.h"
#include "cli/base/user_file.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

static const char begin_mark[] = "# strata: merged by strata (until the next comment of strata)\n";
/* Then the line end before it is ours, too. */
static const char begin_mark_cut[] = "# strata: merged by strata, the line before had no end\n";
static const char end_mark[] = "# strata: end\n";

/* --- Git -------------------------------------------------------------------------------------- */

/* <common git directory>/info/attributes of the clone. */
static bool attributes_path(const char *dir, char out[PATH_MAX])
{
    char common[PATH_MAX];
    const char *const ask[] = {"rev-parse", "--path-format=absolute", "--git-common-dir", NULL};
    return git_call(dir, ask, common, sizeof common) == 0 &&
           snprintf(out, PATH_MAX, "%s/info/attributes", common) < PATH_MAX;
}

/* The driver's command for Git's shell: this very program. */
static bool driver_command(char *out, size_t size)
{
    char self[PATH_MAX];
    return git_program(self) &&
           snprintf(out, size, "'%s' merge-driver %%O %%A %%B %%L %%P", self) < (int)size;
}

/* --- info/attributes -------------------------------------------------------------------------- */

/* An empty text takes the file away. */
static bool put_attributes(const char *path, const char *text)
{
    if (text[0] == '\0')
        return st_file_remove(path) || errno == ENOENT;
    (void)st_directory_make_above(path, 0777);
    return user_file_replace(path, text, strlen(text));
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

static bool has_pattern(const char *text, const char *pattern)
{
    char line[PATH_MAX];
    int n = snprintf(line, sizeof line, "\n%s merge=strata\n", pattern);
    return n < (int)sizeof line && strstr(text, line) != NULL;
}

/* The file with the patterns added to our lines, to be freed; NULL: out of memory. */
static char *with_patterns(char *text, const char *const *patterns, size_t count)
{
    char *out = NULL, *end, *head_end;
    size_t size;
    bool cut;
    FILE *f = open_memstream(&out, &size);
    if (f == NULL)
        return NULL;
    size_t n = strlen(text);
    if (find_block(text, &end, &cut) != NULL) {
        head_end = end - strlen(end_mark);
        (void)fwrite(text, 1, (size_t)(head_end - text), f);
    } else {
        bool ended = n == 0 || text[n - 1] == '\n';
        (void)fputs(text, f);
        (void)fputs(ended ? "" : "\n", f);
        (void)fputs(ended ? begin_mark : begin_mark_cut, f);
        end = text + n;
    }
    for (size_t i = 0; i < count; i++) {
        bool there = has_pattern(text, patterns[i]);
        for (size_t k = 0; k < i && !there; k++)
            there = strcmp(patterns[k], patterns[i]) == 0;
        if (!there)
            (void)fprintf(f, "%s merge=strata\n", patterns[i]);
    }
    (void)fputs(end_mark, f);
    (void)fputs(end, f);
    if (fclose(f) == 0)
        return out;
    free(out);
    return NULL;
}

/* --- the two commands ------------------------------------------------------------------------- */

static int check_patterns(struct cli *c, const char *const *patterns, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        const char *p = patterns[i];
        bool good = p[0] != '\0' && strlen(p) < 1000 && strchr("#!\"[", p[0]) == NULL;
        const char *set = strchr(p, '['); /* one that is not closed matches nothing */
        good = good && (set == NULL || strchr(set, ']') != NULL);
        for (; good && *p != '\0'; p++)
            good = (unsigned char)*p > ' ';
        if (!good)
            return cli_error(c, STRATA_INVALID, "as in .gitattributes, without spaces: '*.jsonl'",
                             "--git-merge: invalid pattern: %s", patterns[i]);
    }
    return 0;
}

static int unreadable(struct cli *c, const char *path)
{
    return cli_error(c, STRATA_INVALID, "it was not touched; fix it, then try again",
                     "%s cannot be changed: %s", path,
                     errno == EINVAL ? "it has a NUL byte, so it is not text" : strerror(errno));
}

int git_driver_check(struct cli *c, const char *dir, const char *const *patterns, size_t count)
{
    char path[PATH_MAX], command[PATH_MAX + 64];
    int status = check_patterns(c, patterns, count);
    if (status != 0)
        return status;
    if (!attributes_path(dir, path))
        return cli_error(c, STRATA_USAGE, NULL, "--git-merge: there is no Git repository here");
    if (!driver_command(command, sizeof command))
        return cli_error(c, STRATA_INVALID, NULL,
                         "--git-merge: Git could not call this program under its name");
    char *text = user_file_read(path);
    status = text != NULL ? 0 : unreadable(c, path);
    free(text);
    return status;
}

int git_driver_add(struct cli *c, const char *dir, const char *const *patterns, size_t count)
{
    char path[PATH_MAX], command[PATH_MAX + 64];
    int status = git_driver_check(c, dir, patterns, count);
    if (status != 0 || !attributes_path(dir, path) || !driver_command(command, sizeof command))
        return status;
    const char *const name[] = {"config", "merge.strata.name", "strata: nothing is lost", NULL};
    const char *const driver[] = {"config", "merge.strata.driver", command, NULL};
    if (git_call(dir, name, NULL, 0) != 0 || git_call(dir, driver, NULL, 0) != 0)
        return cli_error(c, STRATA_IO, NULL, "--git-merge: cannot change Git's configuration");
    char *text = user_file_read(path),
         *wanted = text != NULL ? with_patterns(text, patterns, count) : NULL;
    bool good = wanted != NULL && (strcmp(text, wanted) == 0 || put_attributes(path, wanted));
    free(text);
    free(wanted);
    return good ? 0
                : cli_error(c, STRATA_IO, NULL, "--git-merge: cannot write %s: %s", path,
                            strerror(errno));
}

int git_driver_remove(struct cli *c, const char *dir, bool *removed)
{
    char path[PATH_MAX], driver[16], *end;
    bool cut, good = true;
    const char *const ask[] = {"config", "--local", "--get", "merge.strata.driver", NULL};
    const char *const forget[] = {"config", "--local", "--remove-section", "merge.strata", NULL};
    *removed = false;
    if (!attributes_path(dir, path))
        return 0;
    char *text = user_file_read(path), *start = text != NULL ? find_block(text, &end, &cut) : NULL;
    if (text == NULL)
        return unreadable(c, path);
    if (start != NULL) {
        if (cut && start > text && *end == '\0')
            start--;
        memmove(start, end, strlen(end) + 1);
        good = put_attributes(path, text);
        *removed = good;
    }
    free(text);
    if (good && git_call(dir, ask, driver, sizeof driver) == 0)
        *removed = good = git_call(dir, forget, NULL, 0) == 0;
    return good ? 0 : cli_error(c, STRATA_IO, NULL, "cannot remove the merge driver");
}

/* --- tracked files ---------------------------------------------------------------------------- */

/* Patterns of info/attributes, from the top of the work tree. */
struct patterns {
    char **list;
    size_t count;
};

static int add_pattern(void *arg, const strata_tracked *file)
{
    struct patterns *p = arg;
    char text[PATH_MAX];
    /* Git would take these for the end of the pattern. */
    if (strpbrk(file->path, " \t\"") != NULL)
        return 0;
    char **list = realloc(p->list, (p->count + 1) * sizeof *list);
    if (list == NULL)
        return STRATA_NO_MEMORY;
    p->list = list;
    (void)snprintf(text, sizeof text, "/%s", file->path);
    p->list[p->count] = strdup(text);
    return p->list[p->count++] != NULL ? 0 : STRATA_NO_MEMORY;
}

int git_driver_tracked(struct cli *c, const char *dir)
{
    struct patterns p = {0};
    int code = strata_file_each(c->s, add_pattern, &p), status = 0;
    if (code != STRATA_OK)
        status = cli_fail(c, code);
    else if (p.count > 0)
        status = git_driver_add(c, dir, (const char *const *)p.list, p.count);
    for (size_t i = 0; i < p.count; i++)
        free(p.list[i]);
    free(p.list);
    return status;
}
