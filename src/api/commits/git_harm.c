/* git_harm.c - see git_harm.h. */
#include "api/commits/git_harm.h"

#include "api/commits/commit_scan.h"
#include "base/util/text_scan.h"
#include "engine/privacy/work_names.h"

#include <inttypes.h>

/* Each test of a login makes up a password. */
static bool is_password_of_test(void *arg, const struct st_scanned_item *item,
                                struct st_found_secret secret)
{
    (void)arg;
    return item->path != NULL && secret.is_password && st_path_is_test(item->path);
}

/* NULL: the file is harmless. */
static const char *harm_of_file(struct st_commit_scan *scan, const struct st_scanned_item *file)
{
    if (file->is_link && st_link_leads_out(file->path, st_scanned_text(scan, file)))
        return "a link out of the repository";

    struct st_found_secret secret;
    if (st_scanned_secret(scan, file, &secret))
        return secret.kind;
    if (!st_path_is_credential_file(file->path) || st_scanned_text(scan, file).n == 0)
        return NULL;

    bool is_published = st_git_tips_have_path(&scan->published, file->path) ||
                        st_git_tips_have_blob(&scan->published, file->id);
    return is_published ? NULL : "named like credentials";
}

static void add_finding(struct st_commit_scan *scan, const struct st_scanned_item *item,
                        struct st_buf *out)
{
    struct st_found_secret secret;
    if (item->path == NULL) {
        if (st_scanned_secret(scan, item, &secret))
            st_buf_printf(out, "%" PRIx64 " a commit message (%s)%c",
                          st_checksum(secret.text.p, secret.text.n), secret.kind, '\0');
        return;
    }

    const char *harm = harm_of_file(scan, item);
    if (harm != NULL)
        st_buf_printf(out, "%.*s %s (%s)%c", (int)item->id.n, item->id.p, item->path, harm, '\0');
}

bool st_git_harm_list(struct st_git *g, const char *commit, const char *target, const char *others,
                      struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf revisions = st_buf_new();
    st_buf_printf(&revisions, "%s\n^%s\n", commit, target);

    struct st_commit_scan scan = {.published = {g, .revisions = {target}},
                                  .excuses = is_password_of_test};
    st_commit_scan_begin(&scan, st_buf_text(&revisions), others != NULL ? others : target);
    struct st_scanned_item item;
    for (struct st_str rest = st_buf_str(&scan.items);
         !scan.has_failed && st_scanned_item_take(&rest, &item);)
        add_finding(&scan, &item, out);
    return st_commit_scan_end(&scan) && !revisions.failed && !out->failed;
}

bool st_git_is_harmless(struct st_git *g, const char *commit, const char *target)
{
    ST_AUTO(st_buf_release) struct st_buf findings = st_buf_new();
    if (!st_git_harm_list(g, commit, target, "--remotes", &findings))
        return st_git_no_answer(g, NULL);
    return findings.n == 0;
}
