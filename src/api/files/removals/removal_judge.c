/* removal_judge.c - see removal_judge.h. */
#include "api/files/removals/removal_judge.h"

#include "base/util/hash_map.h"
#include "engine/privacy/secret_fields.h"

#include <fnmatch.h>

/* A status page gets a new text of a similar size, but a memory has grown over many saves. The size
 * of a program's state varies widely, so a JSON file has to be almost empty. */
static bool is_more_than_rewritten(const struct st_judged_file *file)
{
    const char *extension = strrchr(file->path, '.');
    if (extension != NULL && strcmp(extension, ".json") == 0)
        return 10 * file->size_after < file->size_before;

    struct st_line_loss lines = file->lines;
    bool is_new_value = lines.had == 1 && lines.added > 0;
    if (is_new_value)
        return false;

    size_t lines_after = lines.had - lines.removed + lines.added;
    bool is_halved = 2 * file->size_after < file->size_before || 2 * lines_after < lines.had;
    bool is_replaced = 10 * lines.removed >= 9 * lines.had;
    return is_halved || (is_replaced && lines.saves >= ST_ACCUMULATED_SAVES);
}

#define YEAR  "20[0-9][0-9]"
#define MONTH "[01][0-9]"
#define DAY   "[0-3][0-9]"

/* Each is matched against the end of a path, from the start of a number on. */
static const char *const dated_names[] = {
    YEAR "[-_.]" MONTH "[!0-9]*",     YEAR MONTH DAY "*",
    YEAR "-[Ww][0-5][0-9]*",          YEAR "/" MONTH "/" DAY "[!0-9]*",
    YEAR "/" MONTH "-" DAY "[!0-9]*", YEAR "-" MONTH "/" DAY "[!0-9]*",
    DAY "[-_.]" DAY "[-_.]" YEAR "*",
};

static bool has_dated_name(const char *path)
{
    for (const char *at = path; *at != '\0'; at++) {
        bool starts_number = st_is_digit(*at) && (at == path || !st_is_digit(at[-1]));
        for (size_t i = 0; starts_number && i < sizeof dated_names / sizeof *dated_names; i++)
            if (fnmatch(dated_names[i], at, FNM_PATHNAME) == 0)
                return true;
    }
    return false;
}

/* A date in its name makes a file one of a series, whose old ones are deleted. */
static bool is_pruned(const struct st_judged_file *file)
{
    return file->fate == ST_FATE_DELETED && has_dated_name(file->path);
}

static bool is_gone(const struct st_judged_file *file)
{
    bool lacks_most_lines = 2 * file->lines.removed > file->lines.had;
    if (file->fate == ST_FATE_CUT)
        return lacks_most_lines && is_more_than_rewritten(file);
    return file->fate == ST_FATE_DELETED;
}

/* Notes from one template share many lines. So a file has not moved unless nearly all have. */
static bool is_lost(const struct st_judged_file *file)
{
    return is_gone(file) && !st_loss_is_moved(file->lines);
}

bool st_loss_is_repaired(struct st_line_loss lines)
{
    return !lines.is_zeroed && 10 * lines.removed <= lines.had;
}

bool st_loss_is_moved(struct st_line_loss lines)
{
    return !lines.is_zeroed && (lines.missing == 0 || 5 * lines.missing < lines.removed);
}

bool st_loss_is_renamed(struct st_line_loss lines)
{
    return !lines.is_zeroed && lines.had > 0 && lines.in_new_files == lines.had;
}

/* The new name of a file that was deleted earlier is not new any more. So any file will do then. */
static bool is_renamed(const struct st_judged_file *file)
{
    bool is_elsewhere = file->lines.had > 0 && file->lines.missing == 0;
    return file->is_fresh ? st_loss_is_renamed(file->lines) : is_elsewhere;
}

/* --- folders ---------------------------------------------------------------------------------- */

/* The map counts the files at any depth of each folder, in these scopes. The top is "". */
enum { UNTOUCHED, SAVED, DELETED, LOST, ON_HOLD, FRESH, JUST_LOST, JUST_MOVED };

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
    bool stays = !has_left && file->fate != ST_FATE_NEW;
    bool has_moved = is_gone(file) && !is_lost(file) && file->lines.had > 0;
    struct st_str folder = {file->path, 0};
    do {
        *st_map_at(counts, file->is_fresh ? SAVED : UNTOUCHED, folder) += stays;
        *st_map_at(counts, DELETED, folder) += file->fate == ST_FATE_DELETED;
        *st_map_at(counts, LOST, folder) += is_lost(file);
        *st_map_at(counts, ON_HOLD, folder) += is_on_hold;
        *st_map_at(counts, FRESH, folder) += has_left && file->is_fresh;
        *st_map_at(counts, JUST_LOST, folder) += is_lost(file) && file->is_fresh;
        *st_map_at(counts, JUST_MOVED, folder) += has_moved && file->is_fresh;
    } while (descend(&folder));
}

static const char *reason_of_folder(const struct st_map *counts, struct st_str folder)
{
    /* Earlier deletions count as the start of an `rm -r`. If the rest has moved, they were not. */
    size_t just_lost = st_map_get(counts, JUST_LOST, folder);
    bool has_moved = st_map_get(counts, JUST_MOVED, folder) > just_lost;
    size_t lost = has_moved ? just_lost : st_map_get(counts, LOST, folder);
    if (lost < ST_FOLDER_FILES_MIN || st_map_get(counts, FRESH, folder) == 0)
        return NULL;

    /* A file that is deleted and written again looks saved. So a few of those prove nothing. */
    size_t saved = st_map_get(counts, SAVED, folder);
    size_t kept = st_map_get(counts, UNTOUCHED, folder) + (saved < lost ? 0 : saved);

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

/* A file that keeps most of its lines and replaces the others was edited, and not written anew. */
static bool is_edited(struct st_line_loss lines)
{
    return !lines.is_zeroed && 2 * lines.removed < lines.had && lines.added >= lines.removed;
}

/* A guess may take a file for moved. So the report of a folder has every file that lacks lines,
 * unless it was renamed or only edited. */
static void judge_by_folder(const struct st_map *counts, struct st_judged_file *file)
{
    bool lacks_lines = file->fate == ST_FATE_DELETED || !st_loss_is_repaired(file->lines);
    if (!lacks_lines || is_renamed(file) || is_edited(file->lines))
        return;
    if (file->is_meant && !is_gone(file))
        return;

    struct st_str folder = {file->path, 0};
    do {
        file->reason = reason_of_folder(counts, folder);
    } while (file->reason == NULL && descend(&folder));

    bool follows_deletion = file->reason != NULL && st_map_get(counts, DELETED, folder) > 0;
    file->is_recreated = follows_deletion && file->fate == ST_FATE_CUT && file->lines.added > 0;
}

/* --- the update ------------------------------------------------------------------------------- */

/* What a file adds to the loss of this update. */
static size_t lines_lost(const struct st_judged_file *file)
{
    bool is_news = file->is_fresh && !is_pruned(file);
    bool misses_most = is_gone(file) && 2 * file->lines.missing > file->lines.had;
    if (!is_news || !misses_most)
        return 0;

    /* Most of a long file is enough by itself. */
    return file->lines.had >= ST_LOST_LINES_MIN ? file->lines.had : file->lines.missing;
}

static void judge_file(const struct st_map *counts, size_t lost_in_all, struct st_judged_file *file)
{
    file->reason = NULL;
    file->is_recreated = false;
    judge_by_folder(counts, file);

    if (file->reason == NULL && file->lines.is_zeroed)
        file->reason = "zeros in place of text";
    if (file->reason == NULL && file->defines_skill && file->fate == ST_FATE_DELETED &&
        is_lost(file))
        file->reason = "a skill";
    if (file->reason == NULL && lost_in_all >= ST_LOST_LINES_MIN && lines_lost(file) > 0)
        file->reason = "many lines in one update";
}

bool st_removals_judge(struct st_judged_file *files, size_t count)
{
    struct st_map counts = {0};
    size_t lost_in_all = 0;
    for (size_t i = 0; i < count; i++) {
        count_in_folders(&counts, &files[i]);
        lost_in_all += lines_lost(&files[i]);
    }
    for (size_t i = 0; i < count; i++)
        judge_file(&counts, lost_in_all, &files[i]);
    return st_map_release(&counts);
}
