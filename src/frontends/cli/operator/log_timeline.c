/* log_timeline.c - `log --all` and its filters. */
#include "actions/output/author_filter.h"
#include "api/internal/file_history.h"
#include "api/internal/front_links.h"
#include "base/os/terminal.h"
#include "base/util/text_scan.h"
#include "frontends/cli/files/shared_files.h"
#include "frontends/cli/operator/cli_operator.h"

const struct cli_option opt_follow = {"--follow", 'f', NULL, "keep printing events as they arrive",
                                      0};
const struct cli_option opt_since_cursor = {"--since", 0, "T",
                                            "only after this time (1h, 2026-11-23), or after this "
                                            "number from the first column of `strata log`",
                                            0};
const struct cli_option opt_timeline = {"--all", 0, NULL, "show everything in one timeline", 0};
const struct cli_option opt_log_by = {"--by", 0, "NAME", OUT_BY_HELP, 0};
const struct cli_option opt_log_task = {"--task", 0, "N", "only this task and its operations", 0};
const struct cli_option opt_log_file = {"--file", 0, "FILE",
                                        "only edits and reservations of this file or directory", 0};
const struct cli_option opt_log_patch = {
    "--patch", 'p', NULL, "show the versions of shared files as diffs, newest first", 0};
const struct cli_option opt_log_key = {"--key", 0, "KEY", "only this operation or lock", 0};
const struct cli_option opt_log_kind = {"--kind", 0, OUT_TIMELINE_KINDS, "only this kind", 0};
const struct cli_option opt_log_until = {"--until", 0, "T", "only up to this time", 0};
const struct cli_option opt_log_hide_internal = {
    "--hide-internal", 0, NULL,
    "leave out locks, reservations, and Strata's own messages and bookkeeping", 0};
const struct cli_option opt_log_before = {
    "--before", 0, "CURSOR", "the page before an earlier one, which names the cursor", 0};

/* The ledger wakes no reader, so --follow asks it this often. */
#define FOLLOW_MS 250

static bool is_number(const char *text)
{
    return text[strspn(text, "0123456789")] == '\0';
}

static bool has_filter_of_entries(const struct cli *c)
{
    static const struct cli_option *const options[] = {
        &opt_log_by, &opt_log_task, &opt_log_key, &opt_log_kind, &opt_log_until, &opt_log_before};
    for (size_t i = 0; i < sizeof options / sizeof options[0]; i++)
        if (cli_given(c, options[i]))
            return true;
    return false;
}

/* FILE or --file; NULL. */
static const char *given_file(const struct cli *c)
{
    return c->arg_count > 0 ? c->args[0] : cli_value(c, &opt_log_file);
}

bool cli_wants_timeline(const struct cli *c)
{
    bool is_since_time =
        cli_given(c, &opt_since_cursor) && !is_number(cli_value(c, &opt_since_cursor));
    return is_since_time || has_filter_of_entries(c) || given_file(c) != NULL ||
           cli_given(c, &opt_timeline) || cli_given(c, &opt_log_hide_internal);
}

/* A word that names no file is more likely a task or a typo than a filter that fits nothing. */
static int open_for_file(struct cli *c)
{
    if (c->arg_count > 0 && cli_given(c, &opt_log_file))
        return cli_usage(c, "give either FILE or --file");
    if (cli_open(c) != 0 || c->arg_count == 0)
        return c->status;

    const char *word = c->args[0];
    if (st_path_on_disk(cli_dir(c), word) != ST_DISK_NOTHING || st_path_has_history(c->s, word))
        return shared_files_refuse_view(c, word);
    if (word[0] == '-' && is_number(word + 1))
        return cli_usage(c, "there is no `log %s`; did you mean `strata log --limit %s`?", word,
                         word + 1);
    if (word[0] >= '0' && word[0] <= '9')
        return cli_usage(c, "there is no file `%s`; did you mean `strata log --task N`?",
                         say_shown(word).text);
    return cli_usage(c, "there is no file `%s`; `strata track --shared` lists the shared files",
                     say_shown(word).text);
}

int cli_log_patches(struct cli *c)
{
    const char *since = cli_value(c, &opt_since_cursor);
    if (has_filter_of_entries(c) || cli_given(c, &opt_follow))
        cli_usage(c, "--patch goes only with FILE, --since and --limit");
    if (since != NULL && is_number(since))
        cli_usage(c, "with --patch, --since takes a time such as 1h or 2026-11-23");

    uint64_t since_ms = cli_time(c, &opt_since_cursor, false);
    return open_for_file(c) != 0 ? c->status : shared_files_versions(c, given_file(c), since_ms);
}

/* The path from the top of the work tree. */
static const char *file_filter(struct cli *c)
{
    char tree[STRATA_PATH_SIZE], path[STRATA_PATH_SIZE], real[ST_PATH_SIZE];
    const char *file = given_file(c);
    if (file == NULL)
        return NULL;
    const char *whole = file[0] == '/' ? file : cli_format(c, "%s/%s", cli_dir(c), file);
    if (st_given_path_is_linked(c->s, st_is_directory(whole) ? cli_format(c, "%s/", file) : file,
                                path))
        return cli_format(c, "%.*s", (int)st_text_trim(st_str_of(path), "/").n, path);
    if (st_is_directory(whole) && st_real_path(whole, real) && strata_work_tree(real, tree))
        return cli_format(c, "%s", real + strlen(tree) + (real[strlen(tree)] == '/'));
    return strata_work_tree_of(whole, tree, path) ? cli_format(c, "%s", path) : file;
}

static struct out_timeline_query read_query(struct cli *c)
{
    const char *since = cli_value(c, &opt_since_cursor);
    struct out_timeline_query q = {
        .by = cli_value(c, &opt_log_by),
        .task = cli_value(c, &opt_log_task),
        .key = cli_value(c, &opt_log_key),
        .kind = cli_value(c, &opt_log_kind),
        .until_ms = cli_time(c, &opt_log_until, true),
        .before = cli_value(c, &opt_log_before),
        .hides_internal = cli_given(c, &opt_log_hide_internal),
        .hides_own_data = !c->json && !cli_given(c, &opt_timeline) && !cli_given(c, &opt_log_kind),
        .limit = c->limit,
    };
    if (out_timeline_is_cursor(since))
        q.after = since;
    else if (since != NULL && is_number(since))
        cli_usage(c, "in the timeline, --since takes a time such as 1h or 2026-11-23");
    else
        q.since_ms = cli_time(c, &opt_since_cursor, false);
    if (q.until_ms != 0 && q.until_ms < q.since_ms)
        cli_usage(c, "--until is before --since");
    if (q.before != NULL && !out_timeline_is_cursor(q.before))
        cli_usage(c,
                  "--before takes the cursor of a page, such as 120_34; for a time, use --until");
    if (cli_choice(c, &opt_log_kind, 0) < 0)
        cli_usage(c, "--kind is one of " OUT_TIMELINE_KINDS);
    if (cli_given(c, &opt_follow) && (q.before != NULL || q.until_ms != 0))
        cli_usage(c, "--follow cannot be combined with --before or --until");
    return q;
}

/* An entry has only the number of its task, so this adds the present title. */
static int read_page(struct cli *c, const struct out_timeline_query *q, json_t **page)
{
    int code = out_timeline(c->s, q, page);
    const json_t *entries = json_object_get(*page, "entries");
    for (size_t i = 0; c->json && i < json_array_size(entries); i++) {
        json_t *entry = json_array_get(entries, i);
        const char *id = out_json_get(entry, "task");
        strata_task task;
        if (id[0] != '\0' && strata_task_get(c->s, id, &task) == STRATA_OK)
            out_need_memory(json_object_set_new(entry, "title", cli_string(task.title)) == 0);
    }
    return code;
}

static void put_entries(struct cli *c, const json_t *page)
{
    const json_t *entries = json_object_get(page, "entries");
    for (size_t i = 0; i < json_array_size(entries); i++) {
        json_t *e = json_array_get(entries, i);
        const char *text = out_json_get(e, "text");
        if (st_text_starts(st_str_of(text), "file " ST_LINKED))
            text = cli_format(c, "file %s", st_path_as_seen(c->s, text + strlen("file ")).text);
        if (c->json)
            (void)cli_json_line(c, json_incref(e));
        else
            cli_line("%s  %s", st_local_time(out_json_get_ms(e, "time")).text, text);
    }
}

static int follow_timeline(struct cli *c, struct out_timeline_query q, json_t **page)
{
    int code = STRATA_OK;
    while (code == STRATA_OK && cli_flush(c) == 0) {
        json_auto_t *earlier = *page;
        q.after = out_json_get(earlier, "next");
        q.limit = 0;
        (void)strata_events_wait(c->s, UINT64_MAX, FOLLOW_MS);
        code = read_page(c, &q, page);
        put_entries(c, *page);
    }
    return code == STRATA_OK ? 0 : cli_fail(c, code);
}

int cli_timeline(struct cli *c)
{
    struct out_timeline_query q = read_query(c);
    json_auto_t *page = NULL;
    if (open_for_file(c) != 0)
        return c->status;

    q.file = file_filter(c);
    int code = read_page(c, &q, &page);
    if (code != STRATA_OK)
        return cli_fail(c, code);

    /* With --follow, the author may be yet to come. */
    json_auto_t *refusal = out_author_refusal(c->s, q.by, json_object_get(page, "entries"));
    if (refusal != NULL && !cli_given(c, &opt_follow))
        return cli_usage(c, "%s", json_string_value(refusal));
    if (c->json && !cli_given(c, &opt_follow))
        return cli_json(c, json_incref(page));
    put_entries(c, page);
    if (cli_given(c, &opt_follow))
        return follow_timeline(c, q, &page);
    if (json_is_true(json_object_get(page, "more")))
        cli_note(c, "to look further back, add --before %s, or --limit 0 for all",
                 out_json_get(page, "older"));
    else if (json_array_size(json_object_get(page, "entries")) == 0)
        cli_note(c, "no events match");
    return 0;
}
