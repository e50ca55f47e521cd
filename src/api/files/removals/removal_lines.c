/* removal_lines.c - counts the lines that a removal took from a file, and looks for them elsewhere. */
#include "api/files/removals/removal_lines.h"

#include "api/files/disk/replacing.h"
#include "api/files/versions/line_words.h"
#include "api/files/versions/stored_text.h"

/* Where a line was found. A higher value replaces a lower one. */
enum { MISSING = 1, IN_OLD_FILE, IN_NEW_FILE };

/* Adds the lines to the map, as missing. */
static void note_lines(struct st_map *lines, struct st_str text)
{
    struct st_str words;
    for (struct st_str rest = text; st_line_words_next(&rest, &words);)
        *st_map_at(lines, 0, words) = MISSING;
}

bool st_removal_count_lines(struct st_removal_texts *texts)
{
    struct st_str now = st_buf_str(&texts->now), undone = st_buf_str(&texts->undone);
    struct st_line_loss *lines = &texts->lines;
    bool counted = st_lines_count_lacking(undone, ST_STR(""), &lines->had) &&
                   st_lines_count_lacking(undone, now, &lines->removed) &&
                   st_lines_count_lacking(now, undone, &lines->added);
    lines->missing = lines->removed;

    size_t zero_count = st_stored_zero_count(undone);
    bool damages_text = lines->removed > 0 || (undone.n > 0 && zero_count == 0);
    lines->is_zeroed = damages_text && st_stored_zero_count(now) > zero_count;
    return counted;
}

/* Marks the lines of the map that the file has, and returns how many of them were missing. A file that cannot be
 * read has none. */
static size_t find_lines_in(strata *s, const struct st_file_entry *e, struct st_map *wanted)
{
    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new();
    char path[ST_PATH_SIZE];
    if (st_files_path(s, e->path, path) != STRATA_OK ||
        st_files_read(s, path, &file, NULL) != STRATA_OK)
        return 0;

    size_t place = e->is_new ? IN_NEW_FILE : IN_OLD_FILE, found_count = 0;
    struct st_str words;
    for (struct st_str rest = st_buf_str(&file); st_line_words_next(&rest, &words);) {
        size_t known = st_map_get(wanted, 0, words);
        found_count += known == MISSING;
        if (known != 0 && known < place)
            *st_map_at(wanted, 0, words) = place;
    }
    return found_count;
}

static bool is_searched(const struct st_file_entry *e)
{
    return (e->kind == ST_ENTRY_FILE || e->kind == ST_ENTRY_VIEW) && !e->is_dropped;
}

/* Under this lock. Views are few, so they always count. */
static bool has_changed(const struct st_file_entry *e)
{
    return e->kind == ST_ENTRY_VIEW || e->is_new || e->file.may_be_unstaged;
}

/* Moved lines are usually in the changed files. So the others are read only for the lines that those lack. */
static void find_lines(strata *s, enum st_removal_search search, struct st_map *wanted)
{
    const struct st_file_list *r = &s->files->registry;
    size_t found_count = 0;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (is_searched(e) && has_changed(e))
            found_count += find_lines_in(s, e, wanted);
    if (found_count == 0 && search == ST_SEARCH_AGAIN)
        return;

    for (size_t i = 0; i < r->count && found_count < wanted->count; i++)
        if (is_searched(&r->list[i]) && !has_changed(&r->list[i]))
            found_count += find_lines_in(s, &r->list[i], wanted);
}

int st_removals_search_files(strata *s, enum st_removal_search search,
                             struct st_removal_texts *texts, size_t count)
{
    struct st_map wanted = {0};
    for (size_t i = 0; i < count; i++)
        note_lines(&wanted, st_buf_str(&texts[i].undone));
    find_lines(s, search, &wanted);

    for (size_t i = 0; i < count; i++) {
        struct st_str words;
        size_t missing = 0;
        for (struct st_str rest = st_buf_str(&texts[i].undone);
             st_line_words_next(&rest, &words);) {
            size_t place = st_map_get(&wanted, 0, words);
            missing += place == MISSING;
            texts[i].lines.in_new_files += place == IN_NEW_FILE;
        }
        if (missing < texts[i].lines.missing)
            texts[i].lines.missing = missing;
    }
    return st_map_release(&wanted) ? STRATA_OK : st_lib_no_memory(s);
}
