/*
 * fuzz_queue_file.c - any bytes as an adopted queue. In a workspace that has none of its tasks,
 * Strata must write each of its lines again, and an edit must come to an end.
 */
#include "engine/markdown/queue_file.h"

#include "support/memkv.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static size_t count_lines(const struct st_queue_file *f)
{
    size_t count = 0;
    for (size_t i = 0; i < f->line_count; i++)
        count += f->lines[i].part != ST_PART_MARKER && st_line_trim(f->lines[i].text).n > 0;
    return count;
}

/* The lines of the tasks pass for what was shown, and the second half of the text for an edit. */
static void edit(const struct st_queue_file *whole, struct st_str text)
{
    ST_AUTO(st_queue_version_release) struct st_queue_version base = {.kept.text = st_buf_new()};
    ST_AUTO(st_queue_file_release) struct st_queue_file edited = {0};
    ST_AUTO(st_edits_release) struct st_edits edits = {0};
    ST_AUTO(st_buf_release) struct st_buf restored = st_buf_new();
    size_t count;
    for (size_t i = 0; i < whole->task_count; i++)
        if (whole->tasks[i].seq.n > 0)
            st_rendering_add_line(&base.kept, whole->lines[whole->tasks[i].line].text);
    st_rendering_add_line(&base.kept, ST_STR(""));
    for (size_t i = 0; i < whole->line_count; i++)
        st_rendering_add_line(&base.kept, whole->lines[i].text);

    if (st_queue_version_read(&base) != ST_OK ||
        st_queue_file_read(st_text_from(text, text.n / 2), &edited) != ST_OK ||
        st_queue_file_compare(&edited, &base, &edits) != ST_OK ||
        st_queue_file_restore(&edited, &edited, whole, &restored, &count) != ST_OK)
        abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    ST_AUTO(st_queue_file_release) struct st_queue_file file = {0};
    ST_AUTO(st_queue_version_release) struct st_queue_version next = {0};
    struct st_str text = {(const char *)bytes, n}, written;
    struct st_memkv store;
    st_memkv_init(&store, st_alloc_libc());
    struct st_view_source source = {.kv = &store.kv, .subject = ""};

    if (st_queue_file_read(text, &file) != ST_OK ||
        st_queue_file_write(&source, &file, 1, true, &next.kept, &written) != ST_OK ||
        st_queue_version_read(&next) != ST_OK || count_lines(&next.file) < count_lines(&file))
        abort();
    edit(&file, text);

    st_memkv_release(&store);
    return 0;
}
