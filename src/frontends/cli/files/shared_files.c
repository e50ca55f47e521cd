/* shared_files.c - see shared_files.h. */
#include "frontends/cli/files/shared_files.h"

#include "actions/output/author_filter.h"
#include "actions/output/file_changes.h"
#include "actions/output/tones.h"
#include "actions/pending/overlaps.h"
#include "api/internal/front_files.h"
#include "api/internal/front_sharing.h"
#include "base/os/terminal.h"
#include "base/util/text_scan.h"
#include "frontends/cli/common/git_call.h"

#include <stdlib.h>

/* A note names this many files. */
#define FILES_NAMED 5
/* An answer for the dashboard has dozens of diffs, and at most 16 MiB. Bytes of one diff. */
#define PAGE_DIFF_SIZE_MAX 100000

/* --- the list --------------------------------------------------------------------------------- */

/* `rows` has each file under its path. NULL: out of memory. */
static json_t *row_of(json_t *rows, const char *path)
{
    if (json_object_get(rows, path) == NULL)
        (void)json_object_set_new(rows, path, json_pack("{s:s}", "file", path));
    return json_object_get(rows, path);
}

static int add_shared(void *rows, const struct st_shared_file *file)
{
    json_t *row = row_of(rows, file->path);
    bool is_set = json_object_set_new(row, "time", out_json_time(file->changed_ms)) == 0;
    if (file->is_deleted)
        is_set = is_set && json_object_set_new(row, "deleted", json_true()) == 0;
    else if (!file->is_tracked)
        is_set = is_set && json_object_set_new(row, "untracked", json_true()) == 0;
    return is_set ? STRATA_OK : STRATA_NO_MEMORY;
}

/* A file has one reason, and this replica's comes first. */
static void add_left_out(void *rows, const struct st_remark *remark)
{
    if (remark->kind == ST_REMARK_STILL_SHARED)
        return;

    json_t *row = row_of(rows, remark->path);
    if (remark->replica != NULL && json_object_get(row, "left_out") != NULL)
        return;

    (void)json_object_del(row, "replica");
    (void)json_object_set_new(row, "left_out", cli_string(remark->detail));
    if (remark->replica != NULL)
        (void)json_object_set_new(row, "replica", cli_string(remark->replica));
}

static int add_conflict(void *rows, const strata_pending *p)
{
    if (overlap_path(p) == NULL)
        return STRATA_OK;

    json_t *row = row_of(rows, overlap_path(p));
    if (json_object_get(row, "conflicts") == NULL)
        (void)json_object_set_new(row, "conflicts", json_array());
    return cli_append(json_object_get(row, "conflicts"), json_string(p->id));
}

static const char *state_of(struct cli *c, const json_t *row)
{
    const char *reason = out_json_get(row, "left_out"), *replica = out_json_get(row, "replica");
    if (replica[0] != '\0')
        return cli_format(c, " (left out on %s: %s)", replica, reason);
    if (reason[0] != '\0')
        return cli_format(c, " (left out: %s)", reason);
    if (json_object_get(row, "deleted") != NULL)
        return " (deleted)";
    if (json_object_get(row, "conflicts") != NULL)
        return " (has a conflict)";
    return json_object_get(row, "untracked") != NULL ? " (not tracked here)" : "";
}

int shared_files_list(struct cli *c)
{
    json_auto_t *rows = json_object();
    int code = st_shared_file_each(c->s, NULL, add_shared, rows);
    if (code == STRATA_OK)
        code = st_left_behind_each(c->s, add_left_out, rows);
    if (code == STRATA_OK)
        code = strata_pending_each(c->s, STRATA_PENDING_CONFLICT, 0, add_conflict, rows);

    void *at = json_object_iter(rows);
    for (; code == STRATA_OK && at != NULL; at = json_object_iter_next(rows, at)) {
        json_t *row = json_object_iter_value(at);
        uint64_t ms = out_json_get_ms(row, "time");
        c->listed++;
        if (c->json)
            code = cli_append(c->list, json_incref(row));
        else
            cli_line("%-19s  %s%s", ms != 0 ? st_local_time(ms).text : "",
                     out_json_get(row, "file"), state_of(c, row));
    }
    return cli_listed(c, code, "files", "no replica shares a file; see `strata help track`");
}

/* --- files that are not tracked here ---------------------------------------------------------- */

struct untracked_files {
    struct cli *c;
    size_t count;
    const char *names;
    char *folder; /* the deepest one that has all, with its slash; "" is the top */
};

static void add_path(struct untracked_files *u, const char *path)
{
    if (u->count == 0)
        u->folder = cli_format(u->c, "%s", path);
    size_t size = 0;
    for (size_t i = 0; u->folder[i] != '\0' && u->folder[i] == path[i]; i++)
        if (u->folder[i] == '/')
            size = i + 1;
    u->folder[size] = '\0';

    if (u->count < FILES_NAMED)
        u->names = cli_format(u->c, "%s%s%s", u->names, u->count > 0 ? ", " : "", path);
    u->count++;
}

static int add_untracked(void *untracked, const struct st_shared_file *file)
{
    if (!file->is_tracked && !file->is_deleted)
        add_path(untracked, file->path);
    return STRATA_OK;
}

void shared_files_note_untracked(struct cli *c, strata *s)
{
    struct untracked_files u = {.c = c, .names = ""};
    if (st_shared_file_each(s, NULL, add_untracked, &u) != STRATA_OK || u.count == 0)
        return;

    const char *rest = "";
    if (u.count > FILES_NAMED)
        rest = cli_format(c, ", and %zu more (strata track --shared)", u.count - FILES_NAMED);
    const char *const track[] = {"strata", "track", u.folder[0] != '\0' ? u.folder : "./", NULL};
    cli_note(c, "%s not tracked here: %s%s",
             say_count(u.count, "shared file is", "shared files are").text, u.names, rest);
    cli_note(c, "`strata track FILE` gets one; `%s` gets all, and also shares your notes there",
             cli_shell_line(c, track));
}

struct job_files {
    struct untracked_files shared; /* all of them, for their folder */
    json_t *tracked;               /* by path */
};

static int add_job_file(void *arg, const struct st_shared_file *file)
{
    struct job_files *files = arg;
    add_path(&files->shared, file->path);
    if (file->is_tracked && json_object_set_new(files->tracked, file->path, json_true()) != 0)
        return STRATA_NO_MEMORY;
    return STRATA_OK;
}

static bool is_left_behind(struct cli *c, const struct job_files *files, const char *path)
{
    bool is_hidden = path[0] == '.' || strstr(path, "/.") != NULL;
    return !is_hidden && json_object_get(files->tracked, path) == NULL &&
           !st_path_is_in_whole_directory(c->s, path);
}

void shared_files_warn_left_behind(struct cli *c)
{
    json_auto_t *tracked = json_object();
    struct job_files files = {.shared = {.c = c, .names = ""}, .tracked = tracked};
    if (st_shared_file_each(c->s, NULL, add_job_file, &files) != STRATA_OK ||
        files.shared.count == 0 || st_path_is_in_whole_directory(c->s, files.shared.folder))
        return;

    ST_AUTO(st_buf_release) struct st_buf changed = st_buf_new();
    const char *folder = cli_format(c, ":(top,literal)%s", files.shared.folder);
    if (!st_git_read(cli_git(c), &changed, "ls-files", "-z", "--full-name", "--others", "--deleted",
                     "--exclude-standard", "--", folder))
        return;

    struct untracked_files left = {.c = c, .names = ""};
    for (size_t at = 0; at < changed.n; at += strlen(changed.p + at) + 1)
        if (is_left_behind(c, &files, changed.p + at))
            add_path(&left, changed.p + at);
    if (left.count == 0)
        return;

    cli_warn(c, "%s beside the shared ones, but not tracked here, and so not sent: %s%s",
             say_count(left.count, "file is new or deleted", "files are new or deleted").text,
             left.names, left.count > FILES_NAMED ? ", ..." : "");
    cli_note(
        c, "to send such changes, begin the job with `strata share --yes` or `strata track DIR/`");
}

/* --- changes ---------------------------------------------------------------------------------- */

static struct out_changes_query query_of(const struct cli *c, const char *given, uint64_t since_ms)
{
    return (struct out_changes_query){
        .given = given,
        .since_ms = since_ms,
        .limit = c->limit,
        .diff_size_max = c->literal ? PAGE_DIFF_SIZE_MAX : 0,
    };
}

static int refuse_unshared(struct cli *c, const char *given)
{
    return cli_error(c, STRATA_NOT_FOUND, "`strata track --shared` lists the shared files",
                     "no shared file is or was at %s", say_shown(given).text);
}

static int skip_file(void *arg, const struct st_shared_file *file)
{
    (void)arg;
    (void)file;
    return STRATA_OK;
}

int shared_files_refuse_view(struct cli *c, const char *given)
{
    if (st_path_on_disk(cli_dir(c), given) != ST_DISK_FILE)
        return 0;
    if (st_shared_file_each(c->s, given, skip_file, NULL) != STRATA_NOT_FOUND)
        return 0;

    const strata_error *error = strata_last_error(c->s);
    return cli_refuse(c, STRATA_NOT_FOUND, error->hint, "%s", error->message);
}

int shared_files_versions(struct cli *c, const char *given, uint64_t since_ms)
{
    if (given != NULL && !st_path_has_history(c->s, given))
        return refuse_unshared(c, given);

    struct out_changes_query query = query_of(c, given, since_ms);
    int code = out_file_versions(c->s, &query, c->list, &c->more);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:O,s:b}", "changes", c->list, "more", c->more);

    out_put_file_changes(c->s, stdout, c->list);
    if (c->more)
        cli_note(c, "there is more before; --limit N prints more, --limit 0 all");
    else if (json_array_size(c->list) == 0)
        cli_note(c, "no shared file has changed");
    return 0;
}

static void put_sizes(const json_t *changes)
{
    for (size_t i = 0; i < json_array_size(changes); i++) {
        const json_t *one = json_array_get(changes, i);
        cli_put("%-8s  %s  ", out_json_get(one, "change"), out_json_get(one, "file"));
        tone_put(stdout, TONE_GOOD, "+%lld", json_integer_value(json_object_get(one, "added")));
        tone_line(stdout, TONE_BAD, " -%lld", json_integer_value(json_object_get(one, "removed")));
    }
}

static void put_author(const json_t *row)
{
    cli_line("%s: %s, +%lld -%lld lines, %s, %s, %s", out_json_get(row, "by"),
             say_count(out_json_get_u64(row, "files"), "file", "files").text,
             json_integer_value(json_object_get(row, "added")),
             json_integer_value(json_object_get(row, "removed")),
             say_count(out_json_get_u64(row, "tasks"), "task", "tasks").text,
             say_count(out_json_get_u64(row, "queue_lines"), "queue line", "queue lines").text,
             say_count(out_json_get_u64(row, "facts"), "fact", "facts").text);
}

int shared_files_diff(struct cli *c, uint64_t since_ms, bool only_sizes)
{
    /* Without an argument, the NULL that ends them stands for all files. */
    for (size_t i = 0; i == 0 || i < c->arg_count; i++) {
        const char *given = c->args[i];
        if (given != NULL && !st_path_has_history(c->s, given))
            return refuse_unshared(c, given);

        struct out_changes_query query = query_of(c, given, since_ms);
        int code = out_file_changes_since(c->s, &query, c->list);
        if (code != STRATA_OK)
            return cli_fail(c, code);
    }

    json_auto_t *authors = json_array();
    bool is_of_folder =
        c->arg_count == 0 || (st_text_lists(ST_STR(". ./"), ' ', st_str_of(c->args[0])));
    int code = is_of_folder ? out_author_summary(c->s, since_ms, authors) : STRATA_OK;
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:O,s:O}", "changes", c->list, "authors", authors);

    for (size_t i = 0; i < json_array_size(authors); i++)
        put_author(json_array_get(authors, i));
    if (json_array_size(authors) > 0)
        (void)putchar('\n');
    if (only_sizes)
        put_sizes(c->list);
    else
        out_put_file_changes(c->s, stdout, c->list);
    if (json_array_size(c->list) + json_array_size(authors) == 0)
        cli_note(c, "nothing has changed since %s", st_local_time(since_ms).text);
    return 0;
}
