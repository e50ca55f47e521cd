/* kind_unreceived.c - the pending items of shared files that this machine lacks: one item for each cause. */
#include "actions/output/escapes_and_times.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/absent_files.h"
#include "base/os/file_io.h"
#include "base/util/text_scan.h"

/* An answer names its files, so that it accepts none that came later. Further files wait for the next answer. */
#define ANSWERED_FILES_MAX 100

static const struct unreceived_wording {
    const char *cause, *title, *accept, *meanwhile;
} unreceived_wordings[ST_UNRECEIVED_CAUSES] = {
    [ST_UNRECEIVED_UNASKED] = {"consent", "shared, but not written here without your consent",
                               "Write here",
                               "This machine is not up to date. You can answer for fewer files. "
                               "`strata track DIR/ --all` accepts a folder "
                               "with its later files, and shares those that it has here."},
    [ST_UNRECEIVED_PRIVATE] = {"private", "shared, but a private file here has the same name",
                               "Share the private text too, and merge",
                               "The private file stays as it is. To get only the shared text, move "
                               "yours out of the folder before you accept."},
    [ST_UNRECEIVED_HINDERED] = {"obstacle", "shared, but cannot be written here",
                                "Try again, after you have fixed the cause",
                                "This machine is not up to date until you fix the cause."},
};

struct unreceived_items {
    json_t *other_items;
    struct unreceived_item {
        json_t *files, *paths, *reasons, *aliases;
        json_int_t count;
        uint64_t since_ms;
    } by_cause[ST_UNRECEIVED_CAUSES];
};

/* That item is about the file, or about a link in its way. */
static bool has_other_item(const json_t *other_items, const char *path)
{
    json_auto_t *key = json_sprintf("unshared %s", path);
    const char *text = json_string_value(key);
    for (size_t size = json_string_length(key); size > 0; size--) {
        bool ends_name = text[size] == '\0' || text[size - 1] == '/';
        if (ends_name && json_object_getn(other_items, text, size) != NULL)
            return true;
    }
    return false;
}

static void collect_unreceived(void *arg, const struct st_unreceived_file *file)
{
    struct unreceived_items *items = arg;
    struct unreceived_item *item = &items->by_cause[file->cause];
    if (has_other_item(items->other_items, file->path))
        return;

    if (item->count == 0)
        *item = (struct unreceived_item){json_array(), json_array(), json_array(), json_array(),
                                         .since_ms = file->since_ms};
    if (++item->count > ANSWERED_FILES_MAX)
        return;

    /* The first file names the item, and each may have been the first. */
    item->aliases =
        out_json_append(item->aliases, case_id_json(CASE_FILE, file->path, file->since_ms));

    struct st_pathname path = st_path_in(file->root, "%s", file->path);
    item->files = out_json_append(item->files, out_json_text(file->path, strlen(file->path)));
    item->paths = out_json_append(item->paths, out_json_text(path.text, strlen(path.text)));
    item->reasons =
        out_json_append(item->reasons, out_json_text(file->reason, strlen(file->reason)));
}

int unreceived_cases_find(struct case_search *all, json_t *other_items)
{
    struct unreceived_items items = {.other_items = other_items};
    st_unreceived_each(all->s, collect_unreceived, &items);
    int code = STRATA_OK;
    for (size_t i = 0; i < ST_UNRECEIVED_CAUSES; i++) {
        const struct unreceived_item *item = &items.by_cause[i];
        if (item->count == 0)
            continue;

        json_auto_t *aliases = item->aliases;
        json_t *evidence =
            json_pack("{s:s,s:s,s:O,s:O,s:I,s:o,s:o,s:o}", "problem", "unreceived", "cause",
                      unreceived_wordings[i].cause, "path", json_array_get(item->paths, 0),
                      "reason", json_array_get(item->reasons, 0), "count", item->count, "files",
                      item->files, "paths", item->paths, "reasons", item->reasons);
        if (evidence == NULL)
            return STRATA_NO_MEMORY;

        const char *first = json_string_value(json_array_get(item->files, 0)),
                   *what = unreceived_wordings[i].title;
        json_t *title = item->count == 1
                            ? out_json_line("%s: %s", first, what)
                            : out_json_line("%s and %lld more: %s", first, item->count - 1, what);
        if (case_add(all, CASE_FILE, NULL, first, item->since_ms, title, evidence) != STRATA_OK)
            code = STRATA_NO_MEMORY;
        else
            (void)json_array_extend(case_last(all)->aliases, aliases);
    }
    return code;
}

/* Each later file of a dot folder would need consent again. */
static void offer_to_decline_folder(struct found_case *c)
{
    const char *path = out_json_get(c->evidence, "path");
    const char *dot = strstr(path + strlen(path) - strlen(c->subject) - 1, "/.");
    const char *end = dot != NULL ? strchr(dot + 1, '/') : NULL;
    if (end == NULL)
        return;

    json_auto_t *folder = json_pack("[s%]", path, (size_t)(end + 1 - path));
    struct case_call call = {{"untrack"}, .subject = "", .unguarded = true, .operands = folder};
    const char *label = "Decline the folder, also its later files";
    case_offer(c, (struct case_answer[]){{"untrack-folder", label, call, .terminal = true}, {0}});
}

int unreceived_case_describe(struct found_case *c)
{
    const struct unreceived_wording *wording = unreceived_wordings;
    while (strcmp(wording->cause, out_json_get(c->evidence, "cause")) != 0)
        wording++;

    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    const json_t *files = json_object_get(c->evidence, "files"),
                 *reasons = json_object_get(c->evidence, "reasons");
    for (size_t i = 0; i < json_array_size(files); i++)
        st_buf_printf(&lines, "%s (%s)\n", json_string_value(json_array_get(files, i)),
                      json_string_value(json_array_get(reasons, i)));
    case_show(c, "files", st_buf_text(&lines));

    json_t *paths = json_object_get(c->evidence, "paths");
    struct case_call accept = {{"track"}, .subject = "", .unguarded = true, .operands = paths};
    struct case_call decline = {{"untrack"}, .subject = "", .unguarded = true, .operands = paths};
    if (wording == &unreceived_wordings[ST_UNRECEIVED_HINDERED])
        accept = (struct case_call){{"sync"}, .subject = "", .unguarded = true};
    case_offer(c, (struct case_answer[]){
                      {"untrack", "Do without, on this machine", decline, .terminal = true},
                      {"accept", wording->accept, accept, .terminal = true},
                      {0}});
    if (wording == &unreceived_wordings[ST_UNRECEIVED_UNASKED])
        offer_to_decline_folder(c);
    case_say_meanwhile(c, wording->meanwhile);
    return STRATA_OK;
}
