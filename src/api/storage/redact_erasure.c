/*
 * redact_erasure.c - the part of a sweep that erases files (api/files/rules/erased_paths.h).
 *
 * All operations on an erased path go. But the parts of a binary file are named after their content, and only its
 * pointers tell whose they are. So a *survey* of the records comes first, and the words
 * "parts:<checksum>-<size>:<ms>:<logical>" record which parts go. Parts with a later time belong to another file.
 */
#include "api/storage/redact_internal.h"

#include "api/files/removals/removal_reports.h"
#include "api/files/rules/erased_paths.h"
#include "api/files/versions/stored_bytes.h"
#include "engine/store/archive/archive.h"
#include "engine/store/log/erasure.h"
#include "engine/store/log/undo_replacements.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* A member has so many bytes of words, and one word more. */
#define MEMBER_SIZE 4000

enum trait_kind { BINARY_CONTENT, TEXT_CHECKSUM, BASE_NAME };

void st_erasures_release(struct st_erasures *x)
{
    st_buf_release(&x->paths);
    (void)st_map_release(&x->names);
    (void)st_map_release(&x->kept_files);
    st_arena_reset(&x->arena);
    free(x->traits);
}

/* Copies the text of a new key. Returns the key's position in the map, from 1. 0: out of memory. */
static size_t intern(struct st_sweep *w, struct st_map *map, size_t scope, struct st_str text)
{
    if (st_map_get(map, scope, text) == 0) {
        const char *copy = st_arena_text(&w->erasures.arena, text);
        size_t position = map->count + 1;
        if (copy != NULL)
            *st_map_at(map, scope, st_str_of(copy)) = position;
        w->set.failed |= copy == NULL || map->failed;
    }
    return st_map_get(map, scope, text);
}

/* Lent until the next call. Without memory, it is a spare one, and the sweep fails. */
static struct st_file_trait *trait_of(struct st_sweep *w, enum trait_kind kind, struct st_str name)
{
    struct st_erasures *x = &w->erasures;
    w->set.failed |= !st_grow(&x->traits, &x->cap, x->names.count + 2, sizeof *x->traits);
    if (w->set.failed)
        return &x->spare;

    x->traits[x->names.count + 1] = (struct st_file_trait){0};
    size_t position = intern(w, &x->names, kind, name);
    return position > 0 ? &x->traits[position] : &x->spare;
}

static void raise_time(struct st_hlc *time, struct st_hlc to)
{
    if (st_hlc_compare(*time, to) < 0)
        *time = to;
}

static bool is_erased_path(const struct st_sweep *w, struct st_str path)
{
    return st_erased_cover(&w->erasures.paths, path) != NULL;
}

static bool is_only_of_erased(const struct st_file_trait *trait)
{
    return trait->is_of_erased && !trait->is_of_kept;
}

/* The header of a save belongs to the edit before it. */
static struct st_str entity_of(const struct st_record *r, size_t index)
{
    bool is_header = r->ops[index].kind == ST_OP_SAVE;
    while (is_header && index > 0 && r->ops[index].kind != ST_OP_EDIT)
        index--;
    return r->ops[index].entity;
}

/* --- the survey ------------------------------------------------------------------------------- */

static struct st_file_trait *note_trait(struct st_sweep *w, struct st_str path,
                                        enum trait_kind kind, struct st_str name)
{
    struct st_file_trait *trait = trait_of(w, kind, name);
    bool is_erased = is_erased_path(w, path);
    trait->is_of_erased |= is_erased;
    trait->is_of_kept |= !is_erased;
    if (!is_erased && kind != BASE_NAME)
        (void)intern(w, &w->erasures.kept_files, st_map_get(&w->erasures.names, kind, name), path);
    return trait;
}

void st_erasures_note_name(struct st_sweep *w, struct st_str path)
{
    struct st_str name = path;
    for (struct st_str rest = path; rest.n > 0;)
        name = st_take_until(&rest, '/');
    (void)note_trait(w, path, BASE_NAME, name);
}

static void note_pointer(struct st_sweep *w, struct st_str path, struct st_str line,
                         struct st_hlc time)
{
    char text[96], name[48];
    struct st_pointer pointer;
    snprintf(text, sizeof text, "%.*s\n", (int)line.n, line.p);
    if (!st_pointer_parse(st_str_of(text), &pointer))
        return;

    snprintf(name, sizeof name, "%016" PRIx64 "-%" PRIu64, pointer.checksum, pointer.size);
    struct st_file_trait *content = note_trait(w, path, BINARY_CONTENT, st_str_of(name));
    content->pointer = st_arena_text(&w->erasures.arena, st_str_of(text));
    w->set.failed |= content->pointer == NULL;
    raise_time(&content->latest, time);
}

/* A filter that erases nothing. */
static bool survey_op(void *arg, const struct st_record *r, size_t index)
{
    struct st_sweep *w = arg;
    const struct st_op *op = &r->ops[index];
    struct st_str name = entity_of(r, index);
    if (st_take_text(&name, ST_FILE_DATA_PREFIX)) {
        raise_time(&trait_of(w, BINARY_CONTENT, name)->latest, r->time);
    } else if (st_take_text(&name, ST_DOCUMENT_PREFIX)) {
        st_erasures_note_name(w, name);
        for (struct st_str rest = op->value; st_stored_has_pointer(rest);)
            note_pointer(w, name, st_take_until(&rest, '\n'), r->time);

        struct st_str digits = st_save_checksum_digits(op);
        uint64_t checksum;
        if (digits.n > 0 && st_parse_hex64(digits.p, &checksum) && checksum != st_checksum("", 0))
            (void)note_trait(w, name, TEXT_CHECKSUM, digits);
    }
    return false;
}

static size_t survey_lines(void *w, char *lines, size_t size)
{
    return st_lines_erase(lines, size, survey_op, w);
}

static int survey_segment(struct st_sweep *w, const char *path, void *arg)
{
    struct st_buf *text = arg;
    int code = st_sweep_read(w, path, 0, text);
    (void)survey_lines(w, text->p, text->n);
    return code;
}

int st_erasures_survey(struct st_sweep *w)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_log *log = &w->s->log;
    int code = st_sweep_each_file(w, st_path_in(log->dir, "log").text, survey_segment, &text);
    if (code == STRATA_OK)
        code = st_lib_log_code(w->s, st_archive_edit(log, survey_lines, w, false));
    return code == STRATA_OK && w->set.failed ? st_lib_no_memory(w->s) : code;
}

/* --- which parts go --------------------------------------------------------------------------- */

void st_erasures_read_parts(struct st_sweep *w, struct st_str words)
{
    while (st_take_text(&words, ST_VOID_PARTS)) {
        struct st_str word = st_take_until(&words, ' ');
        struct st_str name = st_take_until(&word, ':');
        uint64_t ms, logical;
        if (st_take_decimal(&word, INT64_MAX, &ms) && st_take_text(&word, ":") &&
            st_take_decimal(&word, UINT32_MAX, &logical))
            raise_time(&trait_of(w, BINARY_CONTENT, name)->void_until,
                       (struct st_hlc){ms, (uint32_t)logical});
    }
}

bool st_erasures_next_parts(struct st_sweep *w, struct st_buf *words)
{
    const struct st_erasures *x = &w->erasures;
    st_buf_reset(words);
    for (size_t i = 0; i < x->names.count && words->n < MEMBER_SIZE; i++) {
        struct st_file_trait *content = &x->traits[i + 1];
        if (!is_only_of_erased(content) ||
            st_hlc_compare(content->latest, content->void_until) <= 0)
            continue;
        content->void_until = content->latest;
        st_buf_printf(words, ST_VOID_PARTS "%s:%" PRIu64 ":%" PRIu32 " ", x->names.list[i].text.p,
                      content->latest.ms, content->latest.logical);
    }
    w->set.failed |= words->failed;
    return words->n > 0 && !words->failed;
}

/* --- erasing ---------------------------------------------------------------------------------- */

static bool is_erased_entity(struct st_sweep *w, struct st_str name, struct st_hlc time)
{
    if (!st_take_text(&name, ST_FILE_DATA_PREFIX))
        return st_take_text(&name, ST_DOCUMENT_PREFIX) && is_erased_path(w, name);

    /* A dry run and a job record no parts, so they go by their survey. */
    const struct st_file_trait *content = trait_of(w, BINARY_CONTENT, name);
    bool is_surveyed = is_only_of_erased(content) && st_hlc_compare(time, content->latest) <= 0;
    bool is_recorded = content->void_until.ms > 0 && st_hlc_compare(time, content->void_until) <= 0;
    return is_surveyed || is_recorded;
}

static bool is_erased_op(void *arg, const struct st_record *r, size_t index)
{
    struct st_sweep *w = arg;
    struct st_str name = entity_of(r, index);
    if (w->set.failed)
        return false;
    if (st_str_equal(name, ST_STR(ST_DELETIONS_ENTITY)))
        return is_erased_path(w, st_removal_member_path(r->ops[index].value));
    if (!is_erased_entity(w, name, r->time))
        return false;

    if (!st_text_starts(name, ST_FILE_DATA_PREFIX) && st_take_text(&name, ST_DOCUMENT_PREFIX))
        st_redactions_tell(&w->set, "tracked", name, ST_STR(""), 1);
    return true;
}

size_t st_sweep_lines(struct st_sweep *w, char *p, size_t n)
{
    uint64_t told = w->told;
    size_t count = w->erasures.paths.n > 0 ? st_lines_erase(p, n, is_erased_op, w) : 0;
    w->told = told + count; /* parts are no places of their own */
    return count + st_redact_lines(&w->set, p, n);
}

size_t st_sweep_torn_lines(struct st_sweep *w, char *p, size_t n)
{
    static const char key[] = "\"e\":\"";
    size_t count = 0;
    for (struct st_str rest = {p, n}; w->erasures.paths.n > 0 && rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        if (st_line_is_sealed((struct st_str){line.p, (size_t)(rest.p - line.p)}))
            continue;

        for (const char *at = st_text_find(line, key); at != NULL; at = st_text_find(line, key)) {
            line = st_text_from(line, (size_t)(at - line.p) + strlen(key));
            struct st_str fields = line;
            if (is_erased_entity(w, st_take_until(&fields, '"'), (struct st_hlc){0})) {
                memset(p + (line.p - p), ' ', line.n);
                count++;
            }
        }
    }
    return count;
}

/* Such a text is named "<checksum>-<base name>", or "late-.." without any name. */
enum st_aside_owner st_erasures_owner_of(struct st_sweep *w, const char *aside)
{
    struct st_str name = st_str_of(strrchr(aside, '/') + 1);
    bool is_nameless = st_str_equal(st_take_until(&name, '-'), ST_STR("late"));
    const struct st_file_trait *trait = trait_of(w, BASE_NAME, name);
    if (is_only_of_erased(trait) && !w->set.failed)
        return ST_OWNER_ERASED;
    return trait->is_of_erased || is_nameless ? ST_OWNER_UNKNOWN : ST_OWNER_KEPT;
}

/* --- the files that keep something ------------------------------------------------------------ */

static bool has_value(struct st_sweep *w, const struct st_file_trait *content)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_reading(w->s, ST_STR(""));
    return content->pointer != NULL && w->set.count > w->erasures.order_count &&
           st_tracked_bytes_of(&t, st_str_of(content->pointer), 0, &t.file) == STRATA_OK &&
           st_redact_bytes(&w->set, t.file.p, t.file.n) > 0;
}

size_t st_sweep_kept_files(struct st_sweep *w, bool with_copies, const strata_redaction *how)
{
    const struct st_erasures *x = &w->erasures;
    struct st_map named = {0};
    for (size_t i = 0; i < x->kept_files.count; i++) {
        struct st_str path = x->kept_files.list[i].text;
        const struct st_file_trait *trait = &x->traits[x->kept_files.list[i].scope];
        bool is_copy = with_copies && (trait->is_of_erased || trait->void_until.ms > 0);
        if (st_map_get(&named, 0, path) != 0 || !(is_copy || has_value(w, trait)))
            continue;

        *st_map_at(&named, 0, path) = 1;
        const char *advice =
            is_copy
                ? "one of its versions equals an erased one; `strata redact --file` erases it too"
                : "a version of this binary file has it; `strata redact --file` erases all "
                  "versions";
        if (how != NULL)
            how->leftover(how->arg, &(strata_leftover){"file", path.p, advice});
    }
    size_t count = named.count;
    (void)st_map_release(&named);
    return count;
}
