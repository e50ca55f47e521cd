/*
 * stored_bytes.c - binary content and the executable bit. See stored_bytes.h.
 *
 * The bytes of a pointer are the attributes "0", "1", .. of "file:.strata/<checksum>-<size>", in base64.
 * So a renamed file and an earlier version need no second copy, and replicas that record the same file
 * write the same values. No release tracks a path below .strata.
 */
#include "api/files/versions/stored_bytes.h"

#include "api/facts/facts.h"
#include "api/files/versions/presence.h"
#include "base/pure/base64.h"

#include <inttypes.h>
#include <stdio.h>

/* --- binary content --------------------------------------------------------------------------- */

bool st_entity_is_file_data(const char *entity)
{
    return st_text_starts(st_str_of(entity), ST_FILE_DATA_PREFIX);
}

struct st_part_name st_pointer_part(struct st_pointer pointer, size_t index)
{
    struct st_part_name name;
    snprintf(name.entity, sizeof name.entity, ST_FILE_DATA_PREFIX "%016" PRIx64 "-%" PRIu64,
             pointer.checksum, pointer.size);
    snprintf(name.attribute, sizeof name.attribute, "%zu", index);
    return name;
}

static enum st_code read_parts(strata *s, struct st_pointer pointer, struct st_buf *out)
{
    for (size_t index = 0; index * ST_POINTER_PART_SIZE < pointer.size; index++) {
        struct st_part_name name = st_pointer_part(pointer, index);
        struct st_attribute part;
        enum st_code code = st_attribute_read(st_index_kv(s->index), st_str_of(name.entity),
                                              st_str_of(name.attribute), &s->read, &part);
        if (code != ST_OK || part.shown >= part.count)
            return code;

        struct st_str digits = part.items[part.shown].value;
        (void)st_take_base64(&digits, out); /* the checksum reveals any damage */
    }
    return out->failed ? ST_NO_MEMORY : ST_OK;
}

int st_pointer_read_bytes(strata *s, struct st_pointer pointer, struct st_buf *out, bool *is_whole)
{
    size_t start = out->n;
    int code = st_lib_begin(s);
    if (code == STRATA_OK)
        code = st_lib_end_with(s, read_parts(s, pointer, out));
    *is_whole = code == STRATA_OK && out->n - start == pointer.size &&
                st_checksum(st_buf_text(out) + start, out->n - start) == pointer.checksum;
    return code;
}

struct st_pointer st_pointer_to(struct st_str file)
{
    return (struct st_pointer){file.n, st_checksum(file.p, file.n)};
}

bool st_bytes_are_recorded(strata *s, struct st_str file)
{
    ST_AUTO(st_buf_release) struct st_buf stored = st_buf_new();
    bool is_stored;
    (void)st_pointer_read_bytes(s, st_pointer_to(file), &stored, &is_stored);
    return is_stored;
}

bool st_pointer_has_bytes(strata *s, struct st_pointer pointer)
{
    struct st_part_name first = st_pointer_part(pointer, 0);
    uint64_t entry = 0;
    if (st_lib_begin(s) != STRATA_OK)
        return false;
    (void)st_history_newest(s, st_str_of(first.entity), st_str_of(first.attribute), &entry);
    st_lib_end(s);
    return entry != 0;
}

/* --- bytes and lines -------------------------------------------------------------------------- */

unsigned st_tracked_lines_of(const struct st_tracked *t, struct st_str file, struct st_buf *lines)
{
    if (!st_bytes_need_escapes(file) && !st_bytes_need_pointer(t->e->path, file))
        return st_form_take_off(file, lines);

    ST_AUTO(st_buf_release) struct st_buf stored = st_buf_new();
    st_stored_text_of(t->e->path, file, &stored);
    lines->failed |= stored.failed;
    return st_form_take_off(st_buf_str(&stored), lines);
}

static int follow_pointer(struct st_tracked *t, struct st_str lines, struct st_buf *out)
{
    struct st_pointer pointer;
    bool is_whole = false;
    int code = STRATA_OK;
    if (st_pointer_parse(lines, &pointer))
        code = st_pointer_read_bytes(t->s, pointer, out, &is_whole);
    if (code != STRATA_OK || is_whole)
        return code;
    return st_lib_fail(
        t->s, ST_NOT_FOUND,
        "the records lack the bytes of this binary file; a replica that has them sends "
        "them again at its next sync");
}

int st_tracked_bytes_of(struct st_tracked *t, struct st_str lines, unsigned form,
                        struct st_buf *out)
{
    if (st_stored_has_pointer(lines))
        return follow_pointer(t, lines, out);
    if (!st_stored_has_escapes(lines)) {
        st_form_put_on(lines, form, out);
        return out->failed ? st_lib_no_memory(t->s) : STRATA_OK;
    }

    ST_AUTO(st_buf_release) struct st_buf stored = st_buf_new();
    st_form_put_on(lines, form, &stored);
    st_bytes_unescape(st_buf_str(&stored), out);
    return stored.failed || out->failed ? st_lib_no_memory(t->s) : STRATA_OK;
}

int st_tracked_bytes_at(struct st_tracked *t, uint64_t edits, unsigned form, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    int code = st_tracked_file_at(t, edits, 0, &lines);
    return code == STRATA_OK ? st_tracked_bytes_of(t, st_buf_str(&lines), form, out) : code;
}

int st_stored_file_read(strata *s, const char *entity, struct st_stored_file *file,
                        struct st_buf *out)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = {.s = s, .file = st_buf_new()};
    (void)snprintf(t.entity, sizeof t.entity, "%s", entity);
    int code = st_tracked_read(&t);
    if (code != STRATA_OK)
        return code;

    *file = (struct st_stored_file){.was_created = st_tracked_was_created(&t),
                                    .is_deleted = st_tracked_is_deleted(&t),
                                    .is_executable = t.is_executable};
    return st_tracked_bytes_at(&t, t.now.edits, t.now.form, out);
}
