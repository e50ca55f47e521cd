/* portable_arguments.c - see portable_arguments.h. */
#include "frontends/cli/coordination/portable_arguments.h"

#include "base/os/file_io.h"
#include "strata.h"

#include <stdio.h>
#include <stdlib.h>

/* What may stand before or after a path, as in --config=PATH or in a script for `sh -c`. */
#define DELIMITERS " \t\n=:,;'\"()<>|&@"

/* The size of the start of the text that names this folder, perhaps through a link. 0: none does. */
static size_t size_of_folder(const char *text, const char *folder)
{
    char start[ST_PATH_SIZE];
    for (size_t size = 2; folder != NULL && text[size - 1] != '\0' && size < sizeof start; size++) {
        if (strchr("/" DELIMITERS, text[size]) == NULL)
            continue;

        (void)snprintf(start, sizeof start, "%.*s", (int)size, text);
        if (st_is_same_file(start, folder))
            return size;
        if (text[size] == '/' && !st_is_directory(start))
            break;
    }
    return 0;
}

/* For a text that begins with a slash. Returns how much of it the mark stands for; 0: it has added none. */
static size_t add_mark(struct st_buf *out, const char *text, const char *dir)
{
    char top[STRATA_PATH_SIZE];
    size_t size = dir != NULL && strata_work_tree(dir, top) ? size_of_folder(text, top) : 0;
    if (size > 0) {
        st_buf_add_text(out, "\x01top");
        return size;
    }

    size = size_of_folder(text, getenv("HOME"));
    if (size > 0)
        st_buf_add_text(out, "\x01home");
    return size;
}

void portable_argument_add(struct st_buf *out, const char *argument, const char *dir)
{
    for (const char *p = argument; *p != '\0';) {
        bool begins_path = *p == '/' && (p == argument || strchr(DELIMITERS, p[-1]) != NULL);
        size_t replaced = begins_path ? add_mark(out, p, dir) : 0;
        if (replaced == 0)
            st_buf_add_char(out, *p++);
        p += replaced;
    }
    st_buf_add_char(out, '\0');
}
