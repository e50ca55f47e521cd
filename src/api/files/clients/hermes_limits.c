/*
 * hermes_limits.c - Hermes Agent adds nothing to a memory file that is over its limit. Each machine keeps
 * its own text within that limit, but their merged text may exceed it.
 */
#include "api/files/clients/folder_signs.h"
#include "api/files/disk/replacing.h"

#include <stdlib.h>

static const struct hermes_memory {
    const char *ending, *setting;
    uint64_t default_limit; /* characters */
} memories[] = {
    {"/memories/MEMORY.md", "memory_char_limit:", 2200},
    {"/memories/USER.md", "user_char_limit:", 1375},
};

/* 0: the folder is no home of Hermes. */
static uint64_t read_limit(const char *home, const struct hermes_memory *memory)
{
    unsigned signs = st_client_signs_at(home, ST_HOME_UNDECIDED);
    if ((signs & ST_CLIENT_BITS) != ST_HOME_HERMES << ST_CLIENT_SHIFT)
        return 0;

    uint64_t limit = memory->default_limit;
    char *config = st_file_read(st_path_in(home, "config.yaml").text, ST_FILE_SIZE_MAX, NULL);
    for (struct st_str rest = st_str_of(config), line; st_line_next(&rest, &line);) {
        line = st_line_trim(line);
        if (st_take_text(&line, memory->setting))
            limit = strtoull(line.p, NULL, 10);
    }
    free(config);
    return limit;
}

static uint64_t count_characters(strata *s, const char *path)
{
    ST_AUTO(st_buf_release) struct st_buf bytes = st_buf_new();
    (void)st_files_read(s, path, &bytes, NULL);
    struct st_str text = st_text_trim(st_buf_str(&bytes), " \r\n");
    uint64_t count = 0;
    for (size_t i = 0; i < text.n; i++)
        count += ((unsigned char)text.p[i] & 0xc0) != 0x80;
    return count;
}

static void check_file(strata *s, const char *path, st_overfull_visit *visit, void *arg)
{
    struct st_pathname file = st_path_in(s->files->root, "%s", path);
    for (size_t i = 0; i < sizeof memories / sizeof *memories; i++) {
        const char *ending = strstr(file.text, memories[i].ending);
        if (ending == NULL || strcmp(ending, memories[i].ending) != 0)
            continue;

        struct st_pathname home = file;
        home.text[ending - file.text] = '\0';
        uint64_t limit = read_limit(home.text, &memories[i]);
        uint64_t count = limit != 0 ? count_characters(s, file.text) : 0;
        if (count > limit)
            visit(arg, path, count, limit);
    }
}

void st_memory_overfull_each(strata *s, st_overfull_visit *visit, void *arg)
{
    if (!st_files_find(s) || st_files_list(s) != STRATA_OK)
        return;

    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++)
        if (r->list[i].kind == ST_ENTRY_FILE)
            check_file(s, r->list[i].path, visit, arg);
}
