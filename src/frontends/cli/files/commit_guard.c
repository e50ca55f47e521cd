/* commit_guard.c - see commit_guard.h. */
#include "frontends/cli/files/commit_guard.h"

#include "api/internal/front_git.h"
#include "api/internal/home_repository.h"
#include "base/util/text_scan.h"
#include "engine/privacy/file_names.h"
#include "engine/privacy/file_verdict.h"
#include "frontends/cli/common/git_call.h"
#include "frontends/cli/common/user_file.h"

bool commit_guard_is_on(const char *mark)
{
    return st_file_has_line(mark, "on");
}

bool commit_guard_is_due(struct cli *c, const char *mark, bool if_empty)
{
    if (st_exists(mark))
        return commit_guard_is_on(mark);

    char head[ST_OBJECT_ID_SIZE];
    struct st_git *git = cli_git(c);
    return st_git_resolve(git, "HEAD", head) ? st_history_is_of_share(git) : if_empty;
}

bool commit_guard_decide(const char *mark, bool is_on)
{
    return st_exists(mark) || user_file_replace(mark, is_on ? "on\n" : "off\n");
}

static void add_patterns(struct st_buf *out, const char *prefix, const char *patterns)
{
    for (struct st_str rest = st_str_of(patterns); rest.n > 0;) {
        st_buf_add_text(out, prefix);
        st_buf_add_line(out, st_take_until(&rest, ' '));
    }
}

void commit_guard_ignore_credentials(struct cli *c)
{
    static const char heading[] = "# strata: credentials, because no hook can check the commits";
    struct st_pathname exclude = st_git_common_file(c->s, "info/exclude");
    if (st_file_has_line(exclude.text, heading))
        return;

    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    st_buf_printf(&lines, "\n%s\n", heading);
    add_patterns(&lines, "", ST_CREDENTIAL_FILES " " ST_ENVIRONMENT_FILES);
    add_patterns(&lines, "!", ST_TEMPLATE_FILES);
    out_need_memory(!lines.failed);
    (void)st_directory_make_above(exclude.text, 0777);
    (void)st_file_write(exclude.text, ST_FILE_APPEND, st_buf_str(&lines));
}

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

    const char *undo =
        is_push ? "take them out of the unpushed commits, as with `git reset @{upstream}`"
                : "take each out of Git with `git rm --cached FILE`";
    return cli_error(
        c, STRATA_DENIED,
        cli_format(
            c,
            "remove any secret. For the other files, %s, and add them to .gitignore. "
            "To allow a file or DIR/, an operator runs `git config --add " ST_GIT_ALLOWED_SETTING
            " FILE`",
            undo),
        "the %s is refused, because that must stay on this machine", is_push ? "push" : "commit");
}

/* With c->s, the command would end with an update of the files. */
int commit_guard_run(struct cli *c, bool is_push)
{
    ST_AUTO(st_buf_release) struct st_buf revisions = st_buf_new();
    read_revisions(is_push, &revisions);
    if (revisions.n == 0)
        return 0;

    strata *s = NULL;
    strata_error error = {0};
    strata_options options = {
        .size = sizeof options, .state_dir = c->state_dir, .program = "strata hook"};
    json_auto_t *findings = json_object();
    int code = strata_open(c->dir, &options, &s, &error);
    if (code == STRATA_OK) {
        bool only_exceptions = !commit_guard_is_on(st_git_common_file(s, COMMIT_GUARD_FILE).text);
        code = st_unpublishable_each(s, revisions.p, only_exceptions, note_finding, findings);
        error = *strata_last_error(s);
    }
    strata_close(s);

    if (code != STRATA_OK && code != STRATA_NO_WORKSPACE)
        return cli_error(c, code, error.hint, "cannot check the commits for private files: %s",
                         error.message);
    return json_object_size(findings) > 0 ? refuse(c, findings, is_push) : 0;
}
