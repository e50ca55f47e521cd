/* search_output.c - shows a match so that the words which were found can be seen. */
#include "actions/output/search_output.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/json.h"
#include "base/util/text_scan.h"

/* Of a longer line or value, only so much around the first word is shown. Bytes. */
#define EXCERPT_SIZE 400

static bool is_tracked_file(const strata_attribute *a)
{
    return strata_entity_kind(a->entity) == STRATA_ENTITY_DOCUMENT;
}

static void put_mark(FILE *f, const strata_match *match)
{
    if (match->partial)
        (void)fputs("[partial] ", f);
}

static void put_excerpt(FILE *f, const strata_match_line *line)
{
    struct st_str text = {line->text, line->size};
    if (text.n > EXCERPT_SIZE && line->offset > EXCERPT_SIZE / 2) {
        text = st_text_from(text, st_text_cut(text, line->offset - EXCERPT_SIZE / 2).n);
        (void)fputs("...", f);
    }
    out_put_text(f, text.p, text.n, EXCERPT_SIZE);
}

/* "file:MEMORY.md:12: TEXT", as grep prints it, or "api notes, line 12: TEXT". */
static void put_line(FILE *f, const strata_attribute *a, const strata_match_line *line)
{
    out_put_name(f, a->entity);
    if (is_tracked_file(a)) {
        (void)fprintf(f, ":%zu: ", line->number);
    } else {
        (void)fputc(' ', f);
        out_put_name(f, a->attribute);
        (void)fprintf(f, ", line %zu: ", line->number);
    }
    put_excerpt(f, line);
}

static void put_lines(FILE *f, uint64_t now_ms, const strata_match *match)
{
    const strata_attribute *a = match->attribute;
    for (size_t i = 0; i < match->line_count; i++) {
        put_mark(f, match);
        put_line(f, a, &match->lines[i]);

        /* The lines of a tracked file have their own authors, which `blame` names. */
        if (!is_tracked_file(a)) {
            (void)fputs(" (", f);
            out_put_origin(f, now_ms, a->shown->agent, a->shown->replica, a->shown->time_ms, false);
            (void)fputc(')', f);
        }
        if (a->pending)
            (void)fputs(" [pending: see strata pending]", f);
        (void)fputc('\n', f);
    }

    if (match->more_line_count > 0) {
        put_mark(f, match);
        out_put_name(f, a->entity);
        (void)fprintf(f, ": and %zu more matching %s\n", match->more_line_count,
                      match->more_line_count == 1 ? "line" : "lines");
    }
}

/* Each member has a line of its own, which needs the mark too. */
static void put_items(FILE *f, uint64_t now_ms, const strata_match *match)
{
    const strata_attribute *a = match->attribute;
    size_t value_count = 0;
    while (value_count < a->count && a->items[value_count].kind != STRATA_ITEM_MEMBER)
        value_count++;

    strata_attribute part = *a;
    part.count = value_count;
    if (a->shown != NULL)
        put_mark(f, match);
    out_put_attribute(f, now_ms, &part);

    for (size_t i = value_count; i < a->count; i++) {
        part.items = &a->items[i];
        part.count = 1;
        put_mark(f, match);
        out_put_attribute(f, now_ms, &part);
    }
}

void out_put_match(FILE *f, uint64_t now_ms, const strata_match *match)
{
    const strata_attribute *a = match->attribute;
    bool in_lines =
        match->line_count > 0 && (is_tracked_file(a) || a->shown->value_size > EXCERPT_SIZE);
    if (in_lines)
        put_lines(f, now_ms, match);
    else
        put_items(f, now_ms, match);
}

static json_t *lines_json(const strata_match *match)
{
    json_auto_t *list = json_array();
    for (size_t i = 0; i < match->line_count; i++) {
        const strata_match_line *line = &match->lines[i];
        json_t *entry = json_pack("{s:I,s:s%}", "number", (json_int_t)line->number, "text",
                                  line->text, line->size);
        if (json_array_append_new(list, entry) != 0)
            return NULL;
    }
    return json_incref(list);
}

json_t *out_json_match(const strata_match *match)
{
    json_auto_t *o = out_json_attribute(match->attribute);
    int failed = json_object_set_new(o, "partial", json_boolean(match->partial));
    if (is_tracked_file(match->attribute)) {
        json_int_t more = (json_int_t)match->more_line_count;
        failed |= json_object_set_new(o, "lines", lines_json(match));
        failed |= json_object_set_new(o, "more_lines", json_integer(more));
    }
    return failed == 0 ? json_incref(o) : NULL;
}
