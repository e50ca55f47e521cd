/* removal_judge.c - see removal_judge.h. */
#include "api/files/removals/removal_judge.h"

#include "base/util/hash_map.h"

#define REWRITE_LINES_MIN 15

/* A status page gets a new text of some length. A blank template is shorter. */
static bool is_rewritten(const struct st_judged_file *file)
{
    bool has_new_text = file->lines.added >= REWRITE_LINES_MIN;
    return has_new_text && 4 * file->lines.added >= file->lines.removed;
}

/* The size of a program's state varies widely, so a JSON file has to be almost empty. */
static bool has_shrunk(const struct st_judged_file *file)
{
    const char *extension = strrchr(file->path, '.');
    bool is_state = extension != NULL && strcmp(extension, ".json") == 0;
    return (is_state ? 10 : 2) * file->size_after < file->size_before;
}

/* A date or a number in its path makes a file one of a series, whose old ones are deleted. */
static bool is_pruned(const struct st_judged_file *file)
{
    return file->fate == ST_FATE_DELETED && strpbrk(file->path, "0123456789") != NULL;
}

static bool is_gone(const struct st_judged_file *file)
{
    bool lacks_most_lines = 2 * file->lines.removed > file->lines.had;
    if (file->fate == ST_FATE_CUT)
        return lacks_most_lines && has_shrunk(file) && !is_rewritten(file);
    return file->fate == ST_FATE_DELETED;
}

/* Notes from one template share many lines. So a file has not moved unless nearly all have. */
static bool is_lost(const struct st_judged_file *file)
{
    return is_gone(file) && !st_loss_is_moved(file->lines);
}

bool st_loss_is_repaired(struct st_line_loss lines)
{
    return 10 * lines.removed <= lines.had;
}

bool st_loss_is_moved(struct st_line_loss lines)
{
    return lines.missing == 0 || 5 * lines.missing < lines.removed;
}

/* --- folders ---------------------------------------------------------------------------------- */

/* The map counts the files at any depth of each folder, in these scopes. The top is "". */
enum { KEPT, LOST, ON_HOLD, FRESH };

/* Goes from a folder of the path to the next deeper one. False: there is none. */
static bool descend(struct st_str *folder)
{
    const char *slash = strchr(folder->p + folder->n, '/');
    if (slash != NULL)
        folder->n = (size_t)(slash + 1 - folder->p);
    return slash != NULL;
}

static void count_in_folders(struct st_map *counts, const struct st_judged_file *file)
{
    bool is_on_hold = file->fate == ST_FATE_ON_HOLD;
    bool has_left = is_on_hold || is_gone(file);
    struct st_str folder = {file->path, 0};
    do {
        *st_map_at(counts, KEPT, folder) += !has_left && file->fate != ST_FATE_NEW;
        *st_map_at(counts, LOST, folder) += is_lost(file);
        *st_map_at(counts, ON_HOLD, folder) += is_on_hold;
        *st_map_at(counts, FRESH, folder) += has_left && file->is_fresh;
    } while (descend(&folder));
}

static const char *reason_of_folder(const struct st_map *counts, struct st_str folder)
{
    size_t kept = st_map_get(counts, KEPT, folder);
    size_t lost = st_map_get(counts, LOST, folder);
    if (lost < ST_FOLDER_FILES_MIN || st_map_get(counts, FRESH, folder) == 0)
        return NULL;

    /* One `rm -r` may be seen in two parts, of which only the second is put on hold. */
    size_t absent = lost + st_map_get(counts, ON_HOLD, folder);
    bool is_top = folder.n == 0;
    if (kept == 0 && is_top && absent >= ST_WORKSPACE_FILES_MIN)
        return "the whole workspace";
    if (kept == 0 && !is_top)
        return "a whole folder";
    if (absent < ST_MOST_FILES_MIN)
        return NULL;
    if (is_top)
        return absent > kept ? "most of the workspace" : NULL;
    return absent > 4 * kept ? "nearly a whole folder" : NULL;
}

/* A guess may take a file for moved. So the report of a folder has all of its files that are gone. */
static const char *reason_of_file(const struct st_map *counts, const struct st_judged_file *file)
{
    if (!is_gone(file))
        return NULL;

    struct st_str folder = {file->path, 0};
    do {
        const char *reason = reason_of_folder(counts, folder);
        if (reason != NULL)
            return reason;
    } while (descend(&folder));

    bool is_long = file->lines.had >= ST_LONG_FILE_LINES;
    bool is_news = file->is_fresh && !is_pruned(file);
    bool misses_most = 2 * file->lines.missing > file->lines.had;
    return is_news && is_long && misses_most ? "most of a long file" : NULL;
}

bool st_removals_judge(struct st_judged_file *files, size_t count)
{
    struct st_map counts = {0};
    for (size_t i = 0; i < count; i++)
        count_in_folders(&counts, &files[i]);
    for (size_t i = 0; i < count; i++)
        files[i].reason = reason_of_file(&counts, &files[i]);
    return st_map_release(&counts);
}
