/*
 * document_merges.c - real merges of Markdown files, as edits of a tracked file.
 *
 *   document_merges DIRECTORY [NAME]
 *
 * The directory has NAME.base.md, NAME.ours.md, NAME.theirs.md and NAME.result.md, the last as people merged it. Two
 * copies track the base; one edits it to ours, the other to theirs; then they exchange. What comes out is compared with
 * the result, with `git merge-file`, plain and --union, and with a merge that takes the later of two changes
 * of a line. With NAME, the merged text alone is printed.
 *
 * No line that one side added may be missing, and 19 of 20 merges that Git makes without a conflict have to come out as
 * Git's.
 */
#include "base/util/alloc.h"
#include "engine/markdown/text_edit.h"
#include "engine/merge/line_merge.h"
#include "support/memkv.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ENTITY ST_STR("file:M.md")

enum { BASE, OURS, THEIRS, RESULT, SIDES };
static const char *const names[SIDES] = {"base", "ours", "theirs", "result"};

static struct st_buf sides[SIDES]; /* lines, without the form of the file */

static void must(bool good, const char *what, const char *name)
{
    if (good)
        return;
    printf("%s: %s\n", name, what);
    exit(1);
}

static void read_all(FILE *f, struct st_buf *out)
{
    struct st_buf file;
    char part[4096];
    size_t n;
    st_buf_init(&file, st_alloc_libc());
    while ((n = fread(part, 1, sizeof part, f)) > 0)
        st_buf_add(&file, part, n);
    st_buf_reset(out);
    (void)st_form_take_off(st_buf_str(&file), out);
    st_buf_release(&file);
}

/* --- two copies --------------------------------------------------------------------------------- */

struct copy {
    struct st_memkv m;
    struct st_state s;
};

struct edit {
    struct st_file_ops ops;
    struct st_op *list;
    struct st_record r;
};

/* A record that makes `text` of what the copy has. */
static void edit(struct copy *c, unsigned copy, struct st_str text, struct edit *out)
{
    struct st_document base;
    const struct st_writer_state *w = st_state_writer(&c->s, (struct st_writer){1 + copy, 1});
    static uint64_t count;
    *out = (struct edit){.r.dot = {{1 + copy, 1}, w != NULL ? w->counter + 1 : 1}};
    must(st_document_read(&c->m.kv, ENTITY, UINT64_MAX, st_alloc_libc(), &base) == ST_OK &&
             st_edit_find(&base, ENTITY, text, w == NULL, &out->ops) == ST_OK,
         "no edit", "");
    st_document_release(&base);
    out->list = calloc(out->ops.count + 1, sizeof *out->list);
    for (size_t i = 0; i < out->ops.count; i++)
        out->list[i] = out->ops.list[i].op;
    out->r.previous = w != NULL ? w->checksum : 0;
    out->r.time.ms = out->r.checksum = ++count;
    out->r.ops = out->list;
    out->r.op_count = out->ops.count;
    must(st_state_apply(&c->s, &out->r) == ST_OK, "an edit is refused", "");
}

static enum st_code count_case(void *arg, const struct st_case *c)
{
    (void)c;
    ++*(size_t *)arg;
    return ST_OK;
}

/* The text of both copies once they have exchanged their edits, and how many cases are pending. */
static size_t merge(const char *name, struct st_buf *out)
{
    struct copy copies[2];
    struct edit edits[2][2];
    struct st_buf other;
    size_t cases = 0;
    st_buf_init(&other, st_alloc_libc());
    for (unsigned i = 0; i < 2; i++) {
        st_memkv_init(&copies[i].m, st_alloc_libc());
        must(st_state_init(&copies[i].s, &copies[i].m.kv, st_alloc_libc()) == ST_OK, "state", name);
        edit(&copies[i], i, st_buf_str(&sides[BASE]), &edits[i][0]);
        edit(&copies[i], i, st_buf_str(&sides[OURS + i]), &edits[i][1]);
    }
    for (unsigned i = 0; i < 2; i++)
        for (unsigned k = 0; k < 2; k++)
            must(st_state_apply(&copies[i].s, &edits[1 - i][k].r) == ST_OK, "refused", name);
    st_buf_reset(out);
    for (unsigned i = 0; i < 2; i++)
        must(st_document_file(&copies[i].m.kv, ENTITY, UINT64_MAX, st_alloc_libc(),
                              i == 0 ? out : &other) == ST_OK,
             "no text", name);
    must(st_str_equal(st_buf_str(out), st_buf_str(&other)), "the copies differ", name);
    must(st_document_cases(&copies[0].m.kv, ENTITY, st_alloc_libc(), count_case, &cases) == ST_OK,
         "no cases", name);
    for (unsigned i = 0; i < 2; i++) {
        st_state_release(&copies[i].s);
        st_memkv_release(&copies[i].m);
        for (unsigned k = 0; k < 2; k++) {
            st_file_ops_release(&edits[i][k].ops);
            free(edits[i][k].list);
        }
    }
    st_buf_release(&other);
    return cases;
}

/* --- comparing ---------------------------------------------------------------------------------- */

static size_t count_lines(struct st_str text)
{
    size_t n = 0;
    for (size_t i = 0; i < text.n; i++)
        n += text.p[i] == '\n';
    return n;
}

/* How many lines one has and the other has not. */
static size_t distance(const struct st_buf *a, const struct st_buf *b)
{
    size_t *match, common = 0, n = count_lines(st_buf_str(a));
    must(st_lines_match(st_buf_str(a), st_buf_str(b), &match) == ST_OK, "no memory", "");
    for (size_t i = 0; i < n; i++)
        common += match[i] != ST_NO_LINE;
    free(match);
    return n + count_lines(st_buf_str(b)) - 2 * common;
}

static size_t count_of(struct st_str text, struct st_str line)
{
    struct st_str other;
    size_t n = 0;
    while (st_line_next(&text, &other))
        n += st_str_equal(line, other);
    return n;
}

/* Lines that a side has more often than the base, and than the merged text. */
static size_t count_lost(const struct st_buf *merged)
{
    size_t lost = 0;
    for (int side = OURS; side <= THEIRS; side++) {
        struct st_str rest = st_buf_str(&sides[side]), line;
        while (st_line_next(&rest, &line)) {
            size_t count = count_of(st_buf_str(&sides[side]), line);
            lost += count > count_of(st_buf_str(&sides[BASE]), line) &&
                    count_of(st_buf_str(merged), line) == 0;
        }
    }
    return lost;
}

/* What `git merge-file` makes of the files; returns whether it had no conflict. */
static bool ask_git(const char *directory, const char *name, const char *option, struct st_buf *out)
{
    char command[3000];
    (void)snprintf(command, sizeof command,
                   "cd '%s' && git merge-file -p -q %s %s.ours.md %s.base.md %s.theirs.md 2>&1",
                   directory, option, name, name, name);
    FILE *f = popen(command, "r");
    must(f != NULL, "git cannot be run", name);
    read_all(f, out);
    return pclose(f) == 0;
}

/* --- all merges --------------------------------------------------------------------------------- */

static struct {
    size_t merges, lost, cases, with_cases;
    size_t clean, as_git, git_lines;                 /* merges in which Git had no conflict */
    size_t conflicts, lines, union_lines, old_lines; /* the others: distance to the result */
    size_t clean_lines, clean_git_lines, clean_old_lines, clean_old, old_lost;
} sum;

static void look_at(const char *directory, const char *name, bool print)
{
    struct st_buf merged, git, both, old;
    size_t overlaps;
    struct st_buf *const bufs[] = {&merged, &git, &both, &old};
    for (size_t i = 0; i < sizeof bufs / sizeof *bufs; i++)
        st_buf_init(bufs[i], st_alloc_libc());
    for (int i = 0; i < SIDES; i++) {
        char path[2000];
        (void)snprintf(path, sizeof path, "%s/%s.%s.md", directory, name, names[i]);
        FILE *f = fopen(path, "r");
        must(f != NULL, "a file is missing", path);
        read_all(f, &sides[i]);
        (void)fclose(f);
    }
    size_t cases = merge(name, &merged), lost = count_lost(&merged);
    bool clean = ask_git(directory, name, "", &git);
    (void)ask_git(directory, name, "--union", &both);
    must(st_lines_merge(st_buf_str(&sides[BASE]), st_buf_str(&sides[OURS]),
                        st_buf_str(&sides[THEIRS]), ST_PREFER_B, &old, &overlaps) == ST_OK,
         "no memory", name);
    size_t git_lines = distance(&merged, &git), lines = distance(&merged, &sides[RESULT]);
    size_t old_lines = distance(&old, &sides[RESULT]);
    size_t union_lines = distance(&both, &sides[RESULT]);
    sum.merges++;
    sum.lost += lost;
    sum.old_lost += count_lost(&old);
    sum.cases += cases;
    sum.with_cases += cases > 0;
    if (clean) {
        sum.clean++;
        sum.as_git += git_lines == 0;
        sum.clean_old += distance(&old, &git) == 0;
        sum.git_lines += git_lines;
        sum.clean_lines += lines;
        sum.clean_git_lines += union_lines;
        sum.clean_old_lines += old_lines;
    } else {
        sum.conflicts++;
        sum.lines += lines;
        sum.union_lines += union_lines;
        sum.old_lines += old_lines;
    }
    if (print)
        (void)fwrite(merged.p, 1, merged.n, stdout);
    else if (lost > 0 || (clean ? git_lines > 0 : lines > union_lines))
        printf("%s: %s; %zu lines lost, %zu cases; lines that differ from Git's %zu, from the "
               "result %zu (--union %zu, 0.1.0 %zu)\n",
               name, clean ? "clean" : "conflict", lost, cases, git_lines, lines, union_lines,
               old_lines);
    for (size_t i = 0; i < sizeof bufs / sizeof *bufs; i++)
        st_buf_release(bufs[i]);
}

static int is_result(const struct dirent *e)
{
    const char *end = strstr(e->d_name, ".result.md");
    return end != NULL && end[sizeof ".result.md" - 1] == '\0';
}

int main(int argc, char **argv)
{
    struct dirent **list;
    int count = argc > 1 ? scandir(argv[1], &list, is_result, alphasort) : 0;
    if (count <= 0) {
        printf("no merges there: skipped\n");
        return 77;
    }
    for (int i = 0; i < SIDES; i++)
        st_buf_init(&sides[i], st_alloc_libc());
    for (int i = 0; i < count; i++) {
        *strstr(list[i]->d_name, ".result.md") = '\0';
        if (argc < 3 || strcmp(argv[2], list[i]->d_name) == 0)
            look_at(argv[1], list[i]->d_name, argc > 2);
        free(list[i]);
    }
    free(list);
    for (int i = 0; i < SIDES; i++)
        st_buf_release(&sides[i]);
    if (argc > 2)
        return 0;
    printf("%zu merges; added lines that are missing: %zu (0.1.0: %zu); %zu cases in %zu merges\n",
           sum.merges, sum.lost, sum.old_lost, sum.cases, sum.with_cases);
    printf("%zu that Git merges: %zu come out as Git's (0.1.0: %zu), %zu lines differ; lines that "
           "differ from the result: %zu, Git %zu, 0.1.0 %zu\n",
           sum.clean, sum.as_git, sum.clean_old, sum.git_lines, sum.clean_lines,
           sum.clean_git_lines, sum.clean_old_lines);
    printf("%zu with conflicts: lines that differ from the result: %zu, --union %zu, 0.1.0 %zu\n",
           sum.conflicts, sum.lines, sum.union_lines, sum.old_lines);
    return sum.lost > 0 || sum.as_git * 20 < sum.clean * 19;
}
