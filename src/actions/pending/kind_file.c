/* kind_file.c - the pending items of tracked files that differ from the other replicas, or came back. */
#include "actions/output/escapes_and_times.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/attention.h"
#include "api/internal/front_files.h"
#include "api/internal/front_links.h"
#include "api/internal/operator_notices.h"
#include "base/os/file_io.h"
#include "base/util/text_scan.h"
#include "engine/eventual/tracked_text_presence.h"
#include "engine/privacy/file_names.h"

/* An item about a directory names this many of its files, and counts all. */
#define FILES_NAMED 100

#define ONE_BY_ONE      "To decide one by one, name a file in place of the directory and --only."
#define TAKES_DIRECTORY "With DIR/ in place of the file, an answer covers all such files below it."
#define HOOKS_HELP                                                                                 \
    "With the hooks of `strata init --agents`, Strata need not guess what an agent has read."

/* An item about a join or an offer quotes so many bytes of its lines. */
#define QUOTED_LINES_SIZE 4096

struct file_answer {
    const char *name, *label, *command, *option;
};

static const struct file_wording {
    const char *name, *title, *meanwhile;
    bool by_directory; /* one event hits many files, and one answer settles them */
    struct file_answer answers[2];
} wordings[ST_PROBLEM_KINDS] = {
    [ST_PROBLEM_UNSHARED] =
        {"unshared",
         "cannot be shared",
         "It stays as it is, and its changes are neither sent nor received. Sharing resumes once "
         "you fix the cause.",
         true,
         {{"untrack", "Stop sharing it", "untrack", NULL}}},
    [ST_PROBLEM_RETURNED] = {"returned",
                             "deleted on one replica and edited on another, so it is back",
                             "The file stays, with the edit.",
                             false,
                             {{"keep", "Keep the file", "resolve", "--restore"},
                              {"delete", "Delete it everywhere", "resolve", "--accept"}}},
    [ST_PROBLEM_VANISHED] = {"vanished",
                             "missing here; delete on all replicas?",
                             "The other replicas keep these files. " ONE_BY_ONE,
                             true,
                             {{"restore", "Restore here", "track", NULL},
                              {"delete", "Delete everywhere", "track", "--take"}}},
    [ST_PROBLEM_HELD] =
        {"held",
         "Git replaced it with a version that differs from the shared one",
         "Such a file stays as Git has it, and receives nothing, until it is edited. " ONE_BY_ONE,
         true,
         {{"restore", "Write the shared text", "track", NULL},
          {"take", "Share Git's text", "track", "--take"}}},
    [ST_PROBLEM_MISSING] = {"missing",
                            "deleted here, but edited elsewhere since",
                            "The new lines are in no file here.",
                            false,
                            {{"restore", "Write it again", "track", NULL},
                             {"untrack", "Stop tracking it", "untrack", NULL}}},
    [ST_PROBLEM_VIEW] =
        {"view",
         "a view on another replica, but a plain file here",
         "That replica ignores what is written to it here. Add the view here too: for a queue, "
         "`strata view add queue --adopt`.",
         false,
         {{"untrack", "Stop sharing it", "untrack", NULL}}},
    [ST_PROBLEM_FOLDER] =
        {.name = "folder",
         .title = "has files that cannot be shared",
         .meanwhile = "Those stay local until you fix the cause. The other files are shared."},
    [ST_PROBLEM_MARKERS] = {"markers",
                            "has Git's conflict markers, so it is not shared",
                            "The file stays as it is, and receives nothing. Sharing resumes once "
                            "you remove the markers.",
                            false,
                            {{"restore", "Write the shared text", "track", NULL},
                             {"take", "Share it with the markers", "track", "--take"}}},
    [ST_PROBLEM_OLD_TEXT] =
        {"old",
         "an earlier text is back, perhaps from a backup; share it?",
         "Such a file stays as it is, and receives nothing, until it is edited. " ONE_BY_ONE,
         true,
         {{"restore", "Go back to the shared state", "track", NULL},
          {"take", "Share the earlier text", "track", "--take"}}},
    [ST_PROBLEM_REWRITTEN] = {"rewritten",
                              "written anew while most files are missing; share it?",
                              "The file stays as it is, and the other replicas keep their text.",
                              false,
                              {{"restore", "Write the shared text", "track", NULL},
                               {"take", "Share the new text", "track", "--take"}}},
    [ST_PROBLEM_COMBINED] = {"combined",
                             "combined with the text of a joining replica; keep its lines?",
                             "Every replica has the combined text. " TAKES_DIRECTORY,
                             false,
                             {{"keep", "Keep them", "track", "--with-joined"},
                              {"undo", "Undo the combination", "track", "--without-joined"}}},
    [ST_PROBLEM_OFFERED] = {"offered",
                            "a joining replica has lines that were never shared; add them?",
                            "The shared text is unchanged. " TAKES_DIRECTORY,
                            false,
                            {{"add", "Add them", "track", "--with-joined"},
                             {"leave", "Leave them out", "track", "--without-joined"}}},
    [ST_PROBLEM_SECRET] = {"secret",
                           "may have a secret, so it is not shared",
                           "The file stays as it is, and its changes are neither sent nor "
                           "received. Sharing resumes once you remove the secret.",
                           false,
                           {{"untrack", "Keep the file local", "untrack", NULL},
                            {"allow", "Share it as it is", "track", "--allow-secret"}}},
    [ST_PROBLEM_GUESSED] =
        {"guessed",
         "an entry was dropped or came back, perhaps by mistake; check the file",
         "The file is shared as usual. Strata could not tell which version an edit was made from, "
         "or could not apply all of it. `strata pending --unseen` shows the lines. If you miss "
         "one, reload the file in your editor, and copy the line back.",
         false,
         {{"keep", "It is right now", "track", NULL}}},
    [ST_PROBLEM_UNREADABLE] =
        {"unreadable",
         "an edit is missing, because the version that it was made from was dropped",
         "Sync the replica that made the edit: it then sends the whole text, and this item ends. "
         "Other edits are shared as usual. If that replica is gone, `strata log --all --file PATH` "
         "shows the lines that it added.",
         false,
         {{"take", "Give up that edit", "track", "--take"}}},
    [ST_PROBLEM_TOO_LONG] =
        {"long",
         "too long since two memories were combined, so Claude Code does not load its end",
         "Claude Code loads only the first 200 lines or 25 kB, and the combined file has "
         "more. Shorten the file, or ask Claude to do so; this item then ends.",
         false,
         {{"keep", "Leave it as it is", "track", NULL}}},
    [ST_PROBLEM_FOREIGN] =
        {"foreign",
         "may have the memory of another project, so it is not shared",
         "The folder stays as it is, and notes are neither sent nor received. Before you share it, "
         "remove the other project's notes. If two projects use the folder, rename one of them.",
         false,
         {{"untrack", "Keep it local", "untrack", NULL},
          {"share", "Share it from the next session on", "track", NULL}}},
};

/* ST_PROBLEM_SECRET has two more causes, with the same answers. */
static const struct file_wording hold_wordings[] = {
    {"copy",
     "seems to be a private file under another name, so it is not shared",
     "The file stays as it is, and its text is not sent. A new file stays on hold even after an "
     "edit. If the file was shared before, take the private text out again. `--allow-secret DIR/` "
     "shares every file on hold below DIR/, also those with secrets.",
     false,
     {{"untrack", "Keep the file local", "untrack", NULL},
      {"allow", "Share it as it is", "track", "--allow-secret"}}},
    {"archive",
     "a new archive, which may contain private files, so it is not shared",
     "The file stays on this machine. To keep later archives local too, add a pattern such as "
     "`*.zip` to .gitignore. `--allow-secret DIR/` shares all archives below DIR/, also later "
     "ones.",
     false,
     {{"untrack", "Keep the file local", "untrack", NULL},
      {"allow", "Share it, and later ones that differ only in their numbers", "track",
       "--allow-secret"}}},
};

/* ST_PROBLEM_GUESSED has two more causes, which concern an outdated save. */
static const struct file_wording merged_wording = {
    "merged",
    "a save lacked changes of another writer, so Strata merged it with them; check the file",
    "The file is shared as usual. If the writer meant to remove those lines, remove them again. "
    "`strata pending "
    "--unseen` shows the text as it was saved. " ST_NOTICE_LAPSES " " HOOKS_HELP,
    false,
    {{"keep", "It is right now", "track", NULL}}};
static const struct file_wording offer_wording = {
    "offer",
    "a save has undone changes of another writer, perhaps by mistake; merge them?",
    "The file is shared as usual, without those changes. " HOOKS_HELP,
    false,
    {{"merge", "Merge the changes", "track", "--merge"},
     {"keep", "It is right now", "track", NULL}}};

/* ST_PROBLEM_RETURNED has one more cause. */
static const struct file_wording renamed_wording = {
    "renamed",
    "renamed on one replica and edited on another",
    "Both names stay, and only the old one has the edits. Strata has found the new name by the "
    "text. If that is wrong, keep the file or delete it yourself.",
    false,
    {{"move", "Move the edits to the new name, and remove the old one", "resolve", "--accept"},
     {"keep", "Keep both names", "resolve", "--restore"}}};

/* Collects the evidence of each item, under "<problem> <subject>". */
static int collect(void *items, const struct st_problem_file *file)
{
    const struct file_wording *wording = &wordings[file->problem];
    bool by_directory = wording->by_directory || file->new_path != NULL;
    const char *subject = by_directory && file->directory != NULL ? file->directory : file->path;
    char key[2 * STRATA_NAME_SIZE_MAX];
    (void)snprintf(key, sizeof key, "%s %s", wording->name, subject);

    /* The time is a part of the id, and one update can find several problems of a directory. */
    json_int_t since_ms = (json_int_t)file->since_ms - (file->problem == ST_PROBLEM_HELD) -
                          2 * (json_int_t)(file->problem == ST_PROBLEM_OLD_TEXT);
    if (json_object_get(items, key) == NULL) {
        struct st_pathname path =
            st_path_in(file->root, "%s", strcmp(subject, "./") != 0 ? subject : "");
        json_t *item = json_pack("{s:s,s:o,s:o,s:[],s:i,s:[]}", "problem", wording->name, "path",
                                 out_json_text(path.text, strlen(path.text)), "reason",
                                 out_json_text(file->reason, strlen(file->reason)), "times_ms",
                                 "count", 0, "files");
        if (file->hold != NULL)
            item = out_json_set(item, "hold", json_string(file->hold));
        if (file->guess != NULL)
            item = out_json_set(item, "guess", json_string(file->guess));
        if (file->new_path != NULL)
            item = out_json_set(item, "new_paths", json_array());
        if (file->has_view)
            item = out_json_set(item, "view", json_true());
        if (json_object_set_new(items, key, item) != 0)
            return STRATA_NO_MEMORY;
    }

    json_t *item = json_object_get(items, key);
    json_t *count = json_object_get(item, "count"), *files = json_object_get(item, "files");
    (void)json_integer_set(count, json_integer_value(count) + 1);
    if (json_array_size(files) == FILES_NAMED)
        return STRATA_OK;
    (void)json_array_append_new(json_object_get(item, "times_ms"), json_integer(since_ms));
    if (file->new_path != NULL &&
        json_array_append_new(json_object_get(item, "new_paths"), json_string(file->new_path)) != 0)
        return STRATA_NO_MEMORY;
    return json_array_append_new(files, json_string(file->path)) == 0 ? STRATA_OK
                                                                      : STRATA_NO_MEMORY;
}

/* Replaces the file's item about a deletion. */
static int collect_renamed(void *items, const struct st_problem_file *file)
{
    char key[2 * STRATA_NAME_SIZE_MAX];
    (void)snprintf(key, sizeof key, "%s %s", wordings[file->problem].name, file->path);
    (void)json_object_del(items, key);
    return collect(items, file);
}

/* NULL: the evidence has no such list, or a shorter one. */
static const char *path_at(const json_t *evidence, const char *list, size_t index)
{
    return json_string_value(json_array_get(json_object_get(evidence, list), index));
}

static const struct file_wording *wording_of(const json_t *evidence)
{
    for (size_t i = 0; i < sizeof hold_wordings / sizeof *hold_wordings; i++)
        if (strcmp(hold_wordings[i].name, out_json_get(evidence, "hold")) == 0)
            return &hold_wordings[i];
    if (strcmp(merged_wording.name, out_json_get(evidence, "guess")) == 0)
        return &merged_wording;
    if (strcmp(offer_wording.name, out_json_get(evidence, "guess")) == 0)
        return &offer_wording;
    if (json_object_get(evidence, "new_paths") != NULL)
        return &renamed_wording;

    const struct file_wording *wording = &wordings[ST_PROBLEM_NONE + 1];
    while (wording->name == NULL || strcmp(wording->name, out_json_get(evidence, "problem")) != 0)
        wording++;
    return wording;
}

struct cause_search {
    const char *member; /* of the file's presence */
    struct found_case *item;
    bool is_rename; /* its answer means more than that to a deletion, so it needs another id */
    bool is_found;
};

static int note_cause(void *arg, const strata_event *e)
{
    struct cause_search *search = arg;
    if (e->kind != STRATA_ADD)
        return search->is_found; /* what is older belongs to an earlier item */
    if (st_text_starts(st_str_of(e->value), search->member)) {
        case_add_write(search->item, e->time_ms + search->is_rename);
        search->is_found = true;
    }
    return 0;
}

/* Each replica notices some problems at its own time. So the record that has caused one dates it. */
static int date_if_shared(strata *s, struct found_case *c)
{
    static const char *const members[ST_PROBLEM_KINDS] = {
        [ST_PROBLEM_RETURNED] = ST_PRESENCE_DELETED,
        [ST_PROBLEM_COMBINED] = ST_PRESENCE_COMBINED,
        [ST_PROBLEM_OFFERED] = ST_PRESENCE_OFFERED,
    };
    struct cause_search search = {.item = c,
                                  .is_rename = wording_of(c->evidence) == &renamed_wording};
    for (size_t i = 0; i < ST_PROBLEM_KINDS; i++)
        if (members[i] != NULL && out_json_has(c->evidence, "problem", wordings[i].name))
            search.member = members[i];
    if (search.member == NULL)
        return STRATA_OK;

    char entity[STRATA_NAME_SIZE_MAX + 1];
    (void)snprintf(entity, sizeof entity, ST_DOCUMENT_PREFIX "%s",
                   path_at(c->evidence, "files", 0));
    return st_recent_history(s, entity, ST_DOCUMENT_PRESENCE, note_cause, &search);
}

static json_t *title_of(const char *subject, const json_t *evidence)
{
    json_int_t count = json_integer_value(json_object_get(evidence, "count"));
    const char *first = path_at(evidence, "files", 0),
               *new_path = path_at(evidence, "new_paths", 0);
    const char *what = wording_of(evidence)->title;
    if (count > 1)
        return out_json_line("%lld files of %s: %s", count, subject, what);
    if (new_path != NULL)
        return out_json_line("%s -> %s: %s", first, new_path, what);
    return out_json_line("%s: %s", first, what);
}

static int add_item(struct case_search *all, const char *subject, json_t *evidence)
{
    json_auto_t *times_ms = json_incref(json_object_get(evidence, "times_ms"));
    uint64_t since_ms = (uint64_t)json_integer_value(json_array_get(times_ms, 0));
    (void)json_object_del(evidence, "times_ms");

    int code = case_add(all, CASE_FILE, NULL, subject, since_ms, title_of(subject, evidence),
                        json_incref(evidence));
    if (code == STRATA_OK)
        code = date_if_shared(all->s, case_last(all));

    /* The first file dates the item, and each may have been the first. */
    for (size_t i = 0; code == STRATA_OK && i < json_array_size(times_ms); i++)
        case_alias(case_last(all), subject,
                   (uint64_t)json_integer_value(json_array_get(times_ms, i)));
    return code;
}

/* The files that are on hold for a secret, and the deepest folder that has them all. */
struct secret_holds {
    size_t count;
    struct st_pathname folder;
    bool has_other_cause; /* then an answer for all would share more than it says */
};

static int add_hold(void *arg, const struct st_problem_file *file)
{
    struct secret_holds *holds = arg;
    if (file->problem != ST_PROBLEM_SECRET)
        return STRATA_OK;

    struct st_pathname path = st_path_in(file->root, "%s", file->path);
    holds->has_other_cause |= file->hold != NULL;
    if (holds->count++ == 0)
        holds->folder = path;
    size_t size = 0;
    for (size_t i = 0; path.text[i] != '\0' && path.text[i] == holds->folder.text[i]; i++)
        size = path.text[i] == '/' ? i + 1 : size;
    holds->folder.text[size] = '\0';
    return STRATA_OK;
}

/* If several files are on hold for a secret, each item names the folder for an answer about all. */
static int note_all_holds(strata *s, json_t *items)
{
    struct secret_holds holds = {0};
    int code = st_problem_file_each(s, add_hold, &holds);
    if (holds.count < 2 || holds.has_other_cause)
        return code;

    json_auto_t *all = json_pack("{s:I,s:o}", "count", (json_int_t)holds.count, "path",
                                 out_json_text(holds.folder.text, strlen(holds.folder.text)));
    for (void *at = json_object_iter(items); at != NULL; at = json_object_iter_next(items, at))
        if (wording_of(json_object_iter_value(at)) == &wordings[ST_PROBLEM_SECRET])
            (void)json_object_set(json_object_iter_value(at), "all", all);
    return code;
}

int file_cases_find(struct case_search *all)
{
    json_auto_t *items = json_object();
    int code = st_problem_file_each(all->s, collect, items);
    if (code == STRATA_OK && json_object_size(items) > 0)
        code = st_renamed_file_each(all->s, collect_renamed, items);
    if (code == STRATA_OK)
        code = unreceived_cases_find(all, items);
    if (code == STRATA_OK)
        code = privacy_cases_find(all);
    if (code == STRATA_OK)
        code = outdated_cases_find(all);
    if (code == STRATA_OK && json_object_size(items) > 1)
        code = note_all_holds(all->s, items);
    for (void *at = json_object_iter(items); at != NULL && code == STRATA_OK;
         at = json_object_iter_next(items, at))
        code = add_item(all, strchr(json_object_iter_key(at), ' ') + 1, json_object_iter_value(at));
    return code;
}

void case_show_files(strata *s, struct found_case *c)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    const json_t *files = json_object_get(c->evidence, "files");
    for (size_t i = 0; i < json_array_size(files); i++) {
        const char *new_path = path_at(c->evidence, "new_paths", i);
        st_buf_add_text(&names, st_path_as_seen(s, path_at(c->evidence, "files", i)).text);
        if (new_path != NULL)
            st_buf_printf(&names, " -> %s", st_path_as_seen(s, new_path).text);
        st_buf_add_char(&names, '\n');
    }

    c->failed |= names.failed;
    if (!names.failed && json_array_size(files) > 1)
        case_show(c, "files", names.p);
}

static void show_lines(struct found_case *c, struct st_str lines)
{
    ST_AUTO(st_buf_release) struct st_buf quote = st_buf_new();
    struct st_str start = st_text_cut(lines, QUOTED_LINES_SIZE);
    st_buf_printf(&quote, "%.*s%s", (int)start.n, start.p, start.n < lines.n ? "..." : "");
    case_show(c, "lines", quote.failed ? "" : quote.p);
}

static int show_offered_lines(strata *s, struct found_case *c)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    int code = st_offer_lines(s, c->subject, &lines);
    if (code == STRATA_OK && lines.n > 0)
        show_lines(c, st_buf_str(&lines));
    return code;
}

static int show_joined_lines(strata *s, struct found_case *c)
{
    struct st_join_lines join = {st_buf_new(), st_buf_new()};
    int code = st_join_lines(s, c->subject, &join);
    if (code == STRATA_OK && join.lines.n > 0) {
        case_show(c, "joined", join.replicas.p);
        show_lines(c, st_buf_str(&join.lines));
    }
    st_buf_release(&join.replicas);
    st_buf_release(&join.lines);
    return code;
}

static void offer_all_holds(struct found_case *c, const json_t *all)
{
    char label[80];
    (void)snprintf(label, sizeof label, "Share all %lld such files as they are",
                   json_integer_value(json_object_get(all, "count")));
    struct case_call call = {
        {"track"}, {"--allow-secret"}, out_json_get(all, "path"), .unguarded = true};
    case_offer(c, (struct case_answer[]){{"allow-all", label, call, .terminal = true}, {0}});
}

int file_case_describe(strata *s, struct found_case *c)
{
    if (strcmp(out_json_get(c->evidence, "problem"), "ignored") == 0)
        return ignored_case_describe(s, c);
    if (strcmp(out_json_get(c->evidence, "problem"), "owner") == 0)
        return owner_case_describe(s, c);
    if (strcmp(out_json_get(c->evidence, "problem"), "unreceived") == 0)
        return unreceived_case_describe(c);
    if (strcmp(out_json_get(c->evidence, "problem"), "outdated") == 0)
        return outdated_case_describe(c);

    const struct file_wording *wording = wording_of(c->evidence);
    case_show(c, "reason", out_json_get(c->evidence, "reason"));
    case_show_files(s, c);

    bool is_join =
        wording == &wordings[ST_PROBLEM_COMBINED] || wording == &wordings[ST_PROBLEM_OFFERED];
    int code = is_join ? show_joined_lines(s, c) : STRATA_OK;
    if (wording == &offer_wording)
        code = show_offered_lines(s, c);
    if (code != STRATA_OK)
        return code;

    /* With the whole path, an answer works from any directory of the worktree. */
    const char *path = out_json_get(c->evidence, "path");
    struct st_pathname seen = st_path_as_seen(s, c->subject);
    bool may_have_link_in_way = wording == &wordings[ST_PROBLEM_UNSHARED];
    if (seen.text[0] == '/' && !may_have_link_in_way)
        path = seen.text;
    for (size_t i = 0; i < 2 && wording->answers[i].name != NULL; i++) {
        const struct file_answer *a = &wording->answers[i];
        if (json_object_get(c->evidence, "view") != NULL && strcmp(a->command, "untrack") == 0)
            continue;

        struct case_call call = {{a->command}, {a->option}, path, .unguarded = true};
        bool is_by_id = strcmp(a->command, "resolve") == 0;
        if (is_by_id)
            call.subject = out_json_get(c->json, "id");

        /* Other files of the directory may have other items. */
        if (wording->by_directory && !may_have_link_in_way && out_ends_with(path, "/")) {
            const char **option = &call.options[a->option != NULL];
            option[0] = "--only";
            option[1] = wording->name;
        }

        bool combines = i == 0 && wording == &wordings[ST_PROBLEM_REWRITTEN] &&
                        st_name_is_one_of(st_str_of(c->subject), ST_LINKED_INDEX_PATTERN);
        const char *label = combines ? "Keep the lines of both" : a->label;
        case_offer(c, (struct case_answer[]){{a->name, label, call, .terminal = !is_by_id}, {0}});
    }
    if (json_object_get(c->evidence, "all") != NULL)
        offer_all_holds(c, json_object_get(c->evidence, "all"));
    case_say_meanwhile(c, wording->meanwhile);
    return STRATA_OK;
}
