/*
 * landing_rule_texts.c - notices an older text of a rule that was put back into the user's directory.
 *
 * The log says only that there is a check, and each machine may have another. So <state>/landing-texts
 * has a line "FILE TEXT" for each text that a person has set here; both words are checksums. A text is
 * outdated if it has a line, but not the last one of its file. A text without a line counts, because
 * 0.5.0 writes none. Agents may be able to write the list, so it can only stop work.
 */
#include "api/landing/landing_rule_parts.h"

#include "base/os/file_replace.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define LIST_FILE "landing-texts"
#define WORD_SIZE (sizeof "0123456789abcdef")

struct list_entry_text {
    char text[2 * WORD_SIZE];
};

/* The folder of the file changes with the path of the state, and its name does not. */
static struct list_entry_text line_of(const char *path, const char *text)
{
    const char *name = strrchr(path, '/') + 1;
    struct list_entry_text line;
    snprintf(line.text, sizeof line.text, "%016" PRIx64 " %016" PRIx64,
             st_checksum(name, strlen(name)), st_checksum(text, strlen(text)));
    return line;
}

int st_landing_text_note(strata *s, const char *path, const char *text)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();

    /* 0.5.0 may have written the text that goes. */
    char *replaced = st_file_read(path, ST_VALUE_SIZE_MAX, NULL);
    if (replaced != NULL)
        st_buf_printf(&lines, "%s\n", line_of(path, replaced).text);
    free(replaced);

    st_buf_printf(&lines, "%s\n", line_of(path, text).text);
    if (lines.failed)
        return st_lib_fail(s, ST_NO_MEMORY, "out of memory");

    struct st_pathname list = st_path_in(s->log.dir, LIST_FILE);
    if (st_file_write(list.text, ST_FILE_APPEND | ST_FILE_FLUSH, st_buf_str(&lines)))
        return STRATA_OK;

    struct st_fault fault;
    st_fail_system(&fault, -errno, "cannot write %s", list.text);
    return st_lib_fault(s, &fault);
}

bool st_landing_text_is_outdated(const strata *s, const char *path, const char *text)
{
    struct list_entry_text own = line_of(path, text);
    char *list = st_file_read(st_path_in(s->log.dir, LIST_FILE).text, SIZE_MAX, NULL);

    bool was_set = false;
    bool is_last = false;
    for (struct st_str rest = st_str_of(list); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        bool is_of_file = line.n > WORD_SIZE && memcmp(line.p, own.text, WORD_SIZE) == 0;
        if (!is_of_file)
            continue;

        is_last = st_str_equal(line, st_str_of(own.text));
        was_set = was_set || is_last;
    }

    free(list);
    return was_set && !is_last;
}
