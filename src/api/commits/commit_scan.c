/* commit_scan.c - see commit_scan.h. */
#include "api/commits/commit_scan.h"

#include "api/commits/change_record.h"
#include "base/git/git_lfs.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"

#include <stdio.h>

/* --- the items -------------------------------------------------------------------------------- */

void st_commit_scan_begin(struct st_commit_scan *scan, const char *revisions, const char *others)
{
    struct st_git *git = scan->published.git;
    scan->items = scan->text = st_buf_new();

    ST_AUTO(st_buf_release) struct st_buf commits = st_buf_new();
    struct st_git_call walk = {ST_GIT_ARGS("rev-list", "--ignore-missing", "--topo-order",
                                           "--stdin", "--not", others, "--"),
                               .input = st_str_of(revisions), .out = &commits};
    scan->has_failed = st_git_must(git, &walk) != ST_OK;
    if (scan->has_failed || commits.n == 0)
        return;

    struct st_git_call diff = {
        ST_GIT_ARGS("diff-tree", "--stdin", "--always", "--root", "-r", "-c", "--raw", "-z"),
        .input = st_buf_str(&commits), .out = &scan->items};
    scan->has_failed = st_git_must(git, &diff) != ST_OK;
    if (scan->has_failed)
        st_buf_reset(&scan->items);
}

bool st_commit_scan_end(struct st_commit_scan *scan)
{
    struct st_git *git = scan->published.git;
    st_git_release(git);
    st_git_tips_release(&scan->published);
    st_buf_release(&scan->items);
    st_buf_release(&scan->text);
    return !scan->has_failed && st_git_answered(git) == ST_OK;
}

/* A file is ":MODE MODE ID ID STATUS", and then its path. Each further parent adds a colon, a mode and an id. */
bool st_scanned_item_take(struct st_str *rest, struct st_scanned_item *out)
{
    while (rest->n > 0) {
        struct st_str change = st_take_until(rest, '\0');
        *out = (struct st_scanned_item){.id = change};
        if (change.p[0] != ':')
            return true;

        struct st_str mode = {0};
        for (size_t modes = strspn(change.p, ":") + 1; modes > 0; modes--)
            mode = st_take_until(&change, ' ');
        out->path = st_take_until(rest, '\0').p;
        out->is_link = st_text_starts(mode, "120");
        out->is_added = st_text_starts(st_take_last(&change, ' '), "A");
        out->id = st_take_last(&change, ' ');
        out->parent_ids = change;

        bool is_deleted = st_text_starts(mode, "000");
        if (!is_deleted)
            return true;
    }
    return false;
}

/* --- their texts ------------------------------------------------------------------------------ */

/* A push uploads the file that a pointer of Git LFS stands for, if this repository has it. A sandboxed agent
 * can write to that store, so we read only a regular file. */
static void add_large_file(struct st_commit_scan *scan, const char *oid, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf common = st_buf_new();
    if (!st_git_read(scan->published.git, &common, "rev-parse", "--path-format=absolute",
                     "--git-common-dir")) {
        scan->has_failed = true;
        return;
    }

    struct st_fault unread;
    common.p[strcspn(common.p, "\n")] = '\0';
    struct st_pathname file = st_path_in(common.p, "lfs/objects/%.2s/%.2s/%s", oid, oid + 2, oid);
    (void)st_file_get(file.text, ST_FILE_SIZE_MAX, out, NULL, &unread);
}

static void add_text(struct st_commit_scan *scan, struct st_str id, struct st_buf *out)
{
    char name[ST_OBJECT_ID_SIZE];
    struct st_str text;
    (void)snprintf(name, sizeof name, "%.*s", (int)id.n, id.p);
    enum st_code code = st_git_object_read(scan->published.git, name, ST_FILE_SIZE_MAX, &text);
    st_buf_add_str(out, text);

    char oid[ST_OBJECT_ID_SIZE];
    if (st_git_is_lfs_pointer(text)) {
        (void)st_take_until(&text, '\n');
        if (st_take_text(&text, "oid sha256:") && st_take_id(&text, '\n', oid))
            add_large_file(scan, oid, out);
    }
    scan->has_failed |= out->failed || (code != ST_OK && code != ST_NOT_FOUND && code != ST_LIMIT);
}

struct st_str st_scanned_text(struct st_commit_scan *scan, const struct st_scanned_item *item)
{
    st_buf_reset(&scan->text);
    add_text(scan, item->id, &scan->text);
    return st_buf_str(&scan->text);
}

bool st_scanned_secret(struct st_commit_scan *scan, const struct st_scanned_item *item,
                       struct st_found_secret *out)
{
    ST_AUTO(st_buf_release) struct st_buf parents = st_buf_new();
    struct st_str unread_ids = item->parent_ids;
    for (struct st_str rest = st_scanned_text(scan, item); st_secret_next(&rest, out);) {
        while (unread_ids.n > 0)
            add_text(scan, st_take_until(&unread_ids, ' '), &parents);

        bool is_of_parent =
            parents.n > 0 && memmem(parents.p, parents.n, out->text.p, out->text.n) != NULL;
        if (is_of_parent || scan->excuses(scan->arg, item, *out))
            continue;
        if (!st_git_tips_have_text(&scan->published, out->text))
            return true;
    }
    return false;
}
