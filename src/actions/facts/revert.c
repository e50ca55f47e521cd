/* revert.c - the action `revert`. */
#include "actions/facts/take_back.h"
#include "actions/output/author_filter.h"
#include "api/internal/front_files.h"
#include "api/internal/front_links.h"

static const struct param param_file = {
    .name = "file",
    .placeholder = "PATH",
    .type = PARAM_WORD,
    .traits = PARAM_LIST,
};
static const struct param param_author = {
    .name = "by",
    .option = "--by",
    .placeholder = "NAME",
    .help = OUT_BY_HELP,
    .type = PARAM_WORD,
};
static const struct param param_from = {
    .name = "since",
    .option = "--since",
    .placeholder = "T",
    .help = "take back the changes from this time on: 2h, noon, yesterday 18:00",
    .type = PARAM_PAST,
};
static const struct param param_up_to = {
    .name = "until",
    .option = "--until",
    .placeholder = "T",
    .help = "only up to this time",
    .type = PARAM_PAST_END,
};
static const struct param param_back_to = {
    .name = "to",
    .option = "--to",
    .placeholder = "T",
    .help = "the time of the text that comes back: 2h, 12:27, or as `strata log` prints it",
    .type = PARAM_PAST_END,
};
static const struct param param_dry_run = {
    .name = "dry_run",
    .option = "--dry-run",
    .help = "list what would change, and change nothing",
    .type = PARAM_FLAG,
};
static const struct param param_only_deleted = {
    .name = "deleted",
    .option = "--deleted",
    .help = "only bring back the files that were deleted after T, with their last text",
    .type = PARAM_FLAG,
};

/* --- a list of files -------------------------------------------------------------------------- */

static const char *const change_names[] = {
    [ST_REVERT_RESTORED] = "restored",
    [ST_REVERT_REPLACED] = "reverted",
    [ST_REVERT_KEPT] = "kept",
    [ST_REVERT_DROPPED] = "dropped",
};

static int add_file(void *files, const struct st_reverted_file *file)
{
    json_t *authors = json_array();
    for (struct st_str rest = st_str_of(file->authors); rest.n > 0;) {
        struct st_str author = st_take_until(&rest, '\n');
        authors = out_json_append(authors, out_json_text(author.p, author.n));
    }
    json_t *entry =
        json_pack("{s:s,s:s,s:I,s:I,s:o}", "file", file->path, "change", change_names[file->change],
                  "lines_restored", (json_int_t)file->lines_restored, "lines_replaced",
                  (json_int_t)file->lines_replaced, "authors", authors);
    return json_array_append_new(files, entry) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

static size_t count_files(const json_t *files, enum st_revert_change change)
{
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(files); i++)
        count +=
            strcmp(out_json_get(json_array_get(files, i), "change"), change_names[change]) == 0;
    return count;
}

static int count_vanished(void *count, const struct st_problem_file *file)
{
    *(uint64_t *)count += file->problem == ST_PROBLEM_VANISHED;
    return STRATA_OK;
}

/* Such files do not count as deleted until an operator has answered, so a revert leaves them missing. */
static void note_vanished(struct action_call *call)
{
    uint64_t count = 0;
    if (st_problem_file_each(call->s, count_vanished, &count) == STRATA_OK && count > 0)
        action_note(call,
                    "%s missing only on this machine; to restore such files, see: strata pending",
                    say_count(count, "file is", "files are").text);
}

/* `queue` is the result of taking back the tasks of the queues there; NULL: there are none. */
static int revert_files(struct action_call *call, const char *path, const json_t *queue)
{
    json_auto_t *files = json_array();
    const struct st_revert_request request = {
        .path = path,
        .as_of_ms = action_number(call, &param_back_to, 0),
        .is_dry_run = action_given(call, &param_dry_run),
        .only_deleted = action_given(call, &param_only_deleted),
        .visit = add_file,
        .arg = files,
    };
    int code = st_files_revert(call->s, &request);
    if (code != STRATA_OK && !(code == STRATA_NOT_FOUND && queue != NULL))
        return code;
    note_vanished(call);

    bool differs =
        json_is_true(json_object_get(queue, "changed")) ||
        count_files(files, ST_REVERT_RESTORED) + count_files(files, ST_REVERT_REPLACED) > 0;
    size_t dropped_count = count_files(files, ST_REVERT_DROPPED);
    const char *dropped = action_format(call, "%s cannot go back, because that version was dropped",
                                        say_count(dropped_count, "file", "files").text);
    if (dropped_count > 0 && !differs)
        return action_refuse(
            call, STRATA_NOT_FOUND,
            "nothing was changed; `strata history PATH` lists the versions that are left", "%s",
            dropped);
    if (dropped_count > 0)
        action_note(call, "%s", dropped);
    return action_pack(call, "{s:o,s:b,s:b,s:O,s:O*,s:O*}", "file",
                       out_json_text(request.path, strlen(request.path)), "changed",
                       differs && !request.is_dry_run, "dry_run", request.is_dry_run, "files",
                       files, "tasks", json_object_get(queue, "tasks"), "queue_lines",
                       json_object_get(queue, "queue_lines"));
}

/* ", replacing 2 lines by ann, bob" */
static const char *replaced_words(struct action_call *call, const json_t *file)
{
    json_int_t count = json_integer_value(json_object_get(file, "lines_replaced"));
    if (count == 0)
        return "";

    const char *words =
        action_format(call, ", replacing %s", say_count((uint64_t)count, "line", "lines").text);
    const json_t *authors = json_object_get(file, "authors");
    for (size_t i = 0; i < json_array_size(authors); i++)
        words = action_format(call, "%s%s%s", words, i == 0 ? " by " : ", ",
                              json_string_value(json_array_get(authors, i)));
    return words;
}

static void put_file(struct action_call *call, FILE *f, const json_t *file)
{
    const char *change = out_json_get(file, "change");
    struct say_words name = say_name(st_path_as_seen(call->s, out_json_get(file, "file")).text);
    json_int_t restored = json_integer_value(json_object_get(file, "lines_restored"));
    if (strcmp(change, change_names[ST_REVERT_KEPT]) == 0)
        say_line(f, "%-8s  %s: created later", change, name.text);
    else if (strcmp(change, change_names[ST_REVERT_DROPPED]) == 0)
        say_line(f, "%-8s  %s: that version is gone, so the file stays as it is", change,
                 name.text);
    else
        say_line(f, "%-8s  %s: %s back%s", change, name.text,
                 say_count((uint64_t)restored, "line", "lines").text, replaced_words(call, file));
}

static void put_files(struct action_call *call, FILE *f)
{
    const json_t *files = json_object_get(call->result, "files");
    for (size_t i = 0; !call->caller.quiet && i < json_array_size(files); i++)
        put_file(call, f, json_array_get(files, i));
    if (!call->caller.quiet)
        take_back_put_queue(f, call->result);

    const char *outcome = action_given(call, &param_dry_run) ? "dry run: nothing was changed"
                                                             : "later edits stay in the history";
    action_say_done(call, NULL, "%s as of %s: %zu restored, %zu reverted, %zu newer kept; %s",
                    action_list(call, &param_file)[0],
                    say_stamp(action_number(call, &param_back_to, 0)).text,
                    count_files(files, ST_REVERT_RESTORED), count_files(files, ST_REVERT_REPLACED),
                    count_files(files, ST_REVERT_KEPT), outcome);
}

/* --- the action ------------------------------------------------------------------------------- */

static int revert_to_time(struct action_call *call, struct st_take_back *queues)
{
    uint64_t to_ms = action_number(call, &param_back_to, 0), now_ms = out_now_ms();
    if (to_ms / 1000 > now_ms / 1000)
        action_warn(
            call, "%s is in the future; it is now %s. Z means UTC, so leave it out of a local time",
            say_stamp(to_ms).text, say_stamp(now_ms).text);

    bool only_deleted = action_given(call, &param_only_deleted);
    queues->since_ms = to_ms + 1;
    queues->only_queues = true;
    int code = only_deleted ? STRATA_OK : take_back_run(call, queues);
    json_auto_t *queue = call->result;
    call->result = NULL;
    if (code != STRATA_OK)
        return code;

    const char *file = action_list(call, &param_file)[0];
    if (!out_ends_with(file, "/") && st_path_on_disk(call->caller.dir, file) == ST_DISK_DIRECTORY)
        file = action_format(call, "%s/", file);
    if (out_ends_with(file, "/") || queues->is_dry_run || only_deleted || queues->has_queue)
        return revert_files(call, file, queues->has_queue ? queue : NULL);

    bool changed;
    code = strata_file_revert(call->s, file, to_ms, &changed);
    if (code != STRATA_OK)
        return code;
    return action_pack(call, "{s:o,s:b}", "file", out_json_text(file, strlen(file)), "changed",
                       changed);
}

static int revert(struct action_call *call)
{
    const char *const *paths = action_list(call, &param_file);
    struct st_take_back request = {action_text(call, &param_author),
                                   action_number(call, &param_from, 0),
                                   action_number(call, &param_up_to, 0), paths,
                                   .is_dry_run = action_given(call, &param_dry_run)};
    bool selects = request.by != NULL || request.since_ms != 0 || request.until_ms != 0;
    bool goes_to_time =
        action_given(call, &param_back_to) || action_given(call, &param_only_deleted);
    if (selects && (goes_to_time || request.since_ms == 0))
        return action_usage(call,
                            "give --since TIME to take back changes, without --to and --deleted");
    if (selects)
        return take_back_run(call, &request);

    if (!action_given(call, &param_back_to))
        return action_usage(call, "--to TIME is missing: which version of the file should come "
                                  "back? To revert a task, use `strata undo`");
    if (paths[0] == NULL || paths[1] != NULL)
        return action_usage(call, "--to needs exactly one PATH; `.` is this folder");
    return revert_to_time(call, &request);
}

static void put_taken_back(struct action_call *call, FILE *f)
{
    if (!call->caller.quiet)
        take_back_put(call->s, f, call->result, false);
    if (json_object_get(call->result, "undo_command") != NULL)
        action_say_done(call, NULL, "to undo this: %s", out_json_get(call->result, "undo_command"));
    else
        action_say_done(call, NULL, "%snothing was changed",
                        action_given(call, &param_dry_run) ? "dry run: " : "");
}

static void revert_text(struct action_call *call, FILE *f)
{
    if (action_given(call, &param_from)) {
        put_taken_back(call, f);
        return;
    }
    if (json_object_get(call->result, "files") != NULL) {
        put_files(call, f);
        return;
    }

    bool changed = json_is_true(json_object_get(call->result, "changed"));
    action_say_done(call, NULL, "%s has the text of %s %s", action_list(call, &param_file)[0],
                    say_stamp(action_number(call, &param_back_to, 0)).text,
                    changed ? "again; the later edits stay in the history" : "already");
}

const struct action revert_actions[] = {
    {
        .name = "revert",
        .params = {&param_file, &param_back_to, &param_only_deleted, &param_author, &param_from,
                   &param_up_to, &param_dry_run},
        .offered = TO_CLI | TO_PAGE,
        .run = revert,
        .text = revert_text,
        .summary = "take back an author's changes, or bring back the files of an earlier time",
        .details = "--since takes back changes of files, tasks and facts, and keeps all others. If "
                   "somebody has changed "
                   "the same line later, that version stays, and is listed. `strata diff` with the "
                   "same options shows it first.\n\n"
                   "--to brings back the text of a file, or of all files in a directory and its "
                   "queue. Deleted files "
                   "come back too. Files created after T stay as they are.\n\n"
                   "Both record new edits under your name, so you can revert those too.",
        .examples = {{"strata revert --by server --since noon", "take back what one machine did"},
                     {"strata revert MEMORY.md --to 2h", "the text of two hours ago"},
                     {"strata revert . --to 1d --dry-run", "what would come back from yesterday"}},
    },
    {0},
};
