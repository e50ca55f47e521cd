/* new_secrets.c - see new_secrets.h. After any failure fewer secrets are known, so more are held. */
#include "api/files/recording/new_secrets.h"

#include "api/files/list/linked_worktree.h"
#include "api/files/versions/stored_text.h"
#include "api/handle/secret_guard.h"
#include "api/internal/front_sharing.h"
#include "engine/eventual/tracked_text_presence.h"
#include "engine/store/log/lanes.h"

/* Two texts are compared in blocks of this size. Bytes. */
#define BLOCK_SIZE ((size_t)4096)

/* A secret is the same with other line endings, and in UTF-16. */
static size_t checksum_of(struct st_str secret)
{
    ST_AUTO(st_buf_release) struct st_buf plain = st_buf_new();
    for (size_t i = 0; i < secret.n; i++)
        if (secret.p[i] != '\r' && secret.p[i] != '\0')
            st_buf_add_char(&plain, secret.p[i]);
    return (size_t)st_checksum(plain.p, plain.n);
}

void st_secrets_add_known(strata *s, struct st_str text)
{
    for (struct st_found_secret secret; st_secret_next(&text, &secret);)
        *st_map_at(&s->files->known_secrets, checksum_of(secret.text), ST_STR("")) = 1;
}

static bool is_known(const strata *s, const struct st_found_secret *secret)
{
    return st_map_get(&s->files->known_secrets, checksum_of(secret->text), ST_STR("")) != 0;
}

/* --- the secrets in the records --------------------------------------------------------------- */

static void add_stored_text(strata *s, struct st_str stored)
{
    ST_AUTO(st_buf_release) struct st_buf bytes = st_buf_new();
    st_bytes_unescape(stored, &bytes);
    st_secrets_add_known(s, st_buf_str(&bytes));
}

/* The runs have all lines that the file ever had. But a secret may span the lines of several runs. */
static void add_file(strata *s, struct st_str entity)
{
    ST_AUTO(st_document_release) struct st_document file = {0};
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    if (st_document_read(st_index_kv(s->index), entity, UINT64_MAX, st_alloc_libc(), &file) !=
        ST_OK)
        return;

    for (size_t i = 0; i < file.run_count; i++)
        add_stored_text(s, file.runs[i].text);
    if (file.span_count > 1)
        st_document_text(&file, &text);
    add_stored_text(s, st_buf_str(&text));
}

/* For a field of a task, and for the versions that a conflict of a file keeps. */
static void add_values(strata *s, struct st_str entity, struct st_str name)
{
    struct st_attribute values;
    enum st_code code = st_attribute_read(st_index_kv(s->index), entity, name, &s->read, &values);
    for (size_t i = 0; code == ST_OK && i < values.count; i++)
        st_secrets_add_known(s, values.items[i].value);
}

static enum st_code list_attribute(void *names, struct st_str key, struct st_str value)
{
    struct st_str entity, attribute;
    (void)value;
    if (st_key_split(key, &entity, &attribute))
        st_buf_printf(names, "%.*s\n%.*s\n", (int)entity.n, entity.p, (int)attribute.n,
                      attribute.p);
    return ST_OK;
}

/* This reads all shared text, so it runs at most once under a lock, and only for a secret. */
static void add_records(strata *s)
{
    if (s->files->has_recorded_secrets || st_lib_begin(s) != STRATA_OK)
        return;
    s->files->has_recorded_secrets = true;

    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    const struct st_kv *kv = st_index_kv(s->index);
    (void)kv->scan(kv->ctx, ST_STR("f" ST_DOCUMENT_PREFIX), ST_STR(""), list_attribute, &names);
    (void)kv->scan(kv->ctx, ST_STR("f#"), ST_STR(""), list_attribute, &names);
    for (struct st_str rest = st_buf_str(&names); rest.n > 0;) {
        struct st_str entity = st_take_until(&rest, '\n');
        struct st_str attribute = st_take_until(&rest, '\n');
        bool is_file = st_text_starts(entity, ST_DOCUMENT_PREFIX);
        if (is_file && st_str_equal(attribute, ST_STR(ST_DOCUMENT_TEXT)))
            add_file(s, entity);
        else if (!st_text_starts(entity, ST_FILE_DATA_PREFIX))
            add_values(s, entity, attribute);
    }
    st_lib_end(s);
}

bool st_secret_is_shared(strata *s, const struct st_found_secret *secret)
{
    if (!is_known(s, secret))
        add_records(s);
    return is_known(s, secret);
}

/* --- screening -------------------------------------------------------------------------------- */

/* Cuts the common start and end off both texts, except for the context. So the time to screen a
 * small edit does not depend on the size of the file. */
static void keep_changed_part(struct st_str *a, struct st_str *b)
{
    size_t shorter = a->n < b->n ? a->n : b->n;
    size_t start = 0, end = 0;
    while (start + BLOCK_SIZE <= shorter && memcmp(a->p + start, b->p + start, BLOCK_SIZE) == 0)
        start += BLOCK_SIZE;
    while (start + end + BLOCK_SIZE <= shorter &&
           memcmp(a->p + a->n - end - BLOCK_SIZE, b->p + b->n - end - BLOCK_SIZE, BLOCK_SIZE) == 0)
        end += BLOCK_SIZE;

    start = start > ST_SECRET_CONTEXT_SIZE ? start - ST_SECRET_CONTEXT_SIZE : 0;
    end = end > ST_SECRET_CONTEXT_SIZE ? end - ST_SECRET_CONTEXT_SIZE : 0;
    if (start + end == 0)
        return;
    *a = (struct st_str){a->p + start, a->n - start - end};
    *b = (struct st_str){b->p + start, b->n - start - end};
}

/* The place counts, and not what has tracked the file. A further worktree has no directories of its own. */
bool st_path_is_of_whole(strata *s, const char *path)
{
    const struct st_file_entry *e = st_files_entry(s, path);
    bool is_job =
        st_log_is_ephemeral(&s->log); /* it tracks by name what others share as a folder */
    return is_job || (e != NULL && e->is_whole) || st_path_is_in_whole_directory(s, path) ||
           st_files_is_whole_in_main_tree(s, path);
}

bool st_new_secret_find(strata *s, struct st_outgoing_text outgoing, struct st_found_secret *secret)
{
    struct st_str rest = outgoing.text, unrecorded = outgoing.unrecorded;
    keep_changed_part(&rest, &outgoing.shared);
    if (!st_secret_next(&rest, secret))
        return false;
    if (outgoing.path != NULL && !st_lib_has_had_remote(s) &&
        !st_path_is_of_whole(s, outgoing.path))
        return false;

    st_secrets_add_known(s, outgoing.shared);
    do {
        bool stays_here = unrecorded.n > 0 && memmem(unrecorded.p, unrecorded.n, secret->text.p,
                                                     secret->text.n) != NULL;
        if (!stays_here && !st_secret_is_shared(s, secret))
            return true;
    } while (st_secret_next(&rest, secret));
    return false;
}

bool st_secrets_are_shared(strata *s, struct st_str text)
{
    struct st_found_secret secret;
    return st_files_find(s) &&
           !st_new_secret_find(s, (struct st_outgoing_text){.text = text}, &secret);
}

int st_refuse_secret(strata *s, struct st_str text, const struct st_found_secret *secret)
{
    if (text.n == 0)
        return st_lib_fail(s, ST_DENIED,
                           "the change has what looks like %s, so nothing was recorded",
                           secret->kind);

    size_t line = st_line_count((struct st_str){text.p, (size_t)(secret->text.p - text.p) + 1});
    return st_lib_fail(s, ST_DENIED, "line %zu has what looks like %s, so nothing was recorded",
                       line, secret->kind);
}
