/* import_directory.c - reads the files below a directory, for the formats that have many. */
#include "actions/import_export/import.h"

#include "actions/output/escapes_and_times.h"
#include "base/os/file_io.h"
#include "base/util/text_encoding.h"

#include <stdlib.h>

/* The known layouts have three levels. */
#define DEPTH_MAX 16

struct file_walk {
    struct import *im;
    const char *top, *ending;
    const char *below; /* the path from the top to the current directory: "" or "tasks/" */
    unsigned depth;
    const char **paths; /* from the top */
    size_t count, cap;
};

static void list_files(struct file_walk *w);

static int see_entry(void *arg, const char *name)
{
    struct file_walk *w = arg;
    const char *below = w->below;
    char inner[ST_PATH_SIZE];
    if (name[0] == '.')
        return 0;

    (void)snprintf(inner, sizeof inner, "%s%s", below, name);
    struct st_pathname path = st_path_in(w->top, "%s", inner);

    if (out_ends_with(name, w->ending) && st_is_file(path.text)) {
        if (import_allocated(w->im, st_grow(&w->paths, &w->cap, w->count + 1, sizeof *w->paths)))
            w->paths[w->count++] = import_keep(w->im, st_str_of(inner));
    } else if (w->depth < DEPTH_MAX && st_is_directory(path.text) && !st_is_link(path.text)) {
        (void)snprintf(inner, sizeof inner, "%s%s/", below, name);
        w->below = inner;
        w->depth++;
        list_files(w);
        w->depth--;
        w->below = below;
    }
    return w->im->code != STRATA_OK;
}

static void list_files(struct file_walk *w)
{
    const struct st_env *env = st_env_posix();
    int result = env->list(env->ctx, st_path_in(w->top, "%s", w->below).text, see_entry, w);
    if (result < 0)
        import_fail(w->im, STRATA_IO, "cannot list ./%s: %s", w->below, strerror(-result));
}

/* Numbers compare by their size: "task-2" comes before "task-10". */
static int compare_paths(const void *left, const void *right)
{
    const char *a = *(const char *const *)left, *b = *(const char *const *)right;

    for (;; a++, b++) {
        size_t a_digits = strspn(a, "0123456789"), b_digits = strspn(b, "0123456789");
        if (a_digits > 0 && b_digits > 0 && a_digits != b_digits)
            return a_digits < b_digits ? -1 : 1;
        if (*a != *b || *a == '\0')
            return (unsigned char)*a - (unsigned char)*b;
    }
}

static void read_file(struct import *im, const char *path, import_visit_file *visit, void *arg)
{
    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
    struct st_text_form form;
    char *bytes;
    size_t n;

    im->line = 0;
    if (import_read(im, path, &bytes, &n) == STRATA_OK) {
        struct st_str text = st_text_decode((struct st_str){bytes, n}, &form, &store);
        im->line = form.bad_line;
        if (form.bad_line != 0)
            import_fail(im, STRATA_INVALID, "this line %s", st_text_problem(&form));
        else if (import_allocated(im, !store.failed))
            visit(im, text, arg);
    }

    free(bytes);
    if (im->code != STRATA_OK)
        import_record_end(im, im->error_line, im->error_line);
}

int import_each_file(struct import *im, const char *dir, const char *ending,
                     import_visit_file *visit, void *arg)
{
    struct file_walk w = {.im = im, .top = dir, .ending = ending, .below = ""};

    list_files(&w);
    if (w.count > 0)
        qsort(w.paths, w.count, sizeof *w.paths, compare_paths);

    for (size_t i = 0; i < w.count && im->code == STRATA_OK; i++) {
        im->file = w.paths[i];
        read_file(im, st_path_in(dir, "%s", im->file).text, visit, arg);
        im->whole_count = im->count;
    }

    if (im->code == STRATA_OK)
        im->file = NULL;
    free(w.paths);
    return im->code;
}
