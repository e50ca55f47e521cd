/* git_listings.c - see git_listings.h. */
#include "api/files/git/git_listings.h"

#include "base/git/git_reflog.h"
#include "base/util/text_scan.h"
#include "engine/core/record.h"

/* Two moves within a second can have equal entries, so a name covers several. */
#define NAMING_ENTRIES 3

static uint64_t take_number(struct st_str *text, char separator)
{
    uint64_t number = 0;
    struct st_str digits = st_take_until(text, separator);
    (void)st_take_decimal(&digits, UINT32_MAX, &number);
    return number;
}

/* An entry is "COMMIT HEAD@{TIME} MESSAGE". */
bool st_head_move_take(struct st_str *listing, struct st_head_move *out)
{
    if (listing->n == 0)
        return false;

    struct st_str behind = *listing;
    for (int i = 0; i < NAMING_ENTRIES; i++)
        (void)st_take_until(&behind, '\0');
    out->name = st_checksum(listing->p, listing->n - behind.n) | 1;

    struct st_str entry = st_take_until(listing, '\0');
    out->commit = st_take_until(&entry, ' ');
    (void)st_take_until(&entry, '{');
    out->time_s = take_number(&entry, ' ');

    enum st_git_move kind = st_git_move_of(entry.n > 0 ? entry.p : "");
    out->reads_files = st_git_move_reads_files(entry);
    out->is_reset = kind == ST_GIT_MOVE_RESETS;
    out->is_rebase = kind == ST_GIT_MOVE_COPIES;
    out->is_switch = kind == ST_GIT_MOVE_SWITCHES;
    struct st_str action = st_take_until(&entry, ':');
    out->is_landing = st_str_equal(action, ST_STR("strata land"));
    out->is_automatic =
        st_text_find(action, "(pick)") != NULL || st_text_starts(entry, " Merge made by ");
    out->makes_commit = st_git_move_makes_commit(kind);
    return true;
}

static void read_commit(struct st_str line, struct st_commit_change *out)
{
    out->commit = st_take_until(&line, ' ');
    out->committed_s = take_number(&line, ' ');
    out->commit_key = st_checksum(line.p, line.n);
    out->authored_s = take_number(&line, ' ');
    out->author = st_take_until(&line, '\t');
}

/* Takes one word for each parent, and returns the first. */
static struct st_str take_parents(struct st_str *line, size_t count)
{
    struct st_str first = st_take_until(line, ' ');
    for (size_t i = 1; i < count; i++)
        (void)st_take_until(line, ' ');
    return first;
}

/* The line has a colon for each parent, then the modes, and then the blobs. */
static void read_change(struct st_str line, struct st_commit_change *out)
{
    out->key = st_checksum(line.p, line.n) ^ st_checksum(out->path.p, out->path.n);

    size_t parent_count = 0;
    while (st_take_text(&line, ":"))
        parent_count++;
    struct st_str old_mode = take_parents(&line, parent_count);
    struct st_str new_mode = st_take_until(&line, ' ');
    struct st_str old_blob = take_parents(&line, parent_count);
    struct st_str new_blob = st_take_until(&line, ' ');

    out->is_merge = parent_count > 1;
    out->from = st_text_starts(old_mode, "100") ? old_blob : ST_STR("");
    out->to = st_text_starts(new_mode, "100") ? new_blob : ST_STR("");
    out->was_executable = st_text_starts(old_mode, "1007");
    out->is_executable = st_text_starts(new_mode, "1007");
}

bool st_commit_change_take(struct st_str *listing, struct st_commit_change *out)
{
    while (listing->n > 0) {
        struct st_str line = st_take_until(listing, '\0');
        (void)st_take_text(&line, "\n");
        if (st_text_starts(line, ":")) {
            out->path = st_take_until(listing, '\0');
            read_change(line, out);
            return true;
        }
        if (line.n > 0)
            read_commit(line, out);
    }
    return false;
}

/* An entry is "MODE BLOB STAGE\tPATH", a NUL, and indented lines. */
bool st_index_file_take(struct st_str *listing, struct st_index_file *out)
{
    if (listing->n == 0)
        return false;

    struct st_str entry = st_take_until(listing, '\0');
    (void)st_take_until(&entry, ' ');
    out->blob = st_take_until(&entry, ' ');
    out->is_unmerged = take_number(&entry, '\t') != 0;
    out->path = entry;

    out->ctime_ns = 0;
    while (st_text_starts(*listing, " ")) {
        struct st_str line = st_take_until(listing, '\n');
        if (!st_take_text(&line, "  ctime: "))
            continue;
        uint64_t seconds = take_number(&line, ':');
        out->ctime_ns = (int64_t)(seconds * 1000 * ST_NS_PER_MS + take_number(&line, '\n'));
    }
    return true;
}
