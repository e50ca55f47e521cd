/* land_notes.c - see land_notes.h. */
#include "runner/merge_queue/land_notes.h"

#include "base/os/file_replace.h"

#include <errno.h>
#include <stdlib.h>

/* Room for about 3,000 notes. A full file loses its older half. Bytes. */
#define NOTES_SIZE_MAX (256u * 1024)

static void drop_older_half(const char *path)
{
    size_t size;
    char *text = st_file_read(path, 2 * NOTES_SIZE_MAX, &size);
    if (text == NULL)
        return;

    struct st_fault fault; /* the file then stays as it is */
    const char *kept = strchr(text + size / 2, '\n');
    (void)st_file_put(st_env_posix(), path, st_str_of(kept), false, &fault);
    free(text);
}

/* A newline stands on both sides of a note. So one that was cut short spoils no other. */
bool land_note_add(const char *path, const char *key, const char *value)
{
    if (st_file_stamp_follow(path).size > NOTES_SIZE_MAX)
        drop_older_half(path);
    return st_file_print(path, ST_FILE_APPEND, "\n%s %s\n", key, value);
}

const char *land_notes_read(struct land_git *g, const char *path)
{
    char *text = st_file_read(path, 2 * NOTES_SIZE_MAX, NULL);
    if (text == NULL && errno != ENOENT && errno != ENOTDIR)
        st_fail_system(&g->runner.unanswered, -errno, "cannot read %s", path);

    const char *notes = land_format(g, "%s", text != NULL ? text : "");
    free(text);
    return notes;
}

const char *land_note_find(struct land_git *g, const char *notes, const char *key)
{
    const char *start = land_format(g, "\n%s ", key);
    const char *value = NULL;
    for (const char *at = strstr(notes, start); at != NULL; at = strstr(at + 1, start))
        value = at + strlen(start);

    return value != NULL ? land_format(g, "%.*s", (int)strcspn(value, "\n"), value) : NULL;
}
