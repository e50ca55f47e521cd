/* git_harm.c - see git_harm.h. */
#include "api/commits/git_harm.h"

#include "api/commits/change_record.h"
#include "base/git/git_lfs.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"
#include "engine/privacy/secret_formats.h"
#include "engine/privacy/work_names.h"

#include <inttypes.h>
#include <stdio.h>

struct harm_search {
    struct st_git *git;
    const char *target;
    struct st_buf target_files; /* as ls-tree prints them; read when first needed */
    struct st_buf *out;
    bool has_failed;
};

/* A push uploads the file that a pointer of Git LFS stands for, if this repository has it. A sandboxed agent
 * can write to that store, so we read only a regular file. */
static void add_large_file(struct harm_search *h, const char *oid, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf common = st_buf_new();
    if (!st_git_read(h->git, &common, "rev-parse", "--path-format=absolute", "--git-common-dir")) {
        h->has_failed = true;
        return;
    }

    struct st_fault unread;
    common.p[strcspn(common.p, "\n")] = '\0';
    struct st_pathname file = st_path_in(common.p, "lfs/objects/%.2s/%.2s/%s", oid, oid + 2, oid);
    (void)st_file_get(file.text, ST_FILE_SIZE_MAX, out, NULL, &unread);
}

/* Submodules, deleted files and huge ones have no text to read. */
static void add_text(struct harm_search *h, struct st_str id, struct st_buf *out)
{
    char name[ST_OBJECT_ID_SIZE];
    struct st_str text;
    (void)snprintf(name, sizeof name, "%.*s", (int)id.n, id.p);
    enum st_code code = st_git_object_read(h->git, name, ST_FILE_SIZE_MAX, &text);
    st_buf_add_str(out, text);

    char oid[ST_OBJECT_ID_SIZE];
    if (st_git_is_lfs_pointer(text)) {
        (void)st_take_until(&text, '\n');
        if (st_take_text(&text, "oid sha256:") && st_take_id(&text, '\n', oid))
            add_large_file(h, oid, out);
    }
    h->has_failed |= out->failed || (code != ST_OK && code != ST_NOT_FOUND && code != ST_LIMIT);
}

static bool has_part(const struct st_buf *text, struct st_str part)
{
    return text->n > 0 && memmem(text->p, text->n, part.p, part.n) != NULL;
}

/* Under that path, or with that content. */
static bool target_has_file(struct harm_search *h, const char *path, struct st_str id)
{
    if (h->target_files.n == 0)
        (void)st_git_read(h->git, &h->target_files, "ls-tree", "-rz", "--full-tree", h->target);

    char entry[ST_PATH_SIZE];
    (void)snprintf(entry, sizeof entry, "\t%s", path);
    return has_part(&h->target_files, id) ||
           has_part(&h->target_files, (struct st_str){entry, strlen(entry) + 1});
}

static bool target_has_secret(struct harm_search *h, struct st_str secret)
{
    struct st_git_call grep = {
        ST_GIT_ARGS("grep", "-qF", "--all-match", "-f", "-", h->target, "--"), .input = secret};
    return st_git_run(h->git, &grep) == ST_OK && grep.status == 0;
}

static bool find_new_secret(struct harm_search *h, const char *path, struct st_str text,
                            struct st_str parent_ids, struct st_found_secret *secret)
{
    ST_AUTO(st_buf_release) struct st_buf known = st_buf_new();
    while (st_secret_next(&text, secret)) {
        /* Each test of a login makes up a password. */
        if (strcmp(secret->kind, "a password") == 0 && st_path_is_test(path))
            continue;

        while (parent_ids.n > 0)
            add_text(h, st_take_until(&parent_ids, ' '), &known);
        if (!has_part(&known, secret->text) && !target_has_secret(h, secret->text))
            return true;
    }
    return false;
}

/* `change` is ":MODE MODE ID ID STATUS". Each further parent adds a colon, a mode and an id. */
static void judge_file(struct harm_search *h, struct st_str change, const char *path)
{
    struct st_str mode = {0};
    for (size_t modes = strspn(change.p, ":") + 1; modes > 0; modes--)
        mode = st_take_until(&change, ' ');
    (void)st_take_last(&change, ' ');
    struct st_str id = st_take_last(&change, ' ');
    if (!st_text_starts(mode, "100") && !st_text_starts(mode, "120"))
        return;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    add_text(h, id, &text);

    struct st_found_secret secret;
    const char *reason = NULL;
    if (st_text_starts(mode, "120") && st_link_leads_out(path, st_buf_str(&text)))
        reason = "a link out of the repository";
    else if (find_new_secret(h, path, st_buf_str(&text), change, &secret))
        reason = secret.kind;
    else if (text.n > 0 && st_path_is_credential_file(path) && !target_has_file(h, path, id))
        reason = "named like credentials";
    if (reason != NULL)
        st_buf_printf(h->out, "%.*s %s (%s)%c", (int)id.n, id.p, path, reason, '\0');
}

static void judge_message(struct harm_search *h, struct st_str commit)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    add_text(h, commit, &text);

    struct st_found_secret secret;
    if (find_new_secret(h, "", st_buf_str(&text), ST_STR(""), &secret))
        st_buf_printf(h->out, "%" PRIx64 " a commit message (%s)%c",
                      st_checksum(secret.text.p, secret.text.n), secret.kind, '\0');
}

bool st_git_harm_list(struct st_git *g, const char *commit, const char *target, const char *others,
                      struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf commits = st_buf_new(), changes = st_buf_new();
    if (!st_git_read(g, &commits, "rev-list", "--ignore-missing", "--topo-order", commit, "--not",
                     target, others != NULL ? others : target, "--"))
        return false;

    struct st_git_call diff = {
        ST_GIT_ARGS("diff-tree", "--stdin", "--always", "--root", "-r", "-c", "--raw", "-z"),
        .input = st_buf_str(&commits), .out = &changes};
    if (commits.n > 0 && st_git_must(g, &diff) != ST_OK)
        return false;

    struct harm_search h = {.git = g, .target = target, .target_files = st_buf_new(), .out = out};
    for (struct st_str rest = st_buf_str(&changes); rest.n > 0 && !h.has_failed;) {
        struct st_str item = st_take_until(&rest, '\0');
        if (item.p[0] == ':')
            judge_file(&h, item, st_take_until(&rest, '\0').p);
        else
            judge_message(&h, item);
    }
    st_git_release(g);
    st_buf_release(&h.target_files);
    return !h.has_failed && !out->failed;
}

bool st_git_is_harmless(struct st_git *g, const char *commit, const char *target)
{
    ST_AUTO(st_buf_release) struct st_buf findings = st_buf_new();
    if (!st_git_harm_list(g, commit, target, "--remotes", &findings))
        return st_git_no_answer(g, NULL);
    return findings.n == 0;
}
