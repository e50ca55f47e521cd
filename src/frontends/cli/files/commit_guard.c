/* commit_guard.c - see commit_guard.h. */
#include "frontends/cli/files/commit_guard.h"

#include "api/internal/front_git.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"

/* The lines are "OLD NEW REF" for a commit, and "LOCAL-REF NEW REF OLD" for a push; see githooks(5). */
static void read_revisions(bool is_push, struct st_buf *out)
{
    for (char line[2 * ST_PATH_SIZE]; fgets(line, sizeof line, stdin) != NULL;) {
        struct st_str rest = {line, strcspn(line, "\n")};
        struct st_str first = st_take_until(&rest, ' ');
        struct st_str new = st_take_until(&rest, ' ');
        struct st_str ref = st_take_until(&rest, ' ');
        struct st_str old = is_push ? rest : first;

        bool is_branch = st_text_starts(ref, "refs/heads/") || st_str_equal(ref, ST_STR("HEAD"));
        bool has_records = st_text_starts(ref, "refs/strata");
        if (is_push ? !has_records : is_branch)
            st_buf_printf(out, "%.*s\n^%.*s\n", (int)new.n, new.p, (int)old.n, old.p);
    }
    out_need_memory(!out->failed);
}

static void note_finding(void *findings, const char *path, const char *reason)
{
    (void)json_object_set_new_nocheck(findings, path != NULL ? path : "the commit message",
                                      json_string(reason));
}

static int refuse(struct cli *c, json_t *findings, bool is_push)
{
    const char *path;
    const json_t *reason;
    json_object_foreach(findings, path, reason)
        cli_warn(c, "%s %s", path, json_string_value(reason));

    const char *remedy = is_push ? ST_GIT_PUSH_REMEDY : ST_GIT_COMMIT_REMEDY;
    return cli_error(c, STRATA_DENIED, cli_format(c, ST_GIT_REMEDY_FORMAT, remedy),
                     "the %s is refused, because that must stay on this machine",
                     is_push ? "push" : "commit");
}

/* Nobody reads the output of a nightly backup, so a pending item shows the findings. */
static void note_outcome(strata *s, json_t *findings, bool is_push)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new(), noted = st_buf_new();
    const char *path;
    const json_t *reason;
    json_object_foreach(findings, path, reason)
    {
        st_buf_add_item(&text, st_str_of(path));
        st_buf_add_item(&text, st_str_of(json_string_value(reason)));
    }

    struct st_pathname file =
        st_git_common_file(s, is_push ? ST_GIT_REFUSED_PUSH : ST_GIT_REFUSED_COMMIT);
    if (text.n == 0) {
        (void)st_file_remove(file.text);
        return;
    }

    /* The file's time dates the item, so the same refusal leaves it alone. */
    struct st_fault ignored;
    (void)st_file_get(file.text, ST_FILE_SIZE_MAX, &noted, NULL, &ignored);
    if (!st_str_equal(st_buf_str(&noted), st_buf_str(&text)))
        (void)st_file_put_shared(st_env_posix(), file.text, st_buf_str(&text), false, &ignored);
}

/* With c->s, the command would end with an update of the files. */
int commit_guard_run(struct cli *c, bool is_push)
{
    ST_AUTO(st_buf_release) struct st_buf revisions = st_buf_new();
    read_revisions(is_push, &revisions);
    if (revisions.n == 0 && !is_push)
        return 0;

    strata *s = NULL;
    strata_error error = {0};
    strata_options options = {
        .size = sizeof options, .state_dir = c->state_dir, .program = "strata hook"};
    json_auto_t *findings = json_object();
    int code = strata_open(c->dir, &options, &s, &error);
    if (code == STRATA_OK && revisions.n > 0) {
        code = st_unpublishable_each(s, revisions.p, note_finding, findings);
        error = *strata_last_error(s);
    }
    if (code == STRATA_OK)
        note_outcome(s, findings, is_push);
    strata_close(s);

    if (code != STRATA_OK && code != STRATA_NO_WORKSPACE)
        return cli_error(c, code, error.hint, "cannot check the commits for private files: %s",
                         error.message);
    return json_object_size(findings) > 0 ? refuse(c, findings, is_push) : 0;
}
